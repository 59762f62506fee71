/*
 * pg/query/subquery/traits.c: what a query or an expression is like; see internal.h.
 */
#include "pg/query/subquery/internal.h"

#include "access/transam.h"
#include "catalog/pg_class.h"
#include "common/string.h"
#include "miscadmin.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/server/built_in.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define DECIMAL_DIGITS_MAX 38

List *
bifang_conjuncts(Node *clause, List *list)
{
	if (!is_andclause(clause))
		return clause == NULL ? list : lappend(list, clause);
	bifang_foreach (Node, argument, ((BoolExpr *) clause)->args)
		list = bifang_conjuncts(argument, list);
	return list;
}

Node *
bifang_conjunction(List *clauses)
{
	return clauses == NIL ? NULL : (Node *) make_ands_explicit(clauses);
}

static void
hoist(Node *node, Query *q, bool (*wanted)(Node *))
{
	JoinExpr *join = (JoinExpr *) node;
	List *kept = NIL;

	check_stack_depth();
	if (!IsA(node, JoinExpr))
		return;
	if (join->jointype == JOIN_INNER || join->jointype == JOIN_LEFT)
		hoist(join->larg, q, wanted);
	if (join->jointype == JOIN_INNER || join->jointype == JOIN_RIGHT)
		hoist(join->rarg, q, wanted);
	if (join->jointype != JOIN_INNER)
		return;
	bifang_foreach (Node, clause, bifang_conjuncts(join->quals, NIL))
		if (wanted(clause))
			q->jointree->quals = make_and_qual(q->jointree->quals, clause);
		else
			kept = lappend(kept, clause);
	join->quals = bifang_conjunction(kept);
}

void
bifang_hoist_conditions(Query *q, bool (*wanted)(Node *))
{
	bifang_foreach (Node, item, q->jointree->fromlist)
		hoist(item, q, wanted);
}

RangeTblEntry *
bifang_subquery_entry(Query *subquery, const char *name)
{
	return addRangeTableEntryForSubquery(make_parsestate(NULL), subquery, makeAlias(name, NIL),
										 contain_vars_of_level((Node *) subquery, 1), false)
		->p_rte;
}

/* The entries that a user writes are all in a FROM clause. */
bool
bifang_entry_has_candidates(const RangeTblEntry *rte)
{
	return rte->rtekind == RTE_SUBQUERY && !rte->inFromCl &&
		   strcmp(rte->eref->aliasname, BIFANG_CANDIDATES_NAME) == 0;
}

Node *
bifang_add_entry(Query *q, RangeTblEntry *rte)
{
	RangeTblRef *ref = makeNode(RangeTblRef);

	q->rtable = lappend(q->rtable, rte);
	ref->rtindex = list_length(q->rtable);
	return (Node *) ref;
}

Query *
bifang_query_over(RangeTblEntry *rte)
{
	Query *q = makeNode(Query);

	q->commandType = CMD_SELECT;
	q->canSetTag = true;
	q->jointree = makeFromExpr(list_make1(bifang_add_entry(q, rte)), NULL);
	return q;
}

bool
bifang_query_is_plain(const Query *q)
{
	return q->groupClause == NIL && q->groupingSets == NIL && q->havingQual == NULL &&
		   !q->hasWindowFuncs && !q->hasTargetSRFs && q->cteList == NIL &&
		   q->distinctClause == NIL && q->sortClause == NIL && q->limitCount == NULL &&
		   q->limitOffset == NULL && q->setOperations == NULL && q->rowMarks == NIL;
}

/* Errors -------------------------------------------------------------------------------------- */

typedef enum BuiltInGroup
{
	BUILT_IN_SAFE_AGGREGATE, /* it cannot fail in practice */
	BUILT_IN_RANKING,		 /* a window function without arguments */
	BUILT_IN_TIME_UNIT,		 /* it takes the name of a unit and a time */
	BUILT_IN_ARITHMETIC		 /* it fails only for a result that is out of range */
} BuiltInGroup;

#define NAMES_MAX 20

