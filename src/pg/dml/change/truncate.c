/*
 * pg/dml/change/truncate.c: TRUNCATE: one change for each file and ledger, and no row is read.
 */
#include "pg/catalog/key/key.h"
#include "pg/catalog/key/runs.h"
#include "pg/dml/change/statements.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/position.h"
#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/displaced_rows.h"
#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/turn.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/table/commit/catalogs.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/write/modify.h"
#include "scan/ledger_entries.h"

typedef struct Truncate
{
	BifangTable t;
	const BfIcePlan *plan;
	Snapshot snap;
	List *touched;
	BifangTaken *taken;
	BifangRowDigester *marker;
	BifangChange change; /* the last one */
} Truncate;

static void
record(Truncate *x, BifangSource source, int64 end_entry, BfView detail)
{
	x->change.source = source;
	x->change.end_entry = end_entry;
	x->change.detail = detail;
	bifang_changes_insert(&x->change, GetCurrentCommandId(true));
	bifang_digester_add_change(x->marker, &x->change);
}

static void
truncate_files(Truncate *x)
{
	for (int32 i = 0; i < x->plan->n_files; i++)
	{
		BifangSource source = bifang_source_of_file(x->t.ice, x->plan->files[i].path);
		const BifangTouched *before = bifang_touched_find(x->touched, source);

		CHECK_FOR_INTERRUPTS();
		if (x->plan->files[i].logical || (before != NULL && before->truncated != NULL))
			continue;
		BIFANG_CALL(bf_ice_can_delete, x->t.ice->metadata, &x->plan->files[i]);
		record(x, source, 0, (BfView){NULL, 0});
	}
}

/* `known` stands in for a vector that is lost. */
static void
deleted_entries(Truncate *x, const BifangLedger *l, const BfRows *known, BfRows *out)
{
	const BifangTouched *pending = bifang_touched_find(x->touched, (BifangSource){l->id, NULL});
	const BfDeletes *deletes;

	if (known != NULL)
	{
		BIFANG_CALL(bf_rows_add_all, out, known);
		if (pending != NULL)
			BIFANG_CALL(bf_rows_add_all, out, bifang_touched_rows(out->arena, pending, x->snap));
	}
	else if ((deletes = bifang_taken_of_ledger(x->taken, l->id)) != NULL)
		BIFANG_CALL(bf_deletes_rows, deletes, out);
}

static void
truncate_ledger(Truncate *x, const BifangLedger *l)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "truncated entries", BIFANG_ARENA_MAX_METADATA);
	const BfRows *known =
		l->state == BIFANG_LEDGER_TRIMMED
			? NULL
			: bifang_recover_ledger_vector(a, x->t.ice, l->table_id, l->id, x->snap);
	const BfRangeSet in_log =
		bifang_ledger_entries(a, l, bf_coverage_of(&x->plan->covered_parquet, l->id));
	BfRows rows, deleted;
	BfBuffer *bytes;

	bf_rows_init(&rows, a);
	bf_rows_init(&deleted, a);
	if (in_log.n > 0 || known != NULL)
		deleted_entries(x, l, known, &deleted);
	BIFANG_CALL(bf_entries_except, &in_log, &deleted, &rows);
	BIFANG_CALL(bf_buffer_new, a, MaxAllocSize, &bytes);
	BIFANG_CALL(bf_rows_write, &rows, bytes);
	BIFANG_CALL(bf_rows_write, &deleted, bytes);
	/* The next commit then replaces a vector that is lost. */
	if (rows.n > 0 || known != NULL)
		record(x, (BifangSource){l->id, NULL}, l->end_entry,
			   (BfView){bytes->data, (uint32) bytes->len});
	bifang_arena_free(a);
}

