/*
 * pg/facade/size_calls.c: the size functions for our tables; see calls.h.
 */
#include "pg/facade/internal.h"

#include "access/relation.h"
#include "catalog/pg_proc.h"
#include "nodes/makefuncs.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_relation_size);

bool
bifang_is_size_function(Oid function)
{
	return function == F_PG_RELATION_SIZE_REGCLASS ||
		   function == F_PG_RELATION_SIZE_REGCLASS_TEXT || function == F_PG_TABLE_SIZE ||
		   function == F_PG_TOTAL_RELATION_SIZE;
}

/* The original returns NULL only for a missing relation, which the lock rules out. */
Datum
bifang_relation_size(PG_FUNCTION_ARGS)
{
	const Oid original = PG_GETARG_OID(0);
	const Datum relid = PG_GETARG_DATUM(1);
	const Datum fork = PG_GETARG_DATUM(2);
	Relation rel;
	Datum size;

	if (!bifang_is_size_function(original))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("bifang.relation_size() stands only for the server's size functions"),
				 errhint("Call pg_table_size() instead.")));
	if (!bifang_may_execute(original))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FUNCTION, get_func_name(original));
	rel = try_relation_open(DatumGetObjectId(relid), AccessShareLock);
	if (rel == NULL)
		PG_RETURN_NULL();
	if (bifang_table_is_ours(RelationGetRelid(rel)) &&
		forkname_to_number(TextDatumGetCString(fork)) == MAIN_FORKNUM)
		size = Int64GetDatum(bifang_facade_bytes(rel));
	else if (original == F_PG_TABLE_SIZE || original == F_PG_TOTAL_RELATION_SIZE)
		size = OidFunctionCall1(original, relid);
	else
		size = DirectFunctionCall2(pg_relation_size, relid, fork);
	relation_close(rel, AccessShareLock);
	return size;
}

void
bifang_replace_size_call(FuncExpr *call)
{
	const Oid replacement = bifang_facade_function("relation_size");
	Const *main_fork =
		makeConst(TEXTOID, -1, InvalidOid, -1, CStringGetTextDatum("main"), false, false);

	if (!OidIsValid(replacement))
		return;
	call->args = list_make3(bifang_function_constant(call->funcid), linitial(call->args),
							list_length(call->args) > 1 ? lsecond(call->args) : main_fork);
	call->funcid = replacement;
}
