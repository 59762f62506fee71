/*
 * pg/query/planner/top.h: does the query want only the first rows of a table, in the order of a
 * column of integers of some kind? Then its footers and bounds can save most of the reading.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_TOP_H
#define BIFANG_PG_QUERY_PLANNER_TOP_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* Members of a List: a Var, then Integers. */
typedef enum BifangTopMember
{
	BIFANG_TOP_KEY,
	BIFANG_TOP_LIMIT,
	BIFANG_TOP_TIES,	/* rows that equal the last in this key matter */
	BIFANG_TOP_OF_ALL,	/* no condition takes a row out that has a value of this key */
	BIFANG_TOP_NOT_NULL /* a condition takes the rows out whose key is NULL */
} BifangTopMember;

/* NIL: it may want any row. */
extern List *bifang_top_plan(PlannerInfo *root, RelOptInfo *rel);
/* The first key of ORDER BY, of a query of one table, if it is such a column; else NULL. */
extern Var *bifang_order_column(PlannerInfo *root, RelOptInfo *rel, bool *descending);

#endif
