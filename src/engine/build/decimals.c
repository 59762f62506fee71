/*
 * engine/build/decimals.c: see decimals.h.
 */
#include "engine/build/decimals.h"

static const BfScaled none = {.expr = BF_EXPR_NONE};

static BfScaled
general(int32_t expr)
{
	return (BfScaled){.expr = expr, .kind = BF_LANE_BYTES};
}

static int32_t
at_scale(BfBuilder *b, BfScaled x, int scale)
{
	return bf_emit_scaled(b, x.expr, scale - x.scale);
}

static int32_t
fitting(BfBuilder *b, int32_t x)
{
	return bf_emit(b, (BfExpr){BF_OP_FITTING, BF_LANE_INT, 1, .args = {x}});
}

int32_t
bf_emit_digits(BfBuilder *b, BfScaled x)
{
	return x.ragged ? x.digits : bf_emit_int(b, x.scale);
}

/* ---- lanes ---- */

BfScaled
bf_emit_decimal_input(BfBuilder *b, int32_t lane, int scale, bool ragged)
{
	const int32_t value = fitting(b, bf_emit_input(b, BF_LANE_INT, lane));

	return (BfScaled){value, BF_LANE_INT, scale, ragged,
					  ragged ? bf_emit_input(b, BF_LANE_INT, lane + 2) : 0};
}

/* Rows without a value show no digits, so that they have no say in those of a sum. */
bool
bf_emit_decimal_lanes(BfBuilder *b, BfScaled x, int scale, bool ragged, int32_t *lanes)
{
	lanes[0] = fitting(b, at_scale(b, x, scale));
	lanes[1] = bf_emit_null(b, BF_LANE_BYTES);
	if (ragged)
		lanes[2] = bf_emit_if(b, BF_LANE_INT, bf_emit_test(b, BF_OP_IS_NULL, x.expr),
							  bf_emit_int(b, 0), bf_emit_digits(b, x));
	return lanes[0] != BF_EXPR_NONE && lanes[1] != BF_EXPR_NONE &&
		   (!ragged || lanes[2] != BF_EXPR_NONE);
}

/* ---- general numerics ---- */

static int32_t
of_unscaled(BfBuilder *b, BfScaled x, int32_t unscaled)
{
	BfExpr e = {BF_OP_NUMERIC, BF_LANE_BYTES, 1 + x.ragged, {unscaled, x.digits}, .high = x.scale};

	e.low = x.ragged ? BF_NUMERIC_ROUND : BF_NUMERIC_OF_INT;
	e.value.v.i = x.ragged ? BF_MATH_TRUNC : 0;
	return bf_emit(b, e);
}

/* The large values of an input are in its overflow lane already. */
BfScaled
bf_emit_as_numeric(BfBuilder *b, BfScaled x)
{
	const BfExpr *e;
	int32_t overflow;
	int32_t input;

	if (x.expr == BF_EXPR_NONE || x.kind == BF_LANE_BYTES)
		return x;
	e = bf_program_expr(b->program, x.expr);
	input = e->args[0];
	if (x.ragged || e->op != BF_OP_FITTING || bf_program_expr(b->program, input)->op != BF_OP_INPUT)
		return general(of_unscaled(b, x, x.expr));
	overflow = bf_emit_input(b, BF_LANE_BYTES,
							 (int32_t) bf_program_expr(b->program, input)->value.v.i + 1);
	return general(bf_emit_if(b, BF_LANE_BYTES, bf_emit_test(b, BF_OP_IS_NULL, overflow),
							  of_unscaled(b, x, input), overflow));
}

BfScaled
bf_emit_numeric(BfBuilder *b, BfNumericFunction f, BfScaled x, BfScaled y)
{
	const BfLaneKind kind = f == BF_NUMERIC_TO_FLOAT  ? BF_LANE_FLOAT
							: f == BF_NUMERIC_COMPARE ? BF_LANE_INT
													  : BF_LANE_BYTES;

	x = x.ragged ? bf_emit_as_numeric(b, x) : x;
	y = y.ragged ? bf_emit_as_numeric(b, y) : y;
	return (BfScaled){.expr = bf_emit(b, (BfExpr){BF_OP_NUMERIC,
												  kind,
												  2,
												  {x.expr, y.expr},
												  .value.v.i = y.scale,
												  .low = f,
												  .high = x.scale}),
					  .kind = kind};
}

