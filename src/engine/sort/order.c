/*
 * engine/sort/order.c: see order.h.
 *
 * The keys become fields of unsigned numbers: one bit for NULL, and a value's distance from the
 * least. A text of a small dictionary becomes its rank there. As many fields as fit make a word,
 * and rows are sorted by their words. Each range of rows that tie is then sorted by the next word.
 * Other texts give seven bytes for a word, or are compared if they have a collation.
 */
#include "engine/sort/order.h"

#include "base/owner.h"
#include "engine/sort/radix.h"
#include "kernels/kernels.h"

/* So few texts are compared. */
#define COMPARED_MAX 8
/* So many entries are ranked even for a later key, which few rows may need. */
#define RANKED_ENTRIES_MAX 256
#define CANCEL_ROWS 65536

typedef enum FieldKind
{
	FIELD_NULL,
	FIELD_NUMBER,
	FIELD_RANK,
	FIELD_TEXT
} FieldKind;

typedef struct Field
{
	FieldKind kind;
	const BfSortKey *key;
	const BfColumn *column;
	int bits;
	uint64_t low;
	const uint32_t *ranks; /* by code */
} Field;

struct BfOrderer
{
	BfOrder order;
	BfArena *arena; /* of one sort */
	BfBuffer *items;
	BfBuffer *scratch;
	const BfColumns *columns;
	Field *fields;
	int32_t n_fields;
	size_t work; /* rows since the last look for a cancel */
};

/* Some rows, and as much scratch. */
typedef struct Range
{
	BfSortItem *items;
	BfSortItem *scratch;
	size_t n;
} Range;

/* The fields by which a range is sorted. */
typedef struct Fields
{
	const Field *first;
	const Field *end;
} Fields;

static BfStatus sort_range(BfOrderer *o, Range r, Fields fields, uint32_t depth, BfError *err);

bool
bf_order_needs_owner(BfOrder order)
{
	for (int32_t k = 0; k < order.n_keys; k++)
		if (order.keys[k].collation != NULL && order.keys[k].collation->needs_owner)
			return true;
	return false;
}

BfStatus
bf_order_compare(BfOrder order, const BfLane *a, int32_t a_row, const BfLane *b, int32_t b_row,
				 int *result, BfError *err)
{
	*result = 0;
	for (const BfSortKey *key = order.keys; *result == 0 && key < order.keys + order.n_keys; key++)
	{
		const BfLane *x = &a[key->lane];
		const BfLane *y = &b[key->lane];
		const int valid[2] = {bf_valid(x->valid, a_row), bf_valid(y->valid, b_row)};

		if ((valid[0] & valid[1]) == 0)
			*result = (valid[0] - valid[1]) * (key->nulls_first ? 1 : -1);
		else if (x->kind == BF_LANE_BYTES)
			BF_TRY(bf_order_compare_texts(key, bf_lane_view(x, a_row), bf_lane_view(y, b_row),
										  result, err));
		else
		{
			const int64_t p = bf_lane_rank(x->kind, x->data.ints + a_row);
			const int64_t q = bf_lane_rank(x->kind, y->data.ints + b_row);

			*result = ((p > q) - (p < q)) * (key->descending ? -1 : 1);
		}
	}
	return BF_OK;
}

BfStatus
bf_orderer_new(BfArena *a, BfOrder order, BfOrderer **out, BfError *err)
{
	BfOrderer *o;

	BF_NEW(a, o, 1, err);
	o->order = order;
	*out = o;
	BF_NEW(a, o->fields, 2 * order.n_keys, err);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &o->items, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &o->scratch, err));
	return bf_arena_child(a, "ranks", SIZE_MAX, &o->arena, err);
}

void
bf_orderer_release(BfOrderer *o)
{
	bf_buffer_free(o->items);
	bf_buffer_free(o->scratch);
}

static BfStatus
note_work(BfOrderer *o, size_t rows, BfError *err)
{
	o->work += rows;
	if (o->work < CANCEL_ROWS)
		return BF_OK;
	o->work = 0;
	return bf_check_cancel(bf_arena_host(o->arena), err);
}

/* Texts --------------------------------------------------------------------------------------- */

static inline BfView
text_of(const Field *f, uint32_t row)
{
	return bf_column_valid(f->column, row) ? bf_column_view(f->column, row) : (BfView){NULL, 0};
}

