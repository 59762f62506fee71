/*
 * engine/build/decimals.h: PostgreSQL's numerics, as expressions.
 *
 * A numeric of a small, known scale stands unscaled in an INT lane. Any other is a general one,
 * which stands in a BYTES lane (engine/compute/numeric.h). An integer counts as a numeric of scale
 * 0.
 */
#ifndef BF_ENGINE_BUILD_DECIMALS_H
#define BF_ENGINE_BUILD_DECIMALS_H

#include "engine/build/builder.h"

/*
 * Greatest scale of a numeric that is computed as a scaled integer. A greater scale would leave too
 * few of the 64 bits for the digits before the point.
 */
#define BF_DECIMAL_LANE_SCALE_MAX 10

/* An expression with the decimal scale of its values. */
typedef struct BfScaled
{
	int32_t expr;
	BfLaneKind kind;
	int scale; /* digits behind the point; 0 unless the kind is INT */
	/*
	 * True if the display scale varies by row, as in `COALESCE(price, 0)`. `digits` is then the
	 * expression for each row's display scale.
	 */
	bool ragged;
	int32_t digits;
} BfScaled;

/* Emits each row's display scale: the number of digits shown behind the point. */
extern int32_t bf_emit_digits(BfBuilder *b, BfScaled x);
/*
 * Emits a numeric input. The input column `lane` has the unscaled values, the next column the
 * values that overflow 64 bits, and with `ragged` a third column the display scales.
 */
extern BfScaled bf_emit_decimal_input(BfBuilder *b, int32_t lane, int scale, bool ragged);
/*
 * Sets `lanes` to the expressions that output x at `scale`: the unscaled value, a NULL for the
 * column of values beyond 64 bits, and with `ragged` the display scale. Returns false if the
 * program is full.
 */
extern bool bf_emit_decimal_lanes(BfBuilder *b, BfScaled x, int scale, bool ragged, int32_t *lanes);

/* Converts a numeric to PostgreSQL's arbitrary-precision form, as BYTES. */
extern BfScaled bf_emit_as_numeric(BfBuilder *b, BfScaled x);
/*
 * Emits f(x, y) on numerics, each a scaled INT or stored BYTES. For one argument, pass x as y too.
 */
extern BfScaled bf_emit_numeric(BfBuilder *b, BfNumericFunction f, BfScaled x, BfScaled y);
/*
 * Emits `x op y` on numerics, where op is one of BF_OP_ADD to BF_OP_MODULO. Modulo is supported
 * only for scaled INTs.
 */
extern BfScaled bf_emit_decimal_arithmetic(BfBuilder *b, BfOp op, BfScaled x, BfScaled y);
/* Emits x rounded to `digits` places behind the point, as an unscaled INT. */
extern int32_t bf_emit_rounded(BfBuilder *b, BfMath way, BfScaled x, int digits);
/* Emits CASE WHEN condition THEN x ELSE y. Both must have the same `kind`, or be numerics. */
extern BfScaled bf_emit_choice(BfBuilder *b, int32_t condition, BfScaled x, BfScaled y);

#endif
