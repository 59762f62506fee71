/*
 * pg/maintain/optimize/compact.c: a worker compacts a table beside its flushes.
 *
 *   1. with BIFANG_TABLE_MAINTAIN: check rights and ownership, choose the inputs
 *   2. with the staging lock:      read them, write the new files and index their keys
 *   3. with BIFANG_TABLE_MAINTAIN: carry over the deletes that were published meanwhile, commit
 *
 * Deletes that are still pending follow their rows as in a flush (dml/change/concurrent_move.c).
 * The job gives way, and is tried again, if somebody else has rewritten an input, or if one has new
 * equality deletes or has lost deletes to a rollback.
 */
#include "pg/maintain/jobs.h"

#include "access/xact.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "options/combinations.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/job_history.h"
#include "pg/table/commit/commit.h"
#include "pg/maintain/backlog.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/internal.h"
#include "pg/outside/outside.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/server/settings.h"
#include "pg/table/owner/witness.h"
#include "pg/table/table.h"

#define FUNCTION "bifang.optimize()"

typedef struct Compaction
{
	Oid relid;
	BifangTable read; /* the table whose files were read */
	BifangTable now;
	BifangPass pass;
	bool only_indexes;
	int64_t snapshot_id; /* -1: the new files cannot be used */
} Compaction;

/* The lock for writing keeps TRUNCATE and DROP away, also those of another foreign table. */
static void
leave_to_flushes(int64 table_id)
{
	if (!bifang_try_lock_table(table_id, BIFANG_TABLE_WRITE))
		bifang_give_way();
	bifang_lock_staging(table_id);
	while (bifang_table_is_locked(table_id, BIFANG_TABLE_MAINTAIN))
		bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
}

static void
choose_inputs(Compaction *c, Snapshot snap)
{
	BifangPass *p = &c->pass;
	const BifangLake *lake = bifang_lake_open(CurrentMemoryContext, c->read.ice->location.store,
											  c->read.row.metadata_location);

	*p = (BifangPass){.arena =
						  bifang_arena(CurrentMemoryContext, "compact", BIFANG_ARENA_MAX_METADATA),
					  .relid = c->relid,
					  .table = &c->read,
					  .snap = snap,
					  .lake = lake,
					  .target_bytes = bf_target_file_bytes(lake->table->metadata)};
	p->inputs = bifang_inputs_of_files(p->arena, lake, BF_REWRITE_DUE, true, p->target_bytes, -1);
}

static void
write_files(Compaction *c)
{
	BifangPass *p = &c->pass;

	bifang_pass_write(p);
	if (p->n_files > 0)
		bifang_keys_index_new(&c->read.options, c->read.row.id, p->lake->table,
							  bifang_pass_files(p), p->n_files);
}

static void
prepare(void *arg, BifangUpdate *update)
{
	Compaction *c = arg;
	const BifangPass *p = &c->pass;
	const BifangLake *lake;
	const char *metadata_path;
	BifangLateDeletes caught;
	BfError err = {0};
	BfStatus status;

	c->snapshot_id = -1;
	bifang_commit_open(c->relid, &c->now);
	lake = bifang_lake_open(CurrentMemoryContext, c->now.ice->location.store,
							c->now.row.metadata_location);
	if (!bifang_pass_late_deletes(p, &c->now, lake->plan, &caught))
		return;
	status = bf_ice_commit_compacted(p->arena, lake->table, lake->plan, p->files, p->n_files,
									 caught.inputs, caught.n_inputs, &caught.deleting,
									 &metadata_path, &c->snapshot_id, &err);
	if (status == BF_ERR_CONFLICT)
		return;
	BIFANG_CHECK(status, &err);
	bifang_commit_propose(update, &c->now, metadata_path);
}

/* The directory may have got another owner while the files were written. */
static void
commit_files(Compaction *c, TimestampTz started_at)
{
	const int64 table_id = c->read.row.id;
	BifangJobHistory routine;
	bool is_the_same;

	bifang_progress_phase(BIFANG_PHASE_METADATA);
	bifang_concurrent_move_lock_table(c->relid);
	routine = bifang_job_history_begin(c->relid);
	is_the_same = bifang_table_begin_work(c->relid, FUNCTION) == table_id;
	if (is_the_same)
		bifang_outside_follow_table(c->relid);
	if (!is_the_same ||
		!bifang_commit_run(&(BifangCommitter){
			.prepare = prepare, .arg = c, .purpose = " to commit", .keeps_memory = true}))
	{
		bifang_pass_discard(&c->pass);
		bifang_give_way();
	}
	bifang_concurrent_move_add(c->pass.moves);
	bifang_pass_log(&c->pass, &c->now, "compact", started_at, c->snapshot_id);
	CommandCounterIncrement();
	bifang_keys_maintain(&c->now.options, table_id, false);
	bifang_job_history_end(&routine);
}

static void
stage(Compaction *c, Snapshot snap)
{
	BIFANG_CALL(bf_ice_can_commit, c->read.ice);
	bifang_give_way_if_blocked();
	/* With a pending TRUNCATE, the table's files are about to leave it whole. */
	if (bifang_has_truncate(bifang_changes_pending(c->read.row.id, snap, false)))
		bifang_give_way();
	bifang_progress_begin(BIFANG_COMMAND_OPTIMIZE, c->relid);
	if (!c->only_indexes)
		choose_inputs(c, snap);
	/* The job is also due for files that the index of the primary key lacks. */
	if (c->pass.inputs.n == 0)
	{
		bifang_keys_maintain(&c->read.options, c->read.row.id, false);
		return;
	}
	leave_to_flushes(c->read.row.id);
	write_files(c);
}

/* A table of an outside catalog is read as it stands here. Following the catalog now would move the
 * pointer, whose row a flush would wait for. */
bool
bifang_compact_concurrently(Oid relid)
{
	const TimestampTz started_at = GetCurrentTimestamp();
	Compaction c = {.relid = relid};
	BifangUploads *uploads;
	BifangScratch scratch;
	Snapshot snap;
	bool possible;

	scratch = bifang_scratch_begin("bifang compact");
	uploads = bifang_uploads_begin(false);
	(void) bifang_table_begin_work(relid, FUNCTION);
	snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(relid, snap, scratch.cxt, &c.read);
	c.only_indexes =
		bifang_compaction_only_indexes(&c.read.options, &c.read.row, c.read.ice->metadata);
	possible = (bifang_enable_concurrent_compaction || c.only_indexes) &&
			   bifang_pointer_first_left() == NULL &&
			   bf_table_is_maintained(c.read.options.lake_maintenance, c.read.ice->metadata);
	if (possible)
		stage(&c, snap);
	bifang_uploads_end(uploads);
	if (c.pass.n_done > 0)
		commit_files(&c, started_at);
	if (possible)
		bifang_progress_end();
	UnregisterSnapshot(snap);
	bifang_scratch_end(scratch);
	return possible;
}
