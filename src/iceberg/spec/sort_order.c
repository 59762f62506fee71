/*
 * iceberg/spec/sort_order.c: see sort_order.h.
 */
#include "iceberg/spec/sort_order.h"

#include "iceberg/spec/internal.h"

/* False: the key has neither of the two words. */
static bool
read_choice(const json_t *field, const char *key, const char *no, const char *yes, bool *out)
{
	const char *text = json_string_value(json_object_get(field, key));

	*out = text != NULL && strcmp(text, yes) == 0;
	return *out || (text != NULL && strcmp(text, no) == 0);
}

static bool
read_sort_field(const BfSchema *schema, const json_t *json, BfIceSortField *out)
{
	const char *transform = json_string_value(json_object_get(json, "transform"));
	BfError ignored = {0};
	BfType type;
	int32_t id;

	if (transform == NULL || bfi_json_get_i32(json, "", "source-id", true, &id, &ignored) != BF_OK)
		return false;
	out->column = bf_schema_find_id(schema, id);
	return out->column >= 0 && bf_transform_parse(transform, &out->transform, &ignored) == BF_OK &&
		   bf_transform_result_type(out->transform, schema->fields[out->column].type, &type,
									&ignored) == BF_OK &&
		   read_choice(json, "direction", "asc", "desc", &out->descending) &&
		   read_choice(json, "null-order", "nulls-last", "nulls-first", &out->nulls_first);
}

BfStatus
bf_ice_sort_order(BfArena *a, const BfIceMetadata *m, BfIceSortOrder *out, BfError *err)
{
	const json_t *orders = json_object_get(m->json, "sort-orders"), *fields = NULL;
	const BfSchema *schema = bf_ice_current_schema(m);
	int32_t id = 0;
	size_t n = 0;

	BF_ASSERT(schema != NULL);
	BF_TRY(bfi_json_get_i32(m->json, "", "default-sort-order-id", false, &id, err));
	for (size_t i = 0; i < json_array_size(orders); i++)
		if (json_integer_value(json_object_get(json_array_get(orders, i), "order-id")) == id)
			fields = json_object_get(json_array_get(orders, i), "fields");
	BF_NEW(a, out->fields, json_array_size(fields), err);
	while (read_sort_field(schema, json_array_get(fields, n), &out->fields[n]))
		n++;
	BF_ASSERT(n <= json_array_size(fields));
	out->n_fields = (int32_t) n;
	out->id = n > 0 && n == json_array_size(fields) ? id : 0;
	return BF_OK;
}
