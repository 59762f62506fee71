/*
 * pg/expr/compute/numerics.c: numerics of any scale as operations; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_collation_d.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/server/error.h"

/* sqrt() gets so many digits for each character of its argument. */
#define ROOT_DIGITS_FACTOR 4

BifangTerm
bifang_term_general(BifangCompiler *c, BifangTerm t)
{
	return bifang_numeric_term(bf_emit_as_numeric(c->builder, bifang_scaled(t)));
}

BifangTerm
bifang_term_numeric(BifangCompiler *c, BfNumericFunction f, BifangTerm x, BifangTerm y)
{
	return bifang_numeric_term(bf_emit_numeric(c->builder, f, bifang_scaled(x), bifang_scaled(y)));
}

BifangTerm
bifang_term_parsed(BifangCompiler *c, const CoerceViaIO *e)
{
	const Oid from = exprType((Node *) e->arg);
	const int64 most = bifang_greatest_of(e->resulttype);
	BfExpr integer = {BF_OP_NUMERIC, BF_LANE_INT, 1, .low = BF_NUMERIC_PARSE};
	BifangTerm t;

	if ((e->resulttype != NUMERICOID && e->resulttype != FLOAT8OID && most == 0) ||
		(from != TEXTOID && from != VARCHAROID))
		return BIFANG_NO_TERM;
	t = bifang_compile(c, e->arg);
	integer.args[0] = t.expr;
	if (most > 0)
		return (BifangTerm){bf_emit_arithmetic(c->builder, BF_OP_ADD, bf_emit(c->builder, integer),
											   bf_emit_int(c->builder, 0), most),
							bifang_form(e->resulttype, -1)};
	t = bifang_term_numeric(c, BF_NUMERIC_PARSE, t, t);
	return e->resulttype == NUMERICOID
			   ? t
			   : (BifangTerm){bifang_term_numeric(c, BF_NUMERIC_TO_FLOAT, t, t).expr,
							  bifang_form(FLOAT8OID, -1)};
}

int32
bifang_compile_surrogate(BifangCompiler *c, const Var *column, BifangSurrogate how)
{
	static const BfJsonCall key_of_jsonb = {BF_JSON_KEY};
	BifangTerm t = bifang_term_column(c, column);
	BfExpr e = {BF_OP_NUMERIC, BF_LANE_BYTES, 1, .low = BF_NUMERIC_KEY};

	if (type_is_enum(t.form.type))
		return bifang_enum_rank(c, t);
	if (t.form.type == JSONBOID)
		e = (BfExpr){BF_OP_JSON, BF_LANE_BYTES, 1, {t.expr}, .json = &key_of_jsonb};
	else if (t.form.type == INTERVALOID)
		e = (BfExpr){BF_OP_INTERVAL, BF_LANE_BYTES, 1, {t.expr}, .low = BF_INTERVAL_KEY};
	else if (t.form.kind == BF_LANE_FLOAT)
		e = (BfExpr){BF_OP_MATH, BF_LANE_FLOAT, 2, {t.expr, t.expr}, .low = BF_MATH_CANONICAL};
	else if (how == BIFANG_SURROGATE_HASH)
		e = (BfExpr){BF_OP_NUMERIC, BF_LANE_INT, 1, .low = BF_NUMERIC_HASH};
	t.ragged = false;
	if (e.op == BF_OP_NUMERIC)
		e.args[0] = bifang_term_general(c, t).expr;
	t.expr = bf_emit(c->builder, e);
	BIFANG_CHECK(c->builder->status, &c->builder->err);
	return t.expr;
}

/* Roots --------------------------------------------------------------------------------------- */

static Expr *
call_of(Oid function, Oid type, List *args)
{
	return (Expr *) makeFuncExpr(function, type, args, InvalidOid, InvalidOid,
								 COERCE_EXPLICIT_CALL);
}

static Expr *
integer(int32 value)
{
	return (Expr *) makeConst(INT4OID, -1, InvalidOid, sizeof value, Int32GetDatum(value), false,
							  true);
}

/* sqrt() has a scale of its own, so it gets so many digits that its rounding cannot reach the
 * second one. NaN has no scale. */
Expr *
bifang_root_of(Expr *numeric)
{
	CoerceViaIO *text = makeNode(CoerceViaIO);
	CoalesceExpr *scale = makeNode(CoalesceExpr);
	Expr *digits;
	Expr *root;

	scale->coalescetype = INT4OID;
	scale->args = list_make2(call_of(F_SCALE, INT4OID, list_make1(numeric)), integer(0));
	text->arg = numeric;
	text->resulttype = TEXTOID;
	text->resultcollid = C_COLLATION_OID;
	text->coerceformat = COERCE_EXPLICIT_CAST;
	digits = call_of(F_OCTET_LENGTH_TEXT, INT4OID, list_make1(text));
	digits = call_of(F_INT4MUL, INT4OID, list_make2(digits, integer(ROOT_DIGITS_FACTOR)));
	root = call_of(F_ROUND_NUMERIC_INT4, NUMERICOID, list_make2(numeric, digits));
	root = call_of(F_SQRT_NUMERIC, NUMERICOID, list_make1(root));
	return call_of(F_ROUND_NUMERIC_INT4, NUMERICOID, list_make2(root, scale));
}

BifangTerm
bifang_term_root(BifangCompiler *c, Expr *e)
{
	static const Oid nesting[] = {F_ROUND_NUMERIC_INT4, F_SQRT_NUMERIC, F_ROUND_NUMERIC_INT4};
	Expr *numeric = e;
	BifangTerm t;

	for (size_t i = 0; i < lengthof(nesting); i++)
	{
		if (bifang_function_of(numeric) != nesting[i])
			return BIFANG_NO_TERM;
		numeric = linitial(bifang_arguments_of(numeric));
	}
	if (!equal(e, bifang_root_of(numeric)))
		return BIFANG_NO_TERM;
	t = bifang_compile(c, numeric);
	return bifang_term_numeric(c, BF_NUMERIC_ROOT, t, t);
}
