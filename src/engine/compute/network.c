/*
 * engine/compute/network.c: see network.h.
 */
#include "engine/compute/network.h"

#include "base/minmax.h"
#include "engine/compute/aggregate.h"
#include "engine/compute/internal.h"
#include "kernels/kernels.h"

#define VALUE_BYTES (BF_NETWORK_HEAD_BYTES + BF_IPV6_BYTES)

static inline int
compare_addresses(bf_u128 a, bf_u128 b)
{
	return (a > b) - (a < b);
}

static inline int
compare_prefixes(BfNetwork a, BfNetwork b)
{
	const int32_t bits = BF_MIN(a.bits, b.bits);

	return a.family != b.family
			   ? a.family - b.family
			   : compare_addresses(bf_network_prefix(a, bits), bf_network_prefix(b, bits));
}

static inline int
compare(BfNetwork a, BfNetwork b)
{
	const int order = compare_prefixes(a, b);

	return order != 0		  ? order
		   : a.bits != b.bits ? a.bits - b.bits
							  : compare_addresses(a.address, b.address);
}

static BfStatus
compare_values(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	(void) c;
	(void) err;
	*order = compare(bf_network_of(a), bf_network_of(b));
	return BF_OK;
}

/* The family and the network decide first. */
static BfStatus
abbreviate(const BfCollation *c, BfView value, uint8_t *to, uint32_t *n, BfError *err)
{
	const BfNetwork v = bf_network_of(value);
	const bf_u128 prefix = bf_network_prefix(v, v.bits);

	(void) c;
	(void) err;
	to[0] = (uint8_t) v.family;
	bf_store64be(to + 1, (uint64_t) (prefix >> 64));
	bf_store64be(to + 9, (uint64_t) prefix);
	*n = 1 + BF_IPV6_BYTES;
	return BF_OK;
}

const BfCollation bf_network_order = {compare_values, false, abbreviate};

static inline int64_t
number_of(BfNetworkFunction f, BfNetwork a, BfNetwork b)
{
	switch (f)
	{
		case BF_NETWORK_COMPARE: return compare(a, b);
		case BF_NETWORK_CONTAINS: return a.bits <= b.bits && compare_prefixes(a, b) == 0;
		case BF_NETWORK_CONTAINS_STRICTLY: return a.bits < b.bits && compare_prefixes(a, b) == 0;
		case BF_NETWORK_OVERLAPS: return compare_prefixes(a, b) == 0;
		case BF_NETWORK_FAMILY: return a.family == BF_NETWORK_IPV4 ? 4 : 6;
		default: return a.bits;
	}
}

/* Returns false for a mask that is too long or negative. */
static bool
make_value(BfiNode *node, const BfLane *x, const BfLane *y, int32_t row)
{
	const BfView from = bf_lane_view(x, row);
	const bool sets_mask = node->expr.low == BF_NETWORK_WITH_MASK;
	const BfNetwork v = bf_network_of(from);
	const int64_t bits = sets_mask ? y->data.ints[row] : v.bits;
	const bf_u128 address = sets_mask ? v.address : bf_network_prefix(v, v.bits);
	uint8_t *to = node->made + (size_t) row * VALUE_BYTES;

	to[0] = (uint8_t) v.family;
	to[1] = (uint8_t) bits;
	bf_store64be(to + 2, (uint64_t) (address >> 64));
	bf_store64be(to + 10, (uint64_t) address);
	((BfView *) node->room.data)[row] = (BfView){to, from.len};
	return bits >= 0 && bits <= 8 * ((int64_t) from.len - BF_NETWORK_HEAD_BYTES);
}

BfStatus
bfi_compute_network(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err)
{
	const BfLane *x = call->args[0];
	const BfLane *y = call->args[node->expr.n_args - 1];
	int64_t *numbers = node->room.data;
	uint64_t rows[BF_VALIDITY_WORDS];

	bfi_begin_strict(node, call, rows);
	if (node->expr.kind == BF_LANE_INT)
	{
		const BfNetworkFunction f = (BfNetworkFunction) node->expr.low;

		BF_EACH_ROW(rows, call->n,
					numbers[i] = number_of(f, bf_network_of(bf_lane_view(x, i)),
										   bf_network_of(bf_lane_view(y, i))));
		bf_kernels()->bounds(numbers, call->n, &node->lane.low, &node->lane.high);
		return BF_OK;
	}
	if (node->made == NULL)
		BF_NEW_RAW(a, node->made, BF_BATCH_ROWS * VALUE_BYTES, err);
	for (int32_t row = -1; (row = bf_bits_next(rows, call->n, row + 1)) >= 0;)
		if (!make_value(node, x, y, row) && bfi_gives_up(node, row))
			BF_FAIL(err, BF_ERR_VALUE, "a mask has an invalid length");
	return BF_OK;
}
