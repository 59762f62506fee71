/*
 * pg/maintain/lake.c: bifang.commit(): rows of the log get names in the lake; bifang.settle().
 *
 *   uncovered = [0, end) of every ledger, minus what the lake covers by any form
 *   one logical file per ledger and partition, more where the list of ranges would be too long
 *   bounds of its columns, read from its rows (metrics.c)
 *   files that say which rows were deleted (publish.h)
 *   bf_ice_commit_changes writes manifest, lists and metadata; the catalog's pointer moves
 *
 * All of it belongs to the caller's transaction. Commits of one table wait for each other; another
 * engine that moves the pointer in between makes us start again from its metadata. A transaction
 * with one snapshot for all its statements commits what that snapshot shows and fails when the
 * table changed since.
 *
 * A ledger whose rows can't be read, as is needed to learn their partitions, is passed over. Of one
 * whose rows were not read the older ends stay: by them bifang.repair() tells what was
 * acknowledged.
 */
#include "postgres.h"

#include "access/htup_details.h"
#include "access/xact.h"
#include "fmgr.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/maintain/gc/embed.h"
#include "pg/table/commit/commit.h"
#include "pg/maintain/damage.h"
#include "pg/maintain/internal.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/portion.h"
#include "pg/maintain/publish.h"
#include "pg/maintain/release.h"
#include "pg/outside/outside.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/witness.h"
#include "lake/write/file_names.h"
#include "lake/write/logical_files.h"

PG_FUNCTION_INFO_V1(bifang_settle);

#define SETTLED_MAX 100

typedef struct Commit
{
	MemoryContext cxt;
	BfArena *arena;
	Snapshot snap;
	BifangTable t;
	List *read; /* BifangLedger * all of whose new entries were read and are good */
	BfLogicalFiles made;
	BfCoverage covered;
} Commit;

/* Files --------------------------------------------------------------------------------------- */

/* Each file of a load is of one partition, unless the table has a new spec since. */
static BfStatus
add_partitioned(Commit *c, BfArena *arena, const BifangLedger *l, const BfRangeSet *ranges,
				BfError *err)
{
	BfIceLoaded *load;
	BfReader *reader;

	if (bf_ledger_is_load(l))
	{
		BF_TRY(bifang_load_file_read(arena, c->t.options.relid, c->t.ice, l->offload_path, &load,
									 err));
		if (load->rows == l->end_entry &&
			load->files[0].is.spec_id == c->t.ice->metadata->specs.default_id)
			return bf_logical_files_add_load(&c->made, arena, load, ranges, err);
	}
	BF_TRY(bifang_ledger_rows(arena, c->t.options.relid, c->t.ice, l, c->snap, ranges,
							  c->made.sources, &reader, err));
	return bf_logical_files_add_rows(&c->made, reader, err);
}

static BfStatus
add_entries(Commit *c, const BifangLedger *l, const BfRangeSet *ranges, BfError *err)
{
	BfArena *arena;
	BfStatus status;

	BF_TRY(bf_logical_files_begin_ledger(&c->made, err));
	if (c->made.sources == NULL)
		return bf_logical_files_add_ranges(&c->made, ranges, err);
	arena = bifang_arena(c->cxt, "rows", BIFANG_ARENA_MAX_SCAN);
	status = add_partitioned(c, arena, l, ranges, err);
	bifang_arena_free(arena);
	return status;
}

/* True: all of the ledger's new entries were read and are good. A commit needs no metrics, and the
 * files of a load bring their own when they move to main. */
static bool
measure_files(Commit *c, const BifangLedger *l)
{
	BfLedgerBytes from = {bf_ledger_place(l), bf_ledger_file(c->t.ice->location.store, l)};
	BfError passed_over = {0};
	bool all_read;

	if (c->made.n_metrics == 0 || bf_ledger_is_load(l))
		return false;
	from.tail = bifang_ledger_tail(l, c->snap);
	BIFANG_CALL(bf_logical_files_measure, &c->made, &from, &all_read, &passed_over);
	if (passed_over.code != BF_OK)
		bifang_warn(DEBUG1, &passed_over);
	return all_read;
}

static void
add_ledger(Commit *c, const BifangLedger *l, const BfRangeSet *uncovered)
{
	const BfLogicalFile name = {.db = bifang_to_utf8(c->t.row.ns),
								.table = bifang_to_utf8(c->t.row.name),
								.ledger_id = l->id};
	BfError err = {0};

	if (add_entries(c, l, uncovered, &err) != BF_OK)
	{
		if (err.code == BF_ERR_VALUE)
			ereport(
				ERROR,
				(errcode(ERRCODE_DATA_EXCEPTION),
				 errmsg("a row of ledger " INT64_FORMAT " fits no partition: %s", l->id,
						bifang_shown(err.text)),
				 errdetail("The row was inserted before this partitioning was set. Deleted rows "
						   "count too."),
				 errhint("Choose another partitioning with bifang.set_partitioning(), commit, and "
						 "go back to this one.")));
		bifang_ledger_report(ERROR, l, &err, "cannot be committed");
	}
	BIFANG_CALL(bf_logical_files_end_ledger, &c->made, name, bf_ledger_row_bytes(l));
	if (measure_files(c, l))
		c->read = lappend(c->read, unconstify(BifangLedger *, l));
	BIFANG_CALL(bf_coverage_add, c->arena, &c->covered, l->id, uncovered, &c->covered);
}

