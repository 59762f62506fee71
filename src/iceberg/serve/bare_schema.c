/*
 * iceberg/serve/bare_schema.c: see bare_schema.h. The request has not been validated yet.
 */
#include "iceberg/serve/bare_schema.h"

#include "base/same_text.h"
#include "iceberg/serve/internal.h"
#include "iceberg/spec/identifier.h"
#include "iceberg/spec/json.h"

#define IDENTIFIER "identifier-field-ids"

static json_t *
field_with_id(const json_t *schema, int32_t id)
{
	const json_t *fields = json_object_get(schema, "fields");

	for (size_t i = 0; i < json_array_size(fields); i++)
		if (json_integer_value(json_object_get(json_array_get(fields, i), "id")) == id)
			return json_array_get(fields, i);
	return NULL;
}

static BfStatus
complete_comments(const BfSchema *old, json_t *schema, BfError *err)
{
	for (const BfField *f = old->fields; f < old->fields + old->n_fields; f++)
	{
		json_t *field = f->doc != NULL ? field_with_id(schema, f->id) : NULL;

		if (json_is_object(field) && json_object_get(field, "doc") == NULL)
			BF_TRY(bfi_json_set(field, "doc", json_string(f->doc), err));
	}
	return BF_OK;
}

/* The key ends with any of its columns. */
static BfStatus
complete_identifier(BfIceIdentifier old, json_t *schema, BfError *err)
{
	if (old.n <= 0 || json_array_size(json_object_get(schema, IDENTIFIER)) > 0)
		return BF_OK;
	for (int32_t i = 0; i < old.n; i++)
		if (!json_is_true(json_object_get(field_with_id(schema, old.ids[i]), "required")))
			return BF_OK;
	BF_TRY(bfi_json_set(schema, IDENTIFIER, json_array(), err));
	for (int32_t i = 0; i < old.n; i++)
		if (json_array_append_new(json_object_get(schema, IDENTIFIER), json_integer(old.ids[i])) !=
			0)
			BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a schema");
	return BF_OK;
}

/* A search among the schemas of a table and of a request. */
typedef struct Search
{
	int64_t id;
	const json_t *found;
	bool has_later;
} Search;

static void
look_at(Search *s, const json_t *schema)
{
	const json_t *id = json_object_get(schema, "schema-id");

	if (json_is_integer(id) && json_integer_value(id) == s->id)
		s->found = schema;
	s->has_later |= json_is_integer(id) && json_integer_value(id) > s->id;
}

/* If the request ends on an earlier schema, it adds that schema once more. */
static BfStatus
repeat_earlier(const BfIceMetadata *base, json_t *updates, BfError *err)
{
	const json_t *schemas = json_object_get(base->json, "schemas"), *set = NULL;
	Search s = {0};

	for (size_t i = 0; i < json_array_size(updates); i++)
		if (bf_same_text(bf_ice_json_text(json_array_get(updates, i), "action"),
						 "set-current-schema"))
			set = json_object_get(json_array_get(updates, i), "schema-id");
	s.id = json_integer_value(set);
	for (size_t i = 0; i < json_array_size(schemas); i++)
		look_at(&s, json_array_get(schemas, i));
	for (size_t i = 0; i < json_array_size(updates); i++)
		look_at(&s, json_object_get(json_array_get(updates, i), "schema"));
	if (!json_is_integer(set) || s.found == NULL || !s.has_later ||
		s.id == base->schemas.current_id)
		return BF_OK;
	BF_TRY(bfi_json_append(
		updates, json_pack("{s:s, s:o}", "action", "add-schema", "schema", json_deep_copy(s.found)),
		err));
	return bfi_json_append(
		updates, json_pack("{s:s, s:i}", "action", "set-current-schema", "schema-id", -1), err);
}

BfStatus
bf_ice_serve_complete_schemas(const BfIceMetadata *base, json_t *updates, BfError *err)
{
	BF_TRY(repeat_earlier(base, updates, err));
	for (size_t i = 0; i < json_array_size(updates); i++)
	{
		json_t *schema = json_object_get(json_array_get(updates, i), "schema");

		if (schema != NULL)
			BF_TRY(bfi_json_set(json_array_get(updates, i), BFI_NEEDS_NEW_ID, json_true(), err));
		BF_TRY(complete_comments(bf_ice_current_schema(base), schema, err));
		BF_TRY(complete_identifier(bf_ice_identifier(base), schema, err));
	}
	return BF_OK;
}
