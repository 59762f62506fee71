/*
 * Tables that get a private branch (iceberg/table/private.h).
 */
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"
#include "iceberg/spec/shared.h"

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

/* The branch gets a private head, with the same logical files in private manifests. */
static BfStatus
switch_branch(BfiCommit *c, const char **metadata_path, BfError *err)
{
	BfiBranch *b = &c->branch;
	json_t *summary;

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
bf_ice_make_private(BfArena *a, const BfIceTable *t, const char **metadata_path, BfError *err)
{
	const bool was_private = bf_ice_is_private(t->metadata);
	json_t *properties;
	BfiCommit c;

	*metadata_path = NULL;
	if (bf_ice_is_all_private(t->metadata))
		return BF_OK;
	if (!was_private)
		BF_TRY(check_other_refs(t->metadata, err));
	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	c.private_branch = true;
	BF_TRY(bfi_commit_gather(&c, err));
	BF_TRY(bfi_json_child(c.root, "properties", false, &properties, err));
	BF_TRY(bfi_json_set(properties, BF_ICE_PRIVATE_BY_DEFAULT, json_string("true"), err));
	if (was_private)
		return bfi_commit_publish(&c, metadata_path, err);
	return switch_branch(&c, metadata_path, err);
}
