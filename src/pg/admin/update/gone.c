/*
 * pg/admin/update/gone.c: the objects that earlier releases had in the schema bifang.
 *
 * Their released scripts still declare the functions, and CREATE FUNCTION fails unless the library
 * has the symbol. Their dumps can have privileges on any of these objects.
 */
#include "pg/admin/hooks.h"

#include "catalog/namespace.h"
#include "fmgr.h"
#include "parser/parse_func.h"

#include "pg/server/dump_script.h"
#include "pg/server/preload.h"

#define GONE(name)                                                                    \
	PG_FUNCTION_INFO_V1(name);                                                        \
	Datum name(PG_FUNCTION_ARGS)                                                      \
	{                                                                                 \
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FUNCTION),                          \
						errmsg("this function is no part of the extension any more"), \
						errhint("Run ALTER EXTENSION bifang_fdw UPDATE.")));          \
	}

GONE(bifang_is_current)
GONE(bifang_upgrade_mirror_schema)

PG_FUNCTION_INFO_V1(bifang_on_declaration);
PG_FUNCTION_INFO_V1(bifang_start_worker);

/* Two event triggers of release 0.6 call this until the update, so it must not fail. */
Datum
bifang_on_declaration(PG_FUNCTION_ARGS)
{
	PG_RETURN_NULL();
}

/* NULL says that a launcher runs already. */
Datum
bifang_start_worker(PG_FUNCTION_ARGS)
{
	bifang_require_preloading("the background worker");
	PG_RETURN_NULL();
}

static bool
is_gone(const GrantStmt *grant, Node *object)
{
	const List *name;

	if (IsA(object, RangeVar))
	{
		const RangeVar *relation = (const RangeVar *) object;

		return relation->schemaname != NULL && strcmp(relation->schemaname, "bifang") == 0 &&
			   !OidIsValid(RangeVarGetRelid(relation, NoLock, true));
	}
	name = IsA(object, ObjectWithArgs) ? ((const ObjectWithArgs *) object)->objname : NIL;
	return list_length(name) == 2 && strcmp(strVal(linitial(name)), "bifang") == 0 &&
		   !OidIsValid(LookupFuncWithArgs(grant->objtype, (ObjectWithArgs *) object, true));
}

bool
bifang_skip_gone_grant(const BifangUtility *u, Node *stmt)
{
	const GrantStmt *grant = castNode(GrantStmt, stmt);

	if (list_length(grant->objects) != 1 || bifang_dump_form() == BIFANG_DUMP_NONE ||
		!is_gone(grant, linitial(grant->objects)))
		return false;
	ereport(NOTICE, (errmsg("extension \"bifang_fdw\" has no such object, skipping")));
	return true;
}
