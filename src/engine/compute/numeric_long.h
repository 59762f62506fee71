/*
 * engine/compute/numeric_long.h: arithmetic on stored numerics (numeric.h) that outgrow 128 bits.
 *
 * The product of two of Spark's default decimals already has more than 38 digits. These functions
 * have PostgreSQL's scales and rounding. They return false if a number is not finite, or has more
 * than about 120 digits before or behind the point. `to` has BF_LONG_NUMERIC_BYTES.
 */
#ifndef BF_ENGINE_COMPUTE_NUMERIC_LONG_H
#define BF_ENGINE_COMPUTE_NUMERIC_LONG_H

#include "base/bytes.h"
#include "engine/compute/numbers.h"

#define BF_LONG_NUMERIC_BYTES 320

/* Applies BF_NUMERIC_ADD, _SUBTRACT, _MULTIPLY, _DIVIDE or _ABS. It also returns false for a
 * divisor of 0. */
extern bool bf_long_apply(BfNumericFunction f, BfView a, BfView b, uint8_t *to, BfView *out);
/* Rounds a numeric in the mode `way`. The scale may be negative, or greater than the numeric's. */
extern bool bf_long_round(BfView numeric, int64_t scale, BfMath way, uint8_t *to, BfView *out);
extern bool bf_long_to_float(BfView numeric, double *out);

#endif
