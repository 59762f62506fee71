/*
 * engine/operator/materialize.c: see materialize.h.
 */
#include "engine/operator/materialize.h"

#include "engine/pipeline/driver.h"
#include "engine/spill/block.h"
#include "engine/spill/tape.h"

#define TASK_ROWS 32768

typedef struct Materialize
{
	BfOperator op;
	bool in_order;
	bool complete;
	BfStream *stream; /* NULL unless the rows are being computed as they are read */
} Materialize;

typedef struct Writer
{
	BfState state;
	BfTape *tape;
} Writer;

typedef struct Reader
{
	BfOperator op;
	Materialize *from;
	const int32_t *lanes;
	/* Where its next task starts. */
	int32_t slot;
	int64_t block;
} Reader;

typedef struct ReaderState
{
	BfState state;
	BfTapeReader reader;
	int64_t numbers[BF_BATCH_ROWS];
} ReaderState;

/* Writing ------------------------------------------------------------------------------------- */

static BfStatus
start_writing(BfOperator *op, BfError *err)
{
	(void) err;
	((Materialize *) op)->complete = false;
	return BF_OK;
}

static BfStatus
begin_writer(BfOperator *op, BfState *state, BfError *err)
{
	const BfTapeShape shape = {op->engine->spool, &op->count.spilled_bytes, op->shape.n_lanes,
							   BF_BATCH_ROWS, 0};

	return bf_tape_new(state->arena, shape, &((Writer *) state)->tape, err);
}

static BfStatus
write_chunk(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	Writer *w;

	BF_TRY(bf_operator_state(op, slot, &w, err));
	w->state.rows += chunk->n_selected;
	return bf_tape_write(w->tape, chunk, err);
}

static BfTape *
tape_of(const Materialize *m, int32_t slot)
{
	return m->op.states[slot] == NULL ? NULL : ((Writer *) m->op.states[slot])->tape;
}

static BfStatus
write_all(Materialize *m, BfError *err)
{
	BF_TRY(bf_drain(m->op.inputs[0], m->in_order, write_chunk, &m->op, err));
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
		if (tape_of(m, slot) != NULL)
			BF_TRY(bf_tape_flush(tape_of(m, slot), err));
	m->complete = true;
	return BF_OK;
}

static BfStatus
write_more(Materialize *m, BfError *err)
{
	const BfChunk *chunk;

	BF_TRY(bf_stream_next(m->stream, &chunk, err));
	m->complete = chunk == NULL;
	if (m->complete)
	{
		bf_stream_close(&m->stream);
		return BF_OK;
	}
	BF_TRY(write_chunk(&m->op, 0, chunk, err));
	return bf_spool_flush(tape_of(m, 0)->writer, err);
}

static void
stop_writing(BfOperator *op)
{
	bf_stream_close(&((Materialize *) op)->stream);
}

BfStatus
bf_materialize_new(BfOperator *input, bool in_order, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(Writer), start_writing, .begin = begin_writer,
									  .stop = stop_writing};
	Materialize *m;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *m, &input, 1, &m, err));
	m->op.keeps = true;
	m->in_order = in_order;
	*out = &m->op;
	return BF_OK;
}

/* Reading ------------------------------------------------------------------------------------- */

static BfStatus
start_reading(BfOperator *op, BfError *err)
{
	Reader *r = (Reader *) op;

	r->slot = 0;
	r->block = 0;
	return bf_operator_start(&r->from->op, err);
}

/* A task reads the blocks from its position up to its number. */
static void
cut_task(Reader *r, BfTask *task)
{
	for (; r->slot < BF_SLOTS_MAX; r->slot++, r->block = 0)
	{
		BfTape *tape = tape_of(r->from, r->slot);

		if (tape == NULL || r->block == bf_tape_length(tape))
			continue;
		*task = (BfTask){&r->op, .position = r->block, .data = tape};
		while (r->block < bf_tape_length(tape) && task->rows < TASK_ROWS)
			task->rows += bf_tape_block(tape, r->block++)->n;
		task->number = r->block;
		return;
	}
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Reader *r = (Reader *) op;
	Materialize *m = r->from;

	if (r->slot == BF_SLOTS_MAX)
		return BF_OK;
	if (!m->complete && m->stream == NULL)
		BF_TRY(demand.whole ? write_all(m, err)
							: bf_stream_open(m->op.inputs[0], false, &m->stream, err));
	while (!m->complete && demand.whole)
		BF_TRY(write_more(m, err));
	if (m->complete)
		cut_task(r, task);
	else
	{
		*task = (BfTask){op, .owner_only = true};
		r->slot = BF_SLOTS_MAX;
	}
	return BF_OK;
}

static BfStatus
begin_reader(BfOperator *op, BfState *state, BfError *err)
{
	return bf_tape_reader_init(state->arena, op->shape.n_lanes, &((ReaderState *) state)->reader,
							   err);
}

static BfLane
numbers_of(const BfTapeBlock *block, int64_t *numbers)
{
	for (int32_t i = 0; i < block->n; i++)
		numbers[i] = block->first + i;
	return (BfLane){BF_LANE_INT, .data.ints = numbers, .low = block->first,
					.high = block->first + block->n};
}

/* A task without a tape follows the rows as they are computed. */
static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Reader *r = (const Reader *) op;
	BfTapeReader *reader = &((ReaderState *) state)->reader;
	const BfTape *tape = task->data;
	const BfTapeBlock *block;
	const uint8_t *bytes;

	if (tape == NULL)
	{
		tape = tape_of(r->from, 0);
		if (!r->from->complete && (tape == NULL || task->position == bf_tape_length(tape)))
			BF_TRY(write_more(r->from, err));
		tape = tape_of(r->from, 0);
		task->number = tape == NULL ? 0 : bf_tape_length(tape);
	}
	if (tape == NULL || task->position == task->number)
		return BF_OK;
	block = bf_tape_block(tape, task->position++);
	BF_TRY(bf_tape_load(op->engine->spool, block, reader->buffer, &bytes, err));
	for (int32_t i = 0; i < op->shape.n_lanes; i++)
		if (r->lanes[i] == BF_MATERIALIZED_NUMBER)
			reader->out.lanes[i] = numbers_of(block, ((ReaderState *) state)->numbers);
		else
			BF_TRY(bf_block_lane(state->arena, bytes, r->lanes[i], block->n, &reader->out.rooms[i],
								 &reader->out.lanes[i], err));
	bf_chunk_set(&reader->out.chunk, reader->out.lanes, block->n);
	*out = &reader->out.chunk;
	return BF_OK;
}

BfStatus
bf_materialized_reader_new(BfOperator *materialize, const int32_t *lanes, int32_t n,
						   BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(ReaderState), start_reading, next_task, begin_reader,
									  .next = next};
	BfLaneKind *kinds;
	Reader *r;

	BF_TRY(bf_operator_new(materialize->engine, &methods, sizeof *r, NULL, 0, &r, err));
	BF_TRY(bf_operator_shape(&r->op, n, &kinds, err));
	for (int32_t i = 0; i < n; i++)
		kinds[i] =
			lanes[i] == BF_MATERIALIZED_NUMBER ? BF_LANE_INT : materialize->shape.kinds[lanes[i]];
	r->from = (Materialize *) materialize;
	r->lanes = lanes;
	*out = &r->op;
	return BF_OK;
}
