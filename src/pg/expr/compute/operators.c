/*
 * pg/expr/compute/operators.c: built-in operators as operations on lanes; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "lib/stringinfo.h"
#include "parser/parse_coerce.h"
#include "utils/array.h"
#include "utils/lsyscache.h"

#include "pg/convert/in.h"
#include "pg/server/version.h"

/* Of a numeric that a lane can hold. */
#define DIGITS_MAX 18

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

/* A product shows as many digits as its factors together, a sum or a rest as many as the longer
 * term. */
static BifangTerm
numeric_arithmetic(BifangCompiler *c, BfOp op, BifangTerm x, BifangTerm y)
{
	bool product = op == BF_OP_MULTIPLY;
	int scale = product ? x.form.scale + y.form.scale : Max(x.form.scale, y.form.scale);
	BifangTerm t = {.form = bifang_form_numeric(scale), .ragged = x.ragged || y.ragged};

	if (op == BF_OP_DIVIDE || t.form.kind != BF_LANE_INT || !bifang_term_is_exact(x) ||
		!bifang_term_is_exact(y))
		return op == BF_OP_MODULO ? BIFANG_NO_TERM
								  : bifang_term_numeric(c, BF_NUMERIC_ADD + (op - BF_OP_ADD), x, y);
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

BifangTerm
bifang_term_arithmetic(BifangCompiler *c, BfOp op, Oid type, BifangTerm x, BifangTerm y)
{
	BifangTerm t = {.form = bifang_form(type, -1)};

	if (x.form.kind == BF_LANE_FLOAT && y.form.kind == BF_LANE_FLOAT)
		t.expr = bifang_emit(
			c, (BfExpr){op, BF_LANE_FLOAT, 2, {x.expr, y.expr}, .single = type == FLOAT4OID});
	else if (x.form.type == NUMERICOID && y.form.type == NUMERICOID)
		return numeric_arithmetic(c, op, x, y);
	else if (!bifang_term_is_exact(x) || !bifang_term_is_exact(y))
		return BIFANG_NO_TERM;
	else
		t.expr = bifang_emit_arithmetic(c, op, x.expr, y.expr, bifang_greatest_of(type));
	return t;
}

/* Dates and timestamps are compared as the more precise type. */
static void
widen_time(BifangCompiler *c, BifangTerm *t, BifangTerm other)
{
	const Oid from = t->form.type;
	const Oid to = other.form.type;

	if ((from == DATEOID && (to == TIMESTAMPOID || to == TIMESTAMPTZOID)) ||
		(from == TIMESTAMPOID && to == TIMESTAMPTZOID))
		*t = (BifangTerm){bifang_term_as_time(c, *t, to), other.form};
}

int32
bifang_term_comparison(BifangCompiler *c, BfOp op, Oid collation, BifangTerm x, BifangTerm y)
{
	int scale = Max(x.form.scale, y.form.scale);
	bool numbers =
		x.form.kind == BF_LANE_FLOAT || (bifang_term_is_exact(x) && bifang_term_is_exact(y));

	if (x.form.type == NUMERICOID && y.form.type == NUMERICOID && !numbers)
		return bifang_emit_relation(c, op, bifang_term_numeric(c, BF_NUMERIC_COMPARE, x, y).expr,
									bifang_emit_int(c, 0));
	widen_time(c, &x, y);
	widen_time(c, &y, x);
	if (x.form.kind != y.form.kind || (x.form.type != y.form.type && !numbers) ||
		!(op == BF_OP_LESS ? bifang_form_orders : bifang_form_equates)(&x.form, collation))
		return BF_EXPR_NONE;
	return bifang_emit_relation(c, op, bifang_term_scaled(c, x, scale),
								bifang_term_scaled(c, y, scale));
}

/* Arithmetic is known only with a number as the result. */
static const Operator *
find_operator(Oid opno)
{
	const char *name = opno < FirstGenbkiObjectId ? get_opname(opno) : "";

	for (const Operator *o = operators; o < operators + lengthof(operators); o++)
		if (strcmp(o->name, name) == 0)
			return o->op > BF_OP_MODULO || TypeCategory(get_op_rettype(opno)) == TYPCATEGORY_NUMERIC
					   ? o
					   : NULL;
	return NULL;
}

bool
bifang_operator_is_known(Oid opno)
{
	return find_operator(opno) != NULL;
}

BifangTerm
bifang_term_operator(BifangCompiler *c, Oid opno, Oid collation, BifangTerm x, BifangTerm y)
{
	const Operator *o = find_operator(opno);
	int32 truth;

	if (o == NULL || x.expr == BF_EXPR_NONE || y.expr == BF_EXPR_NONE)
		return BIFANG_NO_TERM;
	if (o->op <= BF_OP_MODULO)
		return bifang_term_arithmetic(c, o->op, get_op_rettype(opno), x, y);
	Assert(get_op_rettype(opno) == BOOLOID);
	truth = bifang_term_comparison(c, o->op, collation, o->swap ? y : x, o->swap ? x : y);
	return bifang_term_of_truth(c, o->negate ? bifang_emit_test(c, BF_OP_NOT, truth) : truth);
}

/* ---- sets ---- */

/* An element at the scale of `form`. false: the lane cannot hold it. */
static bool
append_member(StringInfo list, const BifangForm *form, const BifangForm *own, Datum element)
{
	bf_i128 unscaled;
	const char *why;
	uint8 length[4];
	BfCell cell;

	if (own->type == NUMERICOID)
	{
		if (!bifang_numeric_unscaled(element, DIGITS_MAX, form->scale, &unscaled, &why))
			return false;
		cell.v.i = (int64) unscaled;
	}
	else if (!bifang_form_cell(own, (NullableDatum){element, false}, &cell))
		return false;
	if (form->kind == BF_LANE_INT)
	{
		appendBinaryStringInfo(list, (const char *) &cell.v.i, sizeof cell.v.i);
		return true;
	}
	bf_store32le(length, cell.v.view.len);
	appendBinaryStringInfo(list, (const char *) length, sizeof length);
	appendBinaryStringInfo(list, (const char *) cell.v.view.ptr, (int) cell.v.view.len);
	return true;
}

static bool
tests_membership(const ScalarArrayOpExpr *e, const BifangForm *form, const BifangForm *element)
{
	const bool integers =
		bifang_greatest_of(form->type) > 0 && bifang_greatest_of(element->type) > 0;

	return e->opno < FirstGenbkiObjectId &&
		   strcmp(get_opname(e->opno), e->useOr ? "=" : "<>") == 0 && form->kind != BF_LANE_FLOAT &&
		   (form->type == element->type || integers) && bifang_form_equates(form, e->inputcollid);
}

int32
bifang_term_in_set(BifangCompiler *c, const ScalarArrayOpExpr *e, BifangTerm x, Datum elements)
{
	ArrayType *array = DatumGetArrayTypeP(elements);
	const BifangForm own = bifang_form(ARR_ELEMTYPE(array), -1);
	ArrayIterator iterator = array_create_iterator(array, 0, NULL);
	BfExpr in = {BF_OP_IN, BF_LANE_TRUTH, 1, {x.expr}};
	StringInfoData list;
	NullableDatum d;
	int32 absent;

	if (x.expr == BF_EXPR_NONE || !tests_membership(e, &x.form, &own))
		return BF_EXPR_NONE;
	initStringInfo(&list);
	while (array_iterate(iterator, &d.value, &d.isnull))
		if (!d.isnull && !append_member(&list, &x.form, &own, d.value))
			return BF_EXPR_NONE;
	if (list.len == 0)
		return BF_EXPR_NONE;
	in.value.v.view = (BfView){(const uint8 *) list.data, (uint32) list.len};
	absent = bifang_emit_test(c, BF_OP_NOT, bifang_emit(c, in));
	if (array_contains_nulls(array))
	{
		const int32 null =
			bifang_emit(c, (BfExpr){BF_OP_CONST, BF_LANE_INT, .value.is_null = true});

		absent = bifang_emit_relation(c, BF_OP_AND, absent,
									  bifang_emit_relation(c, BF_OP_EQUAL, null, null));
	}
	return e->useOr ? bifang_emit_test(c, BF_OP_NOT, absent) : absent;
}
