/*
 * engine/compute/hash.c: see hash.h.
 */
#include "engine/compute/hash.h"

#include "kernels/kernels.h"

#define PREFETCHED_TEXTS 24

/* With three bits for each, about one hash in a hundred passes wrongly. */
#define HASHES_PER_WORD 4
/* A filter of so many words is not in the CPU's cache. */
#define FAR_WORDS 65536

/* Multiplies to 128 bits, and folds the halves. */
static inline uint64_t
fold(uint64_t a, uint64_t b)
{
	const bf_u128 product = (bf_u128) a * b;

	return (uint64_t) product ^ (uint64_t) (product >> 64);
}

/*
 * Hashes a text that is not empty. It has few branches on the
 * length, which no CPU can guess: the last loads overlap earlier ones. The seed enters both factors
 * of each product, so that no text can make a factor 0 without knowing it.
 */
static inline int64_t
hash_text(uint64_t seed, BfView text)
{
	const uint64_t other = (seed ^ seed >> 29) * UINT64_C(0xbf58476d1ce4e5b9);
	const uint8_t *p = text.ptr;
	const size_t n = text.len;
	uint64_t a = seed;
	uint64_t b = other;

	if (n > 16)
	{
		uint64_t c = seed + other;

		for (; (size_t) (p - text.ptr) + 32 < n; p += 32)
		{
			a = fold(bf_load64le(p) ^ other, bf_load64le(p + 8) ^ a);
			c = fold(bf_load64le(p + 16) ^ seed, bf_load64le(p + 24) ^ c);
		}
		p = text.ptr + (n > 32 ? n - 32 : 0);
		b ^= fold(bf_load64le(p) ^ other, bf_load64le(p + 8) ^ a);
		a = fold(bf_load64le(text.ptr + n - 16) ^ seed, bf_load64le(text.ptr + n - 8) ^ c);
	}
	else if (n >= 4)
	{
		const size_t step = n / 8 * 4;

		a ^= (uint64_t) bf_load32le(p) << 32 | bf_load32le(p + step);
		b ^= (uint64_t) bf_load32le(p + n - 4) << 32 | bf_load32le(p + n - 4 - step);
	}
	else
		a ^= (uint64_t) p[0] << 16 | (uint64_t) p[n / 2] << 8 | p[n - 1];
	return (int64_t) (fold(a, b) + n * other);
}

int32_t
bf_hash_texts(const BfLane *l, uint64_t seed, const uint64_t *rows, int32_t n, uint16_t *list,
			  int64_t *words)
{
	int32_t n_listed = 0;

	memset(words, 0, (size_t) n * sizeof *words);
	memset(list, 0, (size_t) n * sizeof *list);
	BF_EACH_ROW(rows, n, {
		list[n_listed] = (uint16_t) i;
		n_listed += bf_lane_view(l, i).len > 0;
	});
	for (int32_t i = 0; i < n_listed; i++)
	{
		/* Texts of cached pages are read in place, from memory. */
		if (i + PREFETCHED_TEXTS < n_listed)
			__builtin_prefetch(bf_lane_view(l, list[i + PREFETCHED_TEXTS]).ptr);
		words[list[i]] = hash_text(seed, bf_lane_view(l, list[i]));
	}
	return n_listed;
}

/* NULL has the word 0. */
static void
make_words(const BfLane *l, uint64_t seed, const uint64_t *rows, int32_t n, int64_t *words)
{
	uint64_t valid[BF_VALIDITY_WORDS];
	uint16_t list[BF_BATCH_ROWS];

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		valid[w] = rows[w] & bf_lane_valid(l, w);
	if (l->kind == BF_LANE_BYTES)
	{
		(void) bf_hash_texts(l, seed, valid, n, list, words);
		return;
	}
	memset(words, 0, (size_t) n * sizeof *words);
	BF_EACH_ROW(valid, n, memcpy(words + i, l->data.ints + i, sizeof *words));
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
			make_words(keys[k], seed, rows, n, words);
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
