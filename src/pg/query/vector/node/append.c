/*
 * pg/query/vector/node/append.c: Append, and MergeAppend where no order is needed.
 *
 * These get no substitute. The server sets them up and prunes their partitions, but they never run.
 */
#include "pg/query/vector/node/internal.h"

#include "executor/execPartition.h"

#include "pg/server/version.h"
#include "pg/query/vector/node/aggregate_cache.h"
#include "pg/server/lists.h"

typedef struct Pruning
{
	BfInputChoice core;			/* first: it stands for the whole */
	PartitionPruneState *state; /* may be NULL */
	BifangGroupCache *cache;	/* likewise */
	int n_inputs;
	bool *pruned; /* by the server, in this run of the node above */
} Pruning;

bool
bifang_appends_on_vectors(const Plan *plan, const BifangNodeDemands *place)
{
	if (!place->on_vectors)
		return false;
	return IsA(plan, Append) ? ((const Append *) plan)->nasyncplans == 0
							 : IsA(plan, MergeAppend) && !place->ordered;
}

static void
find_pruned(const Pruning *p, bool *pruned)
{
	Bitmapset *left = bifang_matching_subplans(p->state);

	for (int i = 0; i < p->n_inputs; i++)
		pruned[i] = !bms_is_member(i, left);
	bms_free(left);
}

static BfStatus
prune(BfInputChoice *core, bool *pruned, BfError *err)
{
	const Pruning *p = (const Pruning *) core;
	volatile BfStatus status = BF_OK;

	if (p->state != NULL && (p->cache == NULL || !p->cache->core.is_running))
		BIFANG_GUARDED(status, find_pruned(p, p->pruned), err);
	if (p->state != NULL)
		memcpy(pruned, p->pruned, (Size) p->n_inputs * sizeof *pruned);
	if (p->cache != NULL)
		bifang_group_cache_prune(p->cache, pruned, p->n_inputs);
	return status;
}

/* A form that holds the values of all fragments in this column. */
static void
widen(BifangField *field, const List *fragments, int column)
{
	bool first = true;

	bifang_foreach (const BifangFragment, f, fragments)
	{
		const Expr *e = list_nth(f->outputs, column);
		const BifangField *own = IsA(e, Const) ? NULL : bifang_fragment_field(f, e);

		if (own == NULL)
			continue;
		field->ragged |= own->ragged || (!first && own->form.scale != field->form.scale);
		if (first || (own->form.kind == BF_LANE_BYTES && field->form.members == NULL) ||
			(field->form.kind == BF_LANE_INT && own->form.scale > field->form.scale))
			field->form = own->form;
		first = false;
	}
	field->ragged &= field->form.kind == BF_LANE_INT;
}

/* A constant NULL fits any form, so it stays a constant. */
static void
compute_outputs(BifangFragment *f)
{
	List *exprs = NIL;

	bifang_foreach (Const, k, f->outputs)
		exprs = lappend(exprs, k != NULL && IsA(k, Const) && k->constisnull ? NULL : k);
	exprs = bifang_fragment_compute(f, NIL, exprs);
	bifang_foreach (Expr, e, exprs)
		if (e != NULL)
			lfirst(list_nth_cell(f->outputs, foreach_current_index(e))) = e;
}

BifangFragment *
bifang_union_of(BifangNode *n, List *fragments, const List *like, BfInputChoice *choice)
{
	BifangFragment *all = bifang_fragment_new(n->engine, &n->css.ss);
	BfOperator **inputs = palloc(list_length(fragments) * sizeof *inputs);

	bifang_foreach (BifangFragment, fragment, fragments)
		compute_outputs(fragment);
	bifang_foreach (const Node, e, like)
	{
		BifangField field = e == NULL ? (BifangField){0} : bifang_field_of(e);

		if (field.form.type == NUMERICOID || field.form.type == JSONBOID)
			widen(&field, fragments, foreach_current_index(e));
		all->outputs = lappend(all->outputs, e == NULL ? NULL : bifang_fragment_append(all, field));
	}
	all->in_order = true;
	bifang_foreach (BifangFragment, f, fragments)
	{
		bifang_fragment_conform(f, all->fields);
		inputs[foreach_current_index(f)] = f->op;
		all->in_order &= f->in_order;
	}
	BIFANG_CALL(bf_append_new, n->engine->core, inputs, list_length(fragments),
				bifang_fragment_shape(all), choice, &all->op);
	return all;
}

List *
bifang_append_inputs(const PlanState *ps)
{
	const AppendState *append = IsA(ps, AppendState) ? (const AppendState *) ps : NULL;
	const MergeAppendState *merge = (const MergeAppendState *) ps;
	List *inputs = NIL;

	for (int i = 0; i < (append != NULL ? append->as_nplans : merge->ms_nplans); i++)
		inputs = lappend(inputs, (append != NULL ? append->appendplans : merge->mergeplans)[i]);
	return inputs;
}

BifangFragment *
bifang_build_append(BifangNode *n, PlanState *ps, const BifangNodeDemands *place,
					BifangInputNeeds want)
{
	PartitionPruneState *state = IsA(ps, AppendState) ? ((AppendState *) ps)->as_prune_state
													  : ((MergeAppendState *) ps)->ms_prune_state;
	List *fragments = bifang_append_inputs(ps);
	Pruning *p = palloc(sizeof *p);
	ListCell *lc;

	*p = (Pruning){{prune},
				   fragments != NIL && state != NULL && state->do_exec_prune ? state : NULL,
				   n->cache != NULL && n->cache->append == ps ? n->cache : NULL,
				   list_length(fragments),
				   palloc0(list_length(fragments) * sizeof *p->pruned)};
	foreach (lc, fragments)
		lfirst(lc) = bifang_build(n, lfirst(lc), place, want);
	return bifang_union_of(n, fragments, bifang_targets(ps->plan, want.columns), &p->core);
}
