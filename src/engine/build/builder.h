/*
 * engine/build/builder.h: adds expressions to a program (engine/compute/expr.h).
 *
 * Each function returns the number of an expression, or BF_EXPR_NONE if the program cannot compute
 * it. An expression with BF_EXPR_NONE as an argument is BF_EXPR_NONE too, so callers nest the calls
 * and test only the last result. A builder remembers its first failure in `status`, and gives only
 * BF_EXPR_NONE from then on.
 */
#ifndef BF_ENGINE_BUILD_BUILDER_H
#define BF_ENGINE_BUILD_BUILDER_H

#include "engine/compute/expr.h"
#include "engine/compute/numbers.h"

/* A double represents every integer up to this value exactly. */
#define BF_EXACT_DOUBLE_MAX ((INT64_C(1) << 53) - 1)
/* Exponent of the greatest power of ten that fits in a 64-bit integer. */
#define BF_LANE_DIGITS_MAX 18

/*
 * State for adding expressions to a program. The caller sets the first three members, and zeroes
 * the others.
 */
typedef struct BfBuilder
{
	BfArena *arena;
	BfProgram *program;
	bool single_byte; /* true if texts have one byte for each character, and are not UTF-8 */
	BfStatus status;
	BfError err;
} BfBuilder;

extern int32_t bf_emit(BfBuilder *b, BfExpr e);
/*
 * Records a failed status in the builder, and returns true if nothing has failed so far. The error
 * must be in b->err.
 */
extern bool bf_builder_check(BfBuilder *b, BfStatus status);

/* ---- values ---- */

extern int32_t bf_emit_input(BfBuilder *b, BfLaneKind kind, int32_t lane);
extern int32_t bf_emit_null(BfBuilder *b, BfLaneKind kind);
extern int32_t bf_emit_int(BfBuilder *b, int64_t value);
extern int32_t bf_emit_float(BfBuilder *b, double value);
extern int32_t bf_emit_bytes(BfBuilder *b, BfView bytes);
extern int32_t bf_emit_if(BfBuilder *b, BfLaneKind kind, int32_t condition, int32_t x, int32_t y);

/* ---- conditions, which are TRUTH ---- */

/* Emits the unary test `op` of x: NOT, IS_TRUE or IS_NULL. */
extern int32_t bf_emit_test(BfBuilder *b, BfOp op, int32_t x);
/* Emits `x op y`, where op is EQUAL, LESS or AND. */
extern int32_t bf_emit_relation(BfBuilder *b, BfOp op, int32_t x, int32_t y);
extern int32_t bf_emit_not_if(BfBuilder *b, int32_t truth, bool negate);
/* Emits x AND y, or with `is_or` x OR y. */
extern int32_t bf_emit_junction(BfBuilder *b, bool is_or, int32_t x, int32_t y);
/* Emits x IS DISTINCT FROM y, where `equal` is x = y. */
extern int32_t bf_emit_distinct(BfBuilder *b, int32_t equal, int32_t x, int32_t y);
/*
 * Emits x IN (...) for n values of x's kind, which is INT or BYTES. A NULL among them counts as in
 * SQL. Returns BF_EXPR_NONE if all values are NULL.
 */
extern int32_t bf_emit_in(BfBuilder *b, int32_t x, const BfCell *values, int32_t n);
/* Converts a boolean that is stored as an integer to a condition (a TRUTH expression). */
extern int32_t bf_emit_truth(BfBuilder *b, int32_t boolean);

/* ---- numbers ---- */

/* Emits the math function f(x, y). For a function of one argument, pass x as y too. */
extern int32_t bf_emit_math(BfBuilder *b, BfMath f, BfLaneKind kind, int32_t x, int32_t y);
/* Emits `x op y` on INTs. A result outside low to high counts as an overflow. */
extern int32_t
bf_emit_within(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t low, int64_t high);
/* Emits `x op y` on INTs. A result outside -most - 1 to most counts as an overflow. */
extern int32_t bf_emit_arithmetic(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t most);
/* Emits the INT x with a check that it lies between -most - 1 and most. */
extern int32_t bf_emit_range_check(BfBuilder *b, int32_t x, int64_t most);
/* Emits the INT x with a check that it has at most `digits` decimal digits. */
extern int32_t bf_emit_precision_check(BfBuilder *b, int32_t x, int digits);
/* Emits the INT x multiplied by 10^digits. */
extern int32_t bf_emit_scaled(BfBuilder *b, int32_t x, int digits);
/*
 * Converts a constant expression to the lower bound of a step function's range (BfStep.start).
 * Returns false for BF_EXPR_NONE, for an INT whose absolute value is not below `most`, and for a
 * FLOAT so large that multiplying it might overflow.
 */
extern bool
bf_step_start(const BfBuilder *b, int32_t constant, bool is_float, int64_t most, int64_t *out);
/*
 * Emits x * 10^shift / y, with the rounding mode `way`. The scaled dividend must have at most
 * `precision` digits.
 */
extern int32_t
bf_emit_quotient(BfBuilder *b, BfMath way, int32_t x, int32_t y, int shift, int precision);
/* Converts an INT to a FLOAT, rounded to 32 bits if `single` is set. */
extern int32_t bf_emit_as_float(BfBuilder *b, int32_t x, bool single);
/* Converts an unscaled decimal to the FLOAT x / 10^scale, rounded to 32 bits with `single`. */
extern int32_t bf_emit_decimal_as_float(BfBuilder *b, int32_t x, int scale, bool single);
/* Emits `x op y` on FLOATs, rounded to 32 bits if `single` is set. */
extern int32_t bf_emit_floats(BfBuilder *b, BfOp op, int32_t x, int32_t y, bool single);
/* Emits a step function: finds the step whose range contains x, and yields its value. */
extern int32_t bf_emit_step(BfBuilder *b, int32_t x, const BfStep *steps, size_t n);

#endif
