/*
 * pg/join/keys.c: see keys.h.
 */
#include "pg/join/keys.h"

#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"

#include "pg/convert/in.h"
#include "pg/join/scale.h"

#define PRECISION_MAX 38

static Oid
key_type(const Expr *e, Oid collation)
{
	const BifangForm form = bifang_form(exprType((const Node *) e), -1);

	if (form.kind == BF_LANE_FLOAT || !bifang_form_equates(&form, collation))
		return InvalidOid;
	return form.type == INT2OID || form.type == INT4OID ? INT8OID : form.type;
}

static Expr *
with_scale(Expr *e, int scale)
{
	return (Expr *) makeRelabelType(e, NUMERICOID, bifang_typmod_of_scale(scale), InvalidOid,
									COERCE_IMPLICIT_CAST);
}

bool
bifang_join_key(const OpExpr *equality, bool outer_is_left, BifangJoinKey *out)
{
	Expr *outer = list_nth(equality->args, !outer_is_left);
	Expr *inner = list_nth(equality->args, outer_is_left);
	const Oid type = key_type(outer, equality->inputcollid);
	int scale;

	*out = (BifangJoinKey){outer, inner};
	if (getBaseType(exprType((Node *) outer)) != NUMERICOID)
		return OidIsValid(type) && type == key_type(inner, equality->inputcollid);
	scale = bifang_scale_of(outer);
	if (scale >= 0)
		*out = (BifangJoinKey){with_scale(outer, scale), with_scale(inner, scale), true,
							   bifang_scale_of(inner) != scale};
	return scale >= 0;
}

BfCell
bifang_key_cell(const BifangForm *form, NullableDatum d)
{
	bf_i128 unscaled;
	const char *why;
	BfCell cell;

	if (bifang_form_cell(form, d, &cell))
		return cell;
	Assert(form->type == NUMERICOID);
	if (!bifang_numeric_unscaled(d.value, PRECISION_MAX, form->scale, &unscaled, &why) ||
		unscaled != (int64) unscaled)
		unscaled = DatumGetUInt32(DirectFunctionCall1(hash_numeric, d.value));
	return (BfCell){.v.i = (int64) unscaled};
}
