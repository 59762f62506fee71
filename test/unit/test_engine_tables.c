/*
 * Random tables, their order, the models of aggregates, and a source of their rows; see
 * test_engine.h.
 */
#include <stdlib.h>

#include "base/sort.h"
#include "unit/test_engine.h"

#define POOL_BYTES 65536
#define LONG_TEXT_BYTES 9000
#define SLAB_BYTES 65536
#define KNOWN_TEXTS 512

static BfArena *case_arena;
static uint8_t *slab;
static size_t slab_left;

BfArena *
test_case_arena(void)
{
	if (case_arena == NULL)
		case_arena = bf_arena_new(test_host(), "case", SIZE_MAX);
	return case_arena;
}

void
test_case_end(void)
{
	bf_arena_free(case_arena);
	case_arena = NULL;
	slab_left = 0;
}

void *
test_alloc(size_t bytes)
{
	return memset(bf_arena_alloc(test_case_arena(), bytes), 0, bytes);
}

void
test_must(BfStatus status)
{
	if (status == BF_OK)
		return;
	test_fail(__FILE__, __LINE__, "%s", test_err.text);
	abort();
}

int32_t
test_below(int32_t n)
{
	return (int32_t) test_random_below((uint64_t) n);
}

bool
test_one_in(int32_t n)
{
	return test_below(n) == 0;
}

int32_t
test_size(void)
{
	static const int32_t sizes[] = {3, 70, 70, 300, 300, 600, 600, 5000};

	return test_below(sizes[test_below(8)]);
}

/* Tables -------------------------------------------------------------------------------------- */

BfCell *
test_add_row(TestTable *t)
{
	BfCell *row;

	if (t->cells == NULL)
		test_must(bf_buffer_new(test_case_arena(), SIZE_MAX, &t->cells, &test_err));
	test_must(bf_buffer_reserve(t->cells, (size_t) t->n_lanes * sizeof *row + 1, &test_err));
	t->cells->len += (size_t) t->n_lanes * sizeof *row;
	row = test_row(t, t->n++);
	for (int32_t i = 0; i < t->n_lanes; i++)
		row[i] = (BfCell){.is_null = true};
	return row;
}

BfCell
test_numeric(BfDecimal d)
{
	if (slab_left == 0)
		slab = test_alloc(slab_left = SLAB_BYTES);
	slab_left -= BF_NUMERIC_BYTES;
	return (BfCell){.v.view = bf_numeric_encode(d, slab + slab_left)};
}

void
test_split(BfDecimal d, BfCell *out)
{
	out[0] = (BfCell){.v.i = d.value < INT64_MIN   ? INT64_MIN
							 : d.value > INT64_MAX ? INT64_MAX
												   : (int64_t) d.value};
	out[1] = bf_numeric_overflows(out->v.i) ? test_numeric(d) : (BfCell){.is_null = true};
}

/* How the values of a lane are drawn. */
typedef struct Spread
{
	int32_t distinct;
	int32_t null_rows; /* the first ones are all NULL */
	bool has_nulls;
	bool skewed;
	int32_t style;
} Spread;

static Spread
random_spread(int32_t n)
{
	const int32_t counts[] = {2, 40, n / 4 + 1, 4 * n + 1};

	return (Spread){counts[n >= TEST_LARGE && test_one_in(2) ? 3 : test_below(4)],
					test_one_in(8) ? test_below(2 * n) : 0, test_one_in(2), test_one_in(5),
					test_below(4)};
}

/* Texts of the second pool are alike for long. */
static BfView
text_of(int64_t value, int32_t style)
{
	static uint8_t pools[2][POOL_BYTES + LONG_TEXT_BYTES];
	const uint32_t mixed = (uint32_t) ((uint64_t) value * UINT64_C(0x9e3779b97f4a7c15) >> 32);

	if (pools[1][0] == 0)
		for (uint64_t i = 0, x = 1; i < sizeof *pools; i++, x = x * 6364136223846793005 + 1)
		{
			pools[0][i] = (uint8_t) (x >> 56);
			pools[1][i] = x >> 59 == 1 ? 0 : 'a';
		}
	return (BfView){pools[style % 2] + mixed % POOL_BYTES,
					style == 2 && value % 400 == 7 ? LONG_TEXT_BYTES
												   : (mixed >> 16) % (style == 3 ? 100 : 20)};
}

