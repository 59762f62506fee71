/*
 * exec/group/grouping.c: see grouping.h.
 */
#include "exec/group/grouping.h"

#include "exec/compute/hash.h"
#include "exec/group/merge.h"
#include "exec/group/percentile.h"

/* A thread's table of more groups is not merged by the owner alone. */
#define MERGED_GROUPS_MAX 65536
#define PARTS_MIN 16

/* What becomes of the groups that one thread has finished. */
typedef struct Outlet
{
	BfStatesSink sink; /* first: it stands for the whole */
	/* They are rolled up ... */
	BfRollUp *roll_up;
	BfCollector *whole;
	/* ... or fed into one of these two, if there is one ... */
	BfAggregate *fed;
	BfSpooler *spooler;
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
	BfCollecting how;		   /* without the sets */
	BfCollecting *of_sets;
	BfCollector *own;
	BfFeeding *feeding; /* borrowed; may be NULL */
	BfGrouping *sets;
	BfGrouping *whole; /* of a set, as is the next; else NULL */
	const BfValueSet *set;
	BfBuffer *inputs; /* BfParts *, borrowed */
	/* From the finish to the reset. */
	BfArena *run;
	bool complete;
	int32_t giving; /* the set; -1: its own groups */
	Outlet *outlets;
	int32_t n_outlets;
	BfPartsReader *reader; /* NULL: the groups are in the owner's table */
	uint32_t next;		   /* group of that table, or partition */
	BfParts **outputs;	   /* of the reader */
	int32_t n_outputs;
	uint32_t n_output_parts;
	BfLane *row_lanes; /* NULL unless rows of percentiles are given */
	double *row_room;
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
begin_grouping(BfArena *a, BfGrouping *g, BfError *err)
{
	const BfAggregation *what = &g->plan.what;

	g->how = (BfCollecting){.what = *what, .in_order = g->plan.in_order};
	for (int32_t i = 0; i < what->n_folds; i++)
		g->how.keeps_rows |= what->folds[i].kind == BF_FOLD_PERCENTILE;
	BF_TRY(make_shape(a, g, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->inputs, err));
	return bf_arena_child(a, "finished groups", SIZE_MAX, &g->run, err);
}

/* If only the sets take rows, the first one has the groups that have no value, too. */
static BfStatus
make_sets(BfArena *a, BfGrouping *g, BfError *err)
{
	const BfGroupingPlan *plan = &g->plan;
	const bool suffice = bf_sets_suffice(&plan->what, plan->sets, plan->n_sets);

	BF_NEW(a, g->sets, plan->n_sets, err);
	BF_NEW(a, g->of_sets, plan->n_sets, err);
	for (int32_t i = 0; i < plan->n_sets; i++)
	{
		BfGrouping *set = &g->sets[i];

		*set = (BfGrouping){.plan.spool = plan->spool, .count = g->count, .whole = g};
		set->set = &plan->sets[i];
		BF_TRY(bf_set_aggregation(a, &plan->what, set->set, &set->plan.what, err));
		BF_TRY(begin_grouping(a, set, err));
		g->of_sets[i] = set->how;
		g->of_sets[i].skips_nulls =
			set->set->n_values == 1 && (i > 0 || !suffice || plan->what.n_keys == 0);
	}
	return BF_OK;
}

BfStatus
bf_grouping_new(BfArena *a, const BfGroupingPlan *plan, BfGroupingCounters *count, BfGrouping **out,
				BfError *err)
{
	BfCollecting how;
	BfGrouping *g;

	BF_NEW(a, g, 1, err);
	g->plan = *plan;
	g->count = count;
	BF_TRY(begin_grouping(a, g, err));
	BF_TRY(make_sets(a, g, err));
	how = bf_grouping_share(g, 1);
	BF_TRY(bf_collector_new(a, &how, &g->own, err));
	for (int32_t i = 0; i < plan->n_sets; i++)
		g->sets[i].own = g->own->sets[i];
	*out = g;
	return BF_OK;
}

void
bf_grouping_feed(BfGrouping *g, BfFeeding *feeding)
{
	g->feeding = feeding;
}

const BfFeeding *
bf_grouping_feeding(const BfGrouping *g)
{
	return g->feeding;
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
	how.sets = g->of_sets;
	how.n_sets = g->plan.n_sets;
	how.skips_rows = bf_sets_suffice(&how.what, g->plan.sets, how.n_sets);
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
	for (int32_t i = 0; i < c->how.n_sets; i++)
		BF_TRY(bf_grouping_absorb(&g->sets[i], c->sets[i], err));
	if (c->parts != NULL ||
		(g->how.shape.spool != NULL && bf_aggregate_groups(c->table) > MERGED_GROUPS_MAX))
		return add_input(g, c, err);
	return bf_collector_merge(g->own, c, err);
}

/* Outlets ------------------------------------------------------------------------------------- */

static bool
rolls_up(const BfGrouping *g)
{
	return g->whole != NULL && g->complete;
}

static BfStatus
roll_up(BfStatesSink *sink, BfStates *s, BfError *err)
{
	Outlet *o = (Outlet *) (void *) sink;
	const BfStates of_whole = bf_roll_up(o->roll_up, s);

	return bf_collector_add(o->whole, &of_whole, err);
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
	const bool full = o->fed != NULL ? bf_aggregate_full(o->fed)
									 : bf_spool_needs_file(o->spooler->how->shape.spool);
	const BfLane *inputs = full ? NULL : bf_results_load(o->results, s);
	uint64_t rows[BF_VALIDITY_WORDS];
	BfStatus status;

	if (inputs == NULL)
		return prune_and_keep(sink, s, err);
	memcpy(rows, s->rows, sizeof rows);
	bf_program_begin(o->program, inputs, s->n);
	status = bf_program_narrow(o->program, o->condition, rows, err);
	if (status == BF_OK)
		status = o->fed != NULL ? bf_aggregate_add(o->fed, rows, s->n, err)
								: bf_spooler_visit(o->spooler, rows, s->n, false, err);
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
	if (g->feeding->table == NULL)
		return bf_spoolers_add_new(g->feeding->side, o->program, &o->spooler, err);
	what.program = o->program;
	what.bytes_max /= (size_t) g->n_outlets;
	return bf_aggregate_new(a, &what, &o->fed, err);
}

static BfStatus
make_outlet(BfGrouping *g, Outlet *o, BfError *err)
{
	BfPartsShape shape = g->how.shape;
	BfArena *a;

	BF_TRY(bf_arena_child(g->run, "outlet", SIZE_MAX, &a, err));
	o->sink.take = rolls_up(g) ? roll_up : prune_and_keep;
	if (rolls_up(g))
	{
		BfCollecting how = g->whole->how;

		how.what.bytes_max /= (size_t) g->n_outlets;
		BF_TRY(bf_roll_up_new(a, &how.what, g->set, &o->roll_up, err));
		return bf_collector_new(a, &how, &o->whole, err);
	}
	if (g->complete && g->plan.pruning != NULL)
		BF_TRY(bf_pruner_new(a, g->plan.pruning, &o->pruner, err));
	if (g->complete && g->feeding != NULL && shape.spool != NULL &&
		(g->feeding->table != NULL || g->feeding->side != NULL))
		BF_TRY(begin_feeding(a, g, o, err));
	shape.n_parts = 1;
	return g->inputs->len > 0 || o->program != NULL ? bf_parts_new(a, &shape, &o->kept, err)
													: BF_OK;
}

/* Finishing ----------------------------------------------------------------------------------- */

static int32_t
threads_for(const BfGrouping *g, const BfMerge *m)
{
	const BfThreads *threads = bf_arena_host(g->run)->threads;
	const BfAggregation *what = &(g->whole != NULL ? g->whole : g)->plan.what;
	int64_t rows = 0;

	for (int32_t i = 0; i < what->n_folds; i++)
		if (what->folds[i].collation != NULL)
			return 1;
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
		if (o->fed != NULL)
			BF_TRY(bf_aggregate_merge(g->feeding->table, o->fed, err));
		if (o->program != NULL)
			g->feeding->fed += o->n_fed;
	}
	return begin_reading(g, kept, g->n_outlets, 1, err);
}

