/*
 * engine/window/window.c: the operator; see window.h.
 */
#include "engine/window/window.h"

#include "engine/compute/group_top.h"
#include "engine/pipeline/driver.h"
#include "engine/sort/sorter.h"
#include "engine/spill/parts.h"
#include "engine/window/internal.h"

/* A part has so many rows before a chunk of them is risked on the hope that they need no sort. */
#define UNSORTED_ROWS_MIN (4 * BF_BATCH_ROWS)

typedef struct Window
{
	BfOperator op;
	BfWindowing how;
	bool needs_owner;
	/* The members of one run. */
	size_t worker_bytes;
	BfPartsShape shape;
	BfParts *parts[BF_SLOTS_MAX];
	int32_t n_writers;
	int32_t next_part;
} Window;

typedef struct State
{
	BfState state;
	/* For the rows that come; NULL until needed. */
	BfParts *parts;
	BfGroupTopFilter *firsts;
	/* For tasks; likewise. */
	BfPartsReader *reader;
	BfSorter *sorter;
	BfSheet *sheet;
	BfiFrames *frames;
	BfiFunction *functions;
	BfTapeReader rows;
	BfLane *lanes;
} State;

/* Rows that come ------------------------------------------------------------------------------ */

static BfStatus
drop_later_rows(const Window *w, State *s, const BfChunk *chunk, const BfLane *const *keys,
				uint64_t *rows, BfError *err)
{
	const BfSortKey *key = &w->how.order.keys[w->how.n_partition_keys];

	if (w->how.first_rows == 0 || w->how.order.n_keys == w->how.n_partition_keys ||
		key->collation != NULL)
		return BF_OK;
	if (s->firsts == NULL)
		BF_TRY(bf_group_top_new(
			s->state.arena, &(BfTop){key->descending, key->nulls_first, .limit = w->how.first_rows},
			w->how.n_partition_keys, w->worker_bytes, &s->firsts, err));
	return bf_group_top_narrow(s->firsts, keys, &chunk->lanes[key->lane], chunk->n, rows, err);
}

static BfStatus
partition_chunk(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	const Window *w = (const Window *) op;
	const BfLane *keys[BF_PARTS_KEYS_MAX];
	uint64_t rows[BF_VALIDITY_WORDS];
	int64_t hashes[BF_BATCH_ROWS];
	State *s;

	BF_TRY(bf_operator_state(op, slot, &s, err));
	if (s->parts == NULL)
		BF_TRY(bf_parts_new(s->state.arena, &w->shape, &s->parts, err));
	for (int32_t k = 0; k < w->how.n_partition_keys; k++)
		keys[k] = &chunk->lanes[w->how.order.keys[k].lane];
	memcpy(rows, chunk->rows, sizeof rows);
	BF_TRY(drop_later_rows(w, s, chunk, keys, rows, err));
	bf_hash_rows(keys, w->how.n_partition_keys, BF_HASH_SEED, rows, chunk->n, hashes);
	op->count.partitioned_rows += bf_validity_count(rows, chunk->n);
	return bf_parts_write_hashed(s->parts, chunk->lanes, hashes, rows, chunk->n, err);
}

static BfStatus
prepare_sheet(const Window *w, State *s, BfError *err)
{
	BfArena *a = s->state.arena;
	const BfShape shape = w->op.inputs[0]->shape;
	const BfTapeShape of_tapes = {w->shape.spool, w->shape.spilled, shape.n_lanes, BF_BATCH_ROWS,
								  w->worker_bytes / 2};

	BF_TRY(bf_sheet_new(a, &w->how, shape, of_tapes, &s->sheet, err));
	BF_TRY(bfi_frames_new(s->sheet, &s->frames, err));
	BF_NEW(a, s->functions, w->how.n_calls, err);
	for (int32_t i = 0; i < w->how.n_calls; i++)
		BF_TRY(bfi_function_init(s->frames, &w->how.calls[i], &s->functions[i], err));
	BF_NEW(a, s->lanes, w->op.shape.n_lanes, err);
	BF_TRY(bf_tape_reader_init(a, w->how.n_kept, &s->rows, err));
	return bf_sheet_clear(s->sheet, err);
}

