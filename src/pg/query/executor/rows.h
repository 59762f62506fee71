/*
 * pg/query/executor/rows.h: a scan's rows into the executor, one a call.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_ROWS_H
#define BIFANG_PG_QUERY_EXECUTOR_ROWS_H

#include "postgres.h"

#include "nodes/execnodes.h"

extern TupleTableSlot *bifangIterateForeignScan(ForeignScanState *node);

#endif
