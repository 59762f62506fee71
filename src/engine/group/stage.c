/*
 * engine/group/stage.c: a sink that makes groups, and then gives them; see internal.h.
 *
 * Each set of values (sets.h) is a stage of its own, whose collectors belong to those of the whole.
 * When the rows have ended, its groups are drained into the whole.
 */
#include "base/owner.h"
#include "engine/compute/hash.h"
#include "engine/group/internal.h"
#include "engine/pipeline/driver.h"
#include "engine/pipeline/each.h"

/* If the threads' tables have more groups together, the owner does not merge them alone. */
#define MERGED_GROUPS_MAX 65536

typedef struct Stage
{
	BfOperator op;
	BfiStaging how;
	BfCollecting collecting;
	BfCollecting *of_sets;
	struct Stage **sets;
	struct Stage *whole; /* of a set; else NULL */
	BfiGroupCacheRun recalling;
	BfiCutoff cutoff;
	/* Once the rows have ended. */
	BfAggregate *table; /* NULL: the groups are in the inputs */
	BfParts *inputs[BF_SLOTS_MAX];
	int32_t n_inputs;
	int32_t next_part;
	int32_t rolling; /* the set whose groups are being drained */
} Stage;

typedef struct State
{
	BfState state;
	BfProgram *program; /* NULL until a chunk has come, as is the next */
	BfCollector *collector;
	BfRollUp **roll_ups;
	BfiMerger *merger; /* NULL until needed, as is the next */
	BfiResults *results;
	BfStates states;
	BfChunk chunk;
} State;

/* Collecting ---------------------------------------------------------------------------------- */

static BfStatus
collecting_state(Stage *g, int32_t slot, State **out, BfError *err)
{
	BfCollecting how = g->collecting;
	State *s;

	BF_TRY(bf_operator_state(&g->op, slot, &s, err));
	*out = s;
	if (s->collector != NULL)
		return BF_OK;
	BF_TRY(bf_program_copy(s->state.arena, how.what.program, &s->program, err));
	BF_NEW(s->state.arena, s->roll_ups, how.n_sets, err);
	how.what.program = s->program;
	return bf_collector_new(s->state.arena, &how, &s->collector, err);
}

typedef struct Delivery
{
	const Stage *stage;
	State *state;
	const BfChunk *chunk;
} Delivery;

static BfStates
as_states(const BfChunk *chunk, int32_t n_keys)
{
	BfStates s = {.n_keys = n_keys, .n = chunk->n, .lanes = chunk->lanes};

	memcpy(s.rows, chunk->rows, sizeof s.rows);
	return s;
}

static int32_t
lane_of_key(const Stage *g, int32_t key)
{
	const BfAggregation *what = &g->collecting.what;

	return (int32_t) bf_program_expr(what->program, what->keys[key])->value.v.i;
}

static BfStatus
collect_rows(const Stage *g, State *s, BfChunk chunk, BfError *err)
{
	if (bfi_cutoff_is_set(&g->cutoff))
	{
		BfLane keys[BF_GROUPS_KEYS_MAX];

		for (int32_t k = 0; k < g->collecting.what.n_keys; k++)
			keys[k] = chunk.lanes[lane_of_key(g, k)];
		bfi_cutoff_narrow(&g->cutoff, keys, g->collecting.what.n_keys, chunk.n, chunk.rows);
		if (bf_bits_next(chunk.rows, chunk.n, 0) < 0)
			return BF_OK;
	}
	bf_program_begin(s->program, chunk.lanes, chunk.n);
	return bf_collector_take(s->collector, chunk.rows, chunk.n, err);
}

static BfStatus
collect(void *delivery, BfError *err)
{
	const Delivery *d = delivery;
	const Stage *g = d->stage;
	State *s = d->state;

	if (g->rolling < 0 && !g->how.takes_states)
		return collect_rows(g, s, *d->chunk, err);
	s->states =
		as_states(d->chunk, (g->rolling < 0 ? g : g->sets[g->rolling])->collecting.what.n_keys);
	if (g->rolling >= 0)
	{
		if (s->roll_ups[g->rolling] == NULL)
			BF_TRY(bf_roll_up_new(s->state.arena, &g->collecting.what,
								  &g->how.accumulators.sets[g->rolling], &s->roll_ups[g->rolling],
								  err));
		s->states = bf_roll_up(s->roll_ups[g->rolling], &s->states);
	}
	return bf_collector_add(s->collector, &s->states, err);
}

