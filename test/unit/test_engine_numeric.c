/*
 * Numerics against decimal digits and against what PostgreSQL prints, and arrays against its bytes.
 */
#include <stdlib.h>

#include "engine/compute/feed.h"
#include "engine/compute/numbers.h"
#include "engine/compute/numeric.h"
#include "engine/compute/numeric_long.h"
#include "unit/lib/runner.h"

#define BYTES(text) ((BfView){(const uint8_t *) (text), sizeof(text) - 1})
#define NOT_A_NUMBER BYTES("\x00\xc0")
#define PLUS_INFINITY BYTES("\x00\xd0")
#define MINUS_INFINITY BYTES("\x00\xf0")

static BfDecimal
decimal(const char *text)
{
	BfDecimal d = {0};

	EXPECT(bf_decimal_parse((BfView){(const uint8_t *) text, (uint32_t) strlen(text)}, &d));
	return d;
}

static BfView
numeric(const char *text)
{
	return bf_numeric_encode(decimal(text), bf_arena_alloc(test_arena(), BF_NUMERIC_BYTES));
}

static bool
same(BfDecimal a, BfDecimal b)
{
	return a.value == b.value && a.scale == b.scale;
}

/* Of up to so many digits, often with zeros at the end. */
static BfDecimal
random_decimal(int32_t digits_max, int32_t scale_max)
{
	const int32_t digits = (int32_t) test_random_below((uint64_t) digits_max + 1);
	const bf_i128 unit = bf_power_of_ten((int32_t) test_random_below((uint64_t) digits + 1) / 2);
	const bf_i128 size = (bf_i128) (((bf_u128) test_random() << 64 | test_random()) %
									(bf_u128) bf_power_of_ten(digits));

	return (BfDecimal){size / unit * unit * (test_random_below(2) == 0 ? 1 : -1),
					   (int32_t) test_random_below((uint64_t) scale_max + 1)};
}

TEST(numeric_has_the_servers_bytes)
{
	BfDecimal d;

	EXPECT(bf_view_equal(numeric("0"), BYTES("\x00\x80")));
	EXPECT(bf_view_equal(numeric("0.00"), BYTES("\x00\x81")));
	EXPECT(bf_view_equal(numeric("10000"), BYTES("\x01\x80\x01\x00")));
	EXPECT(bf_view_equal(numeric("-12345.678"), BYTES("\x81\xa1\x01\x00\x29\x09\x7c\x1a")));
	EXPECT(bf_view_equal(numeric("0.00001"), BYTES("\xfe\x82\xe8\x03")));
	/* The long header, which servers before 9.1 wrote for all. */
	EXPECT(bf_numeric_decode(BYTES("\x01\x40\x00\x00\x01\x00\x88\x13"), &d) &&
		   same(d, decimal("-1.5")));
	EXPECT(!bf_numeric_decode(NOT_A_NUMBER, &d) && bf_numeric_scale(PLUS_INFINITY) == -1);
	EXPECT(!bf_numeric_decode(BYTES("\x09\x80\x64\x00"), &d));
	EXPECT(!bf_decimal_parse(BYTES(""), &d) && !bf_decimal_parse(BYTES("-."), &d) &&
		   !bf_decimal_parse(BYTES("1e3"), &d) && !bf_decimal_parse(BYTES("1.2.3"), &d));
}

TEST(numeric_decodes_what_it_encodes)
{
	for (int i = 0; i < 5000; i++)
	{
		const BfDecimal d = random_decimal(38, BF_DECIMAL_SCALE_MAX);
		uint8_t room[BF_NUMERIC_BYTES];
		const BfView bytes = bf_numeric_encode(d, room);
		const int64_t extreme = d.value < 0 ? INT64_MIN : INT64_MAX;
		BfDecimal back;

		REQUIRE(bf_numeric_decode(bytes, &back) && same(back, d));
		REQUIRE(bf_numeric_scale(bytes) == d.scale);
		REQUIRE(bf_numeric_unscale(bytes, d.scale) ==
				(d.value == (int64_t) d.value ? (int64_t) d.value : extreme));
	}
}

