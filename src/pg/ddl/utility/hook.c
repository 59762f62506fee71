/*
 * pg/ddl/utility/hook.c: see utility.h.
 */
#include "pg/ddl/utility/utility.h"

#include "foreign/foreign.h"
#include "miscadmin.h"

#include "pg/ddl/utility/internal.h"

PG_FUNCTION_INFO_V1(bifang_access_method);

static const struct
{
	NodeTag tag;
	bool (*translate)(const BifangUtility *u, Node *stmt);
} translations[] = {{T_CreateStmt, bifang_utility_create},
					{T_CreateForeignTableStmt, bifang_utility_create_foreign},
					{T_CreateTableAsStmt, bifang_utility_create_as},
					{T_ExplainStmt, bifang_utility_explain},
					{T_DropStmt, bifang_utility_drop},
					{T_LockStmt, bifang_utility_lock},
					{T_CommentStmt, bifang_utility_comment},
					{T_AlterTableStmt, bifang_utility_alter},
					{T_IndexStmt, bifang_utility_index},
					{T_VacuumStmt, bifang_utility_vacuum},
					{T_CopyStmt, bifang_utility_copy}};

static ProcessUtility_hook_type next_hook;
static bool saw_statement; /* so the library was loaded before the present one */

static void
process(PlannedStmt *planned, const char *text, bool is_read_only, ProcessUtilityContext context,
		ParamListInfo params, QueryEnvironment *env, DestReceiver *dest,
		QueryCompletion *completion)
{
	const BifangUtility u = {next_hook != NULL ? next_hook : standard_ProcessUtility,
							 planned,
							 text,
							 context,
							 params,
							 env,
							 dest,
							 completion};

	saw_statement = true;
	for (int i = 0; i < (int) lengthof(translations); i++)
		if (translations[i].tag == nodeTag(planned->utilityStmt) && !IsBinaryUpgrade &&
			OidIsValid(get_foreign_data_wrapper_oid("bifang_fdw", true)) &&
			translations[i].translate(&u, copyObjectImpl(planned->utilityStmt)))
			return;
	u.next(planned, text, is_read_only, context, params, env, dest, completion);
}

/* Calling it has loaded the library, if nothing had before. */
Datum
bifang_access_method(PG_FUNCTION_ARGS)
{
	ereport(
		ERROR,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg("access method \"bifang\" cannot be used in this statement"),
		 errdetail(
			 "It works in CREATE TABLE and CREATE TABLE AS, if the library is loaded before."),
		 saw_statement
			 ? errhint("To copy an existing table, use CREATE TABLE ... USING bifang AS TABLE.")
			 : errhint("Add bifang_fdw to shared_preload_libraries, or run the statement again in "
					   "this session.")));
	PG_RETURN_NULL();
}

void
bifang_utility_init(void)
{
	next_hook = ProcessUtility_hook;
	ProcessUtility_hook = process;
	bifang_utility_conflicts_init();
}
