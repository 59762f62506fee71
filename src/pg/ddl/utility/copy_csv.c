/*
 * pg/ddl/utility/copy_csv.c: passes a COPY on, with threads that parse or print its CSV.
 */
#include "pg/ddl/utility/internal.h"

#include "pg/dml/load/csv.h"
#include "pg/dml/unload/unload.h"

static void
pass_statement(const void *u, CopyStmt *stmt)
{
	bifang_utility_pass(u, stmt);
}

bool
bifang_utility_copy_csv(const BifangUtility *u, CopyStmt *stmt)
{
	const bool unloads = !stmt->is_from && bifang_unload_may_take_csv(stmt);
	int64 rows = -1;

	/* A hook inside ours would see a statement without rows. */
	if (u->next_is_module)
		return false;
	if (unloads)
		rows = bifang_unload_csv(stmt, u->text, pass_statement, u);
	else if (stmt->is_from && OidIsValid(bifang_utility_table(stmt->relation)))
		rows = bifang_csv_load(stmt, pass_statement, u);
	if (rows >= 0)
		bifang_utility_complete(u, CMDTAG_COPY, (uint64) rows);
	return unloads || rows >= 0;
}
