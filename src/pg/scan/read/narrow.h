/*
 * pg/scan/read/narrow.h: lets the reader of a scan choose rows by their place in a file or log.
 */
#ifndef BIFANG_PG_SCAN_READ_NARROW_H
#define BIFANG_PG_SCAN_READ_NARROW_H

#include "postgres.h"

#include "pg/scan/read/scan.h"

/* Makes the batches of a log tell their entries. Call it before anything is read. */
extern void bifang_scan_want_places(BifangScan *s);
/* Drops the rows of the scan's new batch that have no bit in `rows`. */
extern void bifang_scan_keep_rows(BifangScan *s, const uint64 rows[BF_VALIDITY_WORDS]);

#endif
