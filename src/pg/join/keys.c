/*
 * pg/join/keys.c: see keys.h.
 */
#include "pg/join/keys.h"

#include "access/transam.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"

#include "pg/convert/in.h"
#include "pg/join/scale.h"

#define PRECISION_MAX 38

/* Are values of the two equal exactly when their cells are? */
static bool
cells_equate(const Expr *a, const Expr *b, Oid collation)
{
	const BifangForm x = bifang_form_of((const Node *) a);
	const BifangForm y = bifang_form_of((const Node *) b);
	const bool integers = (x.type == INT2OID || x.type == INT4OID || x.type == INT8OID) &&
						  (y.type == INT2OID || y.type == INT4OID || y.type == INT8OID);

	if (x.type != y.type || x.type == NUMERICOID)
		return integers;
	return bifang_equal_by_bits(&x, (const Node *) a, collation) &&
		   (x.type != BPCHAROID || exprTypmod((const Node *) a) == exprTypmod((const Node *) b));
}

static Expr *
hash_of(Oid function, Expr *e, Oid collation)
{
	return (Expr *) makeFuncExpr(function, INT4OID, list_make1(e), InvalidOid, collation,
								 COERCE_EXPLICIT_CALL);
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
	const bool built_in = equality->opno < FirstGenbkiObjectId;
	const int scale = built_in && getBaseType(exprType((Node *) outer)) == NUMERICOID
						  ? bifang_scale_of(outer)
						  : -1;
	Oid hashes[2];

	if (built_in && cells_equate(outer, inner, equality->inputcollid))
		*out = (BifangJoinKey){outer, inner};
	else if (scale >= 0)
		*out = (BifangJoinKey){with_scale(outer, scale), with_scale(inner, scale), .rechecks = true,
							   .needs_rows = bifang_scale_of(inner) != scale};
	else if (op_strict(equality->opno) &&
			 get_op_hash_functions(equality->opno, &hashes[0], &hashes[1]))
		*out = (BifangJoinKey){hash_of(hashes[!outer_is_left], outer, equality->inputcollid),
							   hash_of(hashes[outer_is_left], inner, equality->inputcollid),
							   .rechecks = true, .calls = true};
	else
		return false;
	return true;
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
