/*
 * iceberg/outside/merge.c: the steps of a merge. It begins with the catalog's tree, and adds
 *
 *   1. what the local copy knows of its snapshots (adopt.c)
 *   2. our definitions and properties (numbering.c, definitions.c)
 *   3. the local copy's identity
 *   4. our undelivered snapshots (rebase.c), in the place of abandoned ones (take_back.c)
 *   5. our expiry, unless another writer has been at the snapshots since
 *   6. the private branch
 */
#include "iceberg/outside/internal.h"

#include "iceberg/table/history.h"

static int64_t
greater(int64_t x, int64_t y)
{
	return x > y ? x : y;
}

static BfStatus
put_identity(BfiMerge *m, const BfIceOutside *outside, BfError *err)
{
	const BfIceMetadata *old = m->old->metadata;
	json_t *log = json_object_get(m->old_tree, "metadata-log"), *properties;
	int64_t sequence = greater(old->last_sequence_number, m->outside->last_sequence_number);

	BF_TRY(bfi_json_child(m->root, "properties", false, &properties, err));
	BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_VERSION, json_string(outside->version), err));
	BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_UUID, json_string(m->outside->uuid), err));
	BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_LOCATION, json_string(m->outside->location), err));
	BF_TRY(bfi_commit_set_count(properties, BF_ICE_LOCAL_SEQUENCE, m->outside->last_sequence_number,
								err));
	if (m->replaced != NULL)
		BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_REPLACED, json_string(m->replaced), err));
	if (m->removed_head != NULL)
		BF_TRY(
			bfi_commit_set_count(properties, BF_ICE_LOCAL_REPLACED_HEAD, m->removed_head->id, err));
	BF_TRY(bfi_json_set(m->root, "table-uuid", json_string(old->uuid), err));
	BF_TRY(bfi_json_set(m->root, "location", json_string(old->location), err));
	BF_TRY(
		bfi_json_set(m->root, "metadata-log", log != NULL ? json_incref(log) : json_array(), err));
	if (bfi_tree_number(m->root, "format-version") > 1)
		BF_TRY(bfi_json_set(m->root, "last-sequence-number", json_integer(sequence), err));
	return bfi_json_set(m->root, "last-updated-ms",
						json_integer(greater(old->last_updated_ms, m->outside->last_updated_ms)),
						err);
}

static bool
others_moved_snapshots(const BfiMerge *m)
{
	const BfIceMetadata *outside = m->outside;

	for (int32_t i = 0; i < outside->snapshots.n; i++)
		if (bf_ice_snapshot(m->base, outside->snapshots.all[i].id) == NULL &&
			bf_ice_snapshot(m->old->metadata, outside->snapshots.all[i].id) == NULL)
			return true;
	for (int32_t i = 0; i < outside->refs.n; i++)
	{
		const BfIceRef *ref = &outside->refs.all[i];

		if (ref->snapshot_id != bf_ice_head_id(m->base, ref->name) &&
			(strcmp(ref->name, BF_ICE_BRANCH_MAIN) != 0 ||
			 bf_ice_snapshot(m->base, ref->snapshot_id) != NULL))
			return true;
	}
	return false;
}

static BfStatus
keep_expiry(BfiMerge *m, BfError *err)
{
	const BfIceMetadata *old = m->old->metadata;
	json_t *ids = json_pack("{}");

	BF_TRY(bfi_json_own(m->arena, ids, err));
	if (others_moved_snapshots(m))
		return BF_OK;
	for (int32_t i = 0; i < m->base->refs.n; i++)
		if (bf_ice_ref(old, m->base->refs.all[i].name) == NULL)
			json_object_del(json_object_get(m->root, "refs"), m->base->refs.all[i].name);
	for (int32_t i = 0; i < m->base->snapshots.n; i++)
		if (bf_ice_snapshot(old, m->base->snapshots.all[i].id) == NULL)
			BF_TRY(bfi_tree_add_id(ids, m->base->snapshots.all[i].id, err));
	return bfi_tree_remove_snapshots(m->arena, m->root, ids, err);
}

/* Without it, the rows that it names are live until the next commit. */
static BfStatus
keep_private_branch(BfiMerge *m, BfError *err)
{
	const BfIceMetadata *old = m->old->metadata;
	json_t *ref = json_object_get(json_object_get(m->old_tree, "refs"), BF_ICE_BRANCH_BIFANG);
	json_t *list, *refs;

	if (ref == NULL || m->lost_definitions)
		return BF_OK;
	BF_TRY(bfi_json_child(m->root, "snapshots", true, &list, err));
	for (int32_t i = 0; i < old->snapshots.n; i++)
		if (bf_ice_is_of_bifang(&old->snapshots.all[i]))
			BF_TRY(bfi_json_append(
				list, json_incref(bfi_local_snapshot_json(old, &old->snapshots.all[i])), err));
	BF_TRY(bfi_json_child(m->root, "refs", false, &refs, err));
	return bfi_json_set(refs, BF_ICE_BRANCH_BIFANG, json_incref(ref), err);
}

/* A catalog that was restored from a backup gives the same numbers again. */
static BfStatus
check_counters(const BfiMerge *m, BfError *err)
{
	if (m->how->mode == BF_ICE_MERGE_FORCE || m->is_new)
		return BF_OK;
	if (m->outside->last_sequence_number < m->base->last_sequence_number)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"the catalog has gone back from sequence number %lld to %lld, with snapshot %lld",
				(long long) m->base->last_sequence_number,
				(long long) m->outside->last_sequence_number,
				(long long) m->outside->snapshots.current_id);
	if (m->outside->last_column_id < m->base->last_column_id)
		BF_FAIL(err, BF_ERR_CONFLICT, "the catalog has gone back from field id %d to %d",
				m->base->last_column_id, m->outside->last_column_id);
	return BF_OK;
}

BfStatus
bf_ice_local_merge(BfArena *a, BfIceLocalCopy *local, const BfIceOutside *outside, BfIceMerge *how,
				   BfError *err)
{
	BfiMerge m = {.arena = a,
				  .how = how,
				  .old = &local->table,
				  .base = local->base.metadata,
				  .outside = outside->metadata,
				  .is_new = local->base.location == NULL};
	json_t *old_tree, *base_tree;

	how->unchanged = how->mode != BF_ICE_MERGE_FORCE && !how->is_result &&
					 bf_ice_outside_is_stale(outside, &local->base);
	if (how->unchanged)
		return BF_OK;
	BF_TRY(check_counters(&m, err));
	BF_TRY(bfi_local_tree(a, local->table.metadata, &old_tree, err));
	BF_TRY(bfi_local_tree(a, m.base, &base_tree, err));
	BF_TRY(bfi_local_tree(a, m.outside, &m.root, err));
	m.old_tree = old_tree;
	m.base_tree = base_tree;
	BF_TRY(bfi_merge_adopt(&m, err));
	if (how->unchanged)
		return BF_OK;
	BF_TRY(bfi_merge_numbering(&m, old_tree, base_tree, err));
	BF_TRY(bfi_merge_definitions(&m, err));
	BF_TRY(put_identity(&m, outside, err));
	if (how->takes_back && how->later_id != 0)
		BF_TRY(bfi_merge_take_back(&m, err));
	BF_TRY(bfi_merge_rebase(&m, err));
	if (how->mode == BF_ICE_MERGE_SYNC)
		BF_TRY(keep_expiry(&m, err));
	BF_TRY(keep_private_branch(&m, err));
	BF_TRY(bfi_merge_parse(&m, err));
	local->table = m.table;
	local->base = *outside;
	return BF_OK;
}
