/*
 * Changes of a table's columns: a schema of its own, and no snapshot.
 *
 * The JSON of the current schema is copied and changed in place, so that keys that we don't know
 * survive (defaults of version 3, identifier fields). A schema that the table had before is used
 * again, as the specification wants. Ids are never given twice: last-column-id only grows.
 *
 * What would make a file that is there unreadable, or a row of it wrong, is refused: types that
 * Iceberg does not promote, columns that partitions, sort order or identifier ask for. A
 * redefinition changes the partitions and the sort order instead (layout_move.h).
 */
#include "iceberg/commit/write_properties.h"
#include "iceberg/commit/commit.h"

#include "iceberg/commit/commit_internal.h"
#include "iceberg/commit/identify.h"
#include "iceberg/commit/layout_move.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/columns.h"

#define NAME_MAPPING "schema.name-mapping.default"

typedef struct Evolution
{
	BfiCommit c;
	json_t *fields;	 /* of the new schema */
	json_t *mapping; /* of names; NULL = the table has none */
	int32_t last_id;
	const BfIceIdentifier *identifier; /* NULL = it stays */
	/* Of a redefinition; otherwise NULL. */
	const BfIceChangeList *list;
	BfIceLayoutMove *move;
} Evolution;

static json_t *
find_field(const Evolution *e, int32_t id, size_t *at)
{
	BfError ignored = {0};

	for (size_t i = 0; i < json_array_size(e->fields); i++)
	{
		json_t *f = json_array_get(e->fields, i);
		int32_t found = 0;

		if (bfi_json_get_i32(f, "fields", "id", true, &found, &ignored) == BF_OK && found == id)
		{
			if (at != NULL)
				*at = i;
			return f;
		}
	}
	return NULL;
}

static bool
list_has_id(const json_t *list, int32_t id)
{
	BfError ignored = {0};

	for (size_t i = 0; i < json_array_size(list); i++)
	{
		int64_t found;

		if (bfi_json_int(json_array_get(list, i), "", "id", 0, INT32_MAX, &found, &ignored) ==
				BF_OK &&
			found == id)
			return true;
	}
	return false;
}

/* The table's schema with that column, as it is now. */
static const BfField *
column(const Evolution *e, int32_t id)
{
	const BfSchema *s = e->c.table->schema;
	int32_t at = bf_schema_find_id(s, id);

	return at < 0 ? NULL : &s->fields[at];
}

/* Names ---------------------------------------------------------------------------------------- */

static json_t *
mapped_entry(const Evolution *e, int32_t id)
{
	BfError ignored = {0};

	for (size_t i = 0; i < json_array_size(e->mapping); i++)
	{
		json_t *entry = json_array_get(e->mapping, i);
		int32_t found = 0;

		if (bfi_json_get_i32(entry, "", "field-id", false, &found, &ignored) == BF_OK &&
			found == id)
			return entry;
	}
	return NULL;
}

/* A name leads to one column from now on: old files without ids keep leading to whose it was first
 * by the names that they have. */
static void
take_name(const Evolution *e, const char *name)
{
	for (size_t i = 0; i < json_array_size(e->mapping); i++)
	{
		json_t *names = json_object_get(json_array_get(e->mapping, i), "names");

		for (size_t k = json_array_size(names); k-- > 0;)
		{
			const char *text = json_string_value(json_array_get(names, k));

			if (text != NULL && strcmp(text, name) == 0)
				json_array_remove(names, k);
		}
	}
}

static BfStatus
map_name(const Evolution *e, const BfField *f, const char *name, BfError *err)
{
	json_t *entry;

	if (e->mapping == NULL)
		return BF_OK;
	take_name(e, name);
	entry = mapped_entry(e, f->id);
	if (entry != NULL)
		return bfi_json_append(json_object_get(entry, "names"), json_string(name), err);
	BF_TRY(bfi_mapping_json(f, name, &entry, err));
	return bfi_json_append(e->mapping, entry, err);
}

/* What follows the beginning of a property's key if that is about a column; else NULL. */
static const char *
column_in_key(const char *key)
{
	static const char *const prefixes[] = {
		"write.metadata.metrics.column.",		  "write.parquet.bloom-filter-enabled.column.",
		"write.parquet.bloom-filter-fpp.column.", "write.parquet.bloom-filter-ndv.column.",
		"write.parquet.stats-enabled.column.",	  BF_ICE_INDEXED_KEY};

	for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
		if (strncmp(key, prefixes[i], strlen(prefixes[i])) == 0)
			return key + strlen(prefixes[i]);
	return NULL;
}

