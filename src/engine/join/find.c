/*
 * engine/join/find.c: looks keys up in a join's table; see table.h.
 */
#include "engine/compute/hash.h"
#include "engine/join/internal.h"

static void
find_directly(const BfJoinTable *t, const int64_t *keys, uint64_t *rows, int32_t n,
			  uint32_t *matches)
{
	const uint32_t *slots = t->slots;
	const uint64_t n_slots = t->n_slots;
	const uint64_t low = (uint64_t) t->low;

	for (int32_t w = 0; w < bf_lane_words(n); w++, keys += 64, matches += 64)
	{
		uint64_t hits = 0;

		if (rows[w] == UINT64_MAX)
		{
#pragma GCC unroll 8
			for (int bit = 63; bit >= 0; bit--)
			{
				const uint64_t distance = (uint64_t) keys[bit] - low;
				const uint32_t inside = -(uint32_t) (distance < n_slots);

				matches[bit] = slots[distance & inside] & inside;
				hits = hits << 1 | (matches[bit] != 0);
			}
		}
		else
			for (uint64_t left = rows[w]; left != 0; left &= left - 1)
			{
				const int bit = __builtin_ctzll(left);
				const uint64_t distance = (uint64_t) keys[bit] - low;

				matches[bit] = distance < n_slots ? slots[distance] : 0;
				hits |= (uint64_t) (matches[bit] != 0) << bit;
			}
		rows[w] = hits;
	}
}

static uint64_t
present_of(const BfJoinTable *t, const int64_t *keys, uint64_t rows)
{
	const uint64_t range = bfi_join_distance(t, t->high);
	uint64_t present = 0;

	for (; rows != 0; rows &= rows - 1)
	{
		const int bit = __builtin_ctzll(rows);
		const uint64_t at = bfi_join_distance(t, keys[bit]);

		if (at <= range)
			present |= (t->present[at / 64] >> at % 64 & 1) << bit;
	}
	return present;
}

/* Moves each of a word's rows on to a slot that is free or has its tag, and sets its match to that
 * slot's row. Returns the rows that have found one. No branch depends on a slot. */
static inline uint64_t
find_tags(const BfJoinTable *t, const int64_t *hashes, uint64_t *at, uint64_t rows,
		  uint32_t *matches)
{
	const uint32_t *slots = t->slots;
	const uint32_t row_mask = t->row_mask;
	const uint64_t mask = t->n_slots - 1;
	uint64_t hits = 0;

	while (rows != 0)
		for (uint64_t left = rows; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);
			const uint32_t slot = slots[at[bit]++ & mask];
			const uint64_t hit =
				(uint64_t) ((slot != 0) & ((slot & ~row_mask) == bfi_join_tag(t, hashes[bit])));

			matches[bit] = slot & row_mask & -(uint32_t) hit;
			hits |= hit << bit;
			rows ^= (hit | (slot == 0)) << bit;
		}
	return hits;
}

/* Returns the rows of one word whose match has another key. */
static inline uint64_t
find_strangers(const BfJoinTable *t, const BfLane *const *keys, int64_t first, uint64_t rows,
			   const uint32_t *matches)
{
	uint64_t strangers = 0;

	for (int32_t k = 0; k < t->how->n_keys; k++)
	{
		const BfColumn *c = bfi_join_key_column(t, k);

		for (uint64_t left = rows; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);

			strangers |= (uint64_t) !bfi_join_key_equals(c, matches[bit], keys[k], first + bit)
						 << bit;
		}
	}
	return strangers;
}

/* A word of rows at a time, so that their slots are on the way from memory together. */
static void
find_by_hash(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows, int32_t n,
			 uint32_t *matches)
{
	int64_t hashes[BF_BATCH_ROWS];

	for (int32_t w = 0; t->present != NULL && w < bf_lane_words(n); w++)
		rows[w] = present_of(t, keys[0]->data.ints + w * 64, rows[w]);
	bf_hash_rows(keys, t->how->n_keys, t->seed, rows, n, hashes);
	for (int32_t first = 0; first < n; first += 64)
	{
		uint64_t open = rows[first / 64];
		uint64_t at[64];

		for (uint64_t left = open; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);

			at[bit] = (uint64_t) hashes[first + bit];
			__builtin_prefetch(&t->slots[at[bit] & (t->n_slots - 1)]);
		}
		for (rows[first / 64] = 0; open != 0;)
		{
			const uint64_t hits = find_tags(t, hashes + first, at, open, matches + first);

			open = find_strangers(t, keys, first, hits, matches + first);
			rows[first / 64] |= hits & ~open;
		}
	}
}

void
bf_join_table_find(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows, int32_t n,
				   uint32_t *matches)
{
	memset(matches, 0, (size_t) n * sizeof *matches);
	if (t->how->n_keys == 0 && t->columns->n > 1)
		BF_EACH_ROW(rows, n, matches[i] = 1)
	else if (t->direct)
		find_directly(t, keys[0]->data.ints, rows, n, matches);
	else
		find_by_hash(t, keys, rows, n, matches);
}

static inline uint32_t
after_skip(const BfJoinTable *t, uint32_t at)
{
	return at + 1 + atomic_load_explicit(&t->skips[at], memory_order_relaxed);
}

/* The members on the way learn where it ends. Threads may overwrite a skip with a shorter one. */
uint32_t
bf_join_table_skip_matched(const BfJoinTable *t, BfJoinSpan span)
{
	uint32_t end = span.first;

	while (end < span.end && bf_join_table_is_matched(t, t->members[end]))
		end = after_skip(t, end);
	for (uint32_t at = span.first, next; at < end; at = next)
	{
		next = after_skip(t, at);
		if (next < end)
			atomic_store_explicit(&t->skips[at], end - at - 1, memory_order_relaxed);
	}
	return end < span.end ? end : span.end;
}