static BfStatus
merge_sort(BfOrderer *o, const Field *f, Range r, BfError *err)
{
	const size_t half = r.n / 2;
	size_t left = 0;
	size_t right = half;
	size_t n = 0;

	if (r.n < 2)
		return BF_OK;
	BF_TRY(merge_sort(o, f, (Range){r.items, r.scratch, half}, err));
	BF_TRY(merge_sort(o, f, (Range){r.items + half, r.scratch + half, r.n - half}, err));
	while (left < half && right < r.n)
	{
		int order;

		BF_TRY(note_work(o, 8, err));
		BF_TRY(bf_order_compare_texts(f->key, text_of(f, r.items[left].row),
									  text_of(f, r.items[right].row), &order, err));
		r.scratch[n++] = r.items[order <= 0 ? left++ : right++];
	}
	memmove(r.items + n, r.items + left, (half - left) * sizeof *r.items);
	memcpy(r.items, r.scratch, n * sizeof *r.items);
	return BF_OK;
}

/* Afterwards equal texts have equal words, which say that nothing is left of them. */
static BfStatus
compare_texts(BfOrderer *o, const Field *f, Range r, BfError *err)
{
	BF_TRY(merge_sort(o, f, r, err));
	r.items->word = 0;
	for (size_t i = 1; i < r.n; i++)
		r.items[i].word = r.items[i - 1].word + !bf_view_equal(text_of(f, r.items[i - 1].row),
															   text_of(f, r.items[i].row));
	return BF_OK;
}

static void
load_text_words(const Field *f, Range r, uint32_t depth)
{
	const uint64_t flip = f->key->descending ? UINT64_MAX : 0;

	for (size_t i = 0; i < r.n; i++)
		r.items[i].word = bf_order_text_word(text_of(f, r.items[i].row), depth) ^ flip;
}

/* Fields -------------------------------------------------------------------------------------- */

static void
load_field(const Field *f, Range r, bool first)
{
	const BfColumn *c = f->column;
	const uint64_t mask = UINT64_MAX >> (64 - f->bits);
	const uint64_t flip = f->kind == FIELD_NUMBER && f->key->descending ? mask : 0;
	const int shift = f->bits % 64;
	const uint64_t kept = first ? 0 : UINT64_MAX;
	const uint8_t *valid = c->valid.len > 0 ? c->valid.data : NULL;

	for (BfSortItem *item = r.items; item < r.items + r.n; item++)
	{
		const bool has = valid == NULL || valid[item->row] != 0;
		const uint64_t value =
			f->kind == FIELD_NULL ? has == f->key->nulls_first
			: !has				  ? 0
			: f->kind == FIELD_RANK
				? f->ranks[bf_column_codes(c)[item->row]]
				: ((uint64_t) bf_lane_rank(c->kind, bf_column_words(c) + item->row) - f->low) ^
					  flip;

		item->word = (item->word & kept) << shift | value;
	}
}

/* Returns the first field that the words do not have. */
static const Field *
load_words(Fields fields, Range r)
{
	const Field *f = fields.first;

	for (int bits = 0; f < fields.end && f->kind != FIELD_TEXT && (bits += f->bits) <= 64; f++)
		load_field(f, r, f == fields.first);
	return f;
}

static BfStatus
sort_range(BfOrderer *o, Range r, Fields fields, uint32_t depth, BfError *err)
{
	const Field *f = fields.first;
	const bool by_bytes = f->kind == FIELD_TEXT && f->key->collation == NULL &&
						  depth < BF_ORDER_DEPTH_MAX && r.n > COMPARED_MAX;
	Fields rest = {f + 1, fields.end};

	BF_TRY(note_work(o, r.n, err));
	if (by_bytes)
		load_text_words(f, r, depth);
	else if (f->kind != FIELD_TEXT)
		rest.first = load_words(fields, r);
	if (by_bytes || f->kind != FIELD_TEXT)
		bf_radix_sort(r.items, r.scratch, r.n);
	else
		BF_TRY(compare_texts(o, f, r, err));
	for (size_t first = 0, end; (by_bytes || rest.first < rest.end) && first < r.n; first = end)
	{
		const uint64_t word = r.items[first].word;
		Range ties = {r.items + first, r.scratch + first, 0};

		for (end = first + 1; end < r.n && r.items[end].word == word;)
			end++;
		ties.n = end - first;
		if (ties.n > 1 && by_bytes && text_of(f, ties.items->row).len - depth > BF_ORDER_WORD_BYTES)
			BF_TRY(sort_range(o, ties, fields, depth + BF_ORDER_WORD_BYTES, err));
		else if (ties.n > 1 && rest.first < rest.end)
			BF_TRY(sort_range(o, ties, rest, 0, err));
	}
	return BF_OK;
}

