/*
 * engine/operator/call.c: see call.h.
 */
#include "engine/operator/call.h"

#include "engine/compute/numeric.h"

#define SPREAD_RESULTS 3
#define PAIRED_RESULTS 6

int32_t
bf_call_results(const BfCall *call, BfShape input, BfLaneKind *kinds)
{
	for (int32_t i = 0; i < call->n_lanes; i++)
		kinds[i] = input.kinds[call->lanes[i]];
	switch (call->kind)
	{
		case BF_CALL_SUM: kinds[1] = BF_LANE_BYTES; return kinds[0] == BF_LANE_INT ? 2 : 1;
		case BF_CALL_VARIANCE:
		case BF_CALL_REGRESSION:
			for (int32_t i = 0; i < PAIRED_RESULTS; i++)
				kinds[i] = i == 0 ? BF_LANE_INT : BF_LANE_FLOAT;
			return call->kind == BF_CALL_VARIANCE ? SPREAD_RESULTS : PAIRED_RESULTS;
		case BF_CALL_PERCENTILE: kinds[0] = call->continuous ? BF_LANE_FLOAT : kinds[0]; return 1;
		case BF_CALL_FIRST_KEY: return 0;
		case BF_CALL_PERCENT_RANK:
		case BF_CALL_CUME_DIST: kinds[0] = BF_LANE_FLOAT; return 1;
		case BF_CALL_CONCAT:
		case BF_CALL_JSON_ARRAY:
		case BF_CALL_ARRAY: kinds[0] = BF_LANE_BYTES; return 1;
		case BF_CALL_COUNT:
		case BF_CALL_COUNT_DISTINCT:
		case BF_CALL_ROW_NUMBER:
		case BF_CALL_RANK:
		case BF_CALL_DENSE_RANK:
		case BF_CALL_NTILE:
		case BF_CALL_NEW_PEERS: kinds[0] = BF_LANE_INT; return 1;
		default: return call->n_lanes;
	}
}

BfStatus
bf_call_split_sum(BfArena *a, int32_t scale, bf_i128 sum, const BfView *long_sum, BfCell *out,
				  BfError *err)
{
	uint8_t rooms[2][BF_NUMERIC_BYTES];
	BfNumericSum total = {0};
	BfView bytes;

	out[0] = (BfCell){.v.i = (int64_t) sum};
	out[1] = (BfCell){.is_null = true};
	if (long_sum == NULL && sum == out->v.i && !bf_numeric_overflows(out->v.i))
		return BF_OK;
	BF_TRY(
		bf_numeric_sum_add(a, &total, bf_numeric_encode((BfDecimal){sum, scale}, rooms[0]), err));
	if (long_sum != NULL)
		BF_TRY(bf_numeric_sum_add(a, &total, *long_sum, err));
	BF_TRY(bf_numeric_sum_result(a, &total, rooms[1], &bytes, err));
	out->v.i = bf_numeric_unscale(bytes, scale);
	if (!bf_numeric_overflows(out->v.i))
		return BF_OK;
	BF_TRY_PTR(a, bytes.ptr, bf_arena_memdup(a, bytes.ptr, bytes.len), err);
	out[1] = (BfCell){.v.view = bytes};
	return BF_OK;
}
