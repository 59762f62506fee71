/*
 * pg/server/dependence.h: what the rows of a finished plan, or the value of an expression, depend
 * on.
 *
 * The walk sees every expression of a node, of its inputs, and of the subqueries and CTEs that they
 * run. A plan's extParam is not enough: it says nothing of functions, and PostgreSQL 15 leaves out
 * the parameters of a window's run condition.
 */
#ifndef BIFANG_PG_SERVER_DEPENDENCE_H
#define BIFANG_PG_SERVER_DEPENDENCE_H

#include "postgres.h"

#include "nodes/plannodes.h"

typedef struct BifangDependence
{
	Bitmapset *params;	 /* the executor's parameters that get their values outside of it */
	Bitmapset *subplans; /* the plan ids of all that it can run */
	bool is_volatile;	 /* it calls a volatile function, or changes or locks rows */
	bool has_volatile_init_plan;
	bool rehashes;		   /* it has a hashed subquery with parameters */
	bool wants_guard;	   /* see bifang_is_often_guarded() */
	bool reads_settings;   /* it calls a stable function */
	bool sets_settings;	   /* it calls set_config() */
	bool may_set_settings; /* it calls a user's volatile function */
} BifangDependence;

extern void bifang_dependence_add(BifangDependence *to, BifangDependence more);

/* Remembers the answers for the nodes of one statement, in the current memory context. */
typedef struct BifangDependences BifangDependences;

extern BifangDependences *bifang_dependences_new(const PlannedStmt *stmt);
/* An init plan does not make a plan volatile, because it runs again only for new parameters. */
extern BifangDependence bifang_plan_dependence(BifangDependences *all, const Plan *plan);
/* The same for an expression, a list or NULL. */
extern BifangDependence bifang_expression_dependence(BifangDependences *all, const void *e);

/* The node's own expressions, as a list that may contain lists and NULLs. */
extern List *bifang_plan_expressions(const Plan *plan);
/* The places where a node has the plans below it, as a List of Plan **. */
extern List *bifang_plan_children(Plan *plan);
/* Has the expression a parameter of that kind? The walk does not enter subqueries. */
extern bool bifang_has_parameter(Node *e, ParamKind kind);

#endif