/* The entries are sorted as if they were rows. */
static BfStatus
rank_entries(BfOrderer *o, Field *f, uint32_t n, BfError *err)
{
	BfColumn entries = {.kind = BF_LANE_BYTES, .entries = f->column->entries};
	const Field as_rows = {FIELD_TEXT, f->key, .column = &entries};
	Range r = {.n = n};
	uint32_t rank = 0;
	uint32_t *ranks;

	BF_NEW_RAW(o->arena, ranks, n, err);
	BF_NEW_RAW(o->arena, r.items, n, err);
	BF_NEW_RAW(o->arena, r.scratch, n, err);
	for (uint32_t i = 0; i < n; i++)
		ranks[i] = r.items[i].row = i;
	entries.values = (BfBuffer){.data = (uint8_t *) ranks, .len = n * sizeof *ranks};
	BF_TRY(sort_range(o, r, (Fields){&as_rows, &as_rows + 1}, 0, err));
	for (uint32_t i = 0; i < n; i++)
	{
		rank += i > 0 && !bf_view_equal(bf_column_entries(&entries)[r.items[i - 1].row],
										bf_column_entries(&entries)[r.items[i].row]);
		ranks[r.items[i].row] = rank;
	}
	f->kind = FIELD_RANK;
	f->ranks = ranks;
	f->bits = rank == 0 ? 0 : 32 - __builtin_clz(rank);
	return BF_OK;
}

static BfStatus
add_fields(BfOrderer *o, const BfSortKey *key, BfError *err)
{
	const BfColumn *c = &o->columns->list[key->lane];
	const uint32_t n_entries = (uint32_t) (c->entries.len / sizeof(BfView));
	Field f = {FIELD_NUMBER, key, c, 64, (uint64_t) INT64_MIN, NULL};
	int64_t low;
	int64_t high;

	if (bf_column_is_absent(c))
		return BF_OK;
	if (c->valid.len > 0)
		o->fields[o->n_fields++] = (Field){FIELD_NULL, key, c, .bits = 1};
	if (c->kind == BF_LANE_INT)
	{
		bf_kernels()->bounds(bf_column_words(c), (int32_t) o->columns->n, &low, &high);
		f.low = (uint64_t) low;
		f.bits = low == high ? 0 : 64 - __builtin_clzll((uint64_t) high - f.low);
	}
	else if (c->kind == BF_LANE_BYTES)
		f.kind = FIELD_TEXT;
	if (f.kind == FIELD_TEXT && n_entries <= o->columns->n / 2 &&
		(key == o->order.keys || key->collation == NULL || n_entries <= RANKED_ENTRIES_MAX))
		BF_TRY(rank_entries(o, &f, n_entries, err));
	if (f.bits > 0)
		o->fields[o->n_fields++] = f;
	return BF_OK;
}

static BfStatus
sort_all(void *orderer, BfError *err)
{
	BfOrderer *o = orderer;
	Range r = {.n = o->columns->n - 1};

	bf_arena_reset(o->arena);
	o->n_fields = 0;
	for (int32_t k = 0; k < o->order.n_keys; k++)
		BF_TRY(add_fields(o, &o->order.keys[k], err));
	BF_TRY(bf_buffer_reserve(o->items, (r.n + 1) * sizeof *r.items, err));
	BF_TRY(bf_buffer_reserve(o->scratch, (r.n + 1) * sizeof *r.items, err));
	r.items = (BfSortItem *) (void *) o->items->data;
	r.scratch = (BfSortItem *) (void *) o->scratch->data;
	for (size_t i = 0; i < r.n; i++)
		r.items[i] = (BfSortItem){0, (uint32_t) i + 1};
	if (o->n_fields > 0 && r.n > 1)
		BF_TRY(sort_range(o, r, (Fields){o->fields, o->fields + o->n_fields}, 0, err));
	for (size_t i = 0; i < r.n; i++)
		((uint32_t *) (void *) o->scratch->data)[i] = r.items[i].row;
	return BF_OK;
}

BfStatus
bf_orderer_sort(BfOrderer *o, const BfColumns *columns, const uint32_t **rows, BfError *err)
{
	o->columns = columns;
	BF_TRY(bf_order_needs_owner(o->order) ? bf_owner_call(sort_all, o, err) : sort_all(o, err));
	*rows = (const uint32_t *) (const void *) o->scratch->data;
	return BF_OK;
}
