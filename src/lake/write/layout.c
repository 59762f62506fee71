/*
 * lake/write/layout.c: see layout.h.
 */
#include "lake/write/layout.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/ascii.h"
#include "base/minmax.h"
#include "read/readers/lineage.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/spec/identifier.h"
#include "parquet/variant_text.h"

#define TARGET_BYTES ((int64_t) 128 << 20)
#define SCRATCH_BYTES_MAX ((size_t) 1 << 30)
#define PARQUET "write.parquet."
#define PAGE_BYTES_MIN 64
#define PAGE_BYTES_MAX ((int64_t) 64 << 20)
#define ROW_GROUP_BYTES_MIN ((int64_t) 1 << 16)
#define ROW_GROUP_BYTES_MAX ((size_t) 256 << 20)
#define BLOOM_FALSE_MIN 1e-6
/* A look-up by primary key decompresses a page and a dictionary of each column. */
#define KEYED_PAGE_ROWS 1024
#define KEYED_PAGE_BYTES ((size_t) 8 << 10)
#define KEYED_ROW_GROUP_ROWS (1 << 16)

static bool
property_is(const BfIceMetadata *m, const char *key, const char *word)
{
	const char *text = bf_ice_property(m, key);

	return text != NULL && bf_ascii_same(text, word);
}

static BfStatus
choose_codec(const BfIceMetadata *m, BfParquetWriteOptions *o, BfError *err)
{
	BF_TRY(bf_ice_parquet_codec(m, &o->codec, err));
	if (o->codec == BF_CODEC_ZSTD || o->codec == BF_CODEC_GZIP)
		o->level = (int) bf_ice_property_number(m, PARQUET "compression-level", 1,
												o->codec == BF_CODEC_ZSTD ? 22 : 9, o->level);
	return BF_OK;
}

static void
choose_sizes(const BfIceMetadata *m, size_t memory_bytes, BfParquetWriteOptions *o)
{
	const size_t most =
		memory_bytes / 8 < ROW_GROUP_BYTES_MAX ? memory_bytes / 8 : ROW_GROUP_BYTES_MAX;

	if (bf_ice_identifier(m).n > 0)
	{
		o->page_rows = KEYED_PAGE_ROWS;
		o->page_bytes = o->dictionary_bytes = KEYED_PAGE_BYTES;
		o->row_group_rows = KEYED_ROW_GROUP_ROWS;
	}
	o->row_group_bytes =
		(size_t) bf_ice_property_number(m, PARQUET "row-group-size-bytes", ROW_GROUP_BYTES_MIN,
										INT64_MAX, (int64_t) o->row_group_bytes);
	if (o->row_group_bytes > most)
		o->row_group_bytes = most;
	o->row_group_rows =
		bf_ice_property_number(m, PARQUET "row-group-limit", 1, INT32_MAX, o->row_group_rows);
	o->page_bytes = (size_t) bf_ice_property_number(m, PARQUET "page-size-bytes", PAGE_BYTES_MIN,
													PAGE_BYTES_MAX, (int64_t) o->page_bytes);
	o->page_rows =
		(int32_t) bf_ice_property_number(m, PARQUET "page-row-limit", 1, 1 << 20, o->page_rows);
	o->dictionary_bytes = (size_t) bf_ice_property_number(
		m, PARQUET "dict-size-bytes", 0, PAGE_BYTES_MAX, (int64_t) o->dictionary_bytes);
}

/* The key has one unless it is not to. All filters are as exact as the most exact one is asked to
 * be. */
static BfStatus
choose_bloom_filters(BfArena *a, const BfIceTable *t, const BfSchema *schema,
					 BfParquetWriteOptions *o, BfError *err)
{
	int32_t *columns;

	BF_ASSERT(o->n_bloom == 0);
	BF_NEW(a, columns, schema->n_fields, err);
	for (int32_t i = 0; i < schema->n_fields; i++)
	{
		const BfField *f = &schema->fields[i];
		const BfArenaMark mark = bf_arena_mark(a);
		const char *rate_key;
		const char *enabled_key;
		const char *text;
		double wanted;
		bool enabled;

		BF_TRY_PTR(a, rate_key, bf_arena_printf(a, PARQUET "bloom-filter-fpp.column.%s", f->name),
				   err);
		BF_TRY_PTR(a, enabled_key,
				   bf_arena_printf(a, PARQUET "bloom-filter-enabled.column.%s", f->name), err);
		text = bf_ice_property(t->metadata, rate_key);
		wanted = text != NULL ? strtod(text, NULL) : 0;
		enabled = f->id == bf_ice_key_id(t->metadata)
					  ? !property_is(t->metadata, enabled_key, "false")
					  : property_is(t->metadata, enabled_key, "true");
		bf_arena_rewind(a, mark);
		if (bf_type_storage(f->type) == BF_STORE_NESTED || f->type.kind == BF_KIND_BOOL || !enabled)
			continue;
		if (!(wanted >= BLOOM_FALSE_MIN && wanted < 1))
			wanted = bf_parquet_write_defaults.bloom_false;
		if (o->n_bloom == 0 || wanted < o->bloom_false)
			o->bloom_false = wanted;
		columns[o->n_bloom++] = i;
	}
	o->bloom = columns;
	return BF_OK;
}

