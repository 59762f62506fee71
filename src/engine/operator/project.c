/*
 * engine/operator/project.c: see project.h.
 */
#include "engine/operator/project.h"

#include "engine/pipeline/engine.h"
#include "engine/compute/columns.h"

typedef struct Project
{
	BfOperator op;
	const int32_t *kept;
	int32_t n_kept;
	BfEvaluation what;
} Project;

typedef struct State
{
	BfState state;
	BfEvaluator *evaluator; /* NULL: nothing is computed */
	const BfChunk *input;
	BfFetcher out;
} State;

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	const Project *p = (const Project *) op;
	State *s = (State *) state;

	if (p->what.has_condition || p->what.shape.n_lanes > 0)
		BF_TRY(bf_evaluator_new(state->arena, &p->what, &op->count, &s->evaluator, err));
	return bf_fetcher_init(state->arena, op->shape.n_lanes, &s->out, err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Project *p = (const Project *) op;
	State *s = (State *) state;
	BfChunk *chunk = &s->out.chunk;
	const int32_t rest = bf_evaluator_resume_row(s->evaluator);

	BF_TRY(bf_evaluator_check(s->evaluator, err));
	if (rest == 0)
		BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, &s->input, err));
	*out = s->input;
	if (*out == NULL || (*out)->n_selected == 0)
		return BF_OK;
	*chunk = **out;
	for (int32_t row = 0; row < rest; row++)
		bf_validity_set(chunk->rows, row, false);
	if (rest > 0)
		bf_chunk_recount(chunk);
	if (s->evaluator != NULL)
		BF_TRY(bf_evaluate(s->evaluator, chunk, s->out.lanes + p->n_kept, err));
	for (int32_t i = 0; i < p->n_kept; i++)
		s->out.lanes[i] = chunk->lanes[p->kept[i]];
	chunk->lanes = s->out.lanes;
	*out = chunk;
	return p->what.has_condition && bf_chunk_is_sparse(chunk)
			   ? bf_fetcher_compact(&s->out, op->shape.n_lanes, err)
			   : BF_OK;
}

static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	const Project *p = (const Project *) op;

	if (lane < p->n_kept)
		bf_operator_push_filter(op->inputs[0], p->kept[lane], filter);
	return lane < p->n_kept;
}

BfStatus
bf_project_new(BfOperator *input, const int32_t *kept, int32_t n_kept, const BfEvaluation *what,
			   BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), .begin = begin, .next = next,
									  .push_filter = push_filter};
	BfLaneKind *kinds;
	Project *p;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *p, &input, 1, &p, err));
	BF_TRY(bf_operator_shape(&p->op, n_kept + what->shape.n_lanes, &kinds, err));
	for (int32_t i = 0; i < p->op.shape.n_lanes; i++)
		kinds[i] = i < n_kept ? input->shape.kinds[kept[i]] : what->shape.kinds[i - n_kept];
	p->kept = kept;
	p->n_kept = n_kept;
	p->what = *what;
	*out = &p->op;
	return BF_OK;
}