static void
fill_cell(BfCell *row, int32_t lane, const Spread *s)
{
	const int64_t value = s->skewed && test_one_in(2) ? 1 : test_below(s->distinct);
	const int64_t around = value - s->distinct / 2;
	const int64_t steps[] = {1, 37, INT64_C(1) << 33, INT64_MAX / (s->distinct / 2 + 1)};

	row[lane].is_null = false;
	if (lane == TEST_INT)
		row[lane].v.i = s->style == 3 && value < 2 ? INT64_MAX ^ -value : around * steps[s->style];
	else if (lane == TEST_TEXT)
		row[lane].v.view = text_of(value, s->style);
	else if (lane == TEST_FLOAT)
		row[lane].v.f = s->style == 0 && value % 64 == 1 ? NAN : (double) around / 4;
	else if (lane == TEST_SMALL)
		row[lane].v.i = value % 4;
	else if (lane == TEST_DECIMAL)
		test_split(
			(BfDecimal){around * (s->style > 0 && value % 5 == 0 ? bf_power_of_ten(22)
																 : (bf_i128) steps[s->style]),
						TEST_SCALE},
			row + lane);
	else /* Equal numerics have equal scales. */
		row[lane] = test_numeric((BfDecimal){(bf_i128) around * steps[s->style] * 10 + 1,
											 s->style < 2 ? 1 : (int32_t) (value % 4)});
}

TestTable *
test_random_table(int32_t n, bool numerics)
{
	TestTable *t = TEST_NEW(TestTable, 1);
	Spread spreads[TEST_NUMERIC + 1];

	*t = (TestTable){numerics ? TEST_NUMERIC + 1 : TEST_SMALL + 1,
					 {[TEST_TEXT] = BF_LANE_BYTES,
					  [TEST_FLOAT] = BF_LANE_FLOAT,
					  [TEST_OVERFLOW] = BF_LANE_BYTES,
					  [TEST_NUMERIC] = BF_LANE_BYTES},
					 .has_numerics = numerics};
	for (int32_t lane = 0; lane < t->n_lanes; lane++)
		spreads[lane] = random_spread(n);
	while (t->n < n)
	{
		BfCell *row = test_add_row(t);

		row[TEST_ID] = (BfCell){.v.i = t->n};
		for (int32_t lane = TEST_INT; lane < t->n_lanes; lane++)
			if (lane != TEST_OVERFLOW && t->n > spreads[lane].null_rows &&
				!(spreads[lane].has_nulls && test_one_in(8)))
				fill_cell(row, lane, &spreads[lane]);
	}
	return t;
}

TestTable *
test_sample(const TestTable *from, int32_t n)
{
	TestTable *t = TEST_NEW(TestTable, 1);
	const bool repeats = test_one_in(2) || n > from->n;
	const bool changes = test_one_in(2);

	t->n_lanes = from->n_lanes;
	for (int32_t i = 0; i < t->n_lanes; i++)
		t->kinds[i] = from->kinds[t->n_lanes - 1 - i];
	for (int32_t i = 0; from->n > 0 && i < n; i++)
	{
		const BfCell *own =
			test_row(from, repeats ? test_below(from->n) : (int32_t) ((int64_t) i * from->n / n));
		BfCell *row = test_add_row(t);

		for (int32_t k = 0; k < t->n_lanes; k++)
		{
			row[k] = own[t->n_lanes - 1 - k];
			if (changes && t->kinds[k] == BF_LANE_INT && i % 3 == 0)
				row[k].v.i ^= 1 << 20;
			if (changes && t->kinds[k] == BF_LANE_BYTES && i % 3 == 0)
				row[k].v.view.len /= 2;
		}
	}
	return t;
}

int32_t
test_lane_of(const TestTable *t, BfLaneKind kind)
{
	int32_t lane = -1;

	for (int32_t i = 0, seen = 0; i < t->n_lanes; i++)
		if (t->kinds[i] == kind && test_one_in(++seen))
			lane = i;
	return lane;
}

/* Order --------------------------------------------------------------------------------------- */

static BfStatus
compare_by_length(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	(void) c;
	(void) err;
	EXPECT(test_on_owner());
	*order = a.len != b.len ? (a.len > b.len) - (a.len < b.len) : bf_view_compare(b, a);
	return BF_OK;
}

static BfStatus
compare_from_end(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	(void) c;
	(void) err;
	for (*order = 0; *order == 0 && a.len > 0 && b.len > 0;)
		*order = a.ptr[--a.len] - b.ptr[--b.len];
	*order = *order != 0 ? *order : (a.len > 0) - (b.len > 0);
	return BF_OK;
}

