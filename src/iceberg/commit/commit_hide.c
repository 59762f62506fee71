/*
 * iceberg/commit/commit_hide.c: a commit moves the private branch (iceberg/table/private.h) out of
 * the metadata that other engines read.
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
	const char *path;
	BfBuffer *text;

	BF_TRY(bf_buffer_new(c->arena, 2 * BF_ICE_JSON_BYTES_MAX, &text, err));
	if (!bfi_json_write(file, c->table->metadata->history_text, text))
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for JSON text");
	if (text->len > BF_ICE_JSON_BYTES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the table's private branch would have more than %zu bytes",
				BF_ICE_JSON_BYTES_MAX);
	BF_TRY(bfi_commit_new_id(c, number, err));
	BF_TRY(bf_ice_private_path(c->arena, c->table, *number, &path, err));
	return bfi_commit_put(c, path, (BfView){text->data, (uint32_t) text->len}, err);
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
	if (c->table->begins_private)
		BF_TRY(bfi_json_set(properties, BF_ICE_PRIVATE_BY_DEFAULT, json_string("true"), err));
	return bfi_commit_set_count(properties, BF_ICE_PRIVATE_BRANCH, number, err);
}
