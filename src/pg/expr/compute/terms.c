/*
 * pg/expr/compute/terms.c: constants, columns and booleans as terms; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

const Const *
bifang_constant(const Expr *e)
{
	return IsA(e, Const) && !((const Const *) e)->constisnull ? (const Const *) e : NULL;
}

const char *
bifang_constant_text(const Expr *e)
{
	const Const *k = bifang_constant(e);

	return k == NULL ? NULL : TextDatumGetCString(k->constvalue);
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

static BifangTerm
field_term(BifangCompiler *c, const BifangField *f)
{
	if (!bifang_form_is_scaled(&f->form))
		return (BifangTerm){bf_emit_input(c->builder, f->form.kind, f->lane), f->form};
	return bifang_numeric_term(
		bf_emit_decimal_input(c->builder, f->lane, f->form.scale, f->ragged));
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
	return (BifangTerm){bf_emit_input(c->builder, form.kind, input), form};
}

/* Booleans are INTs like their Datums. The conversion is never run for one that is only tested. */
BifangTerm
bifang_term_of_truth(BifangCompiler *c, int32 truth)
{
	return (BifangTerm){bf_emit(c->builder, (BfExpr){BF_OP_CONVERT, BF_LANE_INT, 1, {truth}}),
						{BF_LANE_INT, BOOLOID, 1, 0}};
}

int32
bifang_term_truth(BifangCompiler *c, BifangTerm t)
{
	Assert(t.expr == BF_EXPR_NONE || t.form.type == BOOLOID);
	return bf_emit_truth(c->builder, t.expr);
}
