/*
 * engine/compute/key_set.c: see key_set.h.
 */
#include "engine/compute/key_set.h"

#include "kernels/kernels.h"

#define EXACT_BITS_MAX (UINT64_C(1) << 23)
#define BITS_PER_KEY 64

BfStatus
bf_key_set_init(BfArena *a, const int64_t *keys, int32_t n, BfIntKeySet *out, BfError *err)
{
	uint64_t enough = (uint64_t) n * BITS_PER_KEY;
	int64_t high = 0;

	BF_ASSERT(n >= 0);
	*out = (BfIntKeySet){.factor = 1};
	if (n > 0)
		bf_kernels()->bounds(keys, n, &out->low, &high);
	out->span = (uint64_t) high - (uint64_t) out->low;
	if (out->span >= EXACT_BITS_MAX && out->span >= enough)
	{
		out->factor = UINT64_C(0x9e3779b97f4a7c15);
		out->shift = __builtin_clzll(enough);
	}
	BF_NEW(a, out->bits, bf_key_set_words(out), err);
	for (int32_t i = 0; i < n; i++)
	{
		uint64_t bit = ((uint64_t) keys[i] - (uint64_t) out->low) * out->factor >> out->shift;

		out->bits[bit / 64] |= UINT64_C(1) << (bit % 64);
	}
	return BF_OK;
}

static inline uint64_t
may_have(const BfIntKeySet *s, int64_t key)
{
	uint64_t offset = (uint64_t) key - (uint64_t) s->low;
	uint64_t inside = offset <= s->span;
	uint64_t bit = (offset & -inside) * s->factor >> s->shift;

	return s->bits[bit / 64] >> (bit % 64) & inside;
}

/* Tests all rows of a set that has a bit for each number. */
static void
narrow_all(const BfIntKeySet *s, const BfLane *l, int32_t n, uint64_t *rows)
{
	const int64_t high = (int64_t) ((uint64_t) s->low + s->span);
	const bool is_inside = l->low >= s->low && l->high <= high;
	uint64_t found[BF_VALIDITY_WORDS], inside[BF_VALIDITY_WORDS];
	uint32_t offsets[BF_BATCH_ROWS];

	bf_kernels()->narrow(l->data.ints, n, s->low, offsets);
	bf_kernels()->test_bits(s->bits, (uint32_t) s->span, offsets, n, found);
	if (!is_inside)
		bf_kernels()->between64(l->data.ints, n, s->low, high, inside);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		rows[w] &= bf_lane_valid(l, w) & found[w] & (is_inside ? UINT64_MAX : inside[w]);
}

void
bf_key_set_narrow(const BfIntKeySet *s, const BfLane *l, int32_t n, uint64_t *rows)
{
	BF_ASSERT(l->kind == BF_LANE_INT && s->bits != NULL);
	if (s->shift == 0 && s->span <= INT32_MAX && bf_bits_are_dense(rows, n))
	{
		narrow_all(s, l, n, rows);
		return;
	}
	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		uint64_t found = 0;

		for (uint64_t left = rows[w] & bf_lane_valid(l, w); left != 0; left &= left - 1)
			found |= left & -left & -may_have(s, l->data.ints[w * 64 + __builtin_ctzll(left)]);
		rows[w] = found;
	}
}
