/*
 * pg/expr/nodes.c: see nodes.h.
 */
#include "pg/expr/nodes.h"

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
