/*
 * exec/group/grouping.c: see grouping.h.
 */
#include "exec/group/grouping.h"

#include "exec/compute/hash.h"
#include "exec/group/merge.h"

/* A thread's table of more groups is not merged by the owner alone. */
#define MERGED_GROUPS_MAX 65536
#define PARTS_MIN 16

/* What becomes of the groups that one thread has finished. */
typedef struct Outlet
{
	BfStatesSink sink; /* first: it stands for the whole */
	/* They are rolled up ... */
	BfCollector *coarse;
	BfLane *lanes;
	int64_t *members;
	/* ... or fed into this table, if there is one ... */
	BfAggregate *fed;
	BfProgram *program;
	BfResults *results;
	int32_t condition;
	int64_t n_fed;
	/* ... or pruned and kept. */
	BfPruner *pruner; /* may be NULL */
	int64_t pruned;
	BfParts *kept; /* NULL: the owner takes them from its table */
} Outlet;

struct BfGrouping
{
	BfGroupingPlan plan;
	BfGroupingCounters *count; /* borrowed */
	BfCollecting how;
	BfCollector *own;
	BfFeeding *feeding; /* borrowed; may be NULL */
	BfGrouping *coarse; /* NULL unless the plan rolls up */
	BfBuffer *inputs;	/* BfParts *, borrowed */
	/* From the finish to the reset. */
	BfArena *run;
	bool rolled_up;
	Outlet *outlets;
	int32_t n_outlets;
	BfPartsReader *reader; /* NULL: the groups are in the owner's table */
	uint32_t next;		   /* group of that table, or partition */
	BfParts **outputs;	   /* of the reader */
	int32_t n_outputs;
	uint32_t n_output_parts;
};

static BfStatus
make_shape(BfArena *a, BfGrouping *g, BfError *err)
{
	const BfAggregation *what = &g->plan.what;
	BfPartsShape *shape = &g->how.shape;
	BfLaneKind *kinds;

	*shape = (BfPartsShape){.spool = what->n_keys > 0 || g->how.keeps_rows ? g->plan.spool : NULL,
							.n_lanes = bf_states_lanes(what->n_keys, what->n_folds),
							.n_keys = what->n_keys,
							.n_parts = what->n_keys > 0 ? PARTS_MIN : 1,
							.seed = BF_HASH_SEED};
	while (what->n_keys > 0 && shape->n_parts < BF_PARTS_MAX &&
		   (size_t) shape->n_parts * BF_PARTS_CHUNK_BYTES * 8 <= what->bytes_max)
		shape->n_parts *= 2;
	BF_NEW(a, kinds, shape->n_lanes, err);
	for (int32_t i = 0; i < shape->n_lanes; i++)
		kinds[i] = bf_aggregation_kind(what, i);
	shape->kinds = kinds;
	return BF_OK;
}

static BfStatus
make_coarse(BfArena *a, BfGrouping *g, BfError *err)
{
	BfGroupingPlan plan = g->plan;

	plan.rolls_up = false;
	plan.what.n_keys--;
	BF_NEW(a, plan.what.folds, ++plan.what.n_folds, err);
	for (int32_t i = 0; i < g->plan.what.n_folds; i++)
		plan.what.folds[i] = g->plan.what.folds[i];
	plan.what.folds[g->plan.what.n_folds] =
		(BfFold){.kind = BF_FOLD_SUM, .value = BF_EXPR_NONE, .condition = BF_EXPR_NONE};
	return bf_grouping_new(a, &plan, g->count, &g->coarse, err);
}

BfStatus
bf_grouping_new(BfArena *a, const BfGroupingPlan *plan, BfGroupingCounters *count, BfGrouping **out,
				BfError *err)
{
	BfGrouping *g;

	BF_NEW(a, g, 1, err);
	g->plan = *plan;
	g->count = count;
	g->how = (BfCollecting){.what = plan->what, .in_order = plan->in_order};
	for (int32_t i = 0; i < plan->what.n_folds; i++)
		g->how.keeps_rows |= plan->what.folds[i].kind == BF_FOLD_PERCENTILE;
	BF_TRY(make_shape(a, g, err));
	BF_TRY(bf_collector_new(a, &g->how, &g->own, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->inputs, err));
	BF_TRY(bf_arena_child(a, "finished groups", SIZE_MAX, &g->run, err));
	*out = g;
	return plan->rolls_up ? make_coarse(a, g, err) : BF_OK;
}

void
bf_grouping_feed(BfGrouping *g, BfFeeding *feeding)
{
	(g->coarse != NULL ? g->coarse : g)->feeding = feeding;
}

BfCollector *
bf_grouping_collector(const BfGrouping *g)
{
	return g->own;
}

BfCollecting
bf_grouping_share(const BfGrouping *g, int32_t n)
{
	BfCollecting how = g->how;

	how.what.bytes_max /= (size_t) n;
	return how;
}

