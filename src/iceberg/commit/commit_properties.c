/* Properties of a table; no snapshot is made. */
#include "base/ascii.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/columns.h"

#define FORMAT_VERSION "format-version"
#define COLUMN_METRICS "write.metadata.metrics.column."
#define UNSET "unset"
#define BLOOM_FILTER "write.parquet.bloom-filter-enabled.column."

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
	if (version == 3)
		BF_TRY(bfi_check_lineage_names(c->table->schema->fields, c->table->schema->n_fields, err));
	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY(bfi_json_set(c->root, FORMAT_VERSION, json_integer(version), err));
	BF_TRY(bfi_json_set(c->root, "last-sequence-number",
						json_integer(c->table->metadata->last_sequence_number), err));
	if (version == 3)
		BF_TRY(bfi_json_set(c->root, "next-row-id", json_integer(0), err));
	return bfi_commit_publish(c, metadata_path, err);
}

/* Java refuses every change of a table's properties while one names the metrics of no column. */
static BfStatus
check_column(const BfSchema *schema, const char *key, BfError *err)
{
	const char *name = key + strlen(COLUMN_METRICS);

	for (int32_t i = 0; i < schema->n_fields; i++)
		if (bfi_name_is_in_column(&schema->fields[i], name))
			return BF_OK;
	BF_FAIL(err, BF_ERR_VALUE, "property \"%.200s\" names no column of the table", key);
}

/* The metadata stays where it is, so the property can only go where it has never been followed. */
static BfStatus
check_metadata_path(BfArena *a, const BfIceTable *t, const char *value, BfError *err)
{
	const char *usual;

	BF_TRY_PTR(a, usual, bf_arena_printf(a, "%s/metadata/", t->location.found), err);
	if (value != NULL || strncmp(t->metadata_path, usual, strlen(usual)) != 0)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"table property \"" BF_ICE_METADATA_PATH
				"\" cannot be changed here, since metadata "
				"can be written only beside the current metadata file");
	return BF_OK;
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
	if (value != NULL && strncmp(key, COLUMN_METRICS, strlen(COLUMN_METRICS)) == 0)
		BF_TRY(check_column(t->schema, key, err));
	if (strcmp(key, BF_ICE_METADATA_PATH) == 0)
		BF_TRY(check_metadata_path(a, t, value, err));
	if (set_property(c, key, value, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	return BF_OK;
}

BfStatus
bf_ice_note_rewrite(BfArena *a, const BfIceTable *t, const char **metadata_path, BfError *err)
{
	const BfIceSnapshot *main = bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN);
	const long long last = main != NULL ? main->sequence_number : 0;
	json_t *properties;
	BfiCommit *c;

	BF_NEW(a, c, 1, err);
	bfi_commit_init(c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	BF_TRY(bfi_json_set(properties, BF_ICE_REWRITTEN_KEY,
						json_sprintf("%d", t->metadata->last_column_id), err));
	BF_TRY(bfi_json_set(properties, BF_ICE_REWRITTEN_AT_KEY, json_sprintf("%lld", last), err));
	return bfi_commit_publish(c, metadata_path, err);
}

/* The commit begins with the first change. */
static BfStatus
set_indexed(BfiCommit *c, const char *column, bool is_indexed, json_t **properties, BfError *err)
{
	const char *filter_key, *index_key;
	const char *filter, *before;

	BF_TRY_PTR(c->arena, filter_key, bf_arena_printf(c->arena, BLOOM_FILTER "%s", column), err);
	BF_TRY_PTR(c->arena, index_key, bf_arena_printf(c->arena, BF_ICE_INDEXED_KEY "%s", column),
			   err);
	filter = bf_ice_property(c->table->metadata, filter_key);
	before = bf_ice_property(c->table->metadata, index_key);
	if (is_indexed ? filter != NULL && bf_ascii_same(filter, "true") : before == NULL)
		return BF_OK;
	if (*properties == NULL)
	{
		BF_TRY(bfi_commit_begin(c, err));
		BF_TRY(bfi_json_child(c->root, "properties", false, properties, err));
	}
	if (is_indexed)
	{
		BF_TRY(bfi_json_set(*properties, index_key, json_string(filter != NULL ? filter : UNSET),
							err));
		return bfi_json_set(*properties, filter_key, json_string("true"), err);
	}
	json_object_del(*properties, index_key);
	json_object_del(*properties, filter_key);
	return strcmp(before, UNSET) == 0
			   ? BF_OK
			   : bfi_json_set(*properties, filter_key, json_string(before), err);
}

BfStatus
bf_ice_set_indexed(BfArena *a, const BfIceTable *t, const bool *is_indexed,
				   const char **metadata_path, BfError *err)
{
	json_t *properties = NULL;
	BfiCommit *c;

	*metadata_path = NULL;
	BF_NEW(a, c, 1, err);
	bfi_commit_init(c, a, t, NULL, 0);
	for (int32_t i = 0; i < t->schema->n_fields; i++)
		BF_TRY(set_indexed(c, t->schema->fields[i].name, is_indexed[i], &properties, err));
	if (properties != NULL && bfi_commit_publish(c, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	return BF_OK;
}
