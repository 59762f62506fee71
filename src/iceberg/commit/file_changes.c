/*
 * iceberg/commit/file_changes.c: see file_changes.h.
 */
#include "iceberg/commit/file_changes.h"

#include "base/ascii.h"
#include "base/minmax.h"
#include "base/name_map.h"
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/history.h"

typedef struct Added
{
	BfIceNewFile file;
	const char *key; /* in BfIceFileChanges.removed */
	/* A compaction can give its files the number of their inputs. -1: that of the snapshot. */
	int64_t sequence_number;
} Added;

/* Deletion vectors share files. The offset of every other file is -1. */
static BfStatus
key_of(BfArena *a, const char *path, int64_t offset, const char **out, BfError *err)
{
	BF_TRY_PTR(a, *out, bf_arena_printf(a, "%lld %s", (long long) offset, path), err);
	return BF_OK;
}

static BfStatus
key_of_entry(const BfIceFileChanges *x, const BfIceFile *file, const char **out, BfError *err)
{
	const char *path;

	BF_TRY(bf_location_resolve(x->arena, &x->table->location, file->path, &path, err));
	return key_of(x->arena, path, file->content == BF_ICE_DATA ? -1 : file->deletes.content_offset,
				  out, err);
}

static bool
is_removed(const BfIceFileChanges *x, const char *key)
{
	const int64_t *flag = bf_map_find_name(&x->removed, key);

	return flag != NULL && *flag != 0;
}

static BfStatus
set_removed(BfIceFileChanges *x, const char *key, bool removed, BfError *err)
{
	int64_t *flag;

	BF_TRY(bf_map_put_borrowed(&x->removed, key, strlen(key),
							   bf_map_hash(&x->removed, key, strlen(key)), 0, &flag, err));
	x->n_removed += removed - *flag;
	*flag = removed;
	return BF_OK;
}

static bool
are_same(BfIceDeletes a, BfIceDeletes b)
{
	for (int32_t i = 0; a.n == b.n && i < a.n; i++)
		if (strcmp(a.files[i]->path, b.files[i]->path) != 0 ||
			a.files[i]->vector_offset != b.files[i]->vector_offset)
			return false;
	return a.n == b.n;
}

bool
bf_ice_same_position_deletes(const BfIceDataFile *x, const BfIceDataFile *y)
{
	return are_same(x->own, y->own) && are_same(x->position, y->position);
}

/* ---- reading ---- */

static BfStatus
note_old_entry(void *arg, const BfIceFile *file, BfError *err)
{
	const char *key;

	if (file->status == BF_ICE_DELETED)
		return BF_OK;
	BF_TRY(key_of_entry(arg, file, &key, err));
	return set_removed(arg, key, true, err);
}

static BfStatus
note_new_entry(void *arg, const BfIceFile *file, BfError *err)
{
	BfIceFileChanges *x = arg;
	const bool is_older = file->sequence_number < x->snapshot->sequence_number;
	Added added = {.sequence_number = is_older ? file->sequence_number : -1};

	if (file->status == BF_ICE_DELETED)
		return BF_OK;
	BF_TRY(key_of_entry(x, file, &added.key, err));
	if (is_removed(x, added.key))
		return set_removed(x, added.key, false, err);
	BF_TRY(bfi_entry_as_new(x->arena, file, true, &added.file, err));
	x->has_older_numbers |= is_older;
	x->adds_data |= file->content == BF_ICE_DATA;
	x->adds_deletes |= file->content != BF_ICE_DATA;
	return bf_buffer_append(x->added, &added, sizeof added, err);
}

typedef struct Manifests
{
	BfIceManifest *all;
	int32_t n;
} Manifests;

/* Visits the entries of the manifests in `own` that `other` lacks. */
static BfStatus
visit_difference(BfIceFileChanges *x, Manifests own, Manifests other, BfIceFileVisit visit,
				 BfError *err)
{
	const BfIceTable *t = x->table;
	int32_t *missing, n;

	BF_TRY(bfi_manifests_missing(x->arena, own.all, own.n, other.all, other.n, &missing, &n, err));
	for (int32_t i = 0; i < n; i++)
	{
		const BfIceManifest *m = &own.all[missing[i]];
		const char *path;

		BF_TRY(bf_check_cancel(bf_arena_host(x->arena), err));
		BF_TRY(bf_location_resolve(x->arena, &t->location, m->path, &path, err));
		BF_TRY(bf_ice_read_manifest(x->arena, bf_ice_file(t, path, m->length), m, t->metadata, NULL,
									visit, x, err));
	}
	return BF_OK;
}

