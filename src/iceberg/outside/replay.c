/*
 * iceberg/outside/replay.c: one of our snapshots is made again on another parent.
 *
 * A snapshot that publishes deletes gets new delete files from the caller, who knows where those
 * rows are now.
 *
 * Of any other, its own manifests say which files it added and removed. The data files that a
 * compaction removed must have the same deletes under the new parent as under the old one. Of the
 * delete files that it removed, only those go that were about such a file alone: files of other
 * writers may need the rest. It may add delete files too, which are about its own new files.
 */
#include "iceberg/outside/internal.h"

#include "iceberg/table/history.h"

typedef enum Fate
{
	UNTOUCHED,
	REMOVED
} Fate;

typedef struct Added
{
	BfIceNewFile *files;
	int32_t n;
} Added;

typedef struct Replay
{
	BfiMerge *m;
	const BfIceSnapshot *s;
	bool is_copy; /* the snapshot is one of m->table, and stays there beside the new one */
	BfiCommit c;
	Added data;
	Added deletes;
	int32_t capacity;  /* of each */
	BfMap fates;	   /* of data files by path, and of delete files by offset and path */
	int32_t n_removed; /* data files */
} Replay;

static BfStatus
fate_of(Replay *r, const char *path, int64_t offset, int64_t **fate, BfError *err)
{
	BfArena *a = r->m->arena;
	const char *key;

	BF_TRY_PTR(a, key, bf_arena_printf(a, "%lld %s", (long long) offset, path), err);
	return bf_map_put_borrowed(&r->fates, key, strlen(key),
							   bf_map_hash(&r->fates, key, strlen(key)), UNTOUCHED, fate, err);
}

static BfStatus
fate_of_recorded(Replay *r, const char *recorded, int64_t **fate, BfError *err)
{
	const char *path;

	BF_NEVER(err, recorded == NULL);
	BF_TRY(bf_location_resolve(r->m->arena, &r->m->old->location, recorded, &path, err));
	return fate_of(r, path, -1, fate, err);
}

/* ---- what it did ---- */

static BfStatus
note_entry(void *arg, const BfIceFile *file, BfError *err)
{
	Replay *r = arg;
	bool data = file->content == BF_ICE_DATA;
	Added *added = data ? &r->data : &r->deletes;
	int64_t *fate;

	if (file->status == BF_ICE_EXISTING || file->snapshot_id != r->s->id)
		return BF_OK;
	if (data && file->status == BF_ICE_DELETED)
	{
		BF_TRY(fate_of_recorded(r, file->path, &fate, err));
		r->n_removed += *fate == UNTOUCHED;
		*fate = REMOVED;
	}
	if (file->status == BF_ICE_DELETED)
		return BF_OK;
	BF_DATA(err, added->n < r->capacity, -1, "a manifest adds more files than its list says");
	return bfi_entry_as_new(r->m->arena, file, true, &added->files[added->n++], err);
}

static BfStatus
read_changes(Replay *r, BfError *err)
{
	const BfIceTable *old = r->is_copy ? &r->m->table : r->m->old;
	BfArena *a = r->m->arena;
	BfIceManifest *list;
	const char *path;
	int32_t n;

	BF_TRY(bfi_snapshot_manifests(a, old, r->s, NULL, &list, &n, err));
	for (int32_t i = 0; i < n; i++)
		if (list[i].added_snapshot_id == r->s->id)
			BF_DATA(err,
					list[i].added_files >= 0 &&
						!__builtin_add_overflow(r->capacity, list[i].added_files, &r->capacity),
					-1, "a manifest list has no count of added files");
	BF_NEW(a, r->data.files, r->capacity, err);
	BF_NEW(a, r->deletes.files, r->capacity, err);
	for (int32_t i = 0; i < n; i++)
	{
		if (list[i].added_snapshot_id != r->s->id)
			continue;
		BF_TRY(bf_location_resolve(a, &old->location, list[i].path, &path, err));
		BF_TRY(bf_ice_read_manifest(a, bf_ice_file(old, path, list[i].length), &list[i],
									old->metadata, NULL, note_entry, r, err));
	}
	return BF_OK;
}

/* ---- what others did ---- */

static BfStatus
plan_of(BfArena *a, const BfIceTable *t, int64_t snapshot_id, BfIcePlan **out, BfError *err)
{
	const BfIceScan scan = {
		.point = {.main = bf_ice_snapshot(t->metadata, snapshot_id), .schema = t->schema}};

	return bf_ice_plan_scan(a, t, &scan, out, err);
}

