/*
 * pg/expr/compute/terms.c: single operations of a program; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "common/int.h"
#include "utils/lsyscache.h"

#include "pg/server/error.h"

const Const *
bifang_constant(const Expr *e)
{
	return IsA(e, Const) && !((const Const *) e)->constisnull ? (const Const *) e : NULL;
}

Oid
bifang_function_of(const Expr *e)
{
	const OpExpr *op = (const OpExpr *) e;

	if (IsA(e, OpExpr))
		return OidIsValid(op->opfuncid) ? op->opfuncid : get_opcode(op->opno);
	return IsA(e, FuncExpr) ? ((const FuncExpr *) e)->funcid : InvalidOid;
}

List *
bifang_arguments_of(const Expr *e)
{
	if (IsA(e, OpExpr))
		return ((const OpExpr *) e)->args;
	return IsA(e, FuncExpr) ? ((const FuncExpr *) e)->args : NIL;
}

int64
bifang_greatest_of(Oid type)
{
	return type == INT2OID	 ? PG_INT16_MAX
		   : type == INT4OID ? PG_INT32_MAX
		   : type == INT8OID ? PG_INT64_MAX
							 : 0;
}

bool
bifang_term_is_exact(BifangTerm t)
{
	return t.form.kind == BF_LANE_INT &&
		   (t.form.type == NUMERICOID || bifang_greatest_of(t.form.type) > 0);
}

int32
bifang_emit(BifangCompiler *c, BfExpr e)
{
	int32 number;
	BfError err;

	bf_error_clear(&err);
	BIFANG_CHECK(bf_program_add(c->program, &e, &number, &err), &err);
	return number;
}

int32
bifang_emit_int(BifangCompiler *c, int64 value)
{
	return bifang_emit(c, (BfExpr){BF_OP_CONST, BF_LANE_INT, .value.v.i = value});
}

int32
bifang_emit_float(BifangCompiler *c, double value)
{
	return bifang_emit(c, (BfExpr){BF_OP_CONST, BF_LANE_FLOAT, .value.v.f = value});
}

int32
bifang_emit_bytes(BifangCompiler *c, BfView bytes)
{
	return bifang_emit(c, (BfExpr){BF_OP_CONST, BF_LANE_BYTES, .value.v.view = bytes});
}

int32
bifang_emit_like(BifangCompiler *c, int32 text, BfView pattern)
{
	return bifang_emit(c, (BfExpr){BF_OP_LIKE, BF_LANE_TRUTH, 1, {text}, .value.v.view = pattern});
}

void
bifang_append_step(StringInfo steps, int64 start, int64 value)
{
	const BfStep step = {start, value};

	appendBinaryStringInfo(steps, (const char *) &step, sizeof step);
}

int32
bifang_emit_step(BifangCompiler *c, int32 x, const StringInfoData *steps)
{
	const BfView bytes = {(const uint8 *) steps->data, (uint32) steps->len};

	return bifang_emit(c, (BfExpr){BF_OP_STEP, BF_LANE_INT, 1, {x}, .value.v.view = bytes});
}

int32
bifang_emit_math(BifangCompiler *c, BfMath f, BfLaneKind kind, int32 x, int32 y)
{
	return bifang_emit(c, (BfExpr){BF_OP_MATH, kind, 2, {x, y}, .low = f});
}

int32
bifang_emit_within(BifangCompiler *c, BfOp op, int32 x, int32 y, int64 low, int64 high)
{
	Assert(op >= BF_OP_ADD && op <= BF_OP_MODULO);
	return bifang_emit(c, (BfExpr){op, BF_LANE_INT, 2, {x, y}, .low = low, .high = high});
}

int32
bifang_emit_arithmetic(BifangCompiler *c, BfOp op, int32 x, int32 y, int64 most)
{
	return bifang_emit_within(c, op, x, y, -most - 1, most);
}

int32
bifang_emit_test(BifangCompiler *c, BfOp op, int32 x)
{
	if (op == BF_OP_NOT && x != BF_EXPR_NONE && bf_program_expr(c->program, x)->op == BF_OP_NOT)
		return bf_program_expr(c->program, x)->args[0];
	return bifang_emit(c, (BfExpr){op, BF_LANE_TRUTH, 1, {x}});
}

int32
bifang_emit_relation(BifangCompiler *c, BfOp op, int32 x, int32 y)
{
	Assert(op == BF_OP_EQUAL || op == BF_OP_LESS || op == BF_OP_AND);
	return bifang_emit(c, (BfExpr){op, BF_LANE_TRUTH, 2, {x, y}});
}

int32
bifang_emit_if(BifangCompiler *c, BfLaneKind kind, int32 condition, int32 x, int32 y)
{
	return bifang_emit(c, (BfExpr){BF_OP_IF, kind, 3, {condition, x, y}});
}

int32
bifang_emit_input(BifangCompiler *c, BfLaneKind kind, int32 lane)
{
	return bifang_emit(c, (BfExpr){BF_OP_INPUT, kind, .value.v.i = lane});
}

static BifangTerm
field_term(BifangCompiler *c, const BifangField *f)
{
	BifangTerm t = {bifang_emit_input(c, f->form.kind, f->lane), f->form, f->ragged};

	if (bifang_form_is_scaled(&f->form))
		t.expr = bifang_emit(c, (BfExpr){BF_OP_FITTING, BF_LANE_INT, 1, {t.expr}});
	if (f->ragged)
		t.digits = bifang_emit_input(c, BF_LANE_INT, f->lane + 2);
	return t;
}

BifangTerm
bifang_term_column(BifangCompiler *c, const Var *var)
{
	BifangForm form;
	int input = 0;

	if (var->varattno <= 0 || var->varlevelsup != 0)
		return BIFANG_NO_TERM;
	if (c->fields != NIL)
		return field_term(c, list_nth(c->fields, var->varattno - 1));
	form = bifang_form(var->vartype, var->vartypmod);
	c->inputs = list_append_unique_int(c->inputs, var->varattno);
	while (list_nth_int(c->inputs, input) != var->varattno)
		input++;
	return (BifangTerm){bifang_emit_input(c, form.kind, input), form};
}

/* Booleans are INTs like their Datums. The conversion is never run for one that is only tested. */
BifangTerm
bifang_term_of_truth(BifangCompiler *c, int32 truth)
{
	return (BifangTerm){bifang_emit(c, (BfExpr){BF_OP_CONVERT, BF_LANE_INT, 1, {truth}}),
						{BF_LANE_INT, BOOLOID, 1, 0}};
}

