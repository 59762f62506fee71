/*
 * iceberg/table/file_history.c: see file_history.h.
 */
#include "iceberg/table/file_history.h"

#include "iceberg/table/history.h"
#include "iceberg/table/internal.h"
#include "vec/key.h"

static BfStatus
prepend(BfArena *a, BfIceTrackedList **list, BfIceTracked *file, BfError *err)
{
	BfIceTrackedList *cell;

	BF_NEW(a, cell, 1, err);
	*cell = (BfIceTrackedList){file, *list};
	*list = cell;
	return BF_OK;
}

BfStatus
bf_ice_history_begin(BfArena *a, const BfIceTable *t, BfIceFileHistory *h, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	const BfIceMetadata *m = t->metadata;
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	uint64_t seed;
	int64_t *age;

	*h = (BfIceFileHistory){.arena = a, .table = t};
	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&h->by_path, a, seed);
	bf_map_init(&h->ages, a, seed);
	BF_TRY(bf_buffer_new(a, BF_ICE_RECORD_BYTES_MAX, &h->key, err));
	BF_TRY(bf_arena_child(a, "manifest entry", BF_ICE_RECORD_BYTES_MAX, &h->scratch, err));
	BF_NEW(a, h->past, m->snapshots.n + 1, err);
	for (; s != NULL && s->manifest_list != NULL && h->n_past < m->snapshots.n;
		 s = bf_ice_ancestor(m, s))
	{
		BF_TRY(bf_map_put_number(&h->ages, s->id, h->n_past, &age, err));
		h->past[h->n_past++].snapshot = s;
	}
	return BF_OK;
}

int32_t
bf_ice_history_age(const BfIceFileHistory *h, int64_t snapshot_id)
{
	const int64_t *age = bf_map_find_number(&h->ages, snapshot_id);

	return age != NULL ? (int32_t) *age : BF_ICE_NO_AGE;
}

BfStatus
bf_ice_history_find(BfIceFileHistory *h, const char *recorded, int64_t offset, BfIceTracked **out,
					BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(h->scratch);
	const char *path = recorded;
	int64_t *slot;

	if (!bf_is_logical_path(recorded))
		BF_TRY(bf_location_resolve(h->scratch, &h->table->location, recorded, &path, err));
	h->key->len = 0;
	BF_TRY(bf_buffer_printf(h->key, err, "%lld %s", offset > 0 ? (long long) offset : 0, path));
	BF_TRY(bf_map_put(&h->by_path, h->key->data, h->key->len,
					  bf_map_hash(&h->by_path, h->key->data, h->key->len), 0, &slot, err));
	if (*slot == 0)
	{
		BfIceTracked *file;

		BF_NEW(h->arena, file, 1, err);
		BF_TRY_PTR(h->arena, file->path, bf_arena_strdup(h->arena, path), err);
		file->seen_at = file->deleted_at = BF_ICE_NO_AGE;
		file->is_checked = bf_is_logical_path(path);
		BF_TRY(prepend(h->arena, &h->all, file, err));
		*slot = (intptr_t) file;
	}
	*out = (BfIceTracked *) (intptr_t) *slot;
	bf_arena_rewind(h->scratch, mark);
	return BF_OK;
}

BfStatus
bf_ice_history_check(BfIceFileHistory *h, BfIceTracked *file, BfError *err)
{
	BfStoreInfo info;

	if (file->is_checked)
		return BF_OK;
	BF_TRY(bf_check_cancel(bf_arena_host(h->arena), err));
	BF_TRY(bf_store_stat(h->scratch, h->table->location.store, file->path, &info, err));
	bf_arena_reset(h->scratch);
	file->is_checked = true;
	file->is_missing = info.file.kind == BF_PATH_MISSING;
	return BF_OK;
}

/* ---- entries ---- */

static BfView
path_bound(const BfIceBound *bounds, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
		if (bounds[i].field_id == BF_ICE_DELETE_PATH_ID)
			return bounds[i].bytes;
	return (BfView){0};
}

/* Older writers name the only data file by equal bounds. */
static BfStatus
link_deletes(BfIceFileHistory *h, const BfIceFile *entry, BfIceTracked *file, BfError *err)
{
	const BfView lower = path_bound(entry->metrics.lower, entry->metrics.n_lower);
	const BfView upper = path_bound(entry->metrics.upper, entry->metrics.n_upper);
	const char *target = entry->deletes.referenced_data_file;

	if (target == NULL && lower.len > 0 && bf_view_equal(lower, upper))
		BF_TRY_PTR(h->arena, target,
				   bf_arena_strndup(h->arena, (const char *) lower.ptr, lower.len), err);
	if (target == NULL)
		return prepend(h->arena, &h->untargeted, file, err);
	BF_TRY(bf_ice_history_find(h, target, 0, &file->target, err));
	return prepend(h->arena, &file->target->members, file, err);
}

