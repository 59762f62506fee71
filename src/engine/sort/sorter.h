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
	int64_t limit;	/* at least so many of the first rows are given; INT64_MAX: all */
	bool with_ties; /* and all rows that tie with the last of those */
} BfSorting;

typedef struct BfSorter BfSorter;

extern BfStatus
bf_sorter_new(BfArena *a, const BfSorting *how, BfSorter **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sorter_add(BfSorter *s, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
/* Takes over the rows and the memory budget of another sorter, which must not be freed. */
extern BfStatus bf_sorter_absorb(BfSorter *s, BfSorter *from, BfError *err) BF_MUST_CHECK;
/* Gives the sorted rows, once all have been added. *out = NULL at the end. See bf_merge_new for the
 * thread. */
extern BfStatus bf_sorter_next(BfSorter *s, const BfChunk **out, BfError *err) BF_MUST_CHECK;
/* Forgets the rows, but keeps the memory. */
extern void bf_sorter_reset(BfSorter *s);

/* Sets *worst to the worst INT of the first key that can still be among the limit's rows. Returns
 * false if any can. */
extern bool bf_sorter_bound(const BfSorter *s, int64_t *worst);

/* The number of rows that the sorter holds. */
extern int64_t bf_sorter_rows(const BfSorter *s);

#endif