/* Properties of a column and of the fields in it go with its name; new_name NULL: it is dropped. */
static BfStatus
move_properties(const Evolution *e, const BfField *f, const char *new_name, BfError *err)
{
	const BfIceProperties *old = &e->c.table->metadata->properties;
	json_t *properties = json_object_get(e->c.root, "properties");

	for (int32_t i = 0; i < old->n; i++)
	{
		const char *key = old->keys[i], *name = column_in_key(key), *new_key;

		if (name == NULL || !bfi_name_is_in_column(f, name))
			continue;
		json_object_del(properties, key);
		if (new_name == NULL)
			continue;
		BF_TRY_PTR(e->c.arena, new_key,
				   bf_arena_printf(e->c.arena, "%.*s%s%s", (int) (name - key), key, new_name,
								   name + strlen(f->name)),
				   err);
		BF_TRY(bfi_json_set(properties, new_key, json_string(old->values[i]), err));
	}
	return BF_OK;
}

/* Earlier partition specs ---------------------------------------------------------------------- */

static BfStatus
spec_is_in_use(Evolution *e, int32_t spec_id, bool *out, BfError *err)
{
	const BfIceTable *t = e->c.table;
	BfArena *a = bf_arena_new(bf_arena_host(e->c.arena), "manifest list", BFI_WORK_BYTES_MAX);
	BfStatus status = BF_OK;

	*out = false;
	if (a == NULL)
		return bf_arena_fail(e->c.arena, 0, err);
	for (int32_t i = t->metadata->snapshots.n; status == BF_OK && !*out && i-- > 0;)
	{
		BfIceManifest *list;
		int32_t n = 0;

		bf_arena_reset(a);
		status = bfi_snapshot_manifests(a, t, &t->metadata->snapshots.all[i], NULL, &list, &n, err);
		for (int32_t k = 0; status == BF_OK && k < n; k++)
			*out = *out || list[k].spec_id == spec_id || list[k].spec_id < 0;
	}
	bf_arena_free(a);
	return status;
}

static void
remove_spec(Evolution *e, int32_t spec_id)
{
	json_t *specs = json_object_get(e->c.root, "partition-specs");
	BfError ignored = {0};

	for (size_t i = json_array_size(specs); i-- > 0;)
	{
		int32_t id = 0;

		if (bfi_json_get_i32(json_array_get(specs, i), "", "spec-id", true, &id, &ignored) ==
				BF_OK &&
			id == spec_id)
			json_array_remove(specs, i);
	}
}

static bool
spec_needs(const BfIceSpec *spec, const BfField *f)
{
	for (int32_t k = 0; k < spec->n_fields; k++)
		if (bf_fields_find_around(f, 1, spec->fields[k].source_id) >= 0)
			return true;
	return false;
}

/* Has a snapshot a manifest of a spec that needs the column? */
static BfStatus
partitions_files(Evolution *e, const BfField *f, bool *out, BfError *err)
{
	const BfIceSpecs *specs = &e->c.table->metadata->specs;

	*out = false;
	for (int32_t i = 0; i < specs->n && !*out; i++)
		if (spec_needs(&specs->all[i], f))
			BF_TRY(spec_is_in_use(e, specs->all[i].spec_id, out, err));
	return BF_OK;
}

/* Iceberg 1.9 and ClickHouse misread a table with a spec whose source is gone, so such a spec goes
 * with the column. */
static void
remove_specs_of(Evolution *e, const BfField *f)
{
	const BfIceSpecs *specs = &e->c.table->metadata->specs;

	for (int32_t i = 0; i < specs->n; i++)
		if (spec_needs(&specs->all[i], f))
			remove_spec(e, specs->all[i].spec_id);
}

/* Changes -------------------------------------------------------------------------------------- */

