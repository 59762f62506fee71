/*
 * engine/group/results.c: the results of the calls, from the states of complete groups.
 */
#include "engine/compute/columns.h"
#include "engine/compute/numeric.h"
#include "engine/group/internal.h"

struct BfiResults
{
	const BfiAccumulators *accumulators;
	BfFetcher out;
	BfArena *bytes;
	const BfStates *states;
	int32_t n; /* lanes so far */
};

BfStatus
bfi_results_new(BfArena *a, const BfiAccumulators *accumulators, int32_t n_lanes, BfiResults **out,
				BfError *err)
{
	BF_NEW(a, *out, 1, err);
	(*out)->accumulators = accumulators;
	BF_TRY(bf_arena_child(a, "long sums", SIZE_MAX, &(*out)->bytes, err));
	return bf_fetcher_init(a, n_lanes, &(*out)->out, err);
}

static bool
is_zero(const BfLane *l)
{
	return l->low == 0 && l->high == 0;
}

static BfStatus
add_count(BfiResults *r, int32_t fold, BfError *err)
{
	const BfStates *s = r->states;
	const BfLane *missed = bf_states_part(s, fold, BF_STATE_MISSED);
	const BfLane *rows = &s->lanes[s->n_keys];
	BfLaneRoom *room = &r->out.rooms[r->n];

	r->out.lanes[r->n++] = *rows;
	if (is_zero(missed))
		return BF_OK;
	BF_TRY(bf_lane_need_room(r->out.arena, BF_LANE_INT, room, err));
	for (int32_t i = 0; i < s->n; i++)
		((int64_t *) room->data)[i] = rows->data.ints[i] - missed->data.ints[i];
	r->out.lanes[r->n - 1] = (BfLane){BF_LANE_INT, .data.raw = room->data, .high = rows->high};
	return BF_OK;
}

static void
add_as_it_is(BfiResults *r, int32_t fold)
{
	r->out.lanes[r->n++] = *bf_states_part(r->states, fold, BF_STATE_RESULT);
}

/* NULL where the fold has had no value. */
static void
add_value(BfiResults *r, int32_t fold)
{
	const BfStates *s = r->states;
	const BfLane *missed = bf_states_part(s, fold, BF_STATE_MISSED);
	const BfLane *rows = &s->lanes[s->n_keys];
	uint64_t *valid = r->out.rooms[r->n].valid;
	BfLane *l = &r->out.lanes[r->n];

	add_as_it_is(r, fold);
	if (l->kind == BF_LANE_BYTES || rows->low > missed->high)
		return;
	memset(valid, 0, sizeof r->out.rooms->valid);
	for (int32_t i = 0; i < s->n; i++)
		valid[i / 64] |= (uint64_t) (rows->data.ints[i] > missed->data.ints[i]) << i % 64;
	l->valid = valid;
}

static void
add_deviations(BfiResults *r, int32_t fold)
{
	r->out.lanes[r->n++] = (BfLane){
		BF_LANE_FLOAT, .data.raw = bf_states_part(r->states, fold, BF_STATE_EXTRA)->data.raw};
}

static BfStatus
add_sum_of_ints(BfiResults *r, const BfCall *call, const int32_t *folds, BfError *err)
{
	const BfStates *s = r->states;
	const BfLane none = bf_lane_nulls(BF_LANE_BYTES);
	const BfLane *rest = folds[1] < 0 ? &none : bf_states_part(s, folds[1], BF_STATE_RESULT);
	BfLaneRoom *rooms = &r->out.rooms[r->n];
	BfLane *lanes = &r->out.lanes[r->n];

	add_value(r, folds[0]);
	r->out.lanes[r->n++] = none;
	if (bf_lane_is_absent(rest) && is_zero(bf_states_part(s, folds[0], BF_STATE_EXTRA)) &&
		!bf_numeric_overflows(lanes->low) && !bf_numeric_overflows(lanes->high))
		return BF_OK;
	for (int k = 0; k < 2; k++)
		BF_TRY(bf_lane_need_room(r->out.arena, lanes[k].kind, &rooms[k], err));
	for (int32_t i = 0; i < s->n; i++)
	{
		const BfCell more = bf_lane_cell(rest, i);
		BfCell cells[2];
		BfFolded folded;
		const bool any = bf_states_result(s, i, folds[0], &folded) > 0;

		BF_TRY(bf_call_split_sum(r->bytes, call->scale, folded.sum,
								 more.is_null ? NULL : &more.v.view, cells, err));
		cells[0].is_null = !any;
		for (int k = 0; k < 2; k++)
			bf_lane_put(&rooms[k], lanes[k].kind, i, cells[k]);
	}
	for (int k = 0; k < 2; k++)
		lanes[k] = bf_lane_close(&rooms[k], lanes[k].kind, s->n);
	return BF_OK;
}

/* The best of the overflowing values is the result only where the INT lane says so. */
static void
add_overflow_of_extreme(BfiResults *r, int32_t fold)
{
	const int64_t *extremes = r->out.lanes[r->n - 1].data.ints;
	uint64_t *valid = r->out.rooms[r->n].valid;
	BfLane *l = &r->out.lanes[r->n];

	add_as_it_is(r, fold);
	if (bf_lane_is_absent(l))
		return;
	for (int32_t i = 0; i < r->states->n; i++)
		bf_validity_set(valid, i, bf_valid(l->valid, i) && bf_numeric_overflows(extremes[i]));
	l->valid = valid;
}

static BfStatus
add_call(BfiResults *r, const BfCall *call, const int32_t *folds, BfError *err)
{
	switch (call->kind)
	{
		case BF_CALL_COUNT: return add_count(r, folds[0], err);
		case BF_CALL_FIRST_KEY: return BF_OK;
		case BF_CALL_ANY:
		case BF_CALL_FIRST:
		case BF_CALL_COUNT_DISTINCT:
		case BF_CALL_MODE: add_as_it_is(r, folds[0]); return BF_OK;
		case BF_CALL_VARIANCE:
		case BF_CALL_REGRESSION:
			BF_TRY(add_count(r, folds[0], err));
			for (int32_t i = 0; i < BFI_CALL_FOLDS_MAX && folds[i] >= 0; i++)
			{
				if (i < 2)
					add_value(r, folds[i]);
				add_deviations(r, folds[i]);
			}
			return BF_OK;
		default: break;
	}
	if (call->kind == BF_CALL_SUM &&
		bf_states_part(r->states, folds[0], BF_STATE_RESULT)->kind == BF_LANE_INT)
		return add_sum_of_ints(r, call, folds, err);
	add_value(r, folds[0]);
	if (folds[1] >= 0)
		add_overflow_of_extreme(r, folds[1]);
	return BF_OK;
}

BfStatus
bfi_results_make(BfiResults *r, const BfStates *s, const BfLane **out, BfError *err)
{
	bf_arena_reset(r->bytes);
	r->states = s;
	for (r->n = 0; r->n < s->n_keys; r->n++)
		r->out.lanes[r->n] = s->lanes[r->n];
	for (int32_t i = 0; i < r->accumulators->n_calls; i++)
		BF_TRY(add_call(r, &r->accumulators->calls[i], r->accumulators->folds[i], err));
	*out = r->out.lanes;
	return BF_OK;
}
