/*
 * pg/subquery/traits.c: what a query or an expression is like; see internal.h.
 */
#include "pg/subquery/internal.h"

#include "access/transam.h"
#include "catalog/pg_class.h"
#include "foreign/fdwapi.h"
#include "miscadmin.h"
#include "optimizer/clauses.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/scan/planner/plan.h"

List *
bifang_conjuncts(Node *clause, List *list)
{
	ListCell *lc;

	if (!is_andclause(clause))
		return clause == NULL ? list : lappend(list, clause);
	foreach (lc, ((BoolExpr *) clause)->args)
		list = bifang_conjuncts(lfirst(lc), list);
	return list;
}

Node *
bifang_conjunction(List *clauses)
{
	return clauses == NIL ? NULL : (Node *) make_ands_explicit(clauses);
}

RangeTblEntry *
bifang_subquery_entry(Query *subquery, const char *name)
{
	return addRangeTableEntryForSubquery(make_parsestate(NULL), subquery, makeAlias(name, NIL),
										 false, false)
		->p_rte;
}

static bool
is_ours(const RangeTblEntry *rte)
{
	return rte->rtekind == RTE_RELATION && rte->relkind == RELKIND_FOREIGN_TABLE &&
		   GetFdwRoutineByRelId(rte->relid)->GetForeignPlan == bifangGetForeignPlan;
}

bool
bifang_query_reads_ours(const Query *q)
{
	ListCell *lc;

	check_stack_depth();
	foreach (lc, q->rtable)
	{
		const RangeTblEntry *rte = lfirst(lc);

		if (rte->rtekind == RTE_SUBQUERY ? bifang_query_reads_ours(rte->subquery) : is_ours(rte))
			return true;
	}
	return false;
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

/* Numerics do not overflow in practice. */
static bool
function_may_fail(Oid function, void *context)
{
	static const Oid safe[] = {F_NUMERIC_ADD, F_NUMERIC_SUB,  F_NUMERIC_MUL,  F_NUMERIC_EQ,
							   F_NUMERIC_NE,  F_NUMERIC_LT,	  F_NUMERIC_LE,	  F_NUMERIC_GT,
							   F_NUMERIC_GE,  F_NUMERIC_INT2, F_NUMERIC_INT4, F_NUMERIC_INT8,
							   F_LOWER_TEXT,  F_UPPER_TEXT};

	for (size_t i = 0; i < lengthof(safe); i++)
		if (function == safe[i])
			return false;
	return function >= FirstGenbkiObjectId || !get_func_leakproof(function);
}

/* Where there is no row, count is 0 and the others are NULL. */
static bool
is_wanted_aggregate(const Aggref *a)
{
	const char *name = get_func_name(a->aggfnoid);

	return a->aggfnoid < FirstGenbkiObjectId && a->agglevelsup == 0 && a->aggorder == NIL &&
		   (strcmp(name, "count") == 0 || strcmp(name, "sum") == 0 || strcmp(name, "avg") == 0 ||
			strcmp(name, "min") == 0 || strcmp(name, "max") == 0);
}

bool
bifang_may_fail(Node *node, void *context)
{
	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_Const:
		case T_Param: return false;
		case T_Var: return ((const Var *) node)->varlevelsup > 0;
		case T_SortGroupClause:
			return ((const SortGroupClause *) node)->sortop >= FirstGenbkiObjectId;
		case T_Aggref:
			return !is_wanted_aggregate((Aggref *) node) ||
				   expression_tree_walker(node, bifang_may_fail, NULL);
		case T_List:
		case T_TargetEntry:
		case T_RelabelType:
		case T_BoolExpr:
		case T_OpExpr:
		case T_FuncExpr:
			return check_functions_in_node(node, function_may_fail, NULL) ||
				   expression_tree_walker(node, bifang_may_fail, NULL);
		default: return true;
	}
}

bool
bifang_rows_may_fail(Node *node, const Query *q)
{
	const JoinExpr *join = (const JoinExpr *) node;

	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_RangeTblRef:
		{
			const RangeTblEntry *rte = rt_fetch(((RangeTblRef *) node)->rtindex, q->rtable);
			const Query *view = rte->subquery;

			if (rte->rtekind != RTE_SUBQUERY)
				return rte->rtekind != RTE_RELATION;
			return rte->lateral || view->hasAggs || !bifang_query_is_plain(view) ||
				   bifang_may_fail((Node *) view->targetList, NULL) ||
				   bifang_rows_may_fail((Node *) view->jointree, view);
		}
		case T_JoinExpr:
			return bifang_rows_may_fail(join->larg, q) || bifang_rows_may_fail(join->rarg, q) ||
				   bifang_rows_may_fail(join->quals, q);
		case T_FromExpr:
		case T_List:
		case T_BoolExpr:
		case T_NullTest: return expression_tree_walker(node, bifang_rows_may_fail, (void *) q);
		case T_OpExpr:
		case T_ScalarArrayOpExpr:
			return contain_var_clause(node) &&
				   (check_functions_in_node(node, function_may_fail, NULL) ||
					expression_tree_walker(node, bifang_rows_may_fail, (void *) q));
		default:
			return contain_subplans(node) ||
				   (contain_var_clause(node) && bifang_may_fail(node, NULL));
	}
}

/* Second runs --------------------------------------------------------------------------------- */

bool
bifang_may_vary(Node *node, void *context)
{
	const RangeTblEntry *rte = (const RangeTblEntry *) node;
	const Query *q = (const Query *) node;

	if (node == NULL)
		return false;
	if (IsA(node, RangeTblEntry))
		return rte->rtekind != RTE_JOIN && rte->rtekind != RTE_SUBQUERY &&
			   (rte->rtekind != RTE_RELATION || rte->tablesample != NULL ||
				rte->securityQuals != NIL ||
				(rte->relkind != RELKIND_RELATION && rte->relkind != RELKIND_VIEW &&
				 !is_ours(rte)));
	if (!IsA(node, Query))
		return expression_tree_walker(node, bifang_may_vary, NULL);
	return q->limitCount != NULL || q->limitOffset != NULL || q->hasDistinctOn || q->hasAggs ||
		   q->hasWindowFuncs || q->rowMarks != NIL || contain_volatile_functions(node) ||
		   query_tree_walker((Query *) node, bifang_may_vary, NULL, QTW_EXAMINE_RTES_BEFORE);
}
