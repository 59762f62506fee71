/*
 * scan/chosen_rows.h: units for rows whose places are known, as after a look-up of keys.
 */
#ifndef BF_SCAN_CHOSEN_ROWS_H
#define BF_SCAN_CHOSEN_ROWS_H

#include "manifest/work.h"

/* Adds a unit for these positions. A format without row groups is read whole. */
extern BfStatus bf_scan_add_file_rows(BfScanList *l, const BfIceDataFile *f, BfRangeSet rows,
									  BfError *err) BF_MUST_CHECK;
/* Adds a unit for those of the entries that the pinned ledger, which may be NULL, can give. An
 * entry beyond its end belongs to a row that a running statement has just added. */
extern BfStatus bf_scan_add_ledger_rows(BfScanList *l, const BfScanLedger *ledger, BfRangeSet rows,
										BfError *err) BF_MUST_CHECK;

#endif
