/*
 * write/layout.c: what a table asks of its files
 * (https://iceberg.apache.org/docs/latest/configuration/#write-properties).
 *
 * Of bifang.optimize_memory half is for sorting and an eighth for a row group, whose buffers may be
 * twice as large as what they hold; the rest is left to readers and compression.
 */
#include "iceberg/spec/identifier.h"
#include "pg/maintain/optimize/internal.h"

#include "exec/read/lineage.h"
#include "iceberg/commit/choices.h"
#include "pg/server/error.h"
#include "pg/server/settings.h"

#define PARQUET "write.parquet."
#define PAGE_BYTES_MIN 64
#define PAGE_BYTES_MAX ((int64) 64 << 20)
#define ROW_GROUP_BYTES_MIN ((int64) 1 << 16)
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

	return text != NULL && pg_strcasecmp(text, word) == 0;
}

static void
choose_codec(const BfIceMetadata *m, BfParquetWriteOptions *o)
{
	BfError err = {0};

	BIFANG_CHECK(bf_ice_parquet_codec(m, &o->codec, &err), &err);
	if (o->codec == BF_CODEC_ZSTD || o->codec == BF_CODEC_GZIP)
		o->level = (int) bf_ice_property_number(m, PARQUET "compression-level", 1,
												o->codec == BF_CODEC_ZSTD ? 22 : 9, o->level);
}

static void
choose_sizes(const BfIceMetadata *m, BfParquetWriteOptions *o)
{
	size_t most = Min((size_t) bifang_optimize_kb * 1024 / 8, ROW_GROUP_BYTES_MAX);

	if (bf_ice_identifier(m).n > 0)
	{
		o->page_rows = KEYED_PAGE_ROWS;
		o->page_bytes = o->dictionary_bytes = KEYED_PAGE_BYTES;
		o->row_group_rows = KEYED_ROW_GROUP_ROWS;
	}
	o->row_group_bytes =
		(size_t) bf_ice_property_number(m, PARQUET "row-group-size-bytes", ROW_GROUP_BYTES_MIN,
										PG_INT64_MAX, (int64) o->row_group_bytes);
	o->row_group_bytes = Min(o->row_group_bytes, most);
	o->row_group_rows =
		bf_ice_property_number(m, PARQUET "row-group-limit", 1, PG_INT32_MAX, o->row_group_rows);
	o->page_bytes = (size_t) bf_ice_property_number(m, PARQUET "page-size-bytes", PAGE_BYTES_MIN,
													PAGE_BYTES_MAX, (int64) o->page_bytes);
	o->page_rows =
		(int32_t) bf_ice_property_number(m, PARQUET "page-row-limit", 1, 1 << 20, o->page_rows);
	o->dictionary_bytes = (size_t) bf_ice_property_number(
		m, PARQUET "dict-size-bytes", 0, PAGE_BYTES_MAX, (int64) o->dictionary_bytes);
}

/* The key has one unless it is not to. All filters are as exact as the most exact one is asked to
 * be. */
static void
choose_bloom_filters(const BfIceTable *t, const BfSchema *schema, BfParquetWriteOptions *o)
{
	int32_t *columns = palloc(sizeof *columns * (Size) schema->n_fields);

	Assert(o->n_bloom == 0);
	for (int32_t i = 0; i < schema->n_fields; i++)
	{
		const BfField *f = &schema->fields[i];
		const char *text =
			bf_ice_property(t->metadata, psprintf(PARQUET "bloom-filter-fpp.column.%s", f->name));
		const char *enabled = psprintf(PARQUET "bloom-filter-enabled.column.%s", f->name);
		double wanted = text != NULL ? strtod(text, NULL) : 0;

		if (f->n_children > 0 || f->type.kind == BF_KIND_BOOL ||
			(f->id == bf_ice_key_id(t->metadata) ? property_is(t->metadata, enabled, "false")
												 : !property_is(t->metadata, enabled, "true")))
			continue;
		if (!(wanted >= BLOOM_FALSE_MIN && wanted < 1))
			wanted = bf_parquet_write_defaults.bloom_false;
		o->bloom_false = o->n_bloom == 0 ? wanted : Min(wanted, o->bloom_false);
		columns[o->n_bloom++] = i;
	}
	o->bloom = columns;
}

