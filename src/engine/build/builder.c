/*
 * engine/build/builder.c: see builder.h.
 */
#include "engine/build/builder.h"

/* Up to this scale, the double nearest to a decimal is no false tie between two singles. */
#define SINGLE_SCALE_MAX 8

bool
bf_builder_check(BfBuilder *b, BfStatus status)
{
	if (b->status == BF_OK)
		b->status = status;
	return b->status == BF_OK;
}

int32_t
bf_emit(BfBuilder *b, BfExpr e)
{
	int32_t number = BF_EXPR_NONE;

	if (b->status == BF_OK)
		b->status = bf_program_add(b->program, &e, &number, &b->err);
	return number;
}

static bool
has_op(const BfBuilder *b, int32_t x, BfOp op)
{
	return x != BF_EXPR_NONE && bf_program_expr(b->program, x)->op == op;
}

/* ---- values ---- */

int32_t
bf_emit_input(BfBuilder *b, BfLaneKind kind, int32_t lane)
{
	return bf_emit(b, (BfExpr){BF_OP_INPUT, kind, .value.v.i = lane});
}

int32_t
bf_emit_null(BfBuilder *b, BfLaneKind kind)
{
	return bf_emit(b, (BfExpr){BF_OP_CONST, kind, .value.is_null = true});
}

int32_t
bf_emit_int(BfBuilder *b, int64_t value)
{
	return bf_emit(b, (BfExpr){BF_OP_CONST, BF_LANE_INT, .value.v.i = value});
}

int32_t
bf_emit_float(BfBuilder *b, double value)
{
	return bf_emit(b, (BfExpr){BF_OP_CONST, BF_LANE_FLOAT, .value.v.f = value});
}

int32_t
bf_emit_bytes(BfBuilder *b, BfView bytes)
{
	return bf_emit(b, (BfExpr){BF_OP_CONST, BF_LANE_BYTES, .value.v.view = bytes});
}

int32_t
bf_emit_if(BfBuilder *b, BfLaneKind kind, int32_t condition, int32_t x, int32_t y)
{
	return bf_emit(b, (BfExpr){BF_OP_IF, kind, 3, .args = {condition, x, y}});
}

/* ---- conditions ---- */

int32_t
bf_emit_test(BfBuilder *b, BfOp op, int32_t x)
{
	if (op == BF_OP_NOT && has_op(b, x, BF_OP_NOT))
		return bf_program_expr(b->program, x)->args[0];
	return bf_emit(b, (BfExpr){op, BF_LANE_TRUTH, 1, .args = {x}});
}

int32_t
bf_emit_relation(BfBuilder *b, BfOp op, int32_t x, int32_t y)
{
	BF_ASSERT(op == BF_OP_EQUAL || op == BF_OP_LESS || op == BF_OP_AND);
	return bf_emit(b, (BfExpr){op, BF_LANE_TRUTH, 2, .args = {x, y}});
}

int32_t
bf_emit_not_if(BfBuilder *b, int32_t truth, bool negate)
{
	return negate ? bf_emit_test(b, BF_OP_NOT, truth) : truth;
}

int32_t
bf_emit_junction(BfBuilder *b, bool is_or, int32_t x, int32_t y)
{
	const int32_t both =
		bf_emit_relation(b, BF_OP_AND, bf_emit_not_if(b, x, is_or), bf_emit_not_if(b, y, is_or));

	return bf_emit_not_if(b, both, is_or);
}

int32_t
bf_emit_distinct(BfBuilder *b, int32_t equal, int32_t x, int32_t y)
{
	const int32_t both_null = bf_emit_junction(b, false, bf_emit_test(b, BF_OP_IS_NULL, x),
											   bf_emit_test(b, BF_OP_IS_NULL, y));

	return bf_emit_test(
		b, BF_OP_NOT, bf_emit_junction(b, true, bf_emit_test(b, BF_OP_IS_TRUE, equal), both_null));
}

/* In the form of BF_OP_IN. */
static BfStatus
write_members(BfBuffer *list, BfLaneKind kind, const BfCell *values, int32_t n, BfError *err)
{
	for (const BfCell *v = values; v < values + n; v++)
	{
		uint8_t length[4];

		if (v->is_null)
			continue;
		if (kind == BF_LANE_INT)
		{
			BF_TRY(bf_buffer_append(list, &v->v.i, sizeof v->v.i, err));
			continue;
		}
		bf_store32le(length, v->v.view.len);
		BF_TRY(bf_buffer_append(list, length, sizeof length, err));
		BF_TRY(bf_buffer_append(list, v->v.view.ptr, v->v.view.len, err));
	}
	return BF_OK;
}

int32_t
bf_emit_in(BfBuilder *b, int32_t x, const BfCell *values, int32_t n)
{
	int32_t in = BF_EXPR_NONE;
	bool has_null = false;
	BfBuffer list;
	int32_t null;

	if (x == BF_EXPR_NONE)
		return x;
	bf_buffer_init(&list, bf_arena_host(b->arena), UINT32_MAX);
	if (bf_builder_check(
			b, write_members(&list, bf_program_expr(b->program, x)->kind, values, n, &b->err)) &&
		list.len > 0)
		in = bf_emit(
			b,
			(BfExpr){
				BF_OP_IN, BF_LANE_TRUTH, 1, {x}, .value.v.view = {list.data, (uint32_t) list.len}});
	bf_buffer_free(&list);
	for (int32_t i = 0; i < n; i++)
		has_null |= values[i].is_null;
	if (!has_null)
		return in;
	null = bf_emit_null(b, BF_LANE_INT);
	return bf_emit_junction(
		b, true, in, bf_emit_test(b, BF_OP_NOT, bf_emit_relation(b, BF_OP_EQUAL, null, null)));
}

