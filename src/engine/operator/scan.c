/*
 * engine/operator/scan.c: see scan.h.
 */
#include "engine/operator/scan.h"

#include "base/owner.h"
#include "engine/operator/known_texts.h"
#include "engine/pipeline/engine.h"

typedef struct Scan
{
	BfOperator op;
	BfScanning how;
	int32_t *outputs;		 /* 0, 1, 2 and so on */
	const BfFeedRule *rules; /* of the run, as is the next */
	int64_t n_tasks;
	int64_t tasks_before; /* of earlier runs */
} Scan;

typedef struct State
{
	BfState state;
	const Scan *scan;
	BfFeed *feed;
	BfEvaluator **evaluators; /* by test */
	BfArena *bytes;			  /* of converted values */
	bool *loaded;			  /* by input */
	BfiKnownTexts **known;	  /* by input; NULL until it is needed */
	BfTask *task;
	const BfBatch *batch;				 /* the reader's */
	uint64_t pending[BF_VALIDITY_WORDS]; /* its rows that are still to be given */
	uint64_t later[BF_VALIDITY_WORDS];	 /* those of them that the current chunk has not taken */
	int32_t n_pending;
	int32_t rows_max; /* of a chunk; less where converted values are large */
	bool too_large;
	bool defers;		/* the reader may have left vectors unread */
	int32_t n_narrowed; /* the chunk had so many rows when `pending` was last narrowed to them */
	BfBatch narrowed;	/* the batch with the rows of the feed */
	uint64_t selected[BF_VALIDITY_WORDS];
	BfChunk chunk;
	bool has_failed; /* the row behind the pending ones has this error */
	BfError error;
} State;

static BfStatus
start(BfOperator *op, BfError *err)
{
	Scan *scan = (Scan *) op;

	scan->tasks_before = scan->n_tasks;
	return scan->how.supply->start(scan->how.supply, op->filters, op->n_filters, &scan->rules, err);
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Scan *scan = (Scan *) op;

	BF_TRY(scan->how.supply->open(scan->how.supply, demand, task, err));
	task->source = task->data != NULL ? op : NULL;
	task->number = ++scan->n_tasks;
	return BF_OK;
}

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	const Scan *scan = (const Scan *) op;
	State *s = (State *) state;

	s->scan = scan;
	BF_NEW(state->arena, s->loaded, scan->how.inputs.n_lanes, err);
	BF_NEW(state->arena, s->known, scan->how.inputs.n_lanes, err);
	BF_TRY(bf_arena_child(state->arena, "converted values", SIZE_MAX, &s->bytes, err));
	BF_NEW(state->arena, s->evaluators, scan->how.n_tests, err);
	for (int32_t i = 0; i < scan->how.n_tests; i++)
		BF_TRY(bf_evaluator_new(state->arena, &scan->how.tests[i].condition, &op->count,
								&s->evaluators[i], err));
	return bf_feed_new(state->arena, NULL, scan->rules, scan->how.inputs.n_lanes, &s->feed, err);
}

/* Lanes --------------------------------------------------------------------------------------- */

/* Begins the feed anew, with the rows in s->selected. */
static void
feed_selected(State *s, bool in_place)
{
	BF_ASSERT(s->batch != NULL);
	s->narrowed = *s->batch;
	s->narrowed.n_selected = bf_validity_count(s->selected, s->batch->n_rows);
	s->narrowed.selected = s->narrowed.n_selected < s->batch->n_rows ? s->selected : NULL;
	(in_place ? bf_feed_begin_in_place : bf_feed_begin)(s->feed, &s->narrowed, s->task->number);
	memset(s->loaded, 0, (size_t) s->feed->n_inputs * sizeof *s->loaded);
	s->chunk.n = s->feed->n;
	s->chunk.n_selected = s->narrowed.n_selected;
	s->chunk.lanes = s->feed->lanes;
	memcpy(s->chunk.rows, s->feed->rows, sizeof s->chunk.rows);
}

/* Leaves out the rows that no longer count. All lanes must then be loaded again. */
static void
compact(State *s)
{
	bf_feed_rows_in_batch(s->feed, s->chunk.rows, s->selected);
	feed_selected(s, false);
}

typedef struct Request
{
	BfScanSupply *supply;
	BfScanConversion *conversion;
} Request;

static BfStatus
convert_on_owner(void *arg, BfError *err)
{
	const Request *r = arg;

	return r->supply->convert(r->supply, r->conversion, err);
}

static BfStatus
ask_host(void *supply, BfScanConversion *c, BfError *err)
{
	return bf_owner_call(convert_on_owner, &(Request){supply, c}, err);
}

static BfStatus
convert(State *s, int32_t input, BfError *err)
{
	BfScanConversion c = {s->task->data, &s->narrowed, s->feed, input, s->bytes, false};
	const BfFeedRule *rule = &s->scan->rules[input];
	BfScanSupply *supply = s->scan->how.supply;

	if (rule->by_text && s->known[input] == NULL)
		BF_TRY(bfi_known_texts_new(s->state.arena, rule, &s->known[input], err));
	if (rule->by_text)
		BF_TRY(bfi_known_texts_load(s->known[input], &c, ask_host, supply, &s->loaded[input], err));
	if (!s->loaded[input])
		BF_TRY(ask_host(supply, &c, err));
	s->loaded[input] = true;
	s->too_large = c.too_large;
	return BF_OK;
}

