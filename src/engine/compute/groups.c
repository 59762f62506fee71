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

#include "engine/compute/internal.h"
#include "engine/compute/text_table.h"
#include "kernels/kernels.h"

/* Of a dictionary so small all entries get a number, and rows need no words. */
#define FEW_ENTRIES 256
/* Where runs of equal keys save less than a third of the rows, so many batches are not searched for
 * them.
 */
#define RUNS_REST 31

static_assert(BF_GROUPS_KEYS_MAX < BFI_TUPLE_WORDS_MAX, "a tuple has one more word, for NULLs");

typedef struct Key
{
	BfLaneKind kind;
	bool may_be_null; /* in some batch so far */
	BfLane words;	  /* of the batch; INT */
	int64_t *room;
	/* BYTES */
	BfiTextTable texts;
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
	int32_t n_keys;
	Key *keys;
	BfiWordTable table; /* per group: n_keys words, then one with a bit for each NULL */
	BfBuffer *shortcut; /* uint32_t by place: group + 1, 0 = free; empty: there is none */
	BfBuffer *seen;		/* a bit by place for keys that may have no group yet; or empty */
	uint32_t n_seen;
	int32_t runs_rest;
	int32_t n_repeats;
	size_t places_max;
	size_t places_allowed; /* at the beginning */
	BfArena *texts;		   /* owned by the other */
	int64_t *nulls;		   /* the last words of the rows of a batch; NULL until needed */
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
	g->table = (BfiWordTable){.n_words = n_keys + 1, .n_hashed = n_keys};
	g->places_max = (shortcut_bytes < UINT32_MAX ? shortcut_bytes : UINT32_MAX) / sizeof(uint32_t);
	g->places_allowed = g->places_max;
	BF_TRY(bf_arena_child(a, "keys", SIZE_MAX, &g->texts, err));
	bf_arena_dense(g->texts);
	if (n_keys > 0)
		BF_TRY(host->random(host, &g->table.seed, sizeof g->table.seed, err));
	BF_NEW(a, g->keys, n_keys, err);
	BF_TRY(bfi_word_table_init(a, &g->table, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->shortcut, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->seen, err));
	for (Key *k = g->keys; k < g->keys + n_keys; k++)
	{
		BF_TRY(bfi_text_table_init(a, g->texts, g->table.seed, &k->texts, err));
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &k->entries, err));
	}
	*out = g;
	return BF_OK;
}

void
bf_groups_empty(BfGroups *g)
{
	bfi_word_table_empty(&g->table);
	g->shortcut->len = g->seen->len = g->n_seen = 0;
	g->places_max = g->places_allowed;
	bf_arena_reset(g->texts);
	for (Key *k = g->keys; k < g->keys + g->n_keys; k++)
	{
		bfi_text_table_empty(&k->texts);
		k->entries->len = k->size = 0;
	}
}

/* ---- keys as words ---- */

/* Numbers n entries of a dictionary. */
static BfStatus
number_entries(Key *k, const BfLane *l, const uint32_t *codes, int32_t n, BfError *err)
{
	BfView texts[BF_BATCH_ROWS];
	uint64_t rows[BF_VALIDITY_WORDS];
	uint32_t numbers[BF_BATCH_ROWS];

	if (n == 0)
		return BF_OK;
	for (int32_t i = 0; i < n; i++)
		texts[i] = l->data.views[codes[i]];
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	BF_TRY(bfi_text_table_find(&k->texts, texts, rows, n, numbers, err));
	for (int32_t i = 0; i < n; i++)
		U32(k->entries)[codes[i]] = numbers[i] + 1;
	return BF_OK;
}