/* Each group ends with NULL. */
static const char *const built_in_groups[][NAMES_MAX] = {
	[BUILT_IN_SAFE_AGGREGATE] = {"count", "sum", "avg", "min", "max", "bool_and", "bool_or",
								 "every", "stddev", "stddev_samp", "stddev_pop", "variance",
								 "var_samp", "var_pop"},
	[BUILT_IN_RANKING] = {"row_number", "rank", "dense_rank"},
	[BUILT_IN_TIME_UNIT] = {"date_trunc", "date_part", "extract"},
	[BUILT_IN_ARITHMETIC] = {"int2", "int4", "int8", "float4", "float8", "numeric", "date",
							 "timestamp", "timestamptz", "make_interval", "date_bin", "abs",
							 "round", "trunc", "floor", "ceil"},
};

/* Is the built-in function of this name in the group? `name` may be NULL. */
static bool
built_in_is_of(const char *name, BuiltInGroup group)
{
	for (const char *const *member = built_in_groups[group]; name != NULL && *member != NULL;
		 member++)
		if (strcmp(name, *member) == 0)
			return true;
	return false;
}

static bool
is_built_in(Oid function, BuiltInGroup group)
{
	return function < FirstGenbkiObjectId && built_in_is_of(get_func_name(function), group);
}

/* Numerics do not overflow in practice. */
static bool
function_may_fail(Oid function, void *context)
{
	static const Oid safe[] = {F_NUMERIC_ADD,
							   F_NUMERIC_SUB,
							   F_NUMERIC_MUL,
							   F_NUMERIC_EQ,
							   F_NUMERIC_NE,
							   F_NUMERIC_LT,
							   F_NUMERIC_LE,
							   F_NUMERIC_GT,
							   F_NUMERIC_GE,
							   F_NUMERIC_INT2,
							   F_NUMERIC_INT4,
							   F_NUMERIC_INT8,
							   F_LOWER_TEXT,
							   F_UPPER_TEXT,
							   F_DATE_TIMESTAMP,
							   F_DATE_TIMESTAMPTZ,
							   F_NUMERIC_FLOAT8,
							   F_ABS_NUMERIC,
							   F_ABS_FLOAT8,
							   F_ROUND_NUMERIC,
							   F_LENGTH_TEXT,
							   F_BTRIM_TEXT,
							   F_TEXTCAT,
							   F_TEXT_BPCHAR,
							   F_JSONB_OBJECT_FIELD,
							   F_JSONB_OBJECT_FIELD_TEXT,
							   F_JSONB_EXTRACT_PATH_TEXT,
							   F_JSONB_EXISTS,
							   F_JSONB_CONTAINS};

	for (size_t i = 0; i < lengthof(safe); i++)
		if (function == safe[i])
			return false;
	return function >= FirstGenbkiObjectId || !get_func_leakproof(function);
}

/* Where there is no row, count is 0 and the others are NULL. */
static bool
is_safe_aggregate(Oid function)
{
	return is_built_in(function, BUILT_IN_SAFE_AGGREGATE);
}

static bool
is_point_in_time(const Node *e)
{
	return exprType(e) == DATEOID || exprType(e) == TIMESTAMPOID || exprType(e) == TIMESTAMPTZOID;
}

/* Comparisons of dates with timestamps cannot fail, and in practice neither can a constant step. A
 * wrong unit fails for every row. */
static bool
is_safe_call_on_times(const Node *node)
{
	const FuncExpr *call = (const FuncExpr *) node;
	const OpExpr *op = (const OpExpr *) node;

	if (IsA(node, FuncExpr))
		return list_length(call->args) == 2 && IsA(linitial(call->args), Const) &&
			   is_point_in_time(lsecond(call->args)) &&
			   is_built_in(call->funcid, BUILT_IN_TIME_UNIT);
	return IsA(node, OpExpr) && op->opno < FirstGenbkiObjectId &&
		   is_point_in_time(linitial(op->args)) &&
		   (op->opresulttype == BOOLOID ? is_point_in_time(llast(op->args))
										: is_point_in_time(node) && IsA(llast(op->args), Const));
}