static int
sign_of(bf_i128 x)
{
	return (x > 0) - (x < 0);
}

static void
expect_order(BfView a, BfView b, int order)
{
	uint8_t keys[2][BF_NUMERIC_BYTES + 2];
	const BfView x = bf_numeric_key(a, keys[0]);
	const BfView y = bf_numeric_key(b, keys[1]);

	EXPECT_EQ(bf_numeric_compare(a, b), order);
	EXPECT_EQ(sign_of(bf_view_compare(x, y)), order);
	EXPECT(x.len <= a.len + 2);
}

TEST(numeric_orders_and_keys_agree)
{
	const BfView ascending[] = {
		MINUS_INFINITY,		numeric("-10000"), numeric("-1.0001"), numeric("-1"), numeric("0.0"),
		numeric("0.00001"), numeric("1"),	   numeric("1.00001"), PLUS_INFINITY, NOT_A_NUMBER};

	for (int i = 0; i < 100; i++)
		expect_order(ascending[i / 10], ascending[i % 10], sign_of(i / 10 - i % 10));
	for (int i = 0; i < 5000; i++)
	{
		const BfDecimal a = random_decimal(i % 2 == 0 ? 2 : 25, 9);
		const BfDecimal b = random_decimal(i % 2 == 0 ? 2 : 25, 9);
		uint8_t rooms[2][BF_NUMERIC_BYTES];

		expect_order(
			bf_numeric_encode(a, rooms[0]), bf_numeric_encode(b, rooms[1]),
			sign_of(a.value * bf_power_of_ten(b.scale) - b.value * bf_power_of_ten(a.scale)));
	}
}

TEST(numeric_quotients_have_the_servers_scales)
{
	static const char *const cases[][3] = {{"1", "3", "0.33333333333333333333"},
										   {"2", "3", "0.66666666666666666667"},
										   {"10", "4", "2.5000000000000000"},
										   {"0", "7", "0.00000000000000000000"},
										   {"-7", "7", "-1.00000000000000000000"},
										   {"100000", "3", "33333.333333333333"},
										   {"1", "30000", "0.000033333333333333333333"},
										   {"1.000", "0.03", "33.3333333333333333"},
										   {"100000000000000000000", "3", "33333333333333333333"}};
	BfDecimal d;

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		if (!bf_decimal_divide(decimal(cases[i][0]), decimal(cases[i][1]), &d) ||
			!same(d, decimal(cases[i][2])))
			test_fail(__FILE__, __LINE__, "%s / %s", cases[i][0], cases[i][1]);
	EXPECT(!bf_decimal_divide(decimal("1"), decimal("0.0"), &d));
}

/* Products that wrap around still give the exact remainder, which is small. */
TEST(numeric_arithmetic_is_exact_or_declined)
{
	for (int i = 0; i < 5000; i++)
	{
		const bool small = i % 2 == 0;
		const BfDecimal a = random_decimal(small ? 12 : 38, small ? 4 : 20);
		const BfDecimal b = random_decimal(small ? 12 : 36, small ? 4 : 20);
		const bf_i128 size = b.value < 0 ? -b.value : b.value;
		BfDecimal r;

		if (bf_decimal_divide(a, b, &r))
		{
			bf_u128 scaled = (bf_u128) a.value;
			bf_i128 rest;

			for (int32_t k = a.scale; k < r.scale + b.scale; k++)
				scaled *= 10;
			rest = (bf_i128) (scaled - (bf_u128) r.value * (bf_u128) b.value);
			REQUIRE(rest >= -size / 2 && rest <= size / 2);
		}
		else
			REQUIRE(!small || b.value == 0);
		if (bf_decimal_multiply(a, b, &r))
			REQUIRE(r.scale == a.scale + b.scale && (size == 0 || r.value / b.value == a.value));
		else
			REQUIRE(!small);
		if (bf_decimal_root((BfDecimal){size, b.scale}, &r))
			REQUIRE(size * bf_power_of_ten(b.scale) <= r.value * (r.value + 1) &&
					(size == 0 || size * bf_power_of_ten(b.scale) > r.value * (r.value - 1)));
		else
			REQUIRE(!small);
	}
}

