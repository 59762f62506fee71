/*
 * pg/server/custom.h: what our plan nodes share.
 */
#ifndef BIFANG_PG_SERVER_CUSTOM_H
#define BIFANG_PG_SERVER_CUSTOM_H

#include "postgres.h"

#include "nodes/extensible.h"

/* With the rows, order and costs of `below`. */
extern CustomPath *bifang_custom_path_over(Path *below, const CustomPathMethods *methods);
/* Its columns are the first of `below`, which becomes its outer plan. */
extern Plan *
bifang_custom_over(Plan *below, List *tlist, List *private, const CustomScanMethods *methods);
/* A row from below, or the end, as such a node gives it. */
extern TupleTableSlot *bifang_custom_pass(CustomScanState *node, TupleTableSlot *row);

/* For a node that works on vectors. Few of its expressions ever run in the executor, so JIT is left
 * off. The caller then restores es_jit_flags to the result. */
extern int bifang_custom_begin_children(CustomScanState *node, EState *estate, int eflags);
extern void bifang_custom_rescan_children(CustomScanState *node);
extern void bifang_custom_end_children(CustomScanState *node);
/* In place of ExecScan, which takes the node for a join when a locked row is looked at again. */
extern TupleTableSlot *bifang_custom_project(CustomScanState *node, TupleTableSlot *row);

#endif
