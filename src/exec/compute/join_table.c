/*
 * exec/compute/join_table.c: see join_table.h.
 */
#include "exec/compute/join_table.h"

#include "exec/compute/hash.h"
#include "exec/compute/internal.h"

#define ROWS_MAX ((uint32_t) 1 << 30)
/* A link to the next row, and up to three slots. */
#define INDEX_BYTES_PER_ROW 16
/* A single integer key is its own slot number if that takes at most so many slots. */
#define DIRECT_SLOTS_PER_ROW 4
#define DIRECT_SLOTS_MIN 65536
#define PRESENT_BITS_PER_ROW 128
#define WORD_ROWS 64
/* Labels repeat, and are stored once. A column of more values is taken to have none that do. */
#define KNOWN_TEXTS_MAX 4096

BfStatus
bf_join_table_new(BfArena *a, const BfLaneKind *kinds, int32_t n_columns, int32_t n_keys,
				  BfJoinTable **out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfJoinTable *t;

	BF_ASSERT(n_keys > 0 && n_keys <= BF_JOIN_KEYS_MAX && n_keys <= n_columns);
	BF_NEW(a, t, 1, err);
	BF_NEW(a, t->columns, n_columns, err);
	t->passes = 1;
	t->n_keys = n_keys;
	t->n_columns = n_columns;
	for (int32_t i = 0; i < n_columns; i++)
		t->columns[i].kind = kinds[i];
	BF_TRY(host->random(host, &t->seed, sizeof t->seed, err));
	BF_TRY(bf_arena_child(a, "join table", SIZE_MAX, &t->arena, err));
	bf_arena_dense(t->arena);
	*out = t;
	return BF_OK;
}

static size_t
width_of(const BfJoinColumn *c)
{
	return c->kind == BF_LANE_BYTES ? sizeof(BfView) : sizeof(int64_t);
}

static int64_t *
words_of(const BfJoinColumn *c)
{
	return (int64_t *) (void *) c->values->data;
}

static BfView *
views_of(const BfJoinColumn *c)
{
	return (BfView *) (void *) c->values->data;
}

static const uint32_t *
codes_of(const BfJoinColumn *c)
{
	return (const uint32_t *) (const void *) c->codes->data;
}

uint32_t
bf_join_table_passes(const BfJoinTable *t, int64_t rows, size_t text_bytes, size_t bytes_max)
{
	const size_t by_rows = (size_t) rows / (ROWS_MAX / 2);
	size_t bytes = text_bytes + (size_t) rows * INDEX_BYTES_PER_ROW;

	for (const BfJoinColumn *c = t->columns; c < t->columns + t->n_columns; c++)
		bytes += (size_t) rows * width_of(c);
	return (uint32_t) (bytes / bytes_max > by_rows ? bytes / bytes_max : by_rows) + 1;
}

BfStatus
bf_join_table_clear(BfJoinTable *t, int64_t rows, BfError *err)
{
	const size_t room = (size_t) (rows + rows / 16 * (t->passes > 1)) + 1;

	bf_arena_reset(t->arena);
	t->n = 1;
	t->next = t->slots = NULL;
	t->present = NULL;
	for (BfJoinColumn *c = t->columns; c < t->columns + t->n_columns; c++)
	{
		c->epoch++;
		BF_TRY(bf_buffer_new(t->arena, SIZE_MAX, &c->values, err));
		BF_TRY(bf_buffer_new(t->arena, SIZE_MAX, &c->states, err));
		c->codes = NULL;
		if (c->kind == BF_LANE_BYTES && c >= t->columns + t->n_keys)
		{
			bf_map_init(&c->known, t->arena, t->seed);
			BF_TRY(bf_buffer_new(t->arena, SIZE_MAX, &c->codes, err));
			BF_TRY(bfi_compute_grow(c->codes, sizeof(uint32_t), err));
		}
		else
			BF_TRY(bf_buffer_reserve(c->values, room * width_of(c), err));
		BF_TRY(bfi_compute_grow(c->values, width_of(c), err));
	}
	return BF_OK;
}

