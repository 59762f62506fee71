/*
 * lake/maintain/snapshot_files.c: see snapshot_files.h.
 */
#include "lake/maintain/snapshot_files.h"

#include <string.h>

#include "base/name_map.h"
#include "iceberg/spec/manifest.h"
#include "iceberg/table/history.h"

#define ARENA_BYTES_MAX ((size_t) 1 << 30)

typedef struct Files
{
	const BfIceTable *t;
	BfArena *arena;
	BfArena *lists;	  /* holds one manifest list */
	BfArena *scratch; /* holds one manifest entry */
	BfMap seen;
	BfMap canonical; /* the canonical forms that differ from their paths */
	BfNames *paths;	 /* gets those that are seen for the first time; may be NULL */
} Files;

static BfStatus
begin(Files *f, BfArena *a, const BfIceTable *t, uint64_t seed, BfError *err)
{
	*f = (Files){.t = t, .arena = a};
	bf_map_init(&f->seen, a, seed);
	bf_map_init(&f->canonical, a, seed);
	BF_TRY(bf_arena_child(a, "manifests", ARENA_BYTES_MAX, &f->lists, err));
	return bf_arena_child(a, "manifest entry", ARENA_BYTES_MAX, &f->scratch, err);
}

/* Adds a file. Sets *path to NULL if the file was seen before. */
static BfStatus
add(Files *f, BfArena *a, const char *recorded, const char **path, BfError *err)
{
	const char *canonical;

	BF_TRY(bf_location_resolve(a, &f->t->location, recorded, path, err));
	if (bf_map_find_name(&f->seen, *path) != NULL)
	{
		*path = NULL;
		return BF_OK;
	}
	if (f->paths != NULL)
		BF_TRY(bf_names_add(f->arena, f->paths, bf_arena_strdup(f->arena, *path), err));
	BF_TRY(bf_location_canonical(a, *path, &canonical, err));
	if (strcmp(canonical, *path) != 0)
		BF_TRY(bf_map_add_name(&f->canonical, canonical, 0, err));
	return bf_map_add_name(&f->seen, *path, 0, err);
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
static BfStatus
add_snapshots(Files *f, const BfIceMetadata *m, const BfIceMetadata *except, BfError *err)
{
	for (int32_t i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];

		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		if (bf_ice_is_of_bifang(s) || (except != NULL && bf_ice_snapshot(except, s->id) != NULL))
			continue;
		BF_TRY(add_manifests(f, f->lists, s, err));
		bf_arena_reset(f->lists);
	}
	return BF_OK;
}

BfStatus
bf_files_of_lost_snapshots(BfArena *a, const BfIceTable *before, const BfIceMetadata *after,
						   uint64_t seed, BfNames *out, BfError *err)
{
	Files f;

	*out = (BfNames){0};
	BF_TRY(begin(&f, a, before, seed, err));
	BF_TRY(add_snapshots(&f, after, NULL, err));
	f.paths = out;
	return add_snapshots(&f, before->metadata, after, err);
}

/* A store with real directories has one file under a//b and a/b, so either name keeps both. */
static bool
may_name(const Files *f, const char *path, const char *canonical)
{
	return bf_map_find_name(&f->seen, path) != NULL ||
		   bf_map_find_name(&f->seen, canonical) != NULL ||
		   bf_map_find_name(&f->canonical, canonical) != NULL;
}

BfStatus
bf_files_exclude_needed(BfArena *a, const BfIceTable *t, uint64_t seed, BfNames *paths,
						BfError *err)
{
	int32_t n = 0;
	Files f;

	BF_TRY(begin(&f, a, t, seed, err));
	BF_TRY(add_snapshots(&f, t->metadata, NULL, err));
	for (int32_t i = 0; i < paths->n; i++)
	{
		const char *canonical;

		bf_arena_reset(f.scratch);
		BF_TRY(bf_location_canonical(f.scratch, paths->all[i], &canonical, err));
		if (!may_name(&f, paths->all[i], canonical))
			paths->all[n++] = paths->all[i];
	}
	paths->n = n;
	return BF_OK;
}
