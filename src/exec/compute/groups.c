/*
 * exec/compute/groups.c: see groups.h.
 *
 * Every key becomes a 64-bit word: a number its bits, bytes the number that they got when they
 * first came, looked up once per dictionary entry. A hash table over these words finds the group.
 *
 * Where all keys lie in small ranges, the shortcut stands in front of the table: an array with a
 * place for every combination. It is only a cache, so it is simply cleared when keys leave the
 * ranges; those at least double then, which keeps that rare.
 */
#include "exec/compute/groups.h"

#include "base/map.h"
#include "exec/compute/internal.h"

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
	size_t places_max;
	uint32_t *places; /* of the batch's rows */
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
	if (n_keys > 0)
		BF_TRY(host->random(host, &g->seed, sizeof g->seed, err));
	BF_NEW(a, g->keys, n_keys, err);
	BF_NEW_RAW(a, g->places, BF_BATCH_ROWS, err);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->words, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->slots, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &g->shortcut, err));
	for (Key *k = g->keys; k < g->keys + n_keys; k++)
	{
		bf_map_init(&k->numbers, a, g->seed);
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &k->texts, err));
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &k->entries, err));
	}
	*out = g;
	return BF_OK;
}

/* ---- keys as words ---- */

static BfStatus
number_of_text(BfArena *a, Key *k, BfView text, int64_t *number, BfError *err)
{
	uint64_t hash = bf_map_hash(&k->numbers, text.ptr, text.len);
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
		BF_EACH_ROW(wanted, n, BF_TRY(number_of_text(a, k, l->data.views[i], &out[i], err)));
		return BF_OK;
	}
	if (k->epoch != l->epoch)
		k->entries->len = 0;
	k->epoch = l->epoch;
	BF_TRY(bfi_compute_grow(k->entries, (size_t) l->n_entries * sizeof *entries, err));
	entries = U32(k->entries);
	BF_EACH_ROW(wanted, n, {
		BF_ASSERT(codes[i] < (uint32_t) l->n_entries);
		if (BF_UNLIKELY(entries[codes[i]] == 0))
		{
			BF_TRY(number_of_text(a, k, l->data.views[codes[i]], &out[i], err));
			entries[codes[i]] = (uint32_t) out[i] + 1;
		}
		out[i] = entries[codes[i]] - 1;
	});
	return BF_OK;
}

static BfStatus
make_words(BfArena *a, Key *k, const BfLane *l, const uint64_t *rows, int32_t n, BfError *err)
{
	BF_ASSERT(l->kind != BF_LANE_TRUTH);
	k->kind = l->kind;
	k->words = *l;
	if (l->kind == BF_LANE_INT)
		return BF_OK;
	if (k->room == NULL)
		BF_NEW(a, k->room, BF_BATCH_ROWS, err);
	k->words =
		(BfLane){.valid = l->valid, .data.ints = k->room, .low = INT64_MIN, .high = INT64_MAX};
	if (l->kind == BF_LANE_FLOAT)
	{
		memcpy(k->room, l->data.floats, (size_t) n * sizeof *k->room);
		return BF_OK;
	}
	BF_TRY(number_texts(a, k, l, rows, n, err));
	k->words.low = 0;
	k->words.high = k->numbers.n > 0 ? k->numbers.n - 1 : 0;
	return BF_OK;
}

/* ---- the table ---- */

static inline const int64_t *
words_of(const BfGroups *g, uint32_t group)
{
	BF_ASSERT(group < g->n);
	return (const int64_t *) (const void *) g->words->data +
		   (size_t) group * ((size_t) g->n_keys + 1);
}

/* The slot of the group with these words, or the free one where it belongs. */
static inline uint32_t *
slot_of(const BfGroups *g, const int64_t *words)
{
	size_t mask = g->slots->len / sizeof(uint32_t) - 1;
	uint64_t hash = g->seed;

	for (int32_t k = 0; k <= g->n_keys; k++)
	{
		bf_u128 product = (bf_u128) (hash ^ (uint64_t) words[k]) * UINT64_C(0x9e3779b97f4a7c15);

		hash = (uint64_t) product ^ (uint64_t) (product >> 64);
	}
	for (;; hash++)
	{
		uint32_t *slot = &U32(g->slots)[hash & mask];
		int32_t k = 0;

		if (*slot == 0)
			return slot;
		while (k <= g->n_keys && words_of(g, *slot - 1)[k] == words[k])
			k++;
		if (k > g->n_keys)
			return slot;
	}
}