void
bf_join_table_free(BfJoinTable *t)
{
	bf_arena_rewind(t->arena, (BfArenaMark){0});
}

/* Keys ---------------------------------------------------------------------------------------- */

static inline uint64_t
hash_of(const BfJoinTable *t, const BfLane *const *keys, int64_t row)
{
	uint64_t hash = t->seed;

	for (int32_t k = 0; k < t->n_keys; k++)
		if (keys[k]->kind == BF_LANE_BYTES)
			hash = bf_hash(hash, bf_lane_view(keys[k], row).ptr, bf_lane_view(keys[k], row).len);
		else
			hash = bfi_compute_mix(hash, (uint64_t) keys[k]->data.ints[row]);
	return bfi_compute_mix(hash, t->seed);
}

static inline bool
has_key(const BfJoinTable *t, uint32_t stored, const BfLane *const *keys, int64_t row)
{
	for (int32_t k = 0; k < t->n_keys; k++)
		if (keys[k]->kind == BF_LANE_BYTES
				? !bf_view_equal(views_of(&t->columns[k])[stored], bf_lane_view(keys[k], row))
				: words_of(&t->columns[k])[stored] != keys[k]->data.ints[row])
			return false;
	return true;
}

/* Clears the rows of other passes. `keyed` gets those of the rest that have no NULL key. */
static void
keep_pass(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows, int32_t n,
		  uint64_t *keyed)
{
	int64_t hashes[BF_BATCH_ROWS];

	if (t->passes > 1)
	{
		bf_hash_rows(keys, t->n_keys, BF_HASH_SEED, rows, n, hashes);
		for (int32_t w = 0; w < bf_lane_words(n); w++)
		{
			uint64_t mine = 0;

			for (uint64_t left = rows[w]; left != 0; left &= left - 1)
			{
				const int bit = __builtin_ctzll(left);

				mine |=
					(uint64_t) (bf_hash_range(hashes[w * WORD_ROWS + bit], t->passes) == t->pass)
					<< bit;
			}
			rows[w] = mine;
		}
	}
	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		keyed[w] = rows[w];
		for (int32_t k = 0; k < t->n_keys; k++)
			keyed[w] &= bf_lane_valid(keys[k], w);
	}
}

/* Filling ------------------------------------------------------------------------------------- */

static BfStatus
add_states(BfJoinColumn *c, uint32_t first, const BfLane *l, const uint16_t *list, int32_t n,
		   const BfLane *odd, BfError *err)
{
	for (int32_t i = 0; (l->valid != NULL || odd->high > 0) && i < n; i++)
	{
		const bool valid = bf_valid(l->valid, list[i]);

		if (valid && odd->data.ints[list[i]] == 0)
			continue;
		BF_TRY(bfi_compute_grow(c->states, (size_t) first + (size_t) i + 1, err));
		c->states->data[first + (uint32_t) i] = valid ? BF_JOIN_ODD : BF_JOIN_NULL;
	}
	return BF_OK;
}

static BfStatus
add_texts(BfArena *a, BfJoinColumn *c, const BfLane *l, const uint16_t *list, int32_t n,
		  BfError *err)
{
	size_t bytes = 0;
	BfView *views;
	uint8_t *copy;

	BF_TRY(bf_buffer_reserve(c->values, (size_t) n * sizeof *views, err));
	views = views_of(c) + c->values->len / sizeof *views;
	c->values->len += (size_t) n * sizeof *views;
	for (int32_t i = 0; i < n; i++)
	{
		views[i] = bf_valid(l->valid, list[i]) ? bf_lane_view(l, list[i]) : (BfView){NULL, 0};
		bytes += views[i].len;
	}
	BF_NEW_RAW(a, copy, bytes, err);
	for (BfView *v = views; v < views + n; copy += v++->len)
		v->ptr = v->len > 0 ? memcpy(copy, v->ptr, v->len) : copy;
	return BF_OK;
}

