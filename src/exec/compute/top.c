/*
 * exec/compute/top.c: see top.h.
 *
 * Keys become ranks, of which the smaller comes first. Different keys may have one rank (NULL and
 * the extreme integer, texts that begin alike): that only makes more ties.
 */
#include "exec/compute/top.h"

static inline int64_t
rank_of(const BfTop *t, const BfLane *key, int32_t row)
{
	int64_t rank;

	if (!bf_valid(key->valid, row))
		return t->nulls_first ? INT64_MIN : INT64_MAX;
	if (key->kind == BF_LANE_INT)
		rank = key->data.ints[row];
	else if (key->kind == BF_LANE_FLOAT)
		rank = bf_float_rank(key->data.floats[row]);
	else
	{
		BfView text = bf_lane_view(key, row);
		uint8_t head[8] = {0};

		if (text.len > 0)
			memcpy(head, text.ptr, text.len < sizeof head ? text.len : sizeof head);
		rank = (int64_t) bf_load64be(head) ^ INT64_MIN;
	}
	return t->descending ? ~rank : rank;
}

static void
insert(BfTop *t, int64_t rank)
{
	int32_t at = t->n++;

	BF_ASSERT(t->n <= t->limit);
	for (; at > 0 && t->heap[(at - 1) / 2] < rank; at = (at - 1) / 2)
		t->heap[at] = t->heap[(at - 1) / 2];
	t->heap[at] = rank;
}

static void
replace_worst(BfTop *t, int64_t rank)
{
	int32_t at = 0;

	BF_ASSERT(rank < t->heap[0]);
	for (int32_t child = 1; child < t->n; at = child, child = 2 * at + 1)
	{
		child += child + 1 < t->n && t->heap[child + 1] > t->heap[child];
		if (t->heap[child] <= rank)
			break;
		t->heap[at] = t->heap[child];
	}
	t->heap[at] = rank;
}

void
bf_top_narrow(BfTop *t, const BfLane *key, int32_t n, uint64_t *rows)
{
	/* From the better end: of rows that come in the opposite order each would enter the heap. */
	bool backwards = rank_of(t, key, n - 1) < rank_of(t, key, 0);

	BF_ASSERT(t->limit > 0 && key->kind != BF_LANE_TRUTH);
	for (int32_t k = 0; k < n; k++)
	{
		int32_t row = backwards ? n - 1 - k : k;
		int64_t rank = rank_of(t, key, row);

		if (!bf_valid(rows, row))
			continue;
		if (t->n < t->limit)
			insert(t, rank);
		else if (rank < t->heap[0])
			replace_worst(t, rank);
	}
	for (int32_t w = 0; t->n == t->limit && w < bf_lane_words(n); w++)
	{
		uint64_t in = 0;

		for (int32_t row = w * 64; row < n && row < w * 64 + 64; row++)
			in |= (uint64_t) (rank_of(t, key, row) <= t->heap[0]) << (row % 64);
		rows[w] &= in;
	}
}

bool
bf_top_bound(const BfTop *t, int64_t *bound)
{
	if (t->n < t->limit || t->heap[0] == INT64_MAX)
		return false;
	*bound = t->descending ? ~t->heap[0] : t->heap[0];
	return true;
}