/* ---- arithmetic ---- */

static BfScaled
general_arithmetic(BfBuilder *b, BfOp op, BfScaled x, BfScaled y)
{
	switch (op)
	{
		case BF_OP_ADD: return bf_emit_numeric(b, BF_NUMERIC_ADD, x, y);
		case BF_OP_SUBTRACT: return bf_emit_numeric(b, BF_NUMERIC_SUBTRACT, x, y);
		case BF_OP_MULTIPLY: return bf_emit_numeric(b, BF_NUMERIC_MULTIPLY, x, y);
		case BF_OP_DIVIDE: return bf_emit_numeric(b, BF_NUMERIC_DIVIDE, x, y);
		default: return none;
	}
}

/* A product shows as many digits as its factors together, a sum or a rest as many as the longer
 * term. */
BfScaled
bf_emit_decimal_arithmetic(BfBuilder *b, BfOp op, BfScaled x, BfScaled y)
{
	const bool product = op == BF_OP_MULTIPLY;
	const int scale = product ? x.scale + y.scale : x.scale > y.scale ? x.scale : y.scale;
	BfScaled t = {.kind = BF_LANE_INT, .scale = scale, .ragged = x.ragged || y.ragged};

	if (op == BF_OP_DIVIDE || scale > BF_DECIMAL_LANE_SCALE_MAX || x.kind != BF_LANE_INT ||
		y.kind != BF_LANE_INT)
		return general_arithmetic(b, op, x, y);
	t.expr = bf_emit_arithmetic(b, op, product ? x.expr : at_scale(b, x, scale),
								product ? y.expr : at_scale(b, y, scale), INT64_MAX);
	if (t.ragged)
	{
		const int32_t m = bf_emit_digits(b, x);
		const int32_t n = bf_emit_digits(b, y);

		t.digits = product
					   ? bf_emit_arithmetic(b, BF_OP_ADD, m, n, INT64_MAX)
					   : bf_emit_if(b, BF_LANE_INT, bf_emit_relation(b, BF_OP_LESS, m, n), n, m);
	}
	return t;
}

int32_t
bf_emit_rounded(BfBuilder *b, BfMath way, BfScaled x, int digits)
{
	if (x.kind == BF_LANE_BYTES && digits < 0)
		return BF_EXPR_NONE;
	if (x.kind == BF_LANE_BYTES)
		return bf_emit(b, (BfExpr){BF_OP_NUMERIC,
								   BF_LANE_INT,
								   1,
								   {x.expr},
								   .value.v.i = way,
								   .low = BF_NUMERIC_TO_INT,
								   .high = digits});
	if (digits >= x.scale)
		return at_scale(b, x, digits);
	return bf_emit_quotient(b, way, x.expr, bf_emit_int(b, 1), digits - x.scale,
							BF_LANE_DIGITS_MAX + 1);
}

static bool
is_null(const BfBuilder *b, BfScaled x)
{
	return bf_program_expr(b->program, x.expr)->value.is_null;
}

BfScaled
bf_emit_choice(BfBuilder *b, int32_t condition, BfScaled x, BfScaled y)
{
	BfScaled t = {.kind = x.kind, .scale = x.scale > y.scale ? x.scale : y.scale};

	if (x.expr == BF_EXPR_NONE || y.expr == BF_EXPR_NONE)
		return none;
	if (x.kind != y.kind)
		return bf_emit_choice(b, condition, bf_emit_as_numeric(b, x), bf_emit_as_numeric(b, y));
	t.expr = bf_emit_if(b, t.kind, condition, at_scale(b, x, t.scale), at_scale(b, y, t.scale));
	t.ragged = x.ragged || y.ragged || (x.scale != y.scale && !is_null(b, x) && !is_null(b, y));
	if (t.ragged)
		t.digits =
			bf_emit_if(b, BF_LANE_INT, condition, bf_emit_digits(b, x), bf_emit_digits(b, y));
	return t;
}
