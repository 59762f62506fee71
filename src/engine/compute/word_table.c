/*
 * engine/compute/word_table.c: see word_table.h.
 *
 * It probes linearly over slots of four bytes, which hold a tuple's number plus 1. Buckets of tags
 * save mispredicted branches, but take more instructions than that is worth.
 */
#include "engine/compute/word_table.h"

#include "kernels/kernels.h"

#define SLOTS_MIN 256
/* Up to so many slots stay in the CPU's cache, and are only a quarter full. More are half full. */
#define SPARSE_SLOTS_MAX 65536
/* Rows whose slots are on their way from memory. */
#define ROWS_AHEAD 16

BfStatus
bfi_word_table_init(BfArena *a, BfiWordTable *t, BfError *err)
{
	BF_ASSERT(t->n_hashed <= t->n_words && t->n_words <= BFI_TUPLE_WORDS_MAX);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &t->words, err));
	return bf_buffer_new(a, SIZE_MAX, &t->slots, err);
}

static inline uint32_t *
slots_of(const BfiWordTable *t)
{
	return (uint32_t *) (void *) t->slots->data;
}

static inline size_t
count_slots(const BfiWordTable *t)
{
	return t->slots->len / sizeof(uint32_t);
}

/* Takes one more word of n tuples into their hashes, which have room for a batch. */
static void
hash_words(const BfiWordTable *t, int32_t word, const int64_t *words, int32_t n, int64_t *hashes)
{
	const int64_t seed = (int64_t) t->seed;

	/* Compilers make vectors of a loop with a fixed length. */
	for (int32_t first = 0; word == 0 && first < n; first += 16)
		for (int32_t i = 0; i < 16; i++)
			hashes[first + i] = seed;
	bf_kernels()->hash(words, hashes, n, hashes);
}

static void
index_tuples(const BfiWordTable *t, uint32_t first, int32_t n)
{
	const size_t mask = count_slots(t) - 1;
	uint32_t *slots = slots_of(t);
	int64_t words[BF_BATCH_ROWS];
	int64_t hashes[BF_BATCH_ROWS];

	for (int32_t k = 0; k < t->n_hashed; k++)
	{
		for (int32_t i = 0; i < n; i++)
			words[i] = bfi_word_table_tuple(t, first + (uint32_t) i)[k];
		hash_words(t, k, words, n, hashes);
	}
	for (int32_t i = 0; i < n; i++)
	{
		size_t slot = (size_t) hashes[i] & mask;

		if (i + ROWS_AHEAD < n)
			__builtin_prefetch(&slots[(size_t) hashes[i + ROWS_AHEAD] & mask]);
		while (slots[slot] != 0)
			slot = (slot + 1) & mask;
		slots[slot] = first + (uint32_t) i + 1;
	}
}

/* Afterwards all tuples are indexed, and there is room for so many more. */
static BfStatus
make_room(BfiWordTable *t, int32_t n_more, BfError *err)
{
	const size_t n = t->n + (size_t) n_more;
	size_t n_slots = t->slots->len > 0 ? count_slots(t) : SLOTS_MIN;

	BF_NEVER(err, t->n > INT32_MAX - BF_BATCH_ROWS);
	BF_TRY(
		bf_buffer_reserve(t->words, (size_t) n_more * (size_t) t->n_words * sizeof(int64_t), err));
	for (; n_slots < n * (n_slots < SPARSE_SLOTS_MAX ? 4 : 2); n_slots *= 2)
		t->is_indexed = false;
	if (t->is_indexed)
		return BF_OK;
	t->slots->len = 0;
	BF_TRY(bf_buffer_grow(t->slots, n_slots * sizeof(uint32_t), err));
	for (uint32_t first = 0; first < t->n; first += BF_BATCH_ROWS)
	{
		BF_TRY(bf_check_cancel(t->words->host, err));
		index_tuples(t, first,
					 (int32_t) (t->n - first < BF_BATCH_ROWS ? t->n - first : BF_BATCH_ROWS));
	}
	t->is_indexed = true;
	return BF_OK;
}

static inline __attribute__((always_inline)) bool
is_tuple_of(const int64_t *tuple, const int64_t *const *words, size_t row, const size_t n_words)
{
#pragma GCC unroll 4
	for (size_t k = 0; k < n_words; k++)
		if (tuple[k] != words[k][row])
			return false;
	return true;
}

/* It is inlined once for each small number of words. `homes` has the first slot of each listed row,
 * and of ROWS_AHEAD more. */
static inline __attribute__((always_inline)) void
find_tuples(BfiWordTable *t, const int64_t *const *words, const uint16_t *list,
			const uint32_t *homes, int32_t n_listed, uint32_t *restrict ids, const size_t n_words)
{
	const size_t mask = count_slots(t) - 1;
	uint32_t *restrict slots = slots_of(t);
	int64_t *restrict stored = bfi_word_table_tuple(t, 0);
	uint32_t n = t->n;

	for (int32_t at = 0; at < n_listed; at++)
	{
		const size_t row = list[at];
		const uint32_t soon = slots[homes[at + ROWS_AHEAD / 2]];
		size_t slot = homes[at];
		uint32_t id;

		__builtin_prefetch(&slots[homes[at + ROWS_AHEAD]]);
		__builtin_prefetch(stored + (soon - (soon > 0)) * n_words);
		while ((id = slots[slot]) != 0 &&
			   !is_tuple_of(stored + (id - 1) * n_words, words, row, n_words))
			slot = (slot + 1) & mask;
		if (id == 0)
		{
#pragma GCC unroll 4
			for (size_t k = 0; k < n_words; k++)
				stored[n * n_words + k] = words[k][row];
			slots[slot] = id = ++n;
		}
		ids[row] = id - 1;
	}
	t->n = n;
	t->words->len = n * n_words * sizeof *stored;
}

/* Sets the first slot of each listed row, and of ROWS_AHEAD more. */
static void
find_homes(const BfiWordTable *t, const int64_t *const *words, const uint16_t *list,
		   int32_t n_listed, uint32_t *restrict homes)
{
	const uint32_t mask = (uint32_t) (count_slots(t) - 1);
	int64_t hashes[BF_BATCH_ROWS];

	for (int32_t k = 0; k < t->n_hashed; k++)
		hash_words(t, k, words[k], list[n_listed - 1] + 1, hashes);
	for (int32_t at = 0; at < n_listed; at++)
		homes[at] = (uint32_t) hashes[list[at]] & mask;
	memset(homes + n_listed, 0, ROWS_AHEAD * sizeof *homes);
}

BfStatus
bfi_word_table_find(BfiWordTable *t, const int64_t *const *words, const uint16_t *list,
					int32_t n_listed, uint32_t *ids, BfError *err)
{
	uint32_t homes[BF_BATCH_ROWS + ROWS_AHEAD];

	BF_ASSERT(n_listed > 0 && t->n_hashed > 0);
	BF_TRY(make_room(t, n_listed, err));
	find_homes(t, words, list, n_listed, homes);
	switch (t->n_words)
	{
		case 1: find_tuples(t, words, list, homes, n_listed, ids, 1); break;
		case 2: find_tuples(t, words, list, homes, n_listed, ids, 2); break;
		case 3: find_tuples(t, words, list, homes, n_listed, ids, 3); break;
		case 4: find_tuples(t, words, list, homes, n_listed, ids, 4); break;
		default: find_tuples(t, words, list, homes, n_listed, ids, (size_t) t->n_words); break;
	}
	return BF_OK;
}
