/*
 * engine/pipeline/runtime_filter.h: what an operator knows of the rows that it will drop.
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

/* The most filters of one operator, which ignores further ones. */
#define BF_FILTERS_MAX 16

typedef struct BfRuntimeFilter
{
	const struct BfOperator *maker;
	/* Values of an INT lane outside these fail. A top-N sort narrows one while threads read it. */
	_Atomic int64_t low;
	_Atomic int64_t high;
	atomic_bool nulls_pass;
	bool narrows;	 /* it is of a top-N sort */
	bool descending; /* then: `low` rises */
	/* The members of a join's filter. */
	const int64_t *values; /* all keys, if they are few; else NULL */
	int32_t n_values;
	BfIntKeySet set;	 /* without bits, the range is all that is known */
	BfHashFilter hashes; /* of a BYTES lane */
} BfRuntimeFilter;

typedef struct BfLaneFilter
{
	int32_t lane;
	const BfRuntimeFilter *filter;
} BfLaneFilter;

/* One worker's experience with a filter. One that drops few rows rests for some chunks. */
typedef struct BfFilterTrial
{
	int32_t rest;
	int32_t passed; /* of 1024 rows, in the last chunk */
} BfFilterTrial;

static inline bool
bf_filter_trial_is_due(BfFilterTrial *t)
{
	return t->rest-- <= 0;
}

/* Equal for two filters of joins only if they let the same values pass. */
extern uint64_t bf_runtime_filter_digest(const BfRuntimeFilter *f, uint64_t seed);
/* Clears rows of the chunk, and counts it anew. The lane need not be one of the chunk's. */
extern void bf_runtime_filter_narrow(const BfRuntimeFilter *f, const BfLane *lane,
									 BfFilterTrial *trial, BfChunk *chunk);

#endif
