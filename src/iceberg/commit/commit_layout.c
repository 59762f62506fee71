/*
 * Another partition spec or sort order (https://iceberg.apache.org/spec/#partition-evolution).
 *
 * A partition field that the table had before keeps its id. Readers put the fields of all specs
 * into one struct, so a new one gets a name that none of them has.
 */
#include "iceberg/commit/commit_internal.h"

#define PARTITION_ID_FIRST 1000

/* One of the two lists of the metadata. */
typedef struct Layouts
{
	const char *list;
	const char *id;
	const char *default_id;
} Layouts;

static const Layouts specs = {"partition-specs", "spec-id", "default-spec-id"};
static const Layouts orders = {"sort-orders", "order-id", "default-sort-order-id"};

/* A new one gets the least id from `id` on that is above all others; `fixed`: that very one. */
static BfStatus
make_default(BfiCommit *c, const Layouts *of, json_t *fields, int32_t id, bool fixed,
			 bool *is_changed, BfError *err)
{
	int32_t current = 0;
	bool found = false;
	json_t *list;

	BF_ASSERT(json_is_array(fields));
	BF_TRY(bfi_json_get_i32(c->root, "", of->default_id, false, &current, err));
	BF_TRY(bfi_json_child(c->root, of->list, true, &list, err));
	for (size_t i = 0; i < json_array_size(list) && !found; i++)
	{
		const json_t *old = json_array_get(list, i);
		int32_t old_id = 0;

		BF_TRY(bfi_json_get_i32(old, of->list, of->id, true, &old_id, err));
		BF_DATA(err, old_id < INT32_MAX, -1, "%s %d leaves no next one", of->id, old_id);
		found = json_equal(json_object_get(old, "fields"), fields) != 0;
		if (found)
			id = old_id;
		else if (!fixed && old_id >= id)
			id = old_id + 1;
	}
	*is_changed = !found || id != current;
	if (!*is_changed)
		return BF_OK;
	if (!found)
		BF_TRY(bfi_json_append(list, json_pack("{s:i, s:O}", of->id, id, "fields", fields), err));
	return bfi_json_set(c->root, of->default_id, json_integer(id), err);
}

/* ---- partitions ---- */

static void
take_up_old(const BfIceSpec *old, BfIcePartitionField *f)
{
	for (int32_t i = 0; i < old->n_fields; i++)
		if (old->fields[i].source_id == f->source_id &&
			old->fields[i].transform.kind == f->transform.kind &&
			old->fields[i].transform.param == f->transform.param)
			*f = old->fields[i];
}

static bool
another_is_called_so(const BfIceSpec *spec, const BfIcePartitionField *f)
{
	for (int32_t i = 0; i < spec->n_fields; i++)
		if (spec->fields[i].field_id != f->field_id &&
			bfi_same_avro_name(spec->fields[i].name, f->name))
			return true;
	return false;
}

static bool
a_column_is_called_so(const BfSchema *schema, const BfIcePartitionField *f)
{
	int32_t column = bf_schema_find_name(schema, f->name);

	return column >= 0 && (schema->fields[column].id != f->source_id ||
						   f->transform.kind != BF_TRANSFORM_IDENTITY);
}

/* Java binds all specs also to the schema of an old snapshot, so the schema that `schema` replaces
 * counts too. */
static bool
has_free_name(const BfIceTable *t, const BfSchema *schema, const BfIceSpec *before,
			  const BfIcePartitionField *f)
{
	if (a_column_is_called_so(schema, f) || a_column_is_called_so(t->schema, f))
		return false;
	for (int32_t i = 0; i < t->metadata->specs.n; i++)
		if (another_is_called_so(&t->metadata->specs.all[i], f))
			return false;
	return !another_is_called_so(before, f);
}