static BfStatus
check_unused(const Evolution *e, const BfField *f, BfError *err)
{
	const BfIceMetadata *m = e->c.table->metadata;
	const BfIceSpec *spec = bf_ice_spec(m, m->specs.default_id);
	const json_t *orders = json_object_get(e->c.root, "sort-orders"), *order;
	const json_t *wanted = json_object_get(e->c.root, "default-sort-order-id");
	size_t i, k;

	for (int32_t n = 0; spec != NULL && n < spec->n_fields; n++)
		if (spec->fields[n].source_id == f->id)
			BF_FAIL(err, BF_ERR_UNSUPPORTED,
					"column \"%s\" partitions the table: it can't be dropped", f->name);
	for (i = 0; i < json_array_size(orders); i++)
	{
		const json_t *fields;

		order = json_array_get(orders, i);
		if (!json_equal(json_object_get(order, "order-id"), wanted))
			continue;
		fields = json_object_get(order, "fields");
		for (k = 0; k < json_array_size(fields); k++)
			if (json_integer_value(json_object_get(json_array_get(fields, k), "source-id")) ==
				f->id)
				BF_FAIL(err, BF_ERR_UNSUPPORTED,
						"column \"%s\" sorts the table: it can't be dropped", f->name);
	}
	for (int32_t n = 0; n < f->n_children; n++)
		BF_TRY(check_unused(e, &f->children[n], err));
	return BF_OK;
}

static BfStatus
check_no_identifier(const json_t *schema, const BfField *f, BfError *err)
{
	if (list_has_id(json_object_get(schema, "identifier-field-ids"), f->id))
	{
		(void) bf_error(err, BF_ERR_UNSUPPORTED,
						"column \"%s\" identifies the table's rows: it stays, and is required",
						f->name);
		err->hint =
			"Drop the primary key first, by DROP CONSTRAINT or with bifang.set_primary_key().";
		return BF_ERR_UNSUPPORTED;
	}
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(check_no_identifier(schema, &f->children[i], err));
	return BF_OK;
}

static BfStatus
set_write_default(Evolution *e, json_t *json, const BfField *f, const BfValue *value, BfError *err)
{
	json_t *text;
	BfStatus status;

	BF_NEVER(err, e->c.table->metadata->format_version < 3);
	json_object_del(json, "write-default");
	if (value == NULL)
		return BF_OK;
	status = bfi_default_json(e->c.arena, f, value, &text, err);
	/* A value that JSON has no form for, such as NaN, is a default in PostgreSQL alone. */
	if (status == BF_ERR_UNSUPPORTED)
	{
		bf_error_clear(err);
		return BF_OK;
	}
	BF_TRY(status);
	return bfi_json_set(json, "write-default", json_incref(text), err);
}

/* A table without a snapshot has no earlier values, and gets -1. An engine may be writing its first
 * file all the same (late_files.h). */
static BfStatus
note_replacement(Evolution *e, int32_t field_id, BfError *err)
{
	const int64_t last = bf_ice_last_head_sequence(e->c.table->metadata);
	json_t *properties;
	const char *key;

	BF_TRY(bfi_json_child(e->c.root, "properties", false, &properties, err));
	BF_TRY_PTR(e->c.arena, key, bf_arena_printf(e->c.arena, BF_ICE_REPLACED_KEY "%d", field_id),
			   err);
	BF_TRY(bfi_json_set(properties, BF_ICE_REPLACED_AT_KEY,
						json_sprintf("%lld", (long long) e->c.now_ms), err));
	return bfi_json_set(properties, key, json_sprintf("%lld", (long long) last), err);
}

static BfStatus
add_column(Evolution *e, BfIceColumnChange *change, BfError *err)
{
	BfSchema one = {.n_fields = 1, .fields = &change->field};
	json_t *schema, *field, *value;
	size_t at = 0;

	BF_ASSERT(change->id == 0);
	if (e->c.table->metadata->format_version < 3 && bf_fields_have_variant(&change->field, 1))
	{
		(void) bf_error(err, BF_ERR_UNSUPPORTED, "type variant needs Iceberg format version 3");
		err->hint = "If all engines read version 3, first set \"format-version\" to 3 with "
					"bifang.set_property().";
		return bf_error_column(err, change->field.name);
	}
	if (bf_fields_have_variant(&change->field, 1) &&
		!bf_fields_have_variant(e->c.table->schema->fields, e->c.table->schema->n_fields))
		BF_TRY(bfi_shred_variants(e->c.root, err));
	bf_fields_number(&change->field, 1, &e->last_id);
	change->id = change->field.id;
	BF_TRY(bfi_schema_json(&one, &schema, err));
	BF_TRY(bfi_json_own(e->c.arena, schema, err));
	field = json_array_get(json_object_get(schema, "fields"), 0);
	if (change->field.has_default)
	{
		BF_NEVER(err, e->c.table->metadata->format_version < 3);
		BF_TRY(bfi_default_json(e->c.arena, &change->field, &change->field.initial_default, &value,
								err));
		BF_TRY(bfi_json_set(field, "initial-default", json_incref(value), err));
		if (!change->is_initial_only)
			BF_TRY(bfi_json_set(field, "write-default", json_incref(value), err));
	}
	if (change->before_id == 0 || find_field(e, change->before_id, &at) == NULL)
		at = json_array_size(e->fields);
	else
		BF_TRY(note_replacement(e, change->id, err));
	if (json_array_insert(e->fields, at, field) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a schema");
	return map_name(e, &change->field, change->field.name, err);
}

static BfStatus
drop_column(Evolution *e, const json_t *schema, const BfField *f, size_t at, BfError *err)
{
	bool is_needed;

	BF_TRY(check_unused(e, f, err));
	BF_TRY(check_no_identifier(schema, f, err));
	BF_TRY(partitions_files(e, f, &is_needed, err));
	if (is_needed)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"column \"%s\" partitions files of an earlier partitioning: it can't be dropped "
				"until their rows are written again and their snapshots have expired",
				f->name);
	remove_specs_of(e, f);
	json_array_remove(e->fields, at);
	return move_properties(e, f, NULL, err);
}

