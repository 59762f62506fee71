/*
 * engine/compute/numeric_long.c: see numeric_long.h.
 */
#include "engine/compute/numeric_long.h"

#include <stdio.h>
#include <stdlib.h>

#include "engine/compute/numeric_internal.h"

#define BASE BFI_NUMERIC_BASE
#define BASE_DIGITS BFI_NUMERIC_BASE_DIGITS
/* An operand has at most so many digits of the base on each side of the point. */
#define SIDE_MAX 32
#define SCALE_MAX (SIDE_MAX * BASE_DIGITS)
/* A product has twice an operand's digits. A quotient has fewer, and a few more for rounding. */
#define DIGITS_MAX (4 * SIDE_MAX + 8)
/* So many digits of the divisor make the guess of a quotient's digit right, or one too high. */
#define GUESS_DIGITS 3

_Static_assert(BFI_NUMERIC_HEAD_BYTES_MAX + 2 * DIGITS_MAX <= BF_LONG_NUMERIC_BYTES, "room");

/* Operands and results ------------------------------------------------------------------------ */

static inline bool
is_operand(const BfiNumeric *n)
{
	return bfi_numeric_is_finite(n) && n->scale <= SCALE_MAX && n->weight < SIDE_MAX &&
		   n->n_digits - n->weight <= SIDE_MAX + 1;
}

static inline int32_t
digit_of_weight(const BfiNumeric *n, int32_t weight)
{
	return bfi_numeric_digit(n, n->weight - weight);
}

static inline void
set_digit(uint8_t *digits, int32_t i, int64_t value)
{
	memcpy(digits + 2 * i, &(uint16_t){(uint16_t) value}, 2);
}

static inline BfiNumericClass
class_of_product(const BfiNumeric *x, const BfiNumeric *y)
{
	return x->class == y->class ? BFI_NUMERIC_POSITIVE : BFI_NUMERIC_NEGATIVE;
}

static void
strip_zeros(BfiNumeric *n)
{
	for (; n->n_digits > 0 && bfi_numeric_digit(n, 0) == 0; n->n_digits--, n->weight--)
		n->digits += 2;
	while (n->n_digits > 0 && bfi_numeric_digit(n, n->n_digits - 1) == 0)
		n->n_digits--;
	if (n->n_digits == 0)
		*n = (BfiNumeric){BFI_NUMERIC_ZERO, .scale = n->scale, .digits = n->digits};
}

BfView
bfi_numeric_put(const BfiNumeric *n, uint8_t *to)
{
	const uint32_t head = bfi_numeric_put_head(n, to);

	if (n->n_digits > 0)
		memmove(to + head, n->digits, 2 * (size_t) n->n_digits);
	return (BfView){to, head + 2 * (uint32_t) n->n_digits};
}

/* Sums ---------------------------------------------------------------------------------------- */

BfiNumeric
bfi_numeric_frame_of_sum(const BfiNumeric *x, const BfiNumeric *y)
{
	const int32_t ends[2] = {x->weight - x->n_digits, y->weight - y->n_digits};
	const int32_t weight = (x->weight > y->weight ? x->weight : y->weight) + 1;

	return (BfiNumeric){.scale = x->scale > y->scale ? x->scale : y->scale,
						.weight = weight,
						.n_digits = weight - (ends[0] < ends[1] ? ends[0] : ends[1])};
}

static bool
is_smaller(const BfiNumeric *x, const BfiNumeric *y, const BfiNumeric *frame)
{
	int32_t gap = 0;

	for (int32_t i = 0; gap == 0 && i < frame->n_digits; i++)
		gap = digit_of_weight(x, frame->weight - i) - digit_of_weight(y, frame->weight - i);
	return gap < 0;
}

void
bfi_numeric_add(const BfiNumeric *x, const BfiNumeric *y, BfiNumeric *sum, uint8_t *digits)
{
	const int32_t sign = x->class == y->class ? 1 : -1;
	const bool swap = sign < 0 && is_smaller(x, y, sum);
	const BfiNumeric larger = swap ? *y : *x;
	const BfiNumeric smaller = swap ? *x : *y;
	const int32_t weight = sum->weight;
	int32_t carry = 0;

	for (int32_t i = sum->n_digits - 1; i >= 0; i--)
	{
		const int32_t total = digit_of_weight(&larger, weight - i) + carry +
							  sign * digit_of_weight(&smaller, weight - i);

		carry = (total >= BASE) - (total < 0);
		set_digit(digits, i, total - carry * BASE);
	}
	sum->class = larger.class;
	sum->digits = digits;
	strip_zeros(sum);
}

