/*
 * engine/operator/append.c: see append.h.
 *
 * An input starts when its first task is wanted, and stops when its last has ended.
 */
#include "engine/operator/append.h"

#include "engine/pipeline/engine.h"

typedef struct Append
{
	BfOperator op;
	BfInputChoice *choice;
	/* The members of one run. */
	bool *pruned;
	int32_t *n_open; /* tasks, by input */
	int32_t current;
} Append;

static BfStatus
start(BfOperator *op, BfError *err)
{
	Append *a = (Append *) op;

	a->current = 0;
	BF_NEW(op->arena, a->pruned, op->n_inputs, err);
	BF_NEW(op->arena, a->n_open, op->n_inputs, err);
	return a->choice != NULL ? a->choice->prune(a->choice, a->pruned, err) : BF_OK;
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Append *a = (Append *) op;

	for (; a->current < op->n_inputs; a->current++)
	{
		BfTaskHints own = demand;

		own.idle = a->n_open[a->current] == 0;
		if (!a->pruned[a->current])
			BF_TRY(bf_operator_next_task(op->inputs[a->current], own, task, err));
		a->n_open[a->current] += task->source != NULL;
		if (task->source != NULL || task->later)
			break;
		if (own.idle)
			bf_operator_stop(op->inputs[a->current]);
	}
	return BF_OK;
}

static BfOperator *
input_of(const BfOperator *op, const BfTask *task)
{
	BfOperator *input = task->source;

	while (input->parent != op)
		input = input->parent;
	return input;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	return bf_operator_next(input_of(op, task), state->slot, task, out, err);
}

static void
end_task(BfOperator *op, BfTask *task)
{
	Append *a = (Append *) op;
	BfOperator *input = input_of(op, task);
	int32_t i = a->current < op->n_inputs ? a->current : op->n_inputs - 1;

	while (i >= 0 && op->inputs[i] != input)
		i--;
	if (i >= 0 && --a->n_open[i] == 0 && i < a->current)
		bf_operator_stop(input);
}

static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	for (int32_t i = 0; i < op->n_inputs; i++)
		bf_operator_push_filter(op->inputs[i], lane, filter);
	return true;
}

BfStatus
bf_append_new(BfEngine *e, BfOperator *const *inputs, int32_t n, BfShape shape,
			  BfInputChoice *choice, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {.start = start,
									  .next_task = next_task,
									  .next = next,
									  .end_task = end_task,
									  .push_filter = push_filter};
	Append *a;

	BF_TRY(bf_operator_new(e, &methods, sizeof *a, inputs, n, &a, err));
	a->op.shape = shape;
	a->choice = choice;
	*out = &a->op;
	return BF_OK;
}
