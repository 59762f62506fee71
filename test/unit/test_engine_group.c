/*
 * Groups and their aggregates against a model that sorts; see test_engine.h.
 */
#include "engine/group/group.h"
#include "unit/test_engine.h"

#define KEYS_MAX 3
#define CALLS_MAX 4
#define SETS_MAX 3

typedef struct Group
{
	BfGrouping how;
	int32_t keys[KEYS_MAX];
	BfCall calls[CALLS_MAX];
	uint32_t sets[SETS_MAX];
} Group;

static bool
random_call(const TestTable *t, bool in_order, bool last, BfCall *call)
{
	const BfCallKind kind = (BfCallKind) test_below(BF_CALL_MODE + 3) % (BF_CALL_MODE + 1);

	if (kind <= BF_CALL_VARIANCE)
	{
		const bool found = test_random_fold(t, kind, call);

		call->single = found && in_order && kind == BF_CALL_SUM &&
					   t->kinds[call->lanes[0]] == BF_LANE_FLOAT && test_one_in(2);
		return found && (last || kind != BF_CALL_VARIANCE);
	}
	*call = (BfCall){
		kind, 1, {test_below(t->n_lanes), test_below(t->n_lanes)}, .descending = test_one_in(2)};
	switch (kind)
	{
		case BF_CALL_REGRESSION:
			*call = (BfCall){
				kind, 2, .lanes = {test_lane_of(t, BF_LANE_FLOAT), test_lane_of(t, BF_LANE_FLOAT)}};
			return last && call->lanes[0] >= 0;
		case BF_CALL_ANY: return in_order;
		case BF_CALL_PERCENTILE:
			/* A NaN that it gives has other bits than those of the rows. */
			call->lanes[0] = test_lane_of(t, last && test_one_in(2) ? BF_LANE_FLOAT : BF_LANE_INT);
			call->continuous = last && test_one_in(2);
			call->fraction = test_below(9) / 8.0;
			break;
		case BF_CALL_COUNT_DISTINCT: call->n_lanes += test_one_in(3); break;
		case BF_CALL_MODE: call->collation = test_random_key(t, call->lanes[0]).collation; break;
		default: call->lanes[0] = test_lane_of(t, BF_LANE_INT);
	}
	return call->lanes[0] >= 0;
}

/* The model ----------------------------------------------------------------------------------- */

static double
float_of(BfLaneKind kind, BfCell c)
{
	return kind == BF_LANE_FLOAT ? c.v.f : (double) c.v.i;
}

static BfCell
percentile_of(const TestTable *t, const BfCall *call, const int32_t *rows, int32_t n)
{
	const int32_t lane = call->lanes[0];
	const double at = call->fraction * (n - 1);
	double low;
	double high;

	if (!call->continuous)
		return test_row(t, rows[call->fraction > 0 ? (int) ceil(call->fraction * n) - 1 : 0])[lane];
	low = float_of(t->kinds[lane], test_row(t, rows[(int) floor(at)])[lane]);
	high = float_of(t->kinds[lane], test_row(t, rows[(int) ceil(at)])[lane]);
	return (BfCell){.v.f = at == floor(at) ? low : low + (at - floor(at)) * (high - low)};
}

/* The rows are sorted by the call's values, with NULLs last. */
static BfCell
ordered_result(const TestTable *t, const BfCall *call, BfOrder values, const int32_t *rows,
			   int32_t n)
{
	BfCell mode = {.is_null = true};
	int32_t distinct = 0;
	int32_t most = 0;

	BF_ASSERT(n == 0 || rows != NULL);
	while (call->n_lanes == 1 && n > 0 && test_row(t, rows[n - 1])[call->lanes[0]].is_null)
		n--;
	if (call->kind == BF_CALL_PERCENTILE)
		return n > 0 ? percentile_of(t, call, rows, n) : mode;
	for (int32_t first = 0, end = 0; first < n; first = end, distinct++)
	{
		while (end < n &&
			   test_compare_rows(t, values, test_row(t, rows[first]), test_row(t, rows[end])) == 0)
			end++;
		mode = end - first > most ? test_row(t, rows[first])[call->lanes[0]] : mode;
		most = end - first > most ? end - first : most;
	}
	return call->kind == BF_CALL_MODE ? mode : (BfCell){.v.i = distinct};
}

