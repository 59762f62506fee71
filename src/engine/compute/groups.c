/*
 * engine/compute/groups.c: see groups.h.
 *
 * Every key becomes a 64-bit word: a number its bits, bytes the number that they got when they
 * first came, looked up once per dictionary entry. A hash table over these words finds the group.
 *
 * As long as all keys lie in small ranges, the shortcut stands in for the table: an array with a
 * place for every combination. It is filled anew when keys leave the ranges; those at least double
 * then, which keeps that rare. Where nobody asks for the group of a row, a single key only sets the
 * bit of its place: bits stay in the CPU's cache where the shortcut would not.
 */
#include "engine/compute/groups.h"

#include "base/map.h"
#include "engine/compute/internal.h"
#include "kernels/kernels.h"

/* Rows whose slots are on their way from memory. */
#define ROWS_AHEAD 16
/* Of a dictionary so small all entries get a number, and rows need no words. */
#define FEW_ENTRIES 256
/* Where runs of equal keys save less than half the rows, so many batches are not searched for them.
 */
#define RUNS_REST 31

typedef struct Key
{
	BfLaneKind kind;
	BfLane words; /* of the batch; INT */
	int64_t *room;
	/* BYTES */
	BfMap numbers;
	BfBuffer *texts;   /* BfView by number */
	BfBuffer *entries; /* uint32_t by code: number + 1, 0 = not looked up */
	uint64_t epoch;
	const uint32_t *codes; /* of the batch, instead of words.data; NULL: none */
	/* In the shortcut: `size` places from `base` on, and behind them one for NULL. */
	int64_t base;
	uint32_t size;
} Key;

struct BfGroups
{
	BfArena *arena; /* borrowed */
	uint64_t seed;
	int32_t n_keys;
	Key *keys;
	uint32_t n;
	BfBuffer *words;	/* per group: n_keys words, then one with a bit for each NULL */
	BfBuffer *slots;	/* uint32_t: group + 1, 0 = free; a power of two, at most half full */
	BfBuffer *shortcut; /* likewise, by place; empty: there is none */
	BfBuffer *seen;		/* a bit by place for keys that may have no group yet; or empty */
	uint32_t n_seen;
	int32_t runs_rest;
	bool in_table; /* the slots have all groups */
	size_t places_max;
	size_t places_allowed; /* at the beginning */
	BfArena *texts;		   /* owned by the other */
	int64_t *hashes;	   /* of a batch of rows or groups, and behind them as many words */
};

#define U32(buffer) ((uint32_t *) (void *) (buffer)->data)

BfStatus
bf_groups_new(BfArena *a, int32_t n_keys, size_t shortcut_bytes, BfGroups **out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfGroups *g;

	BF_ASSERT(n_keys >= 0 && n_keys <= BF_GROUPS_KEYS_MAX);
	BF_NEW(a, g, 1, err);
	g->arena = a;
	g->n_keys = n_keys;
	g->places_max = (shortcut_bytes < UINT32_MAX ? shortcut_bytes : UINT32_MAX) / sizeof(uint32_t);
	g->places_allowed = g->places_max;
	BF_TRY(bf_arena_child(a, "keys", SIZE_MAX, &g->texts, err));
	bf_arena_dense(g->texts);
	if (n_keys > 0)
		BF_TRY(host->random(host, &g->seed, sizeof g->seed, err));
	BF_NEW(a, g->keys, n_keys, err);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->words, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->slots, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->shortcut, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->seen, err));
	for (Key *k = g->keys; k < g->keys + n_keys; k++)
	{
		bf_map_init(&k->numbers, a, g->seed);
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &k->texts, err));
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &k->entries, err));
	}
	*out = g;
	return BF_OK;
}

void
bf_groups_empty(BfGroups *g)
{
	g->in_table = false;
	g->words->len = g->shortcut->len = g->seen->len = g->n = g->n_seen = 0;
	g->places_max = g->places_allowed;
	bf_arena_reset(g->texts);
	for (Key *k = g->keys; k < g->keys + g->n_keys; k++)
	{
		bf_map_clear(&k->numbers);
		k->texts->len = k->entries->len = k->size = 0;
	}
}

