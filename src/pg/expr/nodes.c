/*
 * pg/expr/nodes.c: see nodes.h.
 */
#include "pg/expr/nodes.h"

#include "catalog/namespace.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/server/lists.h"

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

Expr *
bifang_number(Oid type, int64 value)
{
	Expr *e = (Expr *) makeConst(INT8OID, -1, InvalidOid, sizeof value, Int64GetDatum(value), false,
								 true);

	return type == INT8OID ? e : evaluate_expr(bifang_cast(e, type), type, -1, InvalidOid);
}

Expr *
bifang_null_like(const Expr *e)
{
	return (Expr *) makeNullConst(bifang_type_of(e), exprTypmod((const Node *) e),
								  exprCollation((const Node *) e));
}

Expr *
bifang_function_call(Oid function, List *args)
{
	return (Expr *) makeFuncExpr(function, get_func_rettype(function), args, InvalidOid,
								 exprCollation(linitial(args)), COERCE_EXPLICIT_CALL);
}

Expr *
bifang_operation(const char *name, Expr *x, Expr *y)
{
	const Oid type = getBaseType(bifang_type_of(x));
	const Oid opno = OpernameGetOprid(
		list_make2(makeString("pg_catalog"), makeString(pstrdup(name))), type, type);
	Expr *e = make_opclause(opno, get_op_rettype(opno), false, x, y, InvalidOid, InvalidOid);

	set_opfuncid((OpExpr *) e);
	return e;
}

Expr *
bifang_cast(Expr *e, Oid type)
{
	if (type != bifang_type_of(e) && type != getBaseType(type))
		return NULL;
	return (Expr *) coerce_to_target_type(NULL, (Node *) e, bifang_type_of(e), type, -1,
										  COERCION_EXPLICIT, COERCE_EXPLICIT_CAST, -1);
}

Expr *
bifang_null_check(Expr *e, NullTestType test)
{
	NullTest *t = makeNode(NullTest);

	t->arg = e;
	t->nulltesttype = test;
	t->location = -1;
	return (Expr *) t;
}

Expr *
bifang_truth_check(Expr *e, BoolTestType test)
{
	BooleanTest *t = makeNode(BooleanTest);

	t->arg = e;
	t->booltesttype = test;
	t->location = -1;
	return (Expr *) t;
}

Expr *
bifang_case_when(Expr *condition, Expr *then, Expr *otherwise)
{
	CaseExpr *e;
	CaseWhen *when;

	if (condition == NULL)
		return then;
	when = makeNode(CaseWhen);
	when->expr = condition;
	when->result = then;
	e = makeNode(CaseExpr);
	e->casetype = bifang_type_of(then);
	e->casecollid = exprCollation((Node *) then);
	e->args = list_make1(when);
	e->defresult = otherwise != NULL ? otherwise : bifang_null_like(then);
	e->location = when->location = -1;
	return (Expr *) e;
}

Expr *
bifang_coalesce(Expr *x, Expr *y)
{
	CoalesceExpr *e = makeNode(CoalesceExpr);

	e->coalescetype = bifang_type_of(x);
	e->coalescecollid = exprCollation((Node *) x);
	e->args = list_make2(x, y);
	e->location = -1;
	return (Expr *) e;
}

Expr *
bifang_strip_relabel(const Expr *e)
{
	while (IsA(e, RelabelType))
		e = ((const RelabelType *) e)->arg;
	return unconstify(Expr *, e);
}

bool
bifang_integer_of(const Expr *e, int64 *out)
{
	const Const *k = (const Const *) e;

	if (!IsA(e, Const) || k->constisnull || !bifang_is_integer(k->consttype))
		return false;
	*out = k->consttype == INT2OID	 ? DatumGetInt16(k->constvalue)
		   : k->consttype == INT4OID ? DatumGetInt32(k->constvalue)
									 : DatumGetInt64(k->constvalue);
	return true;
}

bool
bifang_has_lateral_subquery(const Query *q)
{
	bifang_foreach_node (RangeTblEntry, rte, q->rtable)
		if (rte->lateral && rte->subquery != NULL)
			return true;
	return false;
}
