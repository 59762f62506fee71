/*
 * pg/query/binding/fixed.c: decides which expressions have one value during a whole run.
 */
#include "pg/query/binding/internal.h"

#include "catalog/pg_proc.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"

#include "pg/expr/nodes.h"
#include "pg/server/built_in.h"
#include "pg/server/lists.h"
#include "pg/server/targets.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

static bool
may_change_settings(Oid function, void *context)
{
	return func_volatile(function) == PROVOLATILE_VOLATILE && !bifang_is_generator(function);
}

/* A statement that changes or locks rows may get a newer snapshot after a wait. */
static bool
unsettles_values(Node *node, void *context)
{
	Query *q = (Query *) node;

	if (node == NULL)
		return false;
	if (!IsA(node, Query))
		return check_functions_in_node(node, may_change_settings, NULL) ||
			   unsettles_values((Node *) bifang_domain_checks_in(node), NULL) ||
			   expression_tree_walker(node, unsettles_values, NULL);
	return (q->commandType != CMD_SELECT && q->commandType != CMD_INSERT) || q->rowMarks != NIL ||
		   q->onConflict != NULL || q->hasModifyingCTE ||
		   (q->resultRelation > 0 &&
			bifang_target_may_set_settings(rt_fetch(q->resultRelation, q->rtable)->relid)) ||
		   query_tree_walker(q, unsettles_values, NULL, 0);
}

bool
bifang_keeps_values_fixed(Query *statement)
{
	return !unsettles_values((Node *) statement, NULL);
}

/* Can a subquery that is `*depth` levels down give other rows when it runs on its own? */
static bool
needs_its_statement(Node *node, const Index *depth)
{
	Query *q = (Query *) node;

	if (node == NULL)
		return false;
	if (IsA(node, Query))
		return q->hasRecursive ||
			   query_tree_walker(q, needs_its_statement, &(Index){*depth + 1}, 0);
	return (IsA(node, Var) && ((Var *) node)->varlevelsup >= *depth) ||
		   (IsA(node, Param) && ((Param *) node)->paramkind == PARAM_EXTERN) ||
		   IsA(node, TableSampleClause) ||
		   expression_tree_walker(node, needs_its_statement, (void *) depth);
}

bool
bifang_subquery_stands_alone(Node *subquery)
{
	return !needs_its_statement(subquery, &(Index){0}) && !contain_volatile_functions(subquery);
}

static bool
varies(Node *node, void *context)
{
	const SubLink *link = (const SubLink *) node;

	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_Const:
		case T_SQLValueFunction: return false;
		case T_SubLink:
			return (link->subLinkType != EXPR_SUBLINK && link->subLinkType != ARRAY_SUBLINK &&
					link->subLinkType != EXISTS_SUBLINK) ||
				   !bifang_subquery_stands_alone(link->subselect);
		case T_List:
		case T_NamedArgExpr:
		case T_FuncExpr:
		case T_OpExpr:
		case T_DistinctExpr:
		case T_NullIfExpr:
		case T_ScalarArrayOpExpr:
		case T_BoolExpr:
		case T_NullTest:
		case T_BooleanTest:
		case T_CaseExpr:
		case T_CoalesceExpr:
		case T_MinMaxExpr:
		case T_ArrayExpr:
		case T_FieldSelect:
		case T_RelabelType:
		case T_CoerceViaIO:
		case T_CoerceToDomain:
		case T_CollateExpr: return expression_tree_walker(node, varies, NULL);
		default: return true;
	}
}

bool
bifang_is_expression(const Node *node)
{
	return !IsA(node, List) && !IsA(node, NamedArgExpr) && !IsA(node, CaseWhen) &&
		   !IsA(node, TargetEntry) && !IsA(node, FromExpr) && !IsA(node, JoinExpr);
}

bool
bifang_is_fixed(Node *node)
{
	return bifang_is_expression(node) && !varies(node, NULL) && !expression_returns_set(node) &&
		   !contain_volatile_functions(node) && !type_is_rowtype(exprType(node));
}

bool
bifang_has_computed_set_key(const Query *q)
{
	List **separate = bifang_group_expressions(q);

	if (q->groupingSets == NIL)
		return false;
	bifang_foreach (Node, key,
					separate != NULL ? *separate
									 : get_sortgrouplist_exprs(q->groupClause, q->targetList))
		if (!IsA(key, Var) || ((Var *) key)->varlevelsup > 0)
			return true;
	return false;
}
