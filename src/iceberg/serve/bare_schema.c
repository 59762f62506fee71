/*
 * iceberg/serve/bare_schema.c: see bare_schema.h. The request has not been validated yet.
 */
#include "iceberg/serve/bare_schema.h"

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

BfStatus
bf_ice_serve_complete_schemas(const BfIceMetadata *base, json_t *updates, BfError *err)
{
	for (size_t i = 0; i < json_array_size(updates); i++)
	{
		json_t *schema = json_object_get(json_array_get(updates, i), "schema");

		BF_TRY(complete_comments(bf_ice_current_schema(base), schema, err));
		BF_TRY(complete_identifier(bf_ice_identifier(base), schema, err));
	}
	return BF_OK;
}
