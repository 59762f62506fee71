/*
 * engine/compute/numbers.h: the functions of BF_OP_MATH, the rounding modes of BF_OP_QUOTIENT and
 * BF_OP_DECIMAL, and the steps of BF_OP_STEP.
 *
 * They are PostgreSQL's. Where PostgreSQL raises an error, or has special rules for NaN and the
 * infinities, there is BF_ERR_VALUE.
 */
#ifndef BF_ENGINE_COMPUTE_NUMBERS_H
#define BF_ENGINE_COMPUTE_NUMBERS_H

#include <stdint.h>

typedef enum BfMath
{
	/* These functions take FLOATs, and also name the rounding modes. */
	BF_MATH_TRUNC,
	BF_MATH_FLOOR,
	BF_MATH_CEIL,
	BF_MATH_ROUND, /* rounds to nearest; ties go to even for FLOATs, away from zero for decimals */
	/* These functions take an INT or a FLOAT. */
	BF_MATH_NEGATE,
	BF_MATH_ABS,
	BF_MATH_SIGN,
	/* These functions take FLOATs. */
	BF_MATH_SQRT,
	BF_MATH_LN,
	BF_MATH_LOG10,
	BF_MATH_EXP,
	BF_MATH_POWER,
	BF_MATH_SIN,
	BF_MATH_COS,
	BF_MATH_TAN,
	BF_MATH_ASIN,
	BF_MATH_ACOS,
	BF_MATH_ATAN,
	BF_MATH_ATAN2,
	BF_MATH_CANONICAL,	 /* normalizes -0 to 0, and all NaNs to one bit pattern */
	BF_MATH_NEAREST_INT, /* rounds a FLOAT to the nearest INT */
	/* These functions take two INTs. The result is NULL only if both are. */
	BF_MATH_LEAST,
	BF_MATH_GREATEST
} BfMath;

/*
 * The functions of BF_OP_NUMERIC, over stored numerics (numeric.h). Functions that return a numeric
 * also take scaled INTs, whose scales are `high` and, for the second, value.v.i.
 */
typedef enum BfNumericFunction
{
	/* These functions return a numeric. */
	BF_NUMERIC_OF_INT,
	BF_NUMERIC_PARSE, /* parses a text; for an INT result, the text must have no point */
	BF_NUMERIC_ADD,
	BF_NUMERIC_SUBTRACT,
	BF_NUMERIC_MULTIPLY,
	BF_NUMERIC_DIVIDE,
	BF_NUMERIC_ABS,
	BF_NUMERIC_ROOT,  /* square root, at the scale of its argument */
	BF_NUMERIC_ROUND, /* rounds in the mode value.v.i, to the scale in the second argument */
	BF_NUMERIC_KEY,	  /* a sort key for memcmp, as BYTES */
	/* These functions return an INT. */
	BF_NUMERIC_COMPARE, /* three-way comparison; one argument may be a scaled INT */
	BF_NUMERIC_TO_INT,	/* the unscaled value, rounded in the mode value.v.i to the scale `high` */
	BF_NUMERIC_HASH, /* a hash, which is the unscaled value if that is exact at the scale `high` */
	BF_NUMERIC_TO_FLOAT
} BfNumericFunction;

/*
 * One step of a step function: arguments from `start` up to the next step map to `value`. Steps are
 * in ascending order, and the last only marks the end. An argument outside them gives BF_ERR_VALUE.
 */
typedef struct BfStep
{
	int64_t start; /* lower bound: an INT, or the bf_float_rank of a FLOAT */
	int64_t value;
} BfStep;

#endif
