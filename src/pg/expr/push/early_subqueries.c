/*
 * pg/expr/push/early_subqueries.c: runs the subqueries of a value early, if they do not fail; see
 * internal.h.
 *
 * An error in the executor's own run of a subquery cannot be taken back. So a subquery that may
 * fail is first tried in a subtransaction, by an executor of its own.
 */
#include "pg/expr/push/internal.h"

#include "executor/executor.h"
#include "executor/nodeSubplan.h"
#include "tcop/dest.h"
#include "utils/snapmgr.h"

#include "pg/server/attempt.h"
#include "pg/server/dependence.h"
#include "pg/server/version.h"

typedef struct Trial
{
	EState *estate;
	const SubPlan *subquery;
	Plan *plan;
	BifangDependence needs;
	bool has_failed;
} Trial;

/* The statement of the innermost trial that is running. */
static const PlannedStmt *on_trial = NULL;

static bool
has_one_row_at_most(const Plan *plan)
{
	const Const *count =
		IsA(plan, Limit) ? (const Const *) ((const Limit *) plan)->limitCount : NULL;

	if (count != NULL)
		return IsA(count, Const) && !count->constisnull && DatumGetInt64(count->constvalue) <= 1 &&
			   ((const Limit *) plan)->limitOption != LIMIT_OPTION_WITH_TIES;
	if (IsA(plan, Agg))
		return ((const Agg *) plan)->aggstrategy == AGG_PLAIN &&
			   ((const Agg *) plan)->groupingSets == NIL;
	/* A custom scan with an outer plan gives that plan's rows. */
	if (IsA(plan, CustomScan) && plan->lefttree != NULL)
		return has_one_row_at_most(plan->lefttree);
	return IsA(plan, Result) && (plan->lefttree == NULL || has_one_row_at_most(plan->lefttree));
}

static bool
needs_one_row(const SubPlan *subquery)
{
	return subquery->subLinkType == EXPR_SUBLINK || subquery->subLinkType == ROWCOMPARE_SUBLINK;
}

/* A parameter without a type points to the state of a running node. */
static bool
can_be_tried(const Trial *t)
{
	for (int id = -1; (id = bms_next_member(t->needs.params, id)) >= 0;)
		if (t->estate->es_param_exec_vals[id].execPlan != NULL ||
			!OidIsValid(list_nth_oid(t->estate->es_plannedstmt->paramExecTypes, id)))
			return false;
	return !t->needs.is_volatile && !t->needs.has_volatile_init_plan;
}

static PlannedStmt *
statement_of(const Trial *t)
{
	PlannedStmt *stmt = memcpy(palloc(sizeof *stmt), t->estate->es_plannedstmt, sizeof *stmt);
	ListCell *lc;

	stmt->commandType = CMD_SELECT;
	stmt->hasReturning = stmt->hasModifyingCTE = stmt->parallelModeNeeded = false;
	stmt->jitFlags = 0;
	stmt->planTree = t->plan;
	bifang_plan_forget_targets(stmt);
	stmt->subplans = list_copy(stmt->subplans);
	foreach (lc, stmt->subplans)
		if (!bms_is_member(foreach_current_index(lc) + 1, t->needs.subplans))
			lfirst(lc) = NULL;
	return stmt;
}

static void
run(QueryDesc *query, uint64 count)
{
	const ScanDirection direction = ForwardScanDirection;
	const bool execute_once pg_attribute_unused() = true;

	standard_ExecutorRun(query, BIFANG_RUN_ARGUMENTS);
}

static void
run_trial(void *arg)
{
	Trial *t = arg;
	const uint64 count =
		needs_one_row(t->subquery) ? 2 : t->subquery->subLinkType == EXISTS_SUBLINK;
	QueryDesc *query;

	PushActiveSnapshot(t->estate->es_snapshot);
	query = CreateQueryDesc(statement_of(t), t->estate->es_sourceText, GetActiveSnapshot(),
							InvalidSnapshot, None_Receiver, t->estate->es_param_list_info,
							t->estate->es_queryEnv, 0);
	on_trial = query->plannedstmt;
	standard_ExecutorStart(query, 0);
	for (int id = -1; (id = bms_next_member(t->needs.params, id)) >= 0;)
		query->estate->es_param_exec_vals[id] = t->estate->es_param_exec_vals[id];
	run(query, count);
	t->has_failed = needs_one_row(t->subquery) && query->estate->es_processed > 1;
	standard_ExecutorFinish(query);
	standard_ExecutorEnd(query);
	FreeQueryDesc(query);
	PopActiveSnapshot();
}

static bool
passes_trial(Trial *t)
{
	const PlannedStmt *outer = on_trial;

	PG_TRY();
	{
		if (bifang_attempt(run_trial, t) != NULL)
			t->has_failed = true;
	}
	PG_FINALLY();
	{
		on_trial = outer;
	}
	PG_END_TRY();
	return !t->has_failed;
}

/* A trial takes back the errors of its own subqueries too. Trying them again would double the work
 * at each level. */
static bool
succeeds(EState *estate, BifangDependences *all, const SubPlan *subquery)
{
	Plan *plan = list_nth(estate->es_plannedstmt->subplans, subquery->plan_id - 1);
	Trial t = {estate, subquery, plan, bifang_plan_dependence(all, plan)};

	if (!t.needs.wants_guard && (!needs_one_row(subquery) || has_one_row_at_most(plan)))
		return true;
	return estate->es_plannedstmt == on_trial || (can_be_tried(&t) && passes_trial(&t));
}

bool
bifang_push_run_subqueries(Expr *value, ExprContext *context)
{
	MemoryContext old = MemoryContextSwitchTo(context->ecxt_per_tuple_memory);
	BifangDependences *all = bifang_dependences_new(context->ecxt_estate->es_plannedstmt);
	const Bitmapset *params = bifang_expression_dependence(all, value).params;
	int id = -1;

	while ((id = bms_next_member(params, id)) >= 0)
	{
		SubPlanState *waiting = context->ecxt_param_exec_vals[id].execPlan;

		if (waiting != NULL && !succeeds(context->ecxt_estate, all, waiting->subplan))
			break;
		if (waiting != NULL)
			ExecSetParamPlan(waiting, context);
	}
	MemoryContextSwitchTo(old);
	return id < 0;
}