/* A float has room for the numerics of a declared precision and scale up to DECIMAL_DIGITS_MAX. */
static bool
is_safe_cast_to_float(const Node *node)
{
	const int32 size =
		bifang_function_of((const Expr *) node) == F_FLOAT8_NUMERIC
			? exprTypmod(linitial(bifang_arguments_of((const Expr *) node))) - VARHDRSZ
			: -1;

	return size >= 0 && size >> 16 <= DECIMAL_DIGITS_MAX && (size & 0x7ff) <= DECIMAL_DIGITS_MAX;
}

/* A subquery for a value fails if it has two rows. */
static bool
sublink_may_fail(const SubLink *link)
{
	const Query *q = (const Query *) link->subselect;

	return link->subLinkType > ANY_SUBLINK &&
		   (link->subLinkType != EXPR_SUBLINK || !q->hasAggs || !bifang_query_is_plain(q));
}

/* LIKE fails only for a pattern that ends with its escape character. */
static bool
call_may_fail(Node *node)
{
	static const Oid likes[] = {F_TEXTLIKE,	  F_TEXTNLIKE,	 F_TEXTICLIKE,	 F_TEXTICNLIKE,
								F_BPCHARLIKE, F_BPCHARNLIKE, F_BPCHARICLIKE, F_BPCHARICNLIKE};

	for (size_t i = 0; IsA(node, OpExpr) && i < lengthof(likes); i++)
		if (((const OpExpr *) node)->opfuncid == likes[i])
		{
			const Const *k = lsecond(((const OpExpr *) node)->args);

			return !IsA(k, Const) ||
				   (!k->constisnull && pg_str_endswith(TextDatumGetCString(k->constvalue), "\\"));
		}
	return !is_safe_call_on_times(node) && !is_safe_cast_to_float(node) &&
		   check_functions_in_node(node, function_may_fail, NULL);
}

static bool
depends_on_rows(Node *node, void *context)
{
	return node != NULL &&
		   (IsA(node, Var) || IsA(node, Aggref) || IsA(node, WindowFunc) || IsA(node, SubLink) ||
			IsA(node, CaseTestExpr) ||
			(IsA(node, Param) && ((const Param *) node)->paramkind == PARAM_SUBLINK) ||
			expression_tree_walker(node, depends_on_rows, NULL));
}

bool
bifang_may_fail(Node *node, void *context)
{
	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_Const:
		case T_Param:
		case T_CaseTestExpr:
		case T_RangeTblRef: return false;
		case T_Query: return query_tree_walker((Query *) node, bifang_may_fail, NULL, 0);
		case T_SubLink:
			return sublink_may_fail((const SubLink *) node) ||
				   expression_tree_walker(node, bifang_may_fail, NULL);
		case T_Var: return ((const Var *) node)->varlevelsup > 0;
		case T_SortGroupClause:
			return ((const SortGroupClause *) node)->sortop >= FirstGenbkiObjectId;
		case T_Aggref:
			return !is_safe_aggregate(((Aggref *) node)->aggfnoid) ||
				   ((Aggref *) node)->agglevelsup > 0 || ((Aggref *) node)->aggorder != NIL ||
				   expression_tree_walker(node, bifang_may_fail, NULL);
		case T_WindowFunc:
			return (!is_built_in(((WindowFunc *) node)->winfnoid, BUILT_IN_RANKING) &&
					!is_safe_aggregate(((WindowFunc *) node)->winfnoid)) ||
				   expression_tree_walker(node, bifang_may_fail, NULL);
		case T_List:
		case T_TargetEntry:
		case T_RelabelType:
		case T_CollateExpr:
		case T_BoolExpr:
		case T_NullTest:
		case T_BooleanTest:
		case T_CaseExpr:
		case T_CoalesceExpr:
		case T_FromExpr:
		case T_JoinExpr: return expression_tree_walker(node, bifang_may_fail, NULL);
		case T_OpExpr:
		case T_DistinctExpr:
		case T_NullIfExpr:
		case T_FuncExpr:
		case T_ScalarArrayOpExpr:
			if (!call_may_fail(node))
				return expression_tree_walker(node, bifang_may_fail, NULL);
			break;
		case T_CommonTableExpr:
		case T_RangeTblFunction:
		case T_SetOperationStmt:
		case T_TableFunc:
		case T_TableSampleClause: return true;
		default: break;
	}
	/* What fails for every row needs no particular one. */
	return depends_on_rows(node, NULL) || contain_volatile_functions(node);
}

