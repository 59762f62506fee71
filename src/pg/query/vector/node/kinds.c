/*
 * pg/query/vector/node/kinds.c: chooses the kind of a node, and builds any plan; see node.h.
 */
#include "pg/query/vector/node/internal.h"

#include "pg/scan/source/copy.h"

#include "miscadmin.h"
#include "optimizer/planmain.h"

#include "pg/query/executor/node.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/server/lists.h"

const BifangNodeKind *
bifang_node_kind(const Plan *plan)
{
	switch (nodeTag(plan))
	{
		case T_Agg:
		case T_Group: return &bifang_aggregate_kind;
		case T_Unique:
			return ((const Unique *) plan)->numCols == list_length(plan->targetlist)
					   ? &bifang_aggregate_kind
					   : &bifang_unique_kind;
		case T_CteScan: return &bifang_cte_kind;
		case T_HashJoin: return &bifang_join_kind;
		case T_Limit: return &bifang_limit_kind;
		case T_Result:
		case T_SubqueryScan: return &bifang_project_kind;
		case T_SetOp: return &bifang_setop_kind;
		case T_Sort:
		case T_IncrementalSort: return &bifang_sort_kind;
		case T_ProjectSet:
		case T_NestLoop: return &bifang_unnest_kind;
		case T_WindowAgg: return &bifang_window_kind;
		default: return NULL;
	}
}

static BifangFragment *
fragment_of(BifangNode *reader, PlanState *ps, const BifangNodeDemands *place,
			BifangInputNeeds want)
{
	const BifangSubstitute *substitute = bifang_substitute_of(ps->plan);
	BifangFragment *f = NULL;

	if (substitute != NULL)
		f = substitute->kind->build((BifangNode *) ps, want.columns);
	else if (bifang_appends_on_vectors(ps->plan, place))
		f = bifang_build_append(reader, ps, place, want);
	else if (bifang_scan_of(ps) != NULL)
		f = bifang_build_scan(reader, ps, place, want);
	else if (bifang_copy_files_of(ps->plan) != NULL)
		f = bifang_build_copy(reader, ps, place, want.columns);
	return f;
}

BifangFragment *
bifang_build(BifangNode *reader, PlanState *ps, const BifangNodeDemands *place,
			 BifangInputNeeds want)
{
	const BifangSubstitute *substitute = bifang_substitute_of(ps->plan);
	const Plan *plan = substitute != NULL ? bifang_replaced_node(substitute) : ps->plan;
	const Bitmapset *with_effects = bifang_columns_with_effects(place->statement, plan);
	BifangBuilt *built;
	BifangFragment *f;

	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	f = fragment_of(
		reader, ps, place,
		with_effects == NULL ? want : (BifangInputNeeds){bms_union(want.columns, with_effects)});
	if (f == NULL)
		return bifang_build_rows(reader, ps, want.columns, false);
	bifang_fragment_compute_outputs(f, with_effects);
	if (with_effects != NULL)
		bifang_fragment_drop_others(f, want.columns, list_length(f->outputs));
	/* A join's filter would drop rows before these expressions are computed. */
	if (with_effects != NULL || bifang_conditions_have_effects(place->statement, plan))
		reader->engine->core->uses_filters = false;
	built = palloc0(sizeof *built);
	*built = (BifangBuilt){ps, f->op};
	reader->engine->built = lappend(reader->engine->built, built);
	if (substitute == NULL || !substitute->keeps)
		return f;
	bifang_materialize(f, built, place->ordered);
	return bifang_read_materialized(reader, built, want.columns);
}

BifangFragment *
bifang_input(BifangNode *n, int input, Bitmapset *columns)
{
	return bifang_build(n, list_nth(n->css.custom_ps, input), &n->substitute->below[input],
						(BifangInputNeeds){columns});
}

void
bifang_reads_all(BifangSubstitute *s, bool ordered)
{
	for (int i = 0; i < s->n_inputs; i++)
	{
		s->below[i].ordered = ordered;
		s->below[i].stops_early = false;
	}
}

/* The server never computes the target list of these nodes. It can have a constant where the input
 * has another value, as the NULL of a subtotal. */
static bool
passes_columns(const Plan *plan)
{
	return !IsA(plan, ProjectSet) && !IsA(plan, CustomScan) &&
		   (IsA(plan, IncrementalSort) || !is_projection_capable_plan(unconstify(Plan *, plan)));
}

List *
bifang_targets(const Plan *plan, const Bitmapset *columns)
{
	const bool by_position = passes_columns(plan);
	List *targets = NIL;

	bifang_foreach_node (TargetEntry, target, plan->targetlist)
		targets = lappend(targets, !bms_is_member(target->resno, columns) ? NULL
								   : by_position ? bifang_column_of(plan, target->resno)
												 : target->expr);
	return targets;
}

/* The conditions before the first subplan spare its join some rows. */
BifangFragment *
bifang_finish(BifangNode *n, BifangFragment *f, List *conditions, List *targets)
{
	if (bifang_has_subplan(conditions) || bifang_has_subplan(targets))
	{
		int n_plain = 0;

		while (n_plain < list_length(conditions) &&
			   !bifang_has_subplan(list_nth(conditions, n_plain)))
			n_plain++;
		(void) bifang_fragment_compute(f, list_truncate(list_copy(conditions), n_plain), NIL);
		conditions = bifang_mark_subplans(n, &f, list_copy_tail(conditions, n_plain));
		targets = bifang_mark_subplans(n, &f, targets);
	}
	conditions = bifang_fragment_resolve(f, conditions);
	f->outputs = bifang_fragment_resolve(f, targets);
	if (conditions != NIL)
		(void) bifang_fragment_compute(f, conditions, NIL);
	return f;
}
