/*
 * engine/group/group.c: puts a grouping together from stages; see group.h.
 *
 * Grouping sets first group by all keys, and then expand and merge those groups. Where groups
 * cannot be merged, the rows themselves are expanded.
 */
#include "engine/group/group.h"

#include "engine/group/internal.h"
#include "engine/operator/expand.h"
#include "engine/pipeline/engine.h"

static BfStatus
shape_of_results(BfArena *a, const BfGrouping *how, BfShape input, BfShape *out, BfError *err)
{
	BfLaneKind *kinds;
	int32_t n = 0;

	BF_NEW(a, kinds, how->n_keys + 1 + how->n_calls * BF_CALL_LANES_MAX, err);
	for (; n < how->n_keys; n++)
		kinds[n] = input.kinds[how->keys[n]];
	if (how->n_sets > 0)
		kinds[n++] = BF_LANE_INT;
	for (int32_t i = 0; i < how->n_calls; i++)
		n += bf_call_results(&how->calls[i], input, kinds + n);
	*out = (BfShape){n, kinds};
	return BF_OK;
}

/* The last stage has the set's number as a further key. It gets a program of expanded rows even if
 * it takes states, since the program tells the kinds of its lanes. */
static BfStatus
prepare_last_stage(BfArena *a, const BfGrouping *how, BfShape input, int32_t **first_lanes,
				   BfiStaging *out, BfError *err)
{
	BfGrouping wider = *how;
	BfLaneKind *kinds;

	wider.n_keys++;
	BF_NEW(a, *first_lanes, wider.n_keys, err);
	BF_NEW(a, kinds, wider.n_keys + input.n_lanes, err);
	for (int32_t i = 0; i < wider.n_keys; i++)
	{
		(*first_lanes)[i] = i;
		kinds[i] = i < how->n_keys ? input.kinds[how->keys[i]] : BF_LANE_INT;
	}
	for (int32_t i = 0; i < input.n_lanes; i++)
		kinds[wider.n_keys + i] = input.kinds[i];
	wider.keys = *first_lanes;
	*out = (BfiStaging){.in_order = how->in_order, .n_sets = how->n_sets, .sets = how->sets};
	return bfi_accumulators_init(a, &wider, (BfShape){wider.n_keys + input.n_lanes, kinds},
								 wider.n_keys, &out->accumulators, err);
}

BfStatus
bf_group_new(BfOperator *input, const BfGrouping *how, BfOperator **out, BfError *err)
{
	BfArena *a = input->engine->arena;
	BfiStaging first = {.in_order = how->in_order, .unseen = how->unseen};
	BfExpanding expanding = {how->keys, how->n_keys, how->sets, how->n_sets, 0};
	int32_t *first_lanes;
	BfiStaging last;
	BfShape shape;

	BF_TRY(shape_of_results(a, how, input->shape, &shape, err));
	BF_TRY(bfi_accumulators_init(a, how, input->shape, 0, &first.accumulators, err));
	if (first.accumulators.n_sets == 0 && !first.accumulators.has_percentiles)
		first.cache = how->cache;
	if (how->n_sets == 0)
	{
		first.limit = how->limit;
		return bfi_stage_new(input, &first, shape, out, err);
	}
	BF_TRY(prepare_last_stage(a, how, input->shape, &first_lanes, &last, err));
	last.takes_states = first.gives_states = how->n_keys > 0 && !how->in_order &&
											 first.accumulators.n_sets == 0 &&
											 !first.accumulators.has_percentiles;
	if (last.takes_states)
	{
		BF_TRY(bfi_stage_new(input, &first, shape, &input, err));
		expanding.keys = first_lanes;
		expanding.first_kept = how->n_keys;
	}
	BF_TRY(bf_expand_new(input, expanding, &input, err));
	return bfi_stage_new(input, &last, shape, out, err);
}
