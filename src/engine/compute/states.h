/*
 * engine/compute/states.h: the states of a batch of groups, as lanes.
 *
 * This is the one form in which groups leave an aggregate: to be merged into another, written to
 * partitions, pruned, or made rows. The lanes are, in this order:
 *
 *   for each key    its values
 *   once            the number of the group's rows; 0 if there are no folds
 *   for each fold   the three lanes of BfStatePart
 */
#ifndef BF_ENGINE_COMPUTE_STATES_H
#define BF_ENGINE_COMPUTE_STATES_H

#include "engine/compute/lane.h"

typedef enum BfStatePart
{
	BF_STATE_RESULT, /* may be NULL if no value was folded; 0 for a count; all that a pick has */
	BF_STATE_EXTRA,	 /* a sum of INT: times 2^64; a spread: the bits of the squared deviations */
	BF_STATE_MISSED, /* the group's rows that the fold has left out */
	BF_STATE_PARTS
} BfStatePart;

typedef struct BfStates
{
	int32_t n_keys;
	int32_t n; /* 0: there are no more */
	uint64_t rows[BF_VALIDITY_WORDS];
	const BfLane *lanes; /* borrowed */
} BfStates;

typedef struct BfFolded
{
	bf_i128 sum; /* of INT */
	union
	{
		int64_t i;
		double f;
	};
	double deviations; /* of a spread: the sum of their squares */
} BfFolded;

static inline int32_t
bf_states_lanes(int32_t n_keys, int32_t n_folds)
{
	return n_keys + 1 + BF_STATE_PARTS * n_folds;
}

static inline const BfLane *
bf_states_part(const BfStates *s, int32_t fold, BfStatePart part)
{
	return &s->lanes[bf_states_lanes(s->n_keys, fold) + (int32_t) part];
}

/* Returns how many values were folded; of none, *out means nothing. */
static inline int64_t
bf_states_result(const BfStates *s, int32_t row, int32_t fold, BfFolded *out)
{
	const int64_t extra = bf_states_part(s, fold, BF_STATE_EXTRA)->data.ints[row];

	memcpy(&out->i, bf_states_part(s, fold, BF_STATE_RESULT)->data.ints + row, sizeof out->i);
	memcpy(&out->deviations, &extra, sizeof extra);
	out->sum = extra * ((bf_i128) 1 << 64) + out->i;
	return s->lanes[s->n_keys].data.ints[row] -
		   bf_states_part(s, fold, BF_STATE_MISSED)->data.ints[row];
}

#endif