static bool
is_text_of(const BfIceMetadata *m, const BfField *f, const char *type)
{
	char key[sizeof BF_DECLARED_TYPE_KEY + 12];

	(void) snprintf(key, sizeof key, BF_DECLARED_TYPE_KEY "%d", f->id);
	return f->type.kind == BF_KIND_STRING && property_is(m, key, type);
}

/* The texts of a row group are held until it ends, and their members take up to as much again. They
 * get a quarter of the memory, or the half for sorting if rows need no order and no grouping. */
static BfStatus
choose_documents(BfArena *a, const BfIceMetadata *m, const BfSchema *schema, size_t memory_bytes,
				 BfFileLayout *layout, BfError *err)
{
	const bool sorts =
		layout->order.n_fields > 0 || bf_ice_spec(m, m->specs.default_id)->n_fields > 0;
	BfParquetWriteOptions *o = &layout->parquet;
	int32_t *columns;
	bool *are_numbers;

	if (property_is(m, BF_JSON_MEMBERS_KEY, "false"))
		return BF_OK;
	BF_NEW(a, columns, schema->n_fields, err);
	BF_NEW(a, are_numbers, schema->n_fields, err);
	for (int32_t i = 0; i < schema->n_fields; i++)
	{
		are_numbers[o->documents.n] = is_text_of(m, &schema->fields[i], "numeric");
		if (are_numbers[o->documents.n] || is_text_of(m, &schema->fields[i], "pg_catalog.jsonb"))
			columns[o->documents.n++] = i;
	}
	o->documents.are_numbers = are_numbers;
	o->documents.columns = columns;
	o->documents.bytes = BF_MIN(2 * o->row_group_bytes, memory_bytes / (sorts ? 8 : 4));
	return BF_OK;
}

/* Parquet knows no transforms, and has no place for NaN and -0 in its order. */
static BfStatus
tell_order(BfArena *a, const BfSchema *schema, const BfIceSortOrder *order,
		   BfParquetWriteOptions *o, BfError *err)
{
	BfParquetSort *sort;

	BF_NEW(a, sort, order->n_fields, err);
	o->sort = sort;
	for (int32_t i = 0; i < order->n_fields; i++)
	{
		const BfIceSortField *f = &order->fields[i];
		BfKind kind = schema->fields[f->column].type.kind;

		if (f->transform.kind != BF_TRANSFORM_IDENTITY || kind == BF_KIND_FLOAT32 ||
			kind == BF_KIND_FLOAT64)
			return BF_OK;
		sort[o->n_sort++] = (BfParquetSort){f->column, f->descending, f->nulls_first};
	}
	return BF_OK;
}

/* Data files leave out fields of type unknown (specification, appendix A). A struct with no others
 * keeps them, since Parquet has no empty group. */
static BfStatus
leave_out_unknown(BfArena *a, BfField **fields, int32_t *n, bool are_members, BfError *err)
{
	BfField *kept;
	int32_t n_kept = 0;

	BF_NEW(a, kept, *n, err);
	for (int32_t i = 0; i < *n; i++)
	{
		BfField f = (*fields)[i];

		if (f.n_children > 0)
			BF_TRY(leave_out_unknown(a, &f.children, &f.n_children, f.type.kind == BF_KIND_STRUCT,
									 err));
		if (f.type.kind != BF_KIND_NULL || !are_members)
			kept[n_kept++] = f;
	}
	if (n_kept > 0)
	{
		*fields = kept;
		*n = n_kept;
	}
	return BF_OK;
}

/* The order's columns become those of `stored`. Sorting by a column of NULLs does nothing. */
static void
fit_order(const BfSchema *table, const BfSchema *stored, BfIceSortOrder *order)
{
	int32_t n = 0;

	for (int32_t i = 0; i < order->n_fields; i++)
	{
		BfIceSortField f = order->fields[i];

		f.column = bf_schema_find_id(stored, table->fields[f.column].id);
		if (f.column >= 0)
			order->fields[n++] = f;
	}
	order->n_fields = n;
}

static BfStatus
whole_schema(BfArena *a, const BfSchema *schema, BfProjection *out, BfError *err)
{
	int32_t *fields;

	BF_NEW(a, fields, schema->n_fields, err);
	for (int32_t i = 0; i < schema->n_fields; i++)
		fields[i] = i;
	*out = (BfProjection){.schema = schema, .fields = fields, .n_fields = schema->n_fields};
	return BF_OK;
}