static BfStatus
add_input(BfGrouping *g, BfCollector *c, BfError *err)
{
	BF_TRY(bf_collector_flush(c, err));
	g->count->partitioned += bf_parts_rows(c->parts);
	return bf_buffer_append(g->inputs, &c->parts, sizeof(BfParts *), err);
}

BfStatus
bf_grouping_absorb(BfGrouping *g, BfCollector *c, BfError *err)
{
	if (c->parts != NULL ||
		(g->how.shape.spool != NULL && bf_aggregate_groups(c->table) > MERGED_GROUPS_MAX))
		return add_input(g, c, err);
	return bf_collector_merge(g->own, c, err);
}

/* Outlets ------------------------------------------------------------------------------------- */

static BfStatus
roll_up(BfStatesSink *sink, BfStates *s, BfError *err)
{
	Outlet *o = (Outlet *) (void *) sink;
	const int32_t n_folds = o->coarse->how.what.n_folds - 1;
	const uint64_t *counted = s->lanes[s->n_keys - 1].valid;
	BfLane *members = o->lanes + bf_states_lanes(s->n_keys - 1, n_folds);
	BfStates coarse = *s;

	coarse.n_keys--;
	coarse.lanes = o->lanes;
	for (int32_t i = 0; o->lanes + i < members; i++)
		o->lanes[i] = s->lanes[i + (i >= coarse.n_keys)];
	for (int32_t i = 0; i < s->n; i++)
		o->members[i] = bf_valid(counted, i);
	members[BF_STATE_RESULT] = (BfLane){BF_LANE_INT, .data.ints = o->members, .high = 1};
	members[BF_STATE_EXTRA] = members[BF_STATE_MISSED] = *bf_lane_zeros();
	return bf_collector_add(o->coarse, &coarse, err);
}

static BfStatus
prune_and_keep(BfStatesSink *sink, BfStates *s, BfError *err)
{
	Outlet *o = (Outlet *) (void *) sink;

	if (o->pruner != NULL)
	{
		BF_TRY(bf_pruner_narrow(o->pruner, s, err));
		o->pruned += s->n - bf_validity_count(s->rows, s->n);
	}
	return o->kept == NULL ? BF_OK : bf_parts_write(o->kept, s->lanes, s->rows, s->n, err);
}

static BfStatus
feed(BfStatesSink *sink, BfStates *s, BfError *err)
{
	Outlet *o = (Outlet *) (void *) sink;
	const BfLane *inputs = bf_aggregate_full(o->fed) ? NULL : bf_results_load(o->results, s);
	uint64_t rows[BF_VALIDITY_WORDS];
	BfStatus status;

	if (inputs == NULL)
		return prune_and_keep(sink, s, err);
	memcpy(rows, s->rows, sizeof rows);
	bf_program_begin(o->program, inputs, s->n);
	status = bf_program_narrow(o->program, o->condition, rows, err);
	if (status == BF_OK)
		status = bf_aggregate_add(o->fed, rows, s->n, err);
	o->n_fed += status == BF_OK ? s->n : 0;
	if (status != BF_ERR_VALUE)
		return status;
	bf_error_clear(err);
	return prune_and_keep(sink, s, err);
}

static BfStatus
begin_feeding(BfArena *a, const BfGrouping *g, Outlet *o, BfError *err)
{
	BfAggregation what = g->feeding->what;

	o->sink.take = feed;
	o->condition = g->feeding->condition;
	BF_TRY(bf_program_copy(a, what.program, &o->program, err));
	BF_TRY(bf_results_new(a, g->feeding->inputs, g->feeding->n_inputs, &o->results, err));
	what.program = o->program;
	what.bytes_max /= (size_t) g->n_outlets;
	return bf_aggregate_new(a, &what, &o->fed, err);
}

static BfStatus
make_outlet(BfGrouping *g, Outlet *o, bool complete, BfError *err)
{
	BfPartsShape shape = g->how.shape;
	BfArena *a;

	BF_TRY(bf_arena_child(g->run, "outlet", SIZE_MAX, &a, err));
	o->sink.take = g->rolled_up ? roll_up : prune_and_keep;
	if (g->rolled_up)
	{
		const BfCollecting how = bf_grouping_share(g->coarse, g->n_outlets);

		BF_NEW(a, o->lanes, how.shape.n_lanes, err);
		BF_NEW_RAW(a, o->members, BF_BATCH_ROWS, err);
		return bf_collector_new(a, &how, &o->coarse, err);
	}
	if (complete && g->plan.pruning != NULL)
		BF_TRY(bf_pruner_new(a, g->plan.pruning, &o->pruner, err));
	if (complete && g->feeding != NULL && shape.spool != NULL)
		BF_TRY(begin_feeding(a, g, o, err));
	shape.n_parts = 1;
	return g->inputs->len > 0 || o->fed != NULL ? bf_parts_new(a, &shape, &o->kept, err) : BF_OK;
}

/* Finishing ----------------------------------------------------------------------------------- */

