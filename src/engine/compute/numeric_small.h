/*
 * engine/compute/numeric_small.h: stored numerics (numeric.h) that fit a 64-bit integer.
 *
 * Most numerics are amounts of a few digits. Their lengths vary from row to row, so these functions
 * have no branch that depends on the length.
 */
#ifndef BF_ENGINE_COMPUTE_NUMERIC_SMALL_H
#define BF_ENGINE_COMPUTE_NUMERIC_SMALL_H

#include "base/minmax.h"
#include "engine/compute/numeric_internal.h"
#include "vec/powers.h"

/* A small numeric has at most so many decimal digits, and as great a scale. */
#define BFI_SMALL_DIGITS 18
#define BFI_SMALL_STORED_DIGITS 4

/* The number value / 10^scale. */
typedef struct BfiSmall
{
	int64_t value;
	int32_t scale;
} BfiSmall;

/* Returns digit number `back` from the end, of n digits that end at `last`; 0 if there is none. */
static inline uint64_t
bfi_small_digit(const uint8_t *last, uint32_t n, uint32_t back)
{
	return bf_load16le(last - 2 * (size_t) BF_MIN(back, n)) & -(uint64_t) (back < n);
}

/* Divides a multiple of 10^digits by that number, where digits < 8. */
static inline int64_t
bfi_without_zeros(int64_t multiple, int32_t digits)
{
	/* The inverses of the powers of 5, modulo 2^64. */
	static const uint64_t fifths[] = {0x0000000000000001, 0xCCCCCCCCCCCCCCCD, 0x8F5C28F5C28F5C29,
									  0x1CAC083126E978D5, 0xD288CE703AFB7E91, 0x5D4E8FB00BCBE61D,
									  0x790FB65668C26139, 0xE5032477AE8D46A5};

	return (int64_t) ((uint64_t) (multiple >> digits) * fifths[digits]);
}

/* Returns false if the numeric is not small. */
static inline bool
bfi_small_decode(BfView numeric, BfiSmall *out)
{
	const uint32_t n = numeric.len / 2 - 1;
	uint32_t head;
	uint64_t size = 0;
	int32_t shift;
	int32_t up;

	if (n > BFI_SMALL_STORED_DIGITS)
		return false;
	head = bf_load16le(numeric.ptr);
#pragma GCC unroll 4
	for (uint32_t back = 0; back < BFI_SMALL_STORED_DIGITS; back++)
		size += bfi_small_digit(numeric.ptr + 2 * (size_t) n, n, back) *
				(uint64_t) bf_powers_of_ten[BFI_NUMERIC_BASE_DIGITS * back];
	out->scale = (int32_t) (head >> 7 & 0x3F);
	shift = out->scale + BFI_NUMERIC_BASE_DIGITS *
							 ((int32_t) (head & 0x3F) - (int32_t) (head & 0x40) + 1 - (int32_t) n);
	up = BF_MAX(shift, 0);
	if (((head & 0xC000) != 0x8000) | (out->scale > BFI_SMALL_DIGITS) | (up > BFI_SMALL_DIGITS) |
			(shift <= -BFI_NUMERIC_BASE_DIGITS) ||
		size >= (uint64_t) bf_powers_of_ten[BFI_SMALL_DIGITS - up])
		return false;
	size =
		(uint64_t) bfi_without_zeros((int64_t) size, up - shift) * (uint64_t) bf_powers_of_ten[up];
	out->value = (head & 0x2000) != 0 ? -(int64_t) size : (int64_t) size;
	return true;
}

/* The four digits of a number below BFI_NUMERIC_BASE^4, as they are stored. */
static inline uint64_t
bfi_four_digits_of(uint64_t value)
{
	const uint32_t base = BFI_NUMERIC_BASE;
	const uint32_t high = (uint32_t) (value / (base * base));
	const uint32_t low = (uint32_t) (value % (base * base));

	return high / base | (uint64_t) (high % base) << 16 | (uint64_t) (low / base) << 32 |
		   (uint64_t) (low % base) << 48;
}

/* The scale and the weight's size are below 64. Returns the header's length. */
static inline uint32_t
bfi_put_short_head(bool negative, int32_t scale, int32_t weight, uint8_t *to)
{
	const uint16_t head =
		(uint16_t) (0x8000 | (negative ? 0x2000 : 0) | scale << 7 | (weight & 0x7F));

	memcpy(to, &head, sizeof head);
	return sizeof head;
}

/* Stores a numeric that is `padded` / BFI_NUMERIC_BASE^fraction, where 0 < padded < 10^16. */
static inline BfView
bfi_small_put(uint64_t padded, int32_t fraction, bool negative, int32_t scale, uint8_t *to)
{
	const uint64_t digits = bfi_four_digits_of(padded);
	const int32_t leading = __builtin_ctzll(digits) / 16;

	bf_store64le(to + bfi_put_short_head(negative, scale, 3 - leading - fraction, to),
				 digits >> 16 * leading);
	return (BfView){to, 2 * (uint32_t) (5 - leading - __builtin_clzll(digits) / 16)};
}

/* Like bf_numeric_encode, but fast for up to four stored digits. */
static inline BfView
bfi_small_encode(BfiSmall d, uint8_t *to)
{
	const int32_t fraction = (d.scale + BFI_NUMERIC_BASE_DIGITS - 1) / BFI_NUMERIC_BASE_DIGITS;
	const int32_t padding = fraction * BFI_NUMERIC_BASE_DIGITS - d.scale;
	const uint64_t size = d.value < 0 ? -(uint64_t) d.value : (uint64_t) d.value;

	if (BF_UNLIKELY(size - 1 >= (uint64_t) bf_powers_of_ten[16 - padding] - 1))
		return bf_numeric_encode_parts(d.value, d.scale, to);
	return bfi_small_put(size * (uint64_t) bf_powers_of_ten[padding], fraction, d.value < 0,
						 d.scale, to);
}

static inline bool
bfi_has_bits(bf_i128 value, int bits)
{
	return (uint64_t) (value >> bits) + 1 <= 1;
}

/* Returns false unless the sum has the term's scale already, and stays below 38 digits. */
static inline bool
bfi_numeric_sum_add_short(BfNumericSum *sum, BfDecimal term)
{
	const uint32_t shift = (uint32_t) (sum->scale - term.scale);

	if (!bfi_has_bits(sum->value, 124) || shift > BFI_SMALL_DIGITS ||
		!(shift <= 8 ? bfi_has_bits(term.value, 96) : term.value == (int64_t) term.value))
		return false;
	sum->value += term.value * (uint64_t) bf_powers_of_ten[shift];
	sum->any = true;
	return true;
}

/* A number that never falls as the numeric rises. Numerics with the same first digits tie. */
static inline int64_t
bfi_numeric_rank(BfView numeric)
{
	const BfiNumeric n = bfi_numeric_parts(numeric);
	int64_t size;

	if (n.n_digits == 0)
		return bfi_numeric_is_finite(&n) ? 0 : n.class < BFI_NUMERIC_ZERO ? INT64_MIN : INT64_MAX;
	size = (int64_t) (n.weight - INT16_MIN) << 32 | (int64_t) bf_load16le(n.digits) << 16 |
		   (bf_load16le(n.digits + 2 * (n.n_digits > 1)) & -(n.n_digits > 1));
	return n.class == BFI_NUMERIC_NEGATIVE ? -size : size;
}

#endif
