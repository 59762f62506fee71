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

/* Size of a buffer that can hold any BfDecimal as a stored numeric. */
#define BF_NUMERIC_BYTES 32
#define BF_DECIMAL_SCALE_MAX 38

/* The number value / 10^scale. */
typedef struct BfDecimal
{
	bf_i128 value;
	int32_t scale;
} BfDecimal;

/*
 * True if a value in an INT lane (a 64-bit column) marks a numeric that does not fit there. A
 * numeric of a fixed scale stands in an INT lane, unscaled. If it does not lie strictly between the
 * extremes of 64 bits, or is not finite, the lane has the extreme on its side. Its bytes then stand
 * in a second lane, the overflow lane, which is NULL for all other rows.
 */
static inline bool
bf_numeric_overflows(int64_t unscaled)
{
	return unscaled == INT64_MIN || unscaled == INT64_MAX;
}

/*
 * Returns numeric * 10^scale as a 64-bit integer. Returns INT64_MIN or INT64_MAX if the value does
 * not fit, is not finite, or has a greater scale.
 */
extern int64_t bf_numeric_unscale(BfView numeric, int32_t scale);

/* Returns the numeric's display scale, or -1 if it is not finite. */
extern int32_t bf_numeric_scale(BfView numeric);
/*
 * Converts a stored numeric to a 128-bit decimal. Returns false if the numeric is not finite or too
 * long.
 */
extern bool bf_numeric_decode(BfView numeric, BfDecimal *out);
/* Writes value / 10^scale as a stored numeric, in at most BF_NUMERIC_BYTES. */
extern BfView bf_numeric_encode_parts(bf_i128 value, int32_t scale, uint8_t *to);

/*
 * Writes a decimal as a stored numeric. It is inline because a struct argument goes through memory,
 * which stalls the processor.
 */
static inline BfView
bf_numeric_encode(BfDecimal d, uint8_t *to)
{
	return bf_numeric_encode_parts(d.value, d.scale, to);
}

/*
 * Reads digits with an optional minus sign and point. Returns false for any other text, and for
 * more than 38 digits.
 */
extern bool bf_decimal_parse(BfView text, BfDecimal *out);

/* Changes the sign in place, unless the numeric is 0 or not finite. */
extern void bf_numeric_negate(uint8_t *numeric, uint32_t len);

/* Compares two numerics, and returns -1, 0 or 1. NaN is the greatest. */
extern int bf_numeric_compare(BfView a, BfView b);
/* Writes a memcmp sort key of at most numeric.len + 2 bytes. Equal values get equal keys. */
extern BfView bf_numeric_key(BfView numeric, uint8_t *to);

/*
 * Arithmetic with PostgreSQL's scales and rounding. Each returns false if the result is too long.
 */
extern bool bf_decimal_rescale(BfDecimal *d, int32_t greater_scale);
extern bool bf_decimal_add(BfDecimal a, BfDecimal b, BfDecimal *out);
extern bool bf_decimal_multiply(BfDecimal a, BfDecimal b, BfDecimal *out);
/* Divides a by b. Returns false if b or the result is too long, or if b is 0. */
extern bool bf_decimal_divide(BfDecimal a, BfDecimal b, BfDecimal *out);
/*
 * Computes the square root, rounded to the scale of its argument. Returns false if the argument is
 * negative or too long.
 */
extern bool bf_decimal_root(BfDecimal a, BfDecimal *out);
extern bool bf_decimal_to_float(BfDecimal d, double *out);

/* An exact running sum of numerics. A zeroed struct is the empty sum. */
typedef struct BfNumericSum
{
	bf_i128 value;
	int32_t scale;
	bool any;
	BfBuffer *rest; /* sum of the terms that did not fit in `value`, as a numeric; may be NULL */
} BfNumericSum;

/* Adds a numeric to the sum. A sum that outgrows 128 bits allocates from `a`. */
extern BfStatus
bf_numeric_sum_add(BfArena *a, BfNumericSum *sum, BfView numeric, BfError *err) BF_MUST_CHECK;
/*
 * Returns the sum as a stored numeric. The result is in `a`, or in `room`, which has
 * BF_NUMERIC_BYTES.
 */
extern BfStatus bf_numeric_sum_result(BfArena *a, const BfNumericSum *sum, uint8_t *room,
									  BfView *out, BfError *err) BF_MUST_CHECK;

#endif
