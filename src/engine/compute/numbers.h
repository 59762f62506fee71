/*
 * engine/compute/numbers.h: the functions of BF_OP_MATH, the ways to round of BF_OP_QUOTIENT and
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
	/* These functions take FLOATs, and also name the ways to round. */
	BF_MATH_TRUNC,
	BF_MATH_FLOOR,
	BF_MATH_CEIL,
	BF_MATH_ROUND, /* a tie of FLOATs goes to the even number, one of decimals away from zero */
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
	BF_MATH_CANONICAL,	 /* one form for 0 and -0, and one for all NaNs */
	BF_MATH_NEAREST_INT, /* the result is an INT */
	/* These functions take two INTs. The result is NULL only if both are. */
	BF_MATH_LEAST,
	BF_MATH_GREATEST
} BfMath;

/*
 * The functions of BF_OP_NUMERIC, over BYTES lanes of numerics (numeric.h). Those with a numeric as
 * their result also take INT lanes, whose scales are `high` and, for the second, value.v.i.
 */
typedef enum BfNumericFunction
{
	/* The result is a numeric. */
	BF_NUMERIC_OF_INT,
	BF_NUMERIC_PARSE, /* of a text; as an INT, of one without a point */
	BF_NUMERIC_ADD,
	BF_NUMERIC_SUBTRACT,
	BF_NUMERIC_MULTIPLY,
	BF_NUMERIC_DIVIDE,
	BF_NUMERIC_ABS,
	BF_NUMERIC_ROOT,  /* at the scale of its argument */
	BF_NUMERIC_ROUND, /* in the way value.v.i, to the scale in the second argument */
	BF_NUMERIC_KEY,	  /* BYTES for memcmp */
	/* The result is an INT. */
	BF_NUMERIC_COMPARE, /* one of the two may be an INT lane */
	BF_NUMERIC_TO_INT,	/* rounded in the way value.v.i to the scale `high`; unscaled */
	BF_NUMERIC_HASH,	/* unscaled where that is exact at the scale `high` */
	BF_NUMERIC_TO_FLOAT
} BfNumericFunction;

/* Steps are in ascending order, and the last only marks the end. Outside them there is
 * BF_ERR_VALUE. */
typedef struct BfStep
{
	int64_t start; /* an INT, or the bf_float_rank of a FLOAT */
	int64_t value;
} BfStep;

#endif
