/*
 * pg/maintain/gc/outside_files.c: see outside_files.h.
 */
#include "pg/maintain/gc/outside_files.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/commit/write_properties.h"
#include "lake/maintain/snapshot_files.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/walls.h"
#include "pg/maintain/gc/places.h"
#include "pg/outside/outside.h"
#include "pg/server/host.h"

bool
bifang_is_outside_file(const BfIceTable *t, const char *path)
{
	return bf_location_is_shared(&t->location, path) && strcmp(path, t->location.shared) != 0;
}

static void
queue(int64 table_id, const BfIceTable *t, const char *path)
{
	CHECK_FOR_INTERRUPTS();
	if (bifang_is_outside_file(t, path) && bifang_is_reached_directly(t->location.shared, path))
		bifang_catalog_queue(&(BifangGarbage){.path = unconstify(char *, path),
											  .reason = "expired",
											  .queued_at = GetCurrentTimestamp(),
											  .table_id = table_id});
}

void
bifang_outside_files_queue(int64 table_id, const BfIceTable *before, const BfIceTable *after)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "shared files", BIFANG_ARENA_MAX_METADATA);
	BfNames lost;

	BIFANG_CALL(bf_files_of_lost_snapshots, a, before, after->metadata, (uint64) MyStartTimestamp,
				&lost);
	for (int32 i = 0; i < lost.n; i++)
		queue(table_id, before, lost.all[i]);
}

typedef struct Asking
{
	const BifangLakeTable *row;
	List *paths;
} Asking;

static void
ask_catalog(void *arg)
{
	Asking *x = arg;
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangOptions o = bifang_outside_options(x->row);
	const BfIceTable *t = bifang_lake_table(CurrentMemoryContext, bifang_store_of(&o),
											bifang_outside_view(&o, x->row, snap, false));
	BfArena *a = bifang_arena(CurrentMemoryContext, "shared files", BIFANG_ARENA_MAX_METADATA);
	BfNames paths = bifang_names_of_list(x->paths);

	UnregisterSnapshot(snap);
	BIFANG_CALL(bf_files_exclude_needed, a, t, (uint64) MyStartTimestamp, &paths);
	x->paths = bf_ice_property_bool(t->metadata, BF_ICE_GC_ENABLED, true)
				   ? bifang_list_of_names(paths)
				   : NIL;
}

bool
bifang_outside_files_keep_unreferenced(BifangGarbageRun *run, const BifangLakeTable *row,
									   List **paths)
{
	Asking x = {row, *paths};

	if (bifang_intents_exist(row->id) ||
		!bifang_garbage_try_in_store(run, bifang_catalog_server(row->catalog),
									 bifang_parent_of(linitial(*paths)), ask_catalog, &x))
		return false;
	*paths = x.paths;
	return true;
}