static BfStatus
grow_table(BfGroups *g, BfError *err)
{
	size_t bytes = g->slots->len == 0 ? 1024 : g->slots->len * 2;

	BF_NEVER(err, g->n > INT32_MAX);
	g->slots->len = 0;
	BF_TRY(bfi_compute_grow(g->slots, bytes, err));
	for (uint32_t group = 0; group < g->n; group++)
	{
		if (group % BF_BATCH_ROWS == 0)
			BF_TRY(bf_check_cancel(bf_arena_host(g->arena), err));
		*slot_of(g, words_of(g, group)) = group + 1;
	}
	return BF_OK;
}

static BfStatus
find_row(BfGroups *g, int32_t row, uint32_t *id, BfError *err)
{
	int64_t words[BF_GROUPS_KEYS_MAX + 1];
	int64_t nulls = 0;
	uint32_t *slot;

	for (int32_t k = 0; k < g->n_keys; k++)
	{
		bool valid = bf_valid(g->keys[k].words.valid, row);

		words[k] = valid ? g->keys[k].words.data.ints[row] : 0;
		nulls |= (int64_t) !valid << k;
	}
	words[g->n_keys] = nulls;
	if (BF_UNLIKELY((size_t) g->n * 2 * sizeof *slot >= g->slots->len))
		BF_TRY(grow_table(g, err));
	slot = slot_of(g, words);
	if (*slot == 0)
	{
		BF_TRY(bf_buffer_append(g->words, words, ((size_t) g->n_keys + 1) * sizeof *words, err));
		*slot = ++g->n;
	}
	*id = *slot - 1;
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

/* Afterwards there is a place for every row of the batch, or no shortcut. */
static BfStatus
fit_shortcut(BfGroups *g, BfError *err)
{
	size_t places = 1;

	for (Key *k = g->keys; k < g->keys + g->n_keys; k++)
	{
		if (!has_places(k))
		{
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
	return bfi_compute_grow(g->shortcut, places * sizeof(uint32_t), err);
}

static void
add_to_places(const Key *k, int32_t n, uint32_t *restrict places)
{
	const int64_t *restrict words = k->words.data.ints;
	const uint64_t *valid = k->words.valid;
	uint32_t base = (uint32_t) k->base;
	uint32_t size = k->size;
	int32_t i = 0;

	/* A count that it knows lets the compiler use vector instructions. */
	for (; valid == NULL && i + 16 <= n; i += 16)
		for (size_t j = (size_t) i; j < (size_t) i + 16; j++)
			places[j] = places[j] * (size + 1) + ((uint32_t) words[j] - base);
	for (; i < n; i++)
		places[i] =
			places[i] * (size + 1) + (bf_valid(valid, i) ? (uint32_t) words[i] - base : size);
}

BfStatus
bf_groups_find(BfGroups *g, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			   uint32_t *ids, BfError *err)
{
	uint32_t *places = g->places;
	uint32_t *shortcut;

	for (int32_t k = 0; k < g->n_keys; k++)
		BF_TRY(make_words(g->arena, &g->keys[k], keys[k], rows, n, err));
	BF_TRY(fit_shortcut(g, err));
	if (g->shortcut->len == 0)
	{
		BF_EACH_ROW(rows, n, BF_TRY(find_row(g, i, &ids[i], err)));
		return BF_OK;
	}
	shortcut = U32(g->shortcut);
	memset(places, 0, (size_t) n * sizeof *places);
	for (int32_t k = 0; k < g->n_keys; k++)
		add_to_places(&g->keys[k], n, places);
	BF_EACH_ROW(rows, n, {
		BF_ASSERT(places[i] < g->shortcut->len / sizeof *shortcut);
		if (BF_UNLIKELY(shortcut[places[i]] == 0))
		{
			BF_TRY(find_row(g, i, &ids[i], err));
			shortcut[places[i]] = ids[i] + 1;
		}
		ids[i] = shortcut[places[i]] - 1;
	});
	return BF_OK;
}

uint32_t
bf_groups_count(const BfGroups *g)
{
	return g->n;
}

size_t
bf_groups_bytes(const BfGroups *g)
{
	size_t bytes = g->words->len + g->slots->len + g->shortcut->len;

	for (int32_t k = 0; k < g->n_keys; k++)
		bytes += g->keys[k].texts->len + g->keys[k].entries->len;
	return bytes;
}

BfCell
bf_groups_key(const BfGroups *g, uint32_t group, int32_t key)
{
	const int64_t *words = words_of(g, group);
	BfCell cell = {.is_null = (words[g->n_keys] >> key & 1) != 0, .v.i = words[key]};

	BF_ASSERT(key >= 0 && key < g->n_keys);
	if (!cell.is_null && g->keys[key].kind == BF_LANE_BYTES)
		cell.v.view = ((const BfView *) (const void *) g->keys[key].texts->data)[words[key]];
	return cell;
}
