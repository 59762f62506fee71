/*
 * A new snapshot of main: files leave it, its manifests become fewer, its list is written.
 *
 * Main's manifests are the end of the branch's list (commit_branch.c) and are changed there, so
 * that a snapshot of the branch which follows names the same. Those without a live entry are left
 * out. Where a spec has commit.manifest.min-count-to-merge small ones of data, or of deletes, they
 * become ones of up to commit.manifest.target-size-bytes.
 */
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/history.h"

BfStatus
bfi_main_record_files(BfiCommit *c, BfError *err)
{
	BfIceNewFile *files;

	BF_NEW(c->arena, files, c->n_files, err);
	for (int32_t i = 0; i < c->n_files; i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(c->arena), err));
		files[i] = c->files[i];
		if (files[i].content == BF_ICE_DATA)
			files[i].format = "PARQUET";
		if (bf_is_logical_path(files[i].path))
			BF_FAIL(err, BF_ERR_VALUE, "%.300s is the name of a logical file", files[i].path);
		BF_TRY(bfi_commit_check_file(c, &files[i], err));
		BF_TRY(bf_location_record(c->arena, &c->table->location, c->files[i].path, &files[i].path,
								  err));
	}
	c->files = files;
	return BF_OK;
}

/* The lines of n manifests become one, in the place of the first; the others have no path then. */
static BfStatus
write_as_one(BfiRewrite *r, BfiListEntry *const *old, int32_t n, BfError *err)
{
	BfiCommit *c = r->c;

	for (int32_t i = 0; n > 1 && i < n; i++)
		bfi_manifest_announce(r->arena, c->table, &old[i]->manifest);
	for (int32_t i = 0; i < n; i++)
		BF_TRY(bfi_rewrite_read(r, &old[i]->manifest, err));
	BF_DATA(err, r->n > 0, -1, "%.300s does not have the files that its list counts",
			old[0]->manifest.path);
	r->manifest.sequence_number = c->sequence_number;
	r->manifest.added_snapshot_id = r->snapshot_id;
	BF_TRY(bfi_rewrite_into(r, old[0], err));
	for (int32_t i = 1; i < n; i++)
		old[i]->manifest.path = NULL;
	return BF_OK;
}

static BfStatus
write_again(BfiCommit *c, BfiListEntry *const *old, int32_t n, int64_t snapshot_id,
			bool (*goes)(void *arg, const BfIceFile *file), void *arg, BfError *err)
{
	BfArena *arena = bf_arena_new(bf_arena_host(c->arena), "manifests", BFI_WORK_BYTES_MAX);
	BfiRewrite r;
	BfStatus status;

	BF_ASSERT(n > 0);
	if (arena == NULL)
		return bf_arena_fail(c->arena, 0, err);
	bfi_rewrite_begin(&r, c, arena, goes, arg);
	r.snapshot_id = snapshot_id;
	status = write_as_one(&r, old, n, err);
	bf_arena_free(arena);
	return status;
}

/* ---- files that leave ---- */

/* Most manifests stay, so they are looked through before anything is kept of them. */
typedef struct Leaving
{
	BfiCommit *c;
	BfiNewLeaves leaves;
	void *arg;
	BfArena *scratch;
	BfBuffer *answers; /* a byte for each live entry */
	size_t at;
	bool any;
} Leaving;

static BfStatus
ask_of_line(void *arg, const BfIceFile *file, BfError *err)
{
	Leaving *l = arg;
	BfiRemoved *sum = &l->c->removed;
	const char *path = file->path;
	bool goes = false;

	if (file->status != BF_ICE_DELETED)
	{
		if (!bf_is_logical_path(path))
			BF_TRY(bf_location_resolve(l->scratch, &l->c->table->location, file->path, &path, err));
		BF_TRY(l->leaves(l->arg, file, path, &goes, err));
		BF_TRY(bf_buffer_u8(l->answers, goes, err));
	}
	if (goes)
	{
		BF_ASSERT((size_t) file->content < sizeof sum->files / sizeof *sum->files);
		l->any = true;
		sum->files[file->content]++;
		sum->vectors += file->deletes.content_size > 0;
		BF_TRY(bfi_count_add(&sum->rows[file->content],
							 file->record_count > 0 ? file->record_count : 0, err));
		BF_TRY(bfi_count_add(
			&sum->bytes,
			file->deletes.content_size > 0 ? file->deletes.content_size : file->file_size, err));
	}
	bf_arena_reset(l->scratch);
	return BF_OK;
}

