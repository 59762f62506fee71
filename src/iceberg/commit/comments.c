/*
 * iceberg/commit/comments.c: see comments.h.
 *
 * The current schema keeps its id, because no file is read differently. SQL sets one comment at a
 * time, so a schema for each would grow the metadata with the square of the number of columns.
 */
#include "iceberg/commit/comments.h"

#include "iceberg/commit/commit_internal.h"

static BfStatus
set_text(json_t *object, const char *key, const char *text, BfError *err)
{
	json_object_del(object, key);
	return text == NULL ? BF_OK : bfi_json_set(object, key, json_string(text), err);
}

static BfStatus
set_docs(BfiCommit *c, const char *const *docs, BfError *err)
{
	const BfIceMetadata *m = c->table->metadata;
	const size_t at = (size_t) (bf_ice_current_schema(m) - m->schemas.all);
	json_t *schemas, *schema, *fields;

	BF_TRY(bfi_json_child(c->root, "schemas", true, &schemas, err));
	schema = json_deep_copy(json_array_get(schemas, at));
	if (json_array_set_new(schemas, at, schema) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a schema");
	fields = json_object_get(schema, "fields");
	BF_NEVER(err, json_array_size(fields) != (size_t) c->table->schema->n_fields);
	for (size_t i = 0; i < json_array_size(fields); i++)
		BF_TRY(set_text(json_array_get(fields, i), "doc", docs[i], err));
	return BF_OK;
}

BfStatus
bf_ice_set_comments(BfArena *a, const BfIceTable *t, const BfIceComments *comments,
					const char **metadata_path, BfError *err)
{
	json_t *properties;
	BfiCommit *c;

	BF_NEW(a, c, 1, err);
	bfi_commit_init(c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY(set_docs(c, comments->columns, err));
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	BF_TRY(set_text(properties, BF_ICE_COMMENT, comments->table, err));
	return bfi_commit_publish(c, metadata_path, err);
}
