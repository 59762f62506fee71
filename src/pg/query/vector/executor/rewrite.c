/*
 * pg/query/vector/executor/rewrite.c: puts substitutes (pg/query/vector/node/node.h) into a plan
 * when it starts.
 *
 * The plan may be a cached one, so a copy is changed. That way each execution follows the settings
 * and privileges of its own moment.
 */
#include "pg/query/hooks.h"

#include "pg/query/vector/executor/internal.h"

#include "access/parallel.h"
#include "catalog/pg_class.h"
#include "executor/executor.h"
#include "jit/jit.h"
#include "miscadmin.h"

#include "pg/query/executor/node.h"
#include "pg/query/planner/plan.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/custom.h"
#include "pg/server/cursor.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* A node that runs again and again with fewer rows is left to the executor. */
#define REPEATED_ROWS_MIN 1000

static Plan *rewrite(Plan *plan, BifangNodeDemands place);

/* Nodes that the server runs ------------------------------------------------------------------ */

static bool
keeps_its_input(const Plan *plan)
{
	return IsA(plan, Sort) || IsA(plan, Hash) || IsA(plan, Material);
}

/* Does each of its input's rows become one of its own? */
static bool
passes_all_rows(const Plan *plan)
{
	return IsA(plan, Append) || IsA(plan, MergeAppend) ||
		   ((IsA(plan, Result) || IsA(plan, SubqueryScan)) && plan->qual == NIL);
}

/* Does it give the same rows, whatever the order of its inputs? */
static bool
takes_any_order(const Plan *plan)
{
	return IsA(plan, ModifyTable) || IsA(plan, Result) || IsA(plan, SubqueryScan) ||
		   IsA(plan, ProjectSet) || IsA(plan, Append) || IsA(plan, HashJoin) ||
		   IsA(plan, NestLoop) || IsA(plan, Material);
}

/* A sort takes ties by its own keys. */
static bool
has_keys_of_input(const Limit *limit)
{
	const List *keys = bifang_order_of_plan(limit->plan.lefttree);

	for (int i = 0; i < list_length(keys) && list_length(keys) == limit->uniqNumCols; i++)
		if (list_nth(keys, i) == NULL ||
			((Var *) ((BifangRowKey *) list_nth(keys, i))->expr)->varattno != limit->uniqColIdx[i])
			return false;
	return keys != NIL && list_length(keys) == limit->uniqNumCols;
}

static List *
range_of(const Limit *limit)
{
	return list_make2(limit->limitOffset, limit->limitCount);
}

static const Limit *
limit_below(const Plan *plan, const BifangNodeDemands *place)
{
	const Limit *limit = (const Limit *) plan;

	if (!IsA(plan, Limit))
		return passes_all_rows(plan) ? place->limit : NULL;
	if (limit->limitOption == LIMIT_OPTION_WITH_TIES && !has_keys_of_input(limit))
		return NULL;
	return bifang_expression_refusal(range_of(limit), place, false) == NULL ? limit : NULL;
}

/* Can another input or an init plan change a setting before or between the rows of one input? */
static bool
has_setter_beside(BifangDependences *all, const Plan *plan, bool is_inner)
{
	if (!bifang_plan_dependence(all, plan).may_set_settings)
		return false;
	return IsA(plan, Append) || IsA(plan, MergeAppend) ||
		   bifang_plan_dependence(all, is_inner ? plan->lefttree : plan->righttree)
			   .may_set_settings ||
		   bifang_expression_dependence(all, plan->initPlan).may_set_settings;
}

static BifangNodeDemands
place_below(const Plan *plan, BifangNodeDemands place, bool is_inner)
{
	const bool reads_all = IsA(plan, Sort) || IsA(plan, Hash) ||
						   (IsA(plan, Agg) && ((const Agg *) plan)->aggstrategy != AGG_SORTED);
	BifangNodeDemands below = place;

	below.on_vectors = bifang_appends_on_vectors(plan, &place);
	below.limit = limit_below(plan, &place);
	below.top_sort = NULL;
	below.unused = NULL;
	below.spares_sorts &= takes_any_order(plan);
	if (below.on_vectors)
		return below;
	below.ordered = !IsA(plan, Sort) && !IsA(plan, Hash);
	below.stops_early =
		!reads_all && (place.stops_early || IsA(plan, Limit) || IsA(plan, MergeJoin) || is_inner);
	below.settings_may_change = (place.settings_may_change && !reads_all) ||
								bifang_node_may_set_settings(place.statement->dependences, plan);
	below.starts_late = place.starts_late || (place.settings_may_change && IsA(plan, Append));
	below.has_setter_beside |= has_setter_beside(place.statement->dependences, plan, is_inner);
	below.repeats =
		keeps_its_input(plan) && bifang_may_materialize(place.statement, plan, NULL)
			? false
			: place.repeats || (is_inner && (IsA(plan, NestLoop) || IsA(plan, RecursiveUnion)));
	below.scrolls = (is_inner && IsA(plan, MergeJoin)) || (place.scrolls && !keeps_its_input(plan));
	below.rechecked =
		IsA(plan, LockRows) ||
		(IsA(plan, ModifyTable) && ((const ModifyTable *) plan)->operation != CMD_INSERT) ||
		(place.rechecked && !IsA(plan, SubqueryScan));
	return below;
}

