/* Lanes as vectors of a table's columns: values that pass, and values that are declined. */
#include "unit/lib/runner.h"
#include "lake/write/lane_vectors.h"

#define KIND(k) (UINT64_C(1) << BF_KIND_##k)
#define AT 70

/* Converts one integer, which becomes row AT. */
static bool
convert(BfLaneSource source, BfType type, int64_t value, int64_t shown, BfVector *v)
{
	const BfLane lanes[] = {{BF_LANE_INT, .data.ints = &value},
							bf_lane_nulls(BF_LANE_BYTES),
							{BF_LANE_INT, .data.ints = &shown}};
	const BfLaneRows rows = {lanes, &(uint16_t){0}, 1, AT, test_arena(), false};

	return bf_vector_init(test_arena(), v, type, &test_err) == BF_OK &&
		   bf_lane_source_fills(&source, type) && bf_vector_of_lanes(&source, &rows, v);
}

TEST(write_lanes_keep_to_the_range_of_the_column)
{
	const BfLaneSource bigint = {.rule = {KIND(INT32) | KIND(INT64), INT64_MIN, INT64_MAX}};
	const BfLaneSource date = {.rule = {KIND(DATE), -1000, 1000, -10957}};
	const BfLaneSource time = {.rule = {KIND(TIME), 0, INT64_C(86400000000)}};
	BfVector v;

	EXPECT(convert(bigint, BF_TYPE(INT32), INT32_MIN, 0, &v) && v.data.i32[AT] == INT32_MIN);
	EXPECT(!convert(bigint, BF_TYPE(INT32), INT64_C(1) << 31, 0, &v));
	EXPECT(convert(bigint, BF_TYPE(INT64), INT64_MAX, 0, &v) && v.data.i64[AT] == INT64_MAX);
	EXPECT(!convert(bigint, BF_TYPE(STRING), 1, 0, &v));
	EXPECT(convert(date, BF_TYPE(DATE), 1, 0, &v) && v.data.i32[AT] == 10958);
	EXPECT(!convert(date, BF_TYPE(DATE), INT32_MIN, 0, &v));
	EXPECT(convert(time, BF_TYPE(TIME), INT64_C(86399999999), 0, &v));
	EXPECT(!convert(time, BF_TYPE(TIME), INT64_C(86400000000), 0, &v));
}

TEST(write_lanes_store_numerics_exactly)
{
	static const struct
	{
		int64_t value;
		int64_t shown;
		const char *text;
	} cases[] = {
		{0, 3, "0.000"}, {-5, 3, "-0.005"}, {12300, 1, "12.3"}, {-7000, 0, "-7"}, {0, 0, "0"}};
	const BfLaneSource thousandths = {.rule.scale = 3, .is_numeric = true, .ragged = true};
	const BfType narrow = {.kind = BF_KIND_DECIMAL, .precision = 4, .scale = 2};
	const BfType wide = {.kind = BF_KIND_DECIMAL, .precision = 30, .scale = 20};
	BfVector v;

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		REQUIRE(convert(thousandths, BF_TYPE(STRING), cases[i].value, cases[i].shown, &v));
		EXPECT_STR(
			bf_arena_strndup(test_arena(), (const char *) v.data.view[AT].ptr, v.data.view[AT].len),
			cases[i].text);
	}
	EXPECT(convert(thousandths, narrow, 99900, 1, &v) && v.data.i64[AT] == 9990);
	EXPECT(!convert(thousandths, narrow, 100000, 1, &v));
	EXPECT(!convert(thousandths, narrow, 1001, 3, &v));
	EXPECT(convert(thousandths, wide, -2, 3, &v) &&
		   v.data.i128[AT] == INT64_C(-200000000000000000));
}