static BfStatus
abbreviate_from_end(const BfCollation *c, BfView text, uint8_t *to, uint32_t *n, BfError *err)
{
	(void) c;
	(void) err;
	for (*n = 0; *n < text.len && *n < 2; ++*n)
		to[*n] = text.ptr[text.len - 1 - *n];
	return BF_OK;
}

const BfCollation test_collation = {compare_by_length, true, NULL};
static const BfCollation abbreviating = {compare_from_end, false, abbreviate_from_end};

int
test_compare(const BfSortKey *key, BfLaneKind kind, BfCell a, BfCell b)
{
	int order;

	if (a.is_null || b.is_null)
		return (a.is_null - b.is_null) * (key->nulls_first ? -1 : 1);
	if (kind == BF_LANE_INT)
		order = (a.v.i > b.v.i) - (a.v.i < b.v.i);
	else if (kind == BF_LANE_FLOAT)
		order = isnan(a.v.f) || isnan(b.v.f) ? !isnan(b.v.f) - !isnan(a.v.f)
											 : (a.v.f > b.v.f) - (a.v.f < b.v.f);
	else if (key->collation == NULL)
		order = bf_view_compare(a.v.view, b.v.view);
	else
		test_must(key->collation->compare(key->collation, a.v.view, b.v.view, &order, &test_err));
	return key->descending ? -order : order;
}

int
test_compare_rows(const TestTable *t, BfOrder order, const BfCell *a, const BfCell *b)
{
	int result = 0;

	for (const BfSortKey *key = order.keys; result == 0 && key < order.keys + order.n_keys; key++)
		result = test_compare(key, t->kinds[key->lane], a[key->lane], b[key->lane]);
	return result;
}

static const TestTable *sorted_table;
static BfOrder sorted_order;

static int
compare_numbered(const void *x, const void *y)
{
	const int32_t a = *(const int32_t *) x;
	const int32_t b = *(const int32_t *) y;
	const int order = test_compare_rows(sorted_table, sorted_order, test_row(sorted_table, a),
										test_row(sorted_table, b));

	return order != 0 ? order : a - b;
}

int32_t *
test_sorted(const TestTable *t, BfOrder order)
{
	int32_t *rows = TEST_NEW(int32_t, t->n);

	for (int32_t i = 0; i < t->n; i++)
		rows[i] = i;
	sorted_table = t;
	sorted_order = order;
	if (order.n_keys > 0)
		bf_sort(rows, (size_t) t->n, sizeof *rows, compare_numbered);
	return rows;
}

BfSortKey
test_random_key(const TestTable *t, int32_t lane)
{
	return (BfSortKey){lane, test_one_in(2), test_one_in(2),
					   t->kinds[lane] != BF_LANE_BYTES || test_one_in(2) ? NULL
					   : test_one_in(2)									 ? &test_collation
																		 : &abbreviating};
}

/* Aggregates ---------------------------------------------------------------------------------- */

bool
test_random_fold(const TestTable *t, BfCallKind kind, BfCall *call)
{
	const int32_t numerics = t->has_numerics ? test_below(3) : 0;

	*call = (BfCall){kind, 1, {test_below(t->n_lanes)}, .scale = TEST_SCALE};
	if (kind == BF_CALL_COUNT)
		call->n_lanes = test_below(2);
	else if (kind == BF_CALL_VARIANCE)
		call->lanes[0] = test_lane_of(t, BF_LANE_FLOAT);
	else if (numerics == 1)
		*call = (BfCall){kind, 2, {TEST_DECIMAL, TEST_OVERFLOW}, .scale = TEST_SCALE};
	else if (numerics == 2)
		*call = (BfCall){kind, 1, {TEST_NUMERIC}, .collation = &bf_numeric_order};
	else if (kind == BF_CALL_SUM)
		call->lanes[0] = test_lane_of(t, test_one_in(3) ? BF_LANE_FLOAT : BF_LANE_INT);
	else
		call->collation = test_random_key(t, call->lanes[0]).collation;
	/* An INT lane with an overflow lane is summed only together with it. */
	return call->lanes[0] >= 0 && !(t->has_numerics && call->n_lanes == 1 && kind == BF_CALL_SUM &&
									call->lanes[0] == TEST_DECIMAL);
}

