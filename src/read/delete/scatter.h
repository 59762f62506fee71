/*
 * read/delete/scatter.h: tells whether the rows that a statement deletes come in so poor an order
 * that they should be sorted.
 *
 * Rows lie in numbered blocks, and a run is a series of rows of one block. Rows in order need one
 * run for each block, however few they are. Threads mix them, but in long runs.
 */
#ifndef BF_READ_DELETE_SCATTER_H
#define BF_READ_DELETE_SCATTER_H

#include <stdbool.h>
#include <stdint.h>

/* Consecutive deletes in one block count as a short run if they are fewer than this. */
#define BF_SCATTER_RUN_ROWS 256
/*
 * Number of short runs (a few consecutive deletes in one block) above which a statement's deletes
 * may be sorted. Below it the statement keeps its order, by which it may avoid deadlocks.
 */
#define BF_SCATTER_RUNS_MIN 4096

/* Measures how scattered a statement's deleted rows are. Starts zeroed. */
typedef struct BfScatter
{
	int64_t block; /* block of the row that was added last */
	int64_t run_rows;
	int64_t n_short_runs;
	int64_t first_block;
	int64_t last_block;
} BfScatter;

static inline void
bf_scatter_add(BfScatter *s, int64_t block)
{
	if (s->run_rows == 0 || block < s->first_block)
		s->first_block = block;
	if (block > s->last_block)
		s->last_block = block;
	if (block != s->block)
	{
		s->n_short_runs += s->run_rows < BF_SCATTER_RUN_ROWS;
		s->run_rows = 0;
	}
	s->block = block;
	s->run_rows++;
}

static inline bool
bf_scatter_wants_sort(const BfScatter *s)
{
	return s->n_short_runs > BF_SCATTER_RUNS_MIN + (s->last_block - s->first_block);
}

#endif
