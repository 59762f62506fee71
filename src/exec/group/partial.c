/*
 * exec/group/partial.c: see partial.h.
 */
#include "exec/group/partial.h"

static bool
is_full(const BfPartial *p)
{
	return p->collector != NULL ? bf_collector_full(p->collector)
								: bf_spool_needs_file(p->spooler->how->shape.spool);
}

static BfStatus
join(BfPartial *p, const uint64_t *rows, int32_t n, BfError *err)
{
	return p->collector != NULL
			   ? bf_probe_run(p->probe, rows, n, bf_collector_visit, p->collector, err)
			   : bf_probe_run(p->probe, rows, n, bf_spooler_visit, p->spooler, err);
}

BfStatus
bf_partial_take_lanes(BfPartial *p, const BfLane *inputs, int32_t n, BfError *err)
{
	uint64_t rows[BF_VALIDITY_WORDS];

	if (is_full(p))
		return BF_ERR_VALUE;
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	bf_program_begin(p->feed->program, inputs, n);
	return join(p, rows, n, err);
}

static BfStatus
take(BfTaker *taker, const BfBatch *b, int64_t reader, BfError *err)
{
	BfPartial *p = (BfPartial *) (void *) taker;
	BfFeed *f = p->feed;

	if (b->n_unseen > 0 || is_full(p) || !bf_feed_batch(f, b, reader))
		return BF_ERR_VALUE;
	BF_TRY(bf_program_narrow(f->program, p->condition, f->rows, err));
	BF_TRY(join(p, f->rows, f->n, err));
	p->rows_taken += bf_batch_n(b);
	p->rows_passed += bf_validity_count(f->rows, f->n);
	BF_ASSERT(p->rows_passed <= p->rows_taken);
	return BF_OK;
}

static BfStatus
make_partial(BfArena *a, const BfPartialInput *in, BfPartial **out, BfError *err)
{
	BfProgram *program;
	BfPartial *p;

	BF_NEW(a, p, 1, err);
	p->taker.take = take;
	p->arena = a;
	p->condition = in->condition;
	BF_TRY(bf_program_copy(a, in->program, &program, err));
	BF_TRY(bf_feed_new(a, program, in->rules, in->n_rules, &p->feed, err));
	*out = p;
	return bf_probe_new(a, program, in->joins, in->n_joins, &p->probe, err);
}

BfStatus
bf_partial_collecting(BfArena *a, const BfPartialInput *in, BfCollecting how, BfPartial **out,
					  BfError *err)
{
	BfAggregation *what = &how.what;

	BF_TRY(make_partial(a, in, out, err));
	what->program = (*out)->feed->program;
	BF_TRY_PTR(a, what->keys,
			   bf_arena_memdup(a, what->keys, (size_t) what->n_keys * sizeof *what->keys), err);
	BF_TRY_PTR(a, what->folds,
			   bf_arena_memdup(a, what->folds, (size_t) what->n_folds * sizeof *what->folds), err);
	return bf_collector_new(a, &how, &(*out)->collector, err);
}

BfStatus
bf_partial_spooling(BfArena *a, const BfPartialInput *in, BfSpoolers *side, BfPartial **out,
					BfError *err)
{
	BF_TRY(make_partial(a, in, out, err));
	return bf_spoolers_add_new(side, (*out)->feed->program, &(*out)->spooler, err);
}
