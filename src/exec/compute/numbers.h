/*
 * exec/compute/numbers.h: the functions of BF_OP_MATH, the ways to round of BF_OP_QUOTIENT and
 * BF_OP_DECIMAL, and the steps of BF_OP_STEP.
 *
 * They are PostgreSQL's. Where PostgreSQL raises an error, or has special rules for NaN and the
 * infinities, there is BF_ERR_VALUE.
 */
#ifndef BF_EXEC_COMPUTE_NUMBERS_H
#define BF_EXEC_COMPUTE_NUMBERS_H

#include <stdint.h>

typedef enum BfMath
{
	/* Of FLOATs, and also the ways to round. */
	BF_MATH_TRUNC,
	BF_MATH_FLOOR,
	BF_MATH_CEIL,
	BF_MATH_ROUND, /* a tie of FLOATs goes to the even number, one of decimals away from zero */
	/* Of an INT or a FLOAT. */
	BF_MATH_NEGATE,
	BF_MATH_ABS,
	BF_MATH_SIGN,
	/* Of FLOATs. */
	BF_MATH_SQRT,
	BF_MATH_LN,
	BF_MATH_LOG10,
	BF_MATH_EXP,
	BF_MATH_POWER,
	BF_MATH_NEAREST_INT, /* the result is an INT */
	/* Of two INTs. The result is NULL only if both are. */
	BF_MATH_LEAST,
	BF_MATH_GREATEST
} BfMath;

/* A quotient of decimals has 16 significant digits or more, so it takes several lanes. The scale of
 * the dividend is the expression's `high`, and that of the divisor its value. With `single`, they
 * are only the most digits that a row's arguments show. */
typedef enum BfQuotientPart
{
	BF_QUOTIENT_WHOLE,
	BF_QUOTIENT_HIGH, /* the first BF_QUOTIENT_DIGITS behind the point, with the quotient's sign */
	BF_QUOTIENT_LOW,  /* and the next */
	BF_QUOTIENT_SCALE,
	BF_QUOTIENT_PARTS
} BfQuotientPart;

#define BF_QUOTIENT_DIGITS 18

/* Steps are in ascending order, and the last only marks the end. Outside them there is
 * BF_ERR_VALUE. */
typedef struct BfStep
{
	int64_t start; /* an INT, or the bf_float_rank of a FLOAT */
	int64_t value;
} BfStep;

#endif
