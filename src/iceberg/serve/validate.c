/*
 * iceberg/serve/validate.c: the rules for schemas, partition specs and sort orders.
 *
 * Java's library applies most of them whenever it parses metadata. A catalog that accepted a breach
 * would have a table that Spark, Trino and Flink can neither load nor repair.
 */
#include "iceberg/serve/validate.h"

#include "base/sort.h"
#include "base/same_text.h"
#include "iceberg/serve/internal.h"
#include "iceberg/spec/json.h"
#include "vec/batch.h"

typedef struct Column
{
	const BfField *field;
	bool is_repeated; /* it lies in a list or a map */
	bool is_nullable; /* it is optional, or a struct around it is */
} Column;

/* The fields of a schema at any depth, by ascending id. */
typedef struct Columns
{
	int32_t n;
	Column *all;
} Columns;

/* Only counts while out->all is NULL. */
static void
collect(const BfField *fields, int32_t n, Column around, Columns *out)
{
	for (int32_t i = 0; i < n; i++)
	{
		Column c = {&fields[i], around.is_repeated, around.is_nullable || !fields[i].required};

		if (out->all != NULL)
			out->all[out->n] = c;
		out->n++;
		c.is_repeated |= fields[i].type.kind != BF_KIND_STRUCT;
		collect(fields[i].children, fields[i].n_children, c, out);
	}
}

static int
compare_columns(const void *x, const void *y)
{
	int32_t a = ((const Column *) x)->field->id, b = ((const Column *) y)->field->id;

	return (a > b) - (a < b);
}

static BfStatus
list_columns(BfArena *a, const BfSchema *schema, Columns *out, BfError *err)
{
	*out = (Columns){0};
	collect(schema->fields, schema->n_fields, (Column){0}, out);
	BF_NEW(a, out->all, out->n, err);
	out->n = 0;
	collect(schema->fields, schema->n_fields, (Column){0}, out);
	bf_sort(out->all, (size_t) out->n, sizeof *out->all, compare_columns);
	return BF_OK;
}

static const Column *
find_column(const Columns *columns, int64_t id)
{
	int32_t at;

	BF_SEARCH(int32_t, at, columns->n, i, columns->all[i].field->id < id);
	return at < columns->n && columns->all[at].field->id == id ? &columns->all[at] : NULL;
}

static bool
is_nested(BfKind kind)
{
	return kind == BF_KIND_STRUCT || kind == BF_KIND_LIST || kind == BF_KIND_MAP ||
		   kind == BF_KIND_VARIANT;
}

static BfStatus
check_version(const BfField *f, int64_t format_version, BfError *err)
{
	const BfKind kind = f->type.kind;

	if (format_version >= 3)
		return BF_OK;
	BF_DATA(err,
			kind != BF_KIND_TIMESTAMP_NS && kind != BF_KIND_TIMESTAMPTZ_NS &&
				kind != BF_KIND_NULL && kind != BF_KIND_VARIANT && kind != BF_KIND_GEOMETRY,
			-1, "schema: the type of column \"%.100s\" needs format version 3", f->name);
	BF_DATA(err, !f->has_default, -1,
			"schema: the initial default of column \"%.100s\" needs format version 3", f->name);
	return BF_OK;
}

static BfStatus
check_identifier(const Columns *columns, int64_t id, BfError *err)
{
	const Column *c = find_column(columns, id);
	BfKind kind;

	BF_DATA(err, c != NULL, -1, "identifier-field-ids: no column has the field id %lld",
			(long long) id);
	kind = c->field->type.kind;
	BF_DATA(err,
			!c->is_nullable && !c->is_repeated && !is_nested(kind) && kind != BF_KIND_FLOAT32 &&
				kind != BF_KIND_FLOAT64,
			-1,
			"identifier field \"%.100s\" must be required, of a primitive type other than float "
			"and double, and outside of lists and maps",
			c->field->name);
	return BF_OK;
}

/* The caller's fault is BF_ERR_CORRUPT here, whatever the rule's own module calls it. */
static BfStatus
as_invalid(BfStatus status, BfError *err)
{
	if (status != BF_ERR_VALUE && status != BF_ERR_UNSUPPORTED)
		return status;
	err->code = BF_ERR_CORRUPT;
	return BF_ERR_CORRUPT;
}

BfStatus
bfi_validate_schema(BfArena *a, const json_t *schema, int64_t format_version, int32_t *highest_id,
					BfError *err)
{
	const json_t *identifier = json_object_get(schema, "identifier-field-ids");
	BfSchema parsed = {0};
	const char *refusal;
	Columns columns;

	BF_TRY(bfi_schema_parse(a, schema, "schema", &parsed, &refusal, err));
	if (refusal != NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "schema: %s", refusal);
	BF_TRY(as_invalid(bfi_check_names(a, NULL, &parsed, err), err));
	BF_TRY(list_columns(a, &parsed, &columns, err));
	for (int32_t i = 0; i < columns.n; i++)
		BF_TRY(check_version(columns.all[i].field, format_version, err));
	for (size_t i = 0; i < json_array_size(identifier); i++)
		BF_TRY(check_identifier(&columns, json_integer_value(json_array_get(identifier, i)), err));
	*highest_id = columns.n > 0 ? columns.all[columns.n - 1].field->id : 0;
	return BF_OK;
}

