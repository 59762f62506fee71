/*
 * engine/pipeline/runtime_filter.h: filters with which sources drop early the rows that an operator
 * above them would drop.
 *
 * A hash join knows the keys of its table, and a top-N sort the worst value that is still good
 * enough. Both hand that down to the sources (bf_operator_push_filter). A filter may let any row
 * pass, since its maker tests all rows again.
 */
#ifndef BF_ENGINE_PIPELINE_RUNTIME_FILTER_H
#define BF_ENGINE_PIPELINE_RUNTIME_FILTER_H

#include <stdatomic.h>

#include "engine/compute/chunk.h"
#include "engine/compute/hash.h"
#include "engine/compute/key_set.h"

/* Most runtime filters that one operator applies; further filters are ignored. */
#define BF_FILTERS_MAX 16

/* The values strictly between two others. */
typedef struct BfFilterGap
{
	int64_t after;
	int64_t before;
} BfFilterGap;

typedef struct BfRuntimeFilter
{
	const struct BfOperator *maker;
	/* The range of INT values that pass. A top-N sort tightens one bound while threads read it. */
	_Atomic int64_t low;
	_Atomic int64_t high;
	atomic_bool nulls_pass;
	bool narrows;	 /* true for a top-N sort's filter, whose range shrinks as rows arrive */
	bool descending; /* true if the top-N sort raises `low`; else it lowers `high` */
	/* Only a join's filter uses the following members. */
	const int64_t *values; /* the list of the join's keys, if they are few; else NULL */
	int32_t n_values;
	const BfFilterGap *gaps; /* values between a range join's intervals, which do not pass */
	int32_t n_gaps;
	BfIntKeySet set;	 /* bitmap of the join's INT keys; without bits, only the range is tested */
	BfHashFilter hashes; /* Bloom filter of the join's keys, for a BYTES column */
} BfRuntimeFilter;

typedef struct BfLaneFilter
{
	int32_t lane;
	const BfRuntimeFilter *filter;
} BfLaneFilter;

/*
 * A filter's selectivity as one worker sees it. A filter that drops few rows is skipped for `rest`
 * chunks.
 */
typedef struct BfFilterSelectivity
{
	int32_t rest;
	int32_t passed; /* rows that passed in the last chunk, per 1024 */
} BfFilterSelectivity;

/* True if the filter should be applied to the next chunk. Counts down the chunks to skip. */
static inline bool
bf_runtime_filter_is_due(BfFilterSelectivity *t)
{
	return t->rest-- <= 0;
}

/* Returns a hash of a join's filter. Filters with equal hashes let the same values pass. */
extern uint64_t bf_runtime_filter_digest(const BfRuntimeFilter *f, uint64_t seed);
/*
 * Deselects the chunk's rows whose value in `lane` fails the filter, and updates n_selected. The
 * lane need not be one of the chunk's.
 */
extern void bf_runtime_filter_narrow(const BfRuntimeFilter *f, const BfLane *lane,
									 BfFilterSelectivity *trial, BfChunk *chunk);

#endif
