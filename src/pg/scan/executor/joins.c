/*
 * pg/scan/executor/joins.c: see joins.h.
 */
#include "pg/scan/executor/joins.h"

#include "postgres.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/fmgroids.h"

#include "pg/scan/executor/node.h"
#include "pg/server/settings.h"

static ExecutorStart_hook_type next_start;
static uint64 scans_begun;

static bool
is_join(const PlanState *ps)
{
	return IsA(ps, HashJoinState) || IsA(ps, NestLoopState) || IsA(ps, MergeJoinState);
}

/* Would anybody notice that the node has seen fewer rows? Subqueries might. */
static bool
has_effects(const PlanState *ps)
{
	const Plan *p = ps->plan;
	Node *all = (Node *) list_make4(p->targetlist, p->qual,
									is_join(ps) ? ((const Join *) p)->joinqual : NIL,
									IsA(p, HashJoin)	? ((const HashJoin *) p)->hashclauses
									: IsA(p, MergeJoin) ? ((const MergeJoin *) p)->mergeclauses
														: NIL);

	return contain_volatile_functions(all) || contain_subplans(all);
}

/* Does every row of the node come of one row of this input, whatever other rows that has? */
static bool
passes_on(const PlanState *ps, bool inner)
{
	JoinType type;

	if (!is_join(ps))
		return !inner && (IsA(ps, HashState) || IsA(ps, SortState) || IsA(ps, MaterialState));
	type = ((const JoinState *) ps)->jointype;
	return type == JOIN_INNER ||
		   (!inner && (type == JOIN_SEMI || type == JOIN_LEFT || type == JOIN_ANTI));
}

/* ---- keys ---- */

/* Is it a key of an aggregate that only removes duplicates? */
static bool
groups_by(const PlanState *ps, const Var *column)
{
	const Agg *agg = (const Agg *) ps->plan;

	if (!IsA(ps, AggState) || agg->groupingSets != NIL || ((const AggState *) ps)->numaggs > 0)
		return false;
	for (int i = 0; i < agg->numCols; i++)
		if (agg->grpColIdx[i] == column->varattno)
			return true;
	return false;
}

/* Follows an output column of a node down to the scans that it comes from. */
static void
hand_down(PlanState *ps, AttrNumber output, HashJoinState *join, Var *key)
{
	Var *column = (Var *) get_tle_by_resno(ps->plan->targetlist, output)->expr;
	BifangScanNode *scan = bifang_node_of(ps);

	check_stack_depth();
	if (!IsA(column, Var) || column->varattno <= 0 || has_effects(ps))
		return;
	if (scan != NULL)
		bifang_sieve_add_join(scan->sieve, column, join, key);
	else if (IsA(ps, AppendState))
		for (int i = 0; i < ((AppendState *) ps)->as_nplans; i++)
			hand_down(((AppendState *) ps)->appendplans[i], column->varattno, join, key);
	else if (passes_on(ps, column->varno == INNER_VAR) || groups_by(ps, column))
		hand_down(column->varno == INNER_VAR ? innerPlanState(ps) : outerPlanState(ps),
				  column->varattno, join, key);
}

static bool
compares_integers(const OpExpr *e)
{
	static const Oid equals[] = {F_INT2EQ,	F_INT24EQ, F_INT28EQ, F_INT42EQ, F_INT4EQ,
								 F_INT48EQ, F_INT82EQ, F_INT84EQ, F_INT8EQ,	 F_DATE_EQ};

	for (size_t i = 0; i < lengthof(equals); i++)
		if (e->opfuncid == equals[i])
			return IsA(linitial(e->args), Var) && IsA(lsecond(e->args), Var);
	return false;
}

static void
offer_keys(HashJoinState *join)
{
	JoinType type = join->js.jointype;
	ListCell *lc;

	if ((type != JOIN_INNER && type != JOIN_SEMI && type != JOIN_RIGHT) ||
		has_effects(&join->js.ps) || !bms_is_empty(innerPlanState(join)->plan->allParam))
		return;
	foreach (lc, ((HashJoin *) join->js.ps.plan)->hashclauses)
	{
		const OpExpr *e = lfirst_node(OpExpr, lc);

		if (!compares_integers(e))
			continue;
		Assert(linitial_node(Var, e->args)->varno == OUTER_VAR);
		hand_down(outerPlanState(join), linitial_node(Var, e->args)->varattno, join,
				  lsecond(e->args));
	}
}

/* ---- inputs without rows ---- */

/* Our scans without a row of which the node has none. */
static List *
needed_scans(PlanState *ps, List *found)
{
	check_stack_depth();
	if (bifang_node_of(ps) != NULL)
		return has_effects(ps) ? found : lappend(found, ps);
	if (!passes_on(ps, false) || has_effects(ps))
		return found;
	found = needed_scans(outerPlanState(ps), found);
	return passes_on(ps, true) ? needed_scans(innerPlanState(ps), found) : found;
}

static void
choose_witness(PlanState *join)
{
	List *scans = needed_scans(join, NIL);
	PlanState *witness = NULL;
	ListCell *lc;

	foreach (lc, scans)
	{
		const Plan *p = ((PlanState *) lfirst(lc))->plan;

		if (p->qual != NIL && bms_is_empty(p->allParam) && !p->parallel_aware &&
			(witness == NULL || p->total_cost < witness->plan->total_cost))
			witness = lfirst(lc);
	}
	foreach (lc, scans)
	{
		PlanState *scan = lfirst(lc);

		if (witness != NULL && witness->plan->total_cost < scan->plan->total_cost)
			bifang_node_of(scan)->witness = (ForeignScanState *) witness;
	}
}

/* ---- the plan ---- */

static bool
visit(PlanState *ps, void *context)
{
	const PlanState *parent = context;

	if (IsA(ps, HashJoinState))
		offer_keys((HashJoinState *) ps);
	if (is_join(ps) && (parent == NULL || !(IsA(parent, HashState) || is_join(parent))))
		choose_witness(ps);
	return planstate_tree_walker(ps, visit, ps);
}

static void
start(QueryDesc *query, int eflags)
{
	uint64 before = scans_begun;
	MemoryContext old;

	(next_start != NULL ? next_start : standard_ExecutorStart)(query, eflags);
	if (scans_begun == before || !bifang_join_filters || (eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0)
		return;
	old = MemoryContextSwitchTo(query->estate->es_query_cxt);
	visit(query->planstate, NULL);
	MemoryContextSwitchTo(old);
}

void
bifang_joins_note_scan(void)
{
	scans_begun++;
}

void
bifang_joins_init(void)
{
	next_start = ExecutorStart_hook;
	ExecutorStart_hook = start;
}