/* EXPLAIN shows the first reason at the first scan below the node. */
static bool
note_refusal(Plan *plan, const char *label, const char *refusal)
{
	ListCell *lc;

	if (!bifang_plan_is_our_scan(plan))
	{
		foreach (lc, bifang_plan_inputs(plan))
			if (note_refusal(*(Plan **) lfirst(lc), label, refusal))
				return true;
		return false;
	}
	lc = list_nth_cell(((ForeignScan *) plan)->fdw_private, BIFANG_PLAN_WHY_NOT);
	lfirst(lc) = list_make2(makeString(pstrdup(label)), makeString(pstrdup(refusal)));
	return true;
}

/* Substitutes
 * -------------------------------------------------------------------------------------- */

static bool
is_worth_it(const Plan *plan, const BifangNodeDemands *place)
{
	if (place->on_vectors || IsA(plan, CteScan))
		return true;
	return plan->total_cost >= BIFANG_VECTOR_COST_MIN &&
		   (!bifang_plan_has_parameters(place->statement, plan) || plan->lefttree == NULL ||
			Max(plan->lefttree->plan_rows,
				plan->righttree == NULL ? 0 : plan->righttree->plan_rows) >= REPEATED_ROWS_MIN);
}

static bool
is_switched_on(const Plan *plan, const BifangNodeDemands *place)
{
	return bifang_vector_aggregates || (bifang_top_n && IsA(plan, Sort) && place->limit != NULL);
}

/* Returns NULL if the node stays the server's. Nothing is changed but the notes for EXPLAIN. Unless
 * a kind is given, the plan's own is taken. */
static BifangSubstitute *
try_substitute(Plan *plan, const BifangNodeKind *given, BifangNodeDemands place)
{
	const PlannedStmt *stmt = place.statement->stmt;
	const bool is_top = bifang_is_top_join(plan, stmt->rtable);
	const BifangNodeKind *kind = given != NULL ? given
								 : is_top	   ? &bifang_top_join_kind
											   : bifang_node_kind(plan);
	const char *refusal;
	BifangSubstitute *s;

	/* All readers of a shared CTE must become substitutes. None is ever asked to return to a mark.
	 */
	if (kind == NULL || (place.scrolls && !IsA(plan, CteScan)) || place.rechecked ||
		!is_switched_on(plan, &place) ||
		(kind->is_active && !is_top && !is_worth_it(plan, &place)) ||
		!(is_top || bifang_plan_reads_ours(plan, stmt->subplans)))
		return NULL;
	s = (BifangSubstitute *) newNode(sizeof *s, T_CustomScan);
	s->scan.scan.plan.lefttree = plan;
	s->kind = kind;
	s->place = place;
	s->place.unused =
		bms_difference(place.unused, bifang_columns_with_effects(place.statement, plan));
	s->keeps = place.repeats && kind->is_active && !IsA(plan, CteScan) &&
			   bifang_may_materialize(place.statement, plan,
									  place.limit == NULL ? NIL : range_of(place.limit));
	bifang_foreach (Plan *, input, bifang_plan_inputs(plan))
	{
		s->below[s->n_inputs] = (BifangNodeDemands){place.statement, true, place.ordered,
													place.stops_early, place.repeats && !s->keeps};
		s->below[s->n_inputs].spares_sorts = place.spares_sorts && takes_any_order(plan);
		s->inputs[s->n_inputs++] = input;
	}
	refusal = kind->accept(s);
	if (refusal == NULL && !IsA(plan, CteScan))
		refusal = bifang_effects_refusal(
			s, bifang_plan_sets_between_rows(s->place.statement, bifang_replaced_node(s)));
	if (refusal != NULL && (!IsA(plan, NestLoop) || is_top))
		(void) note_refusal(plan, IsA(plan, Agg) ? "Not Aggregated on Vectors" : "Not Vectorized",
							refusal);
	if (refusal != NULL || kind->is_active || place.on_vectors)
		return refusal == NULL ? s : NULL;
	/* A node that only passes rows on follows its input. */
	s->below[0].on_vectors = false;
	refusal = try_substitute(*s->inputs[0], NULL, s->below[0]) == NULL ? "" : NULL;
	s->below[0].on_vectors = true;
	return refusal == NULL ? s : NULL;
}

