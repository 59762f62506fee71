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
	const int32_t *values; /* the expressions whose distinct values are collected; borrowed */
	int32_t n_values;	   /* number of `values`; several form a row value, which is never NULL */
	/* The first accumulator of the main aggregation that these values feed. */
	int32_t fold;
	bool of_mode;
} BfValueSet;

typedef struct BfRollUp BfRollUp;

/*
 * Describes the aggregation that finds the distinct values of a count(DISTINCT) or mode in each
 * group of `whole`.
 */
extern BfStatus bf_set_aggregation(BfArena *a, const BfAggregation *whole, const BfValueSet *set,
								   BfAggregation *out, BfError *err) BF_MUST_CHECK;
/*
 * True if all aggregates are count(DISTINCT) or mode, so that only their tables of distinct values
 * need the rows.
 */
extern bool bf_sets_suffice(const BfAggregation *whole, const BfValueSet *sets, int32_t n);

/* Fills `lanes` with the partial states of empty groups, whose keys are NULL. */
extern void bf_states_init_empty(const BfAggregation *what, BfLane *lanes);

/*
 * Creates a roll-up, which turns the distinct values of a count(DISTINCT) or mode into partial
 * states of the aggregation `whole`. Each thread needs its own roll-up. The set is borrowed.
 */
extern BfStatus bf_roll_up_new(BfArena *a, const BfAggregation *whole, const BfValueSet *set,
							   BfRollUp **out, BfError *err) BF_MUST_CHECK;
/*
 * Converts a batch of distinct (group, value) pairs to partial states of the main aggregation. The
 * result borrows from `of_set`, and is valid until the next call.
 */
extern BfStates bf_roll_up(BfRollUp *r, const BfStates *of_set);

#endif