static BfDecimal
decimal_of(const TestFold *f, const BfCell *row)
{
	const BfCall *call = f->call;
	const int32_t last = call->lanes[call->n_lanes - 1];
	BfDecimal d = {row[call->lanes[0]].v.i, call->scale};

	if (f->table->kinds[last] == BF_LANE_BYTES && !row[last].is_null)
		EXPECT(bf_numeric_decode(row[last].v.view, &d));
	return d;
}

static void
add_term(TestFold *f, BfDecimal d)
{
	for (; f->sum.scale < d.scale; f->sum.scale++)
		f->sum.value *= 10;
	f->sum.value += d.value * bf_power_of_ten(f->sum.scale - d.scale);
}

static void
keep_better(TestFold *f, const BfCell *row)
{
	const BfCall *call = f->call;
	BfSortKey key = {0, call->kind == BF_CALL_MAX, .collation = call->collation};
	int order = f->n == 1 ? -1 : 0;

	for (int32_t i = 0; order == 0 && i < call->n_lanes; i++, key.collation = &bf_numeric_order)
		order =
			test_compare(&key, f->table->kinds[call->lanes[i]], row[call->lanes[i]], f->best[i]);
	for (int32_t i = 0; order < 0 && i < call->n_lanes; i++)
		f->best[i] = row[call->lanes[i]];
}

void
test_fold_add(TestFold *f, const BfCell *row)
{
	const BfCall *call = f->call;
	const BfCell x = call->n_lanes > 0 ? row[call->lanes[0]] : (BfCell){0};
	const BfCell y = call->kind == BF_CALL_REGRESSION ? row[call->lanes[1]] : (BfCell){0};
	const double terms[] = {x.v.f, x.v.f * x.v.f, y.v.f, y.v.f * y.v.f, x.v.f * y.v.f};

	if (x.is_null || y.is_null)
		return;
	f->n++;
	switch (call->kind)
	{
		case BF_CALL_COUNT: break;
		case BF_CALL_MIN:
		case BF_CALL_MAX: keep_better(f, row); break;
		case BF_CALL_ANY: f->best[0] = f->n == 1 ? x : f->best[0]; break;
		case BF_CALL_BIT_AND: f->best->v.i = f->n == 1 ? x.v.i : f->best->v.i & x.v.i; break;
		case BF_CALL_BIT_OR: f->best->v.i |= x.v.i; break;
		case BF_CALL_BIT_XOR: f->best->v.i ^= x.v.i; break;
		default:
			if (f->table->kinds[call->lanes[0]] != BF_LANE_FLOAT)
				add_term(f, decimal_of(f, row));
			else
				for (int i = 0; i < 5; i++)
					f->sums[i] += terms[i];
			f->sums[0] = call->single ? (float) f->sums[0] : f->sums[0];
	}
}

/* Sums of quarters and of their products are exact, so the textbook formula serves. */
static BfCell
deviations_of(const TestFold *f, double products, double x, double y)
{
	const long double n = (long double) f->n;

	return (BfCell){.v.f = f->n == 0 ? 0 : (double) ((products * n - (long double) x * y) / n)};
}

void
test_fold_result(const TestFold *f, BfCell *out)
{
	const BfCall *call = f->call;
	const BfLaneKind kind = f->table->kinds[call->lanes[0]];
	const double *sums = f->sums;

	if (call->kind == BF_CALL_COUNT || call->kind == BF_CALL_VARIANCE ||
		call->kind == BF_CALL_REGRESSION)
		*out++ = (BfCell){.v.i = f->n};
	for (int k = 0; k < (call->kind == BF_CALL_VARIANCE) + 2 * (call->kind == BF_CALL_REGRESSION);
		 k++)
	{
		*out++ = (BfCell){f->n == 0, .v.f = sums[2 * k]};
		*out++ = deviations_of(f, sums[2 * k + 1], sums[2 * k], sums[2 * k]);
	}
	if (call->kind == BF_CALL_REGRESSION)
		*out = deviations_of(f, sums[4], sums[0], sums[2]);
	if (f->n == 0 || call->kind == BF_CALL_COUNT || call->kind == BF_CALL_VARIANCE ||
		call->kind == BF_CALL_REGRESSION)
		return;
	if (call->kind != BF_CALL_SUM)
		memcpy(out, f->best, (size_t) call->n_lanes * sizeof *out);
	else if (kind == BF_LANE_INT)
		test_split(f->sum, out);
	else
		*out = kind == BF_LANE_FLOAT ? (BfCell){.v.f = sums[0]} : test_numeric(f->sum);
}