static BfStatus
add_partition_field(const BfiCommit *c, const BfSchema *schema, BfIceSpec *spec,
					BfIcePartitionField f, int32_t *last_id, BfError *err)
{
	const BfIceSpecs *old = &c->table->metadata->specs;
	const BfField *source = bf_ice_field(schema, f.source_id);
	const BfTransformRow *row = bf_transform_row(f.transform.kind);

	BF_ASSERT(f.field_id == 0 && f.name == NULL);
	BF_NEVER(err, source == NULL || row == NULL);
	BF_DATA(err, *last_id < INT32_MAX, -1, "last-partition-id leaves no next one");
	BF_TRY(bfi_transform_text(c->arena, f.transform, &f.transform_text, err));
	for (int32_t i = 0; i < old->n; i++)
		take_up_old(&old->all[i], &f);
	if (f.name == NULL)
	{
		f.field_id = ++*last_id;
		BF_TRY_PTR(c->arena, f.name, bf_arena_printf(c->arena, "%s%s", source->name, row->suffix),
				   err);
	}
	for (int32_t k = 2; !has_free_name(c->table, schema, spec, &f); k++)
		BF_TRY_PTR(c->arena, f.name,
				   bf_arena_printf(c->arena, "%s%s_%d", source->name, row->suffix, k), err);
	spec->fields[spec->n_fields++] = f;
	return BF_OK;
}

/* Version 1 knows a partition field by its position, so none may move or go. */
static BfStatus
check_v1_spec(const BfIceMetadata *m, const BfIceSpec *made, BfError *err)
{
	bool fits = made->n_fields >= bf_ice_spec(m, m->specs.default_id)->n_fields;

	for (int32_t i = 0; i < made->n_fields; i++)
		fits = fits && made->fields[i].field_id == PARTITION_ID_FIRST + i;
	if (!fits)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"table property \"format-version\" is \"1\", so partition fields can only be added "
				"behind the others");
	return BF_OK;
}

BfStatus
bfi_commit_use_spec(BfiCommit *c, const BfSchema *schema, const BfIceSpec *spec, bool *is_changed,
					BfError *err)
{
	const BfIceTable *t = c->table;
	int32_t last_id = t->metadata->specs.last_partition_id;
	BfIceSpec made = {.n_fields = 0};
	json_t *fields;

	if (last_id < PARTITION_ID_FIRST)
		last_id = PARTITION_ID_FIRST - 1;
	BF_NEW(c->arena, made.fields, spec->n_fields, err);
	for (int32_t i = 0; i < spec->n_fields; i++)
		BF_TRY(add_partition_field(c, schema, &made, spec->fields[i], &last_id, err));
	if (t->metadata->format_version == 1)
		BF_TRY(check_v1_spec(t->metadata, &made, err));
	BF_TRY(bfi_json_set(c->root, "last-partition-id", json_integer(last_id), err));
	fields = bfi_spec_fields_json(&made);
	BF_TRY(bfi_json_own(c->arena, fields, err));
	return make_default(c, &specs, fields, 0, false, is_changed, err);
}

BfStatus
bf_ice_set_spec(BfArena *a, const BfIceTable *t, const BfIceSpec *spec, const char **metadata_path,
				BfError *err)
{
	bool is_changed;
	BfiCommit c;

	*metadata_path = NULL;
	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_TRY(bfi_commit_use_spec(&c, t->schema, spec, &is_changed, err));
	return is_changed ? bfi_commit_publish(&c, metadata_path, err) : BF_OK;
}

/* ---- order ---- */

BfStatus
bfi_commit_use_order(BfiCommit *c, json_t *fields, bool *is_changed, BfError *err)
{
	bool unsorted = json_array_size(fields) == 0; /* for which the id 0 is reserved */

	return make_default(c, &orders, fields, unsorted ? 0 : 1, unsorted, is_changed, err);
}

BfStatus
bf_ice_set_sort_order(BfArena *a, const BfIceTable *t, const BfIceSortOrder *order,
					  const char **metadata_path, BfError *err)
{
	json_t *fields = json_array();
	bool is_changed;
	BfiCommit c;

	*metadata_path = NULL;
	BF_TRY(bfi_json_own(a, fields, err));
	for (int32_t i = 0; i < order->n_fields; i++)
	{
		const BfIceSortField *f = &order->fields[i];
		const char *transform;

		BF_ASSERT(f->column >= 0 && f->column < t->schema->n_fields);
		BF_TRY(bfi_transform_text(a, f->transform, &transform, err));
		BF_TRY(bfi_json_append(fields,
							   json_pack("{s:s, s:i, s:s, s:s}", "transform", transform,
										 "source-id", t->schema->fields[f->column].id, "direction",
										 f->descending ? "desc" : "asc", "null-order",
										 f->nulls_first ? "nulls-first" : "nulls-last"),
							   err));
	}
	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_TRY(bfi_commit_use_order(&c, fields, &is_changed, err));
	return is_changed ? bfi_commit_publish(&c, metadata_path, err) : BF_OK;
}
