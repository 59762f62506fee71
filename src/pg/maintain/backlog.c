/*
 * pg/maintain/backlog.c: see backlog.h.
 *
 *   ledger      0 ......... covered ......... end
 *               named by the lake | uncommitted
 *               Parquet | log
 *
 * When rows were acknowledged stands in bifang.append and bifang.tail, of which commit and roll
 * prune what is older than the last end. Of a ledger of which the lake has nothing the oldest row
 * is as old as the ledger.
 */
#include "iceberg/commit/write_properties.h"
#include "iceberg/commit/commit.h"
#include "lake/maintain/backlog.h"
#include "lake/maintain/times.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/store/access.h"
#include "pg/maintain/backlog.h"

#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "lake/write/layout.h"

#include "options/combinations.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/log/tail.h"
#include "pg/maintain/gc/sweep.h"
#include "pg/maintain/inputs.h"
#include "pg/maintain/internal.h"
#include "pg/maintain/release.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/source/key_index.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

static int64
acknowledged_at(const BifangLedger *l, int64 entry, Snapshot snap)
{
	int64 at = entry == 0 ? l->created_at : bifang_catalog_written_at(l->id, entry, snap);

	return at == PG_INT64_MAX ? l->created_at : at;
}

static void
add_uncommitted(BfBacklog *b, BfArena *a, const BifangLedger *l, const BfRangeSet *covered,
				Snapshot snap)
{
	const BfRangeSet left = bifang_ledger_entries(a, l, covered);

	if (left.n > 0)
		bf_backlog_add_uncommitted(b, l, bf_rangeset_count(&left),
								   acknowledged_at(l, left.ranges[0].first, snap));
}

/* The commit of a table with a primary key writes data files, so it waits for more deletes. */
#define KEYED_DELETES_AS_ONE 10

static void
add_deleted(BfBacklog *b, int64 table_id, Snapshot snap)
{
	List *changes = bifang_changes_pending(table_id, snap, false);
	List *origins = NIL;
	int64 since = BF_TIME_NEVER;
	int64 weight;
	int64 rows;
	BifangKey key;

	bifang_foreach (const BifangChange, c, changes)
	{
		since = Min(since, c->made_at);
		if (c->origin == NULL)
			origins = lappend(origins, unconstify(BifangChange *, c));
	}
	if (changes == NIL)
		return;
	weight = bifang_key_find(table_id, snap, &key) ? KEYED_DELETES_AS_ONE : 1;
	rows = Max(list_length(origins),
			   bifang_deleted_count(origins, BF_DELETED_ROWS_MAX * weight, snap));
	bf_backlog_add(&b->deleted, (rows + weight - 1) / weight, 0, since);
}

static void
add_ledger(BfBacklog *b, BfArena *a, const BifangLedger *l, const BfRangeSet *covered,
		   Snapshot snap)
{
	add_uncommitted(b, a, l, covered, snap);
	bf_backlog_add_ledger(b, l);
	if (l->state == BIFANG_LEDGER_OPEN && !l->in_wal && l->files_entry < l->end_entry)
		bf_backlog_add(&b->tail, l->end_entry - l->files_entry, l->tail_bytes,
					   bifang_catalog_tail_written_at(l->id, l->files_entry, snap));
}

/* Returns BfLakeDigest.waiting. */
static BfBacklogPart
add_logical(BfBacklog *b, BfArena *a, const BifangLake *lake, Snapshot snap)
{
	const BfLogicalFile *oldest;
	const BifangLedger *ledger;
	BfBacklogPart waiting;

	BIFANG_CALL(bf_backlog_add_logical, b, a, lake->table->metadata, lake->plan, &oldest);
	waiting = b->log;
	ledger = oldest == NULL ? NULL : bifang_catalog_ledger(oldest->ledger_id, snap);
	if (ledger != NULL)
		waiting.since =
			Min(waiting.since, acknowledged_at(ledger, oldest->ranges.ranges[0].first, snap));
	return waiting;
}

/* Ledgers that can be released, and snapshots that might expire. Which of them do, what refs say of
 * themselves, is known when they are to: where it is none the job is not tried again soon. */
