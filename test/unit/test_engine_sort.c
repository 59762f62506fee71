/*
 * Sorts, top-N and windows against models that compare cells; see test_engine.h.
 */
#include "base/sort.h"
#include "engine/operator/project.h"
#include "engine/sort/sort.h"
#include "engine/window/window.h"
#include "unit/test_engine.h"

#define CALLS_MAX 4
/* In a larger table, frames must not make the model quadratic. */
#define ANY_FRAME_ROWS 300

/* Sorts --------------------------------------------------------------------------------------- */

typedef struct Sort
{
	BfOrder order;
	BfSortKey keys[TEST_LANES_MAX + 4];
	bool stable;
	BfRowRange *range;
} Sort;

static void
add_keys(Sort *s, const TestTable *t, int32_t n)
{
	for (s->order.keys = s->keys; n > 0; n--)
		s->keys[s->order.n_keys++] = test_random_key(t, test_below(t->n_lanes));
}

/* Afterwards only equal rows tie. */
static void
break_ties(Sort *s, const TestTable *t)
{
	for (int32_t i = 0; i < t->n_lanes; i++)
		s->keys[s->order.n_keys++] = (BfSortKey){.lane = i};
}

static BfStatus
make_sort(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	const Sort *s = node->how;

	(void) e;
	return bf_sort_new(inputs[0], s->order, node->rows.n_lanes, s->stable, s->range, out,
					   &test_err);
}

/* `total`: no rows tie. */
static TestNode *
sort_node(Sort *s, TestNode *input, int32_t n_kept, bool total)
{
	const TestTable *t = &input->rows;
	const int32_t *rows = test_sorted(t, s->order);
	TestNode *node = test_node(make_sort, s, input);

	memcpy(node->rows.kinds, t->kinds, sizeof t->kinds);
	node->rows.n_lanes = n_kept;
	for (int32_t i = 0; i < t->n; i++)
		memcpy(test_add_row(&node->rows), test_row(t, rows[i]), (size_t) n_kept * sizeof(BfCell));
	node->in_order = total || s->stable ? TEST_ALL_LANES : 0;
	for (int32_t k = 0; k < s->order.n_keys; k++)
		node->in_order |= UINT64_C(1) << s->keys[k].lane;
	return node;
}

static Sort *
random_order(const TestNode *input, bool total)
{
	Sort *s = TEST_NEW(Sort, 1);

	add_keys(s, &input->rows, 1 + test_below(3));
	s->stable = input->in_order == TEST_ALL_LANES && test_one_in(3);
	if (total && !s->stable)
		break_ties(s, &input->rows);
	return s;
}

TestNode *
test_random_sort(TestNode *input, bool last)
{
	const bool total = test_one_in(last ? 4 : 2);
	const int32_t n_lanes = input->rows.n_lanes;

	return sort_node(random_order(input, total), input, n_lanes - test_below(n_lanes > 1 ? 2 : 1),
					 total);
}

TestNode *
test_random_top(TestNode *input, bool last)
{
	const int64_t offset = test_one_in(2) ? 0 : test_below(50);
	const int64_t count = test_below(test_one_in(3) ? input->rows.n + 9 : 40);
	Sort *s = random_order(input, true);

	(void) last;
	s->range = test_range(offset, count);
	return test_limit(sort_node(s, input, input->rows.n_lanes, true), offset, count);
}

TEST(engine_sort)
{
	test_generator(test_random_sort, 40, 8);
}

TEST(engine_sort_top)
{
	test_generator(test_random_top, 60, 4);
}

