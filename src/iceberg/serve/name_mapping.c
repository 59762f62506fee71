/*
 * iceberg/serve/name_mapping.c: see name_mapping.h.
 */
#include "iceberg/serve/name_mapping.h"

#include "iceberg/commit/internal.h"

#define NAME_MAPPING "schema.name-mapping.default"

/* Writers differ in whether a field without members has an empty list of them. */
static bool
is_same_entry(const json_t *given, const json_t *own)
{
	const json_t *given_members = json_object_get(given, "fields");
	const json_t *own_members = json_object_get(own, "fields");

	for (size_t i = 0; i < json_array_size(own_members); i++)
		if (!is_same_entry(json_array_get(given_members, i), json_array_get(own_members, i)))
			return false;
	return json_array_size(given_members) == json_array_size(own_members) &&
		   json_equal(json_object_get(given, "field-id"), json_object_get(own, "field-id")) &&
		   json_equal(json_object_get(given, "names"), json_object_get(own, "names"));
}

bool
bf_ice_is_first_name_mapping(BfArena *a, const BfIceMetadata *base, const char *key,
							 const char *value)
{
	BfError ignored = {0};
	const BfSchema *schema;
	json_t *given, *own;

	if (base == NULL || strcmp(key, NAME_MAPPING) != 0 || bf_ice_property(base, key) != NULL ||
		bfi_json_load(a, value, strlen(value), key, &given, &ignored) != BF_OK)
		return false;
	schema = bf_ice_current_schema(base);
	for (int32_t i = 0; i < schema->n_fields; i++)
		if (bfi_mapping_json(&schema->fields[i], schema->fields[i].name, &own, &ignored) != BF_OK ||
			bfi_json_own(a, own, &ignored) != BF_OK ||
			!is_same_entry(json_array_get(given, (size_t) i), own))
			return false;
	return json_array_size(given) == (size_t) schema->n_fields;
}