bool
bifang_results_may_fail(const BifangScope *scope)
{
	const Query *q = scope->query;
	BifangScope inner;

	check_stack_depth();
	bifang_foreach (RangeTblEntry, rte, q->rtable)
		if (bifang_entry_scope(rte, scope, &inner) && bifang_results_may_fail(&inner))
			return true;
	return q->cteList != NIL || bifang_may_fail((Node *) q->targetList, NULL) ||
		   (q->groupClause != NIL && bifang_may_fail((Node *) q, NULL));
}

/* A materialized CTE is computed for all keys. If the query reads it too, then also when the
 * subquery never runs. */
bool
bifang_ctes_may_fail(const BifangLevel *level, Query *subquery)
{
	bifang_foreach (const CommonTableExpr, cte,
					bifang_sources_of(&(BifangScope){subquery, &level->scope}, true).ctes)
	{
		const bool shared =
			cte->ctematerialized != CTEMaterializeNever && list_member_ptr(level->from.ctes, cte);

		if (cte->cterecursive || ((Query *) cte->ctequery)->commandType != CMD_SELECT ||
			contain_volatile_functions(cte->ctequery) ||
			(!shared && bifang_wants_guard(cte->ctequery, NULL)))
			return true;
	}
	return false;
}

bool
bifang_wants_guard(Node *node, void *context)
{
	if (node == NULL || IsA(node, Query))
		return node != NULL && query_tree_walker((Query *) node, bifang_wants_guard, NULL, 0);
	if (bifang_is_often_guarded(node) && depends_on_rows(node, NULL))
		return true;
	return expression_tree_walker(node, bifang_wants_guard, NULL);
}

/* Operators and casts of numbers and times count as arithmetic. */
bool
bifang_fails_within_range(Node *node, void *context)
{
	const FuncExpr *call = (const FuncExpr *) node;

	if (node != NULL && IsA(node, FuncExpr) && depends_on_rows(node, NULL) && call_may_fail(node) &&
		(!is_built_in(call->funcid, BUILT_IN_ARITHMETIC) ||
		 exprType(linitial(call->args)) == JSONBOID))
		return true;
	return node != NULL && ((bifang_is_often_guarded(node) && depends_on_rows(node, NULL)) ||
							expression_tree_walker(node, bifang_fails_within_range, NULL));
}

bool
bifang_fails_by_parameter(Node *node, void *context)
{
	if (node == NULL || IsA(node, Query))
		return node != NULL &&
			   query_tree_walker((Query *) node, bifang_fails_by_parameter, NULL, 0);
	return (bifang_is_often_guarded(node) &&
			(bifang_has_parameter(node, PARAM_EXTERN) || !depends_on_rows(node, NULL))) ||
		   expression_tree_walker(node, bifang_fails_by_parameter, NULL);
}

bool
bifang_parameter_is_guard(Node *node)
{
	const List *arms = is_orclause(node)	 ? ((const BoolExpr *) node)->args
					   : IsA(node, CaseExpr) ? ((const CaseExpr *) node)->args
											 : NIL;

	bifang_foreach (Node, arm, arms)
	{
		Node *test = IsA(arm, CaseWhen) ? (Node *) ((CaseWhen *) arm)->expr : arm;

		if (IsA(node, CaseExpr) && ((const CaseExpr *) node)->arg != NULL)
			test = (Node *) ((const CaseExpr *) node)->arg;
		if (!depends_on_rows(test, NULL))
			return bifang_fails_by_parameter(node, NULL);
	}
	return false;
}

