/*
 * engine/operator/limit.c: see limit.h. It reads its input as a stream, in one task of the owner.
 */
#include "engine/operator/limit.h"

#include "engine/pipeline/driver.h"

typedef struct Limit
{
	BfOperator op;
	BfRowRange *range;
	/* The members of one run. */
	int64_t to_skip;
	int64_t to_give;
	bool has_given_task;
	BfStream *stream;
	BfChunk chunk;
} Limit;

static BfStatus
start(BfOperator *op, BfError *err)
{
	Limit *l = (Limit *) op;

	l->has_given_task = false;
	BF_TRY(l->range->read(l->range, &l->to_skip, &l->to_give, err));
	return l->to_give == 0 ? BF_OK : bf_stream_open(op->inputs[0], false, &l->stream, err);
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	(void) demand;
	(void) err;
	if (!((Limit *) op)->has_given_task)
		*task = (BfTask){op, .owner_only = true};
	((Limit *) op)->has_given_task = true;
	return BF_OK;
}

/* Keeps the rows that count from number `first` on, and at most so many. */
static void
keep_rows(BfChunk *c, int64_t first, int64_t n)
{
	int64_t seen = 0;

	if (first == 0 && n >= c->n_selected)
		return;
	for (int32_t row = -1; (row = bf_bits_next(c->rows, c->n, row + 1)) >= 0; seen++)
		bf_validity_set(c->rows, row, seen >= first && seen - first < n);
	bf_chunk_recount(c);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	Limit *l = (Limit *) op;
	int32_t n;

	(void) state;
	(void) task;
	if (l->to_give > 0)
		BF_TRY(bf_stream_next(l->stream, out, err));
	if (*out == NULL)
	{
		bf_stream_close(&l->stream);
		return BF_OK;
	}
	l->chunk = **out;
	n = l->chunk.n_selected;
	if (l->to_skip >= n)
		l->chunk.n_selected = 0;
	else
		keep_rows(&l->chunk, l->to_skip, l->to_give);
	l->to_skip -= l->to_skip < n ? l->to_skip : n;
	l->to_give -= l->chunk.n_selected;
	*out = &l->chunk;
	return BF_OK;
}

static void
stop(BfOperator *op)
{
	bf_stream_close(&((Limit *) op)->stream);
}

BfStatus
bf_limit_new(BfOperator *input, BfRowRange *range, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {
		.start = start, .next_task = next_task, .next = next, .stop = stop};
	Limit *l;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *l, &input, 1, &l, err));
	l->range = range;
	*out = &l->op;
	return BF_OK;
}
