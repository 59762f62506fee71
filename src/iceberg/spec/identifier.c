/*
 * iceberg/spec/identifier.c: see identifier.h.
 */
#include "iceberg/spec/identifier.h"

#include <jansson.h>

static bool
has_id(const BfIceIdentifier *x, int32_t id)
{
	for (int32_t i = 0; i < x->n; i++)
		if (x->ids[i] == id)
			return true;
	return false;
}

BfIceIdentifier
bf_ice_identifier(const BfIceMetadata *m)
{
	const json_t *schemas = json_object_get(m->json, "schemas");
	const json_t *schema = json_object_get(m->json, "schema");
	BfIceIdentifier out = {0};
	const json_t *list;

	for (int32_t i = 0; i < m->schemas.n && json_array_size(schemas) > 0; i++)
		if (m->schemas.all[i].schema_id == m->schemas.current_id)
			schema = json_array_get(schemas, (size_t) i);
	list = json_object_get(schema, "identifier-field-ids");
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		json_int_t id = json_integer_value(json_array_get(list, i));

		if (id <= 0 || id > INT32_MAX || out.n == BF_ICE_IDENTIFIER_MAX)
			return (BfIceIdentifier){0};
		if (!has_id(&out, (int32_t) id))
			out.ids[out.n++] = (int32_t) id;
	}
	return out;
}

bool
bf_ice_identifier_equal(const BfIceIdentifier *a, const BfIceIdentifier *b)
{
	for (int32_t i = 0; i < a->n; i++)
		if (!has_id(b, a->ids[i]))
			return false;
	return a->n == b->n;
}

bool
bf_ice_has_had_identifier(const BfIceMetadata *m)
{
	const json_t *schemas = json_object_get(m->json, "schemas");

	for (size_t i = 0; i < json_array_size(schemas); i++)
		if (json_array_size(json_object_get(json_array_get(schemas, i), "identifier-field-ids")) >
			0)
			return true;
	return false;
}
