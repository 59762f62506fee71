/*
 * engine/compute/states.h: the partial aggregate states of a batch of groups, as lanes.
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
	/*
	 * The running result; may be NULL without values, and is 0 for a count. BF_FOLD_PICK uses only
	 * this part.
	 */
	BF_STATE_RESULT,
	/*
	 * The part of an INT sum beyond 64 bits, in units of 2^64; for a variance, the sum of squared
	 * deviations as a double's bits.
	 */
	BF_STATE_EXTRA,
	BF_STATE_MISSED, /* number of the group's rows that the accumulator has skipped */
	BF_STATE_PARTS
} BfStatePart;

typedef struct BfStates
{
	int32_t n_keys;
	int32_t n; /* number of states in the batch; 0 at the end */
	uint64_t rows[BF_VALIDITY_WORDS];
	const BfLane *lanes; /* the keys, the row counts and the accumulators' parts; borrowed */
} BfStates;

/* One accumulator's state for one group, as bf_states_result decodes it. */
typedef struct BfFolded
{
	bf_i128 sum; /* the full 128-bit result of a sum of INTs */
	union
	{
		int64_t i;
		double f;
	};
	double deviations; /* sum of squared deviations, for a variance */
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

/*
 * Reads the state of accumulator `fold` in one row. Returns the number of accumulated values; if
 * that is 0, *out is undefined.
 */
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
