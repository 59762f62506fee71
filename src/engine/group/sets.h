/*
 * engine/group/sets.h: the distinct values of an expression in each group.
 *
 * A set is an aggregation with the value as further keys. Each of its complete groups becomes a
 * state of the group that it belongs to, which has no rows and changes only the set's own folds:
 *
 *   count(DISTINCT)   a sum, to which the state adds 1
 *   mode              a descending pick of how often the value came, and one of the value
 *
 * Rows must leave those folds alone, so their expressions are 0 and NULL.
 */
#ifndef BF_ENGINE_GROUP_SETS_H
#define BF_ENGINE_GROUP_SETS_H

#include "engine/compute/aggregate.h"

typedef struct BfValueSet
{
	const int32_t *values; /* borrowed; numbers of expressions */
	int32_t n_values;	   /* several make a row, which is never NULL */
	int32_t fold;		   /* the first of its own */
	bool of_mode;
} BfValueSet;

typedef struct BfRollUp BfRollUp;

extern BfStatus bf_set_aggregation(BfArena *a, const BfAggregation *whole, const BfValueSet *set,
								   BfAggregation *out, BfError *err) BF_MUST_CHECK;
/* Do all folds belong to the sets? */
extern bool bf_sets_suffice(const BfAggregation *whole, const BfValueSet *sets, int32_t n);

/* Sets the lanes of states that have NULL keys and no rows. */
extern void bf_states_of_nothing(const BfAggregation *what, BfLane *lanes);

/* Each thread needs its own roll-up. The set is borrowed. */
extern BfStatus bf_roll_up_new(BfArena *a, const BfAggregation *whole, const BfValueSet *set,
							   BfRollUp **out, BfError *err) BF_MUST_CHECK;
/* The result borrows from the set's groups, and stays until the next call. */
extern BfStates bf_roll_up(BfRollUp *r, const BfStates *of_set);

#endif
