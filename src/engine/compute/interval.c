/*
 * engine/compute/interval.c: see interval.h.
 */
#include "engine/compute/interval.h"

#include "engine/compute/aggregate.h"
#include "engine/compute/calendar_internal.h"
#include "engine/compute/internal.h"
#include "kernels/kernels.h"

static bf_i128
span_of(BfView interval)
{
	const BfInterval v = bf_interval_of(interval);

	return (bf_i128) ((int64_t) v.months * BF_INTERVAL_MONTH_DAYS + v.days) * BFI_DAY_US + v.us;
}

static BfStatus
compare_intervals(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	(void) c;
	(void) err;
	*order = (span_of(a) > span_of(b)) - (span_of(a) < span_of(b));
	return BF_OK;
}

const BfCollation bf_interval_order = {compare_intervals, false, NULL};

static BfStatus
take_part(BfiNode *node, const BfLane *x, int32_t n, BfError *err)
{
	const int64_t part = node->expr.low;
	int64_t *out = node->room.data;

	for (int32_t i = 0; i < n; i++)
	{
		const BfInterval v =
			bfi_matters(node, i) ? bf_interval_of(bf_lane_view(x, i)) : (BfInterval){0};

		if ((v.months == INT32_MIN || v.months == INT32_MAX) && bfi_gives_up(node, i))
			BF_FAIL(err, BF_ERR_VALUE, "an interval may be infinite");
		out[i] = part == BF_INTERVAL_MONTHS ? v.months : part == BF_INTERVAL_DAYS ? v.days : v.us;
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return BF_OK;
}

static void
make_intervals(BfiNode *node, const BfLane *const *parts, int32_t n)
{
	BfView *views = node->room.data;

	for (int32_t i = 0; i < n; i++)
	{
		const BfInterval v = {parts[BF_INTERVAL_US]->data.ints[i],
							  (int32_t) parts[BF_INTERVAL_DAYS]->data.ints[i],
							  (int32_t) parts[BF_INTERVAL_MONTHS]->data.ints[i]};

		views[i] = (BfView){memcpy(node->made + (size_t) i * sizeof v, &v, sizeof v), sizeof v};
	}
}

static void
make_keys(BfiNode *node, const BfLane *x, int32_t n)
{
	BfView *views = node->room.data;

	for (int32_t i = 0; i < n; i++)
	{
		const bf_u128 span = (bf_u128) (bfi_matters(node, i) ? span_of(bf_lane_view(x, i)) : 0);
		uint8_t *to = node->made + (size_t) i * sizeof span;

		/* A span has 78 bits with its sign. */
		bf_store64be(to, (uint64_t) (span >> 16) ^ UINT64_C(1) << 63);
		bf_store64be(to + 8, (uint64_t) span << 48);
		views[i] = (BfView){to, 10};
	}
}

BfStatus
bfi_compute_interval(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err)
{
	bfi_strict_validity(node, call->args, node->expr.n_args, call->n);
	if (node->expr.kind == BF_LANE_INT)
		return take_part(node, call->args[0], call->n, err);
	if (node->made == NULL)
		BF_NEW_RAW(a, node->made, BF_BATCH_ROWS * sizeof(BfInterval), err);
	if (node->expr.low == BF_INTERVAL_MAKE)
		make_intervals(node, call->args, call->n);
	else
		make_keys(node, call->args[0], call->n);
	return BF_OK;
}