static BfStatus
take_sorted_chunk(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	State *s;

	BF_TRY(bf_operator_state(op, slot, &s, err));
	if (s->sheet == NULL)
		BF_TRY(prepare_sheet((Window *) op, s, err));
	return bf_sheet_add(s->sheet, chunk, err);
}

static BfStatus
start(BfOperator *op, BfError *err)
{
	Window *w = (Window *) op;
	BfOperator *input = op->inputs[0];

	BF_TRY(bf_operator_start(input, err));
	w->worker_bytes = bf_engine_worker_bytes(op->engine);
	w->n_writers = w->next_part = 0;
	w->shape = (BfPartsShape){op->engine->spool, &op->count.spilled_bytes, input->shape.kinds,
							  input->shape.n_lanes, .n_parts = 1};
	if (!w->how.sorted && w->how.n_partition_keys > 0)
		w->shape.n_parts = bf_parts_count_for(w->how.bytes_expected, w->worker_bytes / 2);
	BF_TRY(bf_drain(input, w->how.sorted || w->how.stable,
					w->how.sorted ? take_sorted_chunk : partition_chunk, op, err));
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
	{
		const State *s = (const State *) op->states[slot];

		if (s != NULL && s->firsts != NULL)
			bf_group_top_reset(s->firsts);
		if (s == NULL || s->parts == NULL)
			continue;
		BF_TRY(bf_parts_flush(s->parts, err));
		w->parts[w->n_writers++] = s->parts;
	}
	return BF_OK;
}

/* Tasks --------------------------------------------------------------------------------------- */

/* Sorted rows are in the sheet of slot 0, so their task works with that state. */
static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Window *w = (Window *) op;
	State *first = w->how.sorted ? (State *) op->states[0] : NULL;

	(void) demand;
	(void) err;
	while (task->rows == 0 && w->next_part < w->shape.n_parts)
	{
		task->number = w->next_part++;
		task->rows = !w->how.sorted
						 ? bf_parts_size(w->parts, w->n_writers, (int32_t) task->number).rows
					 : first != NULL ? first->sheet->rows->n_rows
									 : 0;
	}
	task->source = task->rows > 0 ? op : NULL;
	task->owner_only = w->needs_owner;
	task->data = first;
	return BF_OK;
}

static BfStatus
prepare_tasks(const Window *w, State *s, BfError *err)
{
	const BfSorting how = {w->how.order,	 w->op.inputs[0]->shape, w->shape.spool,
						   w->shape.spilled, w->worker_bytes,		 .limit = INT64_MAX};

	BF_TRY(bf_parts_reader_new(s->state.arena, &w->shape, &s->reader, err));
	BF_TRY(bf_sorter_new(s->state.arena, &how, &s->sorter, err));
	return prepare_sheet(w, s, err);
}

/* chunk->n = 0 at the end. */
static BfStatus
read_part(State *s, BfChunk *chunk, BfError *err)
{
	BF_TRY(bf_parts_read(s->reader, &chunk->lanes, &chunk->n, err));
	bf_chunk_set(chunk, chunk->lanes, chunk->n);
	return BF_OK;
}

/* Puts the rows into the sheet as they come, until a second partition of the window begins. */
static BfStatus
fill_unsorted(State *s, BfError *err)
{
	BfChunk chunk;

	BF_TRY(bf_sheet_clear(s->sheet, err));
	while (s->sheet->n_partitions <= 1)
	{
		BF_TRY(read_part(s, &chunk, err));
		if (chunk.n == 0)
			break;
		BF_TRY(bf_sheet_add(s->sheet, &chunk, err));
	}
	return BF_OK;
}

