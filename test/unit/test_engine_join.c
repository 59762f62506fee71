/*
 * Joins of all kinds against a model that tests each pair with equal keys; see test_engine.h.
 */
#include "base/sort.h"
#include "engine/group/group.h"
#include "engine/join/join.h"
#include "engine/operator/project.h"
#include "unit/test_engine.h"

#define KEYS_MAX 2
#define OUTPUTS_MAX 6

typedef enum Kind
{
	INNER,
	LEFT,
	RIGHT,
	FULL,
	SEMI,
	ANTI,
	RIGHT_SEMI,
	RIGHT_ANTI,
	MARK,
	NULL_AWARE,
	KINDS
} Kind;

/* The test is `start <= at_most AND at_least <= reach`, of which one half may be missing or strict.
 * Its four operands are followed by the lanes that say where they are unknown. */
#define OPERANDS 4

typedef struct Join
{
	BfFallback fallback;
	BfJoining how;
	const TestTable *sides[2]; /* probe, build */
	int32_t keys[2][KEYS_MAX];
	BfJoinLane outputs[OUTPUTS_MAX];
	BfJoinLane tested[2 * OPERANDS]; /* start, at_most, at_least, reach */
	BfJoinOperand operands[OPERANDS];
	bool halves[2];
	bool strict[2];
	BfSortKey order;
	BfLaneKind tested_kind;
	BfJoinRange range;
} Join;

static bool
is_absent(const Join *j, const BfCell *tested, int i)
{
	const int32_t unknown = j->operands[i].unknown;

	return tested[i].is_null && (unknown == BF_JOIN_NO_LANE ||
								 (unknown != BF_JOIN_EVERY_NULL && tested[OPERANDS + i].is_null));
}

static bool
passes(const Join *j, const BfCell *tested)
{
	for (int i = 0; i < OPERANDS; i += 2)
		if (j->halves[i / 2] && (is_absent(j, tested, i) || is_absent(j, tested, i + 1) ||
								 (!tested[i].is_null && !tested[i + 1].is_null &&
								  test_compare(&j->order, j->tested_kind, tested[i],
											   tested[i + 1]) > -j->strict[i / 2])))
			return false;
	return true;
}

static BfStatus
test_pair(BfFallback *f, const BfLane *inputs, int32_t row, bool *passed, BfCell *results,
		  BfError *err)
{
	BfCell tested[2 * OPERANDS] = {{0}};

	(void) results;
	(void) err;
	for (int i = 0; i < 2 * OPERANDS; i++)
		tested[i] = bf_lane_cell(&inputs[i], row);
	*passed = passes((const Join *) f, tested);
	return BF_OK;
}

static int32_t
emit(BfProgram *p, BfOp op, int32_t n_args, int32_t x, int32_t y)
{
	test_must(
		bf_program_add(p, &(BfExpr){op, BF_LANE_TRUTH, n_args, .args = {x, y}}, &x, &test_err));
	return x;
}

static const BfProgram *
program_of(Join *j)
{
	int32_t inputs[OPERANDS];
	int32_t halves[2];
	BfProgram *p;

	test_must(bf_program_new(test_case_arena(), 0, &p, &test_err));
	for (int i = 0; i < OPERANDS; i++)
		test_must(bf_program_add(p, &(BfExpr){BF_OP_INPUT, j->tested_kind, .value.v.i = i},
								 &inputs[i], &test_err));
	for (int i = 0; i < 2; i++)
		halves[i] = j->strict[i]
						? emit(p, BF_OP_LESS, 2, inputs[2 * i], inputs[2 * i + 1])
						: emit(p, BF_OP_NOT, 1,
							   emit(p, BF_OP_LESS, 2, inputs[2 * i + 1], inputs[2 * i]), 0);
	j->how.test.condition = emit(p, BF_OP_AND, 2, halves[!j->halves[0]], halves[j->halves[1]]);
	return p;
}

