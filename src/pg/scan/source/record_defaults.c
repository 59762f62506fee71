/*
 * pg/scan/source/record_defaults.c: a column's default as the member of a record; see log_tables.h.
 *
 * A query computes a feed's rows from the records alone, as any role and at any time. So only a
 * default that is always the same, and that runs no user's code, can stand for a member.
 */
#include "pg/scan/source/log_tables.h"

#include "access/transam.h"
#include "catalog/pg_collation.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/json.h"
#include "utils/lsyscache.h"

#include "pg/server/walkers.h"

static bool
is_not_builtin(Oid function, void *arg)
{
	return function >= FirstUnpinnedObjectId;
}

static bool
runs_user_code(Node *node, void *arg)
{
	return node != NULL &&
		   (IsA(node, CoerceToDomain) || check_functions_in_node(node, is_not_builtin, NULL) ||
			expression_tree_walker(node, runs_user_code, NULL));
}

static char *
json_string(const char *text)
{
	StringInfoData json;

	initStringInfo(&json);
	escape_json(&json, text);
	return json.data;
}

/* to_json would call a user's cast for any other type. */
static char *
json_of(Const *value)
{
	const Oid type = getBaseType(value->consttype);
	FuncExpr *call = makeFuncExpr(F_TO_JSON, JSONOID, list_make1(value), InvalidOid, InvalidOid,
								  COERCE_EXPLICIT_CALL);

	if (value->constisnull)
		return pstrdup("null");
	if (type == BYTEAOID)
		return psprintf("\"%s\"", TextDatumGetCString(DirectFunctionCall3Coll(
									  replace_text, C_COLLATION_OID,
									  DirectFunctionCall2(binary_encode, value->constvalue,
														  CStringGetTextDatum("base64")),
									  CStringGetTextDatum("\n"), CStringGetTextDatum(""))));
	if (type == JSONOID)
		return json_string(TextDatumGetCString(value->constvalue));
	if (type == JSONBOID)
		return json_string(DatumGetCString(DirectFunctionCall1(jsonb_out, value->constvalue)));
	if (type_is_enum(type))
		return json_string(DatumGetCString(DirectFunctionCall1(enum_out, value->constvalue)));
	if (type_is_array(type) && ARR_NDIM(DatumGetArrayTypeP(value->constvalue)) == 0)
		return pstrdup("[]");
	if (type >= FirstUnpinnedObjectId)
		return NULL;
	return TextDatumGetCString(
		((Const *) evaluate_expr((Expr *) call, JSONOID, -1, InvalidOid))->constvalue);
}

char *
bifang_default_as_member(Node *expr)
{
	while (IsA(expr, CoerceToDomain))
		expr = (Node *) ((CoerceToDomain *) expr)->arg;
	if (runs_user_code(expr, NULL) || contain_mutable_functions(expr))
		return NULL;
	return json_of(
		(Const *) evaluate_expr(expression_planner((Expr *) expr), exprType(expr), -1, InvalidOid));
}
