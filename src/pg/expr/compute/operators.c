/*
 * pg/expr/compute/operators.c: built-in operators as operations on lanes; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "parser/parse_coerce.h"
#include "utils/array.h"
#include "utils/lsyscache.h"

#include "engine/compute/expr.h"
#include "pg/convert/in.h"

BifangTerm
bifang_term_arithmetic(BifangCompiler *c, BfOp op, Oid type, BifangTerm x, BifangTerm y)
{
	BifangTerm t = {.form = bifang_form(type, -1)};

	if (x.form.kind == BF_LANE_FLOAT && y.form.kind == BF_LANE_FLOAT)
		t.expr = bf_emit_floats(c->builder, op, x.expr, y.expr, type == FLOAT4OID);
	else if (x.form.type == NUMERICOID && y.form.type == NUMERICOID)
		return bifang_numeric_term(
			bf_emit_decimal_arithmetic(c->builder, op, bifang_scaled(x), bifang_scaled(y)));
	else if (!bifang_term_is_exact(x) || !bifang_term_is_exact(y))
		return BIFANG_NO_TERM;
	else
		t.expr = bf_emit_arithmetic(c->builder, op, x.expr, y.expr, bifang_greatest_of(type));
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
		return bf_emit_relation(c->builder, op,
								bifang_term_numeric(c, BF_NUMERIC_COMPARE, x, y).expr,
								bf_emit_int(c->builder, 0));
	if (x.form.type == INTERVALOID && y.form.type == INTERVALOID)
		return bf_emit_relation(c->builder, op, bf_emit_interval_span(c->builder, x.expr),
								bf_emit_interval_span(c->builder, y.expr));
	if (op == BF_OP_LESS && x.form.type == INETOID && y.form.type == INETOID)
		return bf_emit_relation(c->builder, op,
								bifang_emit_network(c, BF_NETWORK_COMPARE, x.expr, y.expr),
								bf_emit_int(c->builder, 0));
	if (op == BF_OP_LESS && x.form.type == y.form.type && type_is_enum(x.form.type))
		return bf_emit_relation(c->builder, op, bifang_enum_rank(c, x), bifang_enum_rank(c, y));
	widen_time(c, &x, y);
	widen_time(c, &y, x);
	if (x.form.kind != y.form.kind || (x.form.type != y.form.type && !numbers) ||
		!(op == BF_OP_LESS ? bifang_form_orders : bifang_form_equates)(&x.form, collation))
		return BF_EXPR_NONE;
	return bf_emit_relation(c->builder, op,
							bf_emit_scaled(c->builder, x.expr, scale - x.form.scale),
							bf_emit_scaled(c->builder, y.expr, scale - y.form.scale));
}

typedef struct Symbol
{
	const char *name;
	BfOp op;
	bool swap;	 /* the operands change places */
	bool negate; /* the result is negated */
} Symbol;

static const Symbol symbols[] = {
	{.name = "+", .op = BF_OP_ADD},
	{.name = "-", .op = BF_OP_SUBTRACT},
	{.name = "*", .op = BF_OP_MULTIPLY},
	{.name = "/", .op = BF_OP_DIVIDE},
	{.name = "%", .op = BF_OP_MODULO},
	{.name = "=", .op = BF_OP_EQUAL},
	{.name = "<>", .op = BF_OP_EQUAL, .negate = true},
	{.name = "<", .op = BF_OP_LESS},
	{.name = ">", .op = BF_OP_LESS, .swap = true},
	{.name = "<=", .op = BF_OP_LESS, .swap = true, .negate = true},
	{.name = ">=", .op = BF_OP_LESS, .negate = true},
};

/* NULL: no operation stands for the operator. */
static const Symbol *
find_symbol(const char *name)
{
	for (size_t i = 0; i < sizeof symbols / sizeof *symbols; i++)
		if (strcmp(symbols[i].name, name) == 0)
			return &symbols[i];
	return NULL;
}

/* Arithmetic is known only with a number as the result. */
static const Symbol *
find_operator(Oid opno)
{
	const Symbol *o = opno < FirstGenbkiObjectId ? find_symbol(get_opname(opno)) : NULL;

	if (o == NULL || o->op > BF_OP_MODULO)
		return o;
	return TypeCategory(get_op_rettype(opno)) == TYPCATEGORY_NUMERIC ? o : NULL;
}

bool
bifang_operator_is_known(Oid opno)
{
	return find_operator(opno) != NULL;
}

BifangTerm
bifang_term_operator(BifangCompiler *c, Oid opno, Oid collation, BifangTerm x, BifangTerm y)
{
	const Symbol *o = find_operator(opno);
	int32 truth;

	if (o == NULL || x.expr == BF_EXPR_NONE || y.expr == BF_EXPR_NONE)
		return BIFANG_NO_TERM;
	if (o->op <= BF_OP_MODULO)
		return bifang_term_arithmetic(c, o->op, get_op_rettype(opno), x, y);
	Assert(get_op_rettype(opno) == BOOLOID);
	truth = bifang_term_comparison(c, o->op, collation, o->swap ? y : x, o->swap ? x : y);
	return bifang_term_of_truth(c, o->negate ? bf_emit_test(c->builder, BF_OP_NOT, truth) : truth);
}

/* ---- sets ---- */

/* An element at the scale of `form`. false: the lane cannot hold it. */
static bool
member_of(const BifangForm *form, const BifangForm *own, NullableDatum element, BfCell *out)
{
	bf_i128 unscaled;
	const char *why;

	if (element.isnull || own->type != NUMERICOID)
		return bifang_form_cell(own, element, out);
	if (!bifang_numeric_unscaled(element.value, BF_LANE_DIGITS_MAX, form->scale, &unscaled, &why))
		return false;
	*out = (BfCell){.v.i = (int64) unscaled};
	return true;
}

bool
bifang_tests_membership(const ScalarArrayOpExpr *e, const BifangForm *form,
						const BifangForm *element)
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
	BfCell *members;
	NullableDatum d;
	int32 n = 0;

	if (x.expr == BF_EXPR_NONE || !bifang_tests_membership(e, &x.form, &own))
		return BF_EXPR_NONE;
	members = palloc_extended(ArrayGetNItems(ARR_NDIM(array), ARR_DIMS(array)) * sizeof *members,
							  MCXT_ALLOC_HUGE);
	while (array_iterate(iterator, &d.value, &d.isnull))
		if (!member_of(&x.form, &own, d, &members[n++]))
			return BF_EXPR_NONE;
	return bf_emit_not_if(c->builder, bf_emit_in(c->builder, x.expr, members, n), !e->useOr);
}