/* Chunks of a table --------------------------------------------------------------------------- */

typedef struct Dictionary
{
	uint64_t epoch; /* 0: the lane has none */
	int32_t n;
	BfView *entries;
	uint32_t known[KNOWN_TEXTS]; /* a code, by a hash of the text's address */
} Dictionary;

struct TestCutter
{
	const TestTable *table;
	BfArena *of_range;
	BfArena *of_chunk;
	Dictionary *dictionaries;
	uint64_t random;
	int32_t row;
	int32_t end;
	BfChunk chunk;
};

static int32_t
draw(TestCutter *c, int32_t n)
{
	c->random = c->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (int32_t) ((c->random >> 33) % (uint64_t) n);
}

BfStatus
test_cutter_new(BfArena *a, const TestTable *t, TestCutter **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	(*out)->table = t;
	BF_TRY(bf_arena_child(a, "range", SIZE_MAX, &(*out)->of_range, err));
	return bf_arena_child(a, "chunk", SIZE_MAX, &(*out)->of_chunk, err);
}

BfStatus
test_cutter_seek(TestCutter *c, int32_t first, int32_t end, uint64_t seed, BfError *err)
{
	c->row = first;
	c->end = end;
	c->random = seed + (uint64_t) first;
	bf_arena_reset(c->of_range);
	BF_NEW(c->of_range, c->dictionaries, c->table->n_lanes, err);
	for (int32_t i = 0; i < c->table->n_lanes; i++)
		if (c->table->kinds[i] == BF_LANE_BYTES && draw(c, 2) == 0)
		{
			BF_NEW(c->of_range, c->dictionaries[i].entries, end - first + 1, err);
			c->dictionaries[i].epoch = bf_lane_new_epoch();
			c->dictionaries[i].n = 1;
		}
	return BF_OK;
}

static uint32_t
code_of(Dictionary *d, BfView text)
{
	uint32_t *known = &d->known[((uintptr_t) text.ptr ^ text.len) % KNOWN_TEXTS];

	if (d->entries[*known].ptr != text.ptr || d->entries[*known].len != text.len)
		d->entries[ *known = (uint32_t) d->n++] = text;
	return *known;
}

/* Texts are copied, so that a view that outlives its chunk is caught. */
static BfStatus
finish_texts(TestCutter *c, Dictionary *d, BfView *views, BfLane *l, BfError *err)
{
	size_t bytes = 0;
	uint32_t *codes;
	uint8_t *copy;

	if (d->epoch != 0)
	{
		BF_NEW(c->of_chunk, codes, c->chunk.n, err);
		for (int32_t i = 0; i < c->chunk.n; i++)
			codes[i] = views[i].ptr != NULL ? code_of(d, views[i]) : 0;
		BF_TRY_PTR(c->of_chunk, l->data.views,
				   bf_arena_memdup(c->of_chunk, d->entries, (size_t) d->n * sizeof *views), err);
		l->codes = codes;
		l->n_entries = d->n;
		l->epoch = d->epoch;
		return BF_OK;
	}
	for (int32_t i = 0; i < c->chunk.n; i++)
		bytes += views[i].len;
	BF_NEW_RAW(c->of_chunk, copy, bytes, err);
	for (int32_t i = 0; i < c->chunk.n; copy += views[i++].len)
		if (views[i].len > 0)
			views[i].ptr = memcpy(copy, views[i].ptr, views[i].len);
	return BF_OK;
}

/* A row in a gap has the values of the next row that counts. */
static BfStatus
make_lane(TestCutter *c, int32_t lane, BfLane *out, BfError *err)
{
	const BfLaneKind kind = c->table->kinds[lane];
	const int32_t n = c->chunk.n;
	BfLaneRoom *room;
	uint8_t *data;

	BF_NEW(c->of_chunk, room, 1, err);
	BF_NEW_RAW(c->of_chunk, data, (size_t) n * bf_lane_value_bytes(kind), err);
	room->data = data;
	for (int32_t i = 0, row = c->row; i < n; row += bf_valid(c->chunk.rows, i++))
		bf_lane_put(room, kind, i, test_row(c->table, row < c->end ? row : c->row)[lane]);
	*out = bf_lane_close(room, kind, n);
	if (bf_bits_next(room->valid, n, 0) < 0 && draw(c, 4) > 0)
		*out = bf_lane_nulls(kind);
	else if (kind == BF_LANE_BYTES)
		return finish_texts(c, &c->dictionaries[lane], room->data, out, err);
	return BF_OK;
}