int32
bifang_term_truth(BifangCompiler *c, BifangTerm t)
{
	if (t.expr == BF_EXPR_NONE)
		return BF_EXPR_NONE;
	Assert(t.form.type == BOOLOID);
	if (bf_program_expr(c->program, t.expr)->op == BF_OP_CONVERT)
		return bf_program_expr(c->program, t.expr)->args[0];
	return bifang_emit_relation(c, BF_OP_LESS, bifang_emit_int(c, 0), t.expr);
}

int32
bifang_term_digits(BifangCompiler *c, BifangTerm t)
{
	return t.ragged ? t.digits : bifang_emit_int(c, t.form.scale);
}

int32
bifang_term_scaled(BifangCompiler *c, BifangTerm t, int scale)
{
	int64 factor = (int64) bf_power_of_ten(scale - t.form.scale);
	BfExpr e;

	if (factor == 1 || t.expr == BF_EXPR_NONE)
		return t.expr;
	Assert(t.form.kind == BF_LANE_INT);
	e = *bf_program_expr(c->program, t.expr);
	if (e.op != BF_OP_CONST)
		return bifang_emit_arithmetic(c, BF_OP_MULTIPLY, t.expr, bifang_emit_int(c, factor),
									  PG_INT64_MAX);
	return pg_mul_s64_overflow(e.value.v.i, factor, &e.value.v.i) ? BF_EXPR_NONE
																  : bifang_emit(c, e);
}
