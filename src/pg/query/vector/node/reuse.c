/*
 * pg/query/vector/node/reuse.c: what may be kept between runs, dropped as unused, or read ahead;
 * see node.h. No kind of node decides that for itself.
 */
#include "pg/query/vector/node/internal.h"

#include "pg/expr/nodes.h"
#include "pg/server/cursor.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* A stable function is as good as volatile where the statement can change a setting. */
static bool
is_volatile(const BifangStatement *s, BifangDependence d)
{
	return d.is_volatile || (d.reads_settings && s->whole.may_set_settings);
}

static bool
has_parameters(const BifangStatement *s, BifangDependence d)
{
	return !bms_is_subset(d.params, s->fixed_params);
}

/* Reading a parameter may run its init plan. */
static bool
has_effects(const BifangStatement *s, BifangDependence d)
{
	return d.has_effects || d.has_volatile_init_plan || bms_overlap(d.params, s->volatile_params);
}

bool
bifang_plan_has_effects(const BifangStatement *s, const Plan *plan)
{
	return has_effects(s, bifang_plan_dependence(s->dependences, plan));
}

bool
bifang_conditions_have_effects(const BifangStatement *s, const Plan *plan)
{
	const bool is_join = IsA(plan, NestLoop) || IsA(plan, HashJoin) || IsA(plan, MergeJoin);
	const List *conditions =
		list_make2(plan->qual, is_join ? ((const Join *) plan)->joinqual : NIL);

	return (s->whole.is_volatile || s->whole.has_volatile_init_plan) &&
		   has_effects(s, bifang_expression_dependence(s->dependences, conditions));
}

bool
bifang_plan_has_parameters(const BifangStatement *s, const Plan *plan)
{
	return has_parameters(s, bifang_plan_dependence(s->dependences, plan));
}

bool
bifang_may_materialize(const BifangStatement *s, const Plan *plan, const void *exprs)
{
	const BifangDependence rows = bifang_plan_dependence(s->dependences, plan);
	const BifangDependence values = bifang_expression_dependence(s->dependences, exprs);

	return !has_parameters(s, rows) && !is_volatile(s, rows) && !has_parameters(s, values) &&
		   !is_volatile(s, values);
}

Bitmapset *
bifang_columns_with_effects(const BifangStatement *s, const Plan *plan)
{
	const bool any = s->whole.is_volatile || s->whole.has_volatile_init_plan;
	Bitmapset *columns = NULL;

	bifang_foreach (TargetEntry, target, any ? plan->targetlist : NIL)
		if (has_effects(s, bifang_expression_dependence(s->dependences, target)))
			columns = bms_add_member(columns, foreach_current_index(target) + 1);
	return columns;
}

static bool
reads_effects_ahead(const BifangSubstitute *s)
{
	for (int i = 0; i < s->n_inputs; i++)
		if (s->below[i].stops_early && bifang_plan_has_effects(s->place.statement, *s->inputs[i]))
			return true;
	return s->place.stops_early &&
		   bifang_columns_with_effects(s->place.statement, bifang_replaced_node(s)) != NULL;
}

static Node *
without_aggregates(Node *node, void *context)
{
	return node != NULL && IsA(node, Aggref)
			   ? (Node *) bifang_null_like((Expr *) node)
			   : expression_tree_mutator(node, without_aggregates, NULL);
}

/* Does the executor read a setting for the plan after its first row? A sort, a hash table and a
 * hashed grouping have read their input by then, unless they stand in a later branch of an Append.
 * An init plan runs when a row first needs its value. */
static bool
reads_settings_late(BifangDependences *all, Plan *plan)
{
	const List *children = bifang_plan_children(plan);
	const bool groups_first = IsA(plan, Agg) && ((const Agg *) plan)->aggstrategy != AGG_SORTED;
	const void *own =
		groups_first ? without_aggregates((Node *) list_make2(plan->targetlist, plan->qual), NULL)
					 : (Node *) bifang_plan_expressions(plan);

	if (!bifang_plan_dependence(all, plan).reads_settings || IsA(plan, Sort) || IsA(plan, Hash))
		return false;
	if (children == NIL || IsA(plan, Append) ||
		bifang_expression_dependence(all, plan->initPlan).reads_settings ||
		bifang_expression_dependence(all, own).reads_settings)
		return true;
	if (groups_first)
		return false;
	bifang_foreach (Plan *, child, children)
		if (reads_settings_late(all, *child))
			return true;
	return false;
}

/* A shared CTE is computed whole at its first row, and its readers are never refused. */
bool
bifang_cte_outlives_settings(const BifangStatement *s, const CteScan *scan)
{
	Plan *cte = list_nth(s->stmt->subplans, scan->ctePlanId - 1);
	const List *own = bifang_plan_expressions(&scan->scan.plan);

	return bifang_starts_cursor() && reads_settings_late(s->dependences, s->stmt->planTree) &&
		   (reads_settings_late(s->dependences, cte) ||
			bifang_expression_dependence(s->dependences, own).reads_settings);
}

bool
bifang_reads_settings_late(const BifangSubstitute *s)
{
	return reads_settings_late(s->place.statement->dependences, bifang_replaced_node(s));
}

bool
bifang_trusts_settings(const BifangSubstitute *s)
{
	const BifangDependence d =
		bifang_plan_dependence(s->place.statement->dependences, bifang_replaced_node(s));

	return d.reads_settings && (d.may_set_settings || s->place.has_setter_beside);
}

/* Programs read the settings when they are compiled, and compute their rows ahead. A user's
 * function often sets an application's own setting or the role, but hardly TimeZone. */
static bool
outlives_settings(const BifangSubstitute *s, BifangDependence d, bool sets_between_rows)
{
	const BifangStatement *statement = s->place.statement;

	if (!d.reads_settings || statement->whole.sets_settings)
		return d.reads_settings;
	if (bifang_trusts_settings(s) && (d.reads_session || sets_between_rows))
		return true;
	return s->place.starts_late ||
		   (s->place.settings_may_change && (s->place.repeats || bifang_reads_settings_late(s)));
}

/* The executor's nodes differ in what they keep for the next run, and they read one row at a time.
 * Partitions share the plan of a hashed subquery, and each learns of new parameters only if it is
 * rescanned just before its first row. */
const char *
bifang_effects_refusal(const BifangSubstitute *s, bool sets_between_rows)
{
	const BifangStatement *statement = s->place.statement;
	const BifangDependence d =
		bifang_plan_dependence(statement->dependences, bifang_replaced_node(s));

	if (outlives_settings(s, d, sets_between_rows))
		return "a setting can change between its rows";
	if (s->place.repeats && is_volatile(statement, d))
		return "it runs several times, and a volatile function may change its rows";
	if (d.rehashes && has_parameters(statement, d))
		return "a hashed subquery changes between its runs";
	return reads_effects_ahead(s)
			   ? "a volatile function might be called for rows that are not wanted"
			   : NULL;
}