/* A table's first commit of logical files gives main an empty snapshot, which has no marker. */
static bool
is_ours(const BfIceSnapshot *s)
{
	return bf_ice_summary(s, BF_ICE_WRITER) != NULL ||
		   (s->parent_id == -1 && bf_same_text(bf_ice_summary(s, "total-data-files"), "0"));
}

bool
bf_ice_only_ours_since(const BfIceMetadata *m, int64_t snapshot_id)
{
	int64_t id = m->snapshots.current_id;

	for (int32_t steps = 0; id != snapshot_id && steps < m->snapshots.n; steps++)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, id);

		if (s == NULL || !is_ours(s))
			return false;
		id = bf_ice_gap(s).ancestor_id;
	}
	return id == snapshot_id;
}

BfIceSince
bf_ice_serve_new_on_main(const BfIceMetadata *base, const BfIceMetadata *next)
{
	return bf_ice_since(next, BF_ICE_BRANCH_MAIN, bf_ice_head_id(base, BF_ICE_BRANCH_MAIN));
}

/* Readers also promote bytes to text and dates to timestamps, but not all such values fit. */
static bool
has_all_values(BfType from, BfType to)
{
	if (is_nested(to.kind) || from.kind == BF_KIND_BINARY || from.kind == BF_KIND_DATE)
		return from.kind == to.kind;
	return bf_type_promotable(from, to);
}

static bool
takes_values(const BfField *old, int32_t n_old, const BfField *fields, int32_t n)
{
	for (const BfField *f = fields; f < fields + n; f++)
	{
		const BfField *was = NULL;

		for (int32_t i = 0; i < n_old && was == NULL; i++)
			was = old[i].id == f->id ? &old[i] : NULL;
		if (f->required && (was != NULL ? !was->required : !f->has_default))
			return false;
		if (was == NULL)
			continue;
		if (!has_all_values(was->type, f->type))
			return false;
		if (!takes_values(was->children, was->n_children, f->children, f->n_children))
			return false;
	}
	return true;
}

bool
bf_ice_serve_keeps_rows_valid(const BfIceMetadata *base, const BfIceMetadata *next)
{
	const BfSchema *old = bf_ice_current_schema(base), *now = bf_ice_current_schema(next);

	return takes_values(old->fields, old->n_fields, now->fields, now->n_fields);
}

/* A void field of version 1 outlives its column. */
static BfStatus
check_source(const Columns *columns, const char *what, int64_t id, BfTransform transform,
			 BfError *err)
{
	const Column *c = find_column(columns, id);
	BfType result;

	if (transform.kind == BF_TRANSFORM_VOID || transform.kind == BF_TRANSFORM_UNKNOWN)
		return BF_OK;
	BF_DATA(err, c != NULL, -1, "%s: the current schema has no column with the field id %lld", what,
			(long long) id);
	BF_DATA(err, !c->is_repeated, -1, "%s: column \"%.100s\" lies in a list or a map", what,
			c->field->name);
	if (as_invalid(bf_transform_result_type(transform, c->field->type, &result, err), err) != BF_OK)
		return bf_error_column(err, c->field->name);
	return BF_OK;
}

static BfStatus
check_spec(BfArena *a, const BfIceMetadata *m, const Columns *columns, BfError *err)
{
	const BfIceSpec *spec = bf_ice_spec(m, m->specs.default_id);
	const BfSchema *schema = bf_ice_current_schema(m);
	json_t *ids;

	BF_TRY(bfi_tree_new(a, &ids, err));
	for (int32_t i = 0; i < schema->n_fields; i++)
		BF_TRY(bfi_json_set(ids, schema->fields[i].name, json_integer(schema->fields[i].id), err));
	for (int32_t i = 0; i < spec->n_fields; i++)
	{
		const BfIcePartitionField *f = &spec->fields[i];
		const json_t *namesake = json_object_get(ids, f->name);

		BF_TRY(check_source(columns, "partition spec", f->source_id, f->transform, err));
		BF_DATA(err, namesake == NULL || json_integer_value(namesake) == f->source_id, -1,
				"partition field \"%.100s\" has the name of a column that is not its source",
				f->name);
	}
	return BF_OK;
}

BfStatus
bfi_validate_layout(BfArena *a, const BfIceMetadata *m, const json_t *order, BfError *err)
{
	const json_t *fields = json_object_get(order, "fields");
	Columns columns;

	BF_TRY(list_columns(a, bf_ice_current_schema(m), &columns, err));
	BF_TRY(check_spec(a, m, &columns, err));
	for (size_t i = 0; i < json_array_size(fields); i++)
	{
		const json_t *field = json_array_get(fields, i);
		const char *text = bf_ice_json_text(field, "transform");
		BfTransform transform;

		BF_TRY(bf_transform_parse(text != NULL ? text : "", &transform, err));
		BF_TRY(check_source(&columns, "sort order", bfi_tree_number(field, "source-id"), transform,
							err));
	}
	return BF_OK;
}