/* A condition that has been converted is used as it is, so the conversion never runs. */
int32_t
bf_emit_truth(BfBuilder *b, int32_t boolean)
{
	if (has_op(b, boolean, BF_OP_CONVERT))
		return bf_program_expr(b->program, boolean)->args[0];
	return bf_emit_relation(b, BF_OP_LESS, bf_emit_int(b, 0), boolean);
}

/* ---- numbers ---- */

int32_t
bf_emit_math(BfBuilder *b, BfMath f, BfLaneKind kind, int32_t x, int32_t y)
{
	return bf_emit(b, (BfExpr){BF_OP_MATH, kind, 2, {x, y}, .low = f});
}

int32_t
bf_emit_within(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t low, int64_t high)
{
	BF_ASSERT(op >= BF_OP_ADD && op <= BF_OP_MODULO);
	return bf_emit(b, (BfExpr){op, BF_LANE_INT, 2, {x, y}, .low = low, .high = high});
}

int32_t
bf_emit_arithmetic(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t most)
{
	return bf_emit_within(b, op, x, y, -most - 1, most);
}

int32_t
bf_emit_range_check(BfBuilder *b, int32_t x, int64_t most)
{
	return most == INT64_MAX ? x : bf_emit_arithmetic(b, BF_OP_ADD, x, bf_emit_int(b, 0), most);
}

int32_t
bf_emit_precision_check(BfBuilder *b, int32_t x, int digits)
{
	const int64_t most =
		digits > BF_LANE_DIGITS_MAX ? INT64_MAX : (int64_t) bf_power_of_ten(digits) - 1;

	return bf_emit_within(b, BF_OP_ADD, x, bf_emit_int(b, 0), -most, most);
}

int32_t
bf_emit_scaled(BfBuilder *b, int32_t x, int digits)
{
	int64_t factor;
	BfExpr e;

	if (digits == 0 || x == BF_EXPR_NONE)
		return x;
	if (digits > BF_LANE_DIGITS_MAX)
		return BF_EXPR_NONE;
	factor = (int64_t) bf_power_of_ten(digits);
	e = *bf_program_expr(b->program, x);
	BF_ASSERT(e.kind == BF_LANE_INT);
	if (e.op != BF_OP_CONST)
		return bf_emit_arithmetic(b, BF_OP_MULTIPLY, x, bf_emit_int(b, factor), INT64_MAX);
	return __builtin_mul_overflow(e.value.v.i, factor, &e.value.v.i) ? BF_EXPR_NONE : bf_emit(b, e);
}

int32_t
bf_emit_quotient(BfBuilder *b, BfMath way, int32_t x, int32_t y, int shift, int precision)
{
	BfExpr e = {BF_OP_QUOTIENT, BF_LANE_INT, 2, .low = way};

	e.args[0] = bf_emit_precision_check(b, bf_emit_scaled(b, x, shift > 0 ? shift : 0), precision);
	e.args[1] = bf_emit_scaled(b, y, shift < 0 ? -shift : 0);
	return bf_emit(b, e);
}

int32_t
bf_emit_as_float(BfBuilder *b, int32_t x, bool single)
{
	return bf_emit(b, (BfExpr){BF_OP_CONVERT, BF_LANE_FLOAT, 1, {x}, .single = single});
}

int32_t
bf_emit_floats(BfBuilder *b, BfOp op, int32_t x, int32_t y, bool single)
{
	return bf_emit(b, (BfExpr){op, BF_LANE_FLOAT, 2, {x, y}, .single = single});
}

/* The quotient of two exact doubles is the nearest one, as when the digits are read. */
int32_t
bf_emit_decimal_as_float(BfBuilder *b, int32_t x, int scale, bool single)
{
	if (single && scale > SINGLE_SCALE_MAX)
		return BF_EXPR_NONE;
	x = bf_emit_as_float(b, bf_emit_range_check(b, x, BF_EXACT_DOUBLE_MAX), false);
	return bf_emit_floats(b, BF_OP_DIVIDE, x, bf_emit_float(b, (double) bf_power_of_ten(scale)),
						  single);
}

int32_t
bf_emit_step(BfBuilder *b, int32_t x, const BfStep *steps, size_t n)
{
	const BfView bytes = {(const uint8_t *) steps, (uint32_t) (n * sizeof *steps)};

	return bf_emit(b, (BfExpr){BF_OP_STEP, BF_LANE_INT, 1, {x}, .value.v.view = bytes});
}

/* Below this, no product of a bound overflows. */
#define FLOAT_BOUND_MAX 1e100

bool
bf_step_start(const BfBuilder *b, int32_t constant, bool is_float, int64_t most, int64_t *out)
{
	BfCell bound;

	if (constant == BF_EXPR_NONE)
		return false;
	bound = bf_program_expr(b->program, constant)->value;
	*out = is_float ? bf_float_rank(bound.v.f) : bound.v.i;
	if (is_float)
		return bound.v.f > -FLOAT_BOUND_MAX && bound.v.f < FLOAT_BOUND_MAX;
	return bound.v.i > -most && bound.v.i < most;
}