/* Products, rounding and quotients ------------------------------------------------------------ */

static BfiNumeric
multiply(const BfiNumeric *x, const BfiNumeric *y, uint8_t *digits)
{
	BfiNumeric product = {class_of_product(x, y), x->scale + y->scale, x->weight + y->weight + 1,
						  x->n_digits + y->n_digits, digits};
	uint64_t carry = 0;

	for (int32_t k = product.n_digits - 1; k >= 0; k--, carry /= BASE)
	{
		const int32_t end = k < x->n_digits ? k : x->n_digits;

		for (int32_t i = k > y->n_digits ? k - y->n_digits : 0; i < end; i++)
			carry += (uint64_t) bf_load16le(x->digits + 2 * i) *
					 bf_load16le(y->digits + 2 * (k - 1 - i));
		set_digit(digits, k, (int64_t) (carry % BASE));
	}
	strip_zeros(&product);
	return product;
}

/* The weight of the digit of the base that holds the scale's last place. */
static inline int32_t
last_weight(int32_t scale)
{
	return -((scale + BASE_DIGITS - 1) >> 2);
}

static BfiNumeric
rounded(const BfiNumeric *x, int32_t scale, BfMath way, uint8_t *digits)
{
	static const int32_t units[] = {1, 10, 100, 1000};
	const int32_t last = last_weight(scale);
	const int32_t unit = units[-last * BASE_DIGITS - scale];
	const int32_t rest = digit_of_weight(x, last) % unit;
	const bool is_cut = rest != 0 || (x->n_digits > 0 && x->weight - x->n_digits + 1 < last);
	const bool grows =
		way == BF_MATH_ROUND
			? 2 * (rest * BASE + digit_of_weight(x, last - 1)) >= unit * BASE
			: is_cut && way == (x->class == BFI_NUMERIC_POSITIVE ? BF_MATH_CEIL : BF_MATH_FLOOR);
	const int32_t weight = (x->weight > last ? x->weight : last) + 1;
	BfiNumeric result = {x->class, scale > 0 ? scale : 0, weight, weight - last + 1, digits};
	int32_t carry = (grows ? unit : 0) - rest;

	for (int32_t i = result.n_digits - 1; i >= 0; i--, carry /= BASE)
	{
		carry += digit_of_weight(x, weight - i);
		set_digit(digits, i, carry % BASE);
	}
	strip_zeros(&result);
	return result;
}

/* Adds a multiple of the divisor to rest[1] to rest[n], and returns the new rest[0]. */
static int32_t
add_multiple(int32_t *rest, const BfiNumeric *divisor, int32_t n, int32_t factor)
{
	int32_t carry = 0;

	for (int32_t i = n; i > 0; i--)
	{
		const int32_t total = rest[i] + carry + factor * bfi_numeric_digit(divisor, i - 1);

		carry = (total + BASE * BASE) / BASE - BASE;
		rest[i] = total - carry * BASE;
	}
	return rest[0] += carry;
}

/* A long division, down to the digit of the weight `last`. The rest is dropped. */
static BfiNumeric
cut_quotient(const BfiNumeric *x, const BfiNumeric *y, int32_t last, uint8_t *digits)
{
	const int32_t n = y->n_digits > GUESS_DIGITS ? y->n_digits : GUESS_DIGITS;
	const int32_t weight = x->weight - y->weight;
	BfiNumeric quotient = {class_of_product(x, y), 0, weight, weight - last + 1, digits};
	int32_t rest[DIGITS_MAX + 2 * SIDE_MAX + 1] = {0};
	int64_t head = 0;

	BF_ASSERT(quotient.n_digits > 0 && quotient.n_digits <= DIGITS_MAX);
	for (int32_t i = 0; i < GUESS_DIGITS; i++)
		head = head * BASE + bfi_numeric_digit(y, i);
	for (int32_t i = 0; i < x->n_digits; i++)
		rest[i + 1] = bfi_numeric_digit(x, i);
	for (int32_t k = 0; k < quotient.n_digits; k++)
	{
		int64_t guess = 0;

		for (int32_t i = 0; i <= GUESS_DIGITS; i++)
			guess = guess * BASE + rest[k + i];
		guess = guess / head < BASE ? guess / head : BASE - 1;
		for (int32_t top = add_multiple(rest + k, y, n, (int32_t) -guess); top < 0; guess--)
			top = add_multiple(rest + k, y, n, 1);
		set_digit(digits, k, guess);
	}
	strip_zeros(&quotient);
	return quotient;
}

