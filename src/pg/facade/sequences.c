/*
 * pg/facade/sequences.c: keeps pg_write_all_data from setting the extension's sequences; see
 * calls.h.
 */
#include "pg/facade/calls.h"

#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"

#include "pg/catalog/write_guard.h"
#include "pg/facade/internal.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_set_sequence);

bool
bifang_is_setval(Oid function)
{
	return function == F_SETVAL_REGCLASS_INT8 || function == F_SETVAL_REGCLASS_INT8_BOOL;
}

Datum
bifang_set_sequence(PG_FUNCTION_ARGS)
{
	const Oid original = PG_GETARG_OID(0);

	if (!bifang_is_setval(original) || !bifang_may_execute(original) ||
		(original == F_SETVAL_REGCLASS_INT8 && !PG_GETARG_BOOL(3)))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FUNCTION, "setval");
	(void) bifang_check_own_grant(PG_GETARG_OID(1), GetUserId(), ACL_UPDATE, true);
	return DirectFunctionCall3(setval3_oid, PG_GETARG_DATUM(1), PG_GETARG_DATUM(2),
							   PG_GETARG_DATUM(3));
}

/* Returns InvalidOid if the current role's calls stay as they are. */
static Oid
replacement(void)
{
	return bifang_writes_all_data(GetUserId()) ? bifang_facade_function("set_sequence")
											   : InvalidOid;
}

void
bifang_replace_setval(FuncExpr *call)
{
	const Oid function = replacement();

	if (!OidIsValid(function))
		return;
	if (call->funcid == F_SETVAL_REGCLASS_INT8)
		call->args = lappend(call->args, makeBoolConst(true, false));
	call->args = lcons(bifang_function_constant(call->funcid), call->args);
	call->funcid = function;
}

void
bifang_check_unreplaced(Oid function)
{
	if (bifang_is_setval(function) && OidIsValid(replacement()))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to call setval() outside of a query"),
						errdetail("With the privileges of pg_write_all_data, it could set the "
								  "sequences of extension \"bifang_fdw\"."),
						errhint("Call setval() in a SELECT.")));
}
