/*
 * Comparisons with values of any size and scale, as leaves in a column's own type.
 */
#include "vec/pred_make.h"

#include <math.h>

#include "unit/lib/runner.h"

#define DAY_US INT64_C(86400000000)

static BfPredMaker
maker(void)
{
	return (BfPredMaker){.arena = test_arena(), .err = &test_err};
}

static BfView
view(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

static bool
has_bytes(const BfPred *p, BfPredKind kind, const char *text)
{
	return p->kind == kind && p->values->v.view.len == strlen(text) &&
		   memcmp(p->values->v.view.ptr, text, strlen(text)) == 0;
}

TEST(pred_make_floors)
{
	EXPECT(bf_floor_of_text("1.25", 1).floor == 12 && !bf_floor_of_text("1.25", 1).exact);
	EXPECT(bf_floor_of_text("-1.25", 1).floor == -13);
	EXPECT(bf_floor_of_text("-1.20", 3).floor == -1200 && bf_floor_of_text("-1.20", 1).exact);
	EXPECT(bf_floor_of_text("NaN", 0).floor == BF_NUMBER_INFINITY);
	EXPECT(bf_floor_of_text("-9", 38).floor == -BF_NUMBER_INFINITY);
	EXPECT(bf_floor_of_int(-7, 2).floor == -700);
	EXPECT(bf_floor_of_int(INT64_MAX, 30).floor == BF_NUMBER_INFINITY);
	EXPECT(bf_floor_of_double(-0.5).floor == -1 && !bf_floor_of_double(-0.5).exact);
}

TEST(pred_make_numbers)
{
	static const struct
	{
		BfPredKind op;
		const char *value;
		BfPredKind kind;
		int32_t bound;
	} cases[] = {
		{BF_PRED_LT, "1.5", BF_PRED_LE, 1},
		{BF_PRED_LT, "2", BF_PRED_LE, 1},
		{BF_PRED_GE, "-1.5", BF_PRED_GE, -1},
		{BF_PRED_EQ, "3", BF_PRED_EQ, 3},
		{BF_PRED_NE, "3", BF_PRED_NE, 3},
		{BF_PRED_EQ, "1.5", BF_PRED_FALSE, 0},
		{BF_PRED_NE, "1.5", BF_PRED_NOT_NULL, 0},
		{BF_PRED_GT, "2147483647", BF_PRED_FALSE, 0},
		{BF_PRED_LT, "Infinity", BF_PRED_NOT_NULL, 0},
	};
	const BfPredColumn c = {.field = 2, .type = BF_TYPE(INT32)};
	BfPredMaker m = maker();

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfPred *p = bf_pred_numbers(
			&m, &c, bf_number_span(cases[i].op, bf_floor_of_text(cases[i].value, 0)));

		EXPECT_EQ(p->kind, cases[i].kind);
		EXPECT(p->n_values == 0 || (p->field == 2 && p->values->v.i32 == cases[i].bound));
	}
	EXPECT_EQ(m.status, BF_OK);
}

TEST(pred_make_times_and_floats)
{
	const BfPredColumn date = {.type = BF_TYPE(DATE)};
	const BfPredColumn nanos = {.type = BF_TYPE(TIMESTAMP_NS)};
	const BfPredColumn single = {.type = BF_TYPE(FLOAT32)};
	BfPredMaker m = maker();
	const BfPred *p;

	p = bf_pred_times(&m, &date, bf_number_span(BF_PRED_GE, (BfFloor){1 - DAY_US, true}));
	EXPECT(p->kind == BF_PRED_GE && p->values->v.i32 == 0);
	p = bf_pred_times(&m, &date, bf_number_span(BF_PRED_EQ, (BfFloor){5, true}));
	EXPECT_EQ(p->kind, BF_PRED_FALSE);
	p = bf_pred_times(&m, &nanos, bf_number_span(BF_PRED_EQ, (BfFloor){-1, true}));
	REQUIRE(p->kind == BF_PRED_AND);
	EXPECT(p->children[0]->values->v.i64 == -1000 && p->children[1]->values->v.i64 == -1);

	EXPECT_EQ(bf_pred_float(&m, &single, BF_PRED_EQ, 0.1)->kind, BF_PRED_FALSE);
	EXPECT_EQ(bf_pred_float(&m, &single, BF_PRED_GT, (double) NAN)->kind, BF_PRED_FALSE);
	p = bf_pred_float(&m, &single, BF_PRED_LT, 0.1);
	EXPECT(p->kind == BF_PRED_LE && p->values->v.f32 == nextafterf(0.1F, 0));
}

TEST(pred_make_patterns_and_arrays)
{
	const BfPredColumn text = {.type = BF_TYPE(STRING), .loses = true};
	BfPredMaker m = maker();
	BfPred *leaves[4];
	const BfPred *p;

	EXPECT(has_bytes(bf_pred_like(&m, &text, view("a\\%b_c")), BF_PRED_PREFIX, "a%b"));
	EXPECT(has_bytes(bf_pred_like(&m, &text, view("a\\\\")), BF_PRED_EQ, "a\\"));
	EXPECT(has_bytes(bf_pred_like(&m, &text, view("a\\")), BF_PRED_PREFIX, "a"));
	EXPECT_EQ(bf_pred_null_test(&m, &text, true)->kind, BF_PRED_UNKNOWN);

	leaves[0] = leaves[2] = bf_pred_bytes(&m, &text, BF_PRED_EQ, view("y"));
	leaves[1] = bf_pred_constant(&m, BF_PRED_FALSE);
	leaves[3] = bf_pred_bytes(&m, &text, BF_PRED_EQ, view("x"));
	p = bf_pred_quantified(&m, &text, true, leaves, 4);
	EXPECT(has_bytes(p, BF_PRED_IN, "x") && p->n_values == 2);
	EXPECT_EQ(bf_pred_quantified(&m, &text, false, leaves, 0)->kind, BF_PRED_TRUE);
}

TEST(pred_make_remembers_a_failure)
{
	const BfPredColumn text = {.type = BF_TYPE(STRING)};
	BfPredMaker m = {.arena = bf_arena_new(test_host(), "small", 1 << 16), .err = &test_err};

	for (int i = 0; i < 10000; i++)
		(void) bf_pred_bytes(&m, &text, BF_PRED_EQ, view("some bytes"));
	EXPECT_EQ(m.status, BF_ERR_LIMIT);
	EXPECT_EQ(bf_pred_constant(&m, BF_PRED_TRUE)->kind, BF_PRED_UNKNOWN);
	bf_arena_free(m.arena);
}
