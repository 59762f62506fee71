/*
 * pg/query/vector/node/mark_join.c: hashed subplans, as joins that mark the rows which have a
 * match.
 */
#include "pg/query/vector/node/internal.h"

#include "miscadmin.h"
#include "optimizer/clauses.h"

#include "pg/server/settings.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

typedef struct Marking
{
	BifangNode *node;
	BifangFragment *fragment;
} Marking;

static List *
equalities_of(const SubPlan *subplan)
{
	return make_ands_implicit((Expr *) subplan->testexpr);
}

/* Can the node fail only by its expressions? */
static bool
is_plain_node(const Plan *plan)
{
	switch (nodeTag(plan))
	{
		case T_ForeignScan: return bifang_plan_is_our_scan(plan);
		case T_IndexScan:
		case T_IndexOnlyScan:
		case T_BitmapHeapScan:
		case T_Result:
		case T_NestLoop:
		case T_HashJoin:
		case T_SeqScan:
		case T_BitmapIndexScan:
		case T_SubqueryScan:
		case T_Append:
		case T_Agg:
		case T_Hash:
		case T_Material:
		case T_Sort:
		case T_Unique: return true;
		default: return false;
	}
}

static bool
plan_may_fail(Plan *plan)
{
	List *exprs = bifang_plan_expressions(plan);

	check_stack_depth();
	if (plan->initPlan != NIL || !is_plain_node(plan))
		return true;
	bifang_foreach (Plan *, input, bifang_plan_inputs(plan))
		if (plan_may_fail(*input))
			return true;
	return contain_subplans((Node *) exprs) || bifang_may_fail((Node *) exprs, NULL) ||
		   bifang_fails_by_parameter((Node *) exprs, NULL);
}

/* A join computes its keys for all rows, and runs the subplan even if a guard lets no row reach it.
 * So those must be unable to fail. */
bool
bifang_subplan_is_mark(const SubPlan *subplan, const BifangStatement *statement, bool is_guarded)
{
	Plan *plan = list_nth(statement->stmt->subplans, subplan->plan_id - 1);

	if (!bifang_vector_joins || !subplan->useHashTable ||
		!bifang_may_materialize(statement, plan, NULL) || (is_guarded && plan_may_fail(plan)))
		return false;
	bifang_foreach_node (OpExpr, equality, equalities_of(subplan))
		if (!IsA(bifang_strip_relabel(linitial(equality->args)), Var))
			return false;
	return subplan->unknownEqFalse || list_length(equalities_of(subplan)) == 1;
}

static Node *
over_subplan(Node *node, const SubPlan *subplan)
{
	const Param *param = (const Param *) node;

	for (int i = 0; node != NULL && IsA(node, Param) && param->paramkind == PARAM_EXEC &&
					i < list_length(subplan->paramIds);
		 i++)
		if (list_nth_int(subplan->paramIds, i) == param->paramid)
			return (Node *) makeVar(INNER_VAR, (AttrNumber) (i + 1), param->paramtype,
									param->paramtypmod, param->paramcollid, 0);
	return expression_tree_mutator(node, over_subplan, unconstify(SubPlan *, subplan));
}

static Node *
mark(Node *node, Marking *m)
{
	const SubPlan *subplan = (const SubPlan *) node;
	BifangJoin j = {{m->fragment}, .rows = {BF_JOIN_MARKED}, .build = 1};

	if (node == NULL || !IsA(node, SubPlan))
		return expression_tree_mutator(node, mark, m);
	j.sides[1] = bifang_build_subplan(m->node, subplan);
	j.columns[0] = bms_add_range(NULL, 1, list_length(m->fragment->outputs));
	j.equalities = (List *) over_subplan((Node *) equalities_of(subplan), subplan);
	j.null_aware = !subplan->unknownEqFalse;
	j.keeps_table = true;
	j.keeps_order = m->node->substitute->place.ordered;
	m->fragment = bifang_build_join(&j);
	return (Node *) makeVar(OUTER_VAR, (AttrNumber) list_length(m->fragment->outputs), BOOLOID, -1,
							InvalidOid, 0);
}

List *
bifang_mark_subplans(BifangNode *n, BifangFragment **f, List *exprs)
{
	Marking m = {n, *f};

	exprs = (List *) mark((Node *) exprs, &m);
	*f = m.fragment;
	return exprs;
}