BfStatus
test_cutter_next(TestCutter *c, const BfChunk **out, BfError *err)
{
	static const int32_t gaps[] = {0, 0, 0, 0, 0, 1, 1, 6}; /* of 8 rows */
	const int32_t n_max = draw(c, 3) > 0 ? BF_BATCH_ROWS : 1 + draw(c, 300);
	const int32_t gap = gaps[draw(c, 8)];
	BfChunk *chunk = &c->chunk;
	BfLane *lanes;

	bf_arena_reset(c->of_chunk);
	*out = c->row < c->end ? chunk : NULL;
	*chunk = (BfChunk){0};
	if (*out == NULL || draw(c, 16) == 0)
		return BF_OK;
	for (; chunk->n < n_max && c->row + chunk->n_selected < c->end; chunk->n++)
		if (gap == 0 || draw(c, 8) >= gap)
		{
			bf_validity_set(chunk->rows, chunk->n, true);
			chunk->n_selected++;
		}
	BF_NEW(c->of_chunk, lanes, c->table->n_lanes, err);
	for (int32_t i = 0; i < c->table->n_lanes; i++)
		BF_TRY(make_lane(c, i, &lanes[i], err));
	chunk->lanes = lanes;
	c->row += chunk->n_selected;
	return BF_OK;
}

/* The source ---------------------------------------------------------------------------------- */

typedef struct Source
{
	BfOperator op;
	const TestTable *table;
	TestSource *how;
	int32_t next;
} Source;

typedef struct SourceState
{
	BfState state;
	TestCutter *cutter;
} SourceState;

static BfStatus
start_source(BfOperator *op, BfError *err)
{
	(void) err;
	((Source *) op)->next = 0;
	return BF_OK;
}

static BfStatus
open_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Source *s = (Source *) op;
	const int32_t left = s->table->n - s->next;

	(void) err;
	EXPECT(test_on_owner() && (!demand.idle || s->how->n_open == 0));
	if (left == 0)
		return BF_OK;
	*task = (BfTask){op, .rows = left < s->how->task_rows ? left : s->how->task_rows,
					 .number = s->next};
	s->next += (int32_t) task->rows;
	s->how->n_open++;
	s->how->n_tasks++;
	return BF_OK;
}

static BfStatus
begin_source(BfOperator *op, BfState *state, BfError *err)
{
	return test_cutter_new(state->arena, ((Source *) op)->table, &((SourceState *) state)->cutter,
						   err);
}

static BfStatus
next_chunk(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	TestSource *how = ((Source *) op)->how;
	TestCutter *c = ((SourceState *) state)->cutter;

	if (task->position++ == 0)
		BF_TRY(test_cutter_seek(c, (int32_t) task->number, (int32_t) (task->number + task->rows),
								how->seed, err));
	if (how->visit != NULL && c->row < c->end)
		BF_TRY(how->visit(how, c->row, err));
	BF_TRY(test_cutter_next(c, out, err));
	how->rows_read += *out != NULL ? (*out)->n_selected : 0;
	return BF_OK;
}

static void
end_task(BfOperator *op, BfTask *task)
{
	(void) task;
	EXPECT(test_on_owner() && ((Source *) op)->how->n_open > 0);
	((Source *) op)->how->n_open--;
}

static BfStatus
make_source(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	static const BfMethods methods = {sizeof(SourceState), start_source, open_task,
									  begin_source,		   next_chunk,	 .end_task = end_task};
	Source *s;

	BF_TRY(bf_operator_new(e, &methods, sizeof *s, inputs, 0, &s, &test_err));
	s->op.shape = (BfShape){node->rows.n_lanes, node->rows.kinds};
	s->table = &node->rows;
	s->how = node->how;
	s->how->n_open = s->how->n_tasks = 0;
	s->how->rows_read = 0;
	*out = &s->op;
	return BF_OK;
}

TestNode *
test_source(const TestTable *t)
{
	TestSource *how = TEST_NEW(TestSource, 1);
	TestNode *node = test_node(make_source, how, NULL);

	how->seed = test_random();
	how->task_rows = t->n / (1 + test_below(7)) + 1;
	node->rows = *t;
	node->in_order = TEST_ALL_LANES;
	return node;
}
