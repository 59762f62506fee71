/*
 * engine/join/top_reducer.c: drops rows of the build side that no probe row will get; see top.h.
 *
 * Each worker has a heap of the best ranks of each slot (compute/top.h). Rows that are good enough
 * wait in a buffer, and are tested again when they leave it. So few come out even if each row is
 * better than the one before, as in a table that is in the order of time.
 *
 * All probe rows of a key admit its nearest slot. Once those slots are full, their worst rank
 * bounds the first key of the order, and a scan skips the rest of its table.
 */
#include "engine/compute/top.h"
#include "engine/join/top_internal.h"
#include "engine/pipeline/engine.h"

#define BUFFER_ROWS_MAX 65536
/* The bound is computed again after so many rows for each key. */
#define ROWS_PER_KEY 2

typedef struct Reducer
{
	BfOperator op; /* its inputs are the build side and the probe side */
	const BfJoining *how;
	BfJoining slotting; /* joins the build side with a table of the slots */
	BfJoinTop nearest;
	BfSortKey by_bound;
	int32_t key_lanes[BF_JOIN_KEYS_MAX];
	BfTop ranking; /* has no heap; its limit is 0 if the order's first key has no ranks */
	/* The members of one run. */
	BfiTopSlots slots; /* without a table, all rows pass */
	bool has_heaps;
	uint32_t *nearest_slots; /* by key */
	uint32_t n_nearest;
	BfRuntimeFilter range;	   /* of the bounded lane */
	BfRuntimeFilter narrowing; /* without a maker: it is not used */
} Reducer;

/* What decides whether a row in the buffer is still wanted. */
typedef struct Waiting
{
	int64_t rank;
	uint32_t slot;
} Waiting;

typedef struct State
{
	BfState state;
	BfChunk chunk;
	uint32_t slots[BF_BATCH_ROWS];
	int64_t ranks[BF_BATCH_ROWS];
	BfiTopMatches matches[BF_BATCH_ROWS];
	int64_t *heaps;
	int64_t rows_unbounded; /* since the bound was computed */
	BfColumns *buffer;
	BfColumnsWriter *writer;
	BfBuffer *waiting; /* Waiting, by row of the buffer */
	BfFetcher out;
	uint32_t leaving; /* the buffer's next row to come out; 0: it is being filled */
	bool task_ended;
} State;

/* Runtime filters ----------------------------------------------------------------------------- */

static void
filter_range(Reducer *r)
{
	const BfJoinTop *top = r->how->top;
	const BfColumn *bounds = &r->slots.table->columns->list[r->nearest.bounded];
	int64_t furthest = bf_column_words(bounds)[1];

	for (uint32_t row = 2; row < r->slots.table->columns->n; row++)
		if ((bf_column_words(bounds)[row] < furthest) == top->from_below)
			furthest = bf_column_words(bounds)[row];
	r->range = (BfRuntimeFilter){.maker = &r->op,
								 .low = top->from_below ? furthest : INT64_MIN,
								 .high = top->from_below ? INT64_MAX : furthest};
	bf_operator_push_filter(r->op.inputs[0], top->bounded, &r->range);
}

static BfStatus
filter_order(Reducer *r, BfError *err)
{
	const BfJoinTable *t = r->slots.table;
	const BfSortKey *key = r->how->top->order.keys;

	BF_NEW_RAW(r->op.arena, r->nearest_slots, t->columns->n, err);
	for (const BfJoinSpan *span = t->spans; span < t->spans + t->columns->n; span++)
		if (span->first < span->end)
			r->nearest_slots[r->n_nearest++] = t->members[span->first];
	r->narrowing = (BfRuntimeFilter){.maker = &r->op,
									 .low = INT64_MIN,
									 .high = INT64_MAX,
									 .nulls_pass = key->lane != r->how->top->bounded,
									 .narrows = true,
									 .descending = key->descending};
	bf_operator_push_filter(r->op.inputs[0], key->lane, &r->narrowing);
	return BF_OK;
}

static BfStatus
push_filters(Reducer *r, BfError *err)
{
	const BfJoinTop *top = r->how->top;
	const BfLaneKind *kinds = r->op.shape.kinds;
	BfRuntimeFilter *filters;

	BF_TRY(bfi_join_filters_new(r->op.arena, r->slots.table, &r->op, &filters, err));
	for (int32_t k = 0; k < r->how->n_keys; k++)
		if (filters[k].maker != NULL)
			bf_operator_push_filter(r->op.inputs[0], r->how->build_keys[k], &filters[k]);
	if (top->bounded != BF_JOIN_NO_LANE && kinds[top->bounded] == BF_LANE_INT)
		filter_range(r);
	return r->has_heaps && kinds[top->order.keys->lane] == BF_LANE_INT ? filter_order(r, err)
																	   : BF_OK;
}

