/* New data files: the layout that a table asks for, partitions of rows, and the encoder. */
#include "iceberg/commit/commit.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"
#include "lake/write/encoder.h"
#include "lake/write/layout.h"
#include "lake/write/logical_files.h"

#define MEGABYTE ((size_t) 1 << 20)
#define PARQUET "write.parquet."

static BfField fields[] = {
	{.id = 1, .name = "id", .type = {.kind = BF_KIND_INT64}},
	{.id = 2, .name = "s", .type = {.kind = BF_KIND_STRING}},
};
static const BfSchema schema = {.n_fields = 2, .fields = fields};

/* A new table with one property, or none. */
static BfStatus
make_table_with(const char *key, const char *value, BfIceTable **out, BfError *err)
{
	static int serial;
	BfArena *a = test_arena();
	const char *path;

	BF_TRY(bf_ice_create(a, NULL, test_path(bf_arena_printf(a, "t%d", serial++)), NULL, &schema,
						 NULL, &key, &value, key != NULL, &path, err));
	return bf_ice_load(a, NULL, path, NULL, out, err);
}

static BfStatus
layout_with(const char *key, const char *value, size_t memory_bytes, BfFileLayout *out,
			BfError *err)
{
	BfIceTable *t;

	BF_TRY(make_table_with(key, value, &t, err));
	return bf_file_layout(test_arena(), t, false, memory_bytes, out, err);
}

TEST(write_layout_properties)
{
	const size_t memory = 256 * MEGABYTE;
	BfFileLayout l;

	REQUIRE_OK(layout_with(NULL, NULL, memory, &l, &test_err));
	EXPECT(l.parquet.basic_encodings && !l.parquet.all_encodings && l.parquet.n_bloom == 0);
	EXPECT_EQ(l.columns.n_fields, 2);
	EXPECT_EQ(l.sort_bytes, memory / 2);
	REQUIRE_OK(layout_with(PARQUET "encodings", "ALL", memory, &l, &test_err));
	EXPECT(!l.parquet.basic_encodings && l.parquet.all_encodings);
	REQUIRE_OK(layout_with(PARQUET "bloom-filter-enabled.column.s", "true", memory, &l, &test_err));
	REQUIRE(l.parquet.n_bloom == 1);
	EXPECT_EQ(l.parquet.bloom[0], 1);
	REQUIRE_OK(layout_with(PARQUET "page-row-limit", "none", memory, &l, &test_err));
	EXPECT_EQ(l.parquet.page_rows, bf_parquet_write_defaults.page_rows);
	REQUIRE_OK(
		layout_with(PARQUET "row-group-size-bytes", "999999999", 8 * MEGABYTE, &l, &test_err));
	EXPECT_EQ(l.parquet.row_group_bytes, MEGABYTE);
	EXPECT(layout_with(PARQUET "compression-codec", "nonesuch", memory, &l, &test_err) != BF_OK);
}