/* Makes the test and the range of the operands. */
static void
set_test(Join *j)
{
	const BfJoinOperand *x = j->operands;
	const BfJoinBound none = {.build.lane = BF_JOIN_NO_LANE};
	bool is_plain = j->tested_kind != BF_LANE_BYTES;

	for (int i = 0; i < OPERANDS; i++)
	{
		const bool of_build = i == 0 || i == 3;

		j->tested[i] = (BfJoinLane){of_build, x[i].lane};
		j->tested[OPERANDS + i] = (BfJoinLane){of_build, x[i].unknown < 0 ? 0 : x[i].unknown};
		is_plain &= x[i].unknown == BF_JOIN_NO_LANE;
	}
	j->how.n_tested = 2 * OPERANDS;
	j->how.tested = j->tested;
	j->how.test = (BfEvaluation){.has_condition = true, .fallback = &j->fallback};
	if (is_plain && !test_one_in(8))
		j->how.test.program = program_of(j);
	j->range.upper =
		j->halves[0] ? (BfJoinBound){x[0], x[1], j->strict[0], j->order.collation} : none;
	j->range.lower =
		j->halves[1] ? (BfJoinBound){x[3], x[2], j->strict[1], j->order.collation} : none;
	j->how.range = &j->range;
}

static void
add_test(Join *j)
{
	const bool has_unknowns = test_one_in(3);

	j->tested_kind = test_one_in(2) ? BF_LANE_INT : test_one_in(2) ? BF_LANE_FLOAT : BF_LANE_BYTES;
	if (test_lane_of(j->sides[0], j->tested_kind) < 0)
		return;
	j->order.collation = j->tested_kind == BF_LANE_BYTES && test_one_in(2) ? &test_collation : NULL;
	for (int i = 0; i < OPERANDS; i++)
	{
		const TestTable *side = j->sides[i == 0 || i == 3];

		j->operands[i] = (BfJoinOperand){test_lane_of(side, j->tested_kind),
										 !has_unknowns || test_one_in(2) ? BF_JOIN_NO_LANE
										 : test_one_in(2)				 ? BF_JOIN_EVERY_NULL
														  : test_below(side->n_lanes)};
		j->strict[i / 2] = test_one_in(2);
	}
	j->halves[0] = !test_one_in(3);
	j->halves[1] = !j->halves[0] || test_one_in(2);
	set_test(j);
	j->how.range = test_one_in(4) ? NULL : j->how.range;
}

/* The build side has the probe side's lanes in reverse. */
static Join *
plain_join(const TestTable *probe, const TestTable *build, Kind kind)
{
	static const BfJoinRows rows[KINDS][2] = {[LEFT] = {BF_JOIN_UNMATCHED},
											  [RIGHT] = {BF_JOIN_NONE, BF_JOIN_UNMATCHED},
											  [FULL] = {BF_JOIN_UNMATCHED, BF_JOIN_UNMATCHED},
											  [SEMI] = {BF_JOIN_MATCHED},
											  [ANTI] = {BF_JOIN_UNMATCHED},
											  [RIGHT_SEMI] = {BF_JOIN_NONE, BF_JOIN_MATCHED},
											  [RIGHT_ANTI] = {BF_JOIN_NONE, BF_JOIN_UNMATCHED},
											  [MARK] = {BF_JOIN_MARKED},
											  [NULL_AWARE] = {BF_JOIN_MARKED}};
	Join *j = TEST_NEW(Join, 1);
	BfJoining *how = &j->how;

	*j = (Join){{test_pair}, .sides = {probe, build}};
	*how = (BfJoining){kind <= FULL,
					   rows[kind][0],
					   rows[kind][1],
					   1,
					   j->keys[0],
					   j->keys[1],
					   OUTPUTS_MAX,
					   j->outputs,
					   .null_aware = kind == NULL_AWARE};
	how->keeps_table = test_one_in(4);
	how->build_rows_expected = test_one_in(2) ? 1 : 1e6;
	how->build_rows_max = test_one_in(2) ? test_below(build->n + 1) : 0;
	for (int32_t k = 0; k < KEYS_MAX; k++)
	{
		j->keys[0][k] = test_below(probe->n_lanes);
		j->keys[1][k] = probe->n_lanes - 1 - j->keys[0][k];
	}
	for (int32_t i = 0; i < OUTPUTS_MAX; i++)
	{
		const bool of_build = how->pairs ? test_one_in(2) : how->build_rows != BF_JOIN_NONE;

		j->outputs[i] =
			(BfJoinLane){of_build, i == 1 ? j->keys[of_build][0] : test_below(probe->n_lanes)};
	}
	if (kind >= MARK)
		j->outputs[0].lane = BF_JOIN_MARK;
	return j;
}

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

