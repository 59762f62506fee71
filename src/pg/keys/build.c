/*
 * pg/keys/build.c: see build.h.
 */
#include "pg/keys/build.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "exec/read/ledger_reader.h"
#include "pg/catalog/key/declared.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/point.h"
#include "pg/catalog/store/access.h"
#include "pg/keys/merge.h"
#include "pg/keys/sort.h"
#include "pg/scan/read/taken.h"
#include "pg/scan/source/location.h"
#include "pg/server/host.h"
#include "pg/write/locks.h"
#include "scan/data_file.h"

/* A writer indexes so many rows a second time rather than wait for the transaction that has. */
#define REPEATED_ROWS_MAX 1000000
/* Writers leave merging to maintenance until there are more runs. */
#define RUNS_MAX 16

BifangKeyIndex *
bifang_keys_open(const BifangOptions *o, const BifangKey *key)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	const BifangLake *lake = bifang_lake_open(CurrentMemoryContext, bifang_store_of_owner(o),
											  bifang_metadata_path(o, snap));
	BifangKey resolved = *key;

	if (!bifang_key_resolve(&resolved, lake->table->schema))
		bifang_key_refuse_lost(o->ns, o->table);
	return bifang_key_index(&resolved, o->relid, lake, snap);
}

static BifangKeyIndex *
open_again(const BifangOptions *o, const BifangKeyIndex *x)
{
	UnregisterSnapshot(x->snap);
	return bifang_keys_open(o, &x->key);
}

static BfProjection
key_columns(const BifangKeyIndex *x)
{
	return (BfProjection){x->lake->table->schema, x->key.fields, x->key.is.n, true};
}

static const BfBatch *
next_batch(BfReader *reader)
{
	const BfBatch *batch;
	BfError err = {0};

	CHECK_FOR_INTERRUPTS();
	BIFANG_CHECK(reader->next(reader, &batch, &err), &err);
	return batch;
}

/* ---- data files ---- */

static void
sort_file(const BifangKeyIndex *x, const BfIceDataFile *f, int32 number, BifangKeySort *sort)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "keys of a file", BIFANG_ARENA_MAX_SCAN);
	const BfProjection columns = key_columns(x);
	BfPkItem item = {.file = number};
	const BfBatch *batch;
	BfReader *reader;
	BfError err = {0};

	bifang_check_inside(x->relid, x->lake->table, f);
	BIFANG_CHECK(bf_scan_data_file(a, x->lake->table, f, &columns, &reader, &err), &err);
	while ((batch = next_batch(reader)) != NULL)
		for (int32 row = 0; row < batch->n_rows; row++, item.row++)
			if (bifang_key_of_row(&x->key, batch->cols, row, &item.key))
				bifang_key_sort_put(sort, &item);
	bifang_arena_free(a);
}

static void
index_files(const BifangKeyIndex *x)
{
	int32 n = x->cover->n_unindexed;
	int64 *sources = palloc(sizeof *sources * (Size) n);
	BifangKeySort *sort = bifang_key_sort_begin();
	BifangRunWriter *run = bifang_run_create(&x->key);
	BfPkItem item;

	for (int32 i = 0; i < n; i++)
	{
		const BfIceDataFile *f = &x->lake->plan->files[x->cover->unindexed[i]];

		sources[i] = bifang_source_of_file(x->lake->table, f->path).key;
		sort_file(x, f, i, sort);
	}
	while (bifang_key_sort_next(sort, &item))
		bifang_run_add(run, &item);
	bifang_key_sort_end(sort);
	bifang_run_finish(run, sources, n);
	pfree(sources);
}

/* ---- the log ---- */

/* The entries that are neither in Parquet, nor lost, nor truncated. */
static BfRangeSet
rows_in_log(BfArena *a, const BifangKeyIndex *x, const BifangLedger *l, const List *touched)
{
	const BifangTouched *changed = bifang_touched_find(touched, (BifangSource){l->id, NULL});
	BfRange all = {changed != NULL && changed->truncated != NULL ? changed->truncated->end_entry
																 : 0,
				   l->end_entry - 1};
	BfRangeSet left = {all.first <= all.last, &all};
	BfRangeSet lost = bifang_ledger_lost(a, l);
	BfError err = {0};

	BIFANG_CHECK(bf_rangeset_make(a, &all, left.n, &left, &err), &err);
	BIFANG_CHECK(bf_rangeset_subtract(a, &left, &lost, &left, &err), &err);
	BIFANG_CHECK(bf_rangeset_subtract(
					 a, &left, bf_coverage_of(&x->lake->plan->covered_parquet, l->id), &left, &err),
				 &err);
	return left;
}