/* ---- keys as words ---- */

static BfStatus
number_of_hashed(BfArena *a, Key *k, BfView text, uint64_t hash, int64_t *number, BfError *err)
{
	int64_t *found = bf_map_find(&k->numbers, text.ptr, text.len, hash);

	if (found == NULL)
	{
		BF_TRY_PTR(a, text.ptr, bf_arena_memdup(a, text.ptr, text.len), err);
		BF_TRY(bf_buffer_append(k->texts, &text, sizeof text, err));
		BF_TRY(
			bf_map_put_borrowed(&k->numbers, text.ptr, text.len, hash, k->numbers.n, &found, err));
	}
	BF_ASSERT(k->texts->len == k->numbers.n * sizeof text);
	*number = *found;
	return BF_OK;
}

static BfStatus
number_of_text(BfArena *a, Key *k, BfView text, int64_t *number, BfError *err)
{
	return number_of_hashed(a, k, text, bf_map_hash(&k->numbers, text.ptr, text.len), number, err);
}

/* A word of rows at a time, so that their slots are on the way from memory together. */
static BfStatus
number_word(BfArena *a, Key *k, const BfView *texts, uint64_t rows, int64_t *out, BfError *err)
{
	uint64_t hashes[64];

	for (uint64_t left = rows; left != 0; left &= left - 1)
	{
		const int i = __builtin_ctzll(left);

		hashes[i] = bf_map_hash(&k->numbers, texts[i].ptr, texts[i].len);
		bf_map_prefetch(&k->numbers, hashes[i]);
	}
	for (uint64_t left = rows; left != 0; left &= left - 1)
		__builtin_prefetch(
			k->numbers.slots[hashes[__builtin_ctzll(left)] & (k->numbers.n_slots - 1)].key.bytes);
	for (; rows != 0; rows &= rows - 1)
	{
		const int i = __builtin_ctzll(rows);

		BF_TRY(number_of_hashed(a, k, texts[i], hashes[i], &out[i], err));
	}
	return BF_OK;
}

/* Numbers the entries that a word of rows is the first to use. */
static BfStatus
number_entries(BfArena *a, Key *k, const BfLane *l, const uint32_t *codes, uint64_t rows,
			   BfError *err)
{
	uint32_t *entries = U32(k->entries);
	uint32_t unknown[64];
	BfView texts[64];
	int64_t numbers[64];
	int n = 0;

	for (; rows != 0; rows &= rows - 1)
	{
		unknown[n] = codes[__builtin_ctzll(rows)];
		BF_ASSERT(unknown[n] < (uint32_t) l->n_entries);
		n += entries[unknown[n]] == 0;
	}
	if (n == 0)
		return BF_OK;
	for (int i = 0; i < n; i++)
		texts[i] = l->data.views[unknown[i]];
	BF_TRY(number_word(a, k, texts, UINT64_MAX >> (64 - n), numbers, err));
	for (int i = 0; i < n; i++)
		entries[unknown[i]] = (uint32_t) numbers[i] + 1;
	return BF_OK;
}

static BfStatus
number_texts(BfArena *a, Key *k, const BfLane *l, const uint64_t *rows, int32_t n, BfError *err)
{
	uint64_t wanted[BF_VALIDITY_WORDS];
	const uint32_t *codes = l->codes;
	int64_t *out = k->room;
	uint32_t *entries;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		wanted[w] = rows[w] & bf_lane_valid(l, w);
	if (codes == NULL)
	{
		for (int32_t w = 0; w < bf_lane_words(n); w++)
			BF_TRY(number_word(a, k, l->data.views + w * 64, wanted[w], out + w * 64, err));
		return BF_OK;
	}
	if (k->epoch != l->epoch)
		k->entries->len = 0;
	k->epoch = l->epoch;
	BF_TRY(bf_buffer_grow(k->entries, (size_t) l->n_entries * sizeof *entries, err));
	entries = U32(k->entries);
	if (l->n_entries <= FEW_ENTRIES)
	{
		k->codes = codes;
		for (int32_t i = l->n_entries - 1; i >= 0 && entries[i] == 0; i--)
		{
			BF_TRY(number_of_text(a, k, l->data.views[i], out, err));
			entries[i] = (uint32_t) *out + 1;
		}
		return BF_OK;
	}
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		BF_TRY(number_entries(a, k, l, codes + w * 64, wanted[w], err));
	BF_EACH_ROW(wanted, n, out[i] = entries[codes[i]] - 1);
	return BF_OK;
}

