/*
 * iceberg/outside/tree.c: reads and changes the JSON tree of a local copy's metadata.
 */
#include "iceberg/outside/internal.h"

json_t *
bfi_local_snapshot_json(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	BF_ASSERT(s >= m->snapshots.all && s < m->snapshots.all + m->snapshots.n);
	return json_array_get(json_object_get(m->json, "snapshots"), (size_t) (s - m->snapshots.all));
}

BfStatus
bfi_local_set_main(json_t *root, int64_t id, int64_t ms, BfError *err)
{
	json_t *refs, *ref, *log;

	BF_TRY(bfi_json_set(root, "current-snapshot-id", json_integer(id), err));
	BF_TRY(bfi_json_child(root, "refs", false, &refs, err));
	BF_TRY(bfi_json_child(refs, BF_ICE_BRANCH_MAIN, false, &ref, err));
	BF_TRY(bfi_json_set(ref, "snapshot-id", json_integer(id), err));
	BF_TRY(bfi_json_set(ref, "type", json_string("branch"), err));
	if (ms < 0)
		return BF_OK;
	BF_TRY(bfi_json_child(root, "snapshot-log", true, &log, err));
	return bfi_json_append(
		log,
		json_pack("{s:I, s:I}", "timestamp-ms", (json_int_t) ms, "snapshot-id", (json_int_t) id),
		err);
}

BfStatus
bfi_merge_parse(BfiMerge *m, BfError *err)
{
	m->table = *m->old;
	m->table.location.view = m->how->manifest_dir;
	BF_TRY(bfi_local_parse(m->arena, m->root, &m->table.metadata, err));
	m->table.schema = bf_ice_current_schema(m->table.metadata);
	return bf_ice_locate_shared(m->arena, m->table.metadata, &m->table.location, err);
}

BfStatus
bfi_local_tree(BfArena *a, const BfIceMetadata *m, json_t **out, BfError *err)
{
	*out = json_deep_copy(m->json);
	BF_TRY(bfi_json_own(a, *out, err));
	return m->format_version == 1 ? bfi_metadata_begin_v1(m, bf_arena_host(a), *out, err) : BF_OK;
}

BfStatus
bfi_local_parse(BfArena *a, json_t *root, BfIceMetadata **out, BfError *err)
{
	json_t *copy = json_deep_copy(root);

	BF_TRY(bfi_json_own(a, copy, err));
	if (bfi_tree_number(copy, "format-version") == 1)
		BF_TRY(bfi_metadata_end_v1(copy, err));
	return bfi_metadata_of_tree(a, copy, out, err);
}

int64_t
bfi_last_delivered_id(const BfIceMetadata *outside, const char *local_uuid)
{
	char key[BFI_KEY_BYTES];

	(void) snprintf(key, sizeof key, BFI_OUTSIDE_LAST "%.40s", local_uuid);
	return bf_ice_property_number(outside, key, 0, INT64_MAX, -1);
}
