/*
 * engine/operator/evaluator.c: see evaluator.h.
 */
#include "engine/operator/evaluator.h"

#include "base/owner.h"

/* With so many bytes of the host's results, a chunk ends early. */
#define RESULT_BYTES_MAX ((size_t) 16 << 20)

struct BfEvaluator
{
	const BfEvaluation *what;
	BfCounters *count;
	BfArena *arena;
	BfProgram *program;
	/* Memory for the rows that the host computes; NULL before the first. */
	BfArena *bytes;
	BfLaneRoom *rooms;
	BfCell *cells;
	BfChunk *chunk;
	uint64_t doubts[BF_VALIDITY_WORDS];
	int32_t rest; /* the first row that is left for another chunk; 0: none */
	bool failed;
	BfError error;
};

BfStatus
bf_evaluator_new(BfArena *a, const BfEvaluation *what, BfCounters *count, BfEvaluator **out,
				 BfError *err)
{
	BfEvaluator *v;

	BF_NEW(a, v, 1, err);
	v->what = what;
	v->count = count;
	v->arena = a;
	*out = v;
	if (what->program == NULL)
		return BF_OK;
	BF_TRY(bf_program_copy(a, what->program, &v->program, err));
	bf_program_tolerate(v->program);
	return BF_OK;
}

BfStatus
bf_evaluator_check(const BfEvaluator *v, BfError *err)
{
	if (v == NULL || !v->failed)
		return BF_OK;
	*err = v->error;
	return BF_ERR_VALUE;
}

bool
bf_evaluator_take_error(BfEvaluator *v, BfError *err)
{
	const bool has_failed = bf_evaluator_check(v, err) != BF_OK;

	v->failed = false;
	return has_failed;
}

static BfStatus
store_results(BfEvaluator *v, int32_t row, BfError *err)
{
	const BfShape shape = v->what->shape;

	for (int32_t i = 0; i < shape.n_lanes; i++)
	{
		BfView *text = &v->cells[i].v.view;

		if (shape.kinds[i] == BF_LANE_BYTES && !v->cells[i].is_null)
			BF_TRY_PTR(v->bytes, text->ptr, bf_arena_memdup(v->bytes, text->ptr, text->len), err);
		bf_lane_put(&v->rooms[i], shape.kinds[i], row, v->cells[i]);
	}
	return BF_OK;
}

static void
end_chunk_at(BfChunk *chunk, int32_t row)
{
	for (; row < chunk->n; row++)
		bf_validity_set(chunk->rows, row, false);
}

int32_t
bf_evaluator_resume_row(const BfEvaluator *v)
{
	return v == NULL ? 0 : v->rest;
}

static BfStatus
ask_host(void *evaluator, BfError *err)
{
	BfEvaluator *v = evaluator;
	BfChunk *chunk = v->chunk;
	BfFallback *fallback = v->what->fallback;

	for (int32_t row = -1; (row = bf_bits_next(v->doubts, chunk->n, row + 1)) >= 0;)
	{
		bool passes = false;
		const BfStatus status = fallback->row(fallback, chunk->lanes, row, &passes, v->cells, err);

		v->failed = status == BF_ERR_VALUE;
		if (v->failed)
		{
			v->error = *err;
			end_chunk_at(chunk, row);
			return BF_OK;
		}
		BF_TRY(status);
		bf_validity_set(chunk->rows, row, passes);
		if (passes)
			BF_TRY(store_results(v, row, err));
		if (bf_arena_bytes(v->bytes) > RESULT_BYTES_MAX)
		{
			v->rest = bf_bits_next(chunk->rows, chunk->n, row + 1) < 0 ? 0 : row + 1;
			end_chunk_at(chunk, row + 1);
			return BF_OK;
		}
	}
	return BF_OK;
}

/* The results are copied to rooms, where those of the doubtful rows replace them. */
static BfStatus
settle_doubts(BfEvaluator *v, BfChunk *chunk, BfLane *results, BfError *err)
{
	const BfShape shape = v->what->shape;

	if (v->bytes == NULL)
	{
		BF_NEW(v->arena, v->rooms, shape.n_lanes, err);
		BF_NEW(v->arena, v->cells, shape.n_lanes, err);
		for (int32_t i = 0; i < shape.n_lanes; i++)
			BF_TRY(bf_lane_room(v->arena, shape.kinds[i], &v->rooms[i], err));
		BF_TRY(bf_arena_child(v->arena, "results of rows", SIZE_MAX, &v->bytes, err));
	}
	bf_arena_reset(v->bytes);
	for (int32_t i = 0; i < shape.n_lanes; i++)
		bf_lane_copy(&results[i], chunk->n, &v->rooms[i]);
	v->chunk = chunk;
	v->count->fallback_rows += bf_validity_count(v->doubts, chunk->n);
	BF_TRY(bf_owner_call(ask_host, v, err));
	for (int32_t i = 0; i < shape.n_lanes; i++)
		results[i] = bf_bits_next(v->rooms[i].valid, chunk->n, 0) < 0
						 ? bf_lane_nulls(shape.kinds[i])
						 : bf_lane_close(&v->rooms[i], shape.kinds[i], chunk->n);
	return BF_OK;
}

static BfStatus
run_program(BfEvaluator *v, BfChunk *chunk, BfLane *results, BfError *err)
{
	const BfEvaluation *what = v->what;
	const BfLane *lane;

	bf_program_begin(v->program, chunk->lanes, chunk->n);
	if (what->has_condition)
		BF_TRY(bf_program_narrow(v->program, what->condition, chunk->rows, err));
	for (int32_t i = 0; i < what->shape.n_lanes; i++)
		BF_TRY(bf_program_compute(v->program, what->results[i], chunk->rows, &lane, err));
	/* A result may be a part of a later one, which has had it computed again. */
	for (int32_t i = 0; i < what->shape.n_lanes; i++)
	{
		BF_TRY(bf_program_compute(v->program, what->results[i], chunk->rows, &lane, err));
		results[i] = *lane;
	}
	return BF_OK;
}

BfStatus
bf_evaluate(BfEvaluator *v, BfChunk *chunk, BfLane *results, BfError *err)
{
	const BfEvaluation *what = v->what;
	const int32_t before = chunk->n_selected;

	v->rest = 0;
	if (v->program != NULL)
		BF_TRY(run_program(v, chunk, results, err));
	for (int32_t i = 0; v->program == NULL && i < what->shape.n_lanes; i++)
		results[i] = bf_lane_nulls(what->shape.kinds[i]);
	memcpy(v->doubts, v->program != NULL ? bf_program_doubts(v->program) : chunk->rows,
		   (size_t) bf_lane_words(chunk->n) * sizeof *v->doubts);
	if (bf_bits_next(v->doubts, chunk->n, 0) >= 0)
		BF_TRY(settle_doubts(v, chunk, results, err));
	bf_chunk_recount(chunk);
	if (before != chunk->n_selected && v->rest == 0)
		v->count->rejected_rows += before - chunk->n_selected;
	return BF_OK;
}
