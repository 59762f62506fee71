/*
 * Top joins against a model that walks each key's rows in their order; see test_engine.h.
 */
#include "base/sort.h"
#include "engine/join/top.h"
#include "unit/test_engine.h"

#define KEYS_MAX 2
#define ORDER_MAX 3
#define OUTPUTS 5
#define STEPS_MAX 3000000

typedef struct Join
{
	BfJoining how;
	BfJoinTop top;
	const TestTable *sides[2]; /* probe, build */
	int32_t keys[2][KEYS_MAX];
	BfSortKey order[ORDER_MAX];
	BfJoinLane outputs[OUTPUTS];
} Join;

/* The model ----------------------------------------------------------------------------------- */

static int
compare_keys(const Join *j, const BfCell *build, const BfCell *probe)
{
	int order = 0;

	for (int32_t k = 0; order == 0 && k < j->how.n_keys; k++)
		order = test_compare(&(BfSortKey){0}, j->sides[0]->kinds[j->keys[0][k]],
							 build[j->keys[1][k]], probe[j->keys[0][k]]);
	return order;
}

static bool
admits(const Join *j, const BfCell *probe, const BfCell *build)
{
	const BfJoinTop *top = &j->top;
	int order;

	if (top->bound == BF_JOIN_NO_LANE || probe[top->bound].is_null || build[top->bounded].is_null)
		return top->bound == BF_JOIN_NO_LANE;
	order = test_compare(&(BfSortKey){0}, j->sides[0]->kinds[top->bound], build[top->bounded],
						 probe[top->bound]);
	return order == 0 ? !top->strict : (order > 0) == top->from_below;
}

static void
add_result(const Join *j, TestTable *to, const BfCell *probe, const BfCell *build)
{
	BfCell *row = test_add_row(to);

	for (int32_t i = 0; i < OUTPUTS; i++)
		if (!j->outputs[i].of_build || build != NULL)
			row[i] = (j->outputs[i].of_build ? build : probe)[j->outputs[i].lane];
}

/* Returns false if it would take too long. */
static bool
model(const Join *j, TestTable *to)
{
	const TestTable *build = j->sides[1];
	BfSortKey keys[KEYS_MAX + ORDER_MAX] = {{.lane = j->keys[1][0]}, {.lane = j->keys[1][1]}};
	const int32_t *sorted;
	int64_t steps = 0;

	memcpy(keys + j->how.n_keys, j->order, sizeof j->order);
	sorted = test_sorted(build, (BfOrder){j->how.n_keys + j->top.order.n_keys, keys});
	for (int32_t i = 0; i < j->sides[0]->n; i++)
	{
		const BfCell *probe = test_row(j->sides[0], i);
		bool has_null = false;
		int32_t seen = 0;
		int32_t at;

		for (int32_t k = 0; k < j->how.n_keys; k++)
			has_null |= probe[j->keys[0][k]].is_null;
		BF_SEARCH(int32_t, at, build->n, m, compare_keys(j, test_row(build, sorted[m]), probe) < 0);
		for (; !has_null && at < build->n && seen < j->top.offset + j->top.count &&
			   compare_keys(j, test_row(build, sorted[at]), probe) == 0;
			 at++, steps++)
			if (admits(j, probe, test_row(build, sorted[at])) && seen++ >= j->top.offset &&
				j->how.pairs)
				add_result(j, to, probe, test_row(build, sorted[at]));
		if (seen <= j->top.offset && j->how.probe_rows == BF_JOIN_UNMATCHED)
			add_result(j, to, probe, NULL);
		if (steps > STEPS_MAX || to->n > 2 * j->sides[0]->n + 6000)
			return false;
	}
	return true;
}

static BfStatus
make_join(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_top_join_new(inputs[0], inputs[1], &((Join *) node->how)->how, out, &test_err);
}

/* Returns NULL if it is too large. */
static TestNode *
join_node(Join *j, TestNode *probe, TestNode *build)
{
	TestNode *node = test_node(make_join, j, probe);

	node->inputs[node->n_inputs++] = build;
	node->rows.n_lanes = OUTPUTS;
	for (int32_t i = 0; i < OUTPUTS; i++)
		node->rows.kinds[i] = j->sides[j->outputs[i].of_build]->kinds[j->outputs[i].lane];
	node->in_order = j->top.keeps_order && probe->in_order == TEST_ALL_LANES ? TEST_ALL_LANES : 0;
	return model(j, &node->rows) ? node : NULL;
}