/* A view may have any form, since the server can push an equality below its groups and windows. */
static bool
view_may_fail(const BifangScope *scope)
{
	const Query *view = scope->query;

	check_stack_depth();
	bifang_foreach (RangeTblEntry, rte, view->setOperations != NULL ? view->rtable : NIL)
	{
		Query *branch = rte->subquery;

		if (branch != NULL && view_may_fail(&(BifangScope){branch, scope}))
			return true;
	}
	return view->rowMarks != NIL || view->hasTargetSRFs ||
		   bifang_may_fail((Node *) view->targetList, NULL) ||
		   bifang_may_fail(
			   (Node *) list_make3(view->havingQual, view->limitCount, view->limitOffset), NULL) ||
		   (bifang_group_expressions(view) != NULL &&
			bifang_may_fail((Node *) *bifang_group_expressions(view), NULL)) ||
		   bifang_rows_may_fail((Node *) view->jointree, scope);
}

/* Materialized CTEs are left to bifang_ctes_may_fail(). */
static bool
entry_may_fail(const RangeTblEntry *rte, const BifangScope *scope)
{
	BifangScope inner;

	if (bifang_entry_scope(rte, scope, &inner))
		return rte->lateral || bifang_may_fail((Node *) rte->securityQuals, NULL) ||
			   view_may_fail(&inner);
	if (rte->rtekind == RTE_VALUES)
		return bifang_may_fail((Node *) rte->values_lists, NULL);
	if (rte->rtekind == RTE_RELATION)
		return rte->tablesample != NULL || bifang_may_fail((Node *) rte->securityQuals, NULL);
	return rte->rtekind != RTE_CTE;
}

bool
bifang_rows_may_fail(Node *node, const BifangScope *scope)
{
	const JoinExpr *join = (const JoinExpr *) node;

	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_RangeTblRef:
			return entry_may_fail(rt_fetch(((RangeTblRef *) node)->rtindex, scope->query->rtable),
								  scope);
		case T_JoinExpr:
			return bifang_rows_may_fail(join->larg, scope) ||
				   bifang_rows_may_fail(join->rarg, scope) ||
				   bifang_rows_may_fail(join->quals, scope);
		case T_FromExpr:
		case T_List: return expression_tree_walker(node, bifang_rows_may_fail, (void *) scope);
		default: return bifang_may_fail(node, NULL);
	}
}

/* Second runs --------------------------------------------------------------------------------- */

static bool
table_may_vary(const RangeTblEntry *rte)
{
	bifang_foreach_oid (relid, bifang_entry_tables(rte))
		if (get_rel_relkind(relid) == RELKIND_FOREIGN_TABLE && !bifang_table_is_ours(relid))
			return true;
	return rte->tablesample != NULL || rte->securityQuals != NIL;
}

static bool
entry_may_vary(const RangeTblEntry *rte, const BifangScope *scope)
{
	BifangScope inner;

	if (rte->rtekind == RTE_CTE)
		return scope == NULL || (bifang_entry_scope(rte, scope, &inner) &&
								 bifang_may_vary((Node *) inner.query, inner.outer));
	if (rte->rtekind == RTE_RELATION)
		return rte->relkind != RELKIND_VIEW && table_may_vary(rte);
	return rte->rtekind == RTE_FUNCTION || rte->rtekind == RTE_TABLEFUNC;
}

/* The sum of floats depends on their order. */
bool
bifang_may_vary(Node *node, const BifangScope *scope)
{
	Query *q = (Query *) node;
	const BifangScope inner = {q, scope};

	if (node == NULL)
		return false;
	if (IsA(node, RangeTblEntry))
		return entry_may_vary((const RangeTblEntry *) node, scope);
	if (IsA(node, Aggref) && (!is_safe_aggregate(((Aggref *) node)->aggfnoid) ||
							  exprType(node) == FLOAT4OID || exprType(node) == FLOAT8OID))
		return true;
	if (!IsA(node, Query))
		return expression_tree_walker(node, bifang_may_vary, (void *) scope);
	return q->limitCount != NULL || q->limitOffset != NULL || q->hasDistinctOn ||
		   q->hasWindowFuncs || q->rowMarks != NIL || contain_volatile_functions(node) ||
		   query_tree_walker(q, bifang_may_vary, scope != NULL ? (void *) &inner : NULL,
							 QTW_EXAMINE_RTES_BEFORE);
}

bool
bifang_query_streams(const Query *q)
{
	return !q->hasAggs && q->groupClause == NIL && q->groupingSets == NIL &&
		   q->havingQual == NULL && q->distinctClause == NIL;
}