/* `lanes`: where the results of each call start. */
static void
model_set(const Group *g, const TestTable *t, int32_t set, const int32_t *lanes, TestTable *to)
{
	const uint32_t members = g->how.n_sets > 0 ? g->sets[set] : UINT32_MAX;
	BfSortKey keys[CALLS_MAX + 1][KEYS_MAX + 2];
	const int32_t *sorted[CALLS_MAX + 1] = {NULL};
	BfOrder order = {0, keys[CALLS_MAX]};
	const int32_t *rows;

	for (int32_t k = 0; k < g->how.n_keys; k++)
		if ((members >> k & 1) != 0)
			keys[CALLS_MAX][order.n_keys++] = (BfSortKey){.lane = g->keys[k]};
	rows = test_sorted(t, order);
	for (int32_t i = 0; i < g->how.n_calls; i++)
	{
		const BfCall *call = &g->calls[i];

		memcpy(keys[i], order.keys, (size_t) order.n_keys * sizeof **keys);
		for (int32_t k = 0; k < call->n_lanes; k++)
			keys[i][order.n_keys + k] =
				(BfSortKey){call->lanes[k], call->descending, false, call->collation};
		if (call->kind >= BF_CALL_PERCENTILE)
			sorted[i] = test_sorted(t, (BfOrder){order.n_keys + call->n_lanes, keys[i]});
	}
	for (int32_t first = 0, end = 0; first < t->n || (first == 0 && order.n_keys == 0);
		 first = end > 0 ? end : 1)
	{
		BfCell *row = test_add_row(to);

		while (end < t->n &&
			   test_compare_rows(t, order, test_row(t, rows[first]), test_row(t, rows[end])) == 0)
			end++;
		for (int32_t k = 0; k < g->how.n_keys; k++)
			if ((members >> k & 1) != 0)
				row[k] = test_row(t, rows[first])[g->keys[k]];
		if (g->how.n_sets > 0)
			row[g->how.n_keys] = (BfCell){.v.i = set};
		for (int32_t i = 0; i < g->how.n_calls; i++)
		{
			TestFold fold = {&g->calls[i], .table = t};

			for (int32_t at = first; fold.call->kind < BF_CALL_PERCENTILE && at < end; at++)
				test_fold_add(&fold, test_row(t, rows[at]));
			if (fold.call->kind < BF_CALL_PERCENTILE)
				test_fold_result(&fold, row + lanes[i]);
			else
				row[lanes[i]] = ordered_result(
					t, fold.call, (BfOrder){fold.call->n_lanes, keys[i] + order.n_keys},
					sorted[i] + first, end - first);
		}
	}
}

static BfStatus
make_group(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_group_new(inputs[0], &((Group *) node->how)->how, out, &test_err);
}

static TestNode *
group_node(Group *g, TestNode *input)
{
	const TestTable *t = &input->rows;
	TestNode *node = test_node(make_group, g, input);
	TestTable *to = &node->rows;
	int32_t lanes[CALLS_MAX] = {0};

	g->how.keys = g->keys;
	g->how.calls = g->calls;
	g->how.sets = g->sets;
	for (; to->n_lanes < g->how.n_keys; to->n_lanes++)
		to->kinds[to->n_lanes] = t->kinds[g->keys[to->n_lanes]];
	to->n_lanes += g->how.n_sets > 0;
	for (int32_t i = 0; i < g->how.n_calls; i++)
	{
		const BfCall *call = &g->calls[i];

		lanes[i] = to->n_lanes;
		to->n_lanes += bf_call_results(call, (BfShape){t->n_lanes, t->kinds}, to->kinds + lanes[i]);
		for (int32_t k = lanes[i]; k < to->n_lanes; k++)
			if (to->kinds[k] == BF_LANE_FLOAT &&
				(call->kind == BF_CALL_VARIANCE || call->kind == BF_CALL_REGRESSION ||
				 call->continuous))
				node->inexact |= UINT64_C(1) << k;
	}
	for (int32_t set = 0; set == 0 || set < g->how.n_sets; set++)
		model_set(g, t, set, lanes, to);
	return node;
}

TestNode *
test_random_group(TestNode *input, bool last)
{
	const TestTable *t = &input->rows;
	Group *g = TEST_NEW(Group, 1);
	BfGrouping *how = &g->how;

	how->n_keys = test_one_in(5) ? 0 : 1 + test_below(KEYS_MAX);
	how->n_sets = test_one_in(4) ? 1 + test_below(SETS_MAX) : 0;
	how->in_order = input->in_order == TEST_ALL_LANES && test_one_in(4);
	for (int32_t k = 0; k < how->n_keys; k++)
		g->keys[k] = test_below(t->n_lanes);
	for (int32_t i = 0; i < how->n_sets; i++)
		g->sets[i] = (uint32_t) test_below(1 << how->n_keys);
	for (const int32_t n = test_below(CALLS_MAX + 1);
		 how->n_calls < n || (!last && how->n_keys + how->n_calls == 0);)
		how->n_calls += random_call(t, how->in_order, last, &g->calls[how->n_calls]);
	return group_node(g, input);
}