static void
note_cte_reader(const CteScan *scan, const BifangNodeDemands *place)
{
	BifangStatement *statement = place->statement;

	if (place->ordered)
		statement->ordered_ctes = bms_add_member(statement->ordered_ctes, scan->ctePlanId);
	if (bifang_needs_sorted_rows(place))
		statement->sorted_ctes = bms_add_member(statement->sorted_ctes, scan->ctePlanId);
	if (place->stops_early)
		statement->early_ctes = bms_add_member(statement->early_ctes, scan->ctePlanId);
}

static Plan *
finish_substitute(BifangSubstitute *s)
{
	Plan *plan = bifang_replaced_node(s);

	s->methods = (CustomScanMethods){s->kind->name, bifang_substitute_state};
	bifang_custom_cover(&s->scan, plan, &s->methods);
	if (IsA(plan, SubqueryScan) || IsA(plan, CteScan))
		s->scan.custom_relids = bms_make_singleton((int) ((Scan *) plan)->scanrelid);
	if (IsA(plan, CteScan))
		note_cte_reader((CteScan *) plan, &s->place);
	for (int i = 0; i < s->n_inputs; i++)
	{
		*s->inputs[i] = rewrite(*s->inputs[i], s->below[i]);
		s->scan.custom_plans = lappend(s->scan.custom_plans, *s->inputs[i]);
	}
	return &s->scan.scan.plan;
}

/* Plans --------------------------------------------------------------------------------------- */

/* PostgreSQL 15 overlooks the parameters of a window's run condition. Its hash tables above the
 * window would then be kept, also those that only our planner's hooks have chosen. */
static void
complete_params(Plan *plan, const BifangStatement *s)
{
	const Bitmapset *params = bifang_plan_dependence(s->dependences, plan).params;

	plan->extParam = bms_union(plan->extParam, params);
	plan->allParam = bms_union(plan->allParam, params);
}

/* The statement reads all of its input, and the server's own plan stays for rechecks. So
 * their parameter never changes for the copy. The node shows its defaults in place of the columns
 * that they have left. */
static bool
rewrite_written(ModifyTable *modify, BifangNodeDemands place)
{
	List *defaults = NIL;
	Plan *input = bifang_write_input(place.statement, modify, &defaults);
	BifangSubstitute *s;

	place.statement->fixed_params = bms_add_member(place.statement->fixed_params, modify->epqParam);
	place = place_below(&modify->plan, place, false);
	place.rechecked = place.stops_early = false;
	place.starts_late |= place.settings_may_change;
	s = input != NULL ? try_substitute(input, &bifang_write_kind, place) : NULL;
	if (s == NULL)
		return false;
	s->recheck = outerPlan(modify);
	s->has_whole_rows = modify->operation != CMD_INSERT;
	outerPlan(modify) = finish_substitute(s);
	bifang_foreach (Expr, value, defaults)
		if (value != NULL)
			list_nth_node(TargetEntry, s->scan.custom_scan_tlist, foreach_current_index(value))
				->expr = value;
	return true;
}

static bool
only_sorts(const Plan *plan)
{
	return IsA(plan, Sort) || IsA(plan, IncrementalSort) || bifang_plan_is_stored_order(plan);
}

static Plan *
rewrite(Plan *plan, BifangNodeDemands place)
{
	BifangSubstitute *substitute;

	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	while (only_sorts(plan) && place.on_vectors && !place.ordered && plan->initPlan == NIL)
		plan = plan->lefttree;
	complete_params(plan, place.statement);
	place.repeats |= bifang_plan_has_parameters(place.statement, plan);
	substitute = try_substitute(plan, NULL, place);
	if (substitute != NULL)
		return finish_substitute(substitute);
	if (IsA(plan, ModifyTable) && rewrite_written((ModifyTable *) plan, place))
		return plan;
	bifang_foreach (Plan *, input, bifang_plan_is_closed(plan) ? NIL : bifang_plan_inputs(plan))
		*input = rewrite(*input, place_below(plan, place, input == &plan->righttree));
	return plan;
}

