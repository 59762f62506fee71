/*
 * pg/query/vector/executor/statement.c: what holds for a whole statement; see internal.h.
 */
#include "pg/query/vector/executor/internal.h"

#include "miscadmin.h"

#include "pg/query/planner/plan.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

typedef struct Survey
{
	List *init_plans;	 /* SubPlan * */
	List *cte_scans;	 /* that substitutes can replace */
	Bitmapset *unshared; /* the plan ids of other CTE scans */
	bool has_written_order;
} Survey;

static void
survey(Plan *plan, bool rewritable, Survey *s)
{
	check_stack_depth();
	if (plan == NULL)
		return;
	s->init_plans = list_concat(s->init_plans, plan->initPlan);
	s->has_written_order |=
		bifang_plan_is_our_scan(plan) &&
		boolVal(list_nth(((ForeignScan *) plan)->fdw_private, BIFANG_PLAN_ORDER_BY));
	if (IsA(plan, CteScan) && rewritable)
		s->cte_scans = lappend(s->cte_scans, plan);
	else if (IsA(plan, CteScan))
		s->unshared = bms_add_member(s->unshared, ((CteScan *) plan)->ctePlanId);
	bifang_foreach (Plan *, input, bifang_plan_inputs(plan))
		survey(*input, rewritable && !bifang_plan_is_closed(plan), s);
}

/* A subquery may depend on the results of others. */
static void
classify_params(BifangStatement *s, List *init_plans)
{
	int before = -1;

	while (before < bms_num_members(s->fixed_params) + bms_num_members(s->volatile_params))
	{
		before = bms_num_members(s->fixed_params) + bms_num_members(s->volatile_params);
		bifang_foreach (const SubPlan, subplan, init_plans)
		{
			const Plan *plan = list_nth(s->stmt->subplans, subplan->plan_id - 1);

			bifang_foreach_int (paramid, subplan->setParam)
			{
				if (!bifang_plan_has_parameters(s, plan))
					s->fixed_params = bms_add_member(s->fixed_params, paramid);
				if (bifang_plan_has_effects(s, plan))
					s->volatile_params = bms_add_member(s->volatile_params, paramid);
			}
		}
	}
}

static bool
can_share(BifangStatement *s, const CteScan *scan)
{
	Plan *cte = list_nth(s->stmt->subplans, scan->ctePlanId - 1);
	const BifangNodeDemands place = {s, .stops_early = true};

	return cte->total_cost >= BIFANG_VECTOR_COST_MIN && !IsA(cte, RecursiveUnion) &&
		   bifang_may_materialize(s, cte, NULL) && !s->whole.sets_settings &&
		   !bifang_cte_outlives_settings(s, scan) &&
		   !bifang_plan_has_effects(s, &scan->scan.plan) &&
		   bifang_plan_reads_ours(cte, s->stmt->subplans) &&
		   bifang_expression_refusal(list_make2(scan->scan.plan.qual, scan->scan.plan.targetlist),
									 &place, true) == NULL;
}

BifangStatement *
bifang_statement_new(PlannedStmt *stmt)
{
	BifangStatement *s = palloc0(sizeof *s);
	const bool only_reads = (stmt->commandType == CMD_SELECT || stmt->commandType == CMD_INSERT) &&
							stmt->rowMarks == NIL && !stmt->hasModifyingCTE;
	Survey found = {NIL};

	s->stmt = stmt;
	s->dependences = bifang_dependences_new(stmt);
	bifang_foreach (Plan, plan, lcons(*bifang_top_of_plan(stmt), list_copy(stmt->subplans)))
	{
		bifang_dependence_add(&s->whole, bifang_plan_dependence(s->dependences, plan));
		survey(plan, bifang_vector_aggregates && only_reads, &found);
	}
	s->has_written_order = found.has_written_order;
	classify_params(s, found.init_plans);
	bifang_foreach (CteScan, scan, found.cte_scans)
	{
		Bitmapset **set = can_share(s, scan) ? &s->shared_ctes : &found.unshared;

		*set = bms_add_member(*set, scan->ctePlanId);
	}
	s->shared_ctes = bms_del_members(s->shared_ctes, found.unshared);
	return s;
}
