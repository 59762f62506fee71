/*
 * engine/sort/sorter.h: one worker's sort of any number of rows.
 *
 * Rows are sorted in memory. When that is full they become a run in the spool, and the runs are
 * merged at the end. With a limit, only the best rows so far are kept, and worse ones are dropped
 * as they come.
 */
#ifndef BF_ENGINE_SORT_SORTER_H
#define BF_ENGINE_SORT_SORTER_H

#include "engine/sort/merge.h"

/* The order and the limit of a sort. All pointers are borrowed. */
typedef struct BfSorting
{
	BfOrder order;
	BfShape shape;
	BfSpool *spool;
	_Atomic int64_t *spilled;
	size_t bytes_max;
	int64_t limit;	  /* number of leading rows that must be output; INT64_MAX for all */
	bool with_ties;	  /* true to also output the rows that tie with the last row within the limit */
	bool keeps_heads; /* true if runs get `heads`, as long as those are small */
} BfSorting;

typedef struct BfSorter BfSorter;

extern BfStatus
bf_sorter_new(BfArena *a, const BfSorting *how, BfSorter **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sorter_add(BfSorter *s, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
/* Takes over the rows and the memory budget of another sorter, which must not be freed. */
extern BfStatus bf_sorter_absorb(BfSorter *s, BfSorter *from, BfError *err) BF_MUST_CHECK;
/*
 * Makes runs of all rows, so few that one merge can take those of `n_sorters` such sorters. Sets
 * *out to the merge of its own runs. The sorter then takes and gives no rows.
 */
extern BfStatus
bf_sorter_make_runs(BfSorter *s, int32_t n_sorters, BfMerging *out, BfError *err) BF_MUST_CHECK;

/*
 * Returns the next chunk of sorted rows, or NULL at the end. All rows must have been added. If a
 * collation needs the main thread, only that thread may call this.
 */
extern BfStatus bf_sorter_next(BfSorter *s, const BfChunk **out, BfError *err) BF_MUST_CHECK;
/* Removes all rows, but keeps the memory. It does not reset a limit's bound. */
extern void bf_sorter_reset(BfSorter *s);

/*
 * Sets *worst to the worst INT of the first key that can still be among the limit's rows. Returns
 * false if there is no such bound.
 */
extern bool bf_sorter_bound(const BfSorter *s, int64_t *worst);

/* Returns the number of rows that the sorter holds. */
extern int64_t bf_sorter_rows(const BfSorter *s);

#endif
