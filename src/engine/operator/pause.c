/*
 * engine/operator/pause.c: see pause.h.
 *
 * One task can have any number of rows, so tasks are suspended between two chunks. To that end the
 * operator gives tasks of its own, each of which stands for one of the input's. A suspended task
 * has its place in the input's states of one slot. It goes on in that slot, and no other task of
 * the input begins until it has ended.
 */
#include "engine/operator/pause.h"

#include "engine/pipeline/engine.h"
#include "engine/spill/tape.h"

#define TASK_ROWS 32768
/* Rows that are put back are read once, so they leave most of the budget to tables. */
#define BUDGET_SHARES 16
#define NO_SLOT (-1)
/* The number of a task that stands for one of the input. */
#define OF_INPUT (-1)

typedef enum Phase
{
	PHASE_FREE,
	PHASE_OPEN,
	PHASE_SUSPENDED
} Phase;

/* A task of the input. */
typedef struct Inner
{
	BfTask task;
	int32_t slot; /* NO_SLOT: it has not begun */
	bool is_continued;
	bool is_done;
	Phase phase; /* only the owner reads and writes it */
} Inner;

typedef struct Pause
{
	BfOperator op;
	/* The members of one run. */
	atomic_bool paused;
	bool resumed;
	bool exhausted;				 /* the input has no further task */
	BfTape *tapes[BF_SLOTS_MAX]; /* in the memory of the states; NULL: nothing was put back */
	int32_t slot;				 /* whose rows are given next, from this block on */
	int64_t block;
	int32_t n_continued; /* open tasks that run in the slot of the first drain */
	Inner inner[BF_SLOTS_MAX];
} Pause;

typedef struct State
{
	BfState state;
	BfTapeReader reader;
} State;

static BfStatus
start(BfOperator *op, BfError *err)
{
	Pause *p = (Pause *) op;

	p->paused = false;
	p->resumed = p->exhausted = false;
	memset(p->tapes, 0, sizeof p->tapes);
	p->slot = 0;
	p->block = 0;
	p->n_continued = 0;
	return bf_operator_start(op->inputs[0], err);
}

/* Tasks --------------------------------------------------------------------------------------- */

/* A task reads the blocks from its position up to its number. */
static void
cut_task(Pause *p, BfTask *task)
{
	for (; p->slot < BF_SLOTS_MAX; p->slot++, p->block = 0)
	{
		BfTape *tape = p->tapes[p->slot];

		if (tape == NULL || p->block == bf_tape_length(tape))
			continue;
		*task = (BfTask){&p->op, .position = p->block, .data = tape};
		while (p->block < bf_tape_length(tape) && task->rows < TASK_ROWS)
			task->rows += bf_tape_block(tape, p->block++)->n;
		task->number = p->block;
		return;
	}
}

static Inner *
find_inner(Pause *p, Phase phase, bool must_have_begun)
{
	for (Inner *i = p->inner; i < p->inner + BF_SLOTS_MAX; i++)
		if (i->phase == phase && (!must_have_begun || i->slot != NO_SLOT))
			return i;
	return NULL;
}

/* Sets *out to NULL if there is none, or if it has to wait. */
static BfStatus
next_inner(Pause *p, BfTaskHints demand, Inner **out, bool *later, BfError *err)
{
	BfTask task;

	*out = find_inner(p, PHASE_SUSPENDED, true);
	if (*out != NULL)
	{
		(*out)->is_continued = true;
		p->n_continued++;
		return BF_OK;
	}
	*later = p->n_continued > 0;
	if (*later || (*out = find_inner(p, PHASE_SUSPENDED, false)) != NULL || p->exhausted)
		return BF_OK;
	BF_TRY(bf_operator_next_task(p->op.inputs[0], demand, &task, err));
	*later = task.later;
	p->exhausted = task.source == NULL && !task.later;
	if (task.source == NULL)
		return BF_OK;
	*out = find_inner(p, PHASE_FREE, false);
	BF_NEVER(err, *out == NULL);
	**out = (Inner){task, .slot = NO_SLOT};
	return BF_OK;
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Pause *p = (Pause *) op;
	Inner *i;

	if (p->resumed)
		cut_task(p, task);
	if (task->source != NULL || (p->paused && !p->resumed))
		return BF_OK;
	BF_TRY(next_inner(p, demand, &i, &task->later, err));
	if (i == NULL)
		return BF_OK;
	i->phase = PHASE_OPEN;
	*task = (BfTask){op, .owner_only = i->task.owner_only, .rows = i->task.rows, .number = OF_INPUT,
					 .data = i};
	return BF_OK;
}