static inline uint64_t
scramble(uint64_t x)
{
	x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	x = (x ^ x >> 27) * UINT64_C(0x94d049bb133111eb);
	return x ^ x >> 31;
}

/* A row's number depends only on the seed and the row's place, and so not on the threads. */
static bool
draw(State *s, int32_t input)
{
	const BfScanSplit *split = s->task->data;
	const BfFeed *f = s->feed;
	const bool in_file = s->batch->first_row >= 0;
	const uint64_t first = (uint64_t) (in_file ? s->batch->first_row : split->rows_before);
	const uint64_t seed = scramble(
		(uint64_t) s->scan->rules[input].plus +
		scramble(in_file ? split->identity : (uint64_t) (s->task->number - s->scan->tasks_before)));
	double *numbers = f->inputs[input].room.data;

	for (int32_t i = 0; i < f->n; i++)
	{
		const uint64_t row = first + (f->list != NULL ? f->list[i] : (uint64_t) i);

		numbers[i] =
			(double) (int64_t) (scramble(seed + row * UINT64_C(0x9e3779b97f4a7c15)) >> 12) *
			0x1p-52;
	}
	f->lanes[input] = (BfLane){BF_LANE_FLOAT, .data.floats = numbers};
	return true;
}

/* A chunk that proves too large is made again, so the rows that it has dropped must stay dropped.
 */
static void
narrow_pending(State *s)
{
	if (s->n_narrowed == s->chunk.n_selected)
		return;
	bf_feed_rows_in_batch(s->feed, s->chunk.rows, s->pending);
	for (int32_t w = 0; w < BF_VALIDITY_WORDS; w++)
		s->pending[w] |= s->later[w];
	s->n_pending = bf_validity_count(s->pending, s->batch->n_rows);
	s->n_narrowed = s->chunk.n_selected;
}

/* Reads deferred vectors for the rows that can still be given. */
static BfStatus
fetch(State *s, int32_t first, int32_t end, BfError *err)
{
	BfReader *reader = ((BfScanSplit *) s->task->data)->reader;

	if (!s->defers)
		return BF_OK;
	narrow_pending(s);
	for (int32_t column = first; column < end; column++)
		BF_TRY(reader->fetch(reader, column, s->pending, err));
	return BF_OK;
}

/* The host converts only rows that count, since a value may be an error. */
static BfStatus
load(State *s, const int32_t *inputs, int32_t n, BfError *err)
{
	if (bf_chunk_is_sparse(&s->chunk))
		compact(s);
	for (int32_t i = 0; i < n && !s->too_large; i++)
	{
		const int32_t input = inputs[i] - s->scan->rules[inputs[i]].follows -
							  (inputs[i] > 0 && s->scan->rules[inputs[i] - 1].overflows);
		const BfFeedRule *rule = &s->scan->rules[input];

		if (!s->loaded[input] && rule->kinds != 0)
			BF_TRY(fetch(s, rule->vector, rule->vector + 1, err));
		if (!s->loaded[input])
			s->loaded[input] =
				rule->draws ? draw(s, input) : bf_feed_load(s->feed, &s->narrowed, input);
		if (s->loaded[input])
			continue;
		if (s->chunk.n_selected < s->chunk.n)
		{
			compact(s);
			i = -1;
			continue;
		}
		BF_TRY(fetch(s, 0, s->batch->n_cols, err));
		BF_TRY(convert(s, input, err));
	}
	return BF_OK;
}

/* Rows ---------------------------------------------------------------------------------------- */

/* The filter that has let the fewest rows pass goes first. */
static BfStatus
apply_filters(State *s, BfOperator *op, BfError *err)
{
	BfFilterSelectivity *trials = s->state.trials;
	const int32_t before = s->chunk.n_selected;
	int32_t order[BF_FILTERS_MAX];
	int32_t n = 0;

	for (int32_t i = 0; i < op->n_filters; i++)
	{
		int32_t at = n;

		if (!bf_runtime_filter_is_due(&trials[i]))
			continue;
		for (n++; at > 0 && trials[order[at - 1]].passed > trials[i].passed; at--)
			order[at] = order[at - 1];
		order[at] = i;
	}
	for (int32_t i = 0; i < n && s->chunk.n_selected > 0; i++)
	{
		const BfLaneFilter *f = &op->filters[order[i]];

		BF_TRY(load(s, &f->lane, 1, err));
		if (s->too_large)
			return BF_OK;
		bf_runtime_filter_narrow(f->filter, &s->feed->lanes[f->lane], &trials[order[i]], &s->chunk);
	}
	if (before != s->chunk.n_selected)
		op->count.filtered_rows += before - s->chunk.n_selected;
	return BF_OK;
}

