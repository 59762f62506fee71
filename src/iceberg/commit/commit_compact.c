/*
 * Data files that give way to others with the same rows, in one commit of both branches.
 *
 * What has happened since they were read is not looked for in the history, which may have expired
 * or been rolled back: the table as it is now must have each of them with just the deletes that
 * were applied. Then the new files may have a new sequence number, and no older delete counts for
 * them. Delete files that apply to no file that stays go along.
 */
#include "base/map.h"
#include "iceberg/commit/commit_internal.h"

typedef struct Compact
{
	BfiCommit c;
	const BfIceDataFile *const *old;
	int32_t n_old;
	const BfIceDeleting *late; /* of the new files; may be NULL */
	BfMap inputs;			   /* path -> index into `old` */
	BfMap needed;			   /* of deletes: path, and where in it a vector stands */
	BfMap seen;				   /* places in the arrays of deletes that files share */
	BfBuffer *key;
} Compact;

static bool
partition_can_be_written(const BfIceMetadata *m, int32_t spec_id, const BfValue *values, int32_t n)
{
	const BfIceSpec *spec = bf_ice_spec(m, spec_id);

	return spec != NULL && bfi_spec_is_writable(m, spec) && bfi_partition_is_whole(values, n);
}

/* Geometries are read without their reference system. */
static bool
would_change(const BfField *fields, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
		if (fields[i].type.kind == BF_KIND_GEOMETRY ||
			would_change(fields[i].children, fields[i].n_children))
			return true;
	return false;
}

bool
bf_ice_can_compact(const BfIceMetadata *m, const BfIceDataFile *f)
{
	const BfSchema *schema = bf_ice_current_schema(m);
	BfError ignored;

	/* The new file would have two columns of one name. */
	if (m->format_version >= 3 &&
		bfi_check_lineage_names(schema->fields, schema->n_fields, &ignored) != BF_OK)
		return false;
	return f->record_count >= 0 && !would_change(schema->fields, schema->n_fields) &&
		   partition_can_be_written(m, f->spec_id, f->partition, f->n_partition);
}

static const BfIceDataFile *
input_of(const Compact *x, const char *path)
{
	const int64_t *at =
		bf_map_find(&x->inputs, path, strlen(path), bf_map_hash(&x->inputs, path, strlen(path)));

	BF_ASSERT(at == NULL || *at < x->n_old);
	return at != NULL ? x->old[*at] : NULL;
}

static BfStatus
begin_maps(Compact *x, BfError *err)
{
	BfArena *a = x->c.arena;
	uint64_t seed;

	BF_TRY(bf_arena_host(a)->random(bf_arena_host(a), &seed, sizeof seed, err));
	bf_map_init(&x->inputs, a, seed);
	bf_map_init(&x->needed, a, seed);
	bf_map_init(&x->seen, a, seed);
	for (int32_t i = 0; i < x->n_old; i++)
	{
		const char *path = x->old[i]->path;
		int64_t *at;

		BF_TRY(bf_map_put_borrowed(&x->inputs, path, strlen(path),
								   bf_map_hash(&x->inputs, path, strlen(path)), i, &at, err));
		BF_NEVER(err, *at != i || x->old[i]->logical);
	}
	return bf_buffer_new(a, BF_ICE_RECORD_BYTES_MAX, &x->key, err);
}

/* ---- deletes that are still needed ---- */

static BfStatus
needed_flag(Compact *x, const char *path, int64_t offset, int64_t **flag, BfError *err)
{
	BfBuffer *key = x->key;

	key->len = 0;
	BF_TRY(bf_buffer_printf(key, err, "%lld %s", (long long) offset, path));
	return bf_map_put(&x->needed, key->data, key->len, bf_map_hash(&x->needed, key->data, key->len),
					  false, flag, err);
}

/* Each is the end of an array: from a place that was seen on, all were. */
static BfStatus
keep_deletes(Compact *x, BfIceDeletes deletes, BfError *err)
{
	for (int32_t i = 0; i < deletes.n; i++)
	{
		int64_t *flag;

		BF_TRY(
			bf_map_put_number(&x->seen, (int64_t) (intptr_t) &deletes.files[i], false, &flag, err));
		if (*flag)
			break;
		*flag = true;
		BF_TRY(needed_flag(x, deletes.files[i]->path, deletes.files[i]->vector_offset, &flag, err));
		*flag = true;
	}
	return BF_OK;
}

static BfStatus
leaves(void *arg, const BfIceFile *file, const char *path, bool *out, BfError *err)
{
	Compact *x = arg;
	int64_t *needed;

	if (file->content == BF_ICE_DATA)
	{
		*out = input_of(x, path) != NULL;
		return BF_OK;
	}
	BF_TRY(needed_flag(x, path, file->deletes.content_offset, &needed, err));
	*out = !*needed && partition_can_be_written(x->c.table->metadata, file->spec_id,
												file->partition, file->n_partition);
	return BF_OK;
}