/* The field stays behind the others, until drop_retired finds that no spec needs it. */
static BfStatus
retire_column(Evolution *e, const json_t *schema, const BfField *f, size_t at, BfError *err)
{
	const BfField *next = bfi_successor(e->list, f->id);
	json_t *json = json_array_get(e->fields, at);
	const char *name;

	BF_TRY(check_no_identifier(schema, f, err));
	BF_TRY_PTR(e->c.arena, name, bf_arena_printf(e->c.arena, BF_ICE_RETIRED_NAME "%d", f->id), err);
	BF_TRY(bfi_json_set(json, "name", json_string(name), err));
	BF_TRY(bfi_json_set(json, "required", json_false(), err));
	json_object_del(json, "write-default");
	BF_TRY(bfi_json_append(e->fields, json_incref(json), err));
	json_array_remove(e->fields, at);
	return move_properties(e, f, next != NULL && f->n_children == 0 ? next->name : NULL, err);
}

/* An outside catalog keeps the specs that a local copy removes, so their sources stay too. */
static BfStatus
drop_retired(Evolution *e, const BfSchema *schema, BfError *err)
{
	const BfIceMetadata *m = e->c.table->metadata;

	for (int32_t i = schema->n_fields; i-- > 0;)
	{
		bool stays = !bf_ice_is_retired(&schema->fields[i]);

		for (int32_t k = 0; bf_ice_is_local_copy(m) && k < m->specs.n; k++)
			stays |= spec_needs(&m->specs.all[k], &schema->fields[i]);
		if (!stays)
			BF_TRY(partitions_files(e, &schema->fields[i], &stays, err));
		if (stays)
			continue;
		remove_specs_of(e, &schema->fields[i]);
		json_array_remove(e->fields, (size_t) i);
	}
	return BF_OK;
}

static BfStatus
rename_column(Evolution *e, json_t *json, const BfField *f, const char *name, BfError *err)
{
	BF_TRY(bfi_json_set(json, "name", json_string(name), err));
	BF_TRY(map_name(e, f, name, err));
	return move_properties(e, f, name, err);
}

static BfStatus
promote_column(json_t *json, const char *key, const BfField *f, BfType type, BfError *err)
{
	BfField to = *f;
	BfSchema one = {.n_fields = 1, .fields = &to};
	char from_name[64], to_name[64];
	json_t *schema;
	BfStatus status;

	if (f->type.kind == BF_KIND_LIST)
		return promote_column(json_object_get(json, key), "element", f->children, type, err);
	bf_type_name(f->type, from_name, sizeof from_name);
	bf_type_name(type, to_name, sizeof to_name);
	if (!bf_ice_type_promotable(f->type, type))
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "column \"%s\" of type %s can't become %s", f->name,
				from_name, to_name);
	to.type = type;
	BF_TRY(bfi_schema_json(&one, &schema, err));
	status = bfi_json_set(
		json, key,
		json_incref(json_object_get(json_array_get(json_object_get(schema, "fields"), 0), "type")),
		err);
	json_decref(schema);
	return status;
}