static BfStatus
make_words(const BfGroups *g, Key *k, const BfLane *l, const uint64_t *rows, int32_t n,
		   BfError *err)
{
	BF_ASSERT(l->kind != BF_LANE_TRUTH);
	k->kind = l->kind;
	k->words = *l;
	k->codes = NULL;
	if (k->room == NULL && (l->kind != BF_LANE_INT || l->valid != NULL))
		BF_NEW(g->arena, k->room, BF_BATCH_ROWS, err);
	if (l->kind == BF_LANE_INT)
		return BF_OK;
	k->words =
		(BfLane){.valid = l->valid, .data.ints = k->room, .low = INT64_MIN, .high = INT64_MAX};
	if (l->kind == BF_LANE_FLOAT)
	{
		memcpy(k->room, l->data.floats, (size_t) n * sizeof *k->room);
		return BF_OK;
	}
	BF_TRY(number_texts(g->texts, k, l, rows, n, err));
	k->words.low = 0;
	k->words.high = k->numbers.n > 0 ? k->numbers.n - 1 : 0;
	return BF_OK;
}

static inline int64_t
word_of_row(const Key *k, int64_t row)
{
	return k->codes != NULL ? U32(k->entries)[k->codes[row]] - 1 : k->words.data.ints[row];
}

static inline void
words_of_row(const BfGroups *g, int64_t row, int64_t *words)
{
	int64_t nulls = 0;

	for (int32_t k = 0; k < g->n_keys; k++)
	{
		bool valid = bf_valid(g->keys[k].words.valid, (int32_t) row);

		words[k] = valid ? word_of_row(&g->keys[k], row) : (int64_t) g->seed;
		nulls |= (int64_t) !valid << k;
	}
	words[g->n_keys] = nulls;
}

/* ---- the table ---- */

static inline const int64_t *
words_of(const BfGroups *g, uint32_t group)
{
	BF_ASSERT(group < g->n);
	return (const int64_t *) (const void *) g->words->data +
		   (size_t) group * ((size_t) g->n_keys + 1);
}

/* Takes the words of one more key into the hashes. */
static void
mix(const BfGroups *g, int32_t key, const int64_t *words, int32_t n)
{
	for (int32_t i = 0; key == 0 && i < n; i++)
		g->hashes[i] = (int64_t) g->seed;
	bf_kernels()->hash(words, g->hashes, n, g->hashes);
}

/* Sets the words of the rows by key, and behind those their bits for NULLs. */
static void
hash_rows(const BfGroups *g, const uint64_t *rows, int32_t n, const int64_t **words)
{
	int64_t *nulls = g->hashes + BF_BATCH_ROWS;

	memset(nulls, 0, (size_t) n * sizeof *nulls);
	for (int32_t key = 0; key < g->n_keys; key++)
	{
		const Key *k = &g->keys[key];
		bool plain = k->codes == NULL && k->words.valid == NULL;

		if (!plain)
			BF_EACH_ROW(rows, n, {
				const bool valid = bf_valid(k->words.valid, (int32_t) i);

				k->room[i] = valid ? word_of_row(k, i) : (int64_t) g->seed;
				nulls[i] |= (int64_t) !valid << key;
			});
		words[key] = plain ? k->words.data.ints : k->room;
		mix(g, key, words[key], n);
	}
	words[g->n_keys] = nulls;
}

