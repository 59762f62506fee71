/*
 * pg/expr/compute/terms.c: columns and booleans as terms; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"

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

static int32
first_input(BifangCompiler *c, AttrNumber attnum, int32 n_lanes)
{
	int32 input = 0;

	while (input < list_length(c->inputs) && list_nth_int(c->inputs, input) != attnum)
		input++;
	while (list_length(c->inputs) < input + n_lanes)
		c->inputs = lappend_int(c->inputs, attnum);
	return input;
}

/* A jsonb that stands as its text or as members is no value for other operations. */
BifangTerm
bifang_term_column(BifangCompiler *c, const Var *var)
{
	BifangField document;
	BifangForm form;

	if (var->varattno <= 0 || var->varlevelsup != 0 ||
		(var->vartype == JSONBOID && bifang_document_field(c, var, &document)))
		return BIFANG_NO_TERM;
	if (c->fields != NIL)
		return field_term(c, list_nth(c->fields, var->varattno - 1));
	form = bifang_form(var->vartype, var->vartypmod);
	return (BifangTerm){bf_emit_input(c->builder, form.kind, first_input(c, var->varattno, 1)),
						form};
}

/* The planner takes each jsonb for a text. */
bool
bifang_document_field(BifangCompiler *c, const Var *var, BifangField *out)
{
	const bool is_planning = c->node == NULL && c->may_call;

	if (var->varattno <= 0 || var->varlevelsup != 0)
		return false;
	if (c->fields != NIL)
	{
		*out = *(const BifangField *) list_nth(c->fields, var->varattno - 1);
		return out->form.type == JSONOID || out->form.as_text || out->form.members != NULL;
	}
	*out = bifang_field_of((const Node *) var);
	out->form.as_text = is_planning;
	if (var->varattno <= list_length(c->trees))
		out->form.members = list_nth(c->trees, var->varattno - 1);
	if (out->form.type != JSONOID && !is_planning && out->form.members == NULL)
		return false;
	out->lane = first_input(c, var->varattno, bifang_field_lanes(out));
	return true;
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