static BfStatus
make_chunk(State *s, BfOperator *op, BfError *err)
{
	const BfScanning *how = &s->scan->how;

	bf_arena_reset(s->bytes);
	s->too_large = false;
	feed_selected(s, true);
	s->n_narrowed = s->chunk.n_selected;
	BF_TRY(apply_filters(s, op, err));
	for (int32_t i = 0; i < how->n_tests && s->chunk.n_selected > 0; i++)
	{
		BF_TRY(load(s, how->tests[i].inputs, how->tests[i].n_inputs, err));
		if (s->too_large)
			return BF_OK;
		BF_TRY(bf_evaluate(s->evaluators[i], &s->chunk, NULL, err));
		/* No row behind a failing one is tested again, so a further error is an earlier row's. */
		if (bf_evaluator_take_error(s->evaluators[i], &s->error))
		{
			s->has_failed = true;
			memset(s->later, 0, sizeof s->later);
		}
	}
	return s->chunk.n_selected > 0 ? load(s, s->scan->outputs, how->n_outputs, err) : BF_OK;
}

static void
count_unseen(const Scan *scan, const BfBatch *b)
{
	const BfScanning *how = &scan->how;

	how->unseen->rows += b->n_unseen;
	for (int32_t i = 0; b->unseen_nulls != NULL && i < how->n_outputs; i++)
		if (how->unseen_numbers[i] >= 0)
			how->unseen->nulls[how->unseen_numbers[i]] += b->unseen_nulls[scan->rules[i].vector];
}

static BfStatus
read_batch(State *s, BfError *err)
{
	BfScanSplit *split = s->task->data;

	s->scan->how.supply->narrow(s->scan->how.supply, split);
	s->defers =
		split->reader->defer != NULL && (s->scan->op.n_filters > 0 || s->scan->how.n_tests > 0);
	if (s->defers && split->rows == 0)
		split->reader->defer(split->reader);
	BF_TRY(split->reader->next(split->reader, &s->batch, err));
	if (s->batch == NULL)
		return BF_OK;
	split->rows_before = split->rows;
	split->rows += s->batch->n_rows;
	if (s->batch->n_unseen > 0 && s->scan->how.unseen != NULL)
		count_unseen(s->scan, s->batch);
	s->state.rows += s->batch->n_unseen;
	s->n_pending = bf_batch_n(s->batch);
	s->rows_max = BF_BATCH_ROWS;
	if (s->batch->selected != NULL)
		memcpy(s->pending, s->batch->selected, sizeof s->pending);
	else
		bf_bits_first(s->pending, s->batch->n_rows, BF_VALIDITY_WORDS);
	return BF_OK;
}

/* Sets `taken` to the first pending rows, and returns their number. */
static int32_t
first_pending(const State *s, uint64_t *taken)
{
	int32_t n = 0;

	BF_ASSERT(s->batch != NULL);
	memcpy(taken, s->pending, sizeof s->pending);
	if (s->n_pending <= s->rows_max)
		return s->n_pending;
	BF_EACH_ROW(s->pending, s->batch->n_rows,
				bf_validity_set(taken, (int32_t) i, n++ < s->rows_max));
	return s->rows_max;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	State *s = (State *) state;
	int32_t n;

	if (s->has_failed && s->n_pending == 0)
	{
		*err = s->error;
		return BF_ERR_VALUE;
	}
	s->task = task;
	if (s->n_pending == 0)
		BF_TRY(read_batch(s, err));
	*out = s->batch == NULL ? NULL : &bf_empty_chunk;
	if (s->n_pending == 0)
		return BF_OK;
	n = first_pending(s, s->selected);
	for (int32_t w = 0; w < BF_VALIDITY_WORDS; w++)
		s->later[w] = s->pending[w] & ~s->selected[w];
	BF_TRY(make_chunk(s, op, err));
	if (s->too_large)
	{
		narrow_pending(s);
		s->rows_max = (n + 1) / 2;
		return BF_OK;
	}
	memcpy(s->pending, s->later, sizeof s->pending);
	s->n_pending = bf_validity_count(s->pending, s->batch->n_rows);
	*out = &s->chunk;
	return BF_OK;
}

static void
end_task(BfOperator *op, BfTask *task)
{
	((Scan *) op)->how.supply->close(((Scan *) op)->how.supply, task->data);
}

static void
stop(BfOperator *op)
{
	((Scan *) op)->how.supply->stop(((Scan *) op)->how.supply);
}

BfStatus
bf_scan_new(BfEngine *e, const BfScanning *how, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {
		sizeof(State), start,	 next_task, begin,
		next,		   end_task, stop,		.push_filter = bf_operator_keep_filter};
	Scan *scan;

	BF_TRY(bf_operator_new(e, &methods, sizeof *scan, NULL, 0, &scan, err));
	BF_NEW(e->arena, scan->outputs, how->n_outputs, err);
	for (int32_t i = 0; i < how->n_outputs; i++)
		scan->outputs[i] = i;
	scan->how = *how;
	scan->op.shape = (BfShape){how->n_outputs, how->inputs.kinds};
	*out = &scan->op;
	return BF_OK;
}
