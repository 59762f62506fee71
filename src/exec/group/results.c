/*
 * exec/group/results.c: see results.h.
 */
#include "exec/group/results.h"

struct BfResults
{
	const BfResult *list;
	int32_t n;
	BfLaneRoom *rooms;
	double **quotients;
	BfLane *lanes;
};

BfStatus
bf_results_new(BfArena *a, const BfResult *list, int32_t n, BfResults **out, BfError *err)
{
	BfResults *r;

	BF_NEW(a, r, 1, err);
	*r = (BfResults){.list = list, .n = n};
	BF_NEW(a, r->rooms, n, err);
	BF_NEW(a, r->lanes, n + 1, err);
	BF_NEW(a, r->quotients, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		if (list[i].kind == BF_RESULT_COUNT)
			BF_TRY(bf_lane_room(a, BF_LANE_INT, &r->rooms[i], err));
		if (list[i].divisor > 0)
			BF_NEW_RAW(a, r->quotients[i], BF_BATCH_ROWS, err);
	}
	*out = r;
	return BF_OK;
}

static bool
is_zero(const BfLane *l)
{
	return l->low == 0 && l->high == 0;
}

static BfLane
count_of(const BfStates *s, int32_t fold, BfLaneRoom *room)
{
	const BfLane *missed = bf_states_part(s, fold, BF_STATE_MISSED);
	const BfLane *rows = &s->lanes[s->n_keys];
	int64_t *counts = room->data;

	if (is_zero(missed))
		return *rows;
	for (int32_t i = 0; i < s->n; i++)
		counts[i] = rows->data.ints[i] - missed->data.ints[i];
	return (BfLane){BF_LANE_INT, .data.ints = counts, .high = rows->high};
}

static BfLane
value_of(const BfStates *s, int32_t fold, BfLaneRoom *room)
{
	const BfLane *missed = bf_states_part(s, fold, BF_STATE_MISSED);
	BfLane l = *bf_states_part(s, fold, BF_STATE_RESULT);

	if (is_zero(missed))
		return l;
	for (int32_t i = 0; i < s->n; i++)
		bf_validity_set(room->valid, i, s->lanes[s->n_keys].data.ints[i] > missed->data.ints[i]);
	l.valid = room->valid;
	return l;
}

static BfLane
quotient_of(const BfStates *s, const BfResult *what, const BfLane *l, double *to)
{
	const int64_t *rows = s->lanes[s->n_keys].data.ints;
	const int64_t *missed =
		what->averaged ? bf_states_part(s, what->number, BF_STATE_MISSED)->data.ints : NULL;

	for (int32_t i = 0; i < s->n; i++)
	{
		const int64_t n = missed == NULL || rows[i] == missed[i] ? 1 : rows[i] - missed[i];

		to[i] = (l->kind == BF_LANE_INT ? (double) l->data.ints[i] : l->data.floats[i]) /
				(what->divisor * (double) n);
	}
	return (BfLane){BF_LANE_FLOAT, l->valid, .data.floats = to};
}

const BfLane *
bf_results_load(BfResults *r, const BfStates *s)
{
	for (int32_t i = 0; i < r->n; i++)
	{
		const int32_t number = r->list[i].number;

		if (r->list[i].kind == BF_RESULT_KEY)
			r->lanes[i] = s->lanes[number];
		else if (r->list[i].kind == BF_RESULT_COUNT)
			r->lanes[i] = count_of(s, number, &r->rooms[i]);
		else if (bf_states_part(s, number, BF_STATE_RESULT)->kind == BF_LANE_INT &&
				 !is_zero(bf_states_part(s, number, BF_STATE_EXTRA)))
			return NULL;
		else if (r->list[i].kind == BF_RESULT_VALUE)
			r->lanes[i] = value_of(s, number, &r->rooms[i]);
		else
			r->lanes[i] = *bf_states_part(s, number, BF_STATE_RESULT);
		if (r->list[i].divisor > 0)
			r->lanes[i] = quotient_of(s, &r->list[i], &r->lanes[i], r->quotients[i]);
	}
	return r->lanes;
}
