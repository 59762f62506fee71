/*
 * pg/scan/executor/rows.h: a scan's rows into the executor, one a call.
 */
#ifndef BIFANG_PG_SCAN_ROWS_H
#define BIFANG_PG_SCAN_ROWS_H

#include "postgres.h"

#include "nodes/execnodes.h"

extern TupleTableSlot *bifangIterateForeignScan(ForeignScanState *node);
/* The server's way to that callback is three calls deep and costs more than a row does. While a
 * node is initialised, this gives it a function of our own for all of it, where that will do. */
extern void bifang_node_take_over(ForeignScanState *node);

#endif
