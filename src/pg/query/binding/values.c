/*
 * pg/query/binding/values.c: finds the stable functions and uncorrelated subqueries of a query, and
 * replaces them by constants. README.md lists the rules.
 */
#include "pg/query/binding/internal.h"

#include "access/transam.h"
#include "catalog/pg_language.h"
#include "catalog/pg_proc.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "utils/fmgroids.h"
#include "utils/syscache.h"

#include "pg/expr/nodes.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/built_in.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* An SQL function may call itself. */
#define INLINED_DEPTH_MAX 8

/* One walk over a statement. */
typedef struct Pass
{
	BifangRunStart *binding; /* NULL: the walk only looks */
	List *known;			 /* Known * */
	bool is_worth_a_plan;
} Pass;

/* A key of GROUP BY must equal its copies, so equal values are computed once. */
typedef struct Known
{
	const Node *value;
	const List *ctes;
	const Const *result; /* NULL if there is none */
} Known;

/* Where an expression stands. */
typedef struct Place
{
	Pass *pass;
	const BifangScope *scope;
	Node *parent;	   /* the nearest expression around it that is not fixed; may be NULL */
	bool is_condition; /* `parent` is a whole condition of WHERE or ON, or is NULL in one */
	bool in_from;	   /* the query is a source of rows for another */
	bool is_output;	   /* it is a default of INSERT, or a result that is computed only once */
	bool in_branch;	   /* a CASE or COALESCE may never come to it, or the query returns no row */
	bool in_or;		   /* an earlier condition of an OR may hold for all rows */
	int inlined_depth;
} Place;

static Node *replace(Node *node, const Place *at);

/* ---- where a constant gains ---- */

static bool
is_comparison(const Node *node)
{
	const Oid estimator = IsA(node, OpExpr) ? get_oprrest(((const OpExpr *) node)->opno)
						  : IsA(node, ScalarArrayOpExpr)
							  ? get_oprrest(((const ScalarArrayOpExpr *) node)->opno)
							  : InvalidOid;

	return estimator == F_EQSEL || estimator == F_SCALARLTSEL || estimator == F_SCALARLESEL ||
		   estimator == F_SCALARGTSEL || estimator == F_SCALARGESEL;
}

static bool
is_column(Node *node, void *context)
{
	return IsA(strip_implicit_coercions(node), Var);
}

static bool
has_row_value(Node *node, void *context)
{
	return node != NULL && !IsA(node, Aggref) &&
		   (IsA(node, Var) || expression_tree_walker(node, has_row_value, NULL));
}

/* Is the value an argument of something that is computed for each row? The scan itself runs a
 * subquery that a condition compares a column with. */
static bool
is_row_argument(const Place *at)
{
	if (at->parent == NULL || (at->is_condition && is_comparison(at->parent) &&
							   expression_tree_walker(at->parent, is_column, NULL)))
		return false;
	return IsA(at->parent, Aggref) || has_row_value(at->parent, NULL);
}

/* The planner, the scan and the aggregate cache all compute the time in ts > now() - '1 day'. */
static bool
is_plain_time(Node *value, const Place *at)
{
	return TypeCategory(exprType(value)) == TYPCATEGORY_DATETIME && bifang_is_built_in(value) &&
		   !checkExprHasSubLink(value) && (at->parent == NULL || is_comparison(at->parent));
}

/* As in WITH bounds AS (SELECT min(x), max(x) FROM t). */
static bool
is_one_row_of_aggregates(Query *q)
{
	return q->hasAggs && !q->hasSubLinks && !q->hasTargetSRFs && q->groupClause == NIL &&
		   q->groupingSets == NIL;
}

static bool
is_users_function(Oid function, void *context)
{
	return function >= FirstNormalObjectId && func_volatile(function) != PROVOLATILE_IMMUTABLE;
}

/* A user's function and a function in FROM can take any time. */
static bool
has_unknown_cost(Node *node, void *context)
{
	if (node == NULL || IsA(node, Query))
		return node != NULL && query_tree_walker((Query *) node, has_unknown_cost, NULL, 0);
	return IsA(node, RangeTblFunction) || check_functions_in_node(node, is_users_function, NULL) ||
		   expression_tree_walker(node, has_unknown_cost, NULL);
}

/* A value that may be costly runs early only where the statement is all but sure to need it. */
static bool
is_worth_its_cost(Node *value, bool is_small, const Place *at)
{
	if (is_small && !has_unknown_cost(value, NULL))
		return true;
	if (at->in_branch || bifang_is_evaluating())
		return false;
	if (at->pass->binding != NULL && !at->pass->binding->uses_subqueries)
		return is_small;
	return is_small ||
		   (!at->in_or && is_row_argument(at) && bifang_sources_of(at->scope, false).ours);
}

/* A subquery must not repeat the work of a large CTE that has other readers, so such a CTE becomes
 * constants first, if it is a single row. */