static BfStatus
begin_reading_rows(BfGrouping *g, BfParts **inputs, int32_t n, BfError *err)
{
	BF_NEW(g->run, g->row_lanes, g->how.shape.n_lanes, err);
	BF_NEW_RAW(g->run, g->row_room, g->how.what.n_folds * BF_BATCH_ROWS, err);
	return begin_reading(g, inputs, n, g->how.shape.n_parts, err);
}

BfStatus
bf_grouping_finish(BfGrouping *g, bool complete, BfError *err)
{
	BfMerge m = {.how = &g->how};
	BfParts **inputs;

	g->complete = complete;
	g->giving = -1;
	for (int32_t i = 0; i < g->plan.n_sets; i++)
		BF_TRY(bf_grouping_finish(&g->sets[i], complete, err));
	if (g->own->parts != NULL || g->inputs->len > 0)
		BF_TRY(add_input(g, g->own, err));
	m.inputs = inputs = (BfParts **) (void *) g->inputs->data;
	m.n_inputs = (int32_t) (g->inputs->len / sizeof(BfParts *));
	if (g->how.keeps_rows && !complete)
		return begin_reading_rows(g, inputs, m.n_inputs, err);
	g->n_outlets = threads_for(g, &m);
	BF_NEW(g->run, g->outlets, g->n_outlets, err);
	for (int32_t i = 0; i < g->n_outlets; i++)
		BF_TRY(make_outlet(g, &g->outlets[i], err));
	if (m.n_inputs > 0)
		BF_TRY(merge_inputs(g, &m, err));
	else if (rolls_up(g) || g->outlets->kept != NULL)
		BF_TRY(bf_merge_table(g->own->table, &g->outlets->sink, err));
	if (!rolls_up(g))
		return g->outlets->kept != NULL ? close_outlets(g, err) : BF_OK;
	bf_aggregate_clear(g->own->table);
	for (int32_t i = 0; i < g->n_outlets; i++)
		BF_TRY(bf_grouping_absorb(g->whole, g->outlets[i].whole, err));
	return BF_OK;
}