static BfStatus
consume(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	Delivery d = {(Stage *) op, NULL, chunk};

	BF_TRY(collecting_state((Stage *) op, slot, &d.state, err));
	return d.stage->how.accumulators.needs_owner ? bf_owner_call(collect, &d, err)
												 : collect(&d, err);
}

static BfStatus
add_states(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	State *s;

	BF_TRY(collecting_state((Stage *) op, slot, &s, err));
	s->states = as_states(chunk, ((Stage *) op)->collecting.what.n_keys);
	return bf_collector_add(s->collector, &s->states, err);
}

/* The groups that exist without a row. */
static BfStatus
add_empty_groups(Stage *g, BfError *err)
{
	const BfAggregation *what = &g->collecting.what;
	BfStates states = {.n_keys = what->n_keys, .n = 1, .rows = {1}};
	BfLane *lanes;
	State *s;

	BF_NEW(g->op.arena, lanes, bf_states_lanes(what->n_keys, what->n_folds), err);
	bf_states_init_empty(what, lanes);
	states.lanes = lanes;
	BF_TRY(collecting_state(g, 0, &s, err));
	if (what->n_keys == 0)
		return bf_collector_add(s->collector, &states, err);
	for (int64_t set = 0; set < g->how.n_sets; set++)
	{
		lanes[what->n_keys - 1] = (BfLane){BF_LANE_INT, .data.ints = &set, .low = set, .high = set};
		if (g->how.sets[set] == 0)
			BF_TRY(bf_collector_add(s->collector, &states, err));
	}
	return BF_OK;
}

static BfStatus
add_unseen(const Stage *g, BfError *err)
{
	const BfAggregation *what = &g->collecting.what;
	BfCountedRows *unseen = g->how.unseen;
	const int64_t rows = atomic_exchange(&unseen->rows, 0);
	int64_t *values;

	BF_NEW(g->op.arena, values, what->n_folds, err);
	for (int32_t i = 0; i < what->n_folds; i++)
		if (what->folds[i].kind == BF_FOLD_COUNT && what->folds[i].value != BF_EXPR_NONE)
			values[i] =
				rows -
				unseen->nulls[bf_program_expr(what->program, what->folds[i].value)->value.v.i];
	for (int32_t i = 0; i < g->op.inputs[0]->shape.n_lanes; i++)
		unseen->nulls[i] = 0;
	return bf_aggregate_count_more(g->table, rows, values, err);
}

/* Finishing ----------------------------------------------------------------------------------- */

/* Lists the collectors of the stage, or of one of its sets. */
static int32_t
list_collectors(const Stage *g, int32_t set, BfCollector **list)
{
	int32_t n = 0;

	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
	{
		const State *s = (const State *) g->op.states[slot];

		if (s != NULL && s->collector != NULL)
			list[n++] = set < 0 ? s->collector : s->collector->sets[set];
	}
	return n;
}

static BfStatus
flush_collector(void *list, int32_t number, BfError *err)
{
	return bf_collector_flush(((BfCollector **) list)[number], err);
}

/* The owner merges small tables. Large ones go to partitions, which all workers then share. */
static BfStatus
finish(Stage *g, BfCollector **list, int32_t n, BfError *err)
{
	bool partitioned = false;
	int64_t n_groups = 0;

	g->n_inputs = g->next_part = 0;
	for (int32_t i = 0; i < n; i++)
	{
		partitioned |= list[i]->parts != NULL;
		n_groups += i > 0 ? bf_aggregate_groups(list[i]->table) : 0;
	}
	partitioned |= n_groups > MERGED_GROUPS_MAX;
	for (int32_t i = 1; i < n && !partitioned; i++)
	{
		BF_TRY(bf_collector_merge(list[0], list[i], err));
		partitioned = list[0]->parts != NULL;
	}
	g->table = partitioned ? NULL : list[0]->table;
	if (partitioned)
		BF_TRY(bf_engine_each(g->op.engine, n, INT32_MAX, flush_collector, (void *) list, err));
	for (int32_t i = 0; partitioned && i < n; i++)
	{
		g->inputs[g->n_inputs++] = list[i]->parts;
		(g->whole != NULL ? g->whole : g)->op.count.partitioned_rows +=
			bf_parts_rows(list[i]->parts);
	}
	return BF_OK;
}