static BfStatus
change_column(Evolution *e, const json_t *schema, BfIceColumnChange *change, BfError *err)
{
	const BfField *f = column(e, change->id);
	size_t at = 0;
	json_t *json;

	if (change->kind == BF_ICE_COLUMN_ADD)
		return add_column(e, change, err);
	json = find_field(e, change->id, &at);
	if (json == NULL || f == NULL)
		BF_FAIL(err, BF_ERR_NOTFOUND, "the table has no column with field id %d", change->id);
	switch (change->kind)
	{
		case BF_ICE_COLUMN_DROP:
			return (e->move != NULL ? retire_column : drop_column)(e, schema, f, at, err);
		case BF_ICE_COLUMN_RENAME: return rename_column(e, json, f, change->field.name, err);
		case BF_ICE_COLUMN_PROMOTE: return promote_column(json, "type", f, change->field.type, err);
		case BF_ICE_COLUMN_DEFAULT:
			return set_write_default(e, json, &change->field, change->field.write_default, err);
		case BF_ICE_COLUMN_REQUIRE: return bfi_json_set(json, "required", json_true(), err);
		default:
			BF_ASSERT(change->kind == BF_ICE_COLUMN_RELAX);
			BF_TRY(check_no_identifier(schema, f, err));
			return bfi_json_set(json, "required", json_false(), err);
	}
}

/* The schema ------------------------------------------------------------------------------------
 */

static bool
renames_partition_fields(const Evolution *e)
{
	return e->move != NULL && !bf_ice_is_local_copy(e->c.table->metadata);
}

static BfStatus
check_names(const Evolution *e, const json_t *schema, BfError *err)
{
	BfIceMetadata before = *e->c.table->metadata;
	size_t n = json_array_size(e->fields);
	const char *refusal = NULL;
	BfSchema parsed = {.n_fields = 0};

	if (n == 0)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the last column can't be dropped");
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < i; k++)
			if (json_equal(json_object_get(json_array_get(e->fields, i), "name"),
						   json_object_get(json_array_get(e->fields, k), "name")))
				BF_FAIL(err, BF_ERR_VALUE, "two columns would have the name \"%s\"",
						json_string_value(json_object_get(json_array_get(e->fields, i), "name")));
	BF_TRY(bfi_schema_parse(e->c.arena, schema, "schema", &parsed, &refusal, err));
	if (renames_partition_fields(e))
		before.specs.n = 0;
	return bfi_check_names(e->c.arena, &before, &parsed, err);
}

/* The new spec is made before others are removed, so that it does not get one of their ids. */
static BfStatus
follow_redefinition(Evolution *e, const json_t *schema, BfError *err)
{
	const char *refusal = NULL;
	BfSchema parsed = {.n_fields = 0};

	BF_TRY(bfi_schema_parse(e->c.arena, schema, "schema", &parsed, &refusal, err));
	BF_NEVER(err, (size_t) parsed.n_fields != json_array_size(e->fields));
	BF_TRY(bfi_move_layout(&e->c, e->list, &parsed, e->move, err));
	BF_TRY(drop_retired(e, &parsed, err));
	return renames_partition_fields(e) ? bfi_free_column_names(&e->c, &parsed, err) : BF_OK;
}

/* Same columns and same identifier. */
static bool
same_schema(const json_t *a, const json_t *b)
{
	const json_t *x = json_object_get(a, "identifier-field-ids");
	const json_t *y = json_object_get(b, "identifier-field-ids");

	return json_equal(json_object_get(a, "fields"), json_object_get(b, "fields")) &&
		   ((json_array_size(x) == 0 && json_array_size(y) == 0) || json_equal(x, y));
}

/* Takes `schema` over, unless the table has one like it. */
static BfStatus
use_schema(Evolution *e, json_t *schemas, json_t *schema, BfError *err)
{
	const BfIceSchemas *known = &e->c.table->metadata->schemas;
	int32_t id = 0;

	BF_ASSERT(json_array_size(schemas) == (size_t) known->n);
	for (int32_t i = 0; i < known->n; i++)
		if (same_schema(schema, json_array_get(schemas, (size_t) i)))
		{
			json_decref(schema);
			return bfi_json_set(e->c.root, "current-schema-id",
								json_integer(known->all[i].schema_id), err);
		}
		else if (known->all[i].schema_id >= id)
			id = known->all[i].schema_id + 1;
	if (json_object_set_new(schema, "schema-id", json_integer(id)) != 0)
	{
		json_decref(schema);
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a schema");
	}
	BF_TRY(bfi_json_append(schemas, schema, err));
	return bfi_json_set(e->c.root, "current-schema-id", json_integer(id), err);
}