static bool
is_as_it_was(const BfIceDataFile *then, const BfIceDataFile *now)
{
	if (bf_ice_n_deletes(then) != bf_ice_n_deletes(now))
		return false;
	for (int32_t i = 0; i < bf_ice_n_deletes(now); i++)
	{
		bool found = false;

		for (int32_t k = 0; !found && k < bf_ice_n_deletes(now); k++)
			found = strcmp(bf_ice_delete(then, i)->path, bf_ice_delete(now, k)->path) == 0 &&
					bf_ice_delete(then, i)->vector_offset == bf_ice_delete(now, k)->vector_offset;
		if (!found)
			return false;
	}
	/* A compaction has written down the row ids and sequence numbers that rows inherited. */
	return then->first_row_id == now->first_row_id &&
		   (now->first_row_id < 0 || then->sequence_number == now->sequence_number);
}

static BfStatus
index_files(BfArena *a, const BfIcePlan *plan, uint64_t seed, BfMap *out, BfError *err)
{
	bf_map_init(out, a, seed);
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const char *path = plan->files[i].path;
		int64_t *at;

		BF_TRY(bf_map_put_borrowed(out, path, strlen(path), bf_map_hash(out, path, strlen(path)), i,
								   &at, err));
	}
	return BF_OK;
}

/* None counts if another engine has expired the old parent. */
static BfStatus
count_unchanged(Replay *r, int32_t *n, BfError *err)
{
	const BfIceTable *t = &r->m->table;
	BfArena *a = r->m->arena;
	BfIcePlan *then, *now;
	BfStatus status = plan_of(a, r->m->old, r->s->parent_id, &then, err);
	BfMap files;

	if (status == BF_ERR_NOTFOUND)
	{
		bf_error_clear(err);
		return BF_OK;
	}
	BF_TRY(status);
	BF_TRY(plan_of(a, t, t->metadata->snapshots.current_id, &now, err));
	BF_TRY(index_files(a, now, r->fates.seed, &files, err));
	for (int32_t i = 0; i < then->n_files; i++)
	{
		const BfIceDataFile *f = &then->files[i];
		const int64_t *at = bf_map_find(&files, f->path, strlen(f->path),
										bf_map_hash(&files, f->path, strlen(f->path)));
		int64_t *fate;

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(fate_of(r, f->path, -1, &fate, err));
		if (*fate == UNTOUCHED || at == NULL || !is_as_it_was(f, &now->files[*at]))
			continue;
		++*n;
		for (int32_t k = 0; k < f->own.n; k++)
		{
			BF_TRY(fate_of(r, f->own.files[k]->path, f->own.files[k]->vector_offset, &fate, err));
			*fate = REMOVED;
		}
	}
	return BF_OK;
}

/* ---- the new snapshot ---- */

static BfStatus
leaves(void *arg, const BfIceFile *file, const char *path, bool *out, BfError *err)
{
	int64_t *fate;

	BF_TRY(fate_of(arg, path, file->content == BF_ICE_DATA ? -1 : file->deletes.content_offset,
				   &fate, err));
	*out = *fate == REMOVED;
	return BF_OK;
}

static bool
has_prefix(const char *key, const char *prefix)
{
	return strncmp(key, prefix, strlen(prefix)) == 0;
}

/* New delete files have their own counts. */
static BfStatus
copy_summary(const BfIceSnapshot *s, json_t *summary, BfError *err)
{
	for (int32_t i = 0; i < s->n_summary; i++)
	{
		const char *key = s->summary_keys[i];

		if (bf_ice_key_is_ours(key) || (bf_ice_changes(s) == 0 && has_prefix(key, "added-")))
			BF_TRY(bfi_json_set(summary, key, json_string(s->summary_values[i]), err));
	}
	return BF_OK;
}

static BfStatus
add_manifests(BfiCommit *c, const Added *added, BfError *err)
{
	c->files = added->files;
	c->n_files = added->n;
	return bfi_commit_add_manifests(c, c->main_id, err);
}