static void
add_history(BfBacklog *b, BfArena *a, int64 table_id, const BfIceTable *t, bool maintained)
{
	const BfIceMetadata *m = t->metadata;
	BfIceExpiry rule;
	const BifangLedger *releasable;

	/* History that another engine made goes only where its table says so. */
	if (!bf_ice_expiry(m, &rule) && bf_ice_property(m, BIFANG_ORIGIN_PROPERTY) == NULL)
		return;
	if (!bf_ice_is_local_copy(m) && !bf_ice_property_bool(m, BF_ICE_GC_ENABLED, true))
		return;
	releasable = bifang_ledgers_first_releasable(a, table_id, t);
	if (releasable != NULL)
		bf_backlog_add(&b->history, 1, 0, releasable->created_at);
	bf_backlog_add_snapshots(b, m, &rule, maintained, GetCurrentTimestamp());
}

uint64
bifang_pointer_hash(const BifangLakeTable *row)
{
	return hash_bytes_extended((const unsigned char *) row->metadata_location,
							   (int) strlen(row->metadata_location), 0);
}

void
bifang_backlog_digest(const BifangLakeTable *row, Snapshot snap, BfBacklog *out, BfLakeDigest *d)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang backlog");
	BfArena *arena = bifang_arena(scratch.cxt, "backlog", BIFANG_ARENA_MAX_METADATA);
	const BifangLake *lake = NULL;

	bf_backlog_clear(out);
	*d = (BfLakeDigest){.pointer = bifang_pointer_hash(row), .is_whole = true};
	add_deleted(out, row->id, snap);
	if (bifang_catalog_some_ledgers(row->id, 0, 1, snap) != NIL)
		d->parquet_below = bifang_ledgers_parquet_below(
			bifang_lake_table(scratch.cxt, bifang_store_of_row(row), row->metadata_location));
	bifang_foreach (const BifangLedger, l,
					bifang_catalog_some_ledgers(row->id, d->parquet_below, PG_INT32_MAX, snap))
	{
		const BfRangeSet *covered;

		CHECK_FOR_INTERRUPTS();
		if (!bf_ledger_has_rows(l))
			continue;
		if (lake == NULL)
			lake = bifang_lake_open(scratch.cxt, bifang_store_of_row(row), row->metadata_location);
		covered = bf_coverage_of(&lake->plan->covered, l->id);
		add_ledger(out, arena, l, covered, snap);
		bf_digest_add_coverage(d, l->id, covered);
	}
	if (lake != NULL)
		d->waiting = add_logical(out, arena, lake, snap);
	bf_backlog_add_waiting(out, d);
	bifang_scratch_end(scratch);
}

void
bifang_backlog_of(const BifangLakeTable *row, Snapshot snap, BfBacklog *out)
{
	BfLakeDigest unused;

	bifang_backlog_digest(row, snap, out, &unused);
}

bool
bifang_backlog_renew(const BifangLakeTable *row, Snapshot snap, const BfLakeDigest *d, BfBacklog *b)
{
	BfArena *arena;

	if (!d->is_whole || d->pointer != bifang_pointer_hash(row))
		return false;
	arena = bifang_arena(CurrentMemoryContext, "backlog", BIFANG_ARENA_MAX_METADATA);
	bf_backlog_clear_rows(b);
	add_deleted(b, row->id, snap);
	bifang_foreach (const BifangLedger, l,
					bifang_catalog_some_ledgers(row->id, d->parquet_below, PG_INT32_MAX, snap))
	{
		BfRange range = bf_digest_coverage(d, l->id);

		if (bf_ledger_has_rows(l))
			add_ledger(b, arena, l, &(BfRangeSet){range.last >= 0, &range}, snap);
	}
	bf_backlog_add_waiting(b, d);
	bifang_arena_free(arena);
	return true;
}

static void
add_files(BfBacklog *b, BfArena *a, const BifangLake *lake)
{
	const BfIceMetadata *m = lake->table->metadata;
	BfInputs due =
		bifang_inputs_of_files(a, lake, BF_REWRITE_DUE, true, bf_target_file_bytes(m), -1);

	bf_backlog_add_files(b, m, &due, bifang_worker_compact_age_s * USECS_PER_SEC,
						 GetCurrentTimestamp());
}