/* Random joins -------------------------------------------------------------------------------- */

static Join *
new_join(const TestTable *probe, const TestTable *build, int32_t n_keys)
{
	const int32_t kind = test_below(5);
	Join *j = TEST_NEW(Join, 1);

	j->sides[0] = probe;
	j->sides[1] = build;
	j->how = (BfJoining){.pairs = kind > 0,
						 .probe_rows = kind < 3 ? BF_JOIN_UNMATCHED : BF_JOIN_NONE,
						 .n_keys = n_keys,
						 .probe_keys = j->keys[0],
						 .build_keys = j->keys[1],
						 .n_outputs = OUTPUTS,
						 .outputs = j->outputs,
						 .build_rows_expected = test_one_in(2) ? 1 : 1e6,
						 .top = &j->top};
	j->top.order.keys = j->order;
	j->top.offset = test_one_in(3) ? test_below(20) : 0;
	j->top.count = test_one_in(2) ? 1 : 1 + test_below(test_one_in(8) ? 300 : 4);
	j->top.from_below = test_one_in(2);
	j->top.strict = test_one_in(2);
	j->top.keeps_order = test_one_in(2);
	j->top.build_is_small = test_one_in(3);
	return j;
}

/* The build side has the probe side's lanes in reverse. Only keys of the order come out of it, so
 * ties do not show, unless floats tie that differ. */
static Join *
random_lanes(const TestTable *probe, const TestTable *build)
{
	const int32_t last = probe->n_lanes - 1;
	Join *j = new_join(probe, build, test_one_in(2) ? 1 : test_below(KEYS_MAX + 1));
	BfJoinTop *top = &j->top;

	for (int32_t k = 0; k < KEYS_MAX; k++)
	{
		j->keys[0][k] = test_below(probe->n_lanes);
		j->keys[1][k] = last - j->keys[0][k];
		j->how.n_keys =
			probe->kinds[j->keys[0][k]] == BF_LANE_FLOAT && k < j->how.n_keys ? k : j->how.n_keys;
	}
	top->bound = test_one_in(3) ? BF_JOIN_NO_LANE : test_below(probe->n_lanes);
	top->bounded = top->bound == BF_JOIN_NO_LANE ? BF_JOIN_NO_LANE : last - top->bound;
	top->strict &= top->bound != BF_JOIN_NO_LANE;
	top->order.n_keys = test_one_in(10) ? 0 : 1 + test_below(ORDER_MAX);
	for (int32_t k = 0; k < ORDER_MAX; k++)
		j->order[k] = test_random_key(build, k == 0 && top->bounded >= 0 && !test_one_in(3)
												 ? top->bounded
												 : test_below(build->n_lanes));
	for (int32_t i = 0; i < OUTPUTS; i++)
		j->outputs[i] =
			i < top->order.n_keys && j->how.pairs && build->kinds[j->order[i].lane] != BF_LANE_FLOAT
				? (BfJoinLane){true, j->order[i].lane}
				: (BfJoinLane){false, i == ORDER_MAX ? j->keys[0][0] : test_below(probe->n_lanes)};
	return j;
}

/* The other side shrinks until the join is small enough. */
static TestNode *
random_join(TestNode *input, bool is_build)
{
	int32_t n = input->rows.n >= TEST_LARGE && !test_one_in(4) ? TEST_LARGE : test_size();
	TestNode *node = NULL;

	for (; node == NULL; n = test_one_in(2) ? n : n / 8)
	{
		TestNode *other = test_source(test_sample(&input->rows, n));
		TestNode *probe = is_build ? other : input;
		TestNode *build = is_build ? input : other;

		node = join_node(random_lanes(&probe->rows, &build->rows), probe, build);
	}
	return node;
}

TestNode *
test_random_top_join(TestNode *input, bool last)
{
	(void) last;
	return random_join(input, test_one_in(2));
}

TEST(engine_top_join)
{
	test_generator(test_random_top_join, 120, 14);
}

/* Time series --------------------------------------------------------------------------------- */

enum
{
	KEY,
	TIME,
	NUMBER,
	SCATTERED
};