/* ---- what must still be so ---- */

static bool
is_as_it_was(const BfIceDataFile *then, const BfIceDataFile *now)
{
	BF_ASSERT(strcmp(then->path, now->path) == 0);
	if (bf_ice_n_deletes(then) != bf_ice_n_deletes(now))
		return false;
	for (int32_t i = 0; then != now && i < bf_ice_n_deletes(now); i++)
	{
		const BfIceDeleteFile *a = bf_ice_delete(then, i), *b = bf_ice_delete(now, i);

		if (strcmp(a->path, b->path) != 0 || a->vector_offset != b->vector_offset)
			return false;
	}
	/* What rows inherited stands in the new files. */
	return then->first_row_id == now->first_row_id &&
		   (now->first_row_id < 0 || then->sequence_number == now->sequence_number);
}

static BfStatus
check_inputs(Compact *x, const BfIcePlan *plan, BfError *err)
{
	int32_t found = 0;

	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *now = &plan->files[i], *then = input_of(x, now->path);

		BF_TRY(bf_check_cancel(bf_arena_host(x->c.arena), err));
		if (then == NULL)
		{
			BF_TRY(keep_deletes(x, now->own, err));
			BF_TRY(keep_deletes(x, now->position, err));
			BF_TRY(keep_deletes(x, now->equality, err));
		}
		else if (is_as_it_was(then, now))
			found++;
	}
	if (found != x->n_old)
		BF_FAIL(err, BF_ERR_CONFLICT, "%d data files were removed or changed since they were read",
				x->n_old - found);
	return BF_OK;
}

/* All rows of inputs without deletes are there, and no more than all. */
static BfStatus
check_rows(const Compact *x, BfError *err)
{
	int64_t least = 0, most = 0, written = 0;

	for (int32_t i = 0; i < x->n_old; i++)
	{
		BF_TRY(bfi_count_add(&most, x->old[i]->record_count, err));
		least += bf_ice_n_deletes(x->old[i]) == 0 ? x->old[i]->record_count : 0;
	}
	for (int32_t i = 0; i < x->c.n_files; i++)
		BF_TRY(bfi_count_add(&written, x->c.files[i].record_count, err));
	/* Late deletes also take the rows of inputs that have left the table. */
	for (int32_t i = 0; x->late != NULL && i < x->late->n_files; i++)
		BF_TRY(bfi_count_add(&most, x->late->files[i].rows, err));
	BF_ASSERT(least <= most);
	if (written < least || written > most)
		BF_FAIL(err, BF_ERR_VALUE, "%lld rows were written of files that have %lld",
				(long long) written, (long long) most);
	return BF_OK;
}

static BfStatus
commit_compacted(Compact *x, const BfIcePlan *plan, const char **metadata_path, BfError *err)
{
	BfiCommit *c = &x->c;
	json_t *summary;
	int32_t n_late = 0;

	BF_TRY(begin_maps(x, err));
	BF_TRY(check_inputs(x, plan, err));
	BF_TRY(check_rows(x, err));
	BF_TRY(bfi_main_record_files(c, err));
	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY(bfi_branch_collect(&c->branch, 2 * c->table->metadata->specs.n, err));
	BF_TRY(bfi_branch_add(&c->branch, NULL, 0, NULL, err));
	BF_TRY(bfi_main_remove(c, leaves, x, err));
	BF_NEVER(err, c->removed.files[BF_ICE_DATA] < x->n_old);
	BF_TRY(bfi_commit_add_manifests(c, c->main_id, err));
	if (x->late != NULL)
		BF_TRY(bfi_commit_add_deletes(c, x->late, &n_late, err));
	BF_TRY(bfi_main_end(c, "replace", &summary, err));
	if (n_late > 0)
		BF_TRY(bfi_commit_put_added_deletes(c, n_late, summary, err));
	if (c->branch.branch_head != NULL)
	{
		c->sequence_number++;
		c->parent_id = c->branch.branch_head->id;
		BF_TRY(bfi_commit_end_branch(c, "replace", &summary, err));
		BF_TRY(bfi_main_put_removed(c, summary, err));
	}
	return bfi_commit_finish(c, metadata_path, err);
}

BfStatus
bf_ice_commit_compacted(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
						const BfIceNewFile *files, int32_t n_files, const BfIceDataFile *const *old,
						int32_t n_old, const BfIceDeleting *late, const char **metadata_path,
						int64_t *snapshot_id, BfError *err)
{
	Compact x = {.old = old, .n_old = n_old, .late = late};

	BF_ASSERT(n_old > 0 && plan->snapshot_id == t->metadata->snapshots.current_id);
	BF_ASSERT(plan->n_counted == 0 &&
			  plan->counters.files_by_bounds + plan->counters.files_by_partition == 0);
	bfi_commit_init(&x.c, a, t, files, n_files);
	if (commit_compacted(&x, plan, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	*snapshot_id = x.c.main_id;
	return BF_OK;
}
