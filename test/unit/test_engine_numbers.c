/*
 * Rounded quotients against 128-bit arithmetic, and the digits of floats against printf.
 */
#include <math.h>
#include <stdlib.h>

#include "engine/compute/expr.h"
#include "engine/compute/numbers.h"
#include "unit/lib/runner.h"

/* The operation of two constants, or of the first. false: it has no result. */
static bool
compute(BfExpr e, BfLaneKind kind, const BfCell *args, int64_t *out)
{
	static const uint64_t rows[BF_VALIDITY_WORDS] = {1};
	BfArena *a = bf_arena_new(bf_arena_host(test_arena()), "program", SIZE_MAX);
	const BfLane *lane;
	BfProgram *p;
	int32_t number;
	bool done = bf_program_new(a, 0, &p, &test_err) == BF_OK;

	for (int32_t i = 0; done && i < e.n_args; i++)
		done = bf_program_add(p, &(BfExpr){.op = BF_OP_CONST, .kind = kind, .value = args[i]},
							  &e.args[i], &test_err) == BF_OK;
	done = done && bf_program_add(p, &e, &number, &test_err) == BF_OK;
	if (done)
		bf_program_begin(p, NULL, 1);
	done = done && bf_program_compute(p, number, rows, &lane, &test_err) == BF_OK;
	*out = done ? lane->data.ints[0] : 0;
	bf_arena_free(a);
	return done;
}

static bf_i128
model(BfMath way, bf_i128 a, bf_i128 b)
{
	const bf_i128 rest = a % b;
	const int sign = (a < 0) != (b < 0) ? -1 : 1;

	if (way == BF_MATH_ROUND)
		return a / b + (2 * rest / b != 0 ? sign : 0);
	return a / b + (rest != 0 && way == (sign < 0 ? BF_MATH_FLOOR : BF_MATH_CEIL) ? sign : 0);
}

TEST(numbers_quotients_at_the_limits)
{
	static const int64_t edges[] = {
		INT64_MIN,		  INT64_MIN + 1,	-15,		   -10,		 -2, -1, 0, 1, 2, 3, 5, 10, 25,
		INT64_C(1) << 32, INT64_C(1) << 62, INT64_MAX - 1, INT64_MAX};
	const size_t n = sizeof edges / sizeof *edges;

	for (size_t i = 0; i < n * n * 4; i++)
	{
		const BfMath way = (BfMath) (i % 4);
		const BfCell args[] = {{.v.i = edges[i / 4 % n]}, {.v.i = edges[i / 4 / n]}};
		const bool fits = args[1].v.i != 0 && model(way, args[0].v.i, args[1].v.i) <= INT64_MAX;
		const BfExpr e = {.op = BF_OP_QUOTIENT, .kind = BF_LANE_INT, .n_args = 2, .low = way};
		int64_t got;

		REQUIRE(compute(e, BF_LANE_INT, args, &got) == fits);
		REQUIRE(!fits || got == model(way, args[0].v.i, args[1].v.i));
	}
}

/* Half of the floats lie next to a decimal of few digits. */
TEST(numbers_floats_keep_the_digits_of_printf)
{
	for (int i = 0; i < 4000; i++)
	{
		const BfExpr e = {
			.op = BF_OP_DECIMAL, .kind = BF_LANE_INT, .n_args = 1, .low = i % 4, .high = i % 3};
		const double base = (double) test_random_below(i % 8 < 4 ? 2000 : UINT64_C(1) << 53);
		const double v = base * pow(10, (double) test_random_below(12) - (i % 8 < 4 ? 9 : 15)) *
						 (1 + ((double) test_random_below(41) - 20) * 0x1p-52) *
						 (i % 5 < 2 ? -1 : 1);
		char text[32];
		bf_i128 digits = 0;
		int64_t shift;
		int64_t got;

		(void) snprintf(text, sizeof text, "%+.14e", v);
		for (int k = 1; k < 17; k++)
			digits = text[k] == '.' ? digits : digits * 10 + (text[k] - '0');
		shift = strtol(text + 18, NULL, 10) - 14 + e.high;
		digits *= (v < 0 ? -1 : 1) * bf_power_of_ten(shift > 0 ? (int32_t) shift : 0);
		REQUIRE(compute(e, BF_LANE_FLOAT, &(BfCell){.v.f = v}, &got));
		REQUIRE(got ==
				model((BfMath) e.low, digits, bf_power_of_ten(shift < 0 ? (int32_t) -shift : 0)));
	}
}