static BfStatus
find_code(BfArena *a, BfJoinColumn *c, const BfLane *l, uint16_t row, uint32_t *code, BfError *err)
{
	const BfView text = bf_valid(l->valid, row) ? bf_lane_view(l, row) : (BfView){NULL, 0};
	const uint64_t hash = bf_map_hash(&c->known, text.ptr, text.len);
	int64_t *found = bf_map_find(&c->known, text.ptr, text.len, hash);

	if (found == NULL)
	{
		const size_t next = c->values->len / sizeof text;

		BF_TRY(add_texts(a, c, l, &row, 1, err));
		BF_TRY(bf_map_put_borrowed(&c->known, views_of(c)[next].ptr, text.len, hash, (int64_t) next,
								   &found, err));
	}
	*code = (uint32_t) *found;
	return BF_OK;
}

static BfStatus
add_codes(BfArena *a, BfJoinColumn *c, const BfLane *l, const uint16_t *list, int32_t n,
		  BfError *err)
{
	uint32_t codes[BF_BATCH_ROWS];
	int32_t known = 0;

	for (; known < n && c->known.n < KNOWN_TEXTS_MAX; known++)
		BF_TRY(find_code(a, c, l, list[known], &codes[known], err));
	for (int32_t i = known; i < n; i++)
		codes[i] = (uint32_t) (c->values->len / sizeof(BfView)) + (uint32_t) (i - known);
	BF_TRY(add_texts(a, c, l, list + known, n - known, err));
	return bf_buffer_append(c->codes, codes, (size_t) n * sizeof *codes, err);
}

static BfStatus
add_values(BfArena *a, BfJoinColumn *c, uint32_t first, const BfLane *l, const uint16_t *list,
		   int32_t n, BfError *err)
{
	BF_ASSERT(l->kind == c->kind);
	if (c->kind == BF_LANE_BYTES)
		return (c->codes != NULL ? add_codes : add_texts)(a, c, l, list, n, err);
	BF_TRY(bf_buffer_reserve(c->values, (size_t) n * width_of(c), err));
	c->values->len += (size_t) n * width_of(c);
	for (int32_t i = 0; i < n; i++)
		memcpy(words_of(c) + first + i, l->data.ints + list[i], sizeof(int64_t));
	return BF_OK;
}

/* Leaves out a row that has the key of the row before it, which is cheap and common. */
static int32_t
without_repeats(const BfLane *key, uint16_t *list, int32_t n)
{
	int32_t kept = n > 0;

	for (int32_t i = 1; i < n; i++)
	{
		list[kept] = list[i];
		kept += key->data.ints[list[kept]] != key->data.ints[list[kept - 1]];
	}
	return kept;
}

