/*
 * engine/join/table.c: makes the index of a join's table; see table.h.
 */
#include "engine/join/table.h"

#include "base/minmax.h"
#include "engine/compute/hash.h"
#include "engine/join/range_internal.h"
#include "engine/join/top_internal.h"
#include "engine/pipeline/each.h"
#include "kernels/kernels.h"

/* Up to three slots, and a share of the spans. */
#define INDEX_BYTES_PER_ROW 16
/* A single integer key is its own slot number if that takes at most so many slots. */
#define DIRECT_SLOTS_PER_ROW 4
#define DIRECT_SLOTS_MIN 32768
#define PRESENT_BITS_PER_ROW 128
#define PRESENT_BITS_MIN (UINT64_C(1) << 21)
#define ROWS_AHEAD 16
/* Threads insert rows with atomic operations, which pay from so many workers on. */
#define FILLING_WORKERS_MIN 3
/* Each of them gets at least this part of the rows from which threads pay. */
#define FILLING_PART 16

BfStatus
bf_join_table_new(BfArena *a, const BfJoining *how, BfShape shape, BfJoinTable **out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfJoinTable *t;

	BF_NEW(a, t, 1, err);
	t->how = how;
	*out = t;
	BF_TRY(host->random(host, &t->seed, sizeof t->seed, err));
	BF_TRY(bf_columns_new(a, shape, &t->columns, err));
	return bf_arena_child(a, "join index", SIZE_MAX, &t->arena, err);
}

size_t
bf_join_table_bytes(const BfJoinTable *t)
{
	const size_t extra = t->how->top != NULL	 ? BFI_TOP_BYTES_PER_ROW
						 : t->how->range != NULL ? BFI_RANGE_BYTES_PER_ROW
												 : 0;

	return bf_columns_bytes(t->columns) + t->columns->n * (INDEX_BYTES_PER_ROW + extra);
}

bool
bf_join_keys(const BfChunk *chunk, const int32_t *lanes, int32_t n_keys, const BfLane **keys,
			 uint64_t *keyed)
{
	uint64_t lost = 0;

	for (int32_t k = 0; k < n_keys; k++)
		keys[k] = &chunk->lanes[lanes[k]];
	for (int32_t w = 0; w < bf_lane_words(chunk->n); w++)
	{
		uint64_t word = chunk->rows[w];

		for (int32_t k = 0; k < n_keys; k++)
			word &= bf_lane_valid(keys[k], w);
		lost |= word ^ chunk->rows[w];
		keyed[w] = word;
	}
	return lost != 0;
}

/* Slots --------------------------------------------------------------------------------------- */

static BfStatus
choose_slots(BfJoinTable *t, BfError *err)
{
	const uint64_t n = t->columns->n;
	const BfColumn *key = bfi_join_has_integer_key(t) ? bfi_join_key_column(t, 0) : NULL;
	uint64_t range = UINT64_MAX;

	if (key != NULL && !bf_column_is_absent(key))
	{
		bf_kernels()->bounds(bf_column_words(key), (int32_t) n, &t->low, &t->high);
		range = (uint64_t) t->high - (uint64_t) t->low;
	}
	t->direct = range < n * DIRECT_SLOTS_PER_ROW + DIRECT_SLOTS_MIN;
	t->n_slots = t->direct ? range + 1 : 4;
	while (!t->direct && t->n_slots < n * 2)
		t->n_slots *= 2;
	t->row_mask = t->direct ? UINT32_MAX : UINT32_MAX >> __builtin_clz((uint32_t) n);
	BF_NEW(t->arena, t->slots, t->n_slots, err);
	if (!t->direct && range < n * PRESENT_BITS_PER_ROW + PRESENT_BITS_MIN)
		BF_NEW(t->arena, t->present, range / 64 + 1, err);
	return BF_OK;
}

/* Stores `value` in a slot that is free. Returns the slot's value, which may be another thread's.
 */
static inline uint32_t
claim_slot(uint32_t *slot, uint32_t value, const bool shared)
{
	_Atomic uint32_t *contested = (_Atomic uint32_t *) slot;
	uint32_t found = atomic_load_explicit(contested, memory_order_relaxed);

	if (found != 0)
		return found;
	if (!shared)
		return *slot = value;
	return atomic_compare_exchange_strong(contested, &found, value) ? value : found;
}

/* Returns the row that stands for the key of row i of the lanes, which is the table's row `own`. */
static inline uint32_t
insert_hashed(const BfJoinTable *t, int64_t hash, const BfLane *const *keys, int64_t i,
			  uint32_t own, const bool shared)
{
	const uint32_t tag = bfi_join_tag(t, hash);

	for (uint64_t at = (uint64_t) hash;; at++)
	{
		const uint32_t found = claim_slot(&t->slots[at & (t->n_slots - 1)], tag | own, shared);
		bool same = (found & ~t->row_mask) == tag;

		for (int32_t k = 0; same && found != (tag | own) && k < t->how->n_keys; k++)
			same = bfi_join_key_equals(bfi_join_key_column(t, k), found & t->row_mask, keys[k], i);
		if (same)
			return found & t->row_mask;
	}
}

