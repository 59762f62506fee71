/*
 * The formulas of engine/build, computed for single values, and its tables of characters.
 */
#include "base/ascii.h"
#include "engine/build/characters.h"
#include "engine/build/decimals.h"
#include "engine/build/functions.h"
#include "engine/build/intervals.h"
#include "engine/build/texts.h"
#include "engine/compute/interval.h"
#include "unit/lib/runner.h"

#define HOUR_US (3600 * BF_SECOND_US)
#define NO_VALUE INT64_MIN
#define IS_NULL (INT64_MIN + 1)
/* The zone of these tests goes from UTC+1 to UTC+2 on 2000-01-11 at 01:00 UTC. */
#define CHANGE_US (10 * BF_DAY_US + HOUR_US)
#define CHANGE_SECONDS (BF_DAYS_1970_TO_2000 * BF_DAY_SECONDS + CHANGE_US / BF_SECOND_US)

static bool
period_at(const BfZoneRules *z, int64_t time, BfZonePeriod *out)
{
	(void) z;
	*out = time < CHANGE_SECONDS ? (BfZonePeriod){3600, true, CHANGE_SECONDS, 7200}
								 : (BfZonePeriod){.offset = 7200};
	return true;
}

static bool
offset_at(const BfZoneRules *z, int64_t time, int64_t *out)
{
	(void) z;
	*out = time < CHANGE_SECONDS ? 3600 : 7200;
	return true;
}

static const BfZoneRules zone = {.period_at = period_at, .offset_at = offset_at};

static BfBuilder *
new_builder(void)
{
	BfBuilder *b = bf_arena_alloc(test_arena(), sizeof *b);

	*b = (BfBuilder){.arena = test_arena()};
	b->status = bf_program_new(b->arena, 1 << 20, &b->program, &b->err);
	return b;
}

static const BfLane *
lane_of(BfBuilder *b, int32_t x)
{
	const uint64_t rows[BF_VALIDITY_WORDS] = {1};
	const BfLane *lane;
	BfProgram *p;

	if (x == BF_EXPR_NONE || bf_program_copy(b->arena, b->program, &p, &test_err) != BF_OK)
		return NULL;
	bf_program_begin(p, NULL, 1);
	return bf_program_compute(p, x, rows, &lane, &test_err) == BF_OK ? lane : NULL;
}

static int64_t
int_of(BfBuilder *b, int32_t x)
{
	const BfLane *lane = lane_of(b, x);

	return lane == NULL ? NO_VALUE : bf_valid(lane->valid, 0) ? lane->data.ints[0] : IS_NULL;
}

static int64_t
truth_of(BfBuilder *b, int32_t x)
{
	return int_of(b, bf_emit(b, (BfExpr){BF_OP_CONVERT, BF_LANE_INT, 1, .args = {x}}));
}

static int32_t
interval(BfBuilder *b, int32_t months, int32_t days, int64_t us)
{
	const BfInterval v = {us, days, months};

	return bf_emit_bytes(b, (BfView){(const uint8_t *) &v, sizeof v});
}

static int32_t
text(BfBuilder *b, const char *s)
{
	return bf_emit_bytes(b, (BfView){(const uint8_t *) s, (uint32_t) strlen(s)});
}

static bool
is_text(BfBuilder *b, int32_t x, const char *s)
{
	return truth_of(b, bf_emit_relation(b, BF_OP_EQUAL, x, text(b, s))) == 1;
}

TEST(engine_build_numbers_and_sets)
{
	const BfCell set[] = {{.v.i = 7}, {.v.i = 9}, {.is_null = true}};
	BfBuilder *b = new_builder();
	const int32_t seven = bf_emit_int(b, 7);
	const int32_t eight = bf_emit_int(b, 8);
	const int32_t null = bf_emit_null(b, BF_LANE_INT);

	EXPECT_EQ(int_of(b, bf_emit_quotient(b, BF_MATH_ROUND, seven, eight, 2, 16)), 88);
	EXPECT_EQ(int_of(b, bf_emit_quotient(b, BF_MATH_ROUND, seven, eight, 2, 2)), NO_VALUE);
	EXPECT_EQ(bf_emit_scaled(b, bf_emit_int(b, 10), BF_LANE_DIGITS_MAX), BF_EXPR_NONE);
	EXPECT_EQ(int_of(b, bf_emit_range_check(b, eight, 7)), NO_VALUE);
	EXPECT(lane_of(b, bf_emit_decimal_as_float(b, seven, 1, false))->data.floats[0] == 0.7);
	EXPECT_EQ(truth_of(b, bf_emit_in(b, seven, set, 3)), 1);
	EXPECT_EQ(truth_of(b, bf_emit_in(b, eight, set, 2)), 0);
	EXPECT_EQ(truth_of(b, bf_emit_in(b, eight, set, 3)), IS_NULL);
	EXPECT_EQ(truth_of(b, bf_emit_distinct(b, bf_emit_relation(b, BF_OP_EQUAL, seven, null), seven,
										   null)),
			  1);
	EXPECT_EQ(b->status, BF_OK);
	EXPECT(!bf_builder_check(b, BF_ERR_NOMEM) && bf_emit_int(b, 7) == BF_EXPR_NONE);
}

