/*
 * pg/compute/operators.c: built-in operators and casts as operations on lanes; see internal.h.
 */
#include "pg/compute/internal.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "datatype/timestamp.h"
#include "utils/lsyscache.h"

#include "pg/server/version.h"

/* Up to here every integer is a double. */
#define EXACT_DOUBLE_MAX ((INT64CONST(1) << 53) - 1)

typedef struct Operator
{
	const char *name;
	BfOp op;
	bool swap;
	bool negate;
} Operator;

static const Operator operators[] = {
	{"+", BF_OP_ADD},
	{"-", BF_OP_SUBTRACT},
	{"*", BF_OP_MULTIPLY},
	{"/", BF_OP_DIVIDE},
	{"%", BF_OP_MODULO},
	{"=", BF_OP_EQUAL},
	{"<>", BF_OP_EQUAL, .negate = true},
	{"<", BF_OP_LESS},
	{">", BF_OP_LESS, .swap = true},
	{"<=", BF_OP_LESS, .swap = true, .negate = true},
	{">=", BF_OP_LESS, .negate = true},
};

/* 0: it is no integer type. */
static int64
greatest_of(Oid type)
{
	return type == INT2OID	 ? PG_INT16_MAX
		   : type == INT4OID ? PG_INT32_MAX
		   : type == INT8OID ? PG_INT64_MAX
							 : 0;
}

static bool
is_exact_number(BifangTerm t)
{
	return t.form.kind == BF_LANE_INT &&
		   (t.form.type == NUMERICOID || greatest_of(t.form.type) > 0);
}

/* A product shows as many digits as its factors together, a sum as many as the longer term. */
static BifangTerm
numeric_arithmetic(BifangCompiler *c, BfOp op, BifangTerm x, BifangTerm y)
{
	bool product = op == BF_OP_MULTIPLY;
	int scale = product ? x.form.scale + y.form.scale : Max(x.form.scale, y.form.scale);
	BifangTerm t = {.form = bifang_form_numeric(scale), .ragged = x.ragged || y.ragged};

	if (op > BF_OP_MULTIPLY || t.form.kind != BF_LANE_INT)
		return BIFANG_NO_TERM;
	t.expr =
		bifang_emit_arithmetic(c, op, product ? x.expr : bifang_term_scaled(c, x, scale),
							   product ? y.expr : bifang_term_scaled(c, y, scale), PG_INT64_MAX);
	if (t.ragged)
	{
		int32 a = bifang_term_digits(c, x);
		int32 b = bifang_term_digits(c, y);

		t.digits = product ? bifang_emit_arithmetic(c, BF_OP_ADD, a, b, PG_INT64_MAX)
						   : bifang_emit_if(c, BF_LANE_INT,
											bifang_emit_relation(c, BF_OP_LESS, a, b), b, a);
	}
	return t;
}

static BifangTerm
arithmetic(BifangCompiler *c, BfOp op, Oid type, BifangTerm x, BifangTerm y)
{
	BifangTerm t = {.form = bifang_form(type, -1)};

	if (x.form.kind == BF_LANE_FLOAT && y.form.kind == BF_LANE_FLOAT)
		t.expr = bifang_emit(
			c, (BfExpr){op, BF_LANE_FLOAT, 2, {x.expr, y.expr}, .single = type == FLOAT4OID});
	else if (!is_exact_number(x) || !is_exact_number(y))
		return BIFANG_NO_TERM;
	else if (type == NUMERICOID)
		return numeric_arithmetic(c, op, x, y);
	else
		t.expr = bifang_emit_arithmetic(c, op, x.expr, y.expr, greatest_of(type));
	return t;
}

static void
date_as_timestamp(BifangCompiler *c, BifangTerm *t, BifangTerm other)
{
	if (t->form.type != DATEOID || other.form.type != TIMESTAMPOID)
		return;
	t->expr = bifang_emit_arithmetic(c, BF_OP_MULTIPLY, t->expr, bifang_emit_int(c, USECS_PER_DAY),
									 PG_INT64_MAX);
	t->form = other.form;
}