TEST(numeric_rounds_to_the_nearest_float)
{
	for (int i = 0; i < 3000; i++)
	{
		const BfDecimal d = random_decimal(38, 21);
		const bf_i128 size = d.value < 0 ? -d.value : d.value;
		char text[64];
		double f;

		(void) snprintf(text, sizeof text, "%s%llu%019llue-%d", d.value < 0 ? "-" : "",
						(unsigned long long) (size / bf_power_of_ten(19)),
						(unsigned long long) (size % bf_power_of_ten(19)), d.scale);
		REQUIRE(bf_decimal_to_float(d, &f) && f == strtod(text, NULL));
	}
}

static BfView
sum_of(BfArena *a, const BfView *terms, int n)
{
	BfNumericSum sum = {0};
	BfView total = {0};

	for (int i = 0; i < n; i++)
		EXPECT_EQ(bf_numeric_sum_add(a, &sum, terms[i], &test_err), BF_OK);
	EXPECT_EQ(
		bf_numeric_sum_result(a, &sum, bf_arena_alloc(a, BF_NUMERIC_BYTES), &total, &test_err),
		BF_OK);
	return total;
}

/* A sum that is far too long for 128 bits, and then all its terms but one taken back. */
static BfView
encoded(BfDecimal d)
{
	return bf_numeric_encode(d, bf_arena_alloc(test_arena(), BF_NUMERIC_BYTES));
}

/* An empty view if it is declined. */
static BfView
long_result(BfNumericFunction f, BfView a, BfView b)
{
	BfView out;

	return bf_long_apply(f, a, b, bf_arena_alloc(test_arena(), BF_LONG_NUMERIC_BYTES), &out)
			   ? out
			   : (BfView){0};
}

TEST(numeric_long_arithmetic_agrees_with_128_bits)
{
	for (int i = 0; i < 20000; i++)
	{
		const BfDecimal a = random_decimal(30, 20);
		const BfDecimal b = random_decimal(20, 12);
		const BfView x = encoded(a);
		const BfView y = encoded(b);
		double floats[2];
		BfDecimal d;

		if (bf_decimal_add(a, b, &d))
			EXPECT(bf_view_equal(long_result(BF_NUMERIC_ADD, x, y), encoded(d)));
		if (bf_decimal_multiply(a, b, &d))
			EXPECT(bf_view_equal(long_result(BF_NUMERIC_MULTIPLY, x, y), encoded(d)));
		if (bf_decimal_divide(a, b, &d))
			EXPECT(bf_view_equal(long_result(BF_NUMERIC_DIVIDE, x, y), encoded(d)));
		EXPECT(bf_decimal_to_float(a, &floats[0]) && bf_long_to_float(x, &floats[1]) &&
			   floats[0] == floats[1]);
	}
}

TEST(numeric_long_quotients_undo_products_up_to_the_limit)
{
	for (int i = 0; i < 2000; i++)
	{
		BfView x = encoded(random_decimal(38, 38));
		BfView product;
		int rounds = 0;

		do
		{
			const BfView y = encoded((BfDecimal){random_decimal(37, 0).value | 1, i % 39});
			BfView back;

			product = long_result(BF_NUMERIC_MULTIPLY, x, y);
			back = product.len == 0 ? product : long_result(BF_NUMERIC_DIVIDE, product, y);
			EXPECT(back.len == 0 ? rounds > 0 : bf_numeric_compare(back, x) == 0);
			x = product;
		} while (product.len > 0 && ++rounds < 12);
	}
	EXPECT_EQ(long_result(BF_NUMERIC_DIVIDE, numeric("1"), numeric("0.0")).len, 0);
	EXPECT_EQ(long_result(BF_NUMERIC_ADD, numeric("1"), NOT_A_NUMBER).len, 0);
}

