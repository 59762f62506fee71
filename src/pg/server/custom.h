/*
 * pg/server/custom.h: what our plan nodes share.
 */
#ifndef BIFANG_PG_SERVER_CUSTOM_H
#define BIFANG_PG_SERVER_CUSTOM_H

#include "postgres.h"

#include "executor/executor.h"
#include "nodes/extensible.h"

/* With the rows, order and costs of `below`. */
extern CustomPath *bifang_custom_path_over(Path *below, const CustomPathMethods *methods);
/* Its columns are the first of `below`, which becomes its outer plan. */
extern Plan *
bifang_custom_over(Plan *below, List *tlist, List *private, const CustomScanMethods *methods);
/* The expression by which a node passes a column on. */
extern Expr *bifang_custom_column(int varno, TargetEntry *below);
/* Makes such a node for a finished plan: `scan` gets its columns, costs and init plans. */
extern void bifang_custom_cover(CustomScan *scan, Plan *below, const CustomScanMethods *methods);
/* A row from below, or the end, as such a node gives it. */
extern TupleTableSlot *bifang_custom_pass(CustomScanState *node, TupleTableSlot *row);

#endif
