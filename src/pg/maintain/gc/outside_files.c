/*
 * pg/maintain/gc/outside_files.c: see outside_files.h.
 */
#include "pg/maintain/gc/outside_files.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "base/map.h"
#include "iceberg/commit/choices.h"
#include "iceberg/table/history.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/walls.h"
#include "pg/maintain/gc/places.h"
#include "pg/outside/outside.h"
#include "pg/server/host.h"

/* The files of some snapshots, each once. */
typedef struct Files
{
	const BfIceTable *t;
	BfArena *arena;
	BfArena *scratch; /* holds one manifest entry */
	BfMap seen;
	BfMap canonical; /* the canonical forms that differ from their paths */
	BfBuffer *paths; /* in the order in which they were seen, each with its NUL */
} Files;

static Files
files_of(const BfIceTable *t)
{
	Files f = {
		.t = t,
		.arena = bifang_arena(CurrentMemoryContext, "shared files", BIFANG_ARENA_MAX_METADATA),
		.scratch = bifang_arena(CurrentMemoryContext, "manifest entry", BIFANG_ARENA_MAX_METADATA)};
	BfError err = {0};

	bf_map_init(&f.seen, f.arena, (uint64) MyStartTimestamp);
	bf_map_init(&f.canonical, f.arena, (uint64) MyStartTimestamp);
	BIFANG_CHECK(bf_buffer_new(f.arena, BIFANG_ARENA_MAX_METADATA, &f.paths, &err), &err);
	return f;
}

static bool
has(const BfMap *map, const char *path)
{
	return bf_map_find(map, path, strlen(path), bf_map_hash(map, path, strlen(path))) != NULL;
}

static BfStatus
put(BfMap *map, const char *path, BfError *err)
{
	int64_t *ignored;

	return bf_map_put(map, path, strlen(path), bf_map_hash(map, path, strlen(path)), 0, &ignored,
					  err);
}

/* A store with real directories has one file under a//b and a/b, so either name keeps both. */
static bool
may_name(const Files *f, const char *path)
{
	BfError err = {0};
	const char *canonical;

	bf_arena_reset(f->scratch);
	BIFANG_CHECK(bf_location_canonical(f->scratch, path, &canonical, &err), &err);
	return has(&f->seen, path) || has(&f->seen, canonical) || has(&f->canonical, canonical);
}

/* Adds a file. Sets *path to NULL if the file was seen before. */
static BfStatus
add(Files *f, BfArena *a, const char *recorded, const char **path, BfError *err)
{
	const char *canonical;

	BF_TRY(bf_location_resolve(a, &f->t->location, recorded, path, err));
	if (has(&f->seen, *path))
	{
		*path = NULL;
		return BF_OK;
	}
	BF_TRY(bf_buffer_append(f->paths, *path, strlen(*path) + 1, err));
	BF_TRY(bf_location_canonical(a, *path, &canonical, err));
	if (strcmp(canonical, *path) != 0)
		BF_TRY(put(&f->canonical, canonical, err));
	return put(&f->seen, *path, err);
}

static BfStatus
add_entry(void *arg, const BfIceFile *file, BfError *err)
{
	Files *f = arg;
	const char *path;

	if (file->status != BF_ICE_DELETED)
		BF_TRY(add(f, f->scratch, file->path, &path, err));
	bf_arena_reset(f->scratch);
	return BF_OK;
}

static BfStatus
add_manifests(Files *f, BfArena *a, const BfIceSnapshot *s, BfError *err)
{
	BfIceManifest *list;
	const char *path;
	int32_t n = 0;

	if (s->manifest_list == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "a snapshot has no manifest list");
	BF_TRY(add(f, a, s->manifest_list, &path, err));
	if (path != NULL)
		BF_TRY(bf_ice_read_list_of(a, s, bf_ice_file(f->t, path, 0), NULL, &list, &n, err));
	for (int32_t i = 0; i < n; i++)
	{
		list[i].spec_id = BF_ICE_NO_SPEC;
		BF_TRY(add(f, a, list[i].path, &path, err));
		if (path != NULL)
			BF_TRY(bf_ice_read_manifest(f->scratch, bf_ice_file(f->t, path, list[i].length),
										&list[i], f->t->metadata, NULL, add_entry, f, err));
	}
	return BF_OK;
}

/* Adds the files of the snapshots that `except` lacks, or with NULL those of all snapshots. */
static void
add_snapshots(Files *f, const BfIceMetadata *m, const BfIceMetadata *except)
{
	for (int32_t i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];
		BfError err = {0};
		BfArena *a;

		CHECK_FOR_INTERRUPTS();
		if (bf_ice_is_of_bifang(s) || (except != NULL && bf_ice_snapshot(except, s->id) != NULL))
			continue;
		a = bifang_arena(CurrentMemoryContext, "manifests", BIFANG_ARENA_MAX_METADATA);
		BIFANG_CHECK(add_manifests(f, a, s, &err), &err);
		bifang_arena_free(a);
	}
}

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
	Files f = files_of(before);
	size_t at;

	add_snapshots(&f, after->metadata, NULL);
	at = f.paths->len;
	add_snapshots(&f, before->metadata, after->metadata);
	for (; at < f.paths->len; at += strlen((const char *) f.paths->data + at) + 1)
		queue(table_id, before, (const char *) f.paths->data + at);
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
	Files f = files_of(t);
	ListCell *lc;

	UnregisterSnapshot(snap);
	add_snapshots(&f, t->metadata, NULL);
	foreach (lc, x->paths)
		if (may_name(&f, lfirst(lc)) || !bf_ice_property_bool(t->metadata, BF_ICE_GC_ENABLED, true))
			x->paths = foreach_delete_current(x->paths, lc);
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
