/*
 * pg/maintain/gc/purge.c: the ledgers and directories of a table that has left the catalog become
 * garbage.
 */
#include "pg/maintain/gc/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/log/segment_cache.h"
#include "pg/catalog/tables/walls.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"
#include "pg/table/owner/witness.h"

/* Only tables of release 0.1 have this part, and that release had no stores. */
static bool
may_exist(const char *name, const char *path)
{
	BifangFileId id;

	return strcmp(name, BF_OLD_OFFLOAD_DIR) != 0 || (!bf_is_uri(path) && bifang_file_id(path, &id));
}

BfIceTable *
bifang_table_without_metadata(const BifangLakeTable *row)
{
	BfIceTable *t = palloc0(sizeof *t);

	t->metadata = palloc0(sizeof *t->metadata);
	t->metadata->uuid = row->uuid != NULL ? row->uuid : "";
	t->location.store = bifang_store_of_row(row);
	t->location.found = bifang_table_directory(row->metadata_location);
	return t;
}

/* Queues the known subdirectories of a table, because other files in its directory are not ours. */
static void
queue_parts(const char *dir, TimestampTz dropped_at)
{
	for (int i = 0; i < BF_TABLE_PARTS; i++)
	{
		const char *part = psprintf("%s/%s", dir, bf_table_parts[i]);

		if (may_exist(bf_table_parts[i], part))
			bifang_catalog_insert_garbage_since(part, true, "table dropped", dropped_at);
	}
}

void
bifang_purge_directory(const char *table_uuid, const char *dir)
{
	bifang_witness_purge(table_uuid, dir);
	queue_parts(dir, GetCurrentTimestamp());
}

void
bifang_purge_table(const BifangLakeTable *row, const BfIceTable *t, TimestampTz dropped_at)
{
	const char *root = bifang_table_offload_root(t);
	Snapshot snap;
	List *ledgers;

	Assert(bifang_table_is_locked(row->id, BIFANG_TABLE_DROP));
	snap = RegisterSnapshot(GetLatestSnapshot());
	ledgers = bifang_catalog_ledgers(row->id, snap);
	bifang_foreach (BifangLedger, l, ledgers)
	{
		CHECK_FOR_INTERRUPTS();
		(void) bifang_writer_retire(l->id);
		bifang_catalog_delete_ledger(l->id);
		(void) bifang_catalog_prune_appends(l->id, PG_INT64_MAX, snap);
		bifang_ledger_delete_tail(l, snap);
		if (l->state != BIFANG_LEDGER_OFFLOADED && bifang_owner_has_directory(l))
			bifang_catalog_insert_garbage_since(l->live_dir, true, "table dropped", dropped_at);
	}
	UnregisterSnapshot(snap);
	bifang_deleted_drop(row->id);
	bifang_witness_purge(t->metadata->uuid, t->location.found);
	if (root != NULL &&
		bifang_owner_of(t->location.store, root, t->metadata->uuid) == BIFANG_OWNER_OURS)
		bifang_catalog_insert_garbage_since(psprintf("%s/" BF_OFFLOAD_DIR, root), true,
											"table dropped", dropped_at);
	bifang_foreach (const char, dir, bifang_former_directories(t))
		queue_parts(dir, dropped_at);
	queue_parts(t->location.found, dropped_at);
}

/* A client has deleted the metadata file. A missing directory may only be an unmounted disk. */
static bool
is_wiped(const BifangLakeTable *row, BfStatus status)
{
	BifangFileId id;

	return status == BF_ERR_NOTFOUND &&
		   (bf_is_uri(row->metadata_location) ||
			bifang_file_id(bifang_parent_of(row->metadata_location), &id));
}

/* A table whose metadata cannot be read waits for another run, unless it is wiped or still has its
 * ownership marker. Files that are not this database's own stay, as after
 * bifang.drop_table() without purge. */
static void
purge_dropped(void *arg)
{
	const BifangDropped *d = arg;
	BfArena *arena = bifang_arena(CurrentMemoryContext, "dropped table", BIFANG_ARENA_MAX_METADATA);
	const BifangLakeTable *row = &d->table;
	BfIceTable *t;
	BfError err = {0};
	BfStatus status =
		bf_ice_load(arena, bifang_store_of_row(row), row->metadata_location, NULL, &t, &err);

	if (status == BF_ERR_CANCEL || (status == BF_ERR_IO && bf_is_uri(row->metadata_location)))
		bifang_report(&err);
	if (status == BF_ERR_NOTFOUND || status == BF_ERR_CORRUPT)
	{
		t = bifang_table_without_metadata(row);
		if (is_wiped(row, status) || bifang_table_may_remove(t, row->metadata_location))
			status = BF_OK;
	}
	if (status == BF_OK && bifang_try_lock_table(row->id, BIFANG_TABLE_DROP) &&
		bifang_dropped_take(d) && !d->keeps_files && strcmp(t->metadata->uuid, row->uuid) == 0 &&
		bifang_table_may_remove(t, row->metadata_location))
		bifang_purge_table(row, t, d->dropped_at);
	bifang_arena_free(arena);
}

static bool
forget_listed(void *arg, const BifangLakeTable *row)
{
	List **due = arg;
	ListCell *lc;

	foreach (lc, *due)
	{
		const BifangDropped *d = lfirst(lc);

		if (bifang_same_file(bifang_parent_of(d->table.metadata_location),
							 bifang_parent_of(row->metadata_location)))
			*due = foreach_delete_current(*due, lc);
	}
	return true;
}

/* Another engine may have registered such a table again; then it stays. */
void
bifang_purge_dropped_tables(BifangGarbageRun *run)
{
	List *due = bifang_dropped_tables();
	ListCell *lc;

	foreach (lc, due)
		if (GetCurrentTimestamp() - ((BifangDropped *) lfirst(lc))->dropped_at <
			(TimestampTz) bifang_garbage_grace_s * USECS_PER_SEC)
			due = foreach_delete_current(due, lc);
	if (due != NIL)
		bifang_catalog_visit_tables(forget_listed, &due);
	bifang_foreach (BifangDropped, dropped, due)
	{
		const BifangLakeTable *row = &dropped->table;

		CHECK_FOR_INTERRUPTS();
		if (bf_is_uri(row->metadata_location))
			(void) bifang_garbage_try_in_store(run, bifang_catalog_server(row->catalog),
											   row->metadata_location, purge_dropped, dropped);
		else
			purge_dropped(dropped);
	}
	CommandCounterIncrement();
}