TEST(engine_build_decimals)
{
	BfBuilder *b = new_builder();
	const BfScaled price = {.expr = bf_emit_int(b, 125), .kind = BF_LANE_INT, .scale = 2};
	const BfScaled three = {.expr = bf_emit_int(b, 3), .kind = BF_LANE_INT};
	const int32_t never = bf_emit_relation(b, BF_OP_EQUAL, price.expr, three.expr);
	const BfScaled chosen = bf_emit_choice(b, never, price, three);
	const BfScaled product = bf_emit_decimal_arithmetic(b, BF_OP_MULTIPLY, chosen, price);
	const BfScaled third = bf_emit_decimal_arithmetic(b, BF_OP_DIVIDE, price, three);

	EXPECT_EQ(int_of(b, bf_emit_decimal_arithmetic(b, BF_OP_SUBTRACT, price, three).expr), -175);
	EXPECT(chosen.ragged && int_of(b, chosen.expr) == 300 && int_of(b, chosen.digits) == 0);
	EXPECT(product.scale == 4 && int_of(b, product.expr) == 37500);
	EXPECT_EQ(int_of(b, bf_emit_digits(b, product)), 2);
	EXPECT_EQ(int_of(b, bf_emit_rounded(b, BF_MATH_ROUND, price, 1)), 13);
	EXPECT_EQ(third.kind, BF_LANE_BYTES);
	EXPECT_EQ(int_of(b, bf_emit_rounded(b, BF_MATH_ROUND, third, 3)), 417);
	EXPECT_EQ(
		int_of(b, bf_emit_rounded(b, BF_MATH_TRUNC, bf_emit_choice(b, never, third, price), 1)),
		12);
	EXPECT_EQ(bf_emit_decimal_arithmetic(b, BF_OP_MODULO, third, three).expr, BF_EXPR_NONE);
}

TEST(engine_build_names_functions)
{
	EXPECT_EQ(bf_function_named("avg", true)->kind, BF_CALL_SUM);
	EXPECT_EQ(bf_function_named("lead", false)->kind, BF_CALL_LEAD_LAG);
	EXPECT(bf_function_named("rank", true) == NULL && bf_function_named("xmlagg", true) == NULL);
}

TEST(engine_build_times_in_a_zone)
{
	BfBuilder *b = new_builder();
	const int32_t before = bf_emit_int(b, CHANGE_US - 12 * HOUR_US);
	const int32_t after = bf_emit_int(b, CHANGE_US + HOUR_US + 5);
	const int32_t skipped = bf_emit_int(b, CHANGE_US + HOUR_US + 5);
	const int32_t twice = bf_emit_int(b, 2);

	EXPECT_EQ(int_of(b, bf_emit_zone(b, after, &zone, true)), CHANGE_US + 3 * HOUR_US + 5);
	EXPECT_EQ(int_of(b, bf_emit_zone(b, skipped, &zone, false)), CHANGE_US + 5);
	EXPECT_EQ(int_of(b, bf_emit_truncated(b, bf_date_part_named("Day"), after, &zone)),
			  10 * BF_DAY_US - HOUR_US);
	EXPECT_EQ(int_of(b, bf_emit_truncated(b, bf_date_part_named("hour"), after, &zone)),
			  CHANGE_US + HOUR_US);
	EXPECT_EQ(int_of(b, bf_emit_truncated(b, bf_date_part_named("month"), after, NULL)), 0);
	EXPECT_EQ(
		int_of(b, bf_emit_plus_interval(b, BF_OP_ADD, before, &zone,
										bf_emit_interval_product(b, interval(b, 0, 1, 0), twice))),
		CHANGE_US + 35 * HOUR_US);
	EXPECT_EQ(int_of(b, bf_emit_plus_interval(b, BF_OP_ADD, before, NULL, interval(b, 1, 0, 1))),
			  CHANGE_US - 12 * HOUR_US + 31 * BF_DAY_US + 1);
	EXPECT_EQ(int_of(b, bf_emit_binned(b, interval(b, 0, 0, 10), bf_emit_int(b, -1), twice)), -8);
	EXPECT_EQ(int_of(b, bf_emit_epoch_of_date(b, twice)), 946857600);
	EXPECT_EQ(int_of(b, bf_emit_time_of_epoch(b, bf_emit_float(b, 946684801.5))), 1500000);
	EXPECT_EQ(int_of(b, bf_emit_finite(b, bf_emit_int(b, INT64_MAX))), NO_VALUE);
}