static BfStatus
number_codes(Key *k, const BfLane *l, const uint64_t *rows, int32_t n, BfError *err)
{
	const uint32_t *codes = l->codes;
	uint32_t unknown[BF_BATCH_ROWS] = {};
	int64_t *out = k->room;
	int32_t n_unknown = 0;
	uint32_t *entries;

	if (k->epoch != l->epoch)
		k->entries->len = 0;
	k->epoch = l->epoch;
	BF_TRY(bf_buffer_grow(k->entries, (size_t) l->n_entries * sizeof *entries, err));
	entries = U32(k->entries);
	if (l->n_entries <= FEW_ENTRIES)
	{
		k->codes = codes;
		for (int32_t i = l->n_entries - 1; i >= 0 && entries[i] == 0; i--)
			unknown[n_unknown++] = (uint32_t) i;
		return number_entries(k, l, unknown, n_unknown, err);
	}
	BF_EACH_ROW(rows, n, {
		BF_ASSERT(codes[i] < (uint32_t) l->n_entries);
		unknown[n_unknown] = codes[i];
		n_unknown += entries[codes[i]] == 0;
	});
	BF_TRY(number_entries(k, l, unknown, n_unknown, err));
	BF_EACH_ROW(rows, n, out[i] = entries[codes[i]] - 1);
	return BF_OK;
}

static BfStatus
number_texts(Key *k, const BfLane *l, const uint64_t *rows, int32_t n, BfError *err)
{
	uint64_t wanted[BF_VALIDITY_WORDS] = {};
	uint32_t numbers[BF_BATCH_ROWS];
	int64_t *out = k->room;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		wanted[w] = rows[w] & bf_lane_valid(l, w);
	if (l->codes != NULL)
		return number_codes(k, l, wanted, n, err);
	BF_TRY(bfi_text_table_find(&k->texts, l->data.views, wanted, n, numbers, err));
	BF_EACH_ROW(wanted, n, out[i] = numbers[i]);
	return BF_OK;
}

static BfStatus
make_words(const BfGroups *g, Key *k, const BfLane *l, const uint64_t *rows, int32_t n,
		   BfError *err)
{
	BF_ASSERT(l->kind != BF_LANE_TRUTH);
	k->kind = l->kind;
	k->may_be_null |= l->valid != NULL;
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
	BF_TRY(number_texts(k, l, rows, n, err));
	k->words.low = 0;
	k->words.high = k->texts.hashes.n > 0 ? k->texts.hashes.n - 1 : 0;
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

		words[k] = valid ? word_of_row(&g->keys[k], row) : (int64_t) g->table.seed;
		nulls |= (int64_t) !valid << k;
	}
	words[g->n_keys] = nulls;
}

/* ---- the table ---- */

static inline const int64_t *
words_of(const BfGroups *g, uint32_t group)
{
	BF_ASSERT(group < g->table.n);
	return bfi_word_table_tuple(&g->table, group);
}

/* Makes whole words of rows NULL, since compilers make vectors of a loop with a fixed length. */
static void
fill_nulls(int64_t *restrict words, int64_t *restrict nulls, int32_t n, int64_t word, int64_t bit)
{
	for (int32_t first = 0; first < n; first += 64)
		for (int32_t i = 0; i < 64; i++)
		{
			words[first + i] = word;
			nulls[first + i] |= bit;
		}
}

/* Sets the words of the rows by key, and behind those their bits for NULLs. */
static BfStatus
words_of_rows(BfGroups *g, const uint64_t *rows, int32_t n, const int64_t **words, BfError *err)
{
	words[g->n_keys] = bf_lane_zeros()->data.ints;
	for (int32_t key = 0; key < g->n_keys; key++)
	{
		const Key *k = &g->keys[key];

		words[key] = k->codes == NULL && k->words.valid == NULL ? k->words.data.ints : k->room;
		if (k->words.valid == NULL)
		{
			if (k->codes != NULL)
				BF_EACH_ROW(rows, n, k->room[i] = word_of_row(k, i));
			continue;
		}
		if (g->nulls == NULL)
			BF_NEW_RAW(g->arena, g->nulls, BF_BATCH_ROWS, err);
		if (words[g->n_keys] != g->nulls)
			words[g->n_keys] =
				memset(g->nulls, 0, (size_t) bf_lane_words(n) * 64 * sizeof *g->nulls);
		if (bf_lane_is_absent(&k->words))
			fill_nulls(k->room, g->nulls, n, (int64_t) g->table.seed, INT64_C(1) << key);
		else
			BF_EACH_ROW(rows, n, {
				const bool valid = bf_valid(k->words.valid, (int32_t) i);

				k->room[i] = valid ? word_of_row(k, i) : (int64_t) g->table.seed;
				g->nulls[i] |= (int64_t) !valid << key;
			});
	}
	return BF_OK;
}