/* All rows are to go, so the transaction has to see all that has happened to the table. */
static void
lock_alone(Oid relid, const BifangWriteRules *rules, BifangTable *t)
{
	bifang_options_get(relid, &t->options);
	bifang_table_check_managed(&t->options, "truncate");
	bifang_modify_check_writable(&t->options, rules, "truncate");
	bifang_options_check_write(&t->options);
	bifang_catalog_check_adopted();
	bifang_table_open_locked(t, BIFANG_TABLE_DROP, CurrentMemoryContext);
	BIFANG_CALL(bf_ice_can_commit, t->ice);
	bifang_catalog_check_commits(&t->options, t->ice->metadata);
	if (bifang_modify_is_running(t->row.id))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("a running statement of this session is writing to lake table %s.%s",
							   t->row.ns, t->row.name)));
	(void) bifang_lock_rows(t->row.id, BIFANG_ROWS_CHANGE, true);
	if (IsolationUsesXactSnapshot() &&
		strcmp(bifang_position_under(&t->options, GetTransactionSnapshot()),
			   bifang_position_under(&t->options, GetLatestSnapshot())) != 0)
		bifang_rows_refuse();
}

/* TRUNCATE leaves out the rows that earlier changes have taken of a file, so displaced rows get
 * their copies first. No pointer moves, so sessions may overlook those copies. That is harmless
 * only because TRUNCATE records the same files and entries as without them. */
static void
place_displaced(const BifangTable *t, const BifangLake *lake, Snapshot snap)
{
	const BifangFollowing in = {lake,	   t->options.relid,
								t->row.id, bifang_changes_pending(t->row.id, snap, false),
								snap,	   -1};
	BifangFollowed followed = bifang_follow(&in);
	ListCell *lc;

	foreach (lc, followed.displaced)
		if (((const BifangDisplaced *) lfirst(lc))->found == NIL)
			followed.displaced = foreach_delete_current(followed.displaced, lc);
	if (followed.conflict == NULL)
		(void) bifang_store_displaced_rows(lake, &followed);
}

static void
empty_key_index(const Truncate *x)
{
	BifangKey key;

	if (!bifang_key_find(x->t.row.id, SnapshotSelf, &key))
		return;
	bifang_key_entries_drop(key.table_id);
	bifang_key_runs_drop(key.table_id);
	if (bifang_key_resolve(&key, x->t.ice->schema))
		bifang_key_state_set(&key, &x->plan->covered_parquet);
}

static void
truncate_table(Oid relid, const BifangWriteRules *rules)
{
	Truncate x = {.change.kind = BIFANG_CHANGE_TRUNCATE};
	const BifangLake *lake;
	Snapshot snap;

	lock_alone(relid, rules, &x.t);
	snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(relid, snap, CurrentMemoryContext, &x.t);
	Assert(bifang_table_is_locked(x.t.row.id, BIFANG_TABLE_DROP));
	/* The table becomes the one with the commits of an outside catalog's other writers. */
	lake = bifang_lake_open(CurrentMemoryContext, x.t.ice->location.store,
							bifang_metadata_path(&x.t.options, snap));
	x.t.ice = lake->table;
	x.plan = lake->plan;
	x.snap = snap;
	x.touched = bifang_touched(bifang_changes_pending(x.t.row.id, snap, false));
	x.taken = bifang_taken_new(CurrentMemoryContext, x.t.ice, NULL, x.touched, snap);
	if (bifang_options_outside(&x.t.options))
		place_displaced(&x.t, lake, snap);
	x.change.table_id = x.t.row.id;
	x.change.lane = bifang_turn_lane(x.t.row.id);
	x.change.snapshot_id = bifang_change_seen(x.t.ice->metadata);
	x.marker = bifang_digester_new(x.t.ice, snap, NULL, GetCurrentCommandId(true));
	truncate_files(&x);
	bifang_digester_end(x.marker);
	bifang_foreach (BifangLedger, l, bifang_catalog_ledgers(x.t.row.id, snap))
		if (l->end_entry > 0)
			truncate_ledger(&x, l);
	UnregisterSnapshot(snap);
	CommandCounterIncrement();
	empty_key_index(&x);
}

void
bifang_truncate(List *rels, const BifangWriteRules *rules)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang truncate");

	bifang_foreach (RelationData, rel, rels)
	{
		truncate_table(RelationGetRelid(rel), rules);
		MemoryContextReset(scratch.cxt);
	}
	bifang_scratch_end(scratch);
}
