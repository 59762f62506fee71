/*
 * iceberg/commit/commit_deletes.c: the part of a commit that says which rows are deleted.
 *
 * A data file has one delete file of ours at any time, which version 3 demands and version 2
 * allows, so that reading it does not become dearer with each commit. Ledgers: ledger_deletes.h.
 */
#include "iceberg/commit/commit_internal.h"

#include "base/map.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/table/history.h"

typedef struct Deleting
{
	BfArena *arena;
	const BfIceTable *table;
	const BfIceDeleting *what;
	BfMap files; /* data files and the deletes of them alone -> index into what->files */
	BfBuffer *key;
	BfArena *scratch; /* of an entry that is read */
} Deleting;

BfStatus
bf_ice_can_delete(const BfIceMetadata *m, const BfIceDataFile *f, BfError *err)
{
	const BfIceSpec *spec = bf_ice_spec(m, f->spec_id);

	BF_ASSERT(!f->logical);
	if (spec == NULL || !bfi_spec_is_writable(m, spec) ||
		!bfi_partition_is_whole(f->partition, f->n_partition))
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"rows of %.300s can't be deleted: its partition of spec %d can't be written",
				f->path, f->spec_id);
	return BF_OK;
}

/* ---- which entries of manifests are meant ---- */

/* Vectors share files; the offset of all else is -1. */
static BfStatus
make_key(Deleting *d, const char *path, int64_t offset, uint64_t *hash, BfError *err)
{
	d->key->len = 0;
	BF_TRY(bf_buffer_printf(d->key, err, "%lld %s", (long long) offset, path));
	*hash = bf_map_hash(&d->files, d->key->data, d->key->len);
	return BF_OK;
}

static BfStatus
remember(Deleting *d, const char *path, int64_t offset, int32_t index, BfError *err)
{
	uint64_t hash;
	int64_t *at;

	BF_TRY(make_key(d, path, offset, &hash, err));
	return bf_map_put(&d->files, d->key->data, d->key->len, hash, index, &at, err);
}

static BfStatus
begin(Deleting *d, BfError *err)
{
	const BfHost *host = bf_arena_host(d->arena);
	uint64_t seed;

	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&d->files, d->arena, seed);
	BF_TRY(bf_buffer_new(d->arena, BF_ICE_RECORD_BYTES_MAX, &d->key, err));
	for (int32_t i = 0; i < d->what->n_files; i++)
	{
		const BfIceDataFile *f = d->what->files[i].data;

		BF_ASSERT(!f->logical);
		BF_TRY(remember(d, f->path, -1, i, err));
		for (int32_t k = 0; k < f->own.n; k++)
			BF_TRY(remember(d, f->own.files[k]->path, f->own.files[k]->vector_offset, i, err));
	}
	return BF_OK;
}

/* *out = NULL: the entry has nothing to do with any. */
static BfStatus
thinned_of(Deleting *d, const BfIceFile *file, const char *path, BfIceThinned **out, BfError *err)
{
	uint64_t hash;
	const int64_t *at;

	BF_TRY(make_key(d, path, file->content == BF_ICE_DATA ? -1 : file->deletes.content_offset,
					&hash, err));
	at = bf_map_find(&d->files, d->key->data, d->key->len, hash);
	BF_ASSERT(at == NULL || *at < d->what->n_files);
	*out = at != NULL ? &d->what->files[*at] : NULL;
	return BF_OK;
}

static BfStatus
note_recorded(void *arg, const BfIceFile *file, BfError *err)
{
	Deleting *d = arg;
	BfIceThinned *thinned = NULL;
	const char *path;

	if (file->status != BF_ICE_DELETED && !bf_is_logical_path(file->path))
	{
		BF_TRY(bf_location_resolve(d->scratch, &d->table->location, file->path, &path, err));
		BF_TRY(thinned_of(d, file, path, &thinned, err));
	}
	if (thinned != NULL)
		BF_TRY_PTR(d->arena, thinned->recorded, bf_arena_strdup(d->arena, file->path), err);
	bf_arena_reset(d->scratch);
	return BF_OK;
}

static BfStatus
find_recorded(Deleting *d, const BfIceSnapshot *main, BfError *err)
{
	const BfIceTable *t = d->table;
	BfIceManifest *manifests;
	int32_t n;

	BF_TRY(begin(d, err));
	BF_TRY(bfi_snapshot_manifests(d->arena, t, main, NULL, &manifests, &n, err));
	for (int32_t i = 0; i < n; i++)
		bfi_manifest_announce(d->arena, t, &manifests[i]);
	for (int32_t i = 0; i < n; i++)
	{
		const char *path;

		if (manifests[i].deletes)
			continue;
		BF_TRY(bf_location_resolve(d->arena, &t->location, manifests[i].path, &path, err));
		BF_TRY(bf_ice_read_manifest(d->scratch, bf_ice_file(t, path, manifests[i].length),
									&manifests[i], t->metadata, NULL, note_recorded, d, err));
	}
	for (int32_t i = 0; i < d->what->n_files; i++)
		BF_NEVER(err, d->what->files[i].recorded == NULL);
	return BF_OK;
}