/* The commit ---------------------------------------------------------------------------------- */

static void
collect_files(Commit *c, const List *ledgers, bool whole)
{
	const BifangLake *lake =
		bifang_lake_open(c->cxt, c->t.ice->location.store, c->t.row.metadata_location);

	c->covered = lake->plan->covered;
	BIFANG_CALL(bf_logical_files_init, c->arena, c->t.ice, &c->made);
	bifang_progress_phase(BIFANG_PHASE_LEDGERS);
	bifang_progress_total(list_length(ledgers), 0);
	bifang_foreach (const BifangLedger, l, ledgers)
	{
		BfRangeSet uncovered;

		CHECK_FOR_INTERRUPTS();
		bifang_progress_add(1, 0);
		if (l->end_entry == 0)
			continue;
		uncovered = bifang_ledger_entries(c->arena, l, bf_coverage_of(&c->covered, l->id));
		if (uncovered.n == 0)
			continue;
		if (!whole && !bf_portion_fits(bifang_portion_bytes(), c->made.bytes,
									   Max(1, (int64) (bf_ledger_row_bytes(l) *
													   (double) bf_rangeset_count(&uncovered)))))
			break;
		add_ledger(c, l, &uncovered);
	}
}

/* What the attempts of a commit share. */
typedef struct Committing
{
	Oid relid;
	bool will_move;
	BifangCommitResult *result;
	Snapshot snap; /* of the last attempt; registered */
	Commit c;
	int64 table_id;
	const BifangPublish *deletes;
	TimestampTz started_at;
	int64_t snapshot_id;
} Committing;

static bool
needs_move(const Committing *all)
{
	const Commit *c = &all->c;
	BifangKey key;

	if (!all->will_move && !bifang_concurrent_move_is_on(c->t.row.id) &&
		!bifang_key_find(c->t.row.id, c->snap, &key) && !bifang_is_mirror(all->relid))
		return false;
	bifang_foreach (const BifangChange, change, bifang_changes_pending(c->t.row.id, c->snap, false))
		if (change->source.file != NULL)
			return true;
	return false;
}

static void
prepare_commit(void *arg, BifangUpdate *update)
{
	Committing *all = arg;
	Commit *c = &all->c;
	const char *metadata_path;
	List *ledgers;

	UnregisterSnapshot(all->snap);
	all->snap = bifang_outside_snapshot_to_publish(all->relid);
	all->started_at = GetCurrentTimestamp();
	*c = (Commit){.cxt = CurrentMemoryContext, .snap = all->snap};
	bifang_table_open(all->relid, c->snap, c->cxt, &c->t);
	Assert(bifang_table_is_locked(c->t.row.id, BIFANG_TABLE_MAINTAIN));
	all->table_id = c->t.row.id;
	all->result->needs_move = needs_move(all);
	if (all->result->needs_move && !all->will_move)
		return;
	c->arena = bifang_arena(c->cxt, "commit", BIFANG_ARENA_MAX_METADATA);
	ledgers = bifang_ledgers_at_work(c->t.row.id, c->t.ice, c->snap);
	bifang_ledgers_check_released(bifang_catalog_some_ledgers(c->t.row.id, 0, 1, c->snap),
								  bf_ice_released(c->t.ice->metadata));
	all->deletes = bifang_publish_begin(c->arena, &c->t, c->snap);
	/* No snapshot has an updated row gone without its new version. */
	collect_files(c, ledgers, all->will_move || all->deletes != NULL);
	if (c->made.n_files == 0 && all->deletes == NULL)
		return;
	/* The first commit also gives main a snapshot. */
	if (c->t.ice->metadata->snapshots.current_id == -1)
		bifang_catalog_check_commits(&c->t.options, c->t.ice->metadata);
	bifang_progress_phase(BIFANG_PHASE_METADATA);
	BIFANG_CALL(bf_ice_commit_changes, c->arena, bifang_commit_base(&c->t), c->made.files,
				c->made.n_files, &c->covered, all->deletes != NULL ? &all->deletes->deleting : NULL,
				&metadata_path, &all->snapshot_id);
	bifang_commit_propose(update, &c->t, metadata_path);
}