/* One copy for each small number of keys. There is room for all rows to be new groups. */
static inline __attribute__((always_inline)) void
find_hashed(BfGroups *g, const int64_t *const *words, const uint16_t *list, int32_t n,
			uint32_t *restrict ids, const size_t n_words)
{
	const size_t mask = g->slots->len / sizeof(uint32_t) - 1;
	const int64_t *hashes = g->hashes;
	uint32_t *restrict slots = U32(g->slots);
	int64_t *restrict stored = (int64_t *) (void *) g->words->data;
	uint32_t n_groups = g->n;

	for (int32_t at = 0; at < n; at++)
	{
		const size_t row = list[at];
		size_t slot = (size_t) hashes[row] & mask;

		if (at + ROWS_AHEAD < n)
		{
			const uint32_t soon = slots[(size_t) hashes[list[at + ROWS_AHEAD / 2]] & mask];

			__builtin_prefetch(&slots[(size_t) hashes[list[at + ROWS_AHEAD]] & mask]);
			__builtin_prefetch(stored + (soon - (soon > 0)) * n_words);
		}
		for (; slots[slot] != 0; slot = (slot + 1) & mask)
		{
			int64_t differ = 0;

#pragma GCC unroll 4
			for (size_t k = 0; k < n_words; k++)
				differ |= stored[(slots[slot] - 1) * n_words + k] ^ words[k][row];
			if (differ == 0)
				break;
		}
		if (slots[slot] == 0)
		{
#pragma GCC unroll 4
			for (size_t k = 0; k < n_words; k++)
				stored[n_groups * n_words + k] = words[k][row];
			slots[slot] = ++n_groups;
		}
		ids[row] = slots[slot] - 1;
	}
	g->n = n_groups;
	g->words->len = n_groups * n_words * sizeof *stored;
}

static void
place_group(const BfGroups *g, uint32_t group, uint32_t i)
{
	const size_t mask = g->slots->len / sizeof(uint32_t) - 1;
	size_t slot = (size_t) g->hashes[i] & mask;

	__builtin_prefetch(&U32(g->slots)[(size_t) g->hashes[i + ROWS_AHEAD] & mask]);
	while (U32(g->slots)[slot] != 0)
		slot = (slot + 1) & mask;
	U32(g->slots)[slot] = group + 1;
}

/* Afterwards it is at most half full, and has room for a batch of new groups. */
static BfStatus
fit_table(BfGroups *g, int32_t n_more, BfError *err)
{
	size_t bytes = 1024;

	BF_NEVER(err, g->n > INT32_MAX);
	while (bytes <= ((size_t) g->n + (size_t) n_more) * 2 * sizeof(uint32_t))
		bytes *= 2;
	if (bytes <= g->slots->len && g->in_table)
		return BF_OK;
	if (g->hashes == NULL)
		BF_NEW(g->arena, g->hashes, 2 * BF_BATCH_ROWS, err);
	bytes = bytes < g->slots->len ? g->slots->len : bytes;
	g->in_table = true;
	g->slots->len = 0;
	BF_TRY(bf_buffer_grow(g->slots, bytes, err));
	for (uint32_t first = 0; first < g->n; first += BF_BATCH_ROWS)
	{
		uint32_t n = g->n - first < BF_BATCH_ROWS ? g->n - first : BF_BATCH_ROWS;
		int64_t *words = g->hashes + BF_BATCH_ROWS;

		BF_TRY(bf_check_cancel(bf_arena_host(g->arena), err));
		for (int32_t key = 0; key < g->n_keys; key++)
		{
			for (uint32_t i = 0; i < n; i++)
				words[i] = words_of(g, first + i)[key];
			mix(g, key, words, (int32_t) n);
		}
		for (uint32_t i = 0; i < n; i++)
			place_group(g, first + i, i);
	}
	return BF_OK;
}

/* ---- the shortcut ---- */

static bool
has_places(const Key *k)
{
	return k->size > 0 && k->words.low >= k->base && (bf_i128) k->words.high - k->base < k->size;
}

/* Twice the range that the key had and has now. false: that is too much. */
static bool
widen(Key *k, size_t places_max)
{
	bf_i128 low = k->words.low;
	bf_i128 end = (bf_i128) k->words.high + 1;

	if (k->size > 0 && k->base < low)
		low = k->base;
	if (k->size > 0 && (bf_i128) k->base + k->size > end)
		end = (bf_i128) k->base + k->size;
	if (2 * (end - low) > (bf_i128) places_max)
		return false;
	k->size = (uint32_t) (2 * (end - low));
	if (k->kind == BF_LANE_INT)
		low -= k->size / 4;
	k->base = low < INT64_MIN ? INT64_MIN : (int64_t) low;
	BF_ASSERT(has_places(k));
	return true;
}