/* Each chunk of wide rows becomes a run, and there are more than one merge can take. */
TEST(engine_sort_merges_in_steps)
{
	static const uint8_t letters[4000];
	TestTable t = {3, .kinds = {BF_LANE_INT, BF_LANE_INT, BF_LANE_BYTES}};
	Sort s = {{1, s.keys}, .stable = true};
	TestNode *source;
	TestNode *node;
	TestEngine *e;

	while (t.n < 2000)
	{
		BfCell *row = test_add_row(&t);

		row[0] = (BfCell){test_one_in(9), .v.i = test_below(50)};
		row[1] = (BfCell){.v.i = t.n};
		row[2] = (BfCell){.v.view = {letters, 3500 + (uint32_t) t.n % 400}};
	}
	source = test_source(&t);
	((TestSource *) source->how)->task_rows = 80;
	node = sort_node(&s, source, 3, false);
	e = test_engine(3, true);
	EXPECT(test_build(e, node) == BF_OK && test_read(node, true) == BF_OK);
	EXPECT(node->op->count.spilled_bytes > 2000 * 3900 * 5 / 4);
	test_engine_end(e);
	test_case_end();
}

/* Windows ------------------------------------------------------------------------------------- */

typedef struct Window
{
	BfWindowing how;
	Sort sort;
	BfCall calls[CALLS_MAX];
} Window;

/* Where the model stands. */
typedef struct Place
{
	const BfWindowing *how;
	const TestTable *table;
	const int32_t *rows; /* of the partition */
	int32_t n;
	int32_t at;
	int32_t peers[2]; /* first and end, as is the next */
	int32_t frame[2];
	int32_t dense_rank;
} Place;

static const BfCell *
row_at(const Place *p, int32_t at)
{
	return test_row(p->table, p->rows[at]);
}

/* Does the row come before the range's bound, or at an end not behind it? */
static bool
precedes_bound(const Place *p, int32_t at, int64_t offset, bool is_end)
{
	const BfSortKey *key = &p->how->order.keys[p->how->n_partition_keys];
	const BfCell own = row_at(p, p->at)[key->lane];
	const BfCell other = row_at(p, at)[key->lane];
	const bf_i128 gap = ((bf_i128) other.v.i - own.v.i) * (key->descending ? -1 : 1);

	return own.is_null || other.is_null ? test_compare(key, BF_LANE_INT, other, own) < is_end
										: gap < (bf_i128) offset + is_end;
}

static int32_t
bound_of(const Place *p, BfFrameBound bound, bool is_end)
{
	const bf_i128 row = (bf_i128) p->at + bound.offset + is_end;
	int32_t at;

	if (bound.unit == BF_FRAME_ROWS)
		return row < 0 ? 0 : row > p->n ? p->n : (int32_t) row;
	if (bound.unit != BF_FRAME_RANGE)
		return bound.unit == BF_FRAME_PEERS ? p->peers[is_end] : is_end * p->n;
	BF_SEARCH(int32_t, at, p->n, i, precedes_bound(p, i, bound.offset, is_end));
	return at;
}

static int64_t
bucket_of(const Place *p, int64_t n_buckets)
{
	int64_t bucket = 0;

	for (int64_t rows = 0; rows <= p->at; bucket++)
		rows += p->n / n_buckets + (bucket < p->n % n_buckets);
	return bucket;
}

/* The row whose values the call gives; -1: none. */
static int64_t
other_row(const Place *p, const BfCall *call)
{
	const int64_t in_frame =
		call->kind == BF_CALL_NTH ? p->frame[0] + call->number : p->frame[1] - 1;
	int32_t n = 0;

	if (call->kind == BF_CALL_LEAD_LAG)
		return p->at + call->number < p->n ? p->at + call->number : -1;
	if (call->kind != BF_CALL_SORTED_PERCENTILE)
		return in_frame >= p->frame[0] && in_frame < p->frame[1] ? in_frame : -1;
	while (p->at == p->n - 1 && n < p->n && !row_at(p, n)[call->lanes[0]].is_null)
		n++;
	return n == 0 ? -1 : call->fraction > 0 ? (int64_t) ceil(call->fraction * n) - 1 : 0;
}

