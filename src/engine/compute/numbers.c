/*
 * engine/compute/numbers.c: functions of numbers, rounding, and step functions; see numbers.h.
 */
#include "engine/compute/numbers.h"

#include <math.h>

#include "engine/compute/internal.h"
#include "kernels/kernels.h"

/* The significant digits that a cast of a float to numeric keeps. */
#define DOUBLE_DIGITS 15
#define SINGLE_DIGITS 6
/* The greatest power of ten whose product with a mantissa of 53 bits has at most 127. */
#define SHIFT_DIGITS_MAX 22

/* ---- floats ---- */

/* Sets `out` to `value` of each `v`, and returns false if it `fails` for a row that matters. */
#define EACH_FLOAT(value, fails)                         \
	for (int32_t i = 0; i < n; i++)                      \
	{                                                    \
		const double v = x->data.floats[i];              \
                                                         \
		out[i] = (value);                                \
		if (BF_UNLIKELY(fails) && bfi_gives_up(node, i)) \
			return false;                                \
	}                                                    \
	return true

static inline bool
left_range(double argument, double result)
{
	return !isfinite(argument) || !isfinite(result) || (result == 0 && argument != 0);
}

static bool
round_floats(BfiNode *node, const BfLane *x, int32_t n)
{
	double *out = node->room.data;

	switch (node->expr.low)
	{
		case BF_MATH_TRUNC: EACH_FLOAT(trunc(v), false);
		case BF_MATH_FLOOR: EACH_FLOAT(floor(v), false);
		case BF_MATH_CEIL: EACH_FLOAT(ceil(v), false);
		default: EACH_FLOAT(rint(v), false);
	}
}

static bool
signs_of_floats(BfiNode *node, const BfLane *x, int32_t n)
{
	double *out = node->room.data;

	switch (node->expr.low)
	{
		case BF_MATH_NEGATE: EACH_FLOAT(-v, false);
		case BF_MATH_ABS: EACH_FLOAT(fabs(v), false);
		default: EACH_FLOAT((v > 0) - (v < 0), false);
	}
}

/* The server calls the same C library. */
static bool
powers_of_floats(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	double *out = node->room.data;

	switch (node->expr.low)
	{
		case BF_MATH_CANONICAL: EACH_FLOAT(isnan(v) ? NAN : v + 0.0, false);
		case BF_MATH_SQRT: EACH_FLOAT(sqrt(v), v < 0);
		case BF_MATH_LN: EACH_FLOAT(log(v), v <= 0);
		case BF_MATH_LOG10: EACH_FLOAT(log10(v), v <= 0);
		case BF_MATH_EXP: EACH_FLOAT(exp(v), left_range(v, out[i]));
		default:
			EACH_FLOAT(pow(v, y->data.floats[i]),
					   left_range(v, out[i]) || !isfinite(y->data.floats[i]));
	}
}

static bool
angles(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	double *out = node->room.data;

	switch (node->expr.low)
	{
		case BF_MATH_SIN: EACH_FLOAT(sin(v), !isfinite(v));
		case BF_MATH_COS: EACH_FLOAT(cos(v), !isfinite(v));
		case BF_MATH_TAN: EACH_FLOAT(tan(v), !isfinite(v));
		case BF_MATH_ASIN: EACH_FLOAT(asin(v), isnan(out[i]));
		case BF_MATH_ACOS: EACH_FLOAT(acos(v), isnan(out[i]));
		case BF_MATH_ATAN: EACH_FLOAT(atan(v), isnan(v));
		default: EACH_FLOAT(atan2(v, y->data.floats[i]), isnan(out[i]));
	}
}

static bool
nearest_ints(BfiNode *node, const BfLane *x, int32_t n)
{
	int64_t *out = node->room.data;

	EACH_FLOAT(fabs(v) < 0x1p63 ? (int64_t) rint(v) : 0, !(fabs(v) < 0x1p63));
}

/* ---- integers ---- */

static bool
signs_of_ints(BfiNode *node, const BfLane *x, int32_t n)
{
	const int64_t *in = x->data.ints;
	int64_t *out = node->room.data;
	const BfMath f = (BfMath) node->expr.low;

	for (int32_t i = 0; f != BF_MATH_SIGN && x->low == INT64_MIN && i < n; i++)
		if (in[i] == INT64_MIN && bfi_gives_up(node, i))
			return false;
	if (f == BF_MATH_SIGN)
		for (int32_t i = 0; i < n; i++)
			out[i] = (in[i] > 0) - (in[i] < 0);
	else
		for (int32_t i = 0; i < n; i++)
		{
			const uint64_t flip = -(uint64_t) ((f == BF_MATH_NEGATE) | (in[i] < 0));

			out[i] = (int64_t) (((uint64_t) in[i] ^ flip) - flip);
		}
	return true;
}