/* Does for the input's task what the driver does for others. */
static void
end_inner(Pause *p, Inner *i)
{
	BfCounters *count = &i->task.source->count;

	count->threads = p->op.count.threads > count->threads ? p->op.count.threads : count->threads;
	for (BfOperator *op = i->task.source; op != &p->op; op = op->parent)
		if (op->methods->end_task != NULL)
			op->methods->end_task(op, &i->task);
	p->n_continued -= i->is_continued;
	i->phase = PHASE_FREE;
}

static void
end_task(BfOperator *op, BfTask *task)
{
	Pause *p = (Pause *) op;
	Inner *i = task->data;

	if (task->number != OF_INPUT)
		return;
	if (p->paused && !p->resumed && !i->is_done)
		i->phase = PHASE_SUSPENDED;
	else
		end_inner(p, i);
}

static void
stop(BfOperator *op)
{
	Pause *p = (Pause *) op;

	for (Inner *i = p->inner; i < p->inner + BF_SLOTS_MAX; i++)
	{
		/* Freeing the engine ends no task, and leaves the operator no inputs. */
		if (i->phase == PHASE_SUSPENDED && op->n_inputs > 0)
			end_inner(p, i);
		i->phase = PHASE_FREE;
	}
}

/* Chunks -------------------------------------------------------------------------------------- */

static BfStatus
next_of_input(Pause *p, Inner *i, int32_t slot, const BfChunk **out, BfError *err)
{
	if (p->paused && !p->resumed)
		return BF_OK;
	i->slot = i->is_continued ? i->slot : slot;
	BF_TRY(bf_operator_next(p->op.inputs[0], i->slot, &i->task, out, err));
	i->is_done = *out == NULL;
	return BF_OK;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	BfTapeReader *reader = &((State *) state)->reader;

	if (task->number == OF_INPUT)
		return next_of_input((Pause *) op, task->data, state->slot, out, err);
	if (task->position == task->number)
		return BF_OK;
	if (reader->buffer == NULL)
		BF_TRY(bf_tape_reader_init(state->arena, op->shape.n_lanes, reader, err));
	*out = &reader->out.chunk;
	return bf_tape_read(reader, op->engine->spool, bf_tape_block(task->data, task->position++),
						err);
}

static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	bf_operator_push_filter(op->inputs[0], lane, filter);
	return true;
}

BfStatus
bf_pause_put_back(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	Pause *p = (Pause *) op;
	const BfTapeShape shape = {op->engine->spool, &op->count.spilled_bytes, op->shape.n_lanes,
							   BF_BATCH_ROWS, 0};
	BfState *s;

	BF_ASSERT(op->arena != NULL && !p->resumed);
	/* The owner looks at `keeps` only when no task is running. */
	if (!atomic_exchange(&p->paused, true))
		op->keeps = true;
	BF_TRY(bf_operator_state(op, slot, &s, err));
	if (p->tapes[slot] == NULL)
	{
		BF_TRY(bf_tape_new(s->arena, shape, &p->tapes[slot], err));
		bf_spool_writer_limit(p->tapes[slot]->writer, shape.spool->bytes_max / BUDGET_SHARES);
	}
	return bf_tape_write(p->tapes[slot], chunk, err);
}

BfStatus
bf_pause_resume(BfOperator *op, BfError *err)
{
	Pause *p = (Pause *) op;

	op->keeps = false;
	p->resumed = true;
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
		if (p->tapes[slot] != NULL)
			BF_TRY(bf_tape_flush(p->tapes[slot], err));
	return BF_OK;
}

BfStatus
bf_pause_new(BfOperator *input, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State),
									  start,
									  next_task,
									  .next = next,
									  .end_task = end_task,
									  .stop = stop,
									  .push_filter = push_filter};

	return bf_operator_new(input->engine, &methods, sizeof(Pause), &input, 1, out, err);
}