static BfStatus
find_in_table(BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *ids, BfError *err)
{
	const int64_t *words[BF_GROUPS_KEYS_MAX + 1];
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n_listed = bf_bits_list(rows, n, list);

	if (n_listed == 0)
		return BF_OK;
	BF_TRY(words_of_rows(g, rows, n, words, err));
	return bfi_word_table_find(&g->table, words, list, n_listed, ids, err);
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
	BF_TRY(bf_buffer_reserve(g->table.words, (size_t) g->n_seen * 2 * sizeof *words, err));
	words = (int64_t *) (void *) g->table.words->data;
	k = *g->keys; /* which no store can change */
	for (uint32_t place = 0; place <= k.size; place++)
		if ((shortcut[place] | (seen[place / 32] >> place % 32 & 1)) != 0)
		{
			*words++ = place == k.size ? (int64_t) g->table.seed : k.base + place;
			*words++ = place == k.size;
			shortcut[place] = ++n;
		}
	g->table.n = n;
	g->table.words->len = (size_t) g->table.n * 2 * sizeof *words;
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
	for (uint32_t group = 0; group < g->table.n; group++)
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

	BF_ASSERT(g->n_keys <= 2);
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
		BF_EACH_ROW(rows, n, ids[i] = g->table.n - 1);
		return g->table.n > 0;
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
		BF_TRY(
			bf_buffer_append(g->table.words, words, ((size_t) g->n_keys + 1) * sizeof *words, err));
		*slot = ++g->table.n;
	}
	*id = *slot - 1;
	return BF_OK;
}

/* Does the work of find_row() without a branch, for one text without NULLs of which many are new.
 */