BfStatus
bf_file_layout(BfArena *a, const BfIceTable *t, bool lineage, size_t memory_bytes,
			   BfFileLayout *out, BfError *err)
{
	const BfIceMetadata *m = t->metadata;
	const BfSchema *schema;
	BfSchema *stored;

	BF_NEW(a, stored, 1, err);
	*stored = *t->schema;
	BF_TRY(leave_out_unknown(a, &stored->fields, &stored->n_fields, true, err));
	BF_TRY(bf_variant_keep_types(a, &stored->fields, stored->n_fields, err));
	schema = stored;
	if (lineage)
		BF_TRY(bf_lineage_schema(a, stored, &schema, err));
	*out = (BfFileLayout){
		.lineage = lineage, .parquet = bf_parquet_write_defaults, .sort_bytes = memory_bytes / 2};
	BF_TRY(whole_schema(a, schema, &out->columns, err));
	BF_TRY(bf_ice_metrics_leaves(a, m, &out->metrics, &out->n_metrics, err));
	BF_TRY(bf_ice_sort_order(a, m, &out->order, err));
	fit_order(t->schema, stored, &out->order);
	BF_TRY(choose_codec(m, &out->parquet, err));
	choose_sizes(m, memory_bytes, &out->parquet);
	BF_TRY(choose_bloom_filters(a, t, stored, &out->parquet, err));
	BF_TRY(choose_documents(a, m, stored, memory_bytes, out, err));
	BF_TRY(tell_order(a, schema, &out->order, &out->parquet, err));
	/* Iceberg's vectorized reader, which Spark uses, takes only plain and dictionary pages. */
	out->parquet.all_encodings = property_is(m, PARQUET "encodings", "all");
	out->parquet.basic_encodings =
		!out->parquet.all_encodings && !property_is(m, PARQUET "encodings", "delta");
	out->parquet.shreds_variants = property_is(m, BF_ICE_SHRED_VARIANTS, "true");
	out->parquet.page_version = property_is(m, PARQUET "page-version", "v2") ? 2 : 1;
	return BF_OK;
}

int64_t
bf_target_file_bytes(const BfIceMetadata *m)
{
	return bf_ice_property_number(m, "write.target-file-size-bytes", 1, BF_TARGET_FILE_BYTES_MAX,
								  TARGET_BYTES);
}

/* ---- manifest entries ---- */

/* What Parquet's own statistics have is what manifests want to know. Returns the column's bytes;
 * -1: the file does not have it. */
static int64_t
bounds_of_column(const BfSchema *schema, const BfIceMetricsColumn *column,
				 const BfParquetWritten *written, BfBounds *out)
{
	bf_ice_metrics_begin(schema, column, out);
	for (int32_t i = 0; i < written->n_columns; i++)
	{
		const BfParquetColumnMetrics *m = &written->columns[i];

		if (m->field_id != column->field_id || m->repeated || !bf_type_equal(m->type, out->type))
			continue;
		out->values = m->values;
		out->nulls = m->nulls;
		out->nans = m->nans;
		/* Spark takes a bound of mode "full" for a value, so it must not be a cut one. */
		out->has = m->has_lower && m->has_upper &&
				   (column->kind != BF_ICE_METRICS_FULL || (m->lower_exact && m->upper_exact));
		if (out->has)
		{
			out->min = m->lower;
			out->max = m->upper;
		}
		return m->bytes;
	}
	return -1;
}

static BfStatus
write_metrics(BfArena *a, BfArena *scratch, const BfFileLayout *layout, const BfSchema *schema,
			  const BfDataFile *file, BfIceNewFile *out, BfError *err)
{
	BfBounds *bounds;
	int64_t *sizes;

	BF_NEW(scratch, bounds, layout->n_metrics, err);
	BF_NEW(scratch, sizes, layout->n_metrics, err);
	for (int32_t i = 0; i < layout->n_metrics; i++)
		sizes[i] = bounds_of_column(schema, &layout->metrics[i], &file->is, &bounds[i]);
	return bf_ice_metrics_write_parquet(a, layout->metrics, bounds, sizes, layout->n_metrics,
										&out->metrics, err);
}

BfStatus
bf_file_layout_entry(BfArena *a, const BfFileLayout *layout, const BfSchema *schema,
					 const BfDataFile *file, BfIceNewFile *out, BfError *err)
{
	const size_t split_bytes = sizeof *file->is.splits * (size_t) file->is.n_row_groups;
	BfArena *scratch;
	BfStatus status;

	BF_ASSERT(file->is.rows > 0 && file->is.n_row_groups > 0);
	*out = (BfIceNewFile){.record_count = file->is.rows,
						  .file_size = file->is.bytes,
						  .n_splits = file->is.n_row_groups,
						  .sort_order_id = layout->order.id};
	BF_TRY_PTR(a, out->path, bf_arena_strdup(a, file->path), err);
	BF_TRY_PTR(a, out->splits, bf_arena_memdup(a, file->is.splits, split_bytes), err);
	BF_TRY_PTR(a, scratch, bf_arena_new(bf_arena_host(a), "bounds of a file", SCRATCH_BYTES_MAX),
			   err);
	status = write_metrics(a, scratch, layout, schema, file, out, err);
	bf_arena_free(scratch);
	return status;
}
