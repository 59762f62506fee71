/* Properties of a table, one at a time; no snapshot is made. */
#include "iceberg/commit/commit_internal.h"

#define FORMAT_VERSION "format-version"

/* Rows that the table has get their ids with the next snapshot of main. */
static BfStatus
set_version(BfiCommit *c, const char *value, const char **metadata_path, BfError *err)
{
	int32_t old = c->table->metadata->format_version;
	int32_t version = value != NULL && strlen(value) == 1 ? value[0] - '0' : 0;

	if (version == old)
		return BF_OK;
	if (version < old || version > 3)
		BF_FAIL(err, BF_ERR_VALUE, "format-version %d can only become a later one, 3 at most", old);
	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY(bfi_json_set(c->root, FORMAT_VERSION, json_integer(version), err));
	if (version == 3)
		BF_TRY(bfi_json_set(c->root, "next-row-id", json_integer(0), err));
	return bfi_commit_publish(c, metadata_path, err);
}

static BfStatus
set_property(BfiCommit *c, const char *key, const char *value, const char **metadata_path,
			 BfError *err)
{
	json_t *properties;

	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	if (value == NULL)
		json_object_del(properties, key);
	else
		BF_TRY(bfi_json_set(properties, key, json_string(value), err));
	return bfi_commit_publish(c, metadata_path, err);
}

BfStatus
bf_ice_set_property(BfArena *a, const BfIceTable *t, const char *key, const char *value,
					const char **metadata_path, BfError *err)
{
	const char *old = bf_ice_property(t->metadata, key);
	BfiCommit *c;

	BF_ASSERT(key[0] != '\0');
	*metadata_path = NULL;
	BF_NEW(a, c, 1, err);
	bfi_commit_init(c, a, t, NULL, 0);
	if (strcmp(key, FORMAT_VERSION) == 0)
		return set_version(c, value, metadata_path, err);
	if (value == NULL ? old == NULL : old != NULL && strcmp(old, value) == 0)
		return BF_OK;
	if (set_property(c, key, value, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	return BF_OK;
}