static BfStatus
find_fresh_texts(BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *ids, BfError *err)
{
	const int64_t *numbers = g->keys->words.data.ints;
	uint32_t *shortcut = U32(g->shortcut);
	uint32_t n_groups = g->table.n;
	int64_t *words;

	BF_ASSERT(g->keys->base == 0);
	BF_TRY(bf_buffer_reserve(g->table.words, (size_t) n * 2 * sizeof *words, err));
	words = bfi_word_table_tuple(&g->table, 0);
	BF_EACH_ROW(rows, n, {
		const uint32_t known = shortcut[numbers[i]];

		words[(size_t) n_groups * 2] = numbers[i];
		words[(size_t) n_groups * 2 + 1] = 0;
		n_groups += known == 0;
		shortcut[numbers[i]] = known | (n_groups & -(uint32_t) (known == 0));
		ids[i] = shortcut[numbers[i]] - 1;
	});
	g->table.n = n_groups;
	g->table.words->len = (size_t) n_groups * 2 * sizeof *words;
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
find_rows(BfGroups *g, const uint64_t *rows, int32_t n, uint32_t *ids, BfError *err)
{
	if (g->shortcut->len == 0)
		return find_in_table(g, rows, n, ids, err);
	if (g->n_keys == 1 && g->keys->kind == BF_LANE_BYTES && g->keys->codes == NULL &&
		g->keys->words.valid == NULL && g->keys->texts.hashes.n > g->table.n + (uint32_t) n / 16)
		return find_fresh_texts(g, rows, n, ids, err);
	if (!look_up(g, rows, n, ids))
		BF_EACH_ROW(rows, n, if (ids[i] == UINT32_MAX) BF_TRY(find_row(g, i, &ids[i], err)))
	return BF_OK;
}

/* Sets the rows whose key may differ from that of the row before, and the first of each word. */
static void
mark_changes(const BfLane *l, int32_t n, uint64_t *changes)
{
	uint64_t same[BF_VALIDITY_WORDS] = {0};
	int64_t codes[BF_BATCH_ROWS];
	const int64_t *words = l->codes != NULL ? codes : l->data.ints;

	if (bf_lane_is_absent(l))
		return;
	for (int32_t i = 0; l->codes != NULL && i < n; i++)
		codes[i] = l->codes[i];
	if (l->codes != NULL || l->kind != BF_LANE_BYTES)
		bf_kernels()->equal(words, words + 1, n - 1, same);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		changes[w] |= ~(same[w] << 1) | (bf_lane_valid(l, w) ^ bf_lane_valid(l, w) << 1);
}

/* Joined and sorted rows come in runs of equal keys. Sets the rows that begin one, unless most do.
 */
static bool
find_runs(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n, uint64_t *firsts)
{
	int32_t n_runs;

	if (n == 0 || g->runs_rest-- > 0)
		return false;
	for (int32_t w = 0; w < BF_VALIDITY_WORDS; w++)
		firsts[w] = w < bf_lane_words(n) ? ~(rows[w] << 1) : 0;
	for (int32_t k = 0; k < g->n_keys; k++)
		mark_changes(keys[k], n, firsts);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		firsts[w] &= rows[w];
	n_runs = bf_validity_count(firsts, n);
	g->runs_rest = 3 * n_runs > 2 * bf_validity_count(rows, n) ? RUNS_REST : 0;
	return g->runs_rest == 0;
}

/* The shortcut is faster than the search for runs. */
static bool
skips_repeats(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			  uint64_t *firsts)
{
	const bool skips = g->table.is_indexed && find_runs(g, keys, rows, n, firsts);

	g->n_repeats = skips ? bf_validity_count(rows, n) - bf_validity_count(firsts, n) : 0;
	return skips;
}

/* Gives each row the group of its run's first row, which is in the same word. It has no branch,
 * since no CPU can guess the lengths of runs. */
static void
fill_runs(const uint64_t *rows, const uint64_t *firsts, int32_t n, uint32_t *ids)
{
	BF_EACH_ROW(rows, n, ids[i] = ids[i - __builtin_clzll(firsts[i / 64] << (63 - i % 64))]);
}

BfStatus
bf_groups_find(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			   uint32_t *ids, BfError *err)
{
	uint64_t firsts[BF_VALIDITY_WORDS];
	const bool has_runs = skips_repeats(g, keys, rows, n, firsts);

	BF_TRY(take_keys(g, keys, has_runs ? firsts : rows, n, err));
	BF_TRY(find_rows(g, has_runs ? firsts : rows, n, ids, err));
	if (has_runs)
		fill_runs(rows, firsts, n, ids);
	return BF_OK;
}

BfStatus
bf_groups_add(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			  uint32_t *scratch, BfError *err)
{
	uint64_t firsts[BF_VALIDITY_WORDS];

	if (skips_repeats(g, keys, rows, n, firsts))
		rows = firsts;
	BF_TRY(take_keys(g, keys, rows, n, err));
	if (g->n_keys == 1 && g->shortcut->len > 0 && g->keys->codes == NULL &&
		g->keys->words.valid == NULL)
		return mark_seen(g, rows, n, err);
	return find_rows(g, rows, n, scratch, err);
}

BfStatus
bf_groups_of_runs(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
				  uint32_t *ids, BfError *err)
{
	const size_t n_words = (size_t) g->table.n_words;
	const int64_t *words[BF_GROUPS_KEYS_MAX + 1];
	uint64_t firsts[BF_VALIDITY_WORDS];
	uint16_t list[BF_BATCH_ROWS];
	size_t n_runs;

	BF_ASSERT(g->table.n == 0 && g->n_seen == 0 && !g->table.is_indexed);
	if (!find_runs(g, keys, rows, n, firsts))
		return BF_OK;
	for (int32_t k = 0; k < g->n_keys; k++)
		BF_TRY(make_words(g, &g->keys[k], keys[k], firsts, n, err));
	BF_TRY(words_of_rows(g, firsts, n, words, err));
	n_runs = (size_t) bf_bits_list(firsts, n, list);
	BF_TRY(bf_buffer_grow(g->table.words, n_runs * n_words * sizeof **words, err));
	g->table.n = (uint32_t) n_runs;
	for (size_t k = 0; k < n_words; k++)
	{
		int64_t *restrict to = bfi_word_table_tuple(&g->table, 0) + k;

		for (size_t run = 0; run < n_runs; run++)
			to[run * n_words] = words[k][list[run]];
	}
	if (ids == NULL)
		return BF_OK;
	for (size_t run = 0; run < n_runs; run++)
		ids[list[run]] = (uint32_t) run;
	fill_runs(rows, firsts, n, ids);
	return BF_OK;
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
	return g->table.n;
}

bool
bf_groups_hashes(const BfGroups *g)
{
	bool hashes = g->table.is_indexed;

	for (int32_t k = 0; k < g->n_keys; k++)
		hashes |= g->keys[k].kind == BF_LANE_BYTES;
	return hashes;
}

int32_t
bf_groups_repeats(const BfGroups *g)
{
	return g->n_repeats;
}

size_t
bf_groups_bytes(const BfGroups *g)
{
	size_t bytes = bfi_word_table_bytes(&g->table) + g->shortcut->len + g->seen->len;

	bytes += bf_arena_bytes(g->texts) + (size_t) g->n_seen * 2 * sizeof(int64_t);
	for (int32_t k = 0; k < g->n_keys; k++)
		bytes += bfi_word_table_bytes(&g->keys[k].texts.hashes) + g->keys[k].texts.texts->len +
				 g->keys[k].entries->len;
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
	return (BfCell){.v.view = bfi_text_table_texts(&g->keys[key].texts)[words[key]]};
}

/* The overflow lane of a numeric key is nearly always absent, and must stay so in partitions. */
BfLane
bf_groups_lane(const BfGroups *g, int32_t key, uint32_t first, int32_t n, BfLaneRoom *room)
{
	const Key *k = &g->keys[key];
	const BfView *texts = bfi_text_table_texts(&k->texts);
	const size_t n_words = (size_t) g->table.n_words;
	const int64_t *words = words_of(g, first) + key;
	const int64_t *nulls = words_of(g, first) + g->n_keys;

	BF_ASSERT(first + (uint32_t) n <= g->table.n && g->n_seen == 0);
	if (k->kind == BF_LANE_BYTES && k->texts.hashes.n == 0)
		return bf_lane_nulls(k->kind);
	memset(room->valid, 0xff, sizeof room->valid);
	if (k->kind == BF_LANE_BYTES)
		for (size_t i = 0; i < (size_t) n; i++)
			((BfView *) room->data)[i] =
				texts[(nulls[i * n_words] >> key & 1) != 0 ? 0 : words[i * n_words]];
	else
		for (size_t i = 0; i < (size_t) n; i++)
			memcpy((int64_t *) room->data + i, words + i * n_words, sizeof *words);
	for (int32_t i = 0; k->may_be_null && i < n; i++)
		if ((nulls[(size_t) i * n_words] >> key & 1) != 0)
			bf_lane_put(room, k->kind, i, (BfCell){.is_null = true});
	return bf_lane_close(room, k->kind, n);
}