static inline uint32_t *
place_of(const BfGroups *g, const int64_t *words)
{
	uint32_t place = 0;

	for (int32_t i = 0; i < g->n_keys; i++)
	{
		const Key *k = &g->keys[i];

		place = place * (k->size + 1) +
				(words[g->n_keys] >> i & 1 ? k->size : (uint32_t) (words[i] - k->base));
	}
	BF_ASSERT(place < g->shortcut->len / sizeof place);
	return &U32(g->shortcut)[place];
}

BfStatus
bf_groups_settle(BfGroups *g, BfError *err)
{
	uint32_t *shortcut = U32(g->shortcut);
	const uint32_t *seen = U32(g->seen);
	uint32_t n = 0;
	int64_t *words;
	Key k;

	if (g->n_seen == 0)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(g->words, (size_t) g->n_seen * 2 * sizeof *words, err));
	words = (int64_t *) (void *) g->words->data;
	k = *g->keys; /* which no store can change */
	for (uint32_t place = 0; place <= k.size; place++)
		if ((shortcut[place] | (seen[place / 32] >> place % 32 & 1)) != 0)
		{
			*words++ = place == k.size ? (int64_t) g->seed : k.base + place;
			*words++ = place == k.size;
			shortcut[place] = ++n;
		}
	g->n = n;
	g->words->len = (size_t) g->n * 2 * sizeof *words;
	g->seen->len = g->n_seen = 0;
	return BF_OK;
}

/* Afterwards there is a place for every row of the batch, or no shortcut. */
static BfStatus
fit_shortcut(BfGroups *g, BfError *err)
{
	size_t places = 1;

	/* The numbers of a single text are as dense as its groups. */
	if (g->n_keys == 1 && g->keys->kind == BF_LANE_BYTES && g->places_max > 0)
		g->places_max = UINT32_MAX / 2;
	for (Key *k = g->keys; k < g->keys + g->n_keys; k++)
	{
		if (!has_places(k))
		{
			BF_TRY(bf_groups_settle(g, err));
			g->shortcut->len = 0;
			if (!widen(k, g->places_max))
				g->places_max = 0;
		}
		places *= (size_t) k->size + 1;
		if (places > g->places_max)
		{
			g->places_max = g->shortcut->len = 0;
			return BF_OK;
		}
	}
	if (g->shortcut->len > 0)
		return BF_OK;
	BF_TRY(bf_buffer_grow(g->shortcut, places * sizeof(uint32_t), err));
	for (uint32_t group = 0; group < g->n; group++)
		*place_of(g, words_of(g, group)) = group + 1;
	return BF_OK;
}

/* Takes one more key into the places of rows; behind the last key they become groups, UINT32_MAX
 * where there is none yet. Returns the bits that any result has. One copy for each end. */
static inline __attribute__((always_inline)) uint32_t
add_key(const BfGroups *g, const Key *k, const uint64_t *rows, int32_t n, uint32_t *places,
		const bool first, const bool last)
{
	const uint32_t *shortcut = U32(g->shortcut);
	const uint32_t *entries = U32(k->entries);
	const uint32_t *codes = k->codes;
	const int64_t *words = k->words.data.ints;
	uint32_t base = (uint32_t) k->base;
	uint32_t size = k->size;
	uint32_t any = 0;

#define ADD(offset)                                                       \
	BF_EACH_ROW(rows, n, {                                                \
		uint32_t place = (first ? 0 : places[i] * (size + 1)) + (offset); \
                                                                          \
		BF_ASSERT(place < g->shortcut->len / sizeof place);               \
		any |= places[i] = last ? shortcut[place] - 1 : place;            \
	})

	if (k->words.valid != NULL)
		ADD(bf_valid(k->words.valid, (int32_t) i) ? (uint32_t) word_of_row(k, i) - base : size)
	else if (codes != NULL)
		ADD(entries[codes[i]] - 1)
	else
		ADD((uint32_t) words[i] - base)
	return any;
}