BfStatus
bf_join_table_add(BfJoinTable *t, const BfLane *lanes, const BfLane *odd, int32_t n, BfError *err)
{
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	uint64_t rows[BF_VALIDITY_WORDS];
	uint64_t keyed[BF_VALIDITY_WORDS];
	uint16_t list[BF_BATCH_ROWS] = {0};
	int32_t n_new;

	for (int32_t k = 0; k < t->n_keys; k++)
		keys[k] = &lanes[k];
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	keep_pass(t, keys, rows, n, keyed);
	n_new = bf_bits_list(t->notes_matches ? rows : keyed, n, list);
	if (t->keys_suffice && t->n_keys == 1 && lanes->kind == BF_LANE_INT)
		n_new = without_repeats(lanes, list, n_new);
	if (t->n > ROWS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a join has more than %u rows of one key", ROWS_MAX);
	for (int32_t i = 0; i < t->n_columns; i++)
	{
		BF_TRY(add_values(t->arena, &t->columns[i], t->n, &lanes[i], list, n_new, err));
		BF_TRY(add_states(&t->columns[i], t->n, &lanes[i], list, n_new, &odd[i], err));
	}
	t->n += (uint32_t) n_new;
	return BF_OK;
}

/* The index ----------------------------------------------------------------------------------- */

static BfStatus
finish_column(BfJoinColumn *c, uint32_t n, BfError *err)
{
	int64_t *words = words_of(c);

	BF_TRY(bfi_compute_grow(c->states, c->states->len > 0 ? n : 0, err));
	if (c->kind != BF_LANE_INT)
		return BF_OK;
	c->low = c->high = words[0] = words[n - 1];
	for (uint32_t row = 1; row < n; row++)
	{
		c->low = words[row] < c->low ? words[row] : c->low;
		c->high = words[row] > c->high ? words[row] : c->high;
	}
	return BF_OK;
}

static inline uint32_t *
slot_of(const BfJoinTable *t, uint64_t hash, const BfLane *const *keys, int64_t row)
{
	for (;; hash++)
	{
		uint32_t *slot = &t->slots[hash & (t->n_slots - 1)];

		if (*slot == 0 || has_key(t, *slot, keys, row))
			return slot;
	}
}

static inline uint64_t
distance_of(const BfJoinTable *t, int64_t key)
{
	return (uint64_t) key - (uint64_t) t->columns->low;
}

static BfStatus
choose_index(BfJoinTable *t, BfError *err)
{
	const bool one_int = t->n_keys == 1 && t->columns->kind == BF_LANE_INT;
	const uint64_t range = one_int ? distance_of(t, t->columns->high) : UINT64_MAX;

	t->direct = range < (uint64_t) t->n * DIRECT_SLOTS_PER_ROW + DIRECT_SLOTS_MIN;
	t->n_slots = t->direct ? range + 1 : 2;
	while (!t->direct && t->n_slots < (uint64_t) t->n * 3 / 2)
		t->n_slots *= 2;
	BF_NEW(t->arena, t->slots, (int64_t) t->n_slots, err);
	if (!t->direct && range < (uint64_t) t->n * PRESENT_BITS_PER_ROW + DIRECT_SLOTS_MIN * 32)
		BF_NEW(t->arena, t->present, (int64_t) (range / WORD_ROWS + 1), err);
	return BF_OK;
}

static bool
has_null_key(const BfJoinTable *t, uint32_t row)
{
	for (const BfJoinColumn *c = t->columns; c < t->columns + t->n_keys; c++)
		if (c->states->len > 0 && c->states->data[row] == BF_JOIN_NULL)
			return true;
	return false;
}

static BfStatus
index_row(BfJoinTable *t, const BfLane *const *keys, uint32_t row, uint64_t hash, BfError *err)
{
	const uint64_t distance =
		t->direct || t->present != NULL ? distance_of(t, words_of(t->columns)[row]) : 0;
	uint32_t *slot = t->direct ? &t->slots[distance] : slot_of(t, hash, keys, row);

	if (t->present != NULL)
		t->present[distance / WORD_ROWS] |= UINT64_C(1) << distance % WORD_ROWS;
	if (*slot != 0 && !t->keys_suffice)
	{
		if (t->next == NULL)
			BF_NEW(t->arena, t->next, t->n, err);
		t->next[row] = *slot;
	}
	*slot = row;
	return BF_OK;
}

BfStatus
bf_join_table_finish(BfJoinTable *t, BfError *err)
{
	BfLane lanes[BF_JOIN_KEYS_MAX] = {0};
	const BfLane *keys[BF_JOIN_KEYS_MAX];

	for (int32_t k = 0; k < BF_JOIN_KEYS_MAX; k++)
		keys[k] = &lanes[k];
	for (int32_t i = 0; i < t->n_columns; i++)
		BF_TRY(finish_column(&t->columns[i], t->n, err));
	for (int32_t k = 0; k < t->n_keys; k++)
		lanes[k] = (BfLane){t->columns[k].kind, .data.raw = t->columns[k].values->data};
	BF_TRY(choose_index(t, err));
	for (uint32_t first = 1; first < t->n; first += WORD_ROWS)
	{
		const uint32_t n = t->n - first < WORD_ROWS ? t->n - first : WORD_ROWS;
		uint64_t hashes[WORD_ROWS] = {0};

		if (first % BF_BATCH_ROWS == 1)
			BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		for (uint32_t i = 0; !t->direct && i < n; i++)
		{
			hashes[i] = hash_of(t, keys, first + i);
			__builtin_prefetch(&t->slots[hashes[i] & (t->n_slots - 1)]);
		}
		for (uint32_t i = 0; i < n; i++)
			if (!t->notes_matches || !has_null_key(t, first + i))
				BF_TRY(index_row(t, keys, first + i, hashes[i], err));
	}
	if (t->notes_matches)
		BF_NEW(t->arena, t->matched, t->n, err);
	return BF_OK;
}

/* Finding ------------------------------------------------------------------------------------- */

static void
find_directly(const BfJoinTable *t, const int64_t *keys, uint64_t *found, int32_t n,
			  uint32_t *matches)
{
	const uint32_t *slots = t->slots;
	const uint64_t n_slots = t->n_slots;
	const uint64_t low = (uint64_t) t->columns->low;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		uint64_t hits = 0;

		for (uint64_t left = found[w]; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);
			const uint64_t distance = (uint64_t) keys[w * WORD_ROWS + bit] - low;
			const uint32_t match = distance < n_slots ? slots[distance] : 0;

			matches[w * WORD_ROWS + bit] = match;
			hits |= (uint64_t) (match != 0) << bit;
		}
		found[w] = hits;
	}
}

