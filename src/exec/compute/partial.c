/*
 * exec/compute/partial.c: see partial.h.
 */
#include "exec/compute/partial.h"

static BfStatus
take(BfTaker *taker, const BfBatch *b, int64_t reader, BfError *err)
{
	BfPartial *p = (BfPartial *) (void *) taker;
	BfFeed *f = p->feed;

	if (b->n_unseen > 0 || bf_aggregate_full(p->aggregate) || !bf_feed_batch(f, b, reader))
		return BF_ERR_VALUE;
	BF_TRY(bf_program_narrow(f->program, p->condition, f->rows, err));
	BF_TRY(p->probe == NULL
			   ? bf_aggregate_add(p->aggregate, f->rows, f->n, err)
			   : bf_probe_run(p->probe, f->rows, f->n, bf_aggregate_visit, p->aggregate, err));
	p->rows_taken += bf_batch_n(b);
	p->rows_passed += bf_validity_count(f->rows, f->n);
	BF_ASSERT(p->rows_passed <= p->rows_taken);
	return BF_OK;
}

BfStatus
bf_partial_new(BfArena *a, BfAggregation what, int32_t condition, const BfFeedRule *inputs,
			   int32_t n_inputs, BfPartial **out, BfError *err)
{
	BfPartial *p;

	BF_NEW(a, p, 1, err);
	p->taker.take = take;
	p->arena = a;
	p->condition = condition;
	BF_TRY(bf_program_copy(a, what.program, &what.program, err));
	BF_TRY_PTR(a, what.keys,
			   bf_arena_memdup(a, what.keys, (size_t) what.n_keys * sizeof *what.keys), err);
	BF_TRY_PTR(a, what.folds,
			   bf_arena_memdup(a, what.folds, (size_t) what.n_folds * sizeof *what.folds), err);
	BF_TRY(bf_feed_new(a, what.program, inputs, n_inputs, &p->feed, err));
	*out = p;
	return bf_aggregate_new(a, &what, &p->aggregate, err);
}

BfStatus
bf_partial_join(BfPartial *p, const BfJoin *joins, int32_t n_joins, BfError *err)
{
	return bf_probe_new(p->arena, p->feed->program, joins, n_joins, &p->probe, err);
}
