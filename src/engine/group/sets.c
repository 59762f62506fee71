/*
 * engine/group/sets.c: see sets.h.
 */
#include "engine/group/sets.h"

struct BfRollUp
{
	const BfValueSet *set;
	BfLane *lanes;
	int64_t members[BF_BATCH_ROWS];
};

BfStatus
bf_set_aggregation(BfArena *a, const BfAggregation *whole, const BfValueSet *set,
				   BfAggregation *out, BfError *err)
{
	*out = *whole;
	out->n_keys += set->n_values;
	out->n_folds = set->of_mode;
	BF_NEW(a, out->keys, out->n_keys, err);
	for (int32_t k = 0; k < out->n_keys; k++)
		out->keys[k] = k < whole->n_keys ? whole->keys[k] : set->values[k - whole->n_keys];
	BF_NEW(a, out->folds, 1, err);
	*out->folds = (BfFold){.kind = BF_FOLD_COUNT, .value = BF_EXPR_NONE, .condition = BF_EXPR_NONE};
	return BF_OK;
}

bool
bf_sets_suffice(const BfAggregation *whole, const BfValueSet *sets, int32_t n)
{
	int32_t n_folds = 0;

	for (int32_t i = 0; i < n; i++)
		n_folds += 1 + sets[i].of_mode;
	return n > 0 && n_folds == whole->n_folds;
}

/* Results that change nothing when they are merged. */
static BfLane
neutral(const BfAggregation *whole, int32_t fold)
{
	const BfLaneKind kind = bf_aggregation_kind(whole, bf_states_lanes(whole->n_keys, fold));
	const bool adds =
		whole->folds[fold].kind == BF_FOLD_COUNT || whole->folds[fold].kind == BF_FOLD_SUM;

	return adds && kind == BF_LANE_INT ? *bf_lane_zeros() : bf_lane_nulls(kind);
}

void
bf_states_init_empty(const BfAggregation *what, BfLane *lanes)
{
	for (int32_t i = 0; i < bf_states_lanes(what->n_keys, what->n_folds); i++)
		lanes[i] =
			i < what->n_keys ? bf_lane_nulls(bf_aggregation_kind(what, i)) : *bf_lane_zeros();
	for (int32_t fold = 0; fold < what->n_folds; fold++)
		lanes[bf_states_lanes(what->n_keys, fold)] = neutral(what, fold);
}

BfStatus
bf_roll_up_new(BfArena *a, const BfAggregation *whole, const BfValueSet *set, BfRollUp **out,
			   BfError *err)
{
	const int32_t n_lanes = bf_states_lanes(whole->n_keys, whole->n_folds);
	BfRollUp *r;

	BF_NEW(a, r, 1, err);
	r->set = set;
	BF_NEW(a, r->lanes, n_lanes, err);
	bf_states_init_empty(whole, r->lanes);
	*out = r;
	return BF_OK;
}

BfStates
bf_roll_up(BfRollUp *r, const BfStates *of_set)
{
	const int32_t n_keys = of_set->n_keys - r->set->n_values;
	const BfLane *values = r->set->n_values > 1 ? bf_lane_zeros() : &of_set->lanes[n_keys];
	BfLane *result = &r->lanes[bf_states_lanes(n_keys, r->set->fold)];
	BfStates s = *of_set;

	s.n_keys = n_keys;
	s.lanes = r->lanes;
	for (int32_t k = 0; k < n_keys; k++)
		r->lanes[k] = of_set->lanes[k];
	if (r->set->of_mode)
	{
		*result = of_set->lanes[of_set->n_keys];
		result->valid = values->valid;
		result[BF_STATE_PARTS] = *values;
	}
	else if (n_keys == 0)
	{
		/* One state stands for the batch. */
		r->members[0] = values->valid == NULL ? s.n : bf_validity_count(values->valid, s.n);
		*result = (BfLane){BF_LANE_INT, .data.ints = r->members, .high = BF_BATCH_ROWS};
		bf_bits_first(s.rows, s.n = 1, BF_VALIDITY_WORDS);
	}
	else if (values->valid == NULL)
		*result = *bf_lane_ones();
	else
	{
		for (int32_t i = 0; i < s.n; i++)
			r->members[i] = bf_valid(values->valid, i);
		*result = (BfLane){BF_LANE_INT, .data.ints = r->members, .high = 1};
	}
	return s;
}
