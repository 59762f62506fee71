/*
 * iceberg/commit/layout_move.c: see layout_move.h.
 */
#include "iceberg/commit/layout_move.h"

#include "iceberg/table/columns.h"

typedef struct Moving
{
	BfiCommit *c;
	const BfIceChangeList *list;
	const BfSchema *schema;
	BfIceLayoutMove *move;
} Moving;

const BfField *
bfi_successor(const BfIceChangeList *list, int32_t id)
{
	for (int32_t i = 0; i < list->n; i++)
		if (list->all[i].kind == BF_ICE_COLUMN_ADD && list->all[i].before_id == id)
			return &list->all[i].field;
	return NULL;
}

/* The dropped column that is or contains the field, or NULL. */
static const BfField *
dropped_column(const Moving *m, int32_t id)
{
	const BfSchema *old = m->c->table->schema;
	const int32_t at = bf_fields_find_around(old->fields, old->n_fields, id);
	const BfField *f = at >= 0 ? &old->fields[at] : NULL;

	return f != NULL && (bf_ice_changes_find(m->list, BF_ICE_COLUMN_DROP, f->id) != NULL ||
						 bf_ice_is_retired(f))
			   ? f
			   : NULL;
}

static BfStatus
leave_out(const Moving *m, const char *layout, const BfField *column, const char *transform,
		  BfError *err)
{
	BfIceLeftOut **end = &m->move->left_out;

	while (*end != NULL)
		end = &(*end)->next;
	BF_NEW(m->c->arena, *end, 1, err);
	**end = (BfIceLeftOut){layout, column->name, transform,
						   bfi_successor(m->list, column->id) == NULL, NULL};
	return BF_OK;
}

/* Sets *id, the source of a transform, to its successor, or to 0 if the transform is left out. */
static BfStatus
move_source(const Moving *m, const char *layout, const char *transform, int32_t *id, BfError *err)
{
	const BfField *old = dropped_column(m, *id);
	const BfField *next = old != NULL ? bfi_successor(m->list, *id) : NULL;
	BfError ignored = {0};
	BfTransform parsed;
	BfType result;

	if (old == NULL)
		return BF_OK;
	if (next != NULL && transform != NULL &&
		bf_transform_parse(transform, &parsed, &ignored) == BF_OK &&
		bf_transform_result_type(parsed, next->type, &result, &ignored) == BF_OK)
	{
		*id = next->id;
		return BF_OK;
	}
	*id = 0;
	return leave_out(m, layout, old, transform, err);
}

static BfStatus
move_spec(const Moving *m, BfError *err)
{
	const BfIceMetadata *metadata = m->c->table->metadata;
	const BfIceSpec *old = bf_ice_spec(metadata, metadata->specs.default_id);
	BfIceSpec spec = {.n_fields = 0};
	bool is_changed = false;

	BF_NEVER(err, old == NULL);
	BF_NEW(m->c->arena, spec.fields, old->n_fields, err);
	for (int32_t i = 0; i < old->n_fields; i++)
	{
		const BfIcePartitionField *f = &old->fields[i];
		int32_t id = f->source_id;

		BF_TRY(move_source(m, "partitioning", f->transform_text, &id, err));
		is_changed |= id != f->source_id;
		if (id != 0)
			spec.fields[spec.n_fields++] =
				(BfIcePartitionField){.source_id = id, .transform = f->transform};
	}
	return is_changed ? bfi_commit_use_spec(m->c, m->schema, &spec, &is_changed, err) : BF_OK;
}

static const json_t *
default_order(const json_t *root)
{
	const json_t *orders = json_object_get(root, "sort-orders");

	for (size_t i = 0; i < json_array_size(orders); i++)
		if (json_equal(json_object_get(json_array_get(orders, i), "order-id"),
					   json_object_get(root, "default-sort-order-id")))
			return json_object_get(json_array_get(orders, i), "fields");
	return NULL;
}

static BfStatus
move_order(const Moving *m, BfError *err)
{
	const json_t *old = default_order(m->c->root);
	json_t *fields = json_array();
	bool is_changed = false;

	BF_TRY(bfi_json_own(m->c->arena, fields, err));
	for (size_t i = 0; i < json_array_size(old); i++)
	{
		const json_t *f = json_array_get(old, i);
		int32_t source = 0, id;

		BF_TRY(bfi_json_get_i32(f, "sort-orders", "source-id", true, &source, err));
		id = source;
		BF_TRY(move_source(m, "sort order", json_string_value(json_object_get(f, "transform")), &id,
						   err));
		is_changed |= id != source;
		if (id == 0)
			continue;
		BF_TRY(bfi_json_append(fields, json_deep_copy(f), err));
		BF_TRY(bfi_json_set(json_array_get(fields, json_array_size(fields) - 1), "source-id",
							json_integer(id), err));
	}
	return is_changed ? bfi_commit_use_order(m->c, fields, &is_changed, err) : BF_OK;
}

static BfStatus
move_key_column(const Moving *m, BfError *err)
{
	const int32_t id = bf_ice_key_id(m->c->table->metadata);
	const BfField *old = id != 0 ? dropped_column(m, id) : NULL;
	const BfField *next = old != NULL ? bfi_successor(m->list, id) : NULL;
	json_t *properties = json_object_get(m->c->root, "properties");
	const char *text;

	if (old == NULL)
		return BF_OK;
	json_object_del(properties, BF_ICE_KEY_FIELD_ID);
	if (next == NULL || !m->move->can_be_key(next->type))
		return leave_out(m, "key column", old, NULL, err);
	BF_TRY_PTR(m->c->arena, text, bf_arena_printf(m->c->arena, "%d", next->id), err);
	return bfi_json_set(properties, BF_ICE_KEY_FIELD_ID, json_string(text), err);
}

BfStatus
bfi_move_layout(BfiCommit *c, const BfIceChangeList *list, const BfSchema *schema,
				BfIceLayoutMove *move, BfError *err)
{
	const Moving m = {c, list, schema, move};

	move->left_out = NULL;
	BF_TRY(move_spec(&m, err));
	BF_TRY(move_order(&m, err));
	return move_key_column(&m, err);
}

/* The new name has the field's id, so it is the same in all specs. */
static BfStatus
free_column_name(BfiCommit *c, const BfSchema *schema, json_t *field, BfError *err)
{
	const char *name = json_string_value(json_object_get(field, "name"));
	const int32_t at = name != NULL ? bf_schema_find_name(schema, name) : -1;
	int32_t source = 0, id = 0;

	if (at < 0)
		return BF_OK;
	BF_TRY(bfi_json_get_i32(field, "partition-specs", "source-id", true, &source, err));
	if (schema->fields[at].id == source)
		return BF_OK;
	BF_TRY(bfi_json_get_i32(field, "partition-specs", "field-id", true, &id, err));
	BF_TRY_PTR(c->arena, name, bf_arena_printf(c->arena, "%s_%d", name, id), err);
	return bfi_json_set(field, "name", json_string(name), err);
}

BfStatus
bfi_free_column_names(BfiCommit *c, const BfSchema *schema, BfError *err)
{
	json_t *specs = json_deep_copy(json_object_get(c->root, "partition-specs"));

	BF_TRY(bfi_json_set(c->root, "partition-specs", specs, err));
	for (size_t i = 0; i < json_array_size(specs); i++)
	{
		const json_t *fields = json_object_get(json_array_get(specs, i), "fields");

		for (size_t k = 0; k < json_array_size(fields); k++)
			BF_TRY(free_column_name(c, schema, json_array_get(fields, k), err));
	}
	return BF_OK;
}
