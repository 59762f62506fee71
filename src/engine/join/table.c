/*
 * engine/join/table.c: makes the index of a join's table; see table.h.
 */
#include "engine/join/table.h"

#include "base/sort.h"
#include "engine/compute/hash.h"
#include "engine/join/top_internal.h"
#include "kernels/kernels.h"

/* Up to three slots, and a share of the spans. */
#define INDEX_BYTES_PER_ROW 16
/* A single integer key is its own slot number if that takes at most so many slots. */
#define DIRECT_SLOTS_PER_ROW 4
#define DIRECT_SLOTS_MIN 32768
#define PRESENT_BITS_PER_ROW 128
#define PRESENT_BITS_MIN (UINT64_C(1) << 21)
#define ROWS_AHEAD 16

typedef struct Ranked
{
	int64_t rank;
	uint32_t row;
} Ranked;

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
	const size_t extra = t->how->top != NULL ? BFI_TOP_BYTES_PER_ROW : 0;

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

/* Rows first to first + n, whose keys are these lanes. Sets heads[i] to the first row of the key.
 */
static void
insert_rows(BfJoinTable *t, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			uint32_t first, uint32_t *heads)
{
	int64_t hashes[BF_BATCH_ROWS + ROWS_AHEAD];

	if (t->direct)
	{
		BF_EACH_ROW(rows, n, {
			uint32_t *slot = &t->slots[bfi_join_distance(t, keys[0]->data.ints[i])];

			heads[i] = *slot = *slot != 0 ? *slot : first + (uint32_t) i;
		});
		return;
	}
	bf_hash_rows(keys, t->how->n_keys, t->seed, rows, n, hashes);
	memset(hashes + n, 0, ROWS_AHEAD * sizeof *hashes);
	BF_EACH_ROW(rows, n, {
		uint32_t *slot = bfi_join_slot(t, hashes[i], keys, i);

		__builtin_prefetch(&t->slots[(uint64_t) hashes[i + ROWS_AHEAD] & (t->n_slots - 1)]);
		if (*slot == 0)
			*slot = bfi_join_tag(t, hashes[i]) | (first + (uint32_t) i);
		heads[i] = *slot & t->row_mask;
	});
	if (t->present != NULL)
		BF_EACH_ROW(rows, n, {
			const uint64_t distance = bfi_join_distance(t, keys[0]->data.ints[i]);

			t->present[distance / 64] |= UINT64_C(1) << distance % 64;
		});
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

/* *heads stays NULL while each key has one row. Else it has, by row, the first row of its key, and
 * 0 for a NULL key. */
static BfStatus
fill_slots(BfJoinTable *t, uint32_t **heads, BfError *err)
{
	const bool wants_all =
		t->how->pairs || t->how->test.has_condition || t->how->build_rows != BF_JOIN_NONE;
	const uint32_t end = t->columns->n;
	BfLane lanes[BF_JOIN_KEYS_MAX];
	const BfLane *keys[BF_JOIN_KEYS_MAX];

	for (int32_t k = 0; k < BF_JOIN_KEYS_MAX; k++)
		keys[k] = &lanes[k];

	for (uint32_t first = 1; first < end; first += BF_BATCH_ROWS)
	{
		const int32_t n = (int32_t) (end - first < BF_BATCH_ROWS ? end - first : BF_BATCH_ROWS);
		uint64_t rows[BF_VALIDITY_WORDS];
		uint32_t own[BF_BATCH_ROWS];
		bool repeats = false;

		BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		borrow_keys(t, first, n, lanes, rows);
		memset(own, 0, (size_t) n * sizeof *own);
		insert_rows(t, keys, rows, n, first, own);
		for (int32_t i = 0; *heads == NULL && i < n; i++)
			repeats |= (own[i] != first + (uint32_t) i) & (own[i] != 0);
		if (repeats && wants_all)
		{
			/* An earlier row with a NULL key is its own head, which no slot leads to. */
			BF_NEW_RAW(t->arena, *heads, end, err);
			for (uint32_t row = 0; row < first; row++)
				(*heads)[row] = row;
		}
		if (*heads != NULL)
			memcpy(*heads + first, own, (size_t) n * sizeof *own);
	}
	return BF_OK;
}

/* Spans --------------------------------------------------------------------------------------- */

static BfStatus
make_spans(BfJoinTable *t, const uint32_t *heads, BfError *err)
{
	const uint32_t n = t->columns->n;
	const uint32_t *sorted = NULL;
	uint32_t total = 0;

	if (t->how->top != NULL)
		BF_TRY(bfi_top_sort(t, &sorted, err));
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
	return t->how->top != NULL ? bfi_top_index(t, err) : BF_OK;
}

static int
compare_ranked(const void *x, const void *y)
{
	const Ranked *a = x;
	const Ranked *b = y;

	return a->rank != b->rank ? (a->rank < b->rank ? -1 : 1)
							  : (a->row > b->row) - (a->row < b->row);
}

static int64_t
rank_of(const BfColumn *c, uint32_t row)
{
	return bf_column_valid(c, row) ? bf_lane_rank(c->kind, bf_column_words(c) + row) : INT64_MIN;
}

static BfStatus
sort_spans(BfJoinTable *t, BfError *err)
{
	const BfColumn *start = &t->columns->list[t->how->range->start];
	const BfColumn *reach = &t->columns->list[t->how->range->reach];
	const uint32_t n = t->columns->n;
	Ranked *ranked;

	BF_NEW_RAW(t->arena, t->starts, n, err);
	BF_NEW_RAW(t->arena, t->reaches, n, err);
	BF_NEW_RAW(t->arena, ranked, n, err);
	for (const BfJoinSpan *span = t->spans; span < t->spans + n; span++)
	{
		int64_t furthest = INT64_MIN;

		for (uint32_t i = span->first; i < span->end; i++)
			ranked[i] = (Ranked){rank_of(start, t->members[i]), t->members[i]};
		if (span->end - span->first > 1)
			bf_sort(ranked + span->first, span->end - span->first, sizeof *ranked, compare_ranked);
		for (uint32_t i = span->first; i < span->end; i++)
		{
			const int64_t own = rank_of(reach, ranked[i].row);

			t->members[i] = ranked[i].row;
			t->starts[i] = ranked[i].rank;
			t->reaches[i] = furthest = own > furthest ? own : furthest;
		}
	}
	return bf_check_cancel(bf_arena_host(t->arena), err);
}

BfStatus
bf_join_table_index(BfJoinTable *t, BfError *err)
{
	uint32_t *heads = NULL;

	bf_arena_reset(t->arena);
	*t = (BfJoinTable){t->how, t->columns, t->arena, t->seed, .epoch = bf_lane_new_epoch()};
	BF_TRY(choose_slots(t, err));
	if (t->how->top != NULL)
		BF_NEW_RAW(t->arena, heads, t->columns->n, err);
	BF_TRY(fill_slots(t, &heads, err));
	if (heads != NULL)
		BF_TRY(make_spans(t, heads, err));
	if (heads != NULL && t->how->range != NULL)
		BF_TRY(sort_spans(t, err));
	if (t->how->build_rows != BF_JOIN_NONE)
		BF_NEW(t->arena, t->matched, t->columns->n, err);
	if (t->matched != NULL && heads != NULL && !t->how->pairs)
		BF_NEW(t->arena, t->n_matched, t->columns->n, err);
	return BF_OK;
}

void
bf_join_table_reset_matches(BfJoinTable *t)
{
	for (uint32_t row = 0; t->matched != NULL && row < t->columns->n; row++)
	{
		t->matched[row] = false;
		if (t->n_matched != NULL)
			t->n_matched[row] = 0;
	}
}
