/*
 * pg/query/vector/node/materialize.c: rows that are computed once: those of CTEs, of hashed
 * subplans, and of nodes that would give the same in each run.
 */
#include "pg/query/vector/node/internal.h"

#include "engine/operator/materialize.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/server/lists.h"

Bitmapset *
bifang_all_columns(const Plan *plan)
{
	return bms_add_range(NULL, 1, list_length(plan->targetlist));
}

void
bifang_materialize(BifangFragment *f, BifangBuilt *built, bool ordered)
{
	(void) bifang_fragment_compute_all(f, NIL);
	bifang_foreach (Expr, output, f->outputs)
		built->fields = lappend(
			built->fields,
			output == NULL ? NULL : unconstify(BifangField *, bifang_fragment_field(f, output)));
	built->in_order = ordered && f->in_order;
	BIFANG_CALL(bf_materialize_new, f->op, ordered, &built->kept);
	bifang_engine_allow_node(f->engine);
}

BifangFragment *
bifang_read_materialized(BifangNode *n, const BifangBuilt *built, const Bitmapset *columns)
{
	BifangFragment *f = bifang_fragment_new(n->engine, &n->css.ss);
	List *lanes = NIL;

	bifang_foreach (BifangField, each, built->fields)
	{
		const BifangField *field =
			bms_is_member(foreach_current_index(each) + 1, columns) ? each : NULL;

		for (int32 i = 0; field != NULL && i < bifang_field_lanes(field); i++)
			lanes = lappend_int(lanes, field->lane + i);
		f->outputs = lappend(f->outputs, field == NULL ? NULL : bifang_fragment_append(f, *field));
	}
	BIFANG_CALL(bf_materialized_reader_new, built->kept, bifang_numbers_of(lanes),
				list_length(lanes), &f->op);
	f->in_order = built->in_order;
	return f;
}

/* Returns the subplan's entry with its rows. The first reader builds them. */
static const BifangBuilt *
kept_subplan(BifangNode *n, int plan_id, bool is_cte)
{
	BifangStatement *statement = n->substitute->place.statement;
	PlanState *ps = list_nth(n->engine->estate->es_subplanstates, plan_id - 1);
	const BifangNodeDemands place = {statement, true,
									 bms_is_member(plan_id, statement->ordered_ctes),
									 bms_is_member(plan_id, statement->early_ctes)};
	BifangBuilt *built;
	BifangFragment *f;

	bifang_foreach (BifangBuilt, known, n->engine->built)
		if (known->plan_id == plan_id)
			return known;
	f = is_cte ? bifang_build(n, ps, &place, (BifangInputNeeds){bifang_all_columns(ps->plan)})
			   : bifang_build_rows(n, ps, bifang_all_columns(ps->plan), true);
	built = palloc0(sizeof *built);
	built->plan_id = plan_id;
	bifang_materialize(f, built, place.ordered);
	n->engine->built = lappend(n->engine->built, built);
	return built;
}

/* The executor may run the same subplan for another node, so it is read as rows. */
BifangFragment *
bifang_build_subplan(BifangNode *n, const SubPlan *subplan)
{
	return bifang_read_materialized(n, kept_subplan(n, subplan->plan_id, false),
									bms_add_range(NULL, 1, list_length(subplan->paramIds)));
}

/* Whether all scans of a CTE are accepted has been found out before. */
static const char *
accept_node(BifangSubstitute *s)
{
	const int plan_id = ((const CteScan *) bifang_replaced_node(s))->ctePlanId;

	return bms_is_member(plan_id, s->place.statement->shared_ctes) ? NULL
																   : "the executor runs the CTE";
}

static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	const CteScan *scan = bifang_replaced_node(n->substitute);
	List *targets = bifang_targets(&scan->scan.plan, columns);
	const Bitmapset *needed = bifang_columns_of(list_make2(scan->scan.plan.qual, targets), 0, NULL);

	return bifang_finish(
		n, bifang_read_materialized(n, kept_subplan(n, scan->ctePlanId, true), needed),
		scan->scan.plan.qual, targets);
}

const BifangNodeKind bifang_cte_kind = {"Vector CTE Scan", true, accept_node, build};
