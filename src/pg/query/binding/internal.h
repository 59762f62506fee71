/*
 * pg/query/binding/internal.h: makes constants of the values that are fixed for a run; see
 * README.md.
 *
 *   replan.c (the hooks) --> parameters.c
 *                       '--> values.c --> evaluate.c, visibility.c
 */
#ifndef BIFANG_PG_QUERY_BINDING_INTERNAL_H
#define BIFANG_PG_QUERY_BINDING_INTERNAL_H

#include "postgres.h"

#include "executor/execdesc.h"

#include "pg/query/subquery/sources.h"

/* One run of a statement, before its executor starts. */
typedef struct BifangBinding
{
	const QueryDesc *run;
	int planner_options;
	bool only_explains; /* EXPLAIN without ANALYZE */
	List *explained;	/* String *: the plans of the subqueries that have run, for EXPLAIN */
} BifangBinding;

/* ---- parameters.c ---- */

extern bool bifang_has_open_parameters(Query *q);
/*
 * Replaces the parameters that have a value and all `flags` by constants, in place. Returns true if
 * there were any.
 */
extern bool bifang_bind_parameters(Query *q, ParamListInfo params, uint16 flags);

/* ---- values.c ---- */

/* Might the query get a better plan if its stable functions and subqueries were constants? */
extern bool bifang_has_open_values(Query *q);
/* Replaces them by constants, in place. Returns true if that is worth a new plan. */
extern bool bifang_bind_values(Query *q, BifangBinding *b);

/* ---- evaluate.c ---- */

/*
 * Computes an expression of the scope's query that has no columns of that query or an outer one.
 * `ctes` are those that it reads. Returns NULL if it fails, or is too costly for a plain EXPLAIN.
 */
extern Const *
bifang_evaluate(BifangBinding *b, Expr *value, const BifangScope *scope, const List *ctes);
/*
 * Replaces a query for at most one row, which needs nothing of an outer query, by a select list of
 * constants. Returns false, and leaves the query, if it has no row or cannot be computed.
 */
extern bool bifang_evaluate_row(BifangBinding *b, Query *q);

/* ---- visibility.c ---- */

/* Could the current role compute this expression or query itself? Only then may a plan show it. */
extern bool bifang_role_may_know(Node *value);

#endif
