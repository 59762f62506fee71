/*
 * pg/maintain/optimize/optimize.c: bifang.optimize(): rows become Parquet files of a good size.
 *
 *   1. logical files of the bifang branch  --> Parquet; an `append` snapshot of main
 *   2. small files and files with deletes  --> Parquet; a `replace` snapshot on top of that
 *   3. the pointer moves, once
 *
 * Two passes and not one, though the last file of the first may be read by the second: whoever
 * follows main's snapshots takes an `append` for nothing but new rows and a `replace` for none.
 *
 * All of it belongs to the caller's transaction; when that is rolled back the files go, and after a
 * crash they are garbage that nothing names. Each commit asks for nothing but its inputs, so what
 * others have committed meanwhile stays: another engine that moves the pointer in between makes us
 * write metadata again. Only when it has removed an input of the second pass, or deleted rows of
 * one, that pass is made again.
 *
 * In a worker every optimize is a flush: its commit takes all that one snapshot shows, and the
 * passes read that commit. Changes that came later follow their rows (change/moves.h).
 */
#include "pg/maintain/optimize/optimize.h"

#include "access/xact.h"
#include "fmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "options/combinations.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/job_history.h"
#include "pg/server/lists.h"
#include "pg/table/commit/commit.h"
#include "pg/maintain/backlog.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/internal.h"
#include "pg/maintain/publish.h"
#include "pg/maintain/release.h"
#include "pg/outside/outside.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/table/owner/witness.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_optimize);

typedef struct Optimize
{
	Oid relid;
	const BifangOptimizeRequest *request;
	BfArena *arena;
	Snapshot snap;
	BifangTable t;
	BifangPass log;
	BifangPass files;		   /* without a lake: not made yet */
	const char *metadata_path; /* the newest, of the catalog or of a pass */
	int64_t snapshot_id;	   /* of main by a pass; -1 = none */
	bool attempted;
	bool follows_deletes; /* this call has just put deletes on main */
	bool whole; /* all committed rows have to move, so that main gets a state that the table had */
} Optimize;

static BifangPass
begin_pass(const Optimize *o)
{
	const BifangLake *lake =
		bifang_lake_open(CurrentMemoryContext, o->t.ice->location.store, o->metadata_path);

	return (BifangPass){
		.arena = o->arena,
		.relid = o->relid,
		.table = &o->t,
		.snap = o->snap,
		.lake = lake,
		.taken = bifang_taken_new(CurrentMemoryContext, lake->table, NULL, NIL, o->snap),
		.target_bytes = o->request->target_bytes > 0 ? o->request->target_bytes
													 : bf_target_file_bytes(lake->table->metadata)};
}

/* The branch is another one than that whose rows were read. */
static void
refuse_conflict(const Optimize *o, const BfError *err)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("lake table %s.%s changed while its rows were written", o->t.row.ns,
						   o->t.row.name),
					errdetail("%s", bifang_shown(err->text))));
}

static void
commit_log(Optimize *o)
{
	const BifangPass *p = &o->log;
	const BfIceLedgerFacts ledgers = {bifang_ledgers_ended(o->arena, o->t.row.id, o->t.ice),
									  p->inputs.lost, o->follows_deletes, o->request->is_rewrite};
	const char **moved = palloc_extended(sizeof *moved * (Size) p->n_done, MCXT_ALLOC_HUGE);
	BfError err = {0};
	BfStatus status;

	bifang_progress_phase(BIFANG_PHASE_METADATA);
	for (int i = 0; i < p->n_done; i++)
		moved[i] = p->done[i]->path;
	status = bf_ice_commit_moved(o->arena, o->t.ice, p->files, p->n_files, moved, p->n_done,
								 &ledgers, &o->metadata_path, &o->snapshot_id, &err);
	if (status == BF_ERR_CONFLICT)
		refuse_conflict(o, &err);
	BIFANG_CHECK(status, &err);
	/* The second pass may put another file in its place. */
	if (o->request->rewrite != BF_REWRITE_NONE)
		bifang_remove_on_abort(o->metadata_path, 0);
}

/* False: an input is not what it was when it was read. */
static bool
commit_files(Optimize *o)
{
	const BifangPass *p = &o->files;
	const BifangLake *lake;
	BfError err = {0};
	BfStatus status;

	if (p->n_done == 0)
		return true;
	bifang_progress_phase(BIFANG_PHASE_METADATA);
	lake = bifang_lake_open(CurrentMemoryContext, o->t.ice->location.store, o->metadata_path);
	status =
		bf_ice_commit_compacted(o->arena, lake->table, lake->plan, p->files, p->n_files, p->done,
								p->n_done, NULL, &o->metadata_path, &o->snapshot_id, &err);
	if (status == BF_ERR_CONFLICT)
		return false;
	BIFANG_CHECK(status, &err);
	return true;
}