static void
committed(void *arg, const BifangUpdate *update)
{
	Committing *all = arg;
	const Commit *c = &all->c;
	BifangJob job = {.kind = "commit",
					 .started_at = all->started_at,
					 .rows = c->made.rows,
					 .files = c->made.n_files,
					 .bytes = c->made.bytes,
					 .snapshot_id = all->snapshot_id};

	if (all->deletes != NULL)
		bifang_publish_end(all->deletes, update->metadata_path);
	bifang_publish_forget(&c->t);
	*all->result = (BifangCommitResult){all->snapshot_id, c->made.n_files, c->made.rows,
										all->result->needs_move};
	bifang_table_log_job(&c->t, &job);
	bifang_foreach (const BifangLedger, l, c->made.n_files > 0 ? c->read : NIL)
	{
		Assert(l->end_entry >= l->files_entry);
		if (l->files_entry > 0)
			(void) bifang_catalog_prune_appends(l->id, l->files_entry, c->snap);
	}
}

static void
open_for_work(Oid relid, const char *function, BifangTable *t)
{
	PreventCommandIfReadOnly(function);
	bifang_table_check_owner(relid);
	/* Again, of what is there once it stays. */
	LockRelationOid(relid, BIFANG_WORK_LOCK);
	bifang_table_check_owner(relid);
	bifang_options_get(relid, &t->options);
	bifang_table_check_managed(&t->options, "change");
	bifang_catalog_check_adopted();
	bifang_options_check_write(&t->options);
	bifang_table_open_locked(t, BIFANG_TABLE_MAINTAIN, CurrentMemoryContext);
	bifang_table_check_write(&t->options, t->ice, bifang_relation_owner(relid), "write to");
}

int64
bifang_table_begin_writes(Oid relid, const char *function)
{
	BifangTable t;

	open_for_work(relid, function, &t);
	return t.row.id;
}

static int64
begin_work(Oid relid, const char *function, bool needs_commit)
{
	BifangTable t;

	open_for_work(relid, function, &t);
	if (bifang_table_embed(&t.row, false))
		open_for_work(relid, function, &t);
	if (bifang_table_claim_or_move(&t))
		bifang_logical_files_hide(&t);
	else if (needs_commit)
	{
		bifang_report_guest(&t.row, WARNING);
		bifang_unlock_table(t.row.id, BIFANG_TABLE_MAINTAIN);
		return 0;
	}
	return t.row.id;
}

int64
bifang_table_begin_work(Oid relid, const char *function)
{
	return begin_work(relid, function, false);
}

int64
bifang_table_begin_commit(Oid relid, const char *function)
{
	return begin_work(relid, function, true);
}

/* Open ledgers that nobody writes put what they have in bifang.tail into their files. This is not
 * what the commit needs, so a few at a time: their locks are held to the transaction's end. How
 * many did. */
static int32
settle_tails(Oid relid)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	BifangTable t;
	BifangTarget target;
	List *ledgers;
	int32 settled = 0;

	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	ledgers = bifang_catalog_some_ledgers(t.row.id, PG_INT64_MAX, PG_INT32_MAX, snap);
	UnregisterSnapshot(snap);
	target = bifang_table_target(&t);
	bifang_foreach (const BifangLedger, l, ledgers)
	{
		CHECK_FOR_INTERRUPTS();
		if (settled < SETTLED_MAX && l->state == BIFANG_LEDGER_OPEN &&
			l->files_entry < l->end_entry && bifang_writer_settle(&target, l))
			settled++;
	}
	if (settled > 0)
		CommandCounterIncrement();
	return settled;
}

void
bifang_commit_table(Oid relid, bool will_move, BifangCommitResult *result)
{
	Committing all = {.relid = relid, .will_move = will_move, .result = result};

	bifang_progress_phase(BIFANG_PHASE_SETTLE);
	(void) settle_tails(relid);
	*result = (BifangCommitResult){.snapshot_id = -1};
	if (bifang_commit_run(&(BifangCommitter){
			.prepare = prepare_commit, .done = committed, .arg = &all, .purpose = " to commit"}))
		bifang_foreach (const BifangFeedState, s, bifang_feed_states(all.table_id, all.snap))
			bifang_publish_offsets(relid, s);
	UnregisterSnapshot(all.snap);
}

Datum
bifang_lake_row(FunctionCallInfo fcinfo, Datum *values, bool *nulls)
{
	TupleDesc desc;

	if (get_call_result_type(fcinfo, NULL, &desc) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	return HeapTupleGetDatum(heap_form_tuple(BlessTupleDesc(desc), values, nulls));
}

Datum
bifang_settle(PG_FUNCTION_ARGS)
{
	List *tables = bifang_tables_of(PG_GETARG_OID(0));
	int32 settled = 0;

	bifang_foreach_oid (relid, tables)
	{
		int64 table_id = bifang_table_begin_work(relid, "bifang.settle()");
		int32 n = settle_tails(relid);

		if (n == 0)
			bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
		settled += n;
	}
	PG_RETURN_INT32(settled);
}
