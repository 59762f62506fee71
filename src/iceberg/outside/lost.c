/*
 * iceberg/outside/lost.c: undelivered snapshots that another engine's cleaning has destroyed.
 *
 * No snapshot of the catalog names their files, so those look like orphans, and their partition
 * spec and schema look unused. A catalog would take such a snapshot without a check, and the table
 * would then be unreadable for every engine.
 */
#include "iceberg/outside/internal.h"

#include "iceberg/table/outdated.h"

typedef struct Inspection
{
	BfArena *scratch; /* of one entry */
	const BfIceTable *table;
	const BfIceSnapshot *s;
} Inspection;

/* The store itself is asked, because a cache may still have the file. */
static BfStatus
find_file(BfArena *a, const BfIceTable *t, const char *recorded, const char **path, BfError *err)
{
	BfStoreInfo info;

	BF_TRY(bf_location_resolve(a, &t->location, recorded, path, err));
	BF_TRY(bf_store_stat(a, t->location.store, *path, &info, err));
	if (info.file.kind == BF_PATH_MISSING)
		BF_FAIL(err, BF_ERR_NOTFOUND, "%.300s is gone", *path);
	return BF_OK;
}

static BfStatus
find_added(void *arg, const BfIceFile *file, BfError *err)
{
	const Inspection *x = arg;
	const char *path;

	if (file->status == BF_ICE_ADDED && file->snapshot_id == x->s->id)
		BF_TRY(find_file(x->scratch, x->table, file->path, &path, err));
	bf_arena_reset(x->scratch);
	return BF_OK;
}

/* BF_ERR_NOTFOUND: a file or a partition spec is missing. */
static BfStatus
find_parts(BfArena *a, Inspection *x, const BfIceMetadata *now, BfError *err)
{
	const BfIceTable *t = x->table;
	BfIceManifest *list;
	const char *path;
	int32_t n;

	BF_NEVER(err, x->s->manifest_list == NULL);
	BF_TRY(bf_arena_child(a, "manifest entry", BF_ICE_RECORD_BYTES_MAX, &x->scratch, err));
	BF_TRY(find_file(a, t, x->s->manifest_list, &path, err));
	BF_TRY(bfi_snapshot_manifests(a, t, x->s, NULL, &list, &n, err));
	for (int32_t i = 0; i < n; i++)
	{
		if (list[i].added_snapshot_id != x->s->id)
			continue;
		/* Deletes of a spec that is gone are about rewritten files, which a replay follows. */
		if (!list[i].deletes && list[i].added_files != 0 &&
			bf_ice_spec(now, list[i].spec_id) == NULL)
			BF_FAIL(err, BF_ERR_NOTFOUND, "partition spec %d is gone", list[i].spec_id);
		BF_TRY(find_file(a, t, list[i].path, &path, err));
		BF_TRY(bf_ice_read_manifest(x->scratch, bf_ice_file(t, path, list[i].length), &list[i],
									t->metadata, NULL, find_added, x, err));
	}
	return BF_OK;
}

BfStatus
bfi_local_is_lost(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s, const BfIceMetadata *now,
				  bool *out, BfError *err)
{
	Inspection x = {.table = t, .s = s};
	const BfSchema *schema = bf_ice_schema(t->metadata, s->schema_id);
	BfArena *own;
	BfStatus status;

	/* Our own changes of the schema were checked against the rows. */
	*out = schema != NULL && bf_ice_schema_is_outdated(schema, bf_ice_current_schema(now)) &&
		   !bf_ice_schema_is_outdated(schema, t->schema);
	if (*out)
		return BF_OK;
	BF_TRY_PTR(a, own, bf_arena_new(bf_arena_host(a), "undelivered snapshot", BFI_WORK_BYTES_MAX),
			   err);
	status = find_parts(own, &x, now, err);
	bf_arena_free(own);
	*out = status == BF_ERR_NOTFOUND;
	if (*out)
		bf_error_clear(err);
	return *out ? BF_OK : status;
}