static void
extremes(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	const int64_t *a = x->data.ints;
	const int64_t *b = y->data.ints;
	int64_t *out = node->room.data;

	if (node->expr.low == BF_MATH_LEAST)
		for (int32_t i = 0; i < n; i++)
			out[i] = a[i] < b[i] ? a[i] : b[i];
	else
		for (int32_t i = 0; i < n; i++)
			out[i] = a[i] > b[i] ? a[i] : b[i];
	if (node->lane.valid == NULL)
		return;
	for (int32_t i = 0; i < n; i++)
		out[i] = !bf_valid(x->valid, i) ? b[i] : !bf_valid(y->valid, i) ? a[i] : out[i];
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		node->room.valid[w] = bf_lane_valid(x, w) | bf_lane_valid(y, w);
	node->lane.valid = x->valid == NULL || y->valid == NULL ? NULL : node->room.valid;
}

bool
bfi_compute_math(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	const BfMath f = (BfMath) node->expr.low;
	bool done = true;

	BF_ASSERT(x->kind == y->kind && (x->kind == node->expr.kind || f == BF_MATH_NEAREST_INT));
	if (f <= BF_MATH_ROUND)
		done = round_floats(node, x, n);
	else if (f <= BF_MATH_SIGN)
		done = x->kind == BF_LANE_INT ? signs_of_ints(node, x, n) : signs_of_floats(node, x, n);
	else if (f >= BF_MATH_SIN && f <= BF_MATH_ATAN2)
		done = angles(node, x, y, n);
	else if (f <= BF_MATH_CANONICAL)
		done = powers_of_floats(node, x, y, n);
	else if (f == BF_MATH_NEAREST_INT)
		done = nearest_ints(node, x, n);
	else
		extremes(node, x, y, n);
	if (done && node->expr.kind == BF_LANE_INT)
		bf_kernels()->bounds(node->room.data, n, &node->lane.low, &node->lane.high);
	return done;
}

/* ---- rounding ---- */

static inline uint64_t
magnitude(int64_t v)
{
	return v < 0 ? -(uint64_t) v : (uint64_t) v;
}

/* A quotient of magnitudes with its rest, rounded, and with its sign. */
static inline int64_t
rounded(BfMath way, bool negative, uint64_t quotient, uint64_t rest, uint64_t divisor)
{
	const uint64_t flip = -(uint64_t) negative;

	quotient += way == BF_MATH_ROUND
					? rest >= divisor - rest
					: (way == (negative ? BF_MATH_FLOOR : BF_MATH_CEIL)) & (rest != 0);
	return (int64_t) ((quotient ^ flip) - flip);
}

/* A product with the reciprocal is faster than a division, and too small by one at most. */
void
bfi_divide_by_constant(BfMath way, const int64_t *in, int64_t by, int32_t n, int64_t *out)
{
	const uint64_t divisor = (uint64_t) by;
	const uint64_t reciprocal = UINT64_MAX / divisor;

	BF_ASSERT(by > 0 && way <= BF_MATH_ROUND);
	for (int32_t i = 0; i < n; i++)
	{
		const uint64_t v = magnitude(in[i]);
		uint64_t quotient = (uint64_t) ((bf_u128) v * reciprocal >> 64);

		quotient += v - quotient * divisor >= divisor;
		out[i] = rounded(way, in[i] < 0, quotient, v - quotient * divisor, divisor);
	}
}

bool
bfi_compute_quotient(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	const BfMath way = (BfMath) node->expr.low;
	int64_t *out = node->room.data;

	BF_ASSERT(x->kind == BF_LANE_INT && y->kind == BF_LANE_INT);
	if (y->low == y->high && y->low > 0)
		bfi_divide_by_constant(way, x->data.ints, y->low, n, out);
	else
		for (int32_t i = 0; i < n; i++)
		{
			const int64_t a = x->data.ints[i];
			const int64_t b = y->data.ints[i];
			const bool fails = b == 0 || (b == -1 && a == INT64_MIN);

			if (fails && bfi_gives_up(node, i))
				return false;
			out[i] = fails ? 0
						   : rounded(way, (a < 0) != (b < 0), magnitude(a) / magnitude(b),
									 magnitude(a) % magnitude(b), magnitude(b));
		}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return true;
}

