/*
 * pg/maintain/optimize/commit_call.c: bifang.commit() of a table, or of each of its partitions.
 *
 * A commit puts deletes on branch main, and new rows on the branch bifang. Other engines would miss
 * an updated row until the next optimize. So if a row of a data file is deleted, the commit
 * becomes a flush: in a worker, for a table with a primary key, and for a mirror. Programs that
 * commit any other table by hand rely on a commit that waits for no writer and moves no row.
 */
#include "postgres.h"

#include "fmgr.h"

#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/outside/outside.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_commit);

/* Commits one table, and adds to the result of several. That names a snapshot only if just one
 * table has a new one. */
static void
commit_one(Oid relid, BifangCommitResult *sum, int *n_changed)
{
	int64 table_id = bifang_table_begin_commit(relid, "bifang.commit()");
	BifangCommitResult one;

	if (table_id == 0)
		return;
	bifang_progress_begin(BIFANG_COMMAND_COMMIT, relid);
	bifang_outside_try_to_follow(relid);
	bifang_commit_table(relid, false, &one);
	bifang_progress_end();
	if (one.snapshot_id == -1)
		bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
	if (one.needs_move)
		bifang_optimize_table(
			relid,
			&(BifangOptimizeRequest){.rewrite = BF_REWRITE_NONE, .flush = true, .committed = &one},
			&(BifangOptimizeResult){0});
	if (one.snapshot_id == -1)
		return;
	Assert(one.snapshot_id > 0 && one.rows >= one.files);
	sum->snapshot_id = ++*n_changed == 1 ? one.snapshot_id : -1;
	sum->files += one.files;
	sum->rows += one.rows;
}

typedef struct Call
{
	BifangCommitResult sum;
	int n_changed;
} Call;

static void
commit_and_upload(Oid relid, void *arg)
{
	Call *c = arg;
	BifangUploads *uploads = bifang_uploads_begin(false);

	commit_one(relid, &c->sum, &c->n_changed);
	bifang_uploads_end(uploads);
}

Datum
bifang_commit(PG_FUNCTION_ARGS)
{
	Call call = {.sum.snapshot_id = -1};
	Datum values[3];
	bool nulls[3] = {false};

	bifang_maintain_tables_of(PG_GETARG_OID(0), commit_and_upload, &call, sizeof call);
	values[0] = Int64GetDatum(call.sum.snapshot_id);
	nulls[0] = call.sum.snapshot_id < 0;
	values[1] = Int32GetDatum(call.sum.files);
	values[2] = Int64GetDatum(call.sum.rows);
	return bifang_lake_row(fcinfo, values, nulls);
}