TEST(engine_build_granules)
{
	EXPECT_EQ(bf_zone_granule(&zone, BF_DAY_SECONDS), 3600);
	EXPECT(bf_unit_granule("DOW") == BF_DAY_SECONDS &&
		   bf_unit_granule("century") == BF_DAY_SECONDS);
	EXPECT(bf_unit_granule("minute") == 60 && bf_unit_granule("second") == 0);
	EXPECT(bf_unit_granule("epoch") == 0 && bf_unit_granule("millennium") == 0);
	EXPECT(bf_format_granule("YYYY-MM") == BF_DAY_SECONDS && bf_format_granule("DD A.M.") == 3600);
	EXPECT(bf_format_granule("hh:mi") == 60 && bf_format_granule("MI:SS") == 0);
}

TEST(engine_build_texts)
{
	const BfRegexOptions options = {.parts = bf_replacement_parts("<\\1\\\\2\\&>"),
									.ascii_classes = true};
	BfBuilder *b = new_builder();
	const int32_t word = text(b, " a_b ");
	BfRegex regex;

	EXPECT(is_text(b, bf_emit_trim(b, word, " ", true, false), "a_b "));
	EXPECT_EQ(truth_of(b, bf_emit_pattern(b, word, "_a\\_%", false)), 1);
	EXPECT_EQ(truth_of(b, bf_emit_pattern(b, word, "__a%", false)), 0);
	EXPECT_EQ(truth_of(b, bf_emit_pattern(b, word, " a_", true)), 1);
	EXPECT_EQ(bf_emit_pattern(b, word, "a\\", false), BF_EXPR_NONE);
	EXPECT_EQ(options.parts, 3);
	REQUIRE_OK(bf_regex_compile(b->arena, (BfView){(const uint8_t *) "([ab])_", 7}, &options,
								&regex, &test_err));
	EXPECT(
		is_text(b, bf_emit_regex_replace(b, word, &regex, "<\\1\\\\2\\&>", false), " <a\\2a_>b "));
	REQUIRE_OK(bf_regex_compile(b->arena, (BfView){(const uint8_t *) "[ab]_", 5},
								&(BfRegexOptions){.ascii_classes = true}, &regex, &test_err));
	EXPECT_EQ(truth_of(b, bf_emit_regex_test(b, word, &regex)), 1);
}

TEST(engine_build_tables_of_characters)
{
	static uint8_t members[BF_REGEX_MEMBERS_BYTES];
	BfBuilder *b = new_builder();
	const char *sample;
	char *upper;
	BfView table;

	REQUIRE_OK(bf_case_sample(b->arena, &sample, &test_err));
	upper = bf_arena_strdup(b->arena, sample);
	for (char *p = upper; *p != '\0'; p++)
		*p = (char) bf_ascii_upper(*p);
	memset(strstr(upper, "\xc3\x9f"), 'S', 2);
	REQUIRE_OK(bf_case_table(b->arena, sample, upper, true, true, &table, &test_err));
	EXPECT_EQ(table.ptr[0], BF_CASE_ASCII_UPPER);
	EXPECT(is_text(b, bf_emit_text_with(b, BF_TEXT_CASE, text(b, "ma\xc3\x9f"), table), "MASS"));
	EXPECT(lane_of(b, bf_emit_text_with(b, BF_TEXT_CASE, text(b, "\xce\xa3"), table)) == NULL);
	EXPECT_EQ(bf_case_table(b->arena, sample, "x y", true, false, &table, &test_err),
			  BF_ERR_UNSUPPORTED);

	REQUIRE_OK(bf_class_sample(b->arena, &sample, &test_err));
	bf_class_members(sample, members);
	for (uint32_t code = 0; code < BF_REGEX_CODE_END; code++)
		EXPECT_EQ(members[code / 8] >> code % 8 & 1, code > 0 && (code < 0xd800 || code > 0xdfff));
}

TEST(engine_build_start_of_a_step)
{
	BfBuilder *b = new_builder();
	int64_t start;

	EXPECT(bf_step_start(b, bf_emit_int(b, -9), false, 10, &start) && start == -9);
	EXPECT(!bf_step_start(b, bf_emit_int(b, -10), false, 10, &start));
	EXPECT(bf_step_start(b, bf_emit_float(b, 20.5), true, 10, &start) &&
		   start == bf_float_rank(20.5));
	EXPECT(!bf_step_start(b, bf_emit_float(b, 1e100), true, 10, &start));
	EXPECT(!bf_step_start(b, BF_EXPR_NONE, false, 10, &start));
}
