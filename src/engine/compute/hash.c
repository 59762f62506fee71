/*
 * engine/compute/hash.c: see hash.h.
 */
#include "engine/compute/hash.h"

#include "base/map.h"
#include "kernels/kernels.h"

/* With three bits for each, about one hash in a hundred passes wrongly. */
#define HASHES_PER_WORD 4
/* A filter of so many words is not in the CPU's cache. */
#define FAR_WORDS 65536

static inline int64_t
word_of_key(const BfLane *l, int64_t row, uint64_t seed)
{
	int64_t word = 0;

	if (!bf_valid(l->valid, (int32_t) row))
		return word;
	if (l->kind == BF_LANE_BYTES)
		return (int64_t) bf_hash(seed, bf_lane_view(l, row).ptr, bf_lane_view(l, row).len);
	memcpy(&word, l->data.ints + row, sizeof word);
	return word;
}

void
bf_hash_rows(const BfLane *const *keys, int32_t n_keys, uint64_t seed, const uint64_t *rows,
			 int32_t n, int64_t *hashes)
{
	int64_t words[BF_BATCH_ROWS];

	for (int32_t i = 0; i < n; i++)
		hashes[i] = (int64_t) seed;
	for (int32_t k = 0; k < n_keys; k++)
	{
		const bool plain = keys[k]->kind == BF_LANE_INT && keys[k]->valid == NULL;

		if (!plain)
		{
			memset(words, 0, (size_t) n * sizeof *words);
			BF_EACH_ROW(rows, n, words[i] = word_of_key(keys[k], i, seed));
		}
		bf_kernels()->hash(plain ? keys[k]->data.ints : words, hashes, n, hashes);
	}
}

BfStatus
bf_hash_filter_init(BfArena *a, int64_t n, size_t bytes_max, BfHashFilter *out, BfError *err)
{
	size_t n_words = 1;

	while (n_words * HASHES_PER_WORD < (size_t) n && 2 * n_words * sizeof(uint64_t) <= bytes_max)
		n_words *= 2;
	BF_NEW(a, out->words, n_words, err);
	out->mask = n_words - 1;
	return BF_OK;
}

static inline uint64_t
bits_of(int64_t hash)
{
	const uint64_t h = (uint64_t) hash;

	return UINT64_C(1) << (h >> 58) | UINT64_C(1) << (h >> 52 & 63) | UINT64_C(1) << (h >> 46 & 63);
}

void
bf_hash_filter_add(BfHashFilter *f, const int64_t *hashes, const uint64_t *rows, int32_t n)
{
	BF_EACH_ROW(rows, n, f->words[(uint64_t) hashes[i] & f->mask] |= bits_of(hashes[i]));
}

void
bf_hash_filter_narrow(const BfHashFilter *f, const int64_t *hashes, uint64_t *rows, int32_t n)
{
	const uint64_t *words = f->words;
	const uint64_t mask = f->mask;

	for (int32_t w = 0; words != NULL && w < bf_lane_words(n); w++)
	{
		uint64_t passed = 0;

		if (mask >= FAR_WORDS && w + 1 < bf_lane_words(n))
			for (uint64_t left = rows[w + 1]; left != 0; left &= left - 1)
				__builtin_prefetch(
					&words[(uint64_t) hashes[w * 64 + 64 + __builtin_ctzll(left)] & mask]);
		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);
			const int64_t hash = hashes[w * 64 + bit];

			passed |= (uint64_t) ((~words[(uint64_t) hash & mask] & bits_of(hash)) == 0) << bit;
		}
		rows[w] = passed;
	}
}