static BfStatus
change_files(Replay *r, json_t **summary, BfError *err)
{
	BfiCommit *c = &r->c;

	for (const BfIceNewFile *f = r->deletes.files; f < r->deletes.files + r->deletes.n; f++)
	{
		c->added_positions += f->record_count;
		c->added_delete_bytes +=
			f->deletes.content_size > 0 ? f->deletes.content_size : f->file_size;
	}
	if (r->n_removed > 0)
		BF_TRY(bfi_main_remove(c, leaves, r, err));
	/* The summary counts the commit's files as data files, so those come last. */
	BF_TRY(add_manifests(c, &r->deletes, err));
	BF_TRY(add_manifests(c, &r->data, err));
	return bfi_main_end(c, r->s->operation, summary, err);
}

/* `deleting` = NULL: the snapshot publishes no deletes. */
static BfStatus
write_snapshot(Replay *r, int64_t sequence_number, const BfIceDeleting *deleting, BfError *err)
{
	const BfIceTable *t = &r->m->table;
	BfiCommit *c = &r->c;
	json_t *summary;

	bfi_commit_init(c, r->m->arena, t, NULL, 0);
	BF_TRY(bfi_commit_begin(c, err));
	c->main_id = r->s->id;
	if (r->is_copy)
		BF_TRY(bfi_commit_new_id(c, &c->main_id, err));
	c->sequence_number = sequence_number;
	c->branch.main_dir = r->m->how->manifest_dir;
	BF_TRY(bfi_branch_collect(&c->branch, 2 * t->metadata->specs.n, err));
	BF_TRY(deleting != NULL ? bfi_main_thin(c, deleting, &summary, err)
							: change_files(r, &summary, err));
	BF_TRY(copy_summary(r->s, summary, err));
	if (t->metadata->format_version > 1)
		BF_TRY(bfi_json_set(c->root, "last-sequence-number", json_integer(sequence_number), err));
	r->m->root = c->root;
	return bfi_json_set(c->root, "last-updated-ms", json_integer(c->now_ms), err);
}

static BfStatus
publish_again(Replay *r, int64_t sequence_number, BfError *err)
{
	BfIceMerge *how = r->m->how;
	BfIceRepublishing again = {.arena = r->m->arena,
							   .table = &r->m->table,
							   .snapshot = r->s,
							   .seen = r->m->base->last_sequence_number,
							   .dir = how->manifest_dir,
							   .is_forced = how->mode == BF_ICE_MERGE_FORCE};

	BF_NEVER(err, how->republish == NULL);
	BF_TRY(how->republish(how->republish_arg, &again, err));
	if (again.conflict != NULL && !again.is_forced)
		BF_FAIL(err, BF_ERR_CONFLICT, "%s", again.conflict);
	how->n_given_up += again.conflict != NULL;
	return write_snapshot(r, sequence_number, &again.deleting, err);
}

BfStatus
bfi_merge_replay(BfiMerge *m, const BfIceSnapshot *s, int64_t sequence_number, BfError *err)
{
	Replay r = {.m = m, .s = s};
	int32_t n_unchanged = 0;

	BF_NEVER(err, s->operation == NULL);
	if (bf_ice_changes(s) > 0)
		return publish_again(&r, sequence_number, err);
	bf_map_init(&r.fates, m->arena, (uint64_t) s->id);
	BF_TRY(read_changes(&r, err));
	/* Version 3 takes no new files of position deletes. */
	if (r.deletes.n > 0 && m->table.metadata->format_version != m->old->metadata->format_version)
		return BF_OK;
	if (r.n_removed > 0)
		BF_TRY(count_unchanged(&r, &n_unchanged, err));
	return n_unchanged < r.n_removed ? BF_OK : write_snapshot(&r, sequence_number, NULL, err);
}

BfStatus
bfi_merge_append_again(BfiMerge *m, int64_t snapshot_id, BfError *err)
{
	const BfIceMetadata *now = m->table.metadata;
	Replay r = {.m = m, .s = bf_ice_snapshot(now, snapshot_id), .is_copy = true};

	BF_NEVER(err, r.s == NULL || r.s->operation == NULL);
	bf_map_init(&r.fates, m->arena, (uint64_t) snapshot_id);
	BF_TRY(read_changes(&r, err));
	BF_DATA(err, r.n_removed == 0 && r.deletes.n == 0, -1, "an append removes rows");
	BF_DATA(err, now->last_sequence_number < INT64_MAX, -1, "sequence numbers exceed 2^63");
	return write_snapshot(&r, now->last_sequence_number + 1, NULL, err);
}