TEST(numeric_sums_take_any_length)
{
	BfArena *a = test_arena();

	for (int round = 0; round < 200; round++)
	{
		uint8_t rooms[2][10][BF_NUMERIC_BYTES];
		BfView terms[2][10];
		int32_t scale = 0;
		BfView rest;

		for (int i = 0; i < 10; i++)
		{
			const BfDecimal d = random_decimal(38, BF_DECIMAL_SCALE_MAX);

			terms[0][i] = bf_numeric_encode(d, rooms[0][i]);
			terms[1][9 - i] = bf_numeric_encode((BfDecimal){-d.value, d.scale}, rooms[1][i]);
			scale = d.scale > scale ? d.scale : scale;
		}
		terms[1][0] = sum_of(a, terms[0], 10);
		rest = sum_of(a, terms[1], 10);
		REQUIRE(bf_numeric_compare(rest, terms[0][9]) == 0 && bf_numeric_scale(rest) == scale);
	}
	EXPECT(bf_view_equal(sum_of(a, (BfView[]){numeric("1"), PLUS_INFINITY}, 2), PLUS_INFINITY));
	EXPECT(bf_view_equal(sum_of(a, (BfView[]){MINUS_INFINITY, PLUS_INFINITY}, 2), NOT_A_NUMBER));
	EXPECT(bf_view_equal(sum_of(a, (BfView[]){NOT_A_NUMBER, numeric("1")}, 2), NOT_A_NUMBER));
}

/* Expressions and feeds ----------------------------------------------------------------------- */

TEST(numeric_rounding_in_programs_doubts_only_long_rows)
{
	static const char *const rounded[][3] = {[BF_MATH_TRUNC] = {"1.2", "-1.2", "1200"},
											 [BF_MATH_FLOOR] = {"1.2", "-1.3", "1200"},
											 [BF_MATH_CEIL] = {"1.3", "-1.2", "1300"},
											 [BF_MATH_ROUND] = {"1.3", "-1.3", "1200"}};
	const BfView views[] = {numeric("1.25"), numeric("-1.25"), numeric("1249.9"), NOT_A_NUMBER};
	const BfLane inputs[] = {
		{BF_LANE_BYTES, .data.views = views},
		{BF_LANE_INT, .data.ints = (const int64_t[]){1, 1, -2, 0}, .low = -2, .high = 1}};

	for (int way = BF_MATH_TRUNC; way <= BF_MATH_ROUND; way++)
	{
		BfExpr e = {BF_OP_NUMERIC, BF_LANE_BYTES, 2, .value.v.i = way, .low = BF_NUMERIC_ROUND};
		const BfLane *lane;
		BfProgram *p;
		int32_t number;

		REQUIRE_OK(bf_program_new(test_arena(), 0, &p, &test_err));
		for (int i = 0; i < 2; i++)
			REQUIRE_OK(bf_program_add(p, &(BfExpr){BF_OP_INPUT, inputs[i].kind, .value.v.i = i},
									  &e.args[i], &test_err));
		REQUIRE_OK(bf_program_add(p, &e, &number, &test_err));
		bf_program_tolerate(p);
		bf_program_begin(p, inputs, 4);
		REQUIRE_OK(bf_program_compute(p, number, (uint64_t[]){0xf}, &lane, &test_err));
		EXPECT_EQ(*bf_program_doubts(p), 8);
		for (int i = 0; i < 3; i++)
			EXPECT(bf_view_equal(bf_lane_view(lane, i), numeric(rounded[way][i])));
	}
}

