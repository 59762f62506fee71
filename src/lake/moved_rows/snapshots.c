/*
 * lake/moved_rows/snapshots.c: the data files of snapshots of main, and their deleted rows.
 */
#include "lake/moved_rows/internal.h"

#include "iceberg/table/history.h"

BfStatus
bfi_follow_index(const BfFollow *f, BfArena *a, const BfIcePlan *plan, BfMap *by_key, BfError *err)
{
	int64_t *unused;

	bf_map_init(by_key, a, 0);
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_map_put_number(by_key, bfi_follow_key(f, &plan->files[i]),
								 (intptr_t) &plan->files[i], &unused, err));
	}
	return BF_OK;
}

BfStatus
bfi_follow_snapshot(BfFollow *f, const BfIceSnapshot *snapshot, const BfiSnapshotFiles **out,
					BfError *err)
{
	const BfIceScan scan = {.point = {.main = snapshot, .schema = f->in.table->schema},
							.cache = f->in.manifests};
	BfiSnapshotFiles *files;
	BfIcePlan *plan;
	BfStatus status;
	int64_t *unused;

	*out = bfi_follow_find(&f->snapshots, snapshot->id);
	if (*out != NULL)
		return BF_OK;
	BF_NEW(f->arena, files, 1, err);
	*out = files;
	BF_TRY(bf_map_put_number(&f->snapshots, snapshot->id, (intptr_t) files, &unused, err));
	status = bf_ice_plan_scan(f->arena, f->in.table, &scan, &plan, err);
	if (status == BF_ERR_NOTFOUND)
		bf_error_clear(err);
	if (status != BF_OK)
		return status == BF_ERR_NOTFOUND ? BF_OK : status;
	files->plan = plan;
	return bfi_follow_index(f, f->arena, plan, &files->by_key, err);
}

/* Fills the array from its end, unless `end` is NULL. Returns the number of snapshots. */
static int32_t
list_removers(const BfIceMetadata *m, int64_t seen, const BfIceSnapshot **end)
{
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	int32_t n = 0;

	for (int32_t i = 0; at != NULL && at->sequence_number > seen && i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *parent = bf_ice_ancestor(m, at);

		if (parent != NULL && (bf_ice_removes_files(at) || bf_ice_effect(at) == BF_ICE_OVERWRITES))
		{
			n++;
			if (end != NULL)
				end[-n] = at;
		}
		at = parent;
	}
	return n;
}

BfStatus
bfi_follow_removers(BfFollow *f, int64_t seen, const BfIceSnapshot ***out, BfError *err)
{
	const int32_t n = list_removers(f->in.table->metadata, seen, NULL);

	BF_NEW(f->arena, *out, n + 1, err);
	(void) list_removers(f->in.table->metadata, seen, *out + n);
	return BF_OK;
}

BfStatus
bfi_deleted_rows_begin(const BfFollow *f, BfArena *a, BfiDeletedRows *out, BfError *err)
{
	bf_map_init(&out->by_file, a, 0);
	return bf_delete_set_new(a, f->in.table, true, NULL, NULL, &out->set, err);
}

BfStatus
bfi_deleted_rows_of(const BfFollow *f, BfiDeletedRows *d, const BfIceDataFile *file,
					const BfRows **out, BfError *err)
{
	int64_t *unused;
	BfRows *rows;

	*out = bfi_follow_find(&d->by_file, (intptr_t) file);
	if (*out != NULL)
		return BF_OK;
	BF_NEW(d->by_file.arena, rows, 1, err);
	bf_rows_init(rows, d->by_file.arena);
	*out = rows;
	BF_TRY(f->in.supply->check_file(f->in.arg, file, err));
	BF_TRY(bf_delete_set_rows(d->set, file, rows, err));
	return bf_map_put_number(&d->by_file, (intptr_t) file, (intptr_t) rows, &unused, err);
}

BfStatus
bfi_follow_digests(const BfFollow *f, BfArena *a, const BfIceDataFile *file,
				   const BfDigestRequest *what, BfDigestedRows *out, BfError *err)
{
	BF_TRY(bf_check_cancel(bf_arena_host(a), err));
	BF_TRY(f->in.supply->check_file(f->in.arg, file, err));
	return bf_file_digests(a, f->in.table, file, *what, f->in.shared, out, err);
}
