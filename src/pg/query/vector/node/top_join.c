/*
 * pg/query/vector/node/top_join.c: NestLoop(outer, Limit(Sort(SubqueryScan(candidates)))).
 *
 * The substitute stands for a HashJoin of `outer` and `candidates`, which join.c accepts and
 * builds. That has the scan's equalities and the conditions above the Limit. The substitute has the
 * rest.
 */
#include "pg/query/vector/node/internal.h"

#include "optimizer/clauses.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"

#include "pg/query/subquery/subquery.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* A node of the loop, whose expressions become those of the join. */
typedef struct Place
{
	const NestLoop *loop;
	const List *rtable;
	const Plan *plan;
	Expr *matched; /* if set, the inner side's results are NULL unless this is true */
} Place;

static Plan *
input_of(const Plan *plan)
{
	return IsA(plan, SubqueryScan) ? ((const SubqueryScan *) plan)->subplan : plan->lefttree;
}

bool
bifang_scans_candidates(const Plan *plan, const List *rtable)
{
	return IsA(plan, SubqueryScan) &&
		   bifang_entry_has_candidates(rt_fetch(((const Scan *) plan)->scanrelid, rtable));
}

static Node *
over_join(Node *node, Place *at)
{
	const bool in_loop = at->plan == &at->loop->join.plan;
	Place below = {at->loop, at->rtable, in_loop ? at->plan->righttree : input_of(at->plan)};
	const Var *var = (const Var *) node;
	RowExpr *row;

	bifang_foreach_node (NestLoopParam, param,
						 node != NULL && IsA(node, Param) ? at->loop->nestParams : NIL)
		if (((Param *) node)->paramkind == PARAM_EXEC &&
			((Param *) node)->paramid == param->paramno)
			return copyObjectImpl(param->paramval);
	if (node == NULL || !IsA(node, Var) || (in_loop && var->varno == OUTER_VAR))
		return expression_tree_mutator(node, over_join, at);
	if (bifang_scans_candidates(at->plan, at->rtable))
		return (Node *) makeVarFromTargetEntry(
			INNER_VAR, get_tle_by_resno(below.plan->targetlist, var->varattno));
	if (var->varattno > 0)
	{
		node = over_join((Node *) get_tle_by_resno(below.plan->targetlist, var->varattno)->expr,
						 &below);
		return IsA(node, Var) && ((Var *) node)->varno == INNER_VAR
				   ? node
				   : (Node *) bifang_case_when(at->matched, (Expr *) node, NULL);
	}
	row = makeNode(RowExpr);
	row->row_typeid = var->vartype;
	row->colnames = rt_fetch(var->varno, at->rtable)->eref->colnames;
	bifang_foreach_node (
		TargetEntry, target,
		list_truncate(list_copy(below.plan->targetlist), list_length(row->colnames)))
		row->args = lappend(row->args, over_join((Node *) target->expr, &below));
	return (Node *) row;
}

bool
bifang_is_top_join(const Plan *plan, const List *rtable)
{
	const Plan *below = IsA(plan, NestLoop) ? plan->righttree : NULL;
	int n_limits = 0;

	for (; below != NULL && below->initPlan == NIL; below = input_of(below))
	{
		if (bifang_scans_candidates(below, rtable))
			return n_limits == 1 && below->qual != NIL;
		n_limits += IsA(below, Limit);
		if (!IsA(below, Limit) && !IsA(below, Result) && !IsA(below, Memoize) &&
			!(n_limits == 0 ? IsA(below, SubqueryScan) : IsA(below, Sort)))
			break;
	}
	return false;
}

static const char *
accept_node(BifangSubstitute *s)
{
	const NestLoop *loop = bifang_replaced_node(s);
	Place at = {loop, s->place.statement->stmt->rtable, &loop->join.plan};
	HashJoin *join = makeNode(HashJoin);
	Plan *plan = &join->join.plan;

	join->join = loop->join;
	join->join.joinqual = (List *) over_join((Node *) loop->join.joinqual, &at);
	for (at.plan = plan->righttree; !bifang_scans_candidates(at.plan, at.rtable);
		 at.plan = input_of(at.plan))
	{
		List *gate = IsA(at.plan, Result) ? (List *) ((Result *) at.plan)->resconstantqual : NIL;
		Node *conditions = over_join((Node *) list_concat_copy(gate, at.plan->qual), &at);

		join->join.joinqual = list_concat((List *) conditions, join->join.joinqual);
		s->top = IsA(at.plan, Limit) ? (const Limit *) at.plan : s->top;
		bifang_foreach (BifangRowKey, key,
						IsA(at.plan, Sort) ? (s->order = bifang_order_of_plan(at.plan)) : NIL)
			key->expr = (Expr *) over_join((Node *) key->expr, &at);
	}
	bifang_foreach (OpExpr, op, (List *) over_join((Node *) at.plan->qual, &at))
	{
		if (IsA(op, BooleanTest))
		{
			join->join.joinqual = lcons(op, join->join.joinqual);
			continue;
		}
		if (!is_opclause(op))
			return "a constant has taken the place of a comparison";
		if (bms_is_empty(bifang_columns_of(lsecond(op->args), INNER_VAR, NULL)))
			CommuteOpExpr(op);
		set_opfuncid(op);
		if (strcmp(get_opname(op->opno), "=") == 0)
			join->hashclauses = lappend(join->hashclauses, op);
		else
			s->bound = op;
		if (loop->join.jointype != JOIN_INNER)
			at.matched = bifang_null_check(lsecond(op->args), IS_NOT_NULL);
	}
	plan->type = T_HashJoin;
	plan->righttree = input_of(at.plan);
	at.plan = &loop->join.plan;
	plan->targetlist = (List *) over_join((Node *) plan->targetlist, &at);
	plan->qual = (List *) over_join((Node *) plan->qual, &at);
	s->inputs[0] = &plan->lefttree;
	s->scan.scan.plan.lefttree = plan;
	return bifang_join_kind.accept(s);
}

const BifangNodeKind bifang_top_join_kind = {"Vector Top Join", true, accept_node,
											 bifang_build_join_node};