static int32
comparison(BifangCompiler *c, BfOp op, Oid collation, BifangTerm x, BifangTerm y)
{
	int scale = Max(x.form.scale, y.form.scale);
	bool numbers = x.form.kind == BF_LANE_FLOAT || (is_exact_number(x) && is_exact_number(y));

	date_as_timestamp(c, &x, y);
	date_as_timestamp(c, &y, x);
	if (x.form.kind != y.form.kind || (x.form.type != y.form.type && !numbers) ||
		!(op == BF_OP_LESS ? bifang_form_orders : bifang_form_equates)(&x.form, collation))
		return BF_EXPR_NONE;
	return bifang_emit_relation(c, op, bifang_term_scaled(c, x, scale),
								bifang_term_scaled(c, y, scale));
}

BifangTerm
bifang_term_operator(BifangCompiler *c, Oid opno, Oid collation, BifangTerm x, BifangTerm y)
{
	const Operator *o = operators;
	const char *name;
	int32 truth;

	if (opno >= FirstGenbkiObjectId || x.expr == BF_EXPR_NONE || y.expr == BF_EXPR_NONE)
		return BIFANG_NO_TERM;
	name = get_opname(opno);
	while (strcmp(o->name, name) != 0)
		if (++o == operators + lengthof(operators))
			return BIFANG_NO_TERM;
	if (o->op <= BF_OP_MODULO)
		return arithmetic(c, o->op, get_op_rettype(opno), x, y);
	Assert(get_op_rettype(opno) == BOOLOID);
	truth = comparison(c, o->op, collation, o->swap ? y : x, o->swap ? x : y);
	return bifang_term_of_truth(c, o->negate ? bifang_emit_test(c, BF_OP_NOT, truth) : truth);
}

static int32
at_most(BifangCompiler *c, int32 x, int64 most)
{
	return bifang_emit_arithmetic(c, BF_OP_ADD, x, bifang_emit_int(c, 0), most);
}

/* The quotient of two exact doubles is the nearest one, as when the digits are read. */
static int32
numeric_as_double(BifangCompiler *c, BifangTerm x)
{
	BfExpr whole = {BF_OP_CONVERT, BF_LANE_FLOAT, 1, {at_most(c, x.expr, EXACT_DOUBLE_MAX)}};
	BfExpr unit = {BF_OP_CONST, BF_LANE_FLOAT, .value.v.f = (double) bf_power_of_ten(x.form.scale)};

	return bifang_emit(
		c, (BfExpr){BF_OP_DIVIDE, BF_LANE_FLOAT, 2, {bifang_emit(c, whole), bifang_emit(c, unit)}});
}

BifangTerm
bifang_term_cast(BifangCompiler *c, Oid to, BifangTerm x)
{
	BifangTerm t = {x.expr, to == NUMERICOID ? bifang_form_numeric(0) : bifang_form(to, -1)};
	Oid from = x.form.type;

	if ((from == FLOAT4OID && to == FLOAT8OID) || (from == BOOLOID && to == INT4OID))
		return t;
	if (!is_exact_number(x))
		return BIFANG_NO_TERM;
	if (from == NUMERICOID)
		t.expr = to == FLOAT8OID ? numeric_as_double(c, x) : BF_EXPR_NONE;
	else if (t.form.kind == BF_LANE_FLOAT)
		t.expr = bifang_emit(
			c, (BfExpr){BF_OP_CONVERT, BF_LANE_FLOAT, 1, {x.expr}, .single = to == FLOAT4OID});
	else if (!is_exact_number(t))
		return BIFANG_NO_TERM;
	else if (to != NUMERICOID && greatest_of(to) < greatest_of(from))
		t.expr = at_most(c, x.expr, greatest_of(to));
	return t;
}
