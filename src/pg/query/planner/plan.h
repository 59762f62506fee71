/*
 * pg/query/planner/plan.h: planning of scans, and what the plan carries to the executor.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_PLAN_H
#define BIFANG_PG_QUERY_PLANNER_PLAN_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* ForeignScan.fdw_private is a List with these members, copyable and printable as plans must be.
 * ForeignScan.fdw_exprs holds the clauses that the scan uses, see pushdown.h. */
typedef enum BifangPlanPrivate
{
	BIFANG_PLAN_ATTRS,	 /* IntList: attribute numbers that the query needs, ascending */
	BIFANG_PLAN_TOP,	 /* List of top.h */
	BIFANG_PLAN_WHY_NOT, /* two Strings, a label and why a node above is not on vectors; or NIL */
	BIFANG_PLAN_PATHS,	 /* List of members.h */
	BIFANG_PLAN_PRUNED,	 /* Integer: thousandths of the rows of files that are likely not to be read
						  */
	BIFANG_PLAN_SPARSE,	 /* Boolean: threads search the whole table for few rows */
	BIFANG_PLAN_ORDER_BY, /* Boolean: the statement's result has a written order */
	BIFANG_PLAN_LOOKS_UP, /* Boolean: the table is small, or equalities leave only a few rows */
	BIFANG_PLAN_OVERLAID, /* Boolean: see bifang_plan_overlay */
	/* Only the first scan of a plan has the next two; see ../binding/README.md. */
	BIFANG_PLAN_QUERY,	   /* the unplanned Query and an Integer of planner options; or NIL */
	BIFANG_PLAN_RUN_FIRST, /* Strings: the plans of the subqueries that became constants */
	BIFANG_PLAN_MEMBERS
} BifangPlanPrivate;

extern bool bifang_plan_is_ours(const RelOptInfo *rel);
/* Do threads read its table? */
extern bool bifang_plan_has_threads(const RelOptInfo *rel);
/* A scan with the table's own conditions, and no order. */
extern Path *bifang_plan_scan(PlannerInfo *root, RelOptInfo *rel);

#endif
