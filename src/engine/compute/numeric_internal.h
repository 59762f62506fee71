/*
 * engine/compute/numeric_internal.h: the parts of a stored numeric; see numeric.h.
 */
#ifndef BF_ENGINE_COMPUTE_NUMERIC_INTERNAL_H
#define BF_ENGINE_COMPUTE_NUMERIC_INTERNAL_H

#include "engine/compute/numeric.h"

#define BFI_NUMERIC_BASE 10000
#define BFI_NUMERIC_BASE_DIGITS 4
#define BFI_NUMERIC_HEAD_BYTES_MAX 4

/* The classes of numerics, in ascending order. */
typedef enum BfiNumericClass
{
	BFI_NUMERIC_MINUS_INFINITY,
	BFI_NUMERIC_NEGATIVE,
	BFI_NUMERIC_ZERO,
	BFI_NUMERIC_POSITIVE,
	BFI_NUMERIC_INFINITY,
	BFI_NUMERIC_NAN
} BfiNumericClass;

typedef struct BfiNumeric
{
	BfiNumericClass class;
	int32_t scale;
	int32_t weight;
	int32_t n_digits;
	const uint8_t *digits;
} BfiNumeric;

/* Splits a stored numeric into its parts. An empty view, as in a NULL row, reads as zero. */
static inline BfiNumeric
bfi_numeric_parts(BfView v)
{
	const uint32_t head = v.len < 2 ? 0x8000 : bf_load16le(v.ptr);
	const uint32_t head_bytes = (head & 0x8000) != 0 ? 2 : 4;
	BfiNumeric n = {.class = BFI_NUMERIC_ZERO};

	if ((head & 0xC000) == 0xC000)
		n.class = head == 0xD000   ? BFI_NUMERIC_INFINITY
				  : head == 0xF000 ? BFI_NUMERIC_MINUS_INFINITY
								   : BFI_NUMERIC_NAN;
	else
		n.scale = (int32_t) (head_bytes == 2 ? head >> 7 & 0x3F : head & 0x3FFF);
	if (n.class != BFI_NUMERIC_ZERO || v.len <= head_bytes)
		return n;
	n.class = (head & (head_bytes == 2 ? 0x2000 : 0x4000)) != 0 ? BFI_NUMERIC_NEGATIVE
																: BFI_NUMERIC_POSITIVE;
	n.weight = head_bytes == 2 ? (int32_t) (head & 0x3F) - (int32_t) (head & 0x40)
							   : (int16_t) bf_load16le(v.ptr + 2);
	n.n_digits = (int32_t) (v.len - head_bytes) / 2;
	n.digits = v.ptr + head_bytes;
	return n;
}

static inline bool
bfi_numeric_is_finite(const BfiNumeric *n)
{
	return n->class >= BFI_NUMERIC_NEGATIVE && n->class <= BFI_NUMERIC_POSITIVE;
}

/* Returns the i-th digit of base 10000, or 0 outside the stored digits. */
static inline int32_t
bfi_numeric_digit(const BfiNumeric *n, int32_t i)
{
	return i < 0 || i >= n->n_digits ? 0 : bf_load16le(n->digits + 2 * i);
}

/* Writes the header of a finite numeric, and returns its length. */
extern uint32_t bfi_numeric_put_head(const BfiNumeric *n, uint8_t *to);
/* Writes a finite numeric with its digits, which may lie in `to` behind the longest header. */
extern BfView bfi_numeric_put(const BfiNumeric *n, uint8_t *to);

/*
 * Returns the scale, weight and number of digits that suffice for the sum of two finite numerics.
 */
extern BfiNumeric bfi_numeric_frame_of_sum(const BfiNumeric *x, const BfiNumeric *y);
/* Computes x + y into `sum`, which comes from bfi_numeric_frame_of_sum, and the buffer `digits`. */
extern void
bfi_numeric_add(const BfiNumeric *x, const BfiNumeric *y, BfiNumeric *sum, uint8_t *digits);
/*
 * Returns PostgreSQL's scale for a quotient, from the weights and first digits of dividend and
 * divisor.
 */
extern int32_t
bfi_quotient_scale(const int32_t weights[2], const uint32_t firsts[2], int32_t at_least);

#endif
