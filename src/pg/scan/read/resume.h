/*
 * pg/scan/read/resume.h: a scan that goes on behind its last row, with a wider predicate.
 *
 * The scan is planned again. It drops the tasks that it has passed, and reads the current task from
 * its start, without the rows up to the last one that it gave. So no row comes twice, and each
 * later row meets only the new predicate.
 */
#ifndef BIFANG_PG_SCAN_READ_RESUME_H
#define BIFANG_PG_SCAN_READ_RESUME_H

#include "postgres.h"

#include "pg/scan/read/scan.h"

/* False if the rows of the table have no places, so that bifang_scan_resume() would always fail. */
extern bool bifang_scan_may_resume(const BifangScan *s);
/*
 * Call it after a row of the slice was handed out, and after the pushed conditions have become
 * fewer. The scan must have been given to bifang_scan_want_places(). Returns false if the row
 * cannot be found again, and the scan is useless then. The rows of text files have no numbers, for
 * example, and a stored order is proved only for the old tasks.
 */
extern bool bifang_scan_resume(BifangScan *s, Snapshot snapshot);
/* Drops those rows of a new batch that the scan had passed when it resumed. Returns false if the
 * last of them cannot be told from the next row. */
extern bool bifang_scan_drop_passed(BifangScan *s);

#endif
