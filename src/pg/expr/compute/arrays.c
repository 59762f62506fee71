/*
 * pg/expr/compute/arrays.c: subscripts, functions and operators of arrays as operations; see
 * internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

/* An element of the array must stand in a lane as a value of its type does. */
static BifangTerm
apply(BifangCompiler *c, BfArrayFunction f, BifangTerm array, int32 other, Oid type)
{
	const BifangForm form = bifang_form(type, -1);
	const BifangForm *arrays = f == BF_ARRAY_SPLIT ? &form : &array.form;
	BfArrayLayout layout;

	if (array.expr == BF_EXPR_NONE || !arrays->is_array)
		return BIFANG_NO_TERM;
	layout = bifang_array_layout(get_element_type(arrays->type));
	return (BifangTerm){bf_emit(c->builder, (BfExpr){BF_OP_ARRAY,
													 form.kind,
													 2,
													 {array.expr, other},
													 .low = f,
													 .high = bf_array_layout_pack(layout)}),
						form};
}

static BifangTerm
containment(BifangCompiler *c, BfArrayFunction f, Expr *outer, Expr *inner, Oid collation)
{
	const BifangTerm x = bifang_compile(c, outer);
	const BifangTerm y = bifang_compile(c, inner);

	return x.expr != BF_EXPR_NONE && x.form.type == y.form.type &&
				   bifang_form_equates(&x.form, collation)
			   ? apply(c, f, x, y.expr, BOOLOID)
			   : BIFANG_NO_TERM;
}

static BifangTerm
split(BifangCompiler *c, List *args, Oid collation)
{
	const char *separator = bifang_constant_text(lsecond(args));

	if (separator == NULL || *separator == '\0' || GetDatabaseEncoding() != PG_UTF8 ||
		!bifang_equals_bytewise(collation))
		return BIFANG_NO_TERM;
	return apply(c, BF_ARRAY_SPLIT, bifang_compile(c, linitial(args)),
				 bifang_compile(c, lsecond(args)).expr, TEXTARRAYOID);
}

BifangTerm
bifang_term_array_function(BifangCompiler *c, Oid funcid, List *args, Oid collation)
{
	BifangTerm x;

	switch (funcid)
	{
		case F_CARDINALITY:
			x = bifang_compile(c, linitial(args));
			return apply(c, BF_ARRAY_CARDINALITY, x, x.expr, INT4OID);
		case F_ARRAY_LENGTH:
			x = bifang_compile(c, linitial(args));
			return apply(c, BF_ARRAY_LENGTH, x, bifang_compile(c, lsecond(args)).expr, INT4OID);
		case F_ARRAYCONTAINS:
			return containment(c, BF_ARRAY_CONTAINS, linitial(args), lsecond(args), collation);
		case F_ARRAYCONTAINED:
			return containment(c, BF_ARRAY_CONTAINS, lsecond(args), linitial(args), collation);
		case F_ARRAYOVERLAP:
			return containment(c, BF_ARRAY_OVERLAPS, linitial(args), lsecond(args), collation);
		case F_STRING_TO_ARRAY_TEXT_TEXT: return split(c, args, collation);
		default: return BIFANG_NO_TERM;
	}
}

BifangTerm
bifang_term_array_element(BifangCompiler *c, const SubscriptingRef *e)
{
	BifangTerm array;

	if (e->reflowerindexpr != NIL || list_length(e->refupperindexpr) != 1 ||
		e->refassgnexpr != NULL || !type_is_array(e->refcontainertype))
		return BIFANG_NO_TERM;
	array = bifang_compile(c, e->refexpr);
	return apply(c, BF_ARRAY_ELEMENT, array, bifang_compile(c, linitial(e->refupperindexpr)).expr,
				 e->refrestype);
}

static bool
is_text(Oid type)
{
	return type == TEXTOID || type == VARCHAROID;
}

int32
bifang_term_in_array(BifangCompiler *c, const ScalarArrayOpExpr *e)
{
	const BifangTerm x = bifang_compile(c, linitial(e->args));
	const BifangTerm array = bifang_compile(c, lsecond(e->args));
	BifangForm element;

	if (x.expr == BF_EXPR_NONE || array.expr == BF_EXPR_NONE || !array.form.is_array)
		return BF_EXPR_NONE;
	element = bifang_form(get_element_type(array.form.type), -1);
	element.type = is_text(element.type) && is_text(x.form.type) ? x.form.type : element.type;
	if (x.form.type == NUMERICOID || !bifang_tests_membership(e, &x.form, &element))
		return BF_EXPR_NONE;
	return bf_emit_not_if(c->builder,
						  bifang_term_truth(c, apply(c, BF_ARRAY_HAS, array, x.expr, BOOLOID)),
						  !e->useOr);
}