static bool
as_answered(void *arg, const BfIceFile *file)
{
	Leaving *l = arg;

	(void) file;
	return l->at < l->answers->len && l->answers->data[l->at++] != 0;
}

static BfStatus
remove_from(Leaving *l, BfiListEntry *e, BfError *err)
{
	const BfIceTable *t = l->c->table;
	const char *path;

	l->any = false;
	l->at = l->answers->len = 0;
	BF_TRY(bf_location_resolve(l->c->arena, &t->location, e->manifest.path, &path, err));
	BF_TRY(bf_ice_read_manifest(l->scratch, bf_ice_file(t, path, e->manifest.length), &e->manifest,
								t->metadata, NULL, ask_of_line, l, err));
	return l->any ? write_again(l->c, &e, 1, l->c->main_id, as_answered, l, err) : BF_OK;
}

BfStatus
bfi_main_remove(BfiCommit *c, BfiNewLeaves leaves, void *arg, BfError *err)
{
	Leaving l = {.c = c, .leaves = leaves, .arg = arg};
	BfiBranch *b = &c->branch;
	BfStatus status = BF_OK;

	BF_ASSERT(b->list != NULL);
	BF_TRY(bf_buffer_new(c->arena, BFI_WORK_BYTES_MAX, &l.answers, err));
	BF_TRY_PTR(c->arena, l.scratch,
			   bf_arena_new(bf_arena_host(c->arena), "manifest entry", BF_ICE_RECORD_BYTES_MAX),
			   err);
	for (int32_t i = b->n_logical_manifests; i < b->n_list; i++)
		bfi_manifest_announce(c->arena, c->table, &b->list[i].manifest);
	for (int32_t i = b->n_logical_manifests; status == BF_OK && i < b->n_list; i++)
		status = remove_from(&l, &b->list[i], err);
	bf_arena_free(l.scratch);
	return status;
}

/* ---- fewer manifests ---- */

static bool
none_goes(void *arg, const BfIceFile *file)
{
	(void) arg;
	(void) file;
	return false;
}

BfStatus
bfi_manifest_renew(BfiCommit *c, BfiListEntry *e, int64_t snapshot_id, BfError *err)
{
	return write_again(c, &e, 1, snapshot_id, none_goes, NULL, err);
}

/* What this snapshot adds and deletes stays apart, where readers of its changes look for it. */
static bool
is_of_before(const BfiCommit *c, const BfIceManifest *m)
{
	return m->path != NULL && m->added_snapshot_id != c->main_id;
}

