/*
 * engine/operator/expand.c: see expand.h.
 */
#include "engine/operator/expand.h"

#include "engine/compute/columns.h"
#include "engine/pipeline/engine.h"

typedef struct Expand
{
	BfOperator op;
	BfExpanding how;
} Expand;

typedef struct State
{
	BfState state;
	const BfChunk *input;
	int32_t set; /* that comes next; 0: the next chunk's first */
	BfFetcher out;
	int64_t numbers[BF_BATCH_ROWS];
} State;

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	return bf_fetcher_init(state->arena, op->shape.n_lanes, &((State *) state)->out, err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const BfExpanding *how = &((Expand *) op)->how;
	State *s = (State *) state;
	BfLane *lanes = s->out.lanes;

	if (s->set == 0)
		BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, &s->input, err));
	*out = s->input;
	if (*out == NULL || (*out)->n_selected == 0)
		return BF_OK;
	for (int32_t k = 0; k < how->n_keys; k++)
		lanes[k] = (how->sets[s->set] >> k & 1) != 0 ? s->input->lanes[how->keys[k]]
													 : bf_lane_nulls(op->shape.kinds[k]);
	for (int32_t i = 0; i < s->input->n; i++)
		s->numbers[i] = s->set;
	lanes[how->n_keys] =
		(BfLane){BF_LANE_INT, .data.ints = s->numbers, .low = s->set, .high = s->set};
	for (int32_t i = how->n_keys + 1; i < op->shape.n_lanes; i++)
		lanes[i] = s->input->lanes[i - how->n_keys - 1 + how->first_kept];
	s->out.chunk = *s->input;
	s->out.chunk.lanes = lanes;
	s->set = (s->set + 1) % how->n_sets;
	*out = &s->out.chunk;
	return BF_OK;
}

BfStatus
bf_expand_new(BfOperator *input, BfExpanding how, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), .begin = begin, .next = next};
	const BfShape from = input->shape;
	BfLaneKind *kinds;
	Expand *x;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *x, &input, 1, &x, err));
	BF_TRY(bf_operator_shape(&x->op, how.n_keys + 1 + from.n_lanes - how.first_kept, &kinds, err));
	for (int32_t i = 0; i < x->op.shape.n_lanes; i++)
		kinds[i] = i < how.n_keys	 ? from.kinds[how.keys[i]]
				   : i == how.n_keys ? BF_LANE_INT
									 : from.kinds[i - how.n_keys - 1 + how.first_kept];
	x->how = how;
	*out = &x->op;
	return BF_OK;
}
