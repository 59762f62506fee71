/*
 * pg/scan/top.h: does the query want only the first rows of a table in the order of a column?
 */
#ifndef BIFANG_PG_SCAN_TOP_H
#define BIFANG_PG_SCAN_TOP_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* Members of a List: a Var, then Integers. */
typedef enum BifangTopMember
{
	BIFANG_TOP_COLUMN,
	BIFANG_TOP_DESCENDING,
	BIFANG_TOP_NULLS_FIRST,
	BIFANG_TOP_LIMIT,
	BIFANG_TOP_TIES,   /* rows that equal the last in this column matter */
	BIFANG_TOP_OF_ALL, /* no condition takes a row out that has a value in this column */
	BIFANG_TOP_EXTREME /* it is min() or max() of all rows */
} BifangTopMember;

/* NIL: it may want any row. */
extern List *bifang_top_plan(PlannerInfo *root, RelOptInfo *rel);
/* The first key of ORDER BY, of a query of one table; NULL: it is no column that lanes can order.
 */
extern Var *bifang_order_column(PlannerInfo *root, RelOptInfo *rel, bool *descending);

#endif