static void
index_ledger(const BifangKeyIndex *x, const BifangLedger *l, const List *touched,
			 BifangKeyEntries *entries)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "keys of a ledger", BIFANG_ARENA_MAX_SCAN);
	const BfRangeSet ranges = rows_in_log(a, x, l, touched);
	const BfProjection columns = key_columns(x);
	const BfBatch *batch;
	BfReader *reader = NULL;
	BfPkKey key;
	BfError err = {0};

	if (ranges.n > 0)
		BIFANG_CHECK(bf_exec_ledger_reader(
						 a,
						 l->state == BIFANG_LEDGER_OFFLOADED ? BF_LEDGER_OFFLOAD : BF_LEDGER_LIVE,
						 bifang_ledger_file(x->lake->table->location.store, l),
						 bifang_ledger_tail(l, x->snap), &ranges, &columns, NULL, &reader, &err),
					 &err);
	while (reader != NULL && (batch = next_batch(reader)) != NULL)
		for (int32 row = 0; row < batch->n_rows; row++)
			if (bifang_key_of_row(&x->key, batch->cols, row, &key))
				(void) bifang_key_entries_put(entries, &key, l->id, batch->entry[row],
											  GetCurrentCommandId(true));
	bifang_arena_free(a);
}

/* Entries that exist stay, because running transactions may have made them. */
static void
index_log(const BifangKeyIndex *x)
{
	List *ledgers = bifang_catalog_ledgers(x->key.table_id, x->snap);
	List *touched = bifang_touched(bifang_changes_pending(x->key.table_id, x->snap, false));
	BifangKeyEntries *entries = bifang_key_entries_open(x->key.table_id, true);
	ListCell *lc;

	foreach (lc, ledgers)
		index_ledger(x, lfirst(lc), touched, entries);
	bifang_key_entries_close(entries);
	bifang_key_state_set(&x->key, &x->lake->plan->covered_parquet);
}

/* ---- both ---- */

static bool
is_complete(const BifangKeyIndex *x)
{
	return x->cover->has_log && x->cover->n_unindexed == 0;
}

static BifangKeyIndex *
add_missing(const BifangOptions *o, BifangKeyIndex *x)
{
	if (is_complete(x))
		return x;
	if (!x->cover->has_log)
		index_log(x);
	if (x->cover->n_unindexed > 0)
		index_files(x);
	return open_again(o, x);
}

BifangKeyIndex *
bifang_keys_complete(const BifangOptions *o, const BifangKey *key)
{
	BifangKeyIndex *x = bifang_keys_open(o, key);

	while (!is_complete(x))
	{
		bool locked = bifang_lock_key_index(
			key->table_id, !x->cover->has_log || x->cover->unindexed_rows > REPEATED_ROWS_MAX);

		CHECK_FOR_INTERRUPTS();
		if (locked)
			x = open_again(o, x);
		if (locked && is_complete(x))
			bifang_unlock_key_index(key->table_id);
		else
			x = add_missing(o, x);
		if (locked && x->cover->n_runs > RUNS_MAX && bifang_lock_key_index(key->table_id, false))
		{
			x = open_again(o, x);
			bifang_keys_merge(x);
			x = open_again(o, x);
		}
	}
	return x;
}

void
bifang_keys_maintain(const BifangOptions *o, int64 table_id)
{
	MemoryContext cxt;
	MemoryContext caller;
	BifangKeyIndex *x;
	BifangKey key;

	if (!bifang_key_find(table_id, SnapshotSelf, &key) || !bifang_lock_key_index(table_id, false))
		return;
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang keys", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(cxt);
	x = add_missing(o, bifang_keys_open(o, &key));
	bifang_key_entries_prune(table_id, &x->lake->plan->covered_parquet, x->snap);
	bifang_key_state_set(&x->key, &x->lake->plan->covered_parquet);
	bifang_keys_merge(x);
	UnregisterSnapshot(x->snap);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
}