/* One or two keys with few codes and no NULL. */
static bool
has_few_codes(const BfGroups *g)
{
	size_t combinations = 1;

	if (g->n_keys > 2)
		return false;
	for (const Key *k = g->keys; k < g->keys + g->n_keys; k++)
	{
		if (k->codes == NULL || k->words.valid != NULL)
			return false;
		combinations *= k->entries->len / sizeof(uint32_t);
	}
	return combinations <= FEW_ENTRIES;
}

/* The group of each combination of codes first, then one step for a row, whether it counts or not.
 */
static bool
look_up_codes(const BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *restrict ids)
{
	const Key *a = g->keys, *b = a + g->n_keys - 1;
	size_t n_a = a->entries->len / sizeof *ids, n_b = a == b ? 1 : b->entries->len / sizeof *ids;
	uint32_t groups[FEW_ENTRIES];
	uint32_t any = 0;

	for (size_t i = 0; i < n_a; i++)
		for (size_t k = 0; k < n_b; k++)
		{
			int64_t words[3] = {U32(a->entries)[i] - 1, a == b ? 0 : U32(b->entries)[k] - 1, 0};

			any |= groups[i * n_b + k] = *place_of(g, words) - 1;
		}
	if (a == b && n_a <= 8)
		bf_kernels()->gather_of_eight(groups, a->codes, n, ids);
	else if (a == b)
		bf_kernels()->gather32(groups, a->codes, n, ids);
	else
#pragma GCC unroll 8
		for (int32_t i = 0; i < n; i++)
			ids[i] = groups[a->codes[i] * n_b + b->codes[i]];
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (uint64_t out = ~rows[w]; out != 0 && w * 64 + __builtin_ctzll(out) < n; out &= out - 1)
			ids[w * 64 + __builtin_ctzll(out)] = 0;
	return any != UINT32_MAX || bf_kernels()->greatest_code(ids, n) != UINT32_MAX;
}

/* false: some rows may have no group yet. */
static bool
look_up(const BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *ids)
{
	const Key *k = g->keys;

	if (g->n_keys == 0)
	{
		BF_EACH_ROW(rows, n, ids[i] = g->n - 1);
		return g->n > 0;
	}
	if (n >= FEW_ENTRIES && has_few_codes(g) && bf_validity_count(rows, n) > n / 2)
		return look_up_codes(g, rows, n, ids);
	if (g->n_keys == 1)
		return add_key(g, k, rows, n, ids, true, true) != UINT32_MAX;
	add_key(g, k, rows, n, ids, true, false);
	while (++k < g->keys + g->n_keys - 1)
		add_key(g, k, rows, n, ids, false, false);
	return add_key(g, k, rows, n, ids, false, true) != UINT32_MAX;
}

/* ---- both ---- */

static BfStatus
find_row(BfGroups *g, int64_t row, uint32_t *id, BfError *err)
{
	int64_t words[BF_GROUPS_KEYS_MAX + 1];
	uint32_t *slot;

	words_of_row(g, row, words);
	slot = place_of(g, words);
	if (*slot == 0)
	{
		BF_TRY(bf_buffer_append(g->words, words, ((size_t) g->n_keys + 1) * sizeof *words, err));
		*slot = ++g->n;
	}
	*id = *slot - 1;
	return BF_OK;
}

/* Of one key without NULLs. */
static BfStatus
mark_seen(BfGroups *g, const uint64_t *rows, int32_t n, BfError *err)
{
	const int64_t *words = g->keys->words.data.ints;
	uint32_t base = (uint32_t) g->keys->base;
	uint32_t fresh = 0;
	uint32_t *seen;

	BF_ASSERT(g->n_keys == 1 && g->shortcut->len > 0);
	BF_TRY(bf_buffer_grow(g->seen, ((size_t) g->keys->size / 32 + 1) * sizeof *seen, err));
	seen = U32(g->seen);
	BF_EACH_ROW(rows, n, {
		uint32_t place = (uint32_t) words[i] - base;
		uint32_t before = seen[place / 32];

		seen[place / 32] = before | (uint32_t) 1 << place % 32;
		fresh += seen[place / 32] != before;
	});
	g->n_seen += fresh;
	return BF_OK;
}