static void
compact(Optimize *o)
{
	BifangPass *p = &o->files;

	if (p->lake != NULL && commit_files(o))
		return;
	bifang_pass_discard(p);
	*p = begin_pass(o);
	p->inputs = bifang_inputs_of_files(o->arena, p->lake, o->request->rewrite,
									   o->request->is_routine, p->target_bytes, o->snapshot_id);
	bifang_pass_write(p);
	if (!commit_files(o))
		elog(ERROR, "metadata does not name the files that were planned from it");
}

/* The first attempt builds on the table whose rows were read. */
static void
prepare_passes(void *arg, BifangUpdate *update)
{
	Optimize *o = arg;

	if (o->attempted)
		bifang_commit_open(o->relid, &o->t);
	o->attempted = true;
	o->metadata_path = o->t.row.metadata_location;
	o->snapshot_id = -1;
	if (o->log.n_done > 0)
		commit_log(o);
	if (o->request->rewrite != BF_REWRITE_NONE &&
		bf_table_is_maintained(o->t.options.lake_maintenance, o->t.ice->metadata))
		compact(o);
	else if (o->request->rewrite > BF_REWRITE_DUE)
		ereport(NOTICE,
				(errmsg("the files of \"%s\" are not compacted", get_rel_name(o->relid)),
				 errdetail("Its outside catalog or another engine is taken to maintain it."),
				 errhint("Set option \"lake_maintenance\" to 'true' to maintain it from here.")));
	o->t.row.uuid = o->t.uuid;
	if (o->snapshot_id == -1)
		return;
	bifang_commit_propose(update, &o->t, o->metadata_path);
}

static void
write_log(Optimize *o)
{
	List *ledgers = bifang_ledgers_at_work(o->t.row.id, o->t.ice, o->snap);

	bifang_pass_discard(&o->log);
	o->log = begin_pass(o);
	o->log.inputs = bifang_inputs_of_log(o->arena, o->log.lake, ledgers, o->whole);
	o->log.adopts = o->request->rewrite != BF_REWRITE_ALL && o->request->target_bytes == 0;
	bifang_pass_write(&o->log);
}

static void
hand_over_moves(BifangPass *p)
{
	if (p->n_done == 0)
		bifang_pass_discard(p);
	else if (p->moves != NULL)
		bifang_concurrent_move_add(p->moves);
}

static void
optimize_table(Optimize *o)
{
	TimestampTz started_at = GetCurrentTimestamp();
	TimestampTz log_done_at;

	o->snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(o->relid, o->snap, CurrentMemoryContext, &o->t);
	Assert(bifang_table_is_locked(o->t.row.id, BIFANG_TABLE_MAINTAIN));
	BIFANG_CALL(bf_ice_can_commit, o->t.ice);
	o->arena = bifang_arena(CurrentMemoryContext, "optimize", BIFANG_ARENA_MAX_METADATA);
	o->metadata_path = o->t.row.metadata_location;
	write_log(o);
	log_done_at = GetCurrentTimestamp();
	(void) bifang_commit_run(&(BifangCommitter){
		.prepare = prepare_passes, .arg = o, .purpose = " to commit", .keeps_memory = true});
	hand_over_moves(&o->log);
	hand_over_moves(&o->files);
	bifang_pass_log(&o->log, &o->t, "optimize", started_at, o->snapshot_id);
	bifang_pass_log(&o->files, &o->t, "compact", log_done_at, o->snapshot_id);
	UnregisterSnapshot(o->snap);
	CommandCounterIncrement();
}

static void
tell_of_uncommitted(const Optimize *o)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	BifangLakeTable row = o->t.row;
	BfBacklog backlog;

	row.metadata_location = o->metadata_path;
	bifang_backlog_of(&row, snap, &backlog);
	UnregisterSnapshot(snap);
	if (backlog.uncommitted.rows > 0)
		ereport(
			NOTICE,
			(errmsg("\"%s\" has uncommitted rows that other engines do not see yet: " INT64_FORMAT,
					get_rel_name(o->relid), backlog.uncommitted.rows),
			 errhint("bifang.flush() commits all rows and writes them as Parquet.")));
}