/* Rows in the order of time, of which `ties` share one. */
static TestNode *
series(int32_t n, int32_t n_keys, int32_t step, int32_t ties)
{
	TestTable *t = TEST_NEW(TestTable, 1);

	for (t->n_lanes = SCATTERED + 1; t->n < n;)
	{
		BfCell *row = test_add_row(t);

		row[KEY] = (BfCell){.v.i = test_below(n_keys)};
		row[TIME] = (BfCell){.v.i = t->n / ties * step};
		row[NUMBER] = (BfCell){.v.i = t->n};
		row[SCATTERED] = (BfCell){.v.i = test_below(1000)};
	}
	return test_source(t);
}

static Join *
as_of(const TestNode *probe, const TestNode *build, int32_t first_key)
{
	Join *j = new_join(&probe->rows, &build->rows, 1);

	j->top.bounded = j->top.bound = TIME;
	j->top.order.n_keys = 2;
	j->top.count = 1 + test_below(3);
	j->order[0] = (BfSortKey){.lane = first_key, .descending = !j->top.from_below};
	j->order[1] = (BfSortKey){.lane = NUMBER, .descending = test_one_in(2)};
	for (int32_t i = 0; i < OUTPUTS; i++)
		j->outputs[i] = (BfJoinLane){j->how.pairs && i < 2, NUMBER};
	return j;
}

/* Two keys take many pieces each, whose ends fall among rows of the same time. */
TEST(engine_top_join_merges_large_keys)
{
	for (int i = 0; i < test_rounds(8) && !test_failed(); i++)
	{
		TestNode *probe = series(150, 3, 1, 2);
		TestNode *build = series(24000, 2, 1, 400);
		Join *j = as_of(probe, build, i % 2 == 0 ? TIME : SCATTERED);
		TestEngine *t = test_engine(i % 3 == 2 ? 1 : 3, true);
		TestNode *node;

		j->top.strict = i / 2 % 2 == 0;
		j->top.build_is_small = j->how.pairs = true;
		j->outputs[0].of_build = true;
		node = join_node(j, probe, build);
		EXPECT(node != NULL);
		if (node != NULL && (test_build(t, node) != BF_OK || test_read(node, true) != BF_OK))
			test_fail(__FILE__, __LINE__, "round %d: %s", i, test_err.text);
		EXPECT(t->spool.file_bytes > 0);
		test_engine_end(t);
		test_case_end();
	}
}

/* Each row is better than the one before, and still few reach the table. */
TEST(engine_top_join_keeps_few_rows)
{
	TestNode *probe = series(400, 200, 100, 1);
	TestNode *build = series(40000, 300, 1, 1);
	Join *j = as_of(probe, build, TIME);
	TestEngine *t = test_engine(1, false);
	TestNode *node;

	j->top.from_below = j->top.build_is_small = j->top.keeps_order = false;
	j->top.offset = 0;
	j->top.count = 1;
	j->order[0].descending = true;
	((TestSource *) build->how)->task_rows = 20000;
	node = join_node(j, probe, build);
	EXPECT(node != NULL && test_build(t, node) == BF_OK && test_read(node, false) == BF_OK);
	EXPECT(build->op->parent->count.rows <= 400 + 200);
	test_engine_end(t);
	test_case_end();
}

/* The probe rows are too many for memory, but all lie near the end of the build side. */
TEST(engine_top_join_of_many_late_rows)
{
	for (int i = 0; i < test_rounds(4) && !test_failed(); i++)
	{
		TestNode *probe = series(6000, 50, 1, 20);
		TestNode *build = series(20000, 50, 1, 1);
		Join *j = as_of(probe, build, i % 2 == 0 ? TIME : SCATTERED);
		TestEngine *t = test_engine(1, true);
		TestNode *node;

		for (int32_t row = 0; row < probe->rows.n; row++)
			test_row(&probe->rows, row)[TIME].v.i += j->top.from_below ? 200 : 19500;
		j->top.build_is_small = false;
		j->top.offset = 0;
		j->top.count = 1 + i % 2;
		((TestSource *) build->how)->task_rows = 20000;
		node = join_node(j, probe, build);
		EXPECT(node != NULL && test_build(t, node) == BF_OK && test_read(node, true) == BF_OK);
		EXPECT(build->op->parent->count.rows < 3000);
		test_engine_end(t);
		test_case_end();
	}
}
