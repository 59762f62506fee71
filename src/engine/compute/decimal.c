/*
 * engine/compute/decimal.c: arithmetic on decimals of 128 bits; see numeric.h.
 */
#include <math.h>

#include "engine/compute/numeric_internal.h"
#include "vec/type.h"

#define QUOTIENT_DIGITS 16
/* 10^21 has 70 bits, so a dividend of 127 bits leaves a quotient of more than 54. */
#define FLOAT_SCALE_MAX 21
#define EXACT_FLOAT_MAX (INT64_C(1) << 53)

static inline bf_u128
magnitude(bf_i128 value)
{
	return value < 0 ? -(bf_u128) value : (bf_u128) value;
}

static inline bool
is_short(bf_i128 value)
{
	return magnitude(value) < (bf_u128) bf_power_of_ten(BF_DECIMAL_SCALE_MAX);
}

static inline int32_t
bits_of(bf_u128 value)
{
	const uint64_t high = (uint64_t) (value >> 64);

	return high != 0 ? 128 - __builtin_clzll(high) : 64 - __builtin_clzll((uint64_t) value | 1);
}

/* The number of decimal digits; 1233 / 4096 is about log10(2). */
static inline int32_t
digits_of(bf_u128 value)
{
	const int32_t guess = bits_of(value) * 1233 >> 12;

	return guess + (value >= (bf_u128) bf_power_of_ten(guess));
}

bool
bf_decimal_rescale(BfDecimal *d, int32_t greater_scale)
{
	bf_i128 value;

	if (greater_scale == d->scale)
		return true;
	if (greater_scale > BF_DECIMAL_SCALE_MAX ||
		__builtin_mul_overflow(d->value, bf_power_of_ten(greater_scale - d->scale), &value) ||
		!is_short(value))
		return false;
	*d = (BfDecimal){value, greater_scale};
	return true;
}

bool
bf_decimal_add(BfDecimal a, BfDecimal b, BfDecimal *out)
{
	out->scale = a.scale > b.scale ? a.scale : b.scale;
	return bf_decimal_rescale(&a, out->scale) && bf_decimal_rescale(&b, out->scale) &&
		   !__builtin_add_overflow(a.value, b.value, &out->value) && is_short(out->value);
}

bool
bf_decimal_multiply(BfDecimal a, BfDecimal b, BfDecimal *out)
{
	out->scale = a.scale + b.scale;
	return out->scale <= BF_DECIMAL_SCALE_MAX &&
		   !__builtin_mul_overflow(a.value, b.value, &out->value) && is_short(out->value);
}

/* Returns the weight of the first digit of base 10000, and sets *first to that digit. */
static int32_t
weight_of(BfDecimal d, uint32_t *first)
{
	const bf_u128 size = magnitude(d.value);
	const int32_t weight = size == 0 ? 0 : (digits_of(size) - 1 - d.scale) >> 2;
	const int32_t behind = d.scale + weight * BFI_NUMERIC_BASE_DIGITS;

	if (size == 0 || behind <= 0)
		*first = size == 0 ? 0 : (uint32_t) (size * (bf_u128) bf_power_of_ten(-behind));
	else if (size >> 32 == 0)
		*first = (uint32_t) size / (uint32_t) bf_power_of_ten(behind);
	else if (size >> 64 == 0)
		*first = (uint32_t) ((uint64_t) size / (uint64_t) bf_power_of_ten(behind));
	else
		*first = (uint32_t) (size / (bf_u128) bf_power_of_ten(behind));
	return weight;
}

/* PostgreSQL guesses the quotient's size from the first digits, and aims at 16 significant ones. */
int32_t
bfi_quotient_scale(const int32_t weights[2], const uint32_t firsts[2], int32_t at_least)
{
	const int32_t weight = weights[0] - weights[1] - (firsts[0] <= firsts[1]);
	const int32_t scale = QUOTIENT_DIGITS - weight * BFI_NUMERIC_BASE_DIGITS;

	return scale > at_least ? scale : at_least;
}

static int32_t
quotient_scale(BfDecimal a, BfDecimal b)
{
	uint32_t firsts[2];
	const int32_t weights[2] = {weight_of(a, &firsts[0]), weight_of(b, &firsts[1])};

	return bfi_quotient_scale(weights, firsts, a.scale > b.scale ? a.scale : b.scale);
}

/* A long division, with as many digits in each step as the remainder has room for. */
bool
bf_decimal_divide(BfDecimal a, BfDecimal b, BfDecimal *out)
{
	const bf_u128 divisor = magnitude(b.value);
	bf_u128 rest = magnitude(a.value);
	bf_i128 quotient = 0;
	int32_t left;

	if (divisor == 0 || digits_of(divisor) >= BF_DECIMAL_SCALE_MAX)
		return false;
	out->scale = quotient_scale(a, b);
	left = out->scale + b.scale - a.scale;
	do
	{
		const int32_t room = BF_DECIMAL_SCALE_MAX - digits_of(rest);
		const int32_t step = left < room ? left : room < 0 ? 0 : room;
		bf_u128 part;

		rest *= (bf_u128) bf_power_of_ten(step);
		part = rest / divisor;
		rest -= part * divisor;
		if (__builtin_mul_overflow(quotient, bf_power_of_ten(step), &quotient) ||
			__builtin_add_overflow(quotient, part, &quotient) || !is_short(quotient))
			return false;
		left -= step;
	} while (left > 0);
	quotient += rest >= divisor - rest;
	out->value = (a.value < 0) != (b.value < 0) ? -quotient : quotient;
	return out->scale <= BF_DECIMAL_SCALE_MAX;
}

/* The root of a double has 53 good bits, and a step of Newton's method doubles them. */
bool
bf_decimal_root(BfDecimal a, BfDecimal *out)
{
	bf_i128 square;
	bf_i128 root;

	if (a.value < 0 || __builtin_mul_overflow(a.value, bf_power_of_ten(a.scale), &square) ||
		!is_short(square))
		return false;
	root = (bf_i128) sqrt((double) square);
	if (root > 0)
		root = (root + square / root) / 2;
	while (root * root > square)
		root--;
	*out = (BfDecimal){root + (square - root * root > root), a.scale};
	return true;
}

/* The quotient keeps a last bit for "not exact", so that its conversion rounds only once. */
bool
bf_decimal_to_float(BfDecimal d, double *out)
{
	const bf_u128 size = magnitude(d.value);
	const int32_t shift = 127 - bits_of(size);
	bf_u128 divisor;
	bf_u128 quotient;

	if (d.scale > FLOAT_SCALE_MAX)
		return false;
	divisor = (bf_u128) bf_power_of_ten(d.scale);
	if (size < EXACT_FLOAT_MAX)
	{
		*out = (double) (int64_t) d.value / (double) divisor;
		return true;
	}
	quotient = (size << shift) / divisor;
	quotient |= quotient * divisor != size << shift;
	*out = ldexp((double) quotient, -shift) * (d.value < 0 ? -1 : 1);
	return true;
}