BfStatus
bf_ice_file_changes_read(BfArena *a, const BfIceTable *t, const BfIceSnapshot *parent,
						 const BfIceSnapshot *snapshot, BfIceFileChanges *out, BfError *err)
{
	Manifests before = {0}, after;

	*out = (BfIceFileChanges){.arena = a, .table = t, .snapshot = snapshot};
	bf_map_init(&out->removed, a, (uint64_t) snapshot->id);
	BF_TRY(bf_buffer_new(a, BFI_WORK_BYTES_MAX, &out->added, err));
	if (parent != NULL)
		BF_TRY(bfi_snapshot_manifests(a, t, parent, NULL, &before.all, &before.n, err));
	BF_TRY(bfi_snapshot_manifests(a, t, snapshot, NULL, &after.all, &after.n, err));
	if (parent != NULL)
		BF_TRY(visit_difference(out, before, after, note_old_entry, err));
	return visit_difference(out, after, before, note_new_entry, err);
}

BfStatus
bf_ice_file_changes_drop_deletes(BfIceFileChanges *changes, const BfIceDataFile *f, BfError *err)
{
	for (int32_t i = 0; i < f->own.n; i++)
	{
		const BfIceDeleteFile *d = f->own.files[i];
		const char *key;

		BF_TRY(key_of(changes->arena, d->path, d->vector_offset, &key, err));
		BF_TRY(set_removed(changes, key, true, err));
	}
	return BF_OK;
}

/* ---- writing ---- */

typedef struct Writing
{
	BfIceFileChanges *changes;
	const Added *added;
	int32_t n_added;
	BfiCommit c;
	BfIceNewFile *data; /* the new data files, which the summary counts */
	int32_t n_position_files;
	int32_t n_equality_files;
	int64_t equality_rows;
} Writing;

/* The kinds of manifest that each partition spec can get. */
typedef enum Part
{
	DATA,
	DELETES,
	/* Delete files of the engine that one of ours replaces. No list names this manifest. Garbage
	 * removal finds another engine's file only through a manifest, and the engine deletes its own.
	 */
	UNUSED
} Part;

static Part
part_of(const Writing *w, const Added *added)
{
	if (added->file.content == BF_ICE_DATA)
		return DATA;
	return is_removed(w->changes, added->key) ? UNUSED : DELETES;
}

static BfStatus
leaves(void *arg, const BfIceFile *file, const char *path, bool *out, BfError *err)
{
	const char *key;

	(void) path;
	BF_TRY(key_of_entry(arg, file, &key, err));
	*out = is_removed(arg, key);
	return BF_OK;
}

static BfStatus
count_file(Writing *w, const BfIceNewFile *f, BfError *err)
{
	const bool is_equality = f->content == BF_ICE_EQUALITY_DELETES;
	BfiCommit *c = &w->c;

	if (f->content == BF_ICE_DATA)
	{
		w->data[c->n_files++] = *f;
		return BF_OK;
	}
	++*(is_equality ? &w->n_equality_files : &w->n_position_files);
	BF_TRY(
		bfi_count_add(is_equality ? &w->equality_rows : &c->added_positions, f->record_count, err));
	return bfi_count_add(&c->added_delete_bytes,
						 f->deletes.content_size > 0 ? f->deletes.content_size : f->file_size, err);
}

static BfStatus
write_part(Writing *w, int32_t spec_id, Part part, BfError *err)
{
	BfiCommit *c = &w->c;
	BfiRewrite r;

	bfi_rewrite_begin(&r, c, c->arena, NULL, NULL);
	r.snapshot_id = r.manifest.added_snapshot_id = c->main_id;
	r.manifest.sequence_number = c->sequence_number;
	for (int32_t i = 0; i < w->n_added; i++)
	{
		const Added *f = &w->added[i];

		if (f->file.spec_id != spec_id || part_of(w, f) != part)
			continue;
		BF_TRY(bfi_rewrite_add(
			&r, &f->file, f->sequence_number >= 0 ? f->sequence_number : c->sequence_number, err));
		if (part != UNUSED)
			BF_TRY(count_file(w, &f->file, err));
	}
	if (r.n == 0)
		return BF_OK;
	return part == UNUSED ? bfi_rewrite_write(&r, err)
						  : bfi_rewrite_into(&r, &c->branch.list[c->branch.n_list++], err);
}

