/*
 * pg/scan/planner/plan.h: planning of scans, and what the plan carries to the executor.
 */
#ifndef BIFANG_PG_SCAN_PLAN_H
#define BIFANG_PG_SCAN_PLAN_H

#include "postgres.h"

#include "nodes/pathnodes.h"
#include "nodes/plannodes.h"

/* ForeignScan.fdw_private is a List with these members, copyable and printable as plans must be.
 * ForeignScan.fdw_exprs holds the clauses that the scan uses, see pushdown.h. */
typedef enum BifangPlanPrivate
{
	BIFANG_PLAN_ATTRS,	 /* IntList: attribute numbers that the query needs, ascending */
	BIFANG_PLAN_TOP,	 /* List of top.h */
	BIFANG_PLAN_WHY_NOT, /* String: why the executor aggregates its rows; NULL: none do */
	BIFANG_PLAN_PATHS,	 /* List of members.h */
	BIFANG_PLAN_PRUNED,	 /* Integer: thousandths of the rows of files that are likely not to be read
						  */
	BIFANG_PLAN_SPARSE,	 /* Boolean: threads search the whole table for few rows */
	BIFANG_PLAN_MEMBERS
} BifangPlanPrivate;

extern void bifangGetForeignRelSize(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid);
extern void bifangGetForeignPaths(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid);
extern ForeignScan *
bifangGetForeignPlan(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid, ForeignPath *best_path,
					 List *tlist, List *scan_clauses, Plan *outer_plan);

/* For a node above that takes batches and tests the conditions itself. */
extern bool bifang_plan_is_ours(const RelOptInfo *rel);
/* How many parallel workers the table is worth. */
extern int bifang_plan_workers(RelOptInfo *rel);
/* The same for threads. */
extern int bifang_plan_threads(const RelOptInfo *rel);
/* The same for an aggregate. One that gains by being `alone` keeps them while logs are the smaller
 * part. */
extern int bifang_plan_aggregate_threads(const RelOptInfo *rel, bool alone);
/* A scan whose batches, or rows, a node of ours takes. */
extern Path *bifang_plan_scan(PlannerInfo *root, RelOptInfo *rel, bool batches, int workers);
/* The same with batches and without workers, made once. */
extern Path *bifang_plan_batch_scan(PlannerInfo *root, RelOptInfo *rel);
/* The same where only extremes of integers are wanted (BfRowFilter). NULL: it will hardly be over
 * with a look at a footer or two. */
extern Path *bifang_plan_scan_extremes(PlannerInfo *root, RelOptInfo *rel);
/* What EXPLAIN VERBOSE says if no such path is chosen. */
extern void bifang_plan_note_aggregates(RelOptInfo *rel, const char *why_not);
/* Makes it say so although the plan is a scan of batches. Any other plan is left alone. */
extern void bifang_plan_show_note(const PlannerInfo *root, Plan *plan);

#endif
