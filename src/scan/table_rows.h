/*
 * scan/table_rows.h: the planner's estimate of all rows of a lake table.
 */
#ifndef BF_SCAN_TABLE_ROWS_H
#define BF_SCAN_TABLE_ROWS_H

#include "iceberg/table/table.h"
#include "manifest/work.h"

/* From the tasks of a plan that may have left files out. `main` is its snapshot, and may be NULL.
 */
extern double
bf_scan_table_rows(const BfScanTotals *t, const BfIcePlanCounters *c, const BfIceSnapshot *main);

#endif