static uint64_t
present_of(const BfJoinTable *t, const int64_t *keys, uint64_t rows)
{
	const uint64_t range = distance_of(t, t->columns->high);
	uint64_t present = 0;

	for (; rows != 0; rows &= rows - 1)
	{
		const int bit = __builtin_ctzll(rows);
		const uint64_t at = distance_of(t, keys[bit]);

		if (at <= range)
			present |= (t->present[at / WORD_ROWS] >> at % WORD_ROWS & 1) << bit;
	}
	return present;
}

/* A word of rows, by one INT key. */
static uint64_t
find_integers(const BfJoinTable *t, const int64_t *keys, uint64_t rows, uint32_t *matches)
{
	const int64_t *stored = words_of(t->columns);
	const uint32_t *slots = t->slots;
	const uint64_t mask = t->n_slots - 1;
	uint64_t at[WORD_ROWS];
	uint64_t hits = 0;

	for (uint64_t left = rows; left != 0; left &= left - 1)
	{
		const int bit = __builtin_ctzll(left);

		at[bit] = bfi_compute_mix(bfi_compute_mix(t->seed, (uint64_t) keys[bit]), t->seed) & mask;
		__builtin_prefetch(&slots[at[bit]]);
	}
	/* Each round moves the rows that are left on by a slot, without a branch that depends on it. */
	while (rows != 0)
		for (uint64_t left = rows; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);
			const uint32_t row = slots[at[bit]];
			const uint64_t hit = (uint64_t) ((row != 0) & (stored[row] == keys[bit]));

			matches[bit] = row;
			hits |= hit << bit;
			rows ^= (hit | (row == 0)) << bit;
			at[bit] = (at[bit] + 1) & mask;
		}
	return hits;
}

/* A word of rows at a time, so that their slots are on the way from memory together. */
static uint64_t
find_by_hash(const BfJoinTable *t, const BfLane *const *keys, int64_t first, uint64_t rows,
			 uint32_t *matches)
{
	uint64_t hashes[WORD_ROWS];
	uint64_t hits = 0;

	if (t->present != NULL)
		rows = present_of(t, keys[0]->data.ints + first, rows);
	if (t->n_keys == 1 && keys[0]->kind == BF_LANE_INT)
		return find_integers(t, keys[0]->data.ints + first, rows, matches + first);
	for (uint64_t left = rows; left != 0; left &= left - 1)
	{
		const int bit = __builtin_ctzll(left);

		hashes[bit] = hash_of(t, keys, first + bit);
		__builtin_prefetch(&t->slots[hashes[bit] & (t->n_slots - 1)]);
	}
	for (uint64_t left = rows; left != 0; left &= left - 1)
	{
		const int bit = __builtin_ctzll(left);

		matches[first + bit] = *slot_of(t, hashes[bit], keys, first + bit);
		hits |= (uint64_t) (matches[first + bit] != 0) << bit;
	}
	return hits;
}

