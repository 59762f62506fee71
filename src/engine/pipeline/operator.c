/*
 * engine/pipeline/operator.c: see operator.h.
 */
#include "engine/pipeline/operator.h"

#include "engine/pipeline/engine.h"

const BfChunk bf_empty_chunk = {0};

static void
stop_for_good(void *operator)
{
	BfOperator *op = operator;

	op->keeps = false;
	op->n_inputs = 0;
	bf_operator_stop(op);
}

BfStatus
bf_operator_new(BfEngine *e, const BfMethods *methods, size_t bytes, BfOperator *const *inputs,
				int32_t n_inputs, void *out, BfError *err)
{
	BfOperator *op;

	BF_TRY_PTR(e->arena, op, bf_arena_alloc(e->arena, bytes), err);
	memset(op, 0, bytes);
	op->methods = methods;
	op->engine = e;
	op->n_inputs = n_inputs;
	BF_NEW(e->arena, op->inputs, n_inputs, err);
	for (int32_t i = 0; i < n_inputs; i++)
	{
		op->inputs[i] = inputs[i];
		inputs[i]->parent = op;
		op->shape = inputs[0]->shape;
	}
	memcpy(out, &op, sizeof(void *));
	return bf_arena_on_cleanup(e->arena, stop_for_good, op) ? BF_OK
															: bf_arena_fail(e->arena, 0, err);
}

BfStatus
bf_operator_shape(BfOperator *op, int32_t n_lanes, BfLaneKind **kinds, BfError *err)
{
	BF_NEW(op->engine->arena, *kinds, n_lanes, err);
	op->shape = (BfShape){n_lanes, *kinds};
	return BF_OK;
}

static int64_t
clock_us(const BfEngine *e)
{
	return e->timed ? e->host->now_us(e->host) : 0;
}

BfStatus
bf_operator_start(BfOperator *op, BfError *err)
{
	BfStatus status;
	int64_t began;

	if (op->arena != NULL)
		return BF_OK;
	began = clock_us(op->engine);
	op->arena = bf_arena_new(op->engine->host, "operator", SIZE_MAX);
	if (op->arena == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for an operator");
	op->count.starts++;
	status = op->methods->start != NULL ? op->methods->start(op, err)
			 : op->n_inputs > 0			? bf_operator_start(op->inputs[0], err)
										: BF_OK;
	op->count.time_us += clock_us(op->engine) - began;
	return status;
}

BfStatus
bf_operator_next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	BF_TRY(bf_operator_start(op, err));
	*task = (BfTask){0};
	return op->methods->next_task != NULL ? op->methods->next_task(op, demand, task, err)
										  : bf_operator_next_task(op->inputs[0], demand, task, err);
}

BfStatus
bf_operator_state(BfOperator *op, int32_t slot, void *out, BfError *err)
{
	const size_t bytes = op->methods->state_bytes > 0 ? op->methods->state_bytes : sizeof(BfState);
	BfState *s = op->states[slot];

	if (s == NULL)
	{
		BfArena *a = bf_arena_new(op->engine->host, "operator", SIZE_MAX);

		s = a == NULL ? NULL : bf_arena_alloc(a, bytes + BF_FILTERS_MAX * sizeof *s->trials);
		if (s == NULL)
		{
			bf_arena_free(a);
			BF_FAIL(err, BF_ERR_NOMEM, "out of memory for an operator");
		}
		op->states[slot] = memset(s, 0, bytes + BF_FILTERS_MAX * sizeof *s->trials);
		s->arena = a;
		s->slot = slot;
		s->trials = (BfFilterSelectivity *) (void *) ((uint8_t *) s + bytes);
		if (op->methods->begin != NULL)
			BF_TRY(op->methods->begin(op, s, err));
	}
	memcpy(out, &s, sizeof(void *));
	return BF_OK;
}

/* Where a filter has also gone to the inputs, they may have made false rows, which must all fail.
 */
static const BfChunk *
filter_chunk(BfOperator *op, BfState *s, const BfChunk *chunk)
{
	s->filtered = *chunk;
	for (int32_t i = 0; i < op->n_filters; i++)
		if (op->methods->push_filter != NULL || bf_runtime_filter_is_due(&s->trials[i]))
			bf_runtime_filter_narrow(op->filters[i].filter, &chunk->lanes[op->filters[i].lane],
									 &s->trials[i], &s->filtered);
	op->count.filtered_rows += chunk->n_selected - s->filtered.n_selected;
	return &s->filtered;
}

BfStatus
bf_operator_next(BfOperator *op, int32_t slot, BfTask *task, const BfChunk **out, BfError *err)
{
	const int64_t began = clock_us(op->engine);
	BfState *s = op->states[slot];

	if (s == NULL)
		BF_TRY(bf_operator_state(op, slot, &s, err));
	*out = NULL;
	BF_TRY(op->methods->next(op, s, task, out, err));
	if (*out != NULL && op->n_filters > 0 && (*out)->n_selected > 0 &&
		op->methods->push_filter != bf_operator_keep_filter)
		*out = filter_chunk(op, s, *out);
	s->rows += *out != NULL ? (*out)->n_selected : 0;
	s->time_us += clock_us(op->engine) - began;
	return BF_OK;
}

void
bf_operator_drop_states(BfOperator *op)
{
	for (BfState **s = op->states; s < op->states + BF_SLOTS_MAX; s++)
		if (*s != NULL)
		{
			op->count.rows += (*s)->rows;
			op->count.time_us += (*s)->time_us;
			bf_arena_free((*s)->arena);
			*s = NULL;
		}
}

void
bf_operator_stop(BfOperator *op)
{
	op->n_filters = 0;
	if (op->keeps)
		return;
	if (op->arena != NULL && op->methods->stop != NULL)
		op->methods->stop(op);
	for (int32_t i = 0; i < op->n_inputs; i++)
		bf_operator_stop(op->inputs[i]);
	if (op->arena == NULL)
		return;
	bf_operator_drop_states(op);
	bf_arena_free(op->arena);
	op->arena = NULL;
}

bool
bf_operator_keep_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	if (op->n_filters < BF_FILTERS_MAX)
		op->filters[op->n_filters++] = (BfLaneFilter){lane, filter};
	return true;
}

void
bf_operator_push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	if (op->keeps || op->arena != NULL)
		return;
	if ((op->methods->push_filter == NULL || !op->methods->push_filter(op, lane, filter)) &&
		op->parent != filter->maker)
		(void) bf_operator_keep_filter(op, lane, filter);
}