/*
 * The significant digits that printf gives for 1e-8 <= v < 10^digits, as an integer; *scale of them
 * stand behind the point. The float is mantissa / 2^shift, so the arithmetic is exact.
 */
static uint64_t
significant_digits(double v, int digits, int *scale)
{
	const uint64_t bits = (uint64_t) bf_float_rank(v);
	const uint64_t mantissa = (bits & ((UINT64_C(1) << 52) - 1)) | UINT64_C(1) << 52;
	const int shift = 1075 - (int) (bits >> 52);
	bf_u128 scaled;

	BF_ASSERT(shift > 0 && shift < 128);
	/* 1233 / 4096 is about log10(2). The estimate is never too small. */
	*scale = digits + 20 - (52 - shift + 66) * 1233 / 4096;
	*scale = *scale > SHIFT_DIGITS_MAX ? SHIFT_DIGITS_MAX : *scale;
	while ((scaled = (bf_u128) bf_power_of_ten(*scale) * mantissa) >> shift >=
		   (bf_u128) bf_power_of_ten(digits))
		--*scale;
	BF_ASSERT(scaled >> shift >= (bf_u128) bf_power_of_ten(digits - 1));
	return (uint64_t) ((scaled + ((bf_u128) 1 << (shift - 1)) - 1 + (scaled >> shift & 1)) >>
					   shift);
}

static bool
decimal_of(const BfExpr *e, double value, int64_t *out)
{
	const int digits = e->single ? SINGLE_DIGITS : DOUBLE_DIGITS;
	const int wanted = (int) e->high;
	const double v = fabs(value);
	uint64_t whole;
	uint64_t unit;
	int scale;

	if (!(v < (double) bf_power_of_ten(digits)))
		return false;
	if (v < 2e-8)
	{
		*out = rounded((BfMath) e->low, value<0, 0, v> 0, 10);
		return v == 0 || wanted <= 7;
	}
	whole = significant_digits(v, digits, &scale);
	if (scale <= wanted)
		return !__builtin_mul_overflow(value < 0 ? -(int64_t) whole : (int64_t) whole,
									   (int64_t) bf_power_of_ten(wanted - scale), out);
	unit = (uint64_t) bf_power_of_ten(scale - wanted > 18 ? 18 : scale - wanted);
	*out = rounded((BfMath) e->low, value < 0, whole / unit, whole % unit, unit);
	return true;
}

bool
bfi_compute_decimal(BfiNode *node, const BfLane *x, int32_t n)
{
	int64_t *out = node->room.data;

	BF_ASSERT(x->kind == BF_LANE_FLOAT && node->expr.high >= 0 && node->expr.high <= 18);
	for (int32_t i = 0; i < n; i++)
	{
		out[i] = 0;
		if (bfi_matters(node, i) && !decimal_of(&node->expr, x->data.floats[i], &out[i]) &&
			bfi_gives_up(node, i))
			return false;
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return true;
}

/* ---- steps ---- */

/* The last of n steps that starts at the number or before, or else the first. */
static inline const BfStep *
step_of(const BfStep *first, size_t n, int64_t v)
{
	for (; n > 1; n -= n / 2)
		first += first[n / 2].start <= v ? n / 2 : 0;
	return first;
}

/* Only the steps between the bounds of an INT lane are searched. */
bool
bfi_compute_step(BfiNode *node, const BfLane *x, int32_t n)
{
	const BfStep *first = (const void *) node->expr.value.v.view.ptr;
	const BfStep *end = first + node->expr.value.v.view.len / sizeof *first - 1;
	const bool ints = x->kind == BF_LANE_INT;
	int64_t *out = node->room.data;

	BF_ASSERT((ints || x->kind == BF_LANE_FLOAT) && first < end);
	if (ints && x->low >= first->start && x->high < end->start)
	{
		first = step_of(first, (size_t) (end - first), x->low);
		end = step_of(first, (size_t) (end - first), x->high) + 1;
	}
	for (int32_t i = 0; i < n; i++)
	{
		const int64_t v = ints ? x->data.ints[i] : bf_float_rank(x->data.floats[i]);

		if (BF_UNLIKELY(v < first->start || v >= end->start) && bfi_gives_up(node, i))
			return false;
		out[i] = step_of(first, (size_t) (end - first), v)->value;
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return true;
}
