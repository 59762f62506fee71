/*
 * iceberg/serve/confine.c: see confine.h.
 */
#include "iceberg/serve/confine.h"

#include "base/map.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/spec/json.h"
#include "iceberg/table/internal.h"

#define ENTRY_BYTES_MAX ((size_t) 256 << 20)

typedef struct Search
{
	BfArena *arena;
	BfArena *entries; /* is reset for each entry of a manifest */
	const BfIceMetadata *base;
	BfIceTable table; /* has only the location, and the new metadata */

	const BfIceSnapshot *parent; /* of the snapshot in hand; NULL = the base lacks it */
	bool has_parent_files;
	BfMap known; /* recorded paths of manifests and files that are accepted */
	const char *outside;
} Search;

static bool
is_known(const Search *s, const char *path)
{
	return bf_map_find(&s->known, path, strlen(path), bf_map_hash(&s->known, path, strlen(path))) !=
		   NULL;
}

static BfStatus
accept_path(Search *s, const char *path, BfError *err)
{
	int64_t *value;

	return bf_map_put(&s->known, path, strlen(path), bf_map_hash(&s->known, path, strlen(path)), 0,
					  &value, err);
}

static bool
is_below_property(const Search *s, const char *key, const char *path)
{
	const char *recorded = s->base != NULL ? bf_ice_property(s->base, key) : NULL;
	BfError ignored = {0};
	const char *dir;

	return recorded != NULL &&
		   bf_location_resolve(s->entries, &s->table.location, recorded, &dir, &ignored) == BF_OK &&
		   strncmp(path, dir, strlen(dir)) == 0 && path[strlen(dir)] == '/' &&
		   strstr(path, "/../") == NULL;
}

/* A logical file's path names a ledger, which may be another table's. */
static bool
is_inside(const Search *s, const char *recorded)
{
	BfError ignored = {0};
	const char *path;

	return strncmp(recorded, "bifang:", strlen("bifang:")) != 0 &&
		   bf_location_resolve(s->entries, &s->table.location, recorded, &path, &ignored) ==
			   BF_OK &&
		   (bf_location_inside(&s->table.location, path) ||
			is_below_property(s, BF_ICE_DATA_PATH, path) ||
			is_below_property(s, BF_ICE_METADATA_PATH, path));
}

static BfStatus
read_manifest(Search *s, const BfIceManifest *m, BfIceFileVisit visit, BfError *err)
{
	const char *path;

	BF_TRY(bf_location_resolve(s->arena, &s->table.location, m->path, &path, err));
	return bf_ice_read_manifest(s->entries, bf_ice_file(&s->table, path, 0), m, s->table.metadata,
								NULL, visit, s, err);
}

static BfStatus
accept_file(void *arg, const BfIceFile *file, BfError *err)
{
	Search *s = arg;

	if (file->status != BF_ICE_DELETED && !is_inside(s, file->path))
		BF_TRY(accept_path(s, file->path, err));
	bf_arena_reset(s->entries);
	return BF_OK;
}

/* A deleted entry counts too, since an engine's expiry deletes its file. */
static BfStatus
check_file(void *arg, const BfIceFile *file, BfError *err)
{
	Search *s = arg;

	if (s->outside == NULL && !is_known(s, file->path) && !is_inside(s, file->path))
		BF_TRY_PTR(s->arena, s->outside, bf_arena_strdup(s->arena, file->path), err);
	bf_arena_reset(s->entries);
	return BF_OK;
}

/* Accepts the parent's manifests, or with `files` its files that lie elsewhere. */
static BfStatus
accept_parent(Search *s, bool files, BfError *err)
{
	BfIceManifest *manifests;
	int32_t n;

	if (s->parent == NULL)
		return BF_OK;
	BF_TRY(bfi_snapshot_manifests(s->arena, &s->table, s->parent, NULL, &manifests, &n, err));
	for (int32_t i = 0; i < n; i++)
		BF_TRY(files ? read_manifest(s, &manifests[i], accept_file, err)
					 : accept_path(s, manifests[i].path, err));
	return BF_OK;
}

