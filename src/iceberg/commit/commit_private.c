/*
 * The private branch (iceberg/table/private.h) on its way out, and tables that get or lose one.
 */
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"

/* Takes the snapshots of the branch out of the tree. */
static BfStatus
take_snapshots(BfiCommit *c, json_t *hidden, BfError *err)
{
	const json_t *all = json_object_get(c->root, "snapshots");
	json_t *shown = json_array();

	BF_TRY(bfi_json_own(c->arena, shown, err));
	for (size_t i = 0; i < json_array_size(all); i++)
	{
		json_t *s = json_array_get(all, i);
		bool ours = json_object_get(json_object_get(s, "summary"), BF_ICE_COVERED) != NULL;

		BF_TRY(bfi_json_append(ours ? hidden : shown, json_incref(s), err));
	}
	return bfi_json_set(c->root, "snapshots", json_incref(shown), err);
}

static BfStatus
write_file(BfiCommit *c, const json_t *file, int64_t *number, BfError *err)
{
	const char *text, *path;

	BF_TRY(bfi_json_text(c->arena, file, &text, err));
	if (strlen(text) > BF_ICE_JSON_BYTES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the table's private branch would have more than %zu bytes",
				BF_ICE_JSON_BYTES_MAX);
	BF_TRY(bfi_commit_new_id(c, number, err));
	BF_TRY(bf_ice_private_path(c->arena, c->table, *number, &path, err));
	return bf_publish_bytes(c->arena, path, text, strlen(text), err);
}

/* After the snapshots of the branch were taken out. */
static BfStatus
tag_if_thinned(const BfiCommit *c, json_t *refs, BfError *err)
{
	const json_t *shown = json_object_get(c->root, "snapshots");
	json_t *head = json_object_get(c->root, "current-snapshot-id");

	json_object_del(refs, BF_ICE_THINNED_TAG);
	for (size_t i = 0; json_integer_value(head) > 0 && i < json_array_size(shown); i++)
		if (json_object_get(json_object_get(json_array_get(shown, i), "summary"), BF_ICE_THINNED) !=
			NULL)
			return bfi_json_set(refs, BF_ICE_THINNED_TAG,
								json_pack("{s:O, s:s}", "snapshot-id", head, "type", "tag"), err);
	return BF_OK;
}

BfStatus
bfi_commit_hide_branch(BfiCommit *c, BfError *err)
{
	json_t *refs = json_object_get(c->root, "refs");
	json_t *ref = json_object_get(refs, BF_ICE_BRANCH_BIFANG);
	json_t *file = json_pack("{}"), *hidden, *properties;
	int64_t number = 0;

	BF_TRY(bfi_json_own(c->arena, file, err));
	BF_TRY(bfi_json_child(file, "snapshots", true, &hidden, err));
	BF_TRY(take_snapshots(c, hidden, err));
	BF_TRY(tag_if_thinned(c, refs, err));
	if (ref != NULL)
	{
		BF_TRY(bfi_json_set(file, "ref", json_incref(ref), err));
		json_object_del(refs, BF_ICE_BRANCH_BIFANG);
	}
	if (json_array_size(hidden) > 0)
		BF_TRY(write_file(c, file, &number, err));
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	return bfi_commit_set_count(properties, BF_ICE_PRIVATE_BRANCH, number, err);
}

/* A tag or a branch that leads to a snapshot which is to be hidden would lead nowhere. */
static BfStatus
check_other_refs(const BfIceMetadata *m, BfError *err)
{
	for (int32_t i = 0; i < m->refs.n; i++)
	{
		const BfIceRef *ref = &m->refs.all[i];
		const BfIceSnapshot *s = bf_ice_snapshot(m, ref->snapshot_id);

		if (strcmp(ref->name, BF_ICE_BRANCH_BIFANG) == 0)
			continue;
		for (int32_t steps = 0; s != NULL && steps < m->snapshots.n; steps++)
		{
			if (bf_ice_summary(s, BF_ICE_COVERED) != NULL)
				BF_FAIL(
					err, BF_ERR_UNSUPPORTED,
					"logical files cannot be private while %s \"%.200s\" leads to snapshot %lld "
					"of branch \"" BF_ICE_BRANCH_BIFANG "\"",
					ref->is_branch ? "branch" : "tag", ref->name, (long long) s->id);
			s = ref->is_branch ? bf_ice_snapshot(m, s->parent_id) : NULL;
		}
	}
	return BF_OK;
}

/* The branch gets a head of the new kind, with the same logical files in manifests of that kind. */
static BfStatus
switch_branch(BfiCommit *c, bool private_branch, const char **metadata_path, BfError *err)
{
	BfiBranch *b = &c->branch;
	json_t *summary;

	if (private_branch)
		BF_TRY(check_other_refs(c->table->metadata, err));
	BF_TRY(bfi_commit_begin(c, err));
	c->private_branch = private_branch;
	json_object_del(json_object_get(c->root, "properties"), BF_ICE_PRIVATE_BRANCH);
	json_object_del(json_object_get(c->root, "refs"), BF_ICE_THINNED_TAG);
	if (b->branch_head == NULL)
		return bfi_commit_publish(c, metadata_path, err);
	BF_TRY(bfi_branch_collect(b, 0, err));
	BF_TRY(bfi_branch_add(b, NULL, 0, NULL, err));
	c->parent_id = b->branch_head->id;
	for (int32_t i = 0; i < b->n_logical_manifests; i++)
		BF_TRY(bfi_manifest_renew(c, &b->list[i], c->snapshot_id, err));
	BF_TRY(bfi_commit_end_branch(c, "replace", &summary, err));
	return bfi_commit_finish(c, metadata_path, err);
}

BfStatus
bf_ice_set_private(BfArena *a, const BfIceTable *t, bool private_branch, const char **metadata_path,
				   BfError *err)
{
	BfiCommit c;

	*metadata_path = NULL;
	if (bf_ice_is_private(t->metadata) == private_branch)
		return BF_OK;
	bfi_commit_init(&c, a, t, NULL, 0);
	return switch_branch(&c, private_branch, metadata_path, err);
}
