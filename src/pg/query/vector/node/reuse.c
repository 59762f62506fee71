/*
 * pg/query/vector/node/reuse.c: what may be kept between runs, dropped as unused, or read ahead;
 * see node.h. No kind of node decides that for itself.
 */
#include "pg/query/vector/node/internal.h"

#include "pg/server/lists.h"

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

/* Programs read the settings when they are compiled. A sort or a hashed grouping has read its
 * input before an ancestor gets a row, and so before the ancestor can change a setting. */
static bool
outlives_settings(const BifangSubstitute *s, BifangDependence d)
{
	const BifangStatement *statement = s->place.statement;
	const Plan *plan = bifang_replaced_node(s);
	const bool reads_all =
		IsA(plan, Sort) || (IsA(plan, Agg) && ((const Agg *) plan)->aggstrategy != AGG_SORTED);

	if (!d.reads_settings || statement->whole.sets_settings || d.may_set_settings)
		return d.reads_settings;
	return s->place.settings_may_change &&
		   (!reads_all || s->place.repeats ||
			bifang_expression_dependence(statement->dependences, bifang_plan_expressions(plan))
				.reads_settings);
}

/* The executor's nodes differ in what they keep for the next run, and they read one row at a time.
 * Partitions share the plan of a hashed subquery, and each learns of new parameters only if it is
 * rescanned just before its first row. */
const char *
bifang_effects_refusal(const BifangSubstitute *s)
{
	const BifangStatement *statement = s->place.statement;
	const BifangDependence d =
		bifang_plan_dependence(statement->dependences, bifang_replaced_node(s));

	if (outlives_settings(s, d))
		return "the statement can change a setting";
	if (s->place.repeats && is_volatile(statement, d))
		return "it runs several times, and a volatile function may change its rows";
	if (d.rehashes && has_parameters(statement, d))
		return "a hashed subquery changes between its runs";
	return reads_effects_ahead(s)
			   ? "a volatile function might be called for rows that are not wanted"
			   : NULL;
}