void
bf_join_table_find(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows, int32_t n,
				   uint32_t *matches, uint64_t *found)
{
	BF_ASSERT(t->slots != NULL);
	memset(matches, 0, (size_t) n * sizeof *matches);
	keep_pass(t, keys, rows, n, found);
	if (t->direct)
		find_directly(t, keys[0]->data.ints, found, n, matches);
	for (int32_t w = 0; !t->direct && w < bf_lane_words(n); w++)
		found[w] = find_by_hash(t, keys, (int64_t) w * WORD_ROWS, found[w], matches);
}

int32_t
bf_join_table_unmatched(const BfJoinTable *t, uint32_t *next, uint32_t *rows)
{
	int32_t n = 0;

	for (; *next < t->n && n < BF_BATCH_ROWS; ++*next)
	{
		rows[n] = *next;
		n += *next > 0 && !atomic_load_explicit(&t->matched[*next], memory_order_relaxed);
	}
	return n;
}

BfJoinCell
bf_join_cell(const BfJoinColumn *c, uint32_t row, BfCell *out)
{
	const BfJoinCell state = row == 0				? BF_JOIN_NULL
							 : row < c->states->len ? (BfJoinCell) c->states->data[row]
													: BF_JOIN_VALUE;

	*out = (BfCell){.is_null = state == BF_JOIN_NULL};
	memcpy(&out->v, c->values->data + (c->codes != NULL ? codes_of(c)[row] : row) * width_of(c),
		   width_of(c));
	return state;
}

/* Joined columns ------------------------------------------------------------------------------ */

/* Where few rows count, the others keep what an earlier batch has fetched from this column. */
static void
fetch(BfiNode *node, const BfJoinColumn *c, const uint32_t *matches, int32_t n)
{
	const uint32_t *codes = c->kind == BF_LANE_BYTES ? codes_of(c) : NULL;
	const int64_t *words = words_of(c);
	uint32_t *restrict to_codes = node->room.data;
	int64_t *restrict to_words = node->room.data;

	if (node->epoch == c->epoch && node->filled >= n && bf_validity_count(node->rows, n) < n / 2)
	{
		if (codes != NULL)
			BF_EACH_ROW(node->rows, n, to_codes[i] = codes[matches[i]])
		else
			BF_EACH_ROW(node->rows, n, memcpy(to_words + i, words + matches[i], sizeof *words))
		return;
	}
	node->epoch = c->epoch;
	node->filled = n;
	for (int32_t i = 0; codes != NULL && i < n; i++)
		to_codes[i] = codes[matches[i]];
	for (int32_t i = 0; codes == NULL && i < n; i++)
		memcpy(to_words + i, words + matches[i], sizeof *words);
}

BfStatus
bfi_compute_joined(BfiNode *node, const BfJoinedColumn *from, int32_t n, BfError *err)
{
	const BfJoinColumn *c = from->column;
	const uint32_t *matches = from->matches;
	const uint8_t *states = c->states->len > 0 ? c->states->data : NULL;
	bool odd = false;

	if (from->given != NULL)
	{
		node->lane = *from->given;
		return BF_OK;
	}
	fetch(node, c, matches, n);
	if (c->kind == BF_LANE_BYTES)
	{
		node->lane.data.raw = c->values->data;
		node->lane.codes = node->room.data;
		node->lane.n_entries = (int32_t) (c->values->len / sizeof(BfView));
		node->lane.epoch = c->epoch;
	}
	node->lane.low = c->low;
	node->lane.high = c->high;
	if (states == NULL && !from->may_lack)
		return BF_OK;
	memset(node->room.valid, 0, sizeof node->room.valid);
	BF_EACH_ROW(node->rows, n, {
		const uint8_t state = states == NULL ? BF_JOIN_VALUE : states[matches[i]];

		odd |= state == BF_JOIN_ODD;
		node->room.valid[i / 64] |= (uint64_t) (matches[i] != 0 && state != BF_JOIN_NULL) << i % 64;
	});
	node->lane.valid = node->room.valid;
	if (odd)
		BF_FAIL(err, BF_ERR_VALUE, "a joined value does not fit its lane");
	return BF_OK;
}
