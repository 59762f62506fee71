/*
 * scan/chosen_rows.h: scan tasks for rows whose positions are known, as after a look-up of keys.
 */
#ifndef BF_SCAN_CHOSEN_ROWS_H
#define BF_SCAN_CHOSEN_ROWS_H

#include "manifest/work.h"

/*
 * Adds a scan task for the given row positions of a data file. A format without row groups is read
 * whole.
 */
extern BfStatus bf_scan_add_file_rows(BfScanList *l, const BfIceDataFile *f, BfRangeSet rows,
									  BfError *err) BF_MUST_CHECK;
/*
 * Adds a scan task for the entries in `rows` that the ledger has for this scan and that are not
 * lost. `ledger` may be NULL. An entry beyond its end belongs to a row that a running statement has
 * just added.
 */
extern BfStatus bf_scan_add_ledger_rows(BfScanList *l, const BfScanLedger *ledger, BfRangeSet rows,
										BfError *err) BF_MUST_CHECK;

#endif