/* Rows first to first + n, whose keys are these lanes. Sets heads[i] to the row that stands for
 * the key. */
static void
insert_rows(const BfJoinTable *t, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			uint32_t first, bool shared, uint32_t *heads)
{
	int64_t hashes[BF_BATCH_ROWS + ROWS_AHEAD];

	if (t->direct)
	{
		BF_EACH_ROW(rows, n,
					heads[i] = claim_slot(&t->slots[bfi_join_distance(t, keys[0]->data.ints[i])],
										  first + (uint32_t) i, shared));
		return;
	}
	bf_hash_rows(keys, t->how->n_keys, t->seed, rows, n, hashes);
	memset(hashes + n, 0, ROWS_AHEAD * sizeof *hashes);
	BF_EACH_ROW(rows, n, {
		__builtin_prefetch(&t->slots[(uint64_t) hashes[i + ROWS_AHEAD] & (t->n_slots - 1)]);
		heads[i] = insert_hashed(t, hashes[i], keys, i, first + (uint32_t) i, shared);
	});
}

/* A NULL key has some value in the keys' range, whose bit only costs a look-up. */
static void
mark_present(const BfJoinTable *t)
{
	const int64_t *keys = bf_column_words(bfi_join_key_column(t, 0));

	for (uint32_t row = 1; row < t->columns->n; row++)
	{
		const uint64_t distance = bfi_join_distance(t, keys[row]);

		t->present[distance / 64] |= UINT64_C(1) << distance % 64;
	}
}

/* Lanes that borrow the keys of n rows. `rows` gets those without a NULL key. */
static void
borrow_keys(const BfJoinTable *t, uint32_t first, int32_t n, BfLane *lanes, uint64_t *rows)
{
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	for (int32_t k = 0; k < t->how->n_keys; k++)
	{
		const BfColumn *c = bfi_join_key_column(t, k);

		lanes[k] = bf_lane_nulls(c->kind);
		if (!bf_column_is_absent(c))
			lanes[k] = c->kind == BF_LANE_BYTES
						   ? (BfLane){c->kind, .data.views = bf_column_entries(c),
									  .codes = bf_column_codes(c) + first, .n_entries = INT32_MAX}
						   : (BfLane){c->kind, .data.ints = bf_column_words(c) + first};
		for (int32_t i = 0; (c->valid.len > 0 || bf_column_is_absent(c)) && i < n; i++)
			rows[i / 64] &= ~((uint64_t) !bf_column_valid(c, first + (uint32_t) i) << i % 64);
	}
}

/* The rows of a table in equal shares. One more round of the loop makes the bitmap `present`. */
typedef struct Filling
{
	const BfJoinTable *table;
	int32_t n_shares;
	/* By row, the row that stands for its key, and 0 for a NULL key. A share stores its own only
	 * once it has seen a key twice, which spares unique keys the memory. A top join needs all. */
	uint32_t *heads;
	bool repeats[BF_SLOTS_MAX];
} Filling;

static uint32_t
first_row_of(const Filling *f, int32_t share)
{
	return 1 + (uint32_t) ((uint64_t) (f->table->columns->n - 1) * (uint64_t) share /
						   (uint64_t) f->n_shares);
}

/* A row with a NULL key may be its own head too, since no slot leads to it. */
static void
make_own_heads(uint32_t *heads, uint32_t first, uint32_t end)
{
	for (uint32_t row = first; row < end; row++)
		heads[row] = row;
}

static BfStatus
fill_share(void *arg, int32_t share, BfError *err)
{
	Filling *f = arg;
	const BfJoinTable *t = f->table;
	const uint32_t end = first_row_of(f, share + 1);
	BfLane lanes[BF_JOIN_KEYS_MAX];
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	bool has_heads = t->how->top != NULL;

	if (share == f->n_shares)
	{
		mark_present(t);
		return BF_OK;
	}
	for (int32_t k = 0; k < BF_JOIN_KEYS_MAX; k++)
		keys[k] = &lanes[k];
	for (uint32_t first = first_row_of(f, share); first < end; first += BF_BATCH_ROWS)
	{
		const int32_t n = (int32_t) BF_MIN(end - first, BF_BATCH_ROWS);
		uint64_t rows[BF_VALIDITY_WORDS];
		uint32_t own[BF_BATCH_ROWS];
		bool repeats = false;

		BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		borrow_keys(t, first, n, lanes, rows);
		memset(own, 0, (size_t) n * sizeof *own);
		insert_rows(t, keys, rows, n, first, f->n_shares > 1, own);
		for (int32_t i = 0; f->heads != NULL && !has_heads && i < n; i++)
			repeats |= (own[i] != first + (uint32_t) i) & (own[i] != 0);
		if (repeats)
			make_own_heads(f->heads, first_row_of(f, share), first);
		has_heads |= repeats;
		if (has_heads)
			memcpy(f->heads + first, own, (size_t) n * sizeof *own);
	}
	f->repeats[share] = has_heads;
	return BF_OK;
}