/* A compaction indexes the files of other engines, even if it finds nothing to rewrite. */
static void
add_unindexed(BfBacklog *b, const BifangOptions *o, const BifangLakeTable *row)
{
	const BifangLake *lake;
	BifangKeyState state;
	BifangKey key;

	if (!bifang_key_find(row->id, GetActiveSnapshot(), &key) ||
		!bifang_key_state_find(row->id, GetActiveSnapshot(), &state))
		return;
	lake = bifang_lake_open(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	if (bifang_key_resolve(&key, lake->table->schema) &&
		bifang_key_index(&key, o->relid, lake, GetActiveSnapshot())->cover->n_unindexed > 0)
		bf_backlog_add(&b->files, 1, 0,
					   bf_snapshot_time(bf_ice_ref(lake->table->metadata, BF_ICE_BRANCH_MAIN)));
}

bool
bifang_compaction_only_indexes(const BifangOptions *o, const BifangLakeTable *row,
							   const BfIceMetadata *m)
{
	TimestampTz now;
	BfBacklog b;

	bifang_backlog_of(row, GetActiveSnapshot(), &b);
	now = GetCurrentTimestamp();
	if (bf_engines_work_until(&b, m, now) <= now)
		return false;
	add_unindexed(&b, o, row);
	return b.files.rows > 0;
}

/* Adds the files and the history. Returns whether the worker may compact the table at all. */
static bool
add_lake_upkeep(BfBacklog *b, const BifangOptions *o, const BifangLakeTable *row)
{
	const BifangLake *lake;
	BfArena *arena;
	BfError err = {0};
	bool maintained;

	if (bifang_catalog_some_ledgers(row->id, 0, 1, GetActiveSnapshot()) == NIL)
		return false;
	arena = bifang_arena(CurrentMemoryContext, "upkeep", BIFANG_ARENA_MAX_METADATA);
	lake = bifang_lake_open(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	if (bf_ice_can_commit(lake->table, &err) != BF_OK)
		return false;
	maintained = bf_table_is_maintained(o->lake_maintenance, lake->table->metadata);
	if (maintained)
		add_files(b, arena, lake);
	add_history(b, arena, row->id, lake->table, maintained);
	return maintained;
}

BifangUpkeep
bifang_upkeep_of(const BifangOptions *o, const BifangLakeTable *row)
{
	BifangUpkeep upkeep;
	BfBacklog b;

	bf_backlog_clear(&b);
	upkeep.compacts = add_lake_upkeep(&b, o, row);
	upkeep.expires = b.history.rows > 0;
	return upkeep;
}

void
bifang_backlog_add_upkeep(const BifangOptions *o, const BifangLakeTable *row, BfBacklog *b)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang upkeep");

	Assert(b->files.rows == 0 && b->history.rows == 0);
	(void) add_lake_upkeep(b, o, row);
	add_unindexed(b, o, row);
	b->retention_at = bifang_retention_due(o, row);
	b->analyze_at = bifang_analyze_due(o->relid, row);
	b->sweep_at = bifang_sweep_due(row);
	bifang_scratch_end(scratch);
}

bool
bifang_feed_is_behind(const BifangOptions *feed, const BifangLakeTable *row, Snapshot snap)
{
	const BifangFeedState state = bifang_feed_state(row->id, feed->topic, snap);

	if (state.offsets != NULL || state.is_behind)
		return state.is_behind;
	return !bifang_feed_mark_in(&state,
								bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row),
												  row->metadata_location))
				.all;
}

static void
ask_feed(void *arg)
{
	BifangFeedBacklog *f = arg;
	BifangFeedMark mark;

	bifang_options_check_read(f->feed);
	(void) bifang_feed_mark(f->feed, GetActiveSnapshot(), &mark);
	f->lag = bifang_kind_of(f->feed)->feed->lag(f->feed, &mark);
}

BifangFeedBacklog
bifang_backlog_of_feed(const BifangOptions *feed)
{
	BifangFeedBacklog f = {.feed = feed};
	const ErrorData *error = bifang_attempt(ask_feed, &f);

	f.problem = error != NULL ? error->message : f.lag.loss;
	return f;
}