/* Parquet knows no transforms, and has no place for NaN and -0 in its order. */
static void
tell_order(const BfSchema *schema, const BfIceSortOrder *order, BfParquetWriteOptions *o)
{
	BfParquetSort *sort = palloc(sizeof *sort * (Size) order->n_fields);

	o->sort = sort;
	for (int32_t i = 0; i < order->n_fields; i++)
	{
		const BfIceSortField *f = &order->fields[i];
		BfKind kind = schema->fields[f->column].type.kind;

		if (f->transform.kind != BF_TRANSFORM_IDENTITY || kind == BF_KIND_FLOAT32 ||
			kind == BF_KIND_FLOAT64)
			return;
		sort[o->n_sort++] = (BfParquetSort){f->column, f->descending, f->nulls_first};
	}
}

/* Data files leave out fields of type unknown (specification, appendix A). A struct with no others
 * keeps them, since Parquet has no empty group. */
static void
leave_out_unknown(BfArena *a, BfField **fields, int32_t *n, bool are_members)
{
	BfField *kept = bf_arena_alloc_array(a, (size_t) *n, sizeof *kept);
	int32_t n_kept = 0;
	BfError err = {0};

	if (kept == NULL)
		BIFANG_CHECK(bf_arena_fail(a, sizeof *kept * (size_t) *n, &err), &err);
	for (int32_t i = 0; i < *n; i++)
	{
		BfField f = (*fields)[i];

		if (f.n_children > 0)
			leave_out_unknown(a, &f.children, &f.n_children, f.type.kind == BF_KIND_STRUCT);
		if (f.type.kind != BF_KIND_NULL || !are_members)
			kept[n_kept++] = f;
	}
	if (n_kept > 0)
	{
		*fields = kept;
		*n = n_kept;
	}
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

static BfProjection
whole_schema(const BfSchema *schema)
{
	int32_t *fields = palloc(sizeof *fields * (Size) schema->n_fields);

	for (int32_t i = 0; i < schema->n_fields; i++)
		fields[i] = i;
	return (BfProjection){.schema = schema, .fields = fields, .n_fields = schema->n_fields};
}

void
bifang_layout_of(BfArena *a, const BfIceTable *t, bool lineage, BifangLayout *out)
{
	const BfIceMetadata *m = t->metadata;
	BfSchema *stored = palloc(sizeof *stored);
	const BfSchema *schema = stored;
	BfError err = {0};

	*stored = *t->schema;
	leave_out_unknown(a, &stored->fields, &stored->n_fields, true);
	if (lineage)
		BIFANG_CHECK(bf_lineage_schema(a, stored, &schema, &err), &err);
	*out = (BifangLayout){.columns = whole_schema(schema),
						  .lineage = lineage,
						  .parquet = bf_parquet_write_defaults,
						  .sort_kb = bifang_optimize_kb / 2};
	BIFANG_CHECK(bf_ice_metrics_leaves(a, m, &out->metrics, &out->n_metrics, &err), &err);
	BIFANG_CHECK(bf_ice_sort_order(a, m, &out->order, &err), &err);
	fit_order(t->schema, stored, &out->order);
	choose_codec(m, &out->parquet);
	choose_sizes(m, &out->parquet);
	choose_bloom_filters(t, stored, &out->parquet);
	tell_order(schema, &out->order, &out->parquet);
	/* Iceberg's vectorized reader, which Spark uses, takes only plain and dictionary pages. */
	out->parquet.all_encodings = property_is(m, PARQUET "encodings", "all");
	out->parquet.basic_encodings =
		!out->parquet.all_encodings && !property_is(m, PARQUET "encodings", "delta");
	out->parquet.page_version = property_is(m, PARQUET "page-version", "v2") ? 2 : 1;
}