static void
share_memory(Stage *g)
{
	const size_t bytes = bf_engine_worker_bytes(g->op.engine);

	for (int32_t i = -1; i < g->collecting.n_sets; i++)
	{
		BfCollecting *how = i < 0 ? &g->collecting : &g->of_sets[i];

		how->what.bytes_max = bytes;
		how->shape.n_parts = how->what.n_keys == 0 ? 1 : bf_parts_count_for(1e12, bytes / 4);
		if (i >= 0)
			g->sets[i]->collecting = *how;
	}
}

static BfStatus
start(BfOperator *op, BfError *err)
{
	Stage *g = (Stage *) op;
	BfCollector *list[BF_SLOTS_MAX];

	if (g->whole != NULL)
		return finish(g, list, list_collectors(g->whole, g->whole->rolling, list), err);
	BF_TRY(bfi_cutoff_start(&g->cutoff, &g->how.limit, err));
	BF_TRY(bf_operator_start(op->inputs[0], err));
	share_memory(g);
	g->rolling = -1;
	if (g->how.cache != NULL)
		BF_TRY(bfi_group_cache_run(op->arena, &g->recalling, err));
	BF_TRY(bf_drain(op->inputs[0], g->how.in_order, consume, op, err));
	if (g->how.cache != NULL)
		g->how.cache->is_running = false;
	BF_TRY(add_empty_groups(g, err));
	for (g->rolling = 0; g->rolling < g->collecting.n_sets; g->rolling++)
	{
		BF_TRY(bf_drain(&g->sets[g->rolling]->op, false, consume, op, err));
		for (int32_t i = list_collectors(g, g->rolling, list) - 1; i >= 0; i--)
		{
			bf_aggregate_clear(list[i]->table);
			bf_collector_reset(list[i]);
		}
	}
	BF_TRY(finish(g, list, list_collectors(g, -1, list), err));
	g->collecting.what.bytes_max = bf_engine_worker_bytes(op->engine);
	return g->how.unseen != NULL ? add_unseen(g, err) : BF_OK;
}

/* Giving -------------------------------------------------------------------------------------- */

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Stage *g = (Stage *) op;

	(void) demand;
	(void) err;
	while (task->source == NULL &&
		   g->next_part < (g->table != NULL ? 1 : g->collecting.shape.n_parts))
	{
		task->number = g->next_part++;
		task->rows = g->table != NULL
						 ? bf_aggregate_groups(g->table)
						 : bf_parts_size(g->inputs, g->n_inputs, (int32_t) task->number).rows;
		task->source = g->table != NULL || task->rows > 0 ? op : NULL;
	}
	task->owner_only = g->table == NULL && g->how.accumulators.needs_owner;
	return BF_OK;
}

static BfStatus
next_states(Stage *g, State *s, BfTask *task, BfError *err)
{
	if (g->table != NULL)
		return bf_aggregate_states(g->table, (uint32_t) task->position, &s->states, err);
	if (s->merger == NULL)
		BF_TRY(bfi_merger_new(s->state.arena, &g->collecting, g->inputs, g->n_inputs, &s->merger,
							  err));
	if (task->position == 0)
		bfi_merger_begin(s->merger, (int32_t) task->number);
	return bfi_merger_next(s->merger, &s->states, err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	Stage *g = (Stage *) op;
	State *s = (State *) state;

	BF_TRY(next_states(g, s, task, err));
	task->position += s->states.n;
	if (s->states.n == 0)
		return BF_OK;
	bf_chunk_set(&s->chunk, s->states.lanes, s->states.n);
	*out = &s->chunk;
	/* The groups beyond the cutoff may lack rows. */
	if (bfi_cutoff_is_set(&g->cutoff))
	{
		bfi_cutoff_narrow(&g->cutoff, s->states.lanes, s->states.n_keys, s->chunk.n, s->chunk.rows);
		bf_chunk_recount(&s->chunk);
	}
	if (g->how.gives_states)
		return BF_OK;
	if (s->results == NULL)
		BF_TRY(bfi_results_new(state->arena, &g->how.accumulators, op->shape.n_lanes, &s->results,
							   err));
	return bfi_results_make(s->results, &s->states, &s->chunk.lanes, err);
}

/* A filter of a top-N sort is of no use before the groups come. */
static bool
push_to_input(const Stage *g, int32_t lane, const BfRuntimeFilter *filter)
{
	if (lane >= g->collecting.what.n_keys || g->how.n_sets > 0 || filter->narrows)
		return false;
	bf_operator_push_filter(g->op.inputs[0], lane_of_key(g, lane), filter);
	return true;
}

/* A group that fails may have lost only some of its rows, so the filter stays here too. */
static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	return op->n_filters < BF_FILTERS_MAX && push_to_input((Stage *) op, lane, filter) &&
		   bf_operator_keep_filter(op, lane, filter);
}

