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

/* With more digits behind the point, too few of 64 bits are left for those before it. */
#define BF_DECIMAL_LANE_SCALE_MAX 10

/* An expression with the scale of its values. */
typedef struct BfScaled
{
	int32_t expr;
	BfLaneKind kind;
	int scale; /* 0 unless it is an INT */
	/* Some rows show fewer digits than the scale, as `COALESCE(price, 0)` does. `digits` is then
	 * the expression that says how many. */
	bool ragged;
	int32_t digits;
} BfScaled;

/* The expression for the number of digits that each row shows behind the point. */
extern int32_t bf_emit_digits(BfBuilder *b, BfScaled x);
/* An input, whose overflow lane and digits follow its own lane. */
extern BfScaled bf_emit_decimal_input(BfBuilder *b, int32_t lane, int scale, bool ragged);
/* The reverse: sets the two or, with `ragged`, three lanes of a result of that scale. Returns false
 * if the program is full. */
extern bool bf_emit_decimal_lanes(BfBuilder *b, BfScaled x, int scale, bool ragged, int32_t *lanes);

extern BfScaled bf_emit_general(BfBuilder *b, BfScaled x);
/* A function of two numerics of any form. With one argument, y is x. */
extern BfScaled bf_emit_numeric(BfBuilder *b, BfNumericFunction f, BfScaled x, BfScaled y);
/* BF_OP_ADD to BF_OP_MODULO of two numerics. */
extern BfScaled bf_emit_decimal_arithmetic(BfBuilder *b, BfOp op, BfScaled x, BfScaled y);
/* A numeric that is rounded to so many digits behind the point, unscaled. */
extern int32_t bf_emit_rounded(BfBuilder *b, BfMath way, BfScaled x, int digits);
/* x where the condition is true, and else y. Both are of one kind, or are numerics. */
extern BfScaled bf_emit_choice(BfBuilder *b, int32_t condition, BfScaled x, BfScaled y);

#endif
