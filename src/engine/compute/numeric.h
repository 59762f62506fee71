/*
 * engine/compute/numeric.h: PostgreSQL's numerics, in the form that it stores on disk.
 *
 *   short   uint16 0x8000 | sign 0x2000 | scale << 7 | weight (7 bits, two's complement)
 *   long    uint16 sign 0x4000 | scale, then int16 weight
 *   special uint16 0xC000 for NaN, 0xD000 for Infinity, 0xF000 for -Infinity
 *
 * Digits of base 10000 follow as uint16, the most significant first and without zeros at either
 * end. The first has the value 10000^weight. The scale is the number of decimal digits that are
 * shown behind the point. A view has these bytes without the server's length word.
 *
 * Arithmetic works on 128 bits, and declines longer numbers, which numeric_long.h then takes. Sums,
 * comparisons and keys take all.
 */
#ifndef BF_ENGINE_COMPUTE_NUMERIC_H
#define BF_ENGINE_COMPUTE_NUMERIC_H

#include "base/arena.h"
#include "base/bytes.h"

/* Room for the bytes of any BfDecimal. */
#define BF_NUMERIC_BYTES 32
#define BF_DECIMAL_SCALE_MAX 38

/* The number value / 10^scale. */
typedef struct BfDecimal
{
	bf_i128 value;
	int32_t scale;
} BfDecimal;

/*
 * A numeric of a fixed scale stands in an INT lane, unscaled. If it does not lie strictly between
 * the extremes of 64 bits, or is not finite, the lane has the extreme on its side. Its bytes then
 * stand in a second lane, the overflow lane, which is NULL for all other rows.
 */
static inline bool
bf_numeric_overflows(int64_t unscaled)
{
	return unscaled == INT64_MIN || unscaled == INT64_MAX;
}

/* Returns the value for such an INT lane. A numeric of a greater scale overflows. */
extern int64_t bf_numeric_unscale(BfView numeric, int32_t scale);

/* Returns -1 if the numeric is not finite. */
extern int32_t bf_numeric_scale(BfView numeric);
/* Returns false if the numeric is not finite or too long. */
extern bool bf_numeric_decode(BfView numeric, BfDecimal *out);
/* Writes at most BF_NUMERIC_BYTES. */
extern BfView bf_numeric_encode_parts(bf_i128 value, int32_t scale, uint8_t *to);

/* A decimal that is passed whole goes through memory, which stalls the processor. */
static inline BfView
bf_numeric_encode(BfDecimal d, uint8_t *to)
{
	return bf_numeric_encode_parts(d.value, d.scale, to);
}

/* Reads digits with an optional sign and point. Returns false for any other text. */
extern bool bf_decimal_parse(BfView text, BfDecimal *out);

/* Changes the sign in place, unless the numeric is 0 or not finite. */
extern void bf_numeric_negate(uint8_t *numeric, uint32_t len);

/* Returns -1, 0 or 1. NaN is the greatest. */
extern int bf_numeric_compare(BfView a, BfView b);
/* Writes at most numeric.len + 2 bytes that memcmp orders, and that are equal for equal values. */
extern BfView bf_numeric_key(BfView numeric, uint8_t *to);

/* These have PostgreSQL's scales and rounding. They return false if the result is too long. */
extern bool bf_decimal_rescale(BfDecimal *d, int32_t greater_scale);
extern bool bf_decimal_add(BfDecimal a, BfDecimal b, BfDecimal *out);
extern bool bf_decimal_multiply(BfDecimal a, BfDecimal b, BfDecimal *out);
/* Division also returns false for a divisor of 0. */
extern bool bf_decimal_divide(BfDecimal a, BfDecimal b, BfDecimal *out);
/* The square root, rounded to the scale of its argument. */
extern bool bf_decimal_root(BfDecimal a, BfDecimal *out);
extern bool bf_decimal_to_float(BfDecimal d, double *out);

/* An exact sum. All zeros is the sum of nothing. */
typedef struct BfNumericSum
{
	bf_i128 value;
	int32_t scale;
	bool any;
	BfBuffer *rest; /* the terms that `value` could not take, as one numeric; may be NULL */
} BfNumericSum;

/* `a` gets the memory for long sums. */
extern BfStatus
bf_numeric_sum_add(BfArena *a, BfNumericSum *sum, BfView numeric, BfError *err) BF_MUST_CHECK;
/* The result is in `a`, or in `room`, which has BF_NUMERIC_BYTES. */
extern BfStatus bf_numeric_sum_result(BfArena *a, const BfNumericSum *sum, uint8_t *room,
									  BfView *out, BfError *err) BF_MUST_CHECK;

#endif
