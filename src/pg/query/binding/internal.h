/*
 * pg/query/binding/internal.h: makes constants of the values that are fixed for a run; see
 * README.md.
 *
 *   replan.c (the hooks) --> parameters.c
 *                       '--> values.c --> fixed.c, lists.c, evaluate.c --> visibility.c
 */
#ifndef BIFANG_PG_QUERY_BINDING_INTERNAL_H
#define BIFANG_PG_QUERY_BINDING_INTERNAL_H

#include "postgres.h"

#include "executor/execdesc.h"

#include "pg/query/subquery/sources.h"

/* One run of a statement, before its executor starts. */
typedef struct BifangRunStart
{
	const QueryDesc *run;
	int planner_options;
	bool only_explains;	  /* EXPLAIN without ANALYZE */
	bool is_cursor;		  /* other statements can run before its rows are fetched */
	bool uses_subqueries; /* the first plan may read the result of a subquery */
	List *explained;	  /* String *: the plans of the subqueries that have run, for EXPLAIN */
} BifangRunStart;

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
extern bool bifang_bind_values(Query *q, BifangRunStart *b);

/* ---- fixed.c ---- */

/* False if the statement may change a setting or get a newer snapshot while it runs. */
extern bool bifang_keeps_values_fixed(Query *statement);
/* True if the subquery gives the same rows when it runs as a statement of its own. */
extern bool bifang_subquery_stands_alone(Node *subquery);
/* False for a list, and for the other nodes that only hold expressions. */
extern bool bifang_is_expression(const Node *node);
/* True for an expression without columns and volatile functions, whose value a Const can hold. */
extern bool bifang_is_fixed(Node *node);
/* True if a key of grouping sets is not a column of the query. */
extern bool bifang_has_computed_set_key(const Query *q);

/* ---- lists.c ---- */

/* Returns ARRAY(SELECT ... LIMIT n) for column IN (SELECT ...), and NULL for other subqueries. */
extern SubLink *bifang_list_as_array(const SubLink *in);
/* Returns column = ANY (array), given the value of that subquery; NULL if the list is too long. */
extern Expr *bifang_list_as_constant(const SubLink *in, const Const *array);

/* ---- evaluate.c ---- */

/* True while a value is computed. A function that calls itself must then not run early again. */
extern bool bifang_is_evaluating(void);
/*
 * Computes an expression of the scope's query that has no columns of that query or an outer one.
 * `ctes` are those that it reads. Returns NULL if it fails, or is too costly for a plain EXPLAIN.
 */
extern Const *
bifang_evaluate(BifangRunStart *b, Expr *value, const BifangScope *scope, const List *ctes);
/*
 * Replaces a query for at most one row, which needs nothing of an outer query, by a select list of
 * constants. Returns false, and leaves the query, if it has no row or cannot be computed.
 */
extern bool bifang_evaluate_row(BifangRunStart *b, Query *q);

/* ---- visibility.c ---- */

/* Could the current role compute this expression or query itself? Only then may a plan show it. */
extern bool bifang_role_may_know(Node *value);

#endif