static BfStatus
take_keys(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n, BfError *err)
{
	for (int32_t k = 0; k < g->n_keys; k++)
		BF_TRY(make_words(g, &g->keys[k], keys[k], rows, n, err));
	return fit_shortcut(g, err);
}

static BfStatus
find_in_table(BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *ids, BfError *err)
{
	const size_t n_words = (size_t) g->n_keys + 1;
	const int64_t *words[BF_GROUPS_KEYS_MAX + 1];
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n_listed = bf_bits_list(rows, n, list);

	BF_TRY(fit_table(g, n_listed, err));
	BF_TRY(bf_buffer_reserve(g->words, ((size_t) n_listed + 1) * n_words * sizeof(int64_t), err));
	hash_rows(g, rows, n, words);
	if (n_words == 2)
		find_hashed(g, words, list, n_listed, ids, 2);
	else if (n_words == 3)
		find_hashed(g, words, list, n_listed, ids, 3);
	else
		find_hashed(g, words, list, n_listed, ids, n_words);
	return BF_OK;
}

static BfStatus
find_rows(BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *ids, BfError *err)
{
	if (g->shortcut->len == 0)
		return find_in_table(g, rows, n, ids, err);
	if (!look_up(g, rows, n, ids))
		BF_EACH_ROW(rows, n, if (ids[i] == UINT32_MAX) BF_TRY(find_row(g, i, &ids[i], err)))
	return BF_OK;
}

/* Sets a byte for each row whose key may differ from that of the row before it. */
static void
mark_changes(const BfLane *l, int32_t n, uint8_t *restrict changes)
{
	const uint32_t *restrict codes = l->codes;
	const int64_t *restrict words = l->data.ints;

	if (codes != NULL)
		for (int32_t i = 1; i < n; i++)
			changes[i] |= codes[i] != codes[i - 1];
	else if (l->kind != BF_LANE_BYTES)
		for (int32_t i = 1; i < n; i++)
			changes[i] |= bf_load64le(words + i) != bf_load64le(words + i - 1);
	else if (!bf_lane_is_absent(l))
		memset(changes, 1, (size_t) n);
}

/* Joined rows often come in runs of equal keys. Sets the rows that begin one, unless most do. */
static bool
find_runs(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n, uint64_t *firsts)
{
	uint8_t changes[BF_BATCH_ROWS];

	if (g->n_keys < 2 || !g->in_table || g->runs_rest-- > 0)
		return false;
	memset(changes, 0, sizeof changes);
	for (int32_t k = 0; k < g->n_keys; k++)
		mark_changes(keys[k], n, changes);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		uint64_t word = ~(rows[w] << 1);

		for (int32_t k = 0; k < g->n_keys; k++)
			word |= bf_lane_valid(keys[k], w) ^ bf_lane_valid(keys[k], w) << 1;
		/* The product gathers the low bits of eight bytes in the highest. */
		for (int32_t i = 0; i < 64; i += 8)
			word |= bf_load64le(changes + w * 64 + i) * UINT64_C(0x0102040810204080) >> 56 << i;
		firsts[w] = rows[w] & word;
	}
	g->runs_rest = 2 * bf_validity_count(firsts, n) > bf_validity_count(rows, n) ? RUNS_REST : 0;
	return g->runs_rest == 0;
}

BfStatus
bf_groups_find(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			   uint32_t *ids, BfError *err)
{
	uint64_t firsts[BF_VALIDITY_WORDS];
	const bool has_runs = find_runs(g, keys, rows, n, firsts);
	uint32_t id = 0;

	BF_TRY(take_keys(g, keys, has_runs ? firsts : rows, n, err));
	BF_TRY(find_rows(g, has_runs ? firsts : rows, n, ids, err));
	if (has_runs)
		BF_EACH_ROW(rows, n, ids[i] = id = bf_valid(firsts, (int32_t) i) ? ids[i] : id);
	return BF_OK;
}

BfStatus
bf_groups_add(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			  uint32_t *scratch, BfError *err)
{
	BF_TRY(take_keys(g, keys, rows, n, err));
	if (g->n_keys == 1 && g->shortcut->len > 0 && g->keys->codes == NULL &&
		g->keys->words.valid == NULL)
		return mark_seen(g, rows, n, err);
	return find_rows(g, rows, n, scratch, err);
}

