/*
 * scan/offload_files.h: offload files by themselves, as the ledgers of a scan.
 */
#ifndef BF_SCAN_OFFLOAD_FILES_H
#define BF_SCAN_OFFLOAD_FILES_H

#include "manifest/pins.h"
#include "manifest/work.h"

/* The number with which the file's name begins; 0 where it was given another. */
extern int64_t bf_scan_offload_ledger(const char *path);
/* Can two files be different ledgers of one table? Field ids of two tables mean different things,
 * and two files of a ledger have the same rows. */
extern bool bf_scan_offloads_fit(const char *x, const char *y);
/* Opens the file for its number of entries. *out borrows `path`. */
extern BfStatus bf_scan_offload_pin(BfArena *a, BfStore *store, const char *path, BfScanLedger *out,
									BfError *err) BF_MUST_CHECK;
/* Adds all entries of the pinned files. */
extern BfStatus
bf_scan_plan_offloads(BfScanList *list, const BfScanPins *pins, BfError *err) BF_MUST_CHECK;

#endif
