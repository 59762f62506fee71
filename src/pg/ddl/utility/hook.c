/*
 * pg/ddl/utility/hook.c: the table of the statements that are translated; see utility.h.
 */
#include "pg/ddl/utility/utility.h"

#include "pg/ddl/utility/internal.h"
#include "pg/server/dump_script.h"
#include "pg/server/preload.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_access_method);

/* pg_dump -n bifang creates the schema, which the extension has brought. */
static bool
skip_own_schema(const BifangUtility *u, Node *stmt)
{
	const char *name = ((const CreateSchemaStmt *) stmt)->schemaname;

	return name != NULL && strcmp(name, "bifang") == 0 && bifang_dump_form() != BIFANG_DUMP_NONE;
}

static const struct
{
	NodeTag tag;
	BifangTranslation translate;
} translations[] = {{T_CreateStmt, bifang_utility_create},
					{T_CreateForeignTableStmt, bifang_utility_create_foreign},
					{T_CreateTableAsStmt, bifang_utility_create_as},
					{T_CreateSchemaStmt, skip_own_schema},
					{T_ExplainStmt, bifang_utility_explain},
					{T_DropStmt, bifang_utility_drop},
					{T_TruncateStmt, bifang_utility_truncate},
					{T_LockStmt, bifang_utility_lock},
					{T_CommentStmt, bifang_utility_comment},
					{T_AlterTableStmt, bifang_utility_alter},
					{T_CreatePolicyStmt, bifang_utility_policy},
					{T_IndexStmt, bifang_utility_index},
					{T_RenameStmt, bifang_utility_rename_index},
					{T_ReindexStmt, bifang_utility_ignore_index},
					{T_ReassignOwnedStmt, bifang_utility_roles},
					{T_DropOwnedStmt, bifang_utility_roles},
					{T_DropRoleStmt, bifang_utility_roles},
					{T_DeclareCursorStmt, bifang_utility_dump_declare},
					{T_FetchStmt, bifang_utility_dump_fetch},
					{T_CopyStmt, bifang_utility_copy}};

BifangTranslation
bifang_utility_translation(const Node *stmt)
{
	if ((IsA(stmt, AlterTableStmt) && ((const AlterTableStmt *) stmt)->objtype == OBJECT_INDEX) ||
		(IsA(stmt, CommentStmt) && ((const CommentStmt *) stmt)->objtype == OBJECT_INDEX))
		return bifang_utility_ignore_index;
	if (IsA(stmt, RenameStmt) && ((const RenameStmt *) stmt)->renameType == OBJECT_ROLE)
		return bifang_utility_roles;
	if ((IsA(stmt, DeclareCursorStmt) || IsA(stmt, FetchStmt)) && !bifang_is_dumping())
		return NULL;
	if (IsA(stmt, TruncateStmt) && !bifang_dump_truncates())
		return NULL;
	if (bifang_repack_target(stmt) != NULL)
		return bifang_utility_repack;
	for (int i = 0; i < (int) lengthof(translations); i++)
		if (translations[i].tag == nodeTag(stmt))
			return translations[i].translate;
	return NULL;
}

Datum
bifang_access_method(PG_FUNCTION_ARGS)
{
	bifang_require_preloading("lake tables");
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("access method \"bifang\" cannot be used in this statement"),
			 errdetail("It works in CREATE TABLE and CREATE TABLE AS."),
			 errhint("To copy an existing table, use CREATE TABLE ... USING bifang AS TABLE.")));
	PG_RETURN_NULL();
}