/* Either row may be NULL. */
static void
add_result(const Join *j, TestTable *to, const BfCell *probe, const BfCell *build, BfCell mark)
{
	BfCell *row = test_add_row(to);

	for (int32_t i = 0; i < to->n_lanes; i++)
	{
		const BfCell *side = j->outputs[i].of_build ? build : probe;

		if (side != NULL)
			row[i] = j->outputs[i].lane == BF_JOIN_MARK ? mark : side[j->outputs[i].lane];
	}
}

static bool
is_wanted(BfJoinRows which, bool matched)
{
	return which == BF_JOIN_MARKED || which == (matched ? BF_JOIN_MATCHED : BF_JOIN_UNMATCHED);
}

static bool
pair_passes(const Join *j, const BfCell *probe, const BfCell *build)
{
	BfCell tested[2 * OPERANDS] = {{0}};

	for (int i = 0; i < j->how.n_tested; i++)
		tested[i] = (j->tested[i].of_build ? build : probe)[j->tested[i].lane];
	return j->how.n_tested == 0 || passes(j, tested);
}

/* Returns false if it would take more than so many pairs. */
static bool
model(const Join *j, int64_t pairs_max, TestTable *to)
{
	const TestTable *build = j->sides[1];
	const BfSortKey keys[] = {{.lane = j->keys[1][0]}, {.lane = j->keys[1][1]}};
	const int32_t *sorted = test_sorted(build, (BfOrder){j->how.n_keys, keys});
	const bool null_key = build->n > 0 && test_row(build, sorted[build->n - 1])[keys->lane].is_null;
	bool *matched = TEST_NEW(bool, build->n);

	for (int32_t i = 0; i < j->sides[0]->n; i++)
	{
		const BfCell *probe = test_row(j->sides[0], i);
		bool has_null = false;
		bool any = false;
		int32_t at;

		for (int32_t k = 0; k < j->how.n_keys; k++)
			has_null |= probe[j->keys[0][k]].is_null;
		BF_SEARCH(int32_t, at, build->n, m, compare_keys(j, test_row(build, sorted[m]), probe) < 0);
		for (; !has_null && at < build->n &&
			   compare_keys(j, test_row(build, sorted[at]), probe) == 0 &&
			   (!any || j->how.pairs || j->how.build_rows != BF_JOIN_NONE);
			 at++)
		{
			if (pairs_max-- == 0)
				return false;
			if (!pair_passes(j, probe, test_row(build, sorted[at])))
				continue;
			any = matched[sorted[at]] = true;
			if (j->how.pairs)
				add_result(j, to, probe, test_row(build, sorted[at]), (BfCell){0});
		}
		if (is_wanted(j->how.probe_rows, any))
			add_result(j, to, probe, NULL,
					   (BfCell){j->how.null_aware && !any && build->n > 0 && (has_null || null_key),
								.v.i = any});
	}
	for (int32_t i = 0; i < build->n; i++)
		if (is_wanted(j->how.build_rows, matched[i]))
			add_result(j, to, NULL, test_row(build, i), (BfCell){0});
	return true;
}

static BfStatus
make_join(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_join_new(inputs[0], inputs[1], &((Join *) node->how)->how, out, &test_err);
}

