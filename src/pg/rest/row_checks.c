/*
 * pg/rest/row_checks.c: refuses a commit for its rows (pg/ddl/columns/violations.h).
 *
 * A violation gets status 400, which engines neither retry nor take for an unknown outcome.
 */
#include "pg/rest/internal.h"

#include "pg/catalog/cache.h"
#include "pg/ddl/columns/violations.h"

static void
answer_violation(BifangRest *r, const BifangLakeTable *row, BifangViolation v)
{
	if (v.is_in_doubt)
		bifang_rest_refuse(r, BF_SERVE_COMMIT_FAILED,
						   "A transaction in PostgreSQL may be adding one of the commit's keys to "
						   "table %s.%s. Try again.",
						   row->ns, row->name);
	if (v.message != NULL)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The commit to table %s.%s is refused: %s. %s",
						   row->ns, row->name, v.message,
						   v.is_of_bounds
							   ? "Write each row into the partition that it belongs to."
							   : "Correct the rows, or turn the table's option check_commits off.");
}

void
bifang_rest_check_new_rows(BifangRest *r, const BifangRestTable *t, BfStore *store,
						   const char *metadata_path)
{
	const BfIceTable *after = bifang_lake_table(CurrentMemoryContext, store, metadata_path);
	const BifangLakeTable *row = &t->table.row;

	answer_violation(r, row, bifang_check_commit(row, t->table.ice, after, t->foreign_tables));
}

void
bifang_rest_check_all_rows(BifangRest *r, const BifangTable *t, const List *relids)
{
	answer_violation(r, &t->row, bifang_check_commit(&t->row, NULL, t->ice, relids));
}