static int64_t
word_of_last_seen(const BfGroups *g)
{
	size_t at = g->seen->len / sizeof(uint32_t);

	BF_ASSERT(g->n_seen > 0);
	while (U32(g->seen)[--at] == 0)
		continue;
	return g->keys->base + ((int64_t) at * 32 + 31 - __builtin_clz(U32(g->seen)[at]));
}

BfStatus
bf_groups_take_unsettled(BfGroups *g, BfGroups *from, uint32_t *scratch, BfError *err)
{
	uint64_t rows[BF_VALIDITY_WORDS];
	int64_t *words;
	BfLane l;

	if (from->n_seen == 0 || from->keys->kind != BF_LANE_INT)
		return BF_OK;
	BF_NEW_RAW(from->arena, words, BF_BATCH_ROWS, err);
	l = (BfLane){BF_LANE_INT, .data.ints = words, .high = word_of_last_seen(from)};
	for (int64_t at = 0; from->n_seen > 0;)
	{
		int32_t n = 0;

		for (; n + 32 <= BF_BATCH_ROWS && (uint32_t) n < from->n_seen; at++)
			for (uint32_t left = U32(from->seen)[at]; left != 0; left &= left - 1)
				words[n++] = from->keys->base + (at * 32 + __builtin_ctz(left));
		from->n_seen -= (uint32_t) n;
		l.low = words[0];
		bf_bits_first(rows, n, BF_VALIDITY_WORDS);
		BF_TRY(bf_groups_add(g, &(const BfLane *){&l}, rows, n, scratch, err));
	}
	from->seen->len = 0;
	return BF_OK;
}

uint32_t
bf_groups_count(const BfGroups *g)
{
	return g->n;
}

bool
bf_groups_hashes(const BfGroups *g)
{
	bool hashes = g->in_table;

	for (int32_t k = 0; k < g->n_keys; k++)
		hashes |= g->keys[k].kind == BF_LANE_BYTES;
	return hashes;
}

size_t
bf_groups_bytes(const BfGroups *g)
{
	size_t bytes = g->words->len + g->slots->len + g->shortcut->len + g->seen->len;

	bytes += bf_arena_bytes(g->texts) + (size_t) g->n_seen * 2 * sizeof(int64_t);
	for (int32_t k = 0; k < g->n_keys; k++)
		bytes += g->keys[k].texts->len + g->keys[k].entries->len;
	return bytes;
}

BfCell
bf_groups_key(const BfGroups *g, uint32_t group, int32_t key)
{
	const int64_t *words = words_of(g, group);
	bool is_null = (words[g->n_keys] >> key & 1) != 0;

	BF_ASSERT(key >= 0 && key < g->n_keys && g->n_seen == 0);
	if (is_null || g->keys[key].kind != BF_LANE_BYTES)
		return (BfCell){.is_null = is_null, .v.i = words[key]};
	return (BfCell){.v.view =
						((const BfView *) (const void *) g->keys[key].texts->data)[words[key]]};
}

BfLane
bf_groups_lane(const BfGroups *g, int32_t key, uint32_t first, int32_t n, BfLaneRoom *room)
{
	const Key *k = &g->keys[key];
	const BfView *texts = (const BfView *) (const void *) k->texts->data;
	const size_t n_keys = (size_t) g->n_keys;
	const int64_t *words = words_of(g, first);

	BF_ASSERT(first + (uint32_t) n <= g->n && g->n_seen == 0);
	memset(room->valid, 0xff, sizeof room->valid);
	for (int32_t i = 0; i < n; i++, words += n_keys + 1)
		if (BF_UNLIKELY((words[n_keys] >> key & 1) != 0))
			bf_lane_put(room, k->kind, i, (BfCell){.is_null = true});
		else if (k->kind == BF_LANE_BYTES)
			((BfView *) room->data)[i] = texts[words[key]];
		else
			memcpy((int64_t *) room->data + i, words + key, sizeof *words);
	return bf_lane_close(room, k->kind, n);
}