static bool
may_run_early(Node *value, const BifangSources *sources, const Place *at)
{
	const bool is_small = bifang_sources_are_small(sources);
	Query *shared = NULL;

	if (!is_worth_its_cost(value, is_small, at))
		return false;
	bifang_foreach (const CommonTableExpr, cte, sources->ctes)
	{
		if (cte->cterecursive || !bifang_subquery_stands_alone(cte->ctequery))
			return false;
		if (cte->cterefcount > 1 && !is_small)
			shared = (Query *) cte->ctequery;
	}
	return shared == NULL ||
		   (list_length(sources->ctes) == 1 && is_one_row_of_aggregates(shared) &&
			(at->pass->binding == NULL || bifang_evaluate_row(at->pass->binding, shared)));
}

/* ---- replacing ---- */

static const Const *
result_of(Node *value, const List *ctes, const Place *at)
{
	Known *added;

	bifang_foreach (const Known, known, at->pass->known)
		if (equal(known->value, value) && list_difference_ptr(ctes, known->ctes) == NIL)
			return known->result;
	added = palloc(sizeof *added);
	*added =
		(Known){value, ctes, bifang_evaluate(at->pass->binding, (Expr *) value, at->scope, ctes)};
	at->pass->known = lappend(at->pass->known, added);
	return added->result;
}

/* Returns the one argument that the node always computes, or NULL if it computes all. */
static const void *
first_arm(const Node *node)
{
	const CaseExpr *choice = (const CaseExpr *) node;

	if (IsA(node, CaseExpr))
		return choice->arg != NULL ? choice->arg : linitial_node(CaseWhen, choice->args)->expr;
	if (IsA(node, CoalesceExpr))
		return linitial(((const CoalesceExpr *) node)->args);
	return is_orclause(node) ? linitial(((const BoolExpr *) node)->args) : NULL;
}

typedef struct Arms
{
	const Node *first;
	const Place *at;
	Place later;
} Arms;

static Node *
replace_arm(Node *node, Arms *arms)
{
	if (node != NULL && (IsA(node, List) || IsA(node, CaseWhen)))
		return expression_tree_mutator(node, replace_arm, arms);
	return replace(node, node == arms->first ? arms->at : &arms->later);
}

static Node *
replace_arguments(Node *node, const Place *at)
{
	Arms arms = {first_arm(node), at, *at};

	/* A subtotal has NULL only in the exact copies of its key, so no branch may differ from it. */
	if (arms.first != NULL && at->scope->query->groupingSets == NIL)
		*(is_orclause(node) ? &arms.later.in_or : &arms.later.in_branch) = true;
	return expression_tree_mutator(node, replace_arm, &arms);
}

static Node *
replace_fixed(Node *value, const Place *at)
{
	const Const *result;
	BifangSources sources;

	if (!checkExprHasSubLink(value) && !contain_mutable_functions(value))
		return value;
	sources = bifang_sources_of_expression(value, at->scope);
	if ((at->is_output && at->parent == NULL) || !may_run_early(value, &sources, at))
		return replace_arguments(value, at);
	result = at->pass->binding != NULL ? result_of(value, sources.ctes, at) : NULL;
	if (at->pass->binding == NULL || result != NULL)
		at->pass->is_worth_a_plan |= !is_plain_time(value, at);
	return result != NULL ? copyObjectImpl(result) : value;
}

static bool
ends_at_limit(const Query *q)
{
	return !q->hasAggs && !q->hasWindowFuncs && q->sortClause == NIL && q->setOperations == NULL;
}

/* Returns NULL if the list stays a subquery. A whole condition of WHERE becomes a join instead, and
 * a list from a lake table is too costly to be read twice. */
static Node *
replace_list(const SubLink *in, const Place *at)
{
	Node *array = at->is_condition && at->parent == NULL ? NULL : (Node *) bifang_list_as_array(in);
	BifangSources sources;
	const Const *values;
	Expr *test;

	if (array == NULL || !bifang_is_fixed(array))
		return NULL;
	sources = bifang_sources_of_expression(array, at->scope);
	if (sources.ours || sources.ctes != NIL || !is_worth_its_cost(array, true, at))
		return NULL;
	if (!bifang_sources_are_small(&sources) &&
		(at->in_branch || !ends_at_limit((Query *) in->subselect)))
		return NULL;
	values = at->pass->binding != NULL ? result_of(array, NIL, at) : NULL;
	test = values != NULL ? bifang_list_as_constant(in, values) : NULL;
	at->pass->is_worth_a_plan |= at->pass->binding == NULL || test != NULL;
	return (Node *) test;
}

/* The planner puts the body of a simple SQL function in the place of its call. */
static bool
may_hide_values(const Node *node)
{
	const Oid function = IsA(node, FuncExpr) ? ((const FuncExpr *) node)->funcid : InvalidOid;

	return function >= FirstNormalObjectId && func_volatile(function) == PROVOLATILE_STABLE &&
		   GetSysCacheOid1(PROCOID, Anum_pg_proc_prolang, ObjectIdGetDatum(function)) ==
			   SQLlanguageId;
}