/* Returns NULL if it is too large. */
static TestNode *
join_node(Join *j, TestNode *probe, TestNode *build, int64_t pairs_max)
{
	TestNode *node = test_node(make_join, j, probe);

	node->inputs[node->n_inputs++] = build;
	node->rows.n_lanes = OUTPUTS_MAX;
	for (int32_t i = 0; i < OUTPUTS_MAX; i++)
		node->rows.kinds[i] = j->outputs[i].lane == BF_JOIN_MARK
								  ? BF_LANE_INT
								  : j->sides[j->outputs[i].of_build]->kinds[j->outputs[i].lane];
	return model(j, pairs_max, &node->rows) ? node : NULL;
}

/* The other side shrinks until the join is small enough. */
static TestNode *
random_join(TestNode *input, bool is_build)
{
	const Kind kind = (Kind) test_below(KINDS);
	int32_t n = input->rows.n >= TEST_LARGE && !test_one_in(4) ? TEST_LARGE : test_size();
	TestNode *node = NULL;

	for (; node == NULL; n = test_one_in(2) ? n : n / 8)
	{
		TestNode *other = test_source(test_sample(&input->rows, n));
		TestNode *probe = is_build ? other : input;
		TestNode *build = is_build ? input : other;
		Join *j = plain_join(&probe->rows, &build->rows, kind);

		if (kind != NULL_AWARE)
			j->how.n_keys = test_one_in(2) ? 1 : test_below(KEYS_MAX + 1);
		if (kind != NULL_AWARE && test_one_in(2))
			add_test(j);
		node = join_node(j, probe, build, input->rows.n + n + 6000);
	}
	return node;
}

TestNode *
test_random_probe(TestNode *input, bool last)
{
	(void) last;
	return random_join(input, false);
}

TestNode *
test_random_build(TestNode *input, bool last)
{
	(void) last;
	return random_join(input, true);
}

TEST(engine_join)
{
	test_generator(test_random_probe, 80, 0);
	test_generator(test_random_build, 40, 20);
}

/* Skew ---------------------------------------------------------------------------------------- */

/* Rows of a key, a text of that length and a number. */
static void
add_rows(TestTable *t, int32_t n, int64_t key, int64_t step, uint32_t text_bytes, bool reversed)
{
	static const uint8_t letters[4000];

	*t = (TestTable){3, {BF_LANE_INT, BF_LANE_BYTES, BF_LANE_INT}, false, t->n, t->cells};
	for (int32_t i = 0; i < n; i++)
	{
		BfCell *row = test_add_row(t);

		row[reversed ? 2 : 0] = (BfCell){.v.i = key + i * step};
		row[1] = (BfCell){.v.view = {letters, text_bytes}};
		row[reversed ? 0 : 2] = (BfCell){.v.i = t->n};
	}
}

/* Wide rows make a partition so large that it is divided again, and one key's rows need passes. */
TEST(engine_join_of_large_partitions)
{
	const int first = test_below(KINDS);

	for (int i = 0; i < test_rounds(KINDS) && !test_failed(); i++)
	{
		const Kind kind = (Kind) ((first + 3 * i) % KINDS);
		TestTable *sides = TEST_NEW(TestTable, 2);
		TestEngine *t = test_engine(i % 3 == 2 ? 1 : 3, true);
		TestNode *node;
		Join *j;

		add_rows(&sides[0], 3, 0, 0, 1, false);
		add_rows(&sides[0], 3000, 1000, 1, 1, false);
		add_rows(&sides[1], 300, 0, 0, 2000, true);
		add_rows(&sides[1], 2500, 1, 1, 2000, true);
		j = plain_join(&sides[0], &sides[1], kind);
		j->how.build_rows_expected = 1;
		j->keys[0][0] = 0;
		j->keys[1][0] = 2;
		if (kind != NULL_AWARE && test_one_in(2))
			add_test(j);
		node = join_node(j, test_source(&sides[0]), test_source(&sides[1]), INT64_MAX);
		((TestSource *) node->inputs[1]->how)->task_rows = 50;
		if (test_build(t, node) != BF_OK || test_read(node, test_one_in(2)) != BF_OK)
			test_fail(__FILE__, __LINE__, "kind %d: %s", (int) kind, test_err.text);
		EXPECT(t->engine->n_workers > 1 || t->host.peak_bytes < 3 << 20);
		test_engine_end(t);
		test_case_end();
	}
}