Plan *
bifang_material_over(Plan *plan)
{
	Plan *material = &makeNode(Material)->plan;

	material->lefttree = plan;
	material->startup_cost = plan->startup_cost;
	material->total_cost = plan->total_cost;
	material->plan_rows = plan->plan_rows;
	material->plan_width = plan->plan_width;
	bifang_foreach_node (TargetEntry, below, plan->targetlist)
	{
		TargetEntry *column = flatCopyTargetEntry(below);

		column->expr = (Expr *) makeVarFromTargetEntry(OUTER_VAR, below);
		material->targetlist = lappend(material->targetlist, column);
	}
	return material;
}

static Plan *
rewrite_top(Plan *top, BifangNodeDemands place, bool is_exported)
{
	Plan *input = is_exported ? bifang_export_input(place.statement, top) : NULL;
	BifangSubstitute *s = input != NULL ? try_substitute(input, &bifang_write_kind, place) : NULL;

	return s != NULL ? finish_substitute(s) : rewrite(top, place);
}

/* A CTE comes before the subplans that read it. Parallel workers get the safe ones as they are. */
static void
rewrite_statement(PlannedStmt *stmt, bool scrolls, bool is_exported)
{
	BifangStatement *s = bifang_statement_new(stmt);
	Plan **top = bifang_top_of_plan(stmt);

	*top = rewrite_top(
		*top,
		(BifangNodeDemands){s, .ordered = true,
							.spares_sorts = bifang_stored_order && !s->has_written_order,
							.settings_may_change = bifang_starts_cursor()},
		is_exported);
	if (scrolls && !ExecSupportsBackwardScan(*top))
		*top = bifang_material_over(*top);
	for (int id = list_length(stmt->subplans); id > 0; id--)
	{
		Plan **plan = (Plan **) &lfirst(list_nth_cell(stmt->subplans, id - 1));
		const bool is_late = s->whole.may_set_settings || bifang_starts_cursor();
		BifangNodeDemands place = {s,
								   .ordered = true,
								   .stops_early = true,
								   .repeats = bms_is_member(id, stmt->rewindPlanIDs),
								   .settings_may_change = is_late,
								   .starts_late = is_late};

		if (bms_is_member(id, s->shared_ctes))
			place = (BifangNodeDemands){s, true, bms_is_member(id, s->ordered_ctes),
										bms_is_member(id, s->early_ctes),
										.spares_sorts = !bms_is_member(id, s->sorted_ctes)};
		if (place.on_vectors)
			(*plan)->parallel_safe = false;
		if (*plan != NULL && !(stmt->parallelModeNeeded && (*plan)->parallel_safe))
			*plan = rewrite(*plan, place);
	}
}

/* A cheap look first, since every statement of the session comes here. */
bool
bifang_vectors_may_gain(const PlannedStmt *stmt)
{
	bool may_read_ours = false;

	bifang_foreach_node (RangeTblEntry, rte, IsParallelWorker() ? NIL : stmt->rtable)
		if (bifang_entry_has_candidates(rte))
			return true;
		else if (rte->relkind == RELKIND_FOREIGN_TABLE || rte->rtekind == RTE_NAMEDTUPLESTORE)
			may_read_ours = true;
	if (!may_read_ours)
		return false;
	bifang_foreach (Plan, plan, lcons(stmt->planTree, list_copy(stmt->subplans)))
		if (plan != NULL &&
			(plan->total_cost >= BIFANG_VECTOR_COST_MIN || IsA(plan, Limit) ||
			 IsA(plan, Material)) &&
			bifang_plan_reads_ours(plan, stmt->subplans))
			return true;
	return false;
}

PlannedStmt *
bifang_vectors_rewrite(const PlannedStmt *planned, int eflags, bool is_exported)
{
	PlannedStmt *stmt = copyObjectImpl(planned);

	rewrite_statement(stmt, (eflags & EXEC_FLAG_BACKWARD) != 0, is_exported);
	if (stmt->jitFlags != PGJIT_NONE && bifang_spare_jit)
		stmt->jitFlags = bifang_jit_flags(stmt);
	return stmt;
}

bool
bifang_vectors_leave_candidates(const PlannedStmt *planned)
{
	const PlannedStmt *stmt = bifang_vectors_rewrite(planned, 0, false);
	List *plans = lcons(stmt->planTree, list_copy(stmt->subplans));

	bifang_foreach (Plan, plan, plans)
	{
		const BifangSubstitute *s = plan != NULL ? bifang_substitute_of(plan) : NULL;

		if (plan != NULL &&
			bifang_scans_candidates(s != NULL ? bifang_replaced_node(s) : plan, stmt->rtable))
			return true;
		bifang_foreach (Plan *, input, plan != NULL ? bifang_plan_inputs(plan) : NIL)
			plans = lappend(plans, *input);
	}
	return false;
}