static Node *
replace_in_function(Node *call, const Place *at)
{
	Place within = *at;

	at->pass->is_worth_a_plan |= at->pass->binding == NULL;
	if (at->pass->binding == NULL || expression_returns_set(call) || checkExprHasSubLink(call))
		return call;
	within.inlined_depth = INLINED_DEPTH_MAX;
	return replace(eval_const_expressions(NULL, call), &within);
}

static bool
inline_functions_in_from(const Query *q)
{
	PlannerGlobal glob = {.type = T_PlannerGlobal};
	PlannerInfo root = {.type = T_PlannerInfo, .glob = &glob};
	bool has_inlined = false;

	bifang_foreach_node (RangeTblEntry, rte, q->rtable)
	{
		RangeTblFunction *f = rte->rtekind == RTE_FUNCTION ? linitial(rte->functions) : NULL;

		if (f == NULL || !may_hide_values(f->funcexpr) || checkExprHasSubLink(f->funcexpr))
			continue;
		f->funcexpr = eval_const_expressions(NULL, f->funcexpr);
		rte->subquery = bifang_inline_function_entry(&root, rte);
		if (rte->subquery == NULL)
			continue;
		rte->rtekind = RTE_SUBQUERY;
		rte->functions = NIL;
		has_inlined = true;
	}
	return has_inlined;
}

/* Tools ask for a view's columns with LIMIT 0 or WHERE 1 = 0. Only a run can take back an error. */
static bool
returns_nothing(const Query *q, const Pass *pass)
{
	bifang_foreach (Node, condition,
					pass->binding != NULL ? make_ands_implicit((Expr *) q->jointree->quals) : NIL)
		if (!checkExprHasSubLink(condition) && bifang_is_fixed(condition) &&
			equal(eval_const_expressions(NULL, condition), makeBoolConst(false, false)))
			return true;
	return q->limitCount != NULL && bifang_row_count(q->limitCount) == 0;
}

/*
 * The planner finds the keys of grouping sets in the results by their equality, and makes them NULL
 * in subtotals. Constants would change what is equal, so only the query's sources get them.
 */
static void
replace_below_grouping(Query *q, Place *within)
{
	List **separate = bifang_group_expressions(q);
	List *keys = separate != NULL ? *separate : NIL;

	if (separate != NULL)
		*separate = NIL;
	q->jointree = (FromExpr *) replace((Node *) q->jointree, within);
	q->cteList = (List *) replace((Node *) q->cteList, within);
	q->rtable = range_table_mutator(q->rtable, replace, within, QTW_DONT_COPY_QUERY);
	if (separate != NULL)
		*bifang_group_expressions(q) = keys;
}

static Node *
replace_in_query(Query *q, const Place *at)
{
	const BifangScope scope = {q, at->scope};
	Place within = {at->pass,			&scope,
					.in_from = true,	.in_branch = at->in_branch || returns_nothing(q, at->pass),
					.in_or = at->in_or, .inlined_depth = at->inlined_depth};
	List *targets = q->targetList;

	if (at->pass->binding != NULL && within.inlined_depth < INLINED_DEPTH_MAX)
		within.inlined_depth += inline_functions_in_from(q);
	bifang_drop_unused_results(q);
	if (bifang_has_computed_set_key(q))
	{
		replace_below_grouping(q, &within);
		return (Node *) q;
	}
	q->targetList = NIL;
	(void) query_tree_mutator(q, replace, &within, QTW_DONT_COPY_QUERY);
	within.is_output = !at->in_from && (q->commandType != CMD_SELECT || q->rtable == NIL);
	q->targetList = (List *) replace((Node *) targets, &within);
	return (Node *) q;
}

static Node *
replace(Node *node, const Place *at)
{
	Place below = *at;
	Node *test;

	if (node == NULL || IsA(node, Const) || IsA(node, Var))
		return node;
	CHECK_FOR_INTERRUPTS();
	if (IsA(node, Query))
		return replace_in_query((Query *) node, at);
	below.in_branch |= IsA(node, CommonTableExpr) && ((CommonTableExpr *) node)->cterefcount == 0;
	below.in_from &= !IsA(node, SubLink);
	if (bifang_is_fixed(node))
		return replace_fixed(node, &below);
	test = IsA(node, SubLink) ? replace_list((SubLink *) node, at) : NULL;
	if (test != NULL)
		return test;
	if (IsA(node, FromExpr))
		below.is_condition = true;
	else if (bifang_is_expression(node) && !(is_andclause(node) && at->parent == NULL))
	{
		below.is_condition &= at->parent == NULL;
		below.parent = node;
	}
	node = replace_arguments(node, &below);
	return may_hide_values(node) && at->inlined_depth < INLINED_DEPTH_MAX
			   ? replace_in_function(node, at)
			   : node;
}

bool
bifang_bind_values(Query *q, BifangRunStart *b)
{
	Pass pass = {b};

	if (bifang_keeps_values_fixed(q))
		(void) replace_in_query(q, &(Place){&pass});
	return pass.is_worth_a_plan;
}

bool
bifang_has_open_values(Query *q)
{
	return bifang_bind_values(q, NULL);
}