/* The sides are reversed while several tasks of the build side run and others have not begun. */
TEST(engine_join_reverses_its_sides)
{
	for (int i = 0; i < test_rounds(8) && !test_failed(); i++)
	{
		TestTable *sides = TEST_NEW(TestTable, 2);
		TestEngine *t = test_engine(i % 2 == 0 ? 1 : 3, i % 4 >= 2);
		TestNode *node;
		Join *j;

		add_rows(&sides[0], 700, 0, 41, 1, false);
		add_rows(&sides[1], 30000, 0, 1, 20, true);
		j = plain_join(&sides[0], &sides[1], INNER);
		j->how.build_rows_max = 1 + test_below(1000);
		j->keys[0][0] = 0;
		j->keys[1][0] = 2;
		if (test_one_in(2))
			add_test(j);
		node = join_node(j, test_source(&sides[0]), test_source(&sides[1]), INT64_MAX);
		((TestSource *) node->inputs[1]->how)->task_rows = 9000;
		REQUIRE_OK(test_build(t, node));
		for (int run = 1; run <= 2; run++)
		{
			EXPECT_EQ(test_read(node, run == 1), BF_OK);
			EXPECT_EQ(node->op->count.reversals, run);
			EXPECT_EQ(node->inputs[1]->op->count.rows, run * 30000);
		}
		test_engine_end(t);
		test_case_end();
	}
}

/* Ranges -------------------------------------------------------------------------------------- */

#define RANGE_ROWS 20000

/* Rows of a start, a wide text and an end, in no order. Some intervals are far longer than others,
 * and some lack an end. */
static void
add_intervals(TestTable *t, int32_t n, bool are_points, uint32_t text_bytes)
{
	add_rows(t, n, 0, 0, text_bytes, false);
	for (int32_t i = 0; i < n; i++)
	{
		BfCell *row = test_row(t, i);

		row[0].v.i = test_below(RANGE_ROWS);
		row[1].v.view.len -= (uint32_t) i % text_bytes;
		row[2].v.i =
			row[0].v.i + (are_points ? 0 : test_below(test_one_in(n / 3) ? RANGE_ROWS / 4 : 4));
		row[test_one_in(2) ? 0 : 2].is_null = test_one_in(n / 2);
	}
}

/* Either side or both have the intervals. With the tiny budget, the build side takes many passes.
 */
TEST(engine_join_searches_ranges)
{
	const int first = test_below(NULL_AWARE);

	for (int i = 0; i < test_rounds(NULL_AWARE) && !test_failed(); i++)
	{
		const Kind kind = (Kind) ((first + 4 * i) % NULL_AWARE);
		TestTable *sides = TEST_NEW(TestTable, 2);
		TestEngine *t = test_engine(i % 3 == 2 ? 1 : 3, i % 4 != 3);
		const int points = i % 3;
		TestNode *node;
		Join *j;

		add_intervals(&sides[0], 300, points == 0, 4000);
		add_intervals(&sides[1], RANGE_ROWS, points == 1, 1);
		j = plain_join(&sides[0], &sides[1], kind);
		j->how.n_keys = 0;
		j->how.build_rows_max = 0;
		j->tested_kind = BF_LANE_INT;
		j->halves[0] = kind <= FULL || !test_one_in(3);
		j->halves[1] = kind <= FULL || !j->halves[0] || test_one_in(2);
		for (int k = 0; k < OPERANDS; k++)
			j->operands[k] =
				(BfJoinOperand){k % 2 * 2, test_one_in(3) ? BF_JOIN_EVERY_NULL : BF_JOIN_NO_LANE};
		set_test(j);
		node = join_node(j, test_source(&sides[0]), test_source(&sides[1]), INT64_MAX);
		if (test_build(t, node) != BF_OK || test_read(node, test_one_in(2)) != BF_OK)
			test_fail(__FILE__, __LINE__, "kind %d: %s", (int) kind, test_err.text);
		/* A piece of one row has no index. */
		EXPECT(node->op->count.rejected_rows <= sides[0].n);
		test_engine_end(t);
		test_case_end();
	}
}