/* A worker with a worse bound may overwrite a better one, which only lets more rows pass. */
static void
narrow_filter(Reducer *r, State *s, int32_t n_rows)
{
	BfRuntimeFilter *f = &r->narrowing;
	int64_t worst = INT64_MIN;

	s->rows_unbounded += n_rows;
	if (f->maker == NULL || s->rows_unbounded < (int64_t) r->n_nearest * ROWS_PER_KEY)
		return;
	s->rows_unbounded = 0;
	for (uint32_t i = 0; i < r->n_nearest && worst < INT64_MAX; i++)
	{
		const int64_t own = s->heaps[(size_t) r->nearest_slots[i] * (size_t) r->ranking.limit];

		worst = own > worst ? own : worst;
	}
	if (worst == INT64_MAX)
		return;
	if (f->descending && ~worst > f->low)
		f->low = ~worst;
	if (!f->descending && worst < f->high)
		f->high = worst;
	if (!r->ranking.nulls_first)
		f->nulls_pass = false;
}

/* The operator -------------------------------------------------------------------------------- */

static bool
has_no_slot(const Reducer *r)
{
	return r->slots.table != NULL && r->slots.table->columns->n == 1;
}

static BfStatus
start(BfOperator *op, BfError *err)
{
	Reducer *r = (Reducer *) op;
	size_t heap_bytes;

	r->has_heaps = false;
	r->n_nearest = 0;
	r->narrowing.maker = NULL;
	BF_TRY(bfi_top_slots_make(op->arena, op->inputs[1], &r->slotting, &r->slots, err));
	if (has_no_slot(r))
		return BF_OK;
	if (r->slots.table == NULL)
		return bf_operator_start(op->inputs[0], err);
	heap_bytes = (size_t) r->slots.n_ranked * (size_t) r->ranking.limit * sizeof(int64_t) *
				 (size_t) op->engine->n_workers;
	/* The memory of the slots' sort is free again. */
	r->has_heaps = heap_bytes > 0 && bf_spool_resize(op->engine->spool, &r->slots.held_bytes,
													 r->slots.held_bytes + heap_bytes -
														 (size_t) (r->slots.table->columns->n - 1) *
															 BF_ORDER_BYTES_PER_ROW);
	if (op->engine->uses_filters)
		BF_TRY(push_filters(r, err));
	return bf_operator_start(op->inputs[0], err);
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	return has_no_slot((Reducer *) op) ? BF_OK
									   : bf_operator_next_task(op->inputs[0], demand, task, err);
}

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	const Reducer *r = (const Reducer *) op;
	const size_t n = r->has_heaps ? (size_t) r->slots.n_ranked * (size_t) r->ranking.limit : 0;
	State *s = (State *) state;

	BF_NEW_RAW(state->arena, s->heaps, n, err);
	for (size_t i = 0; i < n; i++)
		s->heaps[i] = INT64_MAX;
	BF_TRY(bf_columns_new(state->arena, op->shape, &s->buffer, err));
	BF_TRY(bf_columns_writer_new(state->arena, op->shape.n_lanes, &s->writer, err));
	BF_TRY(bf_buffer_new(state->arena, SIZE_MAX, &s->waiting, err));
	return bf_fetcher_init(state->arena, op->shape.n_lanes, &s->out, err);
}

/* Leaves the rows that have a slot in s->chunk. */
static BfStatus
find_slots(const Reducer *r, State *s, const BfChunk *given, BfError *err)
{
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	BfChunk *c = &s->chunk;

	*c = *given;
	(void) bf_join_keys(given, r->how->build_keys, r->how->n_keys, keys, c->rows);
	bf_join_table_find(r->slots.table, keys, c->rows, c->n, s->slots);
	if (r->nearest.bound != BF_JOIN_NO_LANE)
	{
		BF_TRY(bfi_top_find(r->slots.table, c, s->slots, c->rows, s->matches, err));
		BF_EACH_ROW(c->rows, c->n, s->slots[i] = r->slots.table->members[s->matches[i].span.first]);
	}
	bf_chunk_recount(c);
	return BF_OK;
}