/* No commit fails for manifests that can't be written again, or are too much: they stay. */
static BfStatus
merge_some(BfiCommit *c, BfiListEntry *const *old, int32_t n, BfError *err)
{
	BfStatus status = n > 1 ? write_again(c, old, n, c->main_id, none_goes, NULL, err) : BF_OK;

	if (status != BF_ERR_UNSUPPORTED && status != BF_ERR_LIMIT)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

static BfStatus
merge_alike(BfiCommit *c, int32_t spec_id, bool deletes, BfiListEntry **small, BfError *err)
{
	const BfiMergeRule rule = bfi_merge_rule(c->table->metadata);
	BfiBranch *b = &c->branch;
	int32_t n = 0, end = 0;

	for (int32_t i = b->n_logical_manifests; i < b->n_list; i++)
	{
		const BfIceManifest *m = &b->list[i].manifest;

		if (is_of_before(c, m) && m->spec_id == spec_id && m->deletes == deletes && m->length > 0 &&
			m->length < rule.target_bytes / 2)
			small[n++] = &b->list[i];
	}
	for (int32_t first = 0; n >= rule.min_count && first < n; first = end)
	{
		for (int64_t room = rule.target_bytes; end < n && small[end]->manifest.length <= room;
			 end++)
			room -= small[end]->manifest.length;
		BF_ASSERT(end > first);
		BF_TRY(merge_some(c, small + first, end - first, err));
	}
	return BF_OK;
}

static BfStatus
make_fewer(BfiCommit *c, BfError *err)
{
	const BfIceSpecs *specs = &c->table->metadata->specs;
	BfiBranch *b = &c->branch;
	int32_t n = b->n_logical_manifests;
	BfiListEntry **small;

	for (int32_t i = n; i < b->n_list; i++)
		if (is_of_before(c, &b->list[i].manifest) && bfi_manifest_is_empty(&b->list[i].manifest))
			b->list[i].manifest.path = NULL;
	BF_NEW(c->arena, small, b->n_list, err);
	for (int32_t i = 0; i < specs->n; i++)
	{
		BF_TRY(merge_alike(c, specs->all[i].spec_id, false, small, err));
		BF_TRY(merge_alike(c, specs->all[i].spec_id, true, small, err));
	}
	for (int32_t i = n; i < b->n_list; i++)
		if (b->list[i].manifest.path != NULL)
			b->list[n++] = b->list[i];
	/* Entries that are to be filled are empty. */
	memset(&b->list[n], 0, (size_t) (b->n_list - n) * sizeof *b->list);
	b->n_list = n;
	return BF_OK;
}

/* ---- the snapshot ---- */

/* Spark's streaming read numbers all entries of the snapshot's own manifests, existing ones too,
 * and stops at the count of added files. So the manifests with new data come before its other ones.
 */
static void
put_new_data_first(const BfiCommit *c, BfiListEntry *list, int32_t n)
{
	int32_t to = 0;

	while (to < n && is_of_before(c, &list[to].manifest))
		to++;
	for (int32_t i = to; i < n; i++)
	{
		const BfiListEntry e = list[i];

		if (is_of_before(c, &e.manifest) || e.manifest.deletes || e.manifest.added_files == 0)
			continue;
		memmove(&list[to + 1], &list[to], (size_t) (i - to) * sizeof *list);
		list[to++] = e;
	}
}

BfStatus
bfi_main_put_removed(const BfiCommit *c, json_t *summary, BfError *err)
{
	const BfiRemoved *r = &c->removed;
	const struct
	{
		const char *key;
		int64_t count;
	} counts[] = {{"deleted-data-files", r->files[BF_ICE_DATA]},
				  {"deleted-records", r->rows[BF_ICE_DATA]},
				  {"removed-delete-files",
				   r->files[BF_ICE_POSITION_DELETES] + r->files[BF_ICE_EQUALITY_DELETES]},
				  {"removed-dvs", r->vectors},
				  {"removed-position-delete-files", r->files[BF_ICE_POSITION_DELETES] - r->vectors},
				  {"removed-equality-delete-files", r->files[BF_ICE_EQUALITY_DELETES]},
				  {"removed-position-deletes", r->rows[BF_ICE_POSITION_DELETES]},
				  {"removed-equality-deletes", r->rows[BF_ICE_EQUALITY_DELETES]},
				  {"removed-files-size", r->bytes}};

	for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++)
		if (counts[i].count > 0)
			BF_TRY(bfi_commit_set_count(summary, counts[i].key, counts[i].count, err));
	return BF_OK;
}

BfStatus
bfi_main_end(BfiCommit *c, const char *operation, json_t **summary, BfError *err)
{
	BfiListEntry *list = c->branch.list + c->branch.n_logical_manifests;
	const int64_t parent = c->branch.main != NULL ? c->branch.main->id : -1;
	const char *recorded;
	int32_t n;

	BF_TRY(make_fewer(c, err));
	n = c->branch.n_list - c->branch.n_logical_manifests;
	BF_ASSERT(n >= 0);
	put_new_data_first(c, list, n);
	BF_TRY(
		bfi_commit_write_list(c, list, n, c->main_id, parent, c->sequence_number, &recorded, err));
	BF_TRY(bfi_commit_add_snapshot(c, BF_ICE_BRANCH_MAIN, c->main_id, parent, c->sequence_number,
								   recorded, summary, err));
	BF_TRY(bfi_commit_put_added(c, operation, *summary, err));
	BF_TRY(bfi_main_put_removed(c, *summary, err));
	BF_TRY(
		bfi_commit_set_count(*summary, "changed-partition-count", (int64_t) c->partitions.n, err));
	BF_TRY(bfi_commit_put_totals(c, list, n, NULL, 0, *summary, err));
	BF_TRY(bfi_json_set(*summary, BF_ICE_WRITER, json_string("bifang_fdw"), err));
	/* Also where it is empty: no ancestor has to be asked then. */
	BF_TRY(bfi_json_set(*summary, BF_ICE_COVERED_PARQUET, json_string(""), err));
	BF_TRY(bfi_commit_set_coverage(c, *summary, BF_ICE_COVERED_PARQUET, &c->branch.parquet, err));
	return bfi_commit_log_main(c, err);
}
