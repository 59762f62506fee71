/*
 * pg/query/fdw.h: the wrapper's callbacks that plan and run a scan.
 */
#ifndef BIFANG_PG_QUERY_FDW_H
#define BIFANG_PG_QUERY_FDW_H

#include "postgres.h"

#include "access/parallel.h"
#include "foreign/fdwapi.h"

/* Planning and ANALYZE (planner/plan.c, planner/analyze.c). */
extern void bifangGetForeignRelSize(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid);
extern void bifangGetForeignPaths(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid);
extern ForeignScan *
bifangGetForeignPlan(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid, ForeignPath *best_path,
					 List *tlist, List *scan_clauses, Plan *outer_plan);
extern bool
bifangAnalyzeForeignTable(Relation relation, AcquireSampleRowsFunc *func, BlockNumber *totalpages);

/*
 * Running and explaining a scan (executor/node.c, rows.c and explain.c). With `locks_rows`, the
 * statement locks the scan's rows.
 */
extern void bifang_node_begin(ForeignScanState *node, int eflags, bool locks_rows);
extern TupleTableSlot *bifangIterateForeignScan(ForeignScanState *node);
extern void bifangReScanForeignScan(ForeignScanState *node);
/* The custom scan of a feed's changes, whose values have the types of a lake table's columns. */
#define BIFANG_CHANGES_SCAN "Bifang Changes"
/* Marks a relation, once it has its size, as one over which the caller lays changes that only this
 * process has. The other function returns the scan of such a relation, and NULL for any other. */
extern void bifang_plan_overlay(RelOptInfo *rel);
extern struct BifangScan *bifang_node_overlaid_scan(const ForeignScanState *node);
extern void bifang_node_end(ForeignScanState *node);
extern void bifangExplainForeignScan(ForeignScanState *node, struct ExplainState *es);

/* Parallel scans (executor/parallel.c). */
extern bool bifangIsForeignScanParallelSafe(PlannerInfo *root, RelOptInfo *rel, RangeTblEntry *rte);
extern Size bifangEstimateDSMForeignScan(ForeignScanState *node, ParallelContext *pcxt);
extern void
bifangInitializeDSMForeignScan(ForeignScanState *node, ParallelContext *pcxt, void *coordinate);
extern void
bifangReInitializeDSMForeignScan(ForeignScanState *node, ParallelContext *pcxt, void *coordinate);
extern void
bifangInitializeWorkerForeignScan(ForeignScanState *node, shm_toc *toc, void *coordinate);
extern void bifangShutdownForeignScan(ForeignScanState *node);

/*
 * Returns the attribute numbers of the relation that the expression refers to, ascending. A
 * whole-row reference counts as all columns, and system columns are left out.
 */
extern List *bifang_attrs_of(Node *node, RelOptInfo *rel, Oid relid);

#endif