static BfCell
list_of(const Place *p, const BfCall *call)
{
	const bool texts = call->kind == BF_CALL_CONCAT;
	bool has_nulls = false;
	BfArrayWriter w;
	int64_t n = 0;
	BfBuffer *b;

	test_must(bf_buffer_new(test_case_arena(), SIZE_MAX, &b, &test_err));
	for (int32_t i = 0; i < p->n; i++)
	{
		const BfCell value = row_at(p, i)[call->lanes[0]];
		const BfCell second = row_at(p, i)[call->lanes[1]];

		if (texts ? value.is_null : second.is_null)
			continue;
		if (texts && n > 0 && !second.is_null)
			test_must(bf_buffer_append(b, second.v.view.ptr, second.v.view.len, &test_err));
		if (texts)
			test_must(bf_buffer_append(b, value.v.view.ptr, value.v.view.len, &test_err));
		has_nulls |= value.is_null;
		n++;
	}
	if (!texts)
		test_must(bf_array_begin(&w, &call->array, n, has_nulls, b, &test_err));
	for (int32_t i = 0; !texts && i < p->n; i++)
		if (!row_at(p, i)[call->lanes[1]].is_null)
			test_must(bf_array_add(&w, row_at(p, i)[call->lanes[0]], &test_err));
	return (BfCell){n == 0, .v.view = {b->data, (uint32_t) b->len}};
}

static void
compute(const Place *p, const BfCall *call, BfCell *out)
{
	int64_t other;

	switch (call->kind)
	{
		case BF_CALL_ROW_NUMBER: *out = (BfCell){.v.i = p->at + 1}; break;
		case BF_CALL_RANK: *out = (BfCell){.v.i = p->peers[0] + 1}; break;
		case BF_CALL_DENSE_RANK: *out = (BfCell){.v.i = p->dense_rank}; break;
		case BF_CALL_PERCENT_RANK:
			*out = (BfCell){.v.f = p->n > 1 ? (double) p->peers[0] / (p->n - 1) : 0};
			break;
		case BF_CALL_CUME_DIST: *out = (BfCell){.v.f = (double) p->peers[1] / p->n}; break;
		case BF_CALL_NTILE: *out = (BfCell){.v.i = bucket_of(p, call->number)}; break;
		case BF_CALL_NEW_PEERS: *out = (BfCell){p->at != p->peers[0], .v.i = 1}; break;
		case BF_CALL_CONCAT:
		case BF_CALL_ARRAY: *out = p->at == p->n - 1 ? list_of(p, call) : *out; break;
		default:
			other = other_row(p, call);
			for (int32_t i = 0; other >= 0 && i < call->n_lanes; i++)
				out[i] = row_at(p, (int32_t) other)[call->lanes[i]];
	}
}

/* An aggregate goes on while its frame only grows. */
static void
model_partition(Place *p, const int32_t *lanes, TestTable *to)
{
	const BfWindowing *how = p->how;
	TestFold folds[CALLS_MAX];
	int32_t folded[2] = {-1, -1};

	for (; p->at < p->n; p->at++)
	{
		BfCell *row;

		p->dense_rank += p->at == p->peers[1];
		p->peers[0] = p->at == p->peers[1] ? p->at : p->peers[0];
		while (p->peers[1] < p->n && test_compare_rows(p->table, how->order, row_at(p, p->at),
													   row_at(p, p->peers[1])) == 0)
			p->peers[1]++;
		if (how->first_rows > 0 && p->peers[0] >= how->first_rows)
			return;
		p->frame[0] = bound_of(p, how->start, false);
		p->frame[1] = bound_of(p, how->end, true);
		row = memcpy(test_add_row(to), row_at(p, p->at), (size_t) how->n_kept * sizeof *row);
		if (folded[0] != p->frame[0])
			folded[1] = p->frame[0];
		for (int32_t i = 0; i < how->n_calls; i++)
		{
			if (how->calls[i].kind > BF_CALL_VARIANCE)
			{
				compute(p, &how->calls[i], row + lanes[i]);
				continue;
			}
			if (folded[0] != p->frame[0])
				folds[i] = (TestFold){&how->calls[i], .table = p->table};
			for (int32_t at = folded[1]; at < p->frame[1]; at++)
				test_fold_add(&folds[i], row_at(p, at));
			test_fold_result(&folds[i], row + lanes[i]);
		}
		folded[0] = p->frame[0];
		folded[1] = p->frame[1] > folded[1] ? p->frame[1] : folded[1];
	}
}