/* n rows from `first` on. Each text is the row's number modulo `kinds`. */
static BfStatus
make_rows(int64_t first, int32_t n, int64_t kinds, BfBatch **out, BfError *err)
{
	BfArena *a = test_arena();
	BfBatch *b;

	BF_TRY(bf_batch_new(a, fields, 2, &b, err));
	b->n_rows = b->cols[0].n = b->cols[1].n = n;
	for (int32_t i = 0; i < n; i++)
	{
		const char *text = bf_arena_printf(a, "%lld", (long long) ((first + i) % kinds));

		b->cols[0].data.i64[i] = first + i;
		b->cols[1].data.view[i] = (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
	}
	*out = b;
	return BF_OK;
}

TEST(write_partitions_numbered)
{
	BfIcePartitionField by_text = {2, 1000, "s", {BF_TRANSFORM_IDENTITY, 0}, "identity"};
	const BfIceSpec specs[] = {{1, 1, &by_text}, {0, 0, NULL}};
	BfPartitions *p;
	BfPartitions *none;
	BfBatch *b;
	int64_t number;

	REQUIRE_OK(bf_partitions_new(test_arena(), &specs[0], &schema, true, &p, &test_err));
	REQUIRE_OK(bf_partitions_new(test_arena(), &specs[1], &schema, true, &none, &test_err));
	REQUIRE_OK(make_rows(5, 100, 7, &b, &test_err));
	for (int32_t row = 0; row < b->n_rows; row++)
	{
		REQUIRE_OK(bf_partitions_number(p, b, row, &number, &test_err));
		EXPECT_EQ(number, row % 7);
		REQUIRE_OK(bf_partitions_number(none, b, row, &number, &test_err));
		EXPECT_EQ(number, 0);
	}
	REQUIRE(bf_partitions_count(p) == 7);
	EXPECT_EQ(bf_partitions_values(p, 0)->v.view.ptr[0], '5');
	EXPECT(bf_partitions_values(p, 0)->v.view.ptr != b->cols[1].data.view[0].ptr);
}

TEST(write_partitions_wrapped_around)
{
	BfIcePartitionField by_tens = {
		1, 1000, "id_trunc", {BF_TRANSFORM_TRUNCATE, 10}, "truncate[10]"};
	const BfIceSpec spec = {1, 1, &by_tens};
	BfPartitions *p;
	BfBatch *b;
	int64_t number;

	REQUIRE_OK(make_rows(INT64_MIN, 1, 7, &b, &test_err));
	REQUIRE_OK(bf_partitions_new(test_arena(), &spec, &schema, false, &p, &test_err));
	REQUIRE_OK(bf_partitions_number(p, b, 0, &number, &test_err));
	REQUIRE_OK(bf_partitions_new(test_arena(), &spec, &schema, true, &p, &test_err));
	EXPECT_EQ(bf_partitions_number(p, b, 0, &number, &test_err), BF_ERR_VALUE);
}

/* A reader of one batch. */
typedef struct OneBatch
{
	BfReader reader;
	const BfBatch *batch;
} OneBatch;

static BfStatus
give_batch(BfReader *r, const BfBatch **out, BfError *err)
{
	(void) err;
	*out = ((OneBatch *) r)->batch;
	((OneBatch *) r)->batch = NULL;
	return BF_OK;
}

/* The logical files of entries 0 to n - 1 of ledger 7, whose partitions take turns. */
static BfStatus
logical_files_of(int32_t n, int64_t kinds, BfLogicalFiles *out, BfError *err)
{
	static int serial;
	static int64_t entries[BF_BATCH_ROWS];
	BfIcePartitionField by_text = {.source_id = 2, .transform = {BF_TRANSFORM_IDENTITY, 0}};
	BfArena *a = test_arena();
	const char *path;
	BfIceTable *t;
	BfBatch *b;

	BF_TRY(bf_ice_create(a, NULL, test_path(bf_arena_printf(a, "p%d", serial++)), NULL, &schema,
						 &(BfIceSpec){0, 1, &by_text}, NULL, NULL, 0, &path, err));
	BF_TRY(bf_ice_load(a, NULL, path, NULL, &t, err));
	BF_TRY(make_rows(1, n, kinds, &b, err));
	for (int32_t i = 0; i < n; i++)
		entries[i] = i;
	*b = (BfBatch){.n_rows = n, .n_cols = 1, .cols = &b->cols[1], .entry = entries};
	BF_TRY(bf_logical_files_init(a, t, out, err));
	BF_TRY(bf_logical_files_begin_ledger(out, err));
	BF_TRY(bf_logical_files_add_rows(out, &(&(OneBatch){{.next = give_batch}, b})->reader, err));
	return bf_logical_files_end_ledger(
		out, (BfLogicalFile){.db = "d", .table = "t", .ledger_id = 7}, 2.5, err);
}

TEST(write_logical_files_by_partition)
{
	BfLogicalFiles l;

	REQUIRE_OK(logical_files_of(5, 2, &l, &test_err));
	REQUIRE(l.n_files == 2);
	EXPECT_STR(l.files[0].path, "bifang://d/t/7_1-1_3-3.log");
	EXPECT_STR(l.files[1].path, "bifang://d/t/7_0-0_2-2_4-4.log");
	EXPECT_EQ(l.files[0].partition->v.view.ptr[0], '0');
	EXPECT_EQ(l.rows, 5);
	EXPECT_EQ(l.bytes, 5 + 7);
	REQUIRE_OK(logical_files_of(5, 1, &l, &test_err));
	REQUIRE(l.n_files == 1);
	EXPECT_STR(l.files[0].path, "bifang://d/t/7_0-4.log");
}

TEST(write_logical_files_long_names)
{
	BfLogicalFiles l;

	REQUIRE_OK(logical_files_of(BF_BATCH_ROWS, 2, &l, &test_err));
	EXPECT(l.n_files > 2);
	EXPECT_EQ(l.rows, BF_BATCH_ROWS);
	for (int32_t i = 0; i < l.n_files; i++)
		EXPECT(strlen(l.files[i].path) < BF_ICE_RANGES_TEXT_MAX + 30);
}

static BfStatus
next_name(void *arg, const char **path, BfError *err)
{
	static int serial;

	(void) arg;
	(void) err;
	*path = test_path(bf_arena_printf(test_arena(), "data/%d.parquet", serial++));
	return BF_OK;
}

#define BATCHES 60
#define BATCH_ROWS 1000

static BfStatus
encode(const BfFileLayout *layout, int32_t n_threads, BfDataFiles **out, BfError *err)
{
	const BfDataFilesWhat what = {
		.schema = &schema, .parquet = &layout->parquet, .target_bytes = 200000, .name = next_name};
	BfEncoder *e;
	BfBatch *b;

	BF_TRY(bf_data_files_new(test_arena(), &what, out, err));
	BF_TRY(bf_encoder_new(test_arena(), *out, &what, n_threads, &e, err));
	for (int64_t i = 0; i < BATCHES; i++)
	{
		BF_TRY(make_rows(i * BATCH_ROWS, BATCH_ROWS, 50021, &b, err));
		BF_TRY(bf_encoder_put(e, b, err));
	}
	BF_TRY(bf_encoder_drain(e, err));
	return bf_data_files_end(*out, err);
}

TEST(write_encoder_same_files_on_threads)
{
	const BfDataFile *alone;
	const BfDataFile *helped;
	BfDataFiles *files[2];
	BfFileLayout layout;
	BfIceNewFile entry;
	int32_t n_helped;
	int64_t rows = 0;
	int32_t n;

	REQUIRE_OK(layout_with(PARQUET "compression-codec", "uncompressed", 256 * MEGABYTE, &layout,
						   &test_err));
	REQUIRE_OK(encode(&layout, 0, &files[0], &test_err));
	REQUIRE_OK(encode(&layout, 3, &files[1], &test_err));
	alone = bf_data_files_all(files[0], &n);
	helped = bf_data_files_all(files[1], &n_helped);
	REQUIRE(n > 1 && n == n_helped);
	for (int32_t i = 0; i < n; i++)
	{
		EXPECT_EQ(helped[i].is.bytes, alone[i].is.bytes);
		EXPECT_EQ(helped[i].is.columns[0].lower.v.i64, rows);
		REQUIRE_OK(
			bf_file_layout_entry(test_arena(), &layout, &schema, &helped[i], &entry, &test_err));
		EXPECT(entry.metrics.len > 0 && entry.n_splits > 0 && entry.file_size == alone[i].is.bytes);
		EXPECT_STR(entry.path, helped[i].path);
		rows += entry.record_count;
	}
	EXPECT_EQ(rows, BATCHES * BATCH_ROWS);
}
