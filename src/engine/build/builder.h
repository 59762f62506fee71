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

/* Up to here every integer is a double. */
#define BF_EXACT_DOUBLE_MAX ((INT64_C(1) << 53) - 1)
/* The digits of the greatest power of ten that an INT lane holds. */
#define BF_LANE_DIGITS_MAX 18

/* The caller sets the first three members, and the others to 0. */
typedef struct BfBuilder
{
	BfArena *arena;
	BfProgram *program;
	bool single_byte; /* texts have one byte for each character, and are not UTF-8 */
	BfStatus status;
	BfError err;
} BfBuilder;

extern int32_t bf_emit(BfBuilder *b, BfExpr e);
/* Returns false, and fails the builder, unless the status is BF_OK. b->err has the error. */
extern bool bf_builder_check(BfBuilder *b, BfStatus status);

/* ---- values ---- */

extern int32_t bf_emit_input(BfBuilder *b, BfLaneKind kind, int32_t lane);
extern int32_t bf_emit_null(BfBuilder *b, BfLaneKind kind);
extern int32_t bf_emit_int(BfBuilder *b, int64_t value);
extern int32_t bf_emit_float(BfBuilder *b, double value);
extern int32_t bf_emit_bytes(BfBuilder *b, BfView bytes);
extern int32_t bf_emit_if(BfBuilder *b, BfLaneKind kind, int32_t condition, int32_t x, int32_t y);

/* ---- conditions, which are TRUTH ---- */

/* NOT, IS_TRUE or IS_NULL. */
extern int32_t bf_emit_test(BfBuilder *b, BfOp op, int32_t x);
/* EQUAL, LESS or AND. */
extern int32_t bf_emit_relation(BfBuilder *b, BfOp op, int32_t x, int32_t y);
extern int32_t bf_emit_not_if(BfBuilder *b, int32_t truth, bool negate);
/* AND, or with `is_or` OR. */
extern int32_t bf_emit_junction(BfBuilder *b, bool is_or, int32_t x, int32_t y);
/* x IS DISTINCT FROM y, where `equal` is x = y. */
extern int32_t bf_emit_distinct(BfBuilder *b, int32_t equal, int32_t x, int32_t y);
/* x IN (...) for n values of x's kind, which is INT or BYTES. A NULL among them counts as in SQL.
 */
extern int32_t bf_emit_in(BfBuilder *b, int32_t x, const BfCell *values, int32_t n);
/* The condition that a boolean in an INT lane stands for. */
extern int32_t bf_emit_truth(BfBuilder *b, int32_t boolean);

/* ---- numbers ---- */

/* With one argument, y is x. */
extern int32_t bf_emit_math(BfBuilder *b, BfMath f, BfLaneKind kind, int32_t x, int32_t y);
/* Arithmetic of INTs, with a result from low to high. */
extern int32_t
bf_emit_within(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t low, int64_t high);
/* Arithmetic of INTs, with a result from -most - 1 to most. */
extern int32_t bf_emit_arithmetic(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t most);
/* An INT that must lie from -most - 1 to most. */
extern int32_t bf_emit_at_most(BfBuilder *b, int32_t x, int64_t most);
/* An INT that must have no more digits. */
extern int32_t bf_emit_of_digits(BfBuilder *b, int32_t x, int digits);
/* An INT times 10^digits. */
extern int32_t bf_emit_scaled(BfBuilder *b, int32_t x, int digits);
/* Reads a constant as the start of a BfStep. Returns false for BF_EXPR_NONE, for an INT whose size
 * is not below `most`, and for a FLOAT so large that a product of it might overflow. */
extern bool
bf_step_start(const BfBuilder *b, int32_t constant, bool is_float, int64_t most, int64_t *out);
/* x * 10^shift / y, rounded in that way. The scaled dividend must have at most `precision` digits.
 */
extern int32_t
bf_emit_quotient(BfBuilder *b, BfMath way, int32_t x, int32_t y, int shift, int precision);
/* An INT as a FLOAT, which with `single` has 32 bits. */
extern int32_t bf_emit_as_float(BfBuilder *b, int32_t x, bool single);
/* The same for the unscaled digits of a decimal. */
extern int32_t bf_emit_decimal_as_float(BfBuilder *b, int32_t x, int scale, bool single);
/* Arithmetic of FLOATs. */
extern int32_t bf_emit_floats(BfBuilder *b, BfOp op, int32_t x, int32_t y, bool single);
/* The value of the step that x lies in. */
extern int32_t bf_emit_step(BfBuilder *b, int32_t x, const BfStep *steps, size_t n);

#endif
