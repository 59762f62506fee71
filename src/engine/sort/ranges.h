/*
 * engine/sort/ranges.h: divides the merge of sorted runs into ranges that threads merge apart.
 *
 * The first rows of all blocks, the heads, are sorted. A range reaches from one head to a later
 * one. Rows that tie are in the order of their runs, so even equal keys can be divided.
 *
 *   run 0   [a b d] [g h k] [m n p]        heads  a c f g l m
 *   run 1   [c e e] [f i j] [l o q]        the range from g to m:  g h i j k l
 */
#ifndef BF_ENGINE_SORT_RANGES_H
#define BF_ENGINE_SORT_RANGES_H

#include "engine/sort/merge.h"

/* The sorted heads of some runs. Any number of threads may use them. */
typedef struct BfRunRanges BfRunRanges;

/* Sorts the heads of the runs, which are borrowed and must all have `heads`. */
extern BfStatus
bf_run_ranges_new(BfArena *a, const BfMerging *all, BfRunRanges **out, BfError *err) BF_MUST_CHECK;

/* Returns the number of heads. */
extern int64_t bf_run_ranges_length(const BfRunRanges *r);

/* Creates the merge of the rows from the head with the rank `first` up to that with rank `end`. */
extern BfStatus bf_run_ranges_merge(BfArena *a, const BfRunRanges *r, int64_t first, int64_t end,
									BfMerge **out, BfError *err) BF_MUST_CHECK;

#endif
