/*
 * exec/compute/long_quotient.c: the parts of a quotient of decimals; see numbers.h.
 *
 * PostgreSQL stores a numeric in digits of base 10000. From the first digits of both arguments it
 * guesses the size of the quotient, and chooses a scale that gives 16 significant digits.
 */
#include "exec/compute/internal.h"
#include "exec/compute/numbers.h"
#include "kernels/kernels.h"

#define BASE 10000
#define BASE_DIGITS 4
#define SIGNIFICANT_DIGITS 16

typedef struct Division
{
	BfQuotientPart part;
	int scales[2];
	bool ragged;		  /* an argument may show fewer digits than its scale */
	uint64_t factors[2];  /* which bring both to one scale */
	uint64_t paddings[2]; /* which bring each to a whole digit of the base */
	uint64_t powers[BF_QUOTIENT_DIGITS + 1];
} Division;

/* Sets *first to the first digit, and returns its power of the base. */
static inline int
weight_of(uint64_t padded, int scale, uint64_t *first)
{
	int weight = padded == 0 ? 0 : -((scale + BASE_DIGITS - 1) / BASE_DIGITS);

	for (; padded >= BASE; padded /= BASE)
		weight++;
	*first = padded;
	return weight;
}

/* Returns -1 if the scale depends on how many digits a ragged argument shows. */
static inline int
scale_of(const Division *d, const uint64_t *padded)
{
	const int least = d->scales[0] > d->scales[1] ? d->scales[0] : d->scales[1];
	uint64_t first[2];
	int weight = weight_of(padded[0], d->scales[0], &first[0]) -
				 weight_of(padded[1], d->scales[1], &first[1]);

	weight -= first[0] <= first[1];
	if (SIGNIFICANT_DIGITS - weight * BASE_DIGITS >= least)
		return SIGNIFICANT_DIGITS - weight * BASE_DIGITS;
	return d->ragged ? -1 : least;
}

/* The next BF_QUOTIENT_DIGITS of *rest / divisor, which is rounded to so many. */
static inline uint64_t
next_digits(const Division *d, uint64_t *rest, uint64_t divisor, int digits)
{
	const int n = digits < BF_QUOTIENT_DIGITS ? digits : BF_QUOTIENT_DIGITS;
	const bf_u128 dividend = (bf_u128) *rest * d->powers[n];
	const uint64_t quotient = (uint64_t) (dividend / divisor);

	*rest = (uint64_t) dividend - quotient * divisor;
	return (quotient + (n == digits && *rest >= divisor - *rest)) *
		   d->powers[BF_QUOTIENT_DIGITS - n];
}

/* Returns false if the part cannot be computed. */
static inline bool
divide(const Division *d, const int64_t *args, int64_t *out)
{
	uint64_t terms[2];
	uint64_t padded[2];
	uint64_t result;
	uint64_t rest;
	int scale;

	for (int k = 0; k < 2; k++)
	{
		const uint64_t size = args[k] < 0 ? -(uint64_t) args[k] : (uint64_t) args[k];

		if (__builtin_mul_overflow(size, d->factors[k], &terms[k]) || terms[k] > INT64_MAX ||
			__builtin_mul_overflow(size, d->paddings[k], &padded[k]))
			return false;
	}
	if (terms[1] == 0)
		return false;
	scale = d->part == BF_QUOTIENT_WHOLE ? 0 : scale_of(d, padded);
	if (scale < 0)
		return false;
	if (d->part == BF_QUOTIENT_SCALE)
	{
		*out = scale;
		return scale <= 2 * BF_QUOTIENT_DIGITS;
	}
	result = terms[0] / terms[1];
	rest = terms[0] % terms[1];
	if (d->part == BF_QUOTIENT_LOW && scale <= BF_QUOTIENT_DIGITS)
		result = 0;
	else if (d->part != BF_QUOTIENT_WHOLE)
		result = next_digits(d, &rest, terms[1], scale);
	if (d->part == BF_QUOTIENT_LOW && scale > BF_QUOTIENT_DIGITS)
		result = next_digits(d, &rest, terms[1], scale - BF_QUOTIENT_DIGITS);
	*out = (args[0] < 0) != (args[1] < 0) ? -(int64_t) result : (int64_t) result;
	return true;
}

bool
bfi_compute_long_quotient(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	const BfExpr *e = &node->expr;
	Division d = {.part = (BfQuotientPart) e->low,
				  .scales = {(int) e->high, (int) e->value.v.i},
				  .ragged = e->single};
	int64_t *out = node->room.data;

	for (int i = 0; i <= BF_QUOTIENT_DIGITS; i++)
		d.powers[i] = i == 0 ? 1 : d.powers[i - 1] * 10;
	for (int k = 0; k < 2; k++)
	{
		d.factors[k] = d.powers[d.scales[!k] > d.scales[k] ? d.scales[!k] - d.scales[k] : 0];
		d.paddings[k] = d.powers[(BASE_DIGITS - d.scales[k] % BASE_DIGITS) % BASE_DIGITS];
	}
	for (int32_t i = 0; i < n; i++)
	{
		out[i] = 0;
		if (bfi_matters(node, i) &&
			!divide(&d, (const int64_t[]){x->data.ints[i], y->data.ints[i]}, &out[i]))
			return false;
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return true;
}