TEST(engine_group)
{
	test_generator(test_random_group, 120, 20);
}

/* Long keys make each partition larger than a table may be. */
TEST(engine_group_divides_a_partition_again)
{
	static const uint8_t letters[5000];

	for (int i = 0; i < 2; i++)
	{
		TestTable t = {2, .kinds = {BF_LANE_INT, BF_LANE_BYTES}};
		Group g = {{.n_keys = 2, .n_calls = 1}, .keys = {0, 1}};
		TestEngine *e = test_engine(1 + 2 * i, true);
		TestNode *node;

		g.calls[0] = (BfCall){i == 0 ? BF_CALL_PERCENTILE : BF_CALL_SUM, .n_lanes = 1};
		while (t.n < 4200)
		{
			BfCell *row = test_add_row(&t);

			row[0] = (BfCell){.v.i = t.n % 4000};
			row[1] = (BfCell){.v.view = {letters, 1000 + (uint32_t) t.n % 4000}};
		}
		node = group_node(&g, test_source(&t));
		((TestSource *) node->inputs[0]->how)->task_rows = 50;
		if (test_build(e, node) != BF_OK || test_read(node, false) != BF_OK)
			test_fail(__FILE__, __LINE__, "%s", test_err.text);
		EXPECT(i > 0 || e->host.peak_bytes < 5 << 20);
		test_engine_end(e);
		test_case_end();
	}
}

/* Once the table is full, each run of equal keys goes to the partitions as one state. */
TEST(engine_group_merges_runs)
{
	for (int32_t n_keys = 1; n_keys <= KEYS_MAX; n_keys++)
	{
		TestTable *t = test_random_table(100000, false);
		Group g = {{.n_keys = n_keys}, .keys = {TEST_ID, TEST_TEXT, TEST_INT}};
		TestEngine *e = test_engine(1, true);
		TestNode *node;

		/* Each key has several runs, and some runs differ in one key only. */
		for (int32_t i = 1; i < t->n; i++)
		{
			const bool repeats = !test_one_in(4);

			test_row(t, i)[TEST_ID] =
				(BfCell){test_one_in(50), .v.i = i % 60000 * INT64_C(1000003)};
			for (int32_t k = 0; k < n_keys; k++)
				if (repeats || test_one_in(4))
					test_row(t, i)[g.keys[k]] = test_row(t, i - 1)[g.keys[k]];
		}
		while (g.how.n_calls < n_keys - 1)
			g.how.n_calls += test_random_fold(t, (BfCallKind) test_below(BF_CALL_VARIANCE),
											  &g.calls[g.how.n_calls]);
		node = group_node(&g, test_source(t));
		if (test_build(e, node) != BF_OK || test_read(node, false) != BF_OK)
			test_fail(__FILE__, __LINE__, "%s", test_err.text);
		EXPECT(node->op->count.partitioned_rows > 0);
		EXPECT(n_keys > 1 || node->op->count.partitioned_rows < t->n / 2);
		test_engine_end(e);
		test_case_end();
	}
}

/* The values of one group do not fit in memory, so histograms narrow them. */
TEST(engine_group_percentiles_of_a_large_group)
{
	TestTable t = {.n_lanes = 1};
	Group g = {{.n_calls = 1},
			   .calls = {{BF_CALL_PERCENTILE, 1, .continuous = true, .fraction = 0.3}}};
	TestEngine *e = test_engine(3, true);
	TestNode *node;

	while (t.n < 70000)
		*test_add_row(&t) = (BfCell){.v.i = test_below(1 << 20)};
	node = group_node(&g, test_source(&t));
	EXPECT(test_build(e, node) == BF_OK && test_read(node, false) == BF_OK);
	test_engine_end(e);
	test_case_end();
}

/* Rows that readers have only counted. */
TEST(engine_group_counts_unseen_rows)
{
	_Atomic int64_t nulls[TEST_SMALL + 1] = {[TEST_TEXT] = 30};
	BfCountedRows unseen = {1000, nulls};
	Group g = {{.n_calls = 2, .unseen = &unseen},
			   .calls = {{.kind = BF_CALL_COUNT}, {BF_CALL_COUNT, 1, .lanes = {TEST_TEXT}}}};
	TestNode *node = group_node(&g, test_source(test_random_table(100, false)));
	TestEngine *t = test_engine(3, false);

	test_row(&node->rows, 0)[0].v.i += 1000;
	test_row(&node->rows, 0)[1].v.i += 970;
	EXPECT(test_build(t, node) == BF_OK && test_read(node, false) == BF_OK);
	EXPECT(unseen.rows == 0 && nulls[TEST_TEXT] == 0);
	test_engine_end(t);
	test_case_end();
}