/* Giving -------------------------------------------------------------------------------------- */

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

static BfStatus
next_of_own(BfGrouping *g, BfStates *out, BfError *err)
{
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
	if (g->row_lanes == NULL || out->n == 0)
		return BF_OK;
	out->lanes = memcpy(g->row_lanes, out->lanes, (size_t) g->how.shape.n_lanes * sizeof(BfLane));
	bf_percentiles_of_rows(&g->how.what, g->row_lanes, out->n, g->row_room);
	return BF_OK;
}

BfStatus
bf_grouping_next(BfGrouping *g, BfStates *out, int32_t *set, BfError *err)
{
	for (;; g->giving++)
	{
		*set = g->giving;
		BF_TRY(next_of_own(*set < 0 ? g : &g->sets[*set], out, err));
		if (out->n > 0 || g->complete || *set + 1 == g->plan.n_sets)
			return BF_OK;
	}
}

void
bf_grouping_reset(BfGrouping *g)
{
	for (int32_t i = 0; i < g->plan.n_sets; i++)
		bf_grouping_reset(&g->sets[i]);
	bf_aggregate_clear(g->own->table);
	bf_collector_reset(g->own);
	bf_arena_rewind(g->run, (BfArenaMark){0});
	g->row_lanes = NULL;
	g->inputs->len = 0;
	g->reader = NULL;
	g->next = 0;
}