static BfStatus
make_window(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_window_new(inputs[0], &((Window *) node->how)->how, out, &test_err);
}

static TestNode *
window_node(Window *w, TestNode *input)
{
	const TestTable *t = &input->rows;
	const BfOrder partition = {w->how.n_partition_keys, w->sort.keys};
	const int32_t *rows = test_sorted(t, w->sort.order);
	TestNode *node = test_node(make_window, w, input);
	TestTable *to = &node->rows;
	int32_t lanes[CALLS_MAX] = {0};

	w->how.order = w->sort.order;
	w->how.calls = w->calls;
	memcpy(to->kinds, t->kinds, sizeof t->kinds);
	to->n_lanes = w->how.n_kept;
	for (int32_t i = 0; i < w->how.n_calls; i++)
	{
		lanes[i] = to->n_lanes;
		to->n_lanes +=
			bf_call_results(&w->calls[i], (BfShape){t->n_lanes, t->kinds}, to->kinds + lanes[i]);
		node->inexact |= w->calls[i].kind == BF_CALL_VARIANCE ? UINT64_C(4) << lanes[i] : 0;
	}
	for (int32_t first = 0, end = 0; first < t->n; first = end)
	{
		while (end < t->n && test_compare_rows(t, partition, test_row(t, rows[first]),
											   test_row(t, rows[end])) == 0)
			end++;
		model_partition(&(Place){&w->how, t, rows + first, .n = end - first}, lanes, to);
	}
	node->in_order = w->how.sorted ? TEST_ALL_LANES : 0;
	return node;
}

static bool
random_call(const TestTable *t, bool last, BfCall *call)
{
	const BfCallKind kind =
		(BfCallKind) (test_one_in(2) ? test_below(BF_CALL_VARIANCE + 1)
									 : BF_CALL_ROW_NUMBER +
										   test_below(BF_CALL_ARRAY - BF_CALL_ROW_NUMBER + 1));

	if (kind <= BF_CALL_VARIANCE)
		return test_random_fold(t, kind, call) && (last || kind != BF_CALL_VARIANCE);
	*call = (BfCall){kind,
					 kind < BF_CALL_LEAD_LAG ? 0
					 : kind < BF_CALL_CONCAT ? 1 + test_below(2)
											 : 2,
					 .lanes = {test_below(t->n_lanes), test_below(t->n_lanes)},
					 .fraction = test_below(5) / 4.0, .number = test_below(5)};
	call->number += kind == BF_CALL_NTILE ? 1 : kind == BF_CALL_LEAD_LAG ? -2 : 0;
	call->number *= kind == BF_CALL_LEAD_LAG && test_one_in(4) ? 2500 : 1;
	for (int i = 0; kind == BF_CALL_CONCAT && i < 2; i++)
		call->lanes[i] = test_lane_of(t, BF_LANE_BYTES);
	if (kind == BF_CALL_ARRAY)
		call->array = t->kinds[call->lanes[0]] == BF_LANE_BYTES
						  ? (BfArrayLayout){25, BF_LANE_BYTES, -1, 4}
						  : (BfArrayLayout){20, t->kinds[call->lanes[0]], 8, 8};
	return call->lanes[0] >= 0 &&
		   (last || (kind != BF_CALL_PERCENT_RANK && kind != BF_CALL_CUME_DIST));
}

static BfFrameBound
random_bound(bool has_range, bool may_be_far)
{
	const BfFrameUnit unit = (BfFrameUnit) test_below(has_range ? 5 : 3);
	const int64_t far = test_one_in(2) ? INT64_MAX : -INT64_MAX;

	return (BfFrameBound){unit > BF_FRAME_RANGE ? BF_FRAME_RANGE : unit,
						  may_be_far && test_one_in(8) ? far : test_below(9) - 4};
}

