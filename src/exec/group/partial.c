/*
 * exec/group/partial.c: see partial.h.
 */
#include "exec/group/partial.h"

static BfStatus
take(BfTaker *taker, const BfBatch *b, int64_t reader, BfError *err)
{
	BfPartial *p = (BfPartial *) (void *) taker;
	BfFeed *f = p->feed;

	if (b->n_unseen > 0 || bf_collector_full(p->collector) || !bf_feed_batch(f, b, reader))
		return BF_ERR_VALUE;
	BF_TRY(bf_program_narrow(f->program, p->condition, f->rows, err));
	BF_TRY(p->probe == NULL
			   ? bf_collector_visit(p->collector, f->rows, f->n, false, err)
			   : bf_probe_run(p->probe, f->rows, f->n, bf_collector_visit, p->collector, err));
	p->rows_taken += bf_batch_n(b);
	p->rows_passed += bf_validity_count(f->rows, f->n);
	BF_ASSERT(p->rows_passed <= p->rows_taken);
	return BF_OK;
}

BfStatus
bf_partial_new(BfArena *a, BfCollecting how, int32_t condition, const BfFeedRule *inputs,
			   int32_t n_inputs, BfPartial **out, BfError *err)
{
	BfPartial *p;

	BF_NEW(a, p, 1, err);
	p->taker.take = take;
	p->arena = a;
	p->condition = condition;
	BF_TRY(bf_program_copy(a, how.what.program, &how.what.program, err));
	BF_TRY_PTR(a, how.what.keys,
			   bf_arena_memdup(a, how.what.keys, (size_t) how.what.n_keys * sizeof *how.what.keys),
			   err);
	BF_TRY_PTR(
		a, how.what.folds,
		bf_arena_memdup(a, how.what.folds, (size_t) how.what.n_folds * sizeof *how.what.folds),
		err);
	BF_TRY(bf_feed_new(a, how.what.program, inputs, n_inputs, &p->feed, err));
	*out = p;
	return bf_collector_new(a, &how, &p->collector, err);
}

BfStatus
bf_partial_join(BfPartial *p, const BfJoin *joins, int32_t n_joins, BfError *err)
{
	return bf_probe_new(p->arena, p->feed->program, joins, n_joins, &p->probe, err);
}