static BfStatus
load_mapping(Evolution *e, BfError *err)
{
	const char *text = bf_ice_property(e->c.table->metadata, NAME_MAPPING);

	return text == NULL
			   ? BF_OK
			   : bfi_json_load(e->c.arena, text, strlen(text), NAME_MAPPING, &e->mapping, err);
}

static BfStatus
store_mapping(const Evolution *e, BfError *err)
{
	const char *text;

	if (e->mapping == NULL)
		return BF_OK;
	BF_TRY(bfi_json_text(e->c.arena, e->mapping, &text, err));
	return bfi_json_set(json_object_get(e->c.root, "properties"), NAME_MAPPING, json_string(text),
						err);
}

static BfStatus
evolve(Evolution *e, BfIceColumnChange *changes, int32_t n, const char **metadata_path,
	   BfError *err)
{
	const BfIceMetadata *m = e->c.table->metadata;
	json_t *schemas, *schema;
	int32_t at = 0;

	BF_TRY(bfi_commit_begin(&e->c, err));
	BF_TRY(load_mapping(e, err));
	BF_TRY(bfi_json_child(e->c.root, "schemas", true, &schemas, err));
	while (at < m->schemas.n && m->schemas.all[at].schema_id != m->schemas.current_id)
		at++;
	BF_NEVER(err, at == m->schemas.n);
	schema = json_deep_copy(json_array_get(schemas, (size_t) at));
	BF_TRY(bfi_json_own(e->c.arena, schema, err));
	e->fields = json_object_get(schema, "fields");
	e->last_id = m->last_column_id;
	for (int32_t i = 0; i < n; i++)
		BF_TRY(change_column(e, schema, &changes[i], err));
	if (e->identifier != NULL)
		BF_TRY(bf_ice_identify_schema(schema, e->identifier, err));
	if (e->move != NULL)
		BF_TRY(follow_redefinition(e, schema, err));
	BF_TRY(check_names(e, schema, err));
	BF_TRY(store_mapping(e, err));
	BF_TRY(use_schema(e, schemas, json_incref(schema), err));
	BF_TRY(bfi_json_set(e->c.root, "last-column-id", json_integer(e->last_id), err));
	return bfi_commit_publish(&e->c, metadata_path, err);
}

BfStatus
bf_ice_change_columns(BfArena *a, const BfIceTable *t, BfIceColumnChange *changes, int32_t n,
					  const char **metadata_path, BfError *err)
{
	Evolution *e;

	BF_NEW(a, e, 1, err);
	bfi_commit_init(&e->c, a, t, NULL, 0);
	if (evolve(e, changes, n, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	return BF_OK;
}

BfStatus
bf_ice_redefine_columns(BfArena *a, const BfIceTable *t, const BfIceChangeList *list,
						BfIceLayoutMove *move, const char **metadata_path, BfError *err)
{
	Evolution *e;

	BF_NEW(a, e, 1, err);
	bfi_commit_init(&e->c, a, t, NULL, 0);
	e->list = list;
	e->move = move;
	if (evolve(e, list->all, list->n, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	return BF_OK;
}

BfStatus
bf_ice_set_identifier(BfArena *a, const BfIceTable *t, const BfIceIdentifier *identifier,
					  const char **metadata_path, BfError *err)
{
	BfIceColumnChange *changes;
	Evolution *e;

	BF_NEW(a, e, 1, err);
	BF_NEW(a, changes, identifier->n, err);
	for (int32_t i = 0; i < identifier->n; i++)
		changes[i] = (BfIceColumnChange){.kind = BF_ICE_COLUMN_REQUIRE, .id = identifier->ids[i]};
	bfi_commit_init(&e->c, a, t, NULL, 0);
	e->identifier = identifier;
	if (evolve(e, changes, identifier->n, metadata_path, err) != BF_OK)
		return bf_error_object(err, t->metadata_path);
	return BF_OK;
}

BfStatus
bf_ice_require_fields(BfArena *a, const BfIceTable *t, const int32_t *ids, int32_t n,
					  const char **metadata_path, BfError *err)
{
	BfIceColumnChange *changes;

	BF_NEW(a, changes, n, err);
	for (int32_t i = 0; i < n; i++)
		changes[i] = (BfIceColumnChange){.kind = BF_ICE_COLUMN_REQUIRE, .id = ids[i]};
	return bf_ice_change_columns(a, t, changes, n, metadata_path, err);
}