/* Few tables have files elsewhere, so the parent's files are read only when one turns up. */
static BfStatus
check_manifest(Search *s, const BfIceManifest *m, BfError *err)
{
	if (!is_inside(s, m->path))
	{
		s->outside = m->path;
		return BF_OK;
	}
	BF_TRY(read_manifest(s, m, check_file, err));
	if (s->outside != NULL && !s->has_parent_files)
	{
		s->outside = NULL;
		s->has_parent_files = true;
		BF_TRY(accept_parent(s, true, err));
		BF_TRY(read_manifest(s, m, check_file, err));
	}
	return accept_path(s, m->path, err);
}

static BfStatus
check_snapshot(Search *s, const BfIceSnapshot *snapshot, BfError *err)
{
	const BfIceSnapshot *parent =
		s->base != NULL ? bf_ice_snapshot(s->base, snapshot->parent_id) : NULL;
	BfIceManifest *manifests;
	int32_t n;

	if (snapshot->manifest_list != NULL && !is_inside(s, snapshot->manifest_list))
	{
		s->outside = snapshot->manifest_list;
		return BF_OK;
	}
	if (parent != NULL && parent != s->parent)
	{
		s->parent = parent;
		s->has_parent_files = false;
		BF_TRY(accept_parent(s, false, err));
	}
	BF_TRY(bfi_snapshot_manifests(s->arena, &s->table, snapshot, NULL, &manifests, &n, err));
	for (int32_t i = 0; i < n && s->outside == NULL; i++)
		if (!is_known(s, manifests[i].path))
			BF_TRY(check_manifest(s, &manifests[i], err));
	return BF_OK;
}

static bool
is_unchanged(const BfIceMetadata *base, const BfIceSnapshot *s)
{
	const BfIceSnapshot *was = base != NULL ? bf_ice_snapshot(base, s->id) : NULL;

	if (was == NULL || (was->manifest_list == NULL) != (s->manifest_list == NULL))
		return false;
	if (s->manifest_list != NULL)
		return strcmp(was->manifest_list, s->manifest_list) == 0;
	for (int32_t i = 0; i < s->n_manifests; i++)
		if (i >= was->n_manifests || strcmp(was->manifests[i], s->manifests[i]) != 0)
			return false;
	return true;
}

static bool
has_statistics_file(const json_t *files, const char *path)
{
	for (size_t i = 0; i < json_array_size(files); i++)
	{
		const char *other = bf_ice_json_text(json_array_get(files, i), "statistics-path");

		if (other != NULL && strcmp(other, path) == 0)
			return true;
	}
	return false;
}

/* An engine that expires a snapshot deletes its statistics files, with that engine's own rights. */
static void
check_statistics(Search *s, const char *key)
{
	const json_t *before = s->base != NULL ? json_object_get(s->base->json, key) : NULL;
	const json_t *files = json_object_get(s->table.metadata->json, key);

	for (size_t i = 0; i < json_array_size(files) && s->outside == NULL; i++)
	{
		const char *path = bf_ice_json_text(json_array_get(files, i), "statistics-path");

		if (path != NULL && !is_inside(s, path) && !has_statistics_file(before, path))
			s->outside = path;
		bf_arena_reset(s->entries);
	}
}

BfStatus
bf_ice_serve_find_outside(BfArena *a, const BfLocation *location, const BfIceMetadata *base,
						  BfIceMetadata *next, const char **outside, BfError *err)
{
	Search s = {.arena = a,
				.entries = bf_arena_new(bf_arena_host(a), "manifest entry", ENTRY_BYTES_MAX),
				.base = base,
				.table = {.location = *location, .metadata = next}};
	BfStatus status = BF_OK;

	if (s.entries == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	bf_map_init(&s.known, a, 0);
	check_statistics(&s, "statistics");
	check_statistics(&s, "partition-statistics");
	for (int32_t i = 0; i < next->snapshots.n && status == BF_OK && s.outside == NULL; i++)
		if (!is_unchanged(base, &next->snapshots.all[i]))
			status = check_snapshot(&s, &next->snapshots.all[i], err);
	bf_arena_free(s.entries);
	*outside = s.outside;
	return status;
}
