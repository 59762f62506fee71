/*
 * pg/query/vector/executor/jit.c: lets only the executor's part of a plan's cost decide about JIT.
 *
 * The server compares the whole cost with its thresholds, but compiling does nothing for the work
 * on vectors. It takes about 100 ms and 80 MB.
 */
#include "pg/query/vector/executor/internal.h"

#include "jit/jit.h"
#include "miscadmin.h"

static Cost
executor_cost(Plan *plan)
{
	Cost own = plan->total_cost;
	Cost below = 0;
	ListCell *lc;

	check_stack_depth();
	foreach (lc, plan->initPlan)
		own -= lfirst_node(SubPlan, lc)->startup_cost + lfirst_node(SubPlan, lc)->per_call_cost;
	foreach (lc, bifang_plan_inputs(plan))
	{
		own -= (*(Plan **) lfirst(lc))->total_cost;
		below += executor_cost(*(Plan **) lfirst(lc));
	}
	if (bifang_substitute_of(plan) != NULL || bifang_plan_is_our_scan(plan) || IsA(plan, Append) ||
		IsA(plan, MergeAppend))
		own = 0;
	return Min(Max(own, 0) + below, plan->total_cost);
}

int
bifang_jit_flags(const PlannedStmt *stmt)
{
	Cost cost = executor_cost(stmt->planTree);
	ListCell *lc;

	foreach (lc, stmt->subplans)
		cost += lfirst(lc) == NULL ? 0 : executor_cost(lfirst(lc));
	if (cost < jit_above_cost)
		return PGJIT_NONE;
	return stmt->jitFlags & (cost >= jit_optimize_above_cost ? ~0 : ~PGJIT_OPT3) &
		   (cost >= jit_inline_above_cost ? ~0 : ~PGJIT_INLINE);
}
