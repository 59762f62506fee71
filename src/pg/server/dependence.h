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
	Bitmapset *params;	 /* executor parameters that are set outside the plan or expression */
	Bitmapset *subplans; /* plan ids of all subplans that can run */
	bool is_volatile;	 /* a volatile function is called, or rows are changed or locked */
	bool has_effects;	 /* likewise, but random() does not count */
	bool has_volatile_init_plan;
	bool rehashes; /* there is a hashed subquery with parameters */
	/* An expression can fail for ordinary values (bifang_is_often_guarded). */
	bool wants_guard;
	bool reads_settings;  /* a stable function other than now() is called */
	List *named_settings; /* String nodes: the constant names that current_setting() gets */
	/* It gets another name, or a user's stable function or statement_timestamp() is called. */
	bool reads_unknown_settings;
	/* A stable function is called that depends on more than bifang_printing_settings. */
	bool reads_session;
	bool sets_settings;	   /* set_config() is called */
	bool may_set_settings; /* a user's volatile function is called, also by a written table */
} BifangDependence;

extern void bifang_dependence_add(BifangDependence *to, BifangDependence more);

/* A cache of the dependencies of one statement's plan nodes, in the current memory context. */
typedef struct BifangDependences BifangDependences;

extern BifangDependences *bifang_dependences_new(const PlannedStmt *stmt);
/*
 * Returns the parameters, subplans and kinds of functions that a plan's rows depend on. An init
 * plan does not make a plan volatile, because it runs again only for new parameters.
 */
extern BifangDependence bifang_plan_dependence(BifangDependences *all, const Plan *plan);
/* True if the node itself, and not only an input or an init plan of it, has may_set_settings. */
extern bool bifang_node_may_set_settings(BifangDependences *all, const Plan *plan);
/*
 * Returns the parameters, subplans and kinds of functions that `e` depends on. `e` is an
 * expression, a list or NULL. It may also be a query or a part of one, for which `all` is NULL.
 */
extern BifangDependence bifang_expression_dependence(BifangDependences *all, const void *e);

/* Returns the node's own expressions, as a list that may contain lists and NULLs. */
extern List *bifang_plan_expressions(const Plan *plan);
/* Returns the addresses of the node's pointers to its child plans, as a List of Plan **. */
extern List *bifang_plan_children(Plan *plan);
/* True if the expression contains a Param of the given kind. The walk does not enter subqueries. */
extern bool bifang_has_parameter(Node *e, ParamKind kind);
/* True if the expression calls statement_timestamp(). The walk does not enter subqueries. */
extern bool bifang_reads_statement_time(Node *e);

#endif