TestNode *
test_random_window(TestNode *input, bool last)
{
	const TestTable *t = &input->rows;
	Window *w = TEST_NEW(Window, 1);
	BfWindowing *how = &w->how;
	const int32_t n_order_keys = test_below(3);
	bool has_range;

	how->n_partition_keys = test_below(3);
	add_keys(&w->sort, t, how->n_partition_keys + n_order_keys);
	how->stable = input->in_order == TEST_ALL_LANES && !test_one_in(3);
	has_range = how->stable && n_order_keys == 1 &&
				t->kinds[w->sort.keys[how->n_partition_keys].lane] == BF_LANE_INT;
	if (!how->stable)
		break_ties(&w->sort, t);
	do
	{
		how->start = random_bound(has_range, t->n <= ANY_FRAME_ROWS);
		how->end = random_bound(has_range, t->n <= ANY_FRAME_ROWS);
	} while (t->n > ANY_FRAME_ROWS && how->start.unit != BF_FRAME_UNBOUNDED &&
			 how->start.unit != how->end.unit);
	how->n_kept = last && test_one_in(4) ? test_below(t->n_lanes) : t->n_lanes;
	how->bytes_expected = test_one_in(2) ? 0 : 1e8;
	for (const int32_t n = 1 + test_below(CALLS_MAX); how->n_calls < n;)
		how->n_calls += random_call(t, last && how->n_kept > 0, &w->calls[how->n_calls]);
	how->sorted = test_one_in(4);
	w->sort.stable = how->stable;
	if (how->sorted)
	{
		input = sort_node(&w->sort, input, t->n_lanes, true);
		input->rows.has_numerics = t->has_numerics;
	}
	return window_node(w, input);
}

/* A frame by RANGE, which needs one INT key. */
static TestNode *
range_window(TestNode *input, bool last)
{
	const TestTable *t = &input->rows;
	Window *w = TEST_NEW(Window, 1);

	w->how = (BfWindowing){.n_partition_keys = test_below(2), .stable = true, .n_kept = 1};
	add_keys(&w->sort, t, w->how.n_partition_keys);
	w->sort.keys[w->sort.order.n_keys++] = test_random_key(t, test_lane_of(t, BF_LANE_INT));
	w->how.start = (BfFrameBound){BF_FRAME_RANGE, test_below(12) - 9};
	w->how.end = (BfFrameBound){BF_FRAME_RANGE, test_below(12) - 3};
	while (w->how.n_calls < 2)
		w->how.n_calls += random_call(t, last, &w->calls[w->how.n_calls]);
	return window_node(w, input);
}

TEST(engine_window)
{
	test_generator(test_random_window, 120, 8);
	test_generator(range_window, 16, 0);
}

/* WHERE rank <= first_rows, since the window may give further rows. */
static BfStatus
keep_first(BfFallback *f, const BfLane *inputs, int32_t row, bool *passes, BfCell *results,
		   BfError *err)
{
	(void) f;
	(void) results;
	(void) err;
	*passes = inputs[1].data.ints[row] <= 3;
	return BF_OK;
}

static BfStatus
make_first_rows(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	static const int32_t kept[] = {0, 1};
	static BfFallback fallback = {keep_first};

	BF_TRY(make_window(node, e, inputs, out));
	return bf_project_new(*out, kept, 2,
						  &(BfEvaluation){.has_condition = true, .fallback = &fallback}, out,
						  &test_err);
}

static TestNode *
first_rows(TestNode *input, bool last)
{
	Window *w = TEST_NEW(Window, 1);
	TestNode *node;

	(void) last;
	w->how = (BfWindowing){
		.n_partition_keys = test_below(3), .n_kept = 1, .n_calls = 1, .first_rows = 3};
	w->calls[0].kind = BF_CALL_RANK;
	add_keys(&w->sort, &input->rows, w->how.n_partition_keys + test_below(3));
	node = window_node(w, input);
	node->make = make_first_rows;
	return node;
}

TEST(engine_window_first_rows)
{
	test_generator(first_rows, 24, 0);
}
