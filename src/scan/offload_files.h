/*
 * scan/offload_files.h: scans offload files without their table, each as one ledger.
 */
#ifndef BF_SCAN_OFFLOAD_FILES_H
#define BF_SCAN_OFFLOAD_FILES_H

#include "manifest/pins.h"
#include "manifest/work.h"

/* Returns the ledger id with which an offload file's name begins, or 0 if the name has none. */
extern int64_t bf_scan_offload_ledger(const char *path);
/*
 * True if two offload files can be scanned together, as different ledgers of one table. Field ids
 * of two tables mean different things, and two files of a ledger have the same rows.
 */
extern bool bf_scan_offloads_fit(const char *x, const char *y);
/*
 * Describes an offload file as a ledger of a scan, and opens the file to count its entries. *out
 * borrows `path`.
 */
extern BfStatus bf_scan_offload_pin(BfArena *a, BfStore *store, const char *path, BfScanLedger *out,
									BfError *err) BF_MUST_CHECK;
/* Adds scan tasks for all entries of the offload files that `pins` lists. */
extern BfStatus
bf_scan_plan_offloads(BfScanList *list, const BfScanPins *pins, BfError *err) BF_MUST_CHECK;

#endif