BfStatus
bf_ice_local_has_lost_files(BfArena *a, const BfIceLocalCopy *local, int32_t n_max, bool *out,
							BfError *err)
{
	const BfIceMetadata *m = local->table.metadata;
	const BfIceSnapshot **ours;
	int32_t n;

	*out = false;
	BF_TRY(bfi_local_undelivered(a, m, local->base.metadata, &ours, &n, err));
	for (int32_t i = 0; i < n && i < n_max && !*out; i++)
		BF_TRY(bfi_local_is_lost(a, &local->table, ours[i], m, out, err));
	return BF_OK;
}

/* ---- losing files on purpose ---- */

/* A file in the local copy's own directory may be the only copy of rows that were loaded. */
static BfStatus
remove_file(BfArena *a, const BfIceTable *t, const char *recorded, BfError *err)
{
	const size_t n = strlen(t->location.found);
	const char *path;

	BF_TRY(bf_location_resolve(a, &t->location, recorded, &path, err));
	if (strncmp(path, t->location.found, n) == 0 && path[n] == '/')
		return BF_OK;
	return bf_store_remove(a, t->location.store, &path, 1, err);
}

static BfStatus
remove_added(void *arg, const BfIceFile *file, BfError *err)
{
	const Inspection *x = arg;

	if (file->status == BF_ICE_ADDED && file->snapshot_id == x->s->id)
		BF_TRY(remove_file(x->scratch, x->table, file->path, err));
	bf_arena_reset(x->scratch);
	return BF_OK;
}

static BfStatus
remove_manifest(BfArena *a, Inspection *x, const BfIceManifest *manifest, BfError *err)
{
	const BfIceTable *t = x->table;
	const char *path;

	BF_TRY(find_file(a, t, manifest->path, &path, err));
	BF_TRY(bf_ice_read_manifest(x->scratch, bf_ice_file(t, path, manifest->length), manifest,
								t->metadata, NULL, remove_added, x, err));
	return remove_file(a, t, manifest->path, err);
}

static BfStatus
unless_gone(BfStatus status, BfError *err)
{
	if (status != BF_ERR_NOTFOUND)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

/* A file goes before the file that names it, so an interrupted removal can be repeated. */
static BfStatus
remove_parts(BfArena *a, Inspection *x, BfError *err)
{
	BfIceManifest *list;
	int32_t n;

	BF_NEVER(err, x->s->manifest_list == NULL);
	BF_TRY(bfi_snapshot_manifests(a, x->table, x->s, NULL, &list, &n, err));
	for (int32_t i = 0; i < n; i++)
		if (list[i].added_snapshot_id == x->s->id)
			BF_TRY(unless_gone(remove_manifest(a, x, &list[i], err), err));
	return remove_file(a, x->table, x->s->manifest_list, err);
}

BfStatus
bf_ice_local_remove_undelivered(BfArena *a, const BfIceLocalCopy *local,
								const BfIceOutside *outside, BfError *err)
{
	const BfIceMetadata *m = local->table.metadata;
	Inspection x = {.table = &local->table};
	const BfIceSnapshot **ours;
	int32_t n;

	if (bfi_last_delivered_id(outside->metadata, m->uuid) > 0)
		return BF_OK;
	BF_TRY(bfi_local_undelivered(a, m, local->base.metadata, &ours, &n, err));
	BF_TRY(bf_arena_child(a, "manifest entry", BF_ICE_RECORD_BYTES_MAX, &x.scratch, err));
	for (int32_t i = 0; i < n; i++)
	{
		x.s = ours[i];
		BF_TRY(unless_gone(remove_parts(a, &x, err), err));
	}
	return BF_OK;
}

bool
bf_ice_is_withdrawn(const BfIceMerge *how, int64_t snapshot_id)
{
	for (int32_t i = 0; i < how->n_withdrawn; i++)
		if (how->withdrawn[i]->id == snapshot_id)
			return true;
	return false;
}