static BfStatus
fill_sorted(State *s, BfError *err)
{
	const BfChunk *chunk = &bf_empty_chunk;
	BfChunk rows;

	for (bf_parts_rewind(s->reader);;)
	{
		BF_TRY(read_part(s, &rows, err));
		if (rows.n == 0)
			break;
		BF_TRY(bf_sorter_add(s->sorter, &rows, err));
	}
	BF_TRY(bf_sheet_clear(s->sheet, err));
	while (chunk != NULL)
	{
		BF_TRY(bf_sorter_next(s->sorter, &chunk, err));
		if (chunk != NULL)
			BF_TRY(bf_sheet_add(s->sheet, chunk, err));
	}
	bf_sorter_reset(s->sorter);
	return BF_OK;
}

/* A large part often has only one partition of the window. Without an order, that needs no sort. */
static BfStatus
fill_sheet(const Window *w, State *s, const BfTask *task, BfError *err)
{
	const bool tries =
		w->how.order.n_keys == w->how.n_partition_keys && task->rows >= UNSORTED_ROWS_MIN;

	if (s->sorter == NULL)
		BF_TRY(prepare_tasks(w, s, err));
	bf_parts_seek(s->reader, w->parts, w->n_writers, (int32_t) task->number);
	if (tries)
		BF_TRY(fill_unsorted(s, err));
	return tries && s->sheet->n_partitions == 1 ? BF_OK : fill_sorted(s, err);
}

static BfStatus
begin_task(const Window *w, State *s, const BfTask *task, BfError *err)
{
	if (!w->how.sorted)
		BF_TRY(fill_sheet(w, s, task, err));
	bfi_frames_rewind(s->frames);
	for (int32_t i = 0; i < w->how.n_calls; i++)
		bfi_function_rewind(&s->functions[i]);
	return bf_sheet_finish(s->sheet, err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Window *w = (const Window *) op;
	State *s = task->data != NULL ? task->data : (State *) state;
	BfChunk *chunk = &s->rows.out.chunk;
	int32_t n_lanes = w->how.n_kept;

	if (task->position == 0)
		BF_TRY(begin_task(w, s, task, err));
	if (task->position == bf_tape_length(s->sheet->rows))
		return BF_OK;
	BF_TRY(bf_tape_read(&s->rows, w->shape.spool, bf_tape_block(s->sheet->rows, task->position++),
						err));
	memcpy(s->lanes, chunk->lanes, (size_t) n_lanes * sizeof *s->lanes);
	bfi_frames_advance(s->frames, chunk->n);
	for (BfiFunction *f = s->functions; f < s->functions + w->how.n_calls;
		 n_lanes += f++->n_results)
		BF_TRY(bfi_function_compute(f, s->lanes + n_lanes, err));
	chunk->lanes = s->lanes;
	*out = chunk;
	return BF_OK;
}

/* Whole partitions can be dropped. One may lose only some of its rows, so the filter stays here
 * too. */
static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	const BfWindowing *how = &((Window *) op)->how;

	for (int32_t k = 0; k < how->n_partition_keys && lane < how->n_kept && !filter->narrows; k++)
		if (how->order.keys[k].lane == lane)
		{
			bf_operator_push_filter(op->inputs[0], lane, filter);
			break;
		}
	return false;
}

BfStatus
bf_window_new(BfOperator *input, const BfWindowing *how, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), start, next_task, .next = next,
									  .push_filter = push_filter};
	BfLaneKind *kinds;
	int32_t n = how->n_kept;
	Window *w;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *w, &input, 1, &w, err));
	BF_TRY(bf_operator_shape(&w->op, n + how->n_calls * BF_CALL_LANES_MAX, &kinds, err));
	memcpy(kinds, input->shape.kinds, (size_t) n * sizeof *kinds);
	w->needs_owner = !how->sorted && bf_order_needs_owner(how->order);
	for (const BfCall *call = how->calls; call < how->calls + how->n_calls; call++)
	{
		n += bf_call_results(call, input->shape, kinds + n);
		w->needs_owner |= call->collation != NULL && call->collation->needs_owner;
	}
	w->op.shape.n_lanes = n;
	w->how = *how;
	*out = &w->op;
	return BF_OK;
}