BfStatus
bf_ice_find_recorded(BfArena *a, const BfIceTable *t, const BfIceSnapshot *main,
					 BfIceDeleting *what, BfError *err)
{
	Deleting d = {.arena = a, .table = t, .what = what};
	BfStatus status;

	if (what->n_files == 0)
		return BF_OK;
	BF_TRY_PTR(a, d.scratch,
			   bf_arena_new(bf_arena_host(a), "manifest entry", BF_ICE_RECORD_BYTES_MAX), err);
	status = find_recorded(&d, main, err);
	bf_arena_free(d.scratch);
	return status;
}

/* ---- main ---- */

static BfStatus
leaves(void *arg, const BfIceFile *file, const char *path, bool *out, BfError *err)
{
	Deleting *d = arg;
	BfIceThinned *thinned;

	BF_TRY(thinned_of(d, file, path, &thinned, err));
	if (file->content == BF_ICE_DATA)
		*out = thinned != NULL && thinned->path == NULL;
	else
		*out = thinned != NULL || d->what->empties;
	return BF_OK;
}

/* Readers from before referenced_data_file go by the bounds. */
static BfStatus
describe(BfiCommit *c, const BfIceThinned *t, BfIceNewFile *out, BfError *err)
{
	BfIceBound path = {BF_ICE_DELETE_PATH_ID,
					   {(const uint8_t *) t->recorded, (uint32_t) strlen(t->recorded)}};
	BfIceFileMetrics bounds = {.n_lower = 1, .n_upper = 1, .lower = &path, .upper = &path};
	bool vector = t->vector_length > 0;

	if (c->table->metadata->format_version == 1)
		return bf_ice_check_row_changes(c->table->metadata, false, err);
	BF_NEVER(err, vector != (c->table->metadata->format_version >= 3) || t->rows <= 0);
	*out = (BfIceNewFile){.path = t->path,
						  .format = vector ? "PUFFIN" : "PARQUET",
						  .spec_id = t->data->spec_id,
						  .n_partition = t->data->n_partition,
						  .partition = t->data->partition,
						  .record_count = t->rows,
						  .file_size = t->bytes,
						  .content = BF_ICE_POSITION_DELETES,
						  .deletes = {.referenced_data_file = t->recorded,
									  .content_offset = vector ? t->vector_offset : -1,
									  .content_size = t->vector_length}};
	c->added_positions += t->rows;
	c->added_delete_bytes += vector ? t->vector_length : t->bytes;
	return bfi_metrics_again(c->arena, &bounds, &out->metrics, err);
}

/* The steps of a commit take its new files from it: so these are the deletes for a while. */
BfStatus
bfi_commit_add_deletes(BfiCommit *c, const BfIceDeleting *d, int32_t *n, BfError *err)
{
	const BfIceNewFile *others = c->files;
	const int32_t n_others = c->n_files;
	BfIceNewFile *files;

	*n = 0;
	BF_NEW(c->arena, files, d->n_files, err);
	for (int32_t i = 0; i < d->n_files; i++)
		if (d->files[i].path != NULL)
			BF_TRY(describe(c, &d->files[i], &files[(*n)++], err));
	c->files = files;
	c->n_files = *n;
	BF_TRY(bfi_main_record_files(c, err));
	BF_TRY(bfi_commit_add_manifests(c, c->main_id, err));
	c->files = others;
	c->n_files = n_others;
	return BF_OK;
}

BfStatus
bfi_commit_put_added_deletes(const BfiCommit *c, int32_t n, json_t *summary, BfError *err)
{
	int64_t bytes = c->added_delete_bytes;

	for (int32_t i = 0; i < c->n_files; i++)
		bytes += c->files[i].file_size;
	BF_TRY(bfi_commit_set_count(summary, "added-delete-files", n, err));
	if (n > 0)
		BF_TRY(bfi_commit_set_count(
			summary,
			c->table->metadata->format_version >= 3 ? "added-dvs" : "added-position-delete-files",
			n, err));
	BF_TRY(bfi_commit_set_count(summary, "added-position-deletes", c->added_positions, err));
	return bfi_commit_set_count(summary, "added-files-size", bytes, err);
}

/* The commit's new files are logical ones, which main does not get. */
BfStatus
bfi_main_thin(BfiCommit *c, const BfIceDeleting *what, json_t **summary, BfError *err)
{
	Deleting d = {.arena = c->arena, .table = c->table, .what = what};
	const int32_t n_logical = c->n_files;
	int32_t n;

	BF_TRY(begin(&d, err));
	if (what->n_files > 0)
		BF_TRY(bfi_main_remove(c, leaves, &d, err));
	BF_TRY(bfi_commit_add_deletes(c, what, &n, err));
	BF_NEVER(err, c->removed.files[BF_ICE_DATA] != what->n_files - n);
	c->n_files = 0;
	BF_TRY(bfi_main_end(c, "delete", summary, err));
	BF_TRY(bfi_commit_put_added_deletes(c, n, *summary, err));
	c->n_files = n_logical;
	return BF_OK;
}

BfStatus
bfi_commit_deletes(BfiCommit *c, const BfIceDeleting *d, BfError *err)
{
	json_t *summary;

	BF_ASSERT(d->n_changes > 0);
	BF_TRY(bfi_commit_set_ledger_deletes(c, &d->ledgers, err));
	if (d->n_files == 0)
		return BF_OK;
	BF_ASSERT(c->branch.main != NULL);
	BF_TRY(bfi_main_thin(c, d, &summary, err));
	c->sequence_number++;
	return bfi_commit_set_count(summary, BF_ICE_CHANGES, d->n_changes, err);
}