/* Of two constants. Its bytes last as long as the test. */
static BfCell
apply(BfNumericFunction function, BfLaneKind kind, BfView x, BfView y)
{
	BfExpr e = {BF_OP_NUMERIC, kind, 2, .value.v.i = BF_MATH_ROUND, .low = function, .high = 2};
	const BfLane *lane;
	BfProgram *p;
	int32_t number;
	bool done = bf_program_new(test_arena(), 0, &p, &test_err) == BF_OK;

	for (int i = 0; done && i < 2; i++)
		done = bf_program_add(p, &(BfExpr){BF_OP_CONST, BF_LANE_BYTES, .value.v.view = i ? y : x},
							  &e.args[i], &test_err) == BF_OK;
	if (!done || bf_program_add(p, &e, &number, &test_err) != BF_OK)
		abort();
	bf_program_begin(p, NULL, 1);
	if (bf_program_compute(p, number, (uint64_t[]){1}, &lane, &test_err) != BF_OK)
		return (BfCell){.is_null = true};
	return bf_lane_cell(lane, 0);
}

TEST(numeric_functions_of_programs)
{
	static const char *const results[] = {[BF_NUMERIC_ADD] = "-0.505",
										  [BF_NUMERIC_SUBTRACT] = "-1.505",
										  [BF_NUMERIC_MULTIPLY] = "-0.5025",
										  [BF_NUMERIC_DIVIDE] = "-2.0100000000000000",
										  [BF_NUMERIC_ABS] = "1.005"};
	const BfView x = numeric("-1.005");
	const BfView y = numeric("0.5");

	for (int f = BF_NUMERIC_ADD; f <= BF_NUMERIC_ABS; f++)
		EXPECT(bf_view_equal(apply((BfNumericFunction) f, BF_LANE_BYTES, x, y).v.view,
							 numeric(results[f])));
	EXPECT(bf_view_equal(apply(BF_NUMERIC_PARSE, BF_LANE_BYTES, BYTES("-1.005"), y).v.view, x));
	EXPECT(bf_view_equal(apply(BF_NUMERIC_ROOT, BF_LANE_BYTES, y, y).v.view, numeric("0.7")));
	EXPECT(bf_view_equal(apply(BF_NUMERIC_KEY, BF_LANE_BYTES, y, y).v.view,
						 apply(BF_NUMERIC_KEY, BF_LANE_BYTES, numeric("0.500000"), y).v.view));
	EXPECT(apply(BF_NUMERIC_DIVIDE, BF_LANE_BYTES, x, numeric("0")).is_null);
	EXPECT_EQ(apply(BF_NUMERIC_COMPARE, BF_LANE_INT, x, y).v.i, -1);
	EXPECT_EQ(apply(BF_NUMERIC_TO_INT, BF_LANE_INT, x, x).v.i, -101);
	EXPECT_EQ(apply(BF_NUMERIC_HASH, BF_LANE_INT, numeric("0.50000"), y).v.i, 50);
	EXPECT_EQ(apply(BF_NUMERIC_HASH, BF_LANE_INT, numeric("-1.00500"), y).v.i,
			  apply(BF_NUMERIC_HASH, BF_LANE_INT, x, y).v.i);
	EXPECT(apply(BF_NUMERIC_TO_FLOAT, BF_LANE_FLOAT, x, x).v.f == -1.005);
}

static BfCell
next_element(BfArrayReader *r)
{
	BfView value;
	BfLaneRoom room = {{1}, &value};
	BfLane lane;

	bf_array_take(r, 1, &room, 0);
	lane = bf_lane_close(&room, r->layout->kind, 1);
	return bf_lane_cell(&lane, 0);
}