static void
optimize_locked(Oid relid, const BifangOptimizeRequest *request, BifangOptimizeResult *sum)
{
	int64 table_id =
		bifang_table_begin_commit(relid, request->flush ? "bifang.flush()" : "bifang.optimize()");
	BifangScratch scratch;
	Optimize o = {.relid = relid, .request = request};
	BifangCommitResult deletes = {.snapshot_id = -1};
	const bool flush = request->flush || bifang_concurrent_move_is_on(table_id);

	if (table_id == 0)
		return;
	/* Deletes name places, so they are all in the lake before any row leaves its own. */
	if (!bifang_turn_to_move(table_id))
	{
		if (request->flush)
			ereport(ERROR,
					(errcode(ERRCODE_LOCK_NOT_AVAILABLE),
					 errmsg("cannot flush \"%s\" while another transaction is changing its rows",
							get_rel_name(relid)),
					 errhint("In a transaction of its own bifang.flush() waits for that.")));
		ereport(WARNING,
				(errcode(ERRCODE_LOCK_NOT_AVAILABLE),
				 errmsg("skipping \"%s\": another transaction is changing its rows",
						get_rel_name(relid)),
				 errhint("Run bifang.optimize() in its own transaction to make it wait.")));
		return;
	}
	scratch = bifang_scratch_begin("bifang optimize");
	bifang_progress_begin(BIFANG_COMMAND_OPTIMIZE, relid);
	bifang_outside_follow_table(relid);
	if (bifang_concurrent_move_is_on(table_id))
		bifang_try_to_check(relid);
	if (flush || bifang_publish_is_due(table_id))
		bifang_commit_table(relid, true, &deletes);
	if (request->committed != NULL)
		*request->committed = deletes;
	o.follows_deletes = deletes.needs_move;
	o.whole = flush || deletes.needs_move;
	optimize_table(&o);
	bifang_keys_maintain(&o.t.options, table_id, o.log.n_done > 0);
	if (!flush)
		tell_of_uncommitted(&o);
	bifang_progress_end();
	bifang_scratch_end(scratch);
	if (o.snapshot_id == -1)
	{
		bifang_turn_moved_nothing(table_id);
		if (deletes.snapshot_id == -1)
			bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
		return;
	}
	sum->tables++;
	sum->snapshot_id = o.snapshot_id;
	sum->files += o.log.n_files;
	sum->rows += o.log.rows;
	sum->bytes += o.log.bytes;
	sum->rewritten += o.files.n_done;
	sum->rewritten_to += o.files.n_files;
}

void
bifang_optimize_table(Oid relid, const BifangOptimizeRequest *request, BifangOptimizeResult *sum)
{
	BifangUploads *uploads = bifang_uploads_begin(false);

	optimize_locked(relid, request, sum);
	bifang_uploads_end(uploads);
}

static BfRewrite
rewrite_of(const char *word)
{
	BfRewrite rewrite;

	if (bf_rewrite_named(word, &rewrite))
		return rewrite;
	ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					errmsg("invalid value for rewrite: \"%s\"", word),
					errhint("It is \"none\", \"due\", \"small\", \"partitioning\" or \"all\".")));
}

static void
flush_now(Oid relid, bool is_rewrite)
{
	const BifangOptimizeRequest request = {
		.rewrite = BF_REWRITE_NONE, .flush = true, .is_rewrite = is_rewrite};
	BifangTable t;

	CommandCounterIncrement();
	PushActiveSnapshot(GetLatestSnapshot());
	bifang_optimize_table(relid, &request, &(BifangOptimizeResult){0});
	bifang_commit_open(relid, &t);
	bifang_refuse_guest(&t.row);
	PopActiveSnapshot();
	CommandCounterIncrement();
}

void
bifang_flush_own_rows(Oid relid)
{
	flush_now(relid, false);
}

void
bifang_flush_rewritten_rows(Oid relid)
{
	flush_now(relid, true);
}

Datum
bifang_optimize_row(FunctionCallInfo fcinfo, const BifangOptimizeResult *r)
{
	Datum values[] = {Int64GetDatum(r->snapshot_id), Int32GetDatum(r->files),
					  Int64GetDatum(r->rows),		 Int64GetDatum(r->bytes),
					  Int32GetDatum(r->rewritten),	 Int32GetDatum(r->rewritten_to)};

	return bifang_lake_row(fcinfo, values, (bool[lengthof(values)]){r->tables != 1});
}

typedef struct Call
{
	const BifangOptimizeRequest *request;
	BifangOptimizeResult sum;
} Call;

static void
optimize_one(Oid relid, void *arg)
{
	Call *c = arg;

	bifang_optimize_table(relid, c->request, &c->sum);
}

Datum
bifang_optimize(PG_FUNCTION_ARGS)
{
	BifangOptimizeRequest request = {PG_ARGISNULL(1) ? 0 : PG_GETARG_INT64(1), BF_REWRITE_SMALL,
									 false};
	Call call = {&request};

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	if (!PG_ARGISNULL(1) &&
		(request.target_bytes < 1 || request.target_bytes > BF_TARGET_FILE_BYTES_MAX))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("target_bytes must be between 1 and " INT64_FORMAT,
							   BF_TARGET_FILE_BYTES_MAX)));
	if (!PG_ARGISNULL(2))
		request.rewrite = rewrite_of(text_to_cstring(PG_GETARG_TEXT_PP(2)));
	request.is_routine = request.rewrite == BF_REWRITE_DUE;
	bifang_maintain_tables_of(PG_GETARG_OID(0), optimize_one, &call, sizeof call);
	return bifang_optimize_row(fcinfo, &call.sum);
}
