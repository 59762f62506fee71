/*
 * pg/rest/row_checks.c: refuses a commit for its rows (pg/dml/constraints/commits.h).
 *
 * A violation gets status 400, which engines neither retry nor take for an unknown outcome. A race
 * with a writer in PostgreSQL gets 409.
 */
#include "pg/rest/internal.h"

#include "pg/catalog/tables/suspects.h"
#include "pg/dml/constraints/commits.h"

static void
check_commit(BifangRest *r, const BifangEngineCommit *commit)
{
	const BifangViolation v = bifang_check_commit(commit);

	r->has_met_writer = v.is_race;
	if (v.message != NULL)
		bifang_rest_refuse(r, v.is_race ? BF_SERVE_COMMIT_FAILED : BF_SERVE_BAD_REQUEST,
						   "The commit to table %s.%s is refused: %s. %s", commit->row->ns,
						   commit->row->name, v.message, v.hint);
}

void
bifang_rest_check_new_rows(BifangRest *r, const BifangRestTable *t, const BfIceTable *after,
						   int64 seen)
{
	check_commit(r, &(BifangEngineCommit){&t->table.row, t->writer, t->table.ice, after, seen});
}

void
bifang_rest_check_all_rows(BifangRest *r, const BifangTable *t, Oid writer)
{
	if (!OidIsValid(writer))
		return;
	bifang_suspects_forget(t->row.id);
	check_commit(r, &(BifangEngineCommit){&t->row, writer, NULL, t->ice, PG_INT64_MAX});
}