/* Sets *heads as Filling describes it; to NULL if no spans are needed. */
static BfStatus
fill_slots(BfJoinTable *t, BfEngine *e, uint32_t **heads, BfError *err)
{
	const uint32_t n = t->columns->n;
	const BfArenaMark mark = bf_arena_mark(t->arena);
	bool has_spans = false;
	Filling f = {.table = t, .n_shares = 1};

	if (t->how->top != NULL || t->how->pairs || t->how->test.has_condition ||
		t->how->build_rows != BF_JOIN_NONE)
		BF_NEW_RAW(t->arena, f.heads, n, err);
	/* Without keys, a probe takes row 1 for the head of all rows. */
	if (e != NULL && e->n_workers >= FILLING_WORKERS_MIN && t->how->n_keys > 0)
		f.n_shares =
			(int32_t) BF_MIN(n / (e->thread_rows_min / FILLING_PART + 1) + 1, e->n_workers);
	if (f.n_shares > 1)
		BF_TRY(bf_engine_each(e, f.n_shares + (t->present != NULL), n, fill_share, &f, err));
	else
		for (int32_t i = 0; i <= (t->present != NULL); i++)
			BF_TRY(fill_share(&f, i, err));
	for (int32_t i = 0; i < f.n_shares; i++)
		has_spans |= f.repeats[i];
	for (int32_t i = 0; has_spans && i < f.n_shares; i++)
		if (!f.repeats[i])
			make_own_heads(f.heads, first_row_of(&f, i), first_row_of(&f, i + 1));
	if (!has_spans)
		bf_arena_rewind(t->arena, mark);
	*heads = has_spans ? f.heads : NULL;
	return BF_OK;
}

/* Spans --------------------------------------------------------------------------------------- */

/* `sorted` has the rows in the order that each span gets; NULL: that of their numbers. */
static BfStatus
make_spans(BfJoinTable *t, const uint32_t *heads, const uint32_t *sorted, BfError *err)
{
	const uint32_t n = t->columns->n;
	uint32_t total = 0;

	BF_NEW(t->arena, t->spans, n, err);
	BF_NEW_RAW(t->arena, t->members, n, err);
	for (uint32_t row = 1; row < n; row++)
		t->spans[heads[row]].end++;
	for (uint32_t row = 0; row < n; row++)
	{
		const uint32_t size = t->spans[row].end;

		t->spans[row] = (BfJoinSpan){total, total};
		total += size;
	}
	for (uint32_t i = 1; i < n; i++)
	{
		const uint32_t row = sorted != NULL ? sorted[i - 1] : i;

		t->members[t->spans[heads[row]].end++] = row;
	}
	return BF_OK;
}

static BfStatus
make_sorted_spans(BfJoinTable *t, uint32_t *heads, BfError *err)
{
	const BfJoinTop *top = t->how->top;
	const BfSortKey key = top != NULL ? (BfSortKey){} : bfi_range_order(t->how->range);
	const uint32_t *sorted;
	BfOrderer *orderer;

	if (top == NULL)
		bfi_range_drop_nulls(t, heads);
	BF_TRY(bf_orderer_new(t->arena, top != NULL ? top->order : (BfOrder){1, &key}, &orderer, err));
	BF_TRY(bf_orderer_sort(orderer, t->columns, &sorted, err));
	BF_TRY(make_spans(t, heads, sorted, err));
	bf_orderer_release(orderer);
	return top != NULL ? bfi_top_index(t, err) : bfi_range_index(t, err);
}

BfStatus
bf_join_table_index(BfJoinTable *t, BfEngine *e, BfError *err)
{
	uint32_t *heads = NULL;

	bf_arena_reset(t->arena);
	*t = (BfJoinTable){t->how, t->columns, t->arena, t->seed, .epoch = bf_lane_new_epoch()};
	BF_TRY(choose_slots(t, err));
	BF_TRY(fill_slots(t, e, &heads, err));
	if (heads != NULL)
		BF_TRY(t->how->top != NULL || t->how->range != NULL ? make_sorted_spans(t, heads, err)
															: make_spans(t, heads, NULL, err));
	if (t->how->build_rows != BF_JOIN_NONE)
		BF_NEW(t->arena, t->matched, t->columns->n, err);
	if (t->matched != NULL && heads != NULL && !t->how->pairs)
		BF_NEW(t->arena, t->skips, t->columns->n, err);
	return BF_OK;
}

void
bf_join_table_reset_matches(BfJoinTable *t)
{
	for (uint32_t row = 0; t->matched != NULL && row < t->columns->n; row++)
	{
		t->matched[row] = false;
		if (t->skips != NULL)
			t->skips[row] = 0;
	}
}
