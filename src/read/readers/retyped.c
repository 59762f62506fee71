/*
 * read/readers/retyped.c: see retyped.h.
 */
#include "read/readers/retyped.h"

#include <string.h>

/* The test of bf_mapping_new (vec/mapping.h), for fields that all have ids. */
static bool
fits(const BfField *from, const BfField *to)
{
	if (to->type.kind == BF_KIND_VARIANT && from->type.kind == BF_KIND_STRUCT)
		return true;
	if (from->type.kind != to->type.kind || to->n_children == 0)
		return bf_type_promotable(from->type, to->type);
	for (int32_t i = 0; i < to->n_children; i++)
		for (int32_t k = 0; k < from->n_children; k++)
			if (from->children[k].id == to->children[i].id &&
				!fits(&from->children[k], &to->children[i]))
				return false;
	return true;
}

static bool
is_retyped(const BfSchema *stored, const BfSchema *table, int32_t i)
{
	const BfField *f = &table->fields[i];
	int32_t at = i < stored->n_fields && stored->fields[i].id == f->id ? i : -1;

	if (at < 0 && f->id > 0)
		at = bf_schema_find_id(stored, f->id);
	return at >= 0 && !fits(&stored->fields[at], f);
}

BfStatus
bf_hide_retyped_columns(BfArena *a, const BfSchema *stored, const BfProjection *wanted,
						const BfProjection **out, BfError *err)
{
	const BfSchema *table = wanted->schema;
	BfProjection *projection;
	BfSchema *schema;
	int32_t first = 0;

	*out = wanted;
	while (first < table->n_fields && !is_retyped(stored, table, first))
		first++;
	if (first == table->n_fields)
		return BF_OK;
	BF_NEW(a, schema, 1, err);
	*schema = *table;
	BF_NEW_RAW(a, schema->fields, table->n_fields, err);
	memcpy(schema->fields, table->fields, (size_t) table->n_fields * sizeof *table->fields);
	for (int32_t i = first; i < table->n_fields; i++)
		if (is_retyped(stored, table, i))
			schema->fields[i].id = -table->fields[i].id;
	BF_NEW(a, projection, 1, err);
	*projection = *wanted;
	projection->schema = schema;
	*out = projection;
	return BF_OK;
}