/* Runtime filters ----------------------------------------------------------------------------- */

TEST(engine_join_filters_its_probe_side)
{
	TestTable *probe = test_random_table(3000, false);
	TestNode *source = test_source(probe);
	TestNode *build = test_source(test_sample(probe, 10));
	Join *j = plain_join(probe, &build->rows, INNER);
	TestEngine *t = test_engine(1, false);
	TestNode *node;

	j->how.build_rows_max = 0;
	j->keys[0][0] = TEST_ID;
	j->keys[1][0] = TEST_SMALL - TEST_ID;
	node = join_node(j, test_append(source, test_source(test_random_table(0, false))), build,
					 INT64_MAX);
	EXPECT(test_build(t, node) == BF_OK && test_read(node, false) == BF_OK);
	EXPECT(source->op->count.filtered_rows > 2900);
	test_engine_end(t);
	test_case_end();
}

/* Each key below 100 has 40 rows, of a key and 40. */
static TestNode *
forty_of_each(int32_t n)
{
	TestTable *t = TEST_NEW(TestTable, 1);
	TestNode *node;

	for (t->n_lanes = 2; t->n < n;)
	{
		BfCell *row = test_add_row(t);

		row[0] = (BfCell){.v.i = (n - t->n) % 100};
		row[1] = (BfCell){.v.i = 40};
	}
	node = test_source(t);
	((TestSource *) node->how)->task_rows = 100;
	return node;
}

static BfStatus
need_forty(BfFallback *f, const BfLane *inputs, int32_t row, bool *passed, BfCell *results,
		   BfError *err)
{
	(void) f;
	(void) results;
	*passed = true;
	if (!bf_valid(inputs[1].valid, row) || inputs[1].data.ints[row] != 40)
		BF_FAIL(err, BF_ERR_VALUE, "a row that the query does not have");
	return BF_OK;
}

static BfStatus
ignore_chunk(BfOperator *sink, int32_t slot, const BfChunk *chunk, BfError *err)
{
	(void) sink;
	(void) slot;
	(void) chunk;
	(void) err;
	return BF_OK;
}

/* A filter that most rows pass rests for some chunks. A group that has lost some of its rows to it,
 * or a row that has lost its match, must not reach an expression that may fail on it. */
TEST(engine_join_filter_makes_no_false_rows)
{
	static const int32_t key = 0;
	static const BfJoinLane outputs[] = {{false, 0}, {true, 1}};
	static const BfCall count = {.kind = BF_CALL_COUNT};
	const BfGrouping grouping = {1, &key, 1, .calls = &count};
	const BfJoining inner = {true, .n_keys = 1, &key, &key, 2, .outputs = outputs};
	BfFallback fallback = {need_forty};
	BfJoining left = inner;

	left.probe_rows = BF_JOIN_UNMATCHED;
	for (int i = 0; i < 2; i++)
	{
		TestNode *sources[] = {forty_of_each(4000), forty_of_each(100), forty_of_each(90)};
		TestEngine *t = test_engine(1, false);
		BfOperator *op;

		for (int k = 0; k < 3; k++)
			test_must(test_build(t, sources[k]));
		test_must(i == 0 ? bf_group_new(sources[0]->op, &grouping, &op, &test_err)
						 : bf_join_new(sources[0]->op, sources[1]->op, &left, &op, &test_err));
		test_must(bf_project_new(op, &key, 1,
								 &(BfEvaluation){.has_condition = true, .fallback = &fallback}, &op,
								 &test_err));
		test_must(bf_join_new(op, sources[2]->op, &inner, &op, &test_err));
		EXPECT_EQ(bf_drain(op, false, ignore_chunk, NULL, &test_err), BF_OK);
		EXPECT(sources[0]->op->count.filtered_rows > 0);
		test_engine_end(t);
		test_case_end();
	}
}