TEST(numeric_feeds_convert_dictionaries_and_lists)
{
	BfView texts[] = {BYTES("1.50"), BYTES("-7")};
	int32_t items[] = {4, 5, 6};
	const BfVector entries = {BF_TYPE(STRING), BF_STORE_VIEW, .n = 2, .data.view = texts};
	BfVector children = {BF_TYPE(INT32), BF_STORE_I32, .n = 3, .data.i32 = items};
	BfVector vectors[] = {{BF_TYPE(STRING), BF_STORE_VIEW, BF_VEC_DICT, 3,
						   .codes = (uint32_t[]){1, 0, 1}, .dict = &entries},
						  {BF_TYPE(LIST), BF_STORE_NESTED, .n = 3,
						   .offsets = (int32_t[]){0, 1, 1, 3}, .n_children = 1,
						   .children = &children}};
	const BfFeedRule rules[] = {{UINT64_MAX, .bytes = BF_FEED_NUMERIC, .kind = BF_LANE_BYTES},
								{UINT64_MAX, .bytes = BF_FEED_ARRAY, .kind = BF_LANE_BYTES,
								 .vector = 1, .array = {23, BF_LANE_INT, 4, 4}}};
	BfArrayReader r;
	BfFeed *f;

	REQUIRE_OK(bf_feed_new(test_arena(), NULL, rules, 2, &f, &test_err));
	REQUIRE(bf_feed_batch(f, &(BfBatch){3, 2, .cols = vectors}, 0));
	EXPECT(bf_view_equal(bf_lane_view(f->lanes, 1), numeric("1.50")) &&
		   bf_view_equal(bf_lane_view(f->lanes, 2), numeric("-7")));
	EXPECT_EQ(bf_array_read(&rules[1].array, bf_lane_view(&f->lanes[1], 1)).n, 0);
	r = bf_array_read(&rules[1].array, bf_lane_view(&f->lanes[1], 2));
	EXPECT(r.n == 2 && next_element(&r).v.i == 5 && next_element(&r).v.i == 6);
}

TEST(numeric_feeds_make_overflow_lanes)
{
	bf_i128 values[] = {150, -bf_power_of_ten(30), 0, INT64_MAX};
	uint64_t valid[BF_VALIDITY_WORDS] = {0xb};
	BfVector v = {{.kind = BF_KIND_DECIMAL, .precision = 38, .scale = 2},
				  BF_STORE_I128,
				  .n = 4,
				  .validity = valid,
				  .data.i128 = values};
	const BfFeedRule rules[] = {
		{UINT64_MAX, INT64_MIN + 1, INT64_MAX - 1, 0, 2, 38, .overflows = true},
		{.kind = BF_LANE_BYTES},
		{UINT64_MAX, .scale = -1, .precision_max = 38, .bytes = BF_FEED_NUMERIC,
		 .kind = BF_LANE_BYTES}};
	BfFeed *f;

	REQUIRE_OK(bf_feed_new(test_arena(), NULL, rules, 3, &f, &test_err));
	REQUIRE(bf_feed_batch(f, &(BfBatch){4, 1, .cols = &v}, 0));
	EXPECT(f->lanes[0].data.ints[0] == 150 && f->lanes[0].data.ints[1] == INT64_MIN);
	EXPECT(f->lanes[0].valid[0] == 0xb && f->lanes[1].valid[0] == 0xa);
	EXPECT(bf_view_equal(bf_lane_view(&f->lanes[1], 3), numeric("92233720368547758.07")));
	EXPECT(bf_view_equal(bf_lane_view(&f->lanes[1], 1), bf_lane_view(&f->lanes[2], 1)));
	EXPECT(bf_view_equal(bf_lane_view(&f->lanes[2], 0), numeric("1.50")));
}

/* Arrays -------------------------------------------------------------------------------------- */

