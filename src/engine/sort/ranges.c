/*
 * engine/sort/ranges.c: see ranges.h.
 */
#include "engine/sort/ranges.h"

#include "base/minmax.h"
#include "base/sort.h"

struct BfRunRanges
{
	BfMerging all;
	BfColumns *heads;		/* those of all runs, one run after the other */
	uint32_t *first_heads;	/* by run, its first row in `heads`; and behind them their end */
	const uint32_t *sorted; /* rows of `heads`, by rank */
	uint32_t *ranks;		/* by row of `heads` */
};

static BfStatus
gather_heads(BfArena *a, BfRunRanges *r, BfError *err)
{
	BfColumnsWriter *writer;
	BfFetcher rows;

	BF_TRY(bf_columns_new(a, r->all.shape, &r->heads, err));
	BF_TRY(bf_columns_writer_new(a, r->all.shape.n_lanes, &writer, err));
	BF_TRY(bf_fetcher_init(a, r->all.shape.n_lanes, &rows, err));
	BF_NEW(a, r->first_heads, r->all.n_runs + 1, err);
	for (int32_t i = 0; i < r->all.n_runs; i++)
	{
		const BfColumns *own = r->all.runs[i].heads;

		r->first_heads[i] = r->heads->n;
		for (uint32_t first = 1; first < own->n; first += BF_BATCH_ROWS)
		{
			BF_TRY(bf_columns_fetch(own, NULL, first,
									(int32_t) BF_MIN(own->n - first, BF_BATCH_ROWS), &rows, err));
			BF_TRY(bf_columns_append(r->heads, writer, &rows.chunk, err));
		}
	}
	r->first_heads[r->all.n_runs] = r->heads->n;
	return BF_OK;
}

/* The sort is stable, so heads that tie stay in the order of their runs and blocks. */
BfStatus
bf_run_ranges_new(BfArena *a, const BfMerging *all, BfRunRanges **out, BfError *err)
{
	BfOrderer *orderer;
	BfRunRanges *r;

	BF_NEW(a, r, 1, err);
	r->all = *all;
	BF_TRY(gather_heads(a, r, err));
	BF_TRY(bf_orderer_new(a, all->order, &orderer, err));
	BF_TRY(bf_orderer_sort(orderer, r->heads, &r->sorted, err));
	BF_NEW(a, r->ranks, r->heads->n, err);
	for (uint32_t rank = 0; rank < r->heads->n - 1; rank++)
		r->ranks[r->sorted[rank]] = rank;
	*out = r;
	return BF_OK;
}

int64_t
bf_run_ranges_length(const BfRunRanges *r)
{
	return r->heads->n - 1;
}

static int64_t
count_heads_before(const BfRunRanges *r, int32_t run, int64_t rank)
{
	const uint32_t *ranks = r->ranks + r->first_heads[run];
	int64_t n;

	BF_SEARCH(int64_t, n, r->first_heads[run + 1] - r->first_heads[run], i, ranks[i] < rank);
	return n;
}

/* The first and the last range have no edge at their outer end. */
static BfStatus
edge_at(BfArena *a, const BfRunRanges *r, int64_t rank, BfMergeEdge *out, BfError *err)
{
	BfFetcher head;

	if (rank == 0 || rank == bf_run_ranges_length(r))
		return BF_OK;
	BF_TRY(bf_fetcher_init(a, r->all.shape.n_lanes, &head, err));
	BF_TRY(bf_columns_fetch(r->heads, &r->sorted[rank], 0, 1, &head, err));
	out->keys = head.lanes;
	BF_SEARCH(int32_t, out->run, r->all.n_runs, i, r->first_heads[i + 1] <= r->sorted[rank]);
	return BF_OK;
}

/* In each run, an edge lies in the last block whose head precedes it. */
BfStatus
bf_run_ranges_merge(BfArena *a, const BfRunRanges *r, int64_t first, int64_t end, BfMerge **out,
					BfError *err)
{
	BfMerging how = r->all;
	BfRun *runs;

	BF_NEW(a, runs, how.n_runs, err);
	for (int32_t i = 0; i < how.n_runs; i++)
	{
		const int64_t before = count_heads_before(r, i, first);

		runs[i] = how.runs[i];
		runs[i].end = runs[i].first + count_heads_before(r, i, end);
		runs[i].first += BF_MAX(before - 1, 0);
		runs[i].begins_earlier = before > 0;
	}
	how.runs = runs;
	BF_TRY(edge_at(a, r, first, &how.from, err));
	BF_TRY(edge_at(a, r, end, &how.to, err));
	return bf_merge_new(a, &how, out, err);
}