static BfStatus
describe(BfIceFileHistory *h, const BfIceFile *entry, BfIceTracked *file, BfError *err)
{
	file->entry = *entry;
	file->entry.metrics = (BfIceFileMetrics){0};
	file->entry.record = NULL;
	BF_TRY_PTR(h->arena, file->entry.path, bf_arena_strdup(h->arena, entry->path), err);
	BF_TRY_PTR(h->arena, file->entry.format, bf_arena_strdup(h->arena, entry->format), err);
	if (entry->content == BF_ICE_DATA)
		file->entry.partition = NULL;
	h->key->len = 0;
	BF_TRY(bf_buffer_append(h->key, &entry->spec_id, sizeof entry->spec_id, err));
	for (int32_t i = 0; i < entry->n_partition; i++)
		BF_TRY(bf_key_value(h->key, &entry->partition[i], BF_KEY_ZERO_SIGNED, err));
	file->partition = bf_map_hash(&h->by_path, h->key->data, h->key->len);
	return entry->content == BF_ICE_POSITION_DELETES ? link_deletes(h, entry, file, err) : BF_OK;
}

typedef struct Reading
{
	BfIceFileHistory *history;
	BfIceTracked *manifest;
} Reading;

static BfStatus
visit_entry(void *arg, const BfIceFile *entry, BfError *err)
{
	const Reading *r = arg;
	BfIceFileHistory *h = r->history;
	BfIceTracked *file;

	BF_DATA(err, (entry->content != BF_ICE_DATA) == r->manifest->manifest->deletes, -1,
			"the manifest has both data files and delete files");
	BF_TRY(bf_ice_history_find(h, entry->path, entry->deletes.content_offset, &file, err));
	if (entry->status != BF_ICE_DELETED)
		BF_TRY(prepend(h->arena, &r->manifest->members, file, err));
	else if (bf_ice_history_age(h, r->manifest->entry.snapshot_id) != BF_ICE_NO_AGE)
		file->deleted_at = bf_ice_history_age(h, r->manifest->entry.snapshot_id);
	if (entry->status != BF_ICE_DELETED && file->manifest == NULL)
	{
		file->manifest = r->manifest->manifest;
		file->seen_at = h->n_read;
		BF_TRY(describe(h, entry, file, err));
	}
	bf_arena_reset(h->scratch);
	return BF_OK;
}

/* ---- snapshots ---- */

static BfStatus
read_manifest(BfIceFileHistory *h, const BfIceManifest *m, BfIceTracked *file, BfError *err)
{
	file->is_manifest = true;
	file->manifest = m;
	file->seen_at = h->n_read;
	file->entry.snapshot_id = m->added_snapshot_id;
	BF_TRY(bf_ice_history_check(h, file, err));
	if (file->is_missing)
		return prepend(h->arena, &file->members, file, err);
	return bf_ice_read_manifest(m->deletes ? h->arena : h->scratch,
								bf_ice_file(h->table, file->path, m->length), m, h->table->metadata,
								NULL, visit_entry, &(Reading){h, file}, err);
}

static BfStatus
read_snapshot(BfIceFileHistory *h, BfIcePastSnapshot *p, BfError *err)
{
	BfIceManifest *manifests;
	int32_t n;

	BF_TRY(bf_ice_history_find(h, p->snapshot->manifest_list, 0, &p->list, err));
	p->list->entry.snapshot_id = p->snapshot->id;
	BF_TRY(bf_ice_history_check(h, p->list, err));
	if (p->list->is_missing)
		return BF_OK;
	BF_TRY(bfi_snapshot_manifests(h->arena, h->table, p->snapshot, NULL, &manifests, &n, err));
	for (int32_t i = 0; i < n; i++)
	{
		BfIceTracked *file;

		BF_TRY(bf_ice_history_find(h, manifests[i].path, 0, &file, err));
		BF_TRY(prepend(h->arena, &p->manifests, file, err));
		if (file->manifest == NULL)
			BF_TRY(read_manifest(h, &manifests[i], file, err));
	}
	return BF_OK;
}

BfStatus
bf_ice_history_read(BfIceFileHistory *h, int32_t age, BfError *err)
{
	for (; h->n_read <= age && h->n_read < h->n_past; h->n_read++)
		BF_TRY(read_snapshot(h, &h->past[h->n_read], err));
	return BF_OK;
}