static void
expect_array(BfArrayLayout layout, const BfCell *cells, int n, BfView bytes)
{
	BfArrayReader r = bf_array_read(&layout, bytes);
	bool has_nulls = false;
	BfArrayWriter w;
	BfBuffer *b;

	REQUIRE(r.n == n);
	for (int i = 0; i < n; i++)
	{
		const BfCell cell = next_element(&r);

		has_nulls |= cell.is_null;
		EXPECT(cell.is_null == cells[i].is_null);
		EXPECT(cell.is_null ||
			   (layout.kind == BF_LANE_BYTES ? bf_view_equal(cell.v.view, cells[i].v.view)
											 : cell.v.i == cells[i].v.i));
	}
	REQUIRE_OK(bf_buffer_new(test_arena(), SIZE_MAX, &b, &test_err));
	REQUIRE_OK(bf_array_begin(&w, &layout, n, has_nulls, b, &test_err));
	for (int i = 0; i < n; i++)
		REQUIRE_OK(bf_array_add(&w, cells[i], &test_err));
	EXPECT(bf_view_equal((BfView){b->data, (uint32_t) b->len}, bytes));
}

TEST(numeric_arrays_have_the_servers_bytes)
{
	const BfArrayLayout ints = {23, BF_LANE_INT, 4, 4};
	const BfView square = BYTES("\2\0\0\0\0\0\0\0\x17\0\0\0\2\0\0\0\2\0\0\0\1\0\0\0\1\0\0\0"
								"\1\0\0\0\2\0\0\0\3\0\0\0\4\0\0\0");
	BfArrayReader r = bf_array_read(&ints, square);

	expect_array(ints, NULL, 0, BYTES("\0\0\0\0\0\0\0\0\x17\0\0\0"));
	expect_array(ints, (BfCell[]){{.v.i = -1}, {.is_null = true}, {.v.i = 3}}, 3,
				 BYTES("\1\0\0\0\x20\0\0\0\x17\0\0\0\3\0\0\0\1\0\0\0\5\0\0\0\0\0\0\0"
					   "\xff\xff\xff\xff\3\0\0\0"));
	expect_array((BfArrayLayout){25, BF_LANE_BYTES, -1, 4},
				 (BfCell[]){{.v.view = BYTES("z")}, {.v.view = BYTES("")}}, 2,
				 BYTES("\1\0\0\0\0\0\0\0\x19\0\0\0\2\0\0\0\1\0\0\0\x14\0\0\0z\0\0\0\x10\0\0\0"));
	expect_array((BfArrayLayout){700, BF_LANE_FLOAT, 4, 4}, (BfCell[]){{.v.f = 1.5}}, 1,
				 BYTES("\1\0\0\0\0\0\0\0\xbc\2\0\0\1\0\0\0\1\0\0\0\0\0\xc0\x3f"));
	EXPECT_EQ(r.n, 4);
	for (int64_t i = 1; i <= r.n; i++)
		EXPECT_EQ(next_element(&r).v.i, i);
}

TEST(numeric_arrays_of_texts_are_those_of_their_elements)
{
	static const BfArrayLayout layout = {25, BF_LANE_BYTES, -1, 4};
	static const char letters[] = "abcdefghijklmnopqr\xc3\xa4";
	BfView texts[sizeof letters];
	BfBuffer *arrays[2];

	for (int32_t n = 0; n <= (int32_t) sizeof letters; n++)
	{
		bool is_ascii = true;
		BfArrayWriter w;

		REQUIRE_OK(bf_buffer_new(test_arena(), SIZE_MAX, &arrays[0], &test_err));
		REQUIRE_OK(bf_buffer_new(test_arena(), SIZE_MAX, &arrays[1], &test_err));
		REQUIRE_OK(bf_array_begin(&w, &layout, n, false, arrays[0], &test_err));
		for (int32_t i = 0; i < n; i++)
		{
			texts[i] = (BfView){(const uint8_t *) letters, (uint32_t) i};
			REQUIRE_OK(bf_array_add(&w, (BfCell){.v.view = texts[i]}, &test_err));
		}
		REQUIRE_OK(bf_array_of_texts(&layout, texts, n, arrays[1], &is_ascii, &test_err));
		REQUIRE(arrays[0]->len == arrays[1]->len);
		EXPECT(memcmp(arrays[0]->data, arrays[1]->data, arrays[0]->len) == 0);
		EXPECT_EQ(is_ascii, n < 20);
	}
}