static BfStatus
buffer_good_rows(Reducer *r, State *s, BfError *err)
{
	const size_t limit = (size_t) r->ranking.limit;
	BfTop top = r->ranking;
	BfChunk *c = &s->chunk;
	Waiting *waiting;

	bf_top_ranks(&top, &c->lanes[r->how->top->order.keys->lane], c->n, s->ranks);
	/* The heap of row 0 stays empty, so these rows tie with it. */
	if (r->slots.n_ranked < r->slots.table->columns->n)
		BF_EACH_ROW(
			c->rows, c->n, if (s->slots[i] >= r->slots.n_ranked) {
				s->slots[i] = 0;
				s->ranks[i] = INT64_MAX;
			});
	BF_EACH_ROW(c->rows, c->n, {
		top.heap = s->heaps + s->slots[i] * limit;
		if (limit == 1)
			*top.heap = s->ranks[i] < *top.heap ? s->ranks[i] : *top.heap;
		else if (s->ranks[i] < *top.heap)
			bf_top_replace_worst(&top, s->ranks[i]);
	});
	narrow_filter(r, s, c->n);
	BF_EACH_ROW(c->rows, c->n,
				c->rows[i / 64] ^= (uint64_t) (s->ranks[i] > s->heaps[s->slots[i] * limit])
								   << i % 64);
	bf_chunk_recount(c);
	if (c->n_selected == 0)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(s->waiting, (size_t) c->n_selected * sizeof *waiting, err));
	waiting = (Waiting *) (void *) (s->waiting->data + s->waiting->len);
	BF_EACH_ROW(c->rows, c->n, *waiting++ = ((Waiting){s->ranks[i], s->slots[i]}));
	s->waiting->len += (size_t) c->n_selected * sizeof *waiting;
	return bf_columns_append(s->buffer, s->writer, c, err);
}

static BfStatus
give_buffered(const Reducer *r, State *s, const BfChunk **out, BfError *err)
{
	const Waiting *waiting = (const Waiting *) (const void *) s->waiting->data;
	int32_t n = 0;

	for (; s->leaving < s->buffer->n && n < BF_BATCH_ROWS; s->leaving++)
	{
		const Waiting w = waiting[s->leaving - 1];

		s->slots[n] = s->leaving;
		n += w.rank <= s->heaps[w.slot * (size_t) r->ranking.limit];
	}
	*out = n > 0 ? &s->out.chunk : &bf_empty_chunk;
	return n > 0 ? bf_columns_fetch(s->buffer, s->slots, 0, n, &s->out, err) : BF_OK;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	Reducer *r = (Reducer *) op;
	State *s = (State *) state;

	if (s->leaving > 0 && s->leaving < s->buffer->n)
		return give_buffered(r, s, out, err);
	if (s->leaving > 0)
	{
		const bool ended = s->task_ended;

		bf_columns_clear(s->buffer, false);
		s->waiting->len = s->leaving = s->task_ended = 0;
		if (ended)
			return BF_OK;
	}
	BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, out, err));
	s->task_ended = *out == NULL;
	if (r->slots.table == NULL || (*out != NULL && (*out)->n_selected == 0))
		return BF_OK;
	if (*out != NULL)
		BF_TRY(find_slots(r, s, *out, err));
	if (*out != NULL && r->has_heaps)
		BF_TRY(buffer_good_rows(r, s, err));
	s->leaving =
		s->task_ended || s->buffer->n > BUFFER_ROWS_MAX ||
		bf_columns_bytes(s->buffer) + s->waiting->len > bf_engine_worker_bytes(op->engine) / 2;
	*out = r->has_heaps || s->task_ended ? &bf_empty_chunk : &s->chunk;
	return BF_OK;
}

static void
stop(BfOperator *op)
{
	(void) bf_spool_resize(op->engine->spool, &((Reducer *) op)->slots.held_bytes, 0);
}

/* The join hands down only filters of keys. */
static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	bf_operator_push_filter(op->inputs[0], lane, filter);
	return true;
}

BfStatus
bfi_top_reducer_new(BfOperator *probe, BfOperator *build, const BfJoining *how, BfOperator **out,
					BfError *err)
{
	static const BfMethods methods = {
		sizeof(State), start, next_task, begin, next, .stop = stop, .push_filter = push_filter};
	const BfJoinTop *top = how->top;
	const BfSortKey *first = top->order.keys;
	const bool has_bound = top->bound != BF_JOIN_NO_LANE;
	Reducer *r;

	BF_TRY(bf_operator_new(build->engine, &methods, sizeof *r, (BfOperator *[]){build, probe}, 2,
						   &r, err));
	r->how = how;
	for (int32_t k = 0; k < how->n_keys; k++)
		r->key_lanes[k] = k;
	r->by_bound = (BfSortKey){.lane = how->n_keys, .descending = top->from_below};
	r->nearest = (BfJoinTop){.order = {has_bound, &r->by_bound},
							 .count = 1,
							 .bounded = has_bound ? how->n_keys : BF_JOIN_NO_LANE,
							 .bound = top->bounded,
							 .from_below = !top->from_below,
							 .strict = top->strict};
	r->slotting = (BfJoining){
		.pairs = true, .n_keys = how->n_keys, .build_keys = r->key_lanes, .top = &r->nearest};
	if (top->order.n_keys > 0 && first->collation == NULL)
		r->ranking = (BfTop){first->descending, first->nulls_first, top->offset + top->count,
							 .n = top->offset + top->count};
	*out = &r->op;
	return BF_OK;
}
