/*
 * engine/compute/top.c: see top.h.
 *
 * Keys become ranks, of which the smaller comes first. Different keys may have one rank (NULL and
 * the extreme integer, texts that begin alike): that only makes more ties.
 */
#include "engine/compute/top.h"

#include "kernels/kernels.h"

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
		rank = bf_top_bytes_rank(bf_lane_view(key, row));
	return t->descending ? ~rank : rank;
}

void
bf_top_ranks(const BfTop *t, const BfLane *key, int32_t n, int64_t *ranks)
{
	const int64_t flip = t->descending ? -1 : 0;
	const bool plain = key->kind == BF_LANE_INT && key->valid == NULL;

	for (int32_t i = 0; plain && i < n; i++)
		ranks[i] = key->data.ints[i] ^ flip;
	for (int32_t i = 0; !plain && i < n; i++)
		ranks[i] = rank_of(t, key, i);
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

void
bf_top_replace_worst(BfTop *t, int64_t rank)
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

/* The rows of a word that are no worse than the worst of a full heap. */
static uint64_t
good_enough(const BfTop *t, const BfLane *key, int32_t w, int32_t n_rows)
{
	int32_t n = n_rows - w * 64 < 64 ? n_rows - w * 64 : 64;
	uint64_t in = 0;

	if (t->n < t->limit)
		return UINT64_MAX >> (64 - n);
	if (key->kind == BF_LANE_INT && key->valid == NULL)
		bf_kernels()->between64(key->data.ints + w * 64, n, t->descending ? ~t->heap[0] : INT64_MIN,
								t->descending ? INT64_MAX : t->heap[0], &in);
	else
		for (int32_t i = 0; i < n; i++)
			in |= (uint64_t) (rank_of(t, key, w * 64 + i) <= t->heap[0]) << i;
	return in;
}

void
bf_top_narrow(BfTop *t, const BfLane *key, int32_t n, uint64_t *rows)
{
	/* From the better end: of rows that come in the opposite order each would enter the heap. */
	bool backwards = rank_of(t, key, n - 1) < rank_of(t, key, 0);

	BF_ASSERT(t->limit > 0 && key->kind != BF_LANE_TRUTH);
	for (int32_t k = 0; k < bf_lane_words(n); k++)
	{
		int32_t w = backwards ? bf_lane_words(n) - 1 - k : k;

		rows[w] &= good_enough(t, key, w, n);
		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			int64_t rank = rank_of(t, key, w * 64 + __builtin_ctzll(left));

			if (t->n < t->limit)
				insert(t, rank);
			else if (rank < t->heap[0])
				bf_top_replace_worst(t, rank);
		}
	}
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		if (rows[w] != 0)
			rows[w] &= good_enough(t, key, w, n);
}

bool
bf_top_bound(const BfTop *t, int64_t *bound)
{
	if (t->n < t->limit || t->heap[0] == INT64_MAX)
		return false;
	*bound = t->descending ? ~t->heap[0] : t->heap[0];
	return true;
}