static int32_t
threads_for(const BfGrouping *g, const BfMerge *m)
{
	const BfThreads *threads = bf_arena_host(g->run)->threads;
	int64_t rows = 0;

	for (int32_t i = 0; i < m->n_inputs; i++)
		rows += bf_parts_rows(m->inputs[i]);
	return 1 + (threads == NULL || rows == 0 ? 0 : threads->spare(rows));
}

static BfStatus
begin_reading(BfGrouping *g, BfParts **outputs, int32_t n, int32_t n_parts, BfError *err)
{
	g->outputs = outputs;
	g->n_outputs = n;
	g->n_output_parts = (uint32_t) n_parts;
	return bf_parts_reader_new(g->run, &g->how.shape, &g->reader, err);
}

static BfStatus
merge_inputs(BfGrouping *g, BfMerge *m, BfError *err)
{
	BfStatesSink **sinks;

	BF_NEW(g->run, sinks, g->n_outlets, err);
	for (int32_t i = 0; i < g->n_outlets; i++)
		sinks[i] = &g->outlets[i].sink;
	m->sinks = sinks;
	m->n_sinks = g->n_outlets;
	return bf_merge_run(g->run, m, err);
}

static BfStatus
close_outlets(BfGrouping *g, BfError *err)
{
	BfParts **kept;

	BF_NEW(g->run, kept, g->n_outlets, err);
	for (int32_t i = 0; i < g->n_outlets; i++)
	{
		const Outlet *o = &g->outlets[i];

		kept[i] = o->kept;
		BF_TRY(bf_parts_flush(o->kept, err));
		g->count->pruned += o->pruned;
		if (o->fed == NULL)
			continue;
		BF_TRY(bf_aggregate_merge(g->feeding->table, o->fed, err));
		g->feeding->fed += o->n_fed;
	}
	return begin_reading(g, kept, g->n_outlets, 1, err);
}

BfStatus
bf_grouping_finish(BfGrouping *g, bool complete, BfError *err)
{
	BfMerge m = {.how = &g->how};
	BfParts **inputs;

	if (g->own->parts != NULL || g->inputs->len > 0)
		BF_TRY(add_input(g, g->own, err));
	m.inputs = inputs = (BfParts **) (void *) g->inputs->data;
	m.n_inputs = (int32_t) (g->inputs->len / sizeof(BfParts *));
	g->rolled_up = complete && g->coarse != NULL;
	if (g->how.keeps_rows && !complete)
		return begin_reading(g, inputs, m.n_inputs, g->how.shape.n_parts, err);
	g->n_outlets = threads_for(g, &m);
	BF_NEW(g->run, g->outlets, g->n_outlets, err);
	for (int32_t i = 0; i < g->n_outlets; i++)
		BF_TRY(make_outlet(g, &g->outlets[i], complete, err));
	if (m.n_inputs > 0)
		BF_TRY(merge_inputs(g, &m, err));
	else if (g->rolled_up || g->outlets->kept != NULL)
		BF_TRY(bf_merge_table(g->own->table, &g->outlets->sink, err));
	if (!g->rolled_up)
		return g->outlets->kept != NULL ? close_outlets(g, err) : BF_OK;
	bf_aggregate_clear(g->own->table);
	for (int32_t i = 0; i < g->n_outlets; i++)
		BF_TRY(bf_grouping_absorb(g->coarse, g->outlets[i].coarse, err));
	return bf_grouping_finish(g->coarse, true, err);
}

static BfStatus
next_of_table(BfGrouping *g, BfStates *out, BfError *err)
{
	BF_TRY(bf_aggregate_states(g->own->table, g->next, out, err));
	g->next += (uint32_t) out->n;
	if (out->n > 0)
		BF_TRY(prune_and_keep(&g->outlets->sink, out, err));
	g->count->pruned += g->outlets->pruned;
	g->outlets->pruned = 0;
	return BF_OK;
}

BfStatus
bf_grouping_next(BfGrouping *g, BfStates *out, BfError *err)
{
	if (g->rolled_up)
		return bf_grouping_next(g->coarse, out, err);
	if (g->reader == NULL)
		return next_of_table(g, out, err);
	out->n_keys = g->how.what.n_keys;
	for (;;)
	{
		BF_TRY(bf_parts_read(g->reader, &out->lanes, &out->n, err));
		if (out->n > 0 || g->next == g->n_output_parts)
			break;
		bf_parts_seek(g->reader, g->outputs, g->n_outputs, (int32_t) g->next++);
	}
	bf_bits_first(out->rows, out->n, BF_VALIDITY_WORDS);
	return BF_OK;
}

void
bf_grouping_reset(BfGrouping *g)
{
	if (g->coarse != NULL)
		bf_grouping_reset(g->coarse);
	bf_aggregate_clear(g->own->table);
	bf_collector_reset(g->own);
	bf_arena_rewind(g->run, (BfArenaMark){0});
	g->inputs->len = 0;
	g->reader = NULL;
	g->next = 0;
}