static BfStatus
write_manifests(Writing *w, const BfIceDeleting *more, BfError *err)
{
	BfiCommit *c = &w->c;
	const BfIceSpecs *specs = &c->table->metadata->specs;

	for (int32_t i = 0; i < w->n_added; i++)
		BF_TRY(bfi_commit_check_file(c, &w->added[i].file, err));
	BF_TRY(bfi_branch_collect(&c->branch, 3 * specs->n, err));
	if (w->changes->n_removed > 0)
		BF_TRY(bfi_main_remove(c, leaves, w->changes, err));
	BF_TRY(bfi_commit_add_deletes(c, more, &w->n_position_files, err));
	BF_NEW(c->arena, w->data, w->n_added, err);
	c->files = w->data;
	for (int32_t i = 0; i < specs->n; i++)
		for (Part part = DATA; part <= UNUSED; part++)
			BF_TRY(write_part(w, specs->all[i].spec_id, part, err));
	return BF_OK;
}

/* These counts of the engine can be wrong in the new place, and ours are left out if they are 0. */
static bool
is_recounted(const char *key)
{
	static const char *const keys[] = {"deleted-data-files",
									   "deleted-records",
									   "removed-delete-files",
									   "removed-dvs",
									   "removed-position-deletes",
									   "removed-position-delete-files",
									   "removed-equality-deletes",
									   "removed-equality-delete-files",
									   "removed-files-size",
									   "added-delete-files",
									   "added-dvs",
									   "added-position-delete-files",
									   "added-position-deletes",
									   "total-files-size",
									   "total-position-deletes",
									   "total-equality-deletes"};

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (strcmp(key, keys[i]) == 0)
			return true;
	return false;
}

static BfStatus
put_deletes(const Writing *w, json_t *summary, BfError *err)
{
	const char *text = json_string_value(json_object_get(summary, "total-equality-deletes"));
	int64_t total;

	BF_TRY(bfi_commit_put_added_deletes(&w->c, w->n_position_files, summary, err));
	BF_TRY(bfi_commit_set_count(summary, "added-delete-files",
								(int64_t) w->n_position_files + w->n_equality_files, err));
	if (text == NULL || bf_ascii_number(text, strlen(text), INT64_MAX, &total) == 0)
		return BF_OK;
	BF_TRY(bfi_count_add(&total, w->equality_rows, err));
	return bfi_commit_set_count(summary, "total-equality-deletes", total, err);
}

/* The snapshot stays the engine's, and inherits its coverage like any other of an engine. */
static BfStatus
complete_summary(const Writing *w, json_t *summary, BfError *err)
{
	const BfIceSnapshot *s = w->changes->snapshot;

	json_object_del(summary, BF_ICE_WRITER);
	json_object_del(summary, BF_ICE_COVERED_PARQUET);
	if (w->n_position_files > 0 || w->n_equality_files > 0)
		BF_TRY(put_deletes(w, summary, err));
	for (int32_t i = 0; i < s->n_summary; i++)
		if (json_object_get(summary, s->summary_keys[i]) == NULL &&
			!is_recounted(s->summary_keys[i]))
			BF_TRY(
				bfi_json_set(summary, s->summary_keys[i], json_string(s->summary_values[i]), err));
	return BF_OK;
}

BfStatus
bf_ice_file_changes_write(BfIceFileChanges *changes, const BfIceTable *before, BfIceNewPlace place,
						  const BfIceDeleting *more, json_t **out, BfError *err)
{
	Writing w = {.changes = changes,
				 .added = (const Added *) (const void *) changes->added->data,
				 .n_added = (int32_t) (changes->added->len / sizeof(Added))};
	BfiCommit *c = &w.c;
	json_t *summary;

	bfi_commit_init(c, changes->arena, before, NULL, 0);
	BF_TRY(bfi_commit_begin(c, err));
	json_object_clear(c->root);
	c->branch.main = place.parent;
	c->branch.branch_head = NULL;
	c->main_id = changes->snapshot->id;
	c->sequence_number = place.sequence_number;
	c->next_row_id = place.first_row_id;
	/* DuckDB takes the snapshot with the latest time for the current one. */
	if (place.parent != NULL && place.parent->timestamp_ms < INT64_MAX)
		c->now_ms = BF_MAX(c->now_ms, place.parent->timestamp_ms + 1);
	BF_TRY(write_manifests(&w, more, err));
	BF_TRY(bfi_main_end(c, changes->snapshot->operation, &summary, err));
	*out = json_array_get(json_object_get(c->root, "snapshots"), 0);
	return complete_summary(&w, summary, err);
}
