/*
 * pg/scan/planner/top.h: does the query want only the first rows of a table in the order of a
 * column, or of what lanes compute from columns? Or the first rows of each group, by DISTINCT ON or
 * by a bound on row_number() or rank()?
 */
#ifndef BIFANG_PG_SCAN_TOP_H
#define BIFANG_PG_SCAN_TOP_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* Members of a List: an Expr, then Integers, then a List. */
typedef enum BifangTopMember
{
	BIFANG_TOP_KEY,
	BIFANG_TOP_DESCENDING,
	BIFANG_TOP_NULLS_FIRST,
	BIFANG_TOP_LIMIT,
	BIFANG_TOP_TIES,	  /* rows that equal the last in this key matter */
	BIFANG_TOP_OF_ALL,	  /* no condition takes a row out that has a value of this key */
	BIFANG_TOP_EXTREME,	  /* it is min() or max() of all rows */
	BIFANG_TOP_COLLATION, /* if only the server can order the key; else 0 */
	BIFANG_TOP_GROUPS	  /* Expr *: the keys of the groups; NIL: the limit is for all rows */
} BifangTopMember;

/* NIL: it may want any row. */
extern List *bifang_top_plan(PlannerInfo *root, RelOptInfo *rel);
/* The same for the join of all the query's tables, with the members up to the limit. */
extern List *bifang_top_of_join(PlannerInfo *root);
/* How many rows the scan is likely to give, where it finds the first of each group. */
extern double bifang_top_rows(PlannerInfo *root, const RelOptInfo *rel, const List *top);
/* The first key of ORDER BY, of a query of one table; NULL: lanes cannot have it or order it. */
extern Expr *bifang_order_key(PlannerInfo *root, RelOptInfo *rel, bool *descending);
/* The key, if it is a column of integers of some kind; else NULL. */
extern Var *bifang_order_integers(Expr *key);

#endif