static bool
divide(const BfiNumeric *x, const BfiNumeric *y, uint8_t *digits, BfiNumeric *out)
{
	const int32_t weights[2] = {x->weight, y->weight};
	const uint32_t firsts[2] = {(uint32_t) bfi_numeric_digit(x, 0),
								(uint32_t) bfi_numeric_digit(y, 0)};
	const int32_t scale =
		bfi_quotient_scale(weights, firsts, x->scale > y->scale ? x->scale : y->scale);
	uint8_t cut_digits[2 * DIGITS_MAX];
	BfiNumeric cut;

	if (firsts[1] == 0 || scale > SCALE_MAX)
		return false;
	cut = cut_quotient(x, y, last_weight(scale) - 1, cut_digits);
	*out = rounded(&cut, scale, BF_MATH_ROUND, digits);
	return true;
}

/* The interface ------------------------------------------------------------------------------- */

bool
bf_long_apply(BfNumericFunction f, BfView a, BfView b, uint8_t *to, BfView *out)
{
	const BfiNumeric x = bfi_numeric_parts(a);
	uint8_t *digits = to + BFI_NUMERIC_HEAD_BYTES_MAX;
	BfiNumeric y = bfi_numeric_parts(b);
	BfiNumeric result = x;

	if (!is_operand(&x) || !is_operand(&y))
		return false;
	if (f == BF_NUMERIC_SUBTRACT)
		y.class = 2 * BFI_NUMERIC_ZERO - y.class;
	switch (f)
	{
		case BF_NUMERIC_ADD:
		case BF_NUMERIC_SUBTRACT:
			result = bfi_numeric_frame_of_sum(&x, &y);
			bfi_numeric_add(&x, &y, &result, digits);
			break;
		case BF_NUMERIC_MULTIPLY: result = multiply(&x, &y, digits); break;
		case BF_NUMERIC_ABS: result.class = BFI_NUMERIC_POSITIVE; break;
		default:
			if (f != BF_NUMERIC_DIVIDE || !divide(&x, &y, digits, &result))
				return false;
	}
	*out = bfi_numeric_put(&result, to);
	return true;
}

bool
bf_long_round(BfView numeric, int64_t scale, BfMath way, uint8_t *to, BfView *out)
{
	BfiNumeric n = bfi_numeric_parts(numeric);

	if (!is_operand(&n) || scale > SCALE_MAX || scale < -SCALE_MAX)
		return false;
	n = rounded(&n, (int32_t) scale, way, to + BFI_NUMERIC_HEAD_BYTES_MAX);
	*out = bfi_numeric_put(&n, to);
	return true;
}

/* Through its text, like the server. That has no point, so the locale does not matter. */
bool
bf_long_to_float(BfView numeric, double *out)
{
	const BfiNumeric n = bfi_numeric_parts(numeric);
	char text[2 * SCALE_MAX + 16] = {n.class == BFI_NUMERIC_NEGATIVE ? '-' : '+', '0'};
	size_t len = 2;

	if (!is_operand(&n))
		return false;
	for (int32_t i = 0; i < n.n_digits; i++)
		for (int32_t unit = BASE / 10; unit > 0; unit /= 10)
			text[len++] = (char) ('0' + bfi_numeric_digit(&n, i) / unit % 10);
	(void) snprintf(text + len, sizeof text - len, "e%d",
					(n.weight + 1 - n.n_digits) * BASE_DIGITS);
	*out = strtod(text, NULL);
	return true;
}