static void
rewind_input(BfOperator *op)
{
	bf_operator_stop(op->inputs[0]);
	for (const BfLaneFilter *f = op->filters; f < op->filters + op->n_filters; f++)
		(void) push_to_input((Stage *) op, f->lane, f->filter);
}

/* Making one ---------------------------------------------------------------------------------- */

static BfStatus
make_stage(BfEngine *e, BfOperator *input, const BfiStaging *how, Stage **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), start, next_task, .next = next,
									  .push_filter = push_filter};
	const BfAggregation *what = &how->accumulators.what;
	BfLaneKind *kinds;
	Stage *g;

	BF_TRY(bf_operator_new(e, &methods, sizeof *g, &input, input != NULL, &g, err));
	BF_TRY(bf_operator_shape(&g->op, bf_states_lanes(what->n_keys, what->n_folds), &kinds, err));
	for (int32_t i = 0; i < g->op.shape.n_lanes; i++)
		kinds[i] = bf_aggregation_kind(what, i);
	g->how = *how;
	g->collecting = (BfCollecting){
		.what = *what, .in_order = how->in_order, .keeps_rows = how->accumulators.has_percentiles};
	g->collecting.cutoff = how->limit.range != NULL ? &g->cutoff : NULL;
	g->collecting.shape =
		(BfPartsShape){what->n_keys > 0 || g->collecting.keeps_rows ? e->spool : NULL,
					   &g->op.count.spilled_bytes,
					   kinds,
					   g->op.shape.n_lanes,
					   what->n_keys,
					   .seed = BF_HASH_SEED};
	*out = g;
	return BF_OK;
}

/* If only the sets take rows, the first one has the groups that have no value, too. */
static BfStatus
make_sets(Stage *g, BfError *err)
{
	BfEngine *e = g->op.engine;
	const BfiAccumulators *f = &g->how.accumulators;

	BF_NEW(e->arena, g->sets, f->n_sets, err);
	BF_NEW(e->arena, g->of_sets, f->n_sets, err);
	g->collecting.sets = g->of_sets;
	g->collecting.n_sets = f->n_sets;
	g->collecting.skips_rows =
		g->how.limit.range == NULL && bf_sets_suffice(&f->what, f->sets, f->n_sets);
	for (int32_t i = 0; i < f->n_sets; i++)
	{
		BfiStaging set = {.gives_states = true};

		BF_TRY(bf_set_aggregation(e->arena, &f->what, &f->sets[i], &set.accumulators.what, err));
		BF_TRY(make_stage(e, NULL, &set, &g->sets[i], err));
		g->sets[i]->whole = g;
		g->of_sets[i] = g->sets[i]->collecting;
		g->of_sets[i].shape.spilled = &g->op.count.spilled_bytes;
		g->of_sets[i].skips_nulls =
			f->sets[i].n_values == 1 && (i > 0 || !g->collecting.skips_rows || f->what.n_keys == 0);
	}
	return BF_OK;
}

BfStatus
bfi_stage_new(BfOperator *input, const BfiStaging *how, BfShape shape, BfOperator **out,
			  BfError *err)
{
	const BfiStaging of_file = {how->accumulators, .gives_states = true, .in_order = how->in_order};
	Stage *part = NULL;
	Stage *g;

	if (how->cache != NULL)
		BF_TRY(make_stage(input->engine, input, &of_file, &part, err));
	BF_TRY(make_stage(input->engine, input, how, &g, err));
	g->recalling = (BfiGroupCacheRun){how->cache, how->in_order, (BfOperator *) part, &g->op,
									  add_states, consume,		 rewind_input};
	if (!how->gives_states)
		g->op.shape = shape;
	*out = &g->op;
	return make_sets(g, err);
}
