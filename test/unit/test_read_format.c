/*
 * File formats as rows of functions: which files count, the keys of directories, the union of
 * columns, and reading through a row.
 */
#include <stdio.h>
#include <string.h>

#include "read/format/parquet/parquet.h"
#include "read/format/schema_union.h"
#include "read/format/text/text.h"
#include "scan/sections.h"
#include "scan/statistics.h"

#include "unit/lib/parquet_make.h"
#include "unit/lib/runner.h"

static const BfFlatOptions csv = {.quote = '"',
								  .escape = '"',
								  .null = "",
								  .record_bytes_max = BF_FLAT_RECORD_BYTES_MAX,
								  .chunk_bytes = BF_FLAT_CHUNK_BYTES};

static BfFileRef
put_file(const char *name, const void *bytes, size_t n)
{
	const char *path = test_path(name);
	FILE *f = fopen(path, "wb");

	EXPECT(f != NULL && fwrite(bytes, 1, n, f) == n && fclose(f) == 0);
	return bf_file_ref(NULL, path);
}

static BfFileRef
put_text(const char *name, const char *text)
{
	return put_file(name, text, strlen(text));
}

/* A file with the rows 1, 2 and 3 in one column. */
static BfFileRef
put_parquet(const char *name, const char *column)
{
	const MadeColumn c = {.name = column, .longs = (const int64_t[]){1, 2, 3}};
	BfBuffer *b = NULL;

	EXPECT(bf_buffer_new(test_arena(), 1 << 20, &b, &test_err) == BF_OK);
	EXPECT(made_parquet(b, &(MadeFile){.columns = &c, .n_columns = 1, .n_rows = 3}, &test_err) ==
		   BF_OK);
	return put_file(name, b->data, b->len);
}

static bool
counts(const BfFileFormat *format, const char *location, BfFileRef file)
{
	bool does = false;

	EXPECT(bf_file_belongs_to_set(test_host(), format, location, file, &does, &test_err) == BF_OK);
	return does;
}

TEST(format_files_count_by_name_or_content)
{
	static const struct
	{
		const char *location, *path;
		bool counts;
	} cases[] = {{"/d", "/d/a.CSV.gz", true},		 {"/d", "/d.x/part-0", true},
				 {"/d", "/d/log.2024", true},		 {"/d", "/d/a.dat", false},
				 {"/d/*.dat", "/d/a.dat.zst", true}, {"/d", "/d/Readme.txt", false},
				 {"/d/README", "/d/README", true},	 {"/d", "/d/notice.txt", true}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_EQ(counts(&bf_format_csv, cases[i].location, bf_file_ref(NULL, cases[i].path)),
				  cases[i].counts);
	EXPECT(counts(&bf_format_parquet, "/d", put_parquet("000000_0", "a")));
	EXPECT(!counts(&bf_format_parquet, "/d", put_text("notes", "no magic")));
	EXPECT_EQ(bf_file_stem_length(&bf_format_json, "a.b.ndjson.gz"), 3);
	EXPECT_EQ(bf_file_stem_length(&bf_format_parquet, ".parquet"), 8);
}

TEST(format_hive_keys_are_decoded_and_typed)
{
	const BfHiveLayout layout = {.base = strlen("/a=1"), .is_directory = true};
	BfHiveKeys keys;

	REQUIRE_OK(bf_hive_keys(
		test_arena(), &layout,
		"/a=1/City=New%20York/=x/d=2024-02-29/e=2023-02-29/n=__HIVE_DEFAULT_PARTITION__/f=1", &keys,
		&test_err));
	REQUIRE(keys.n == 5);
	EXPECT(!keys.all[0].wins && keys.all[1].wins);
	EXPECT_STR((const char *) bf_hive_find(keys, "city")->value.ptr, "New York");
	EXPECT(bf_hive_find(keys, "f") == NULL && bf_hive_find(keys, "n")->value.ptr == NULL);
	EXPECT_EQ(bf_hive_infer(BF_KIND_NULL, &keys.all[2]), BF_KIND_DATE);
	EXPECT_EQ(bf_hive_infer(BF_KIND_NULL, &keys.all[3]), BF_KIND_STRING);
	EXPECT_EQ(bf_hive_infer(BF_KIND_INT64, &keys.all[0]), BF_KIND_INT64);
	EXPECT_EQ(bf_hive_infer(BF_KIND_DATE, &keys.all[4]), BF_KIND_DATE);
}

static BfStatus
unite(const BfFileFormat *format, const BfFileRef *files, int32_t n, BfUnionResult *out)
{
	const BfFileSet set = {.format = format,
						   .files = files,
						   .n_files = n,
						   .layout.is_off = true,
						   .declared.options = &csv};
	BfSchemaUnion *u;
	BfFileSchema own;

	BF_TRY(bf_schema_union_new(test_arena(), &set, bf_type_equal, &u, &test_err));
	for (int32_t i = 0; i < n; i++)
		BF_TRY(bf_schema_union_add(u, test_arena(), &own, &test_err));
	return bf_schema_union_finish(u, out, &test_err);
}

TEST(format_union_has_the_columns_of_all_files)
{
	const BfFileRef parquet[] = {put_parquet("1", "id"), put_parquet("2", "ID"),
								 put_parquet("3", "x")};
	const BfFileRef text[] = {put_text("a.csv", "id,price\n1,2\n"), put_text("b.csv", ""),
							  put_text("c.csv", "id,price\n2,2.5\n"),
							  put_text("d.csv", "city,size\nRome,3\n")};
	BfUnionResult all;

	REQUIRE_OK(unite(&bf_format_parquet, parquet, 3, &all));
	REQUIRE(all.schema.n_fields == 2);
	EXPECT(all.is_uneven && all.presence[0].n_files == 2 && all.presence[0].first_without == 2);
	REQUIRE_OK(unite(&bf_format_csv, text, 3, &all));
	REQUIRE(all.schema.n_fields == 2);
	EXPECT(!all.is_uneven && all.schema.fields[1].type.kind == BF_KIND_DECIMAL);
	EXPECT(bf_file_same_types(all.schema.fields, all.schema.fields, 2));
	EXPECT(!bf_file_same_types(all.schema.fields, all.schema.fields + 1, 1));
	EXPECT_EQ(unite(&bf_format_csv, text, 4, &all), BF_ERR_VALUE);
	EXPECT_STR(test_err.text, "the file has no column in common with \"a.csv\"");
}

/* Gives the number of the only field as its size. */
static BfStatus
prefetch_one(BfArena *a, const BfOpenFile *f, const BfFileRead *read, int64_t *bytes, BfError *err)
{
	(void) a;
	(void) f;
	(void) err;
	*bytes = read->projection->n_fields == 1 ? read->projection->fields[0] : -1;
	return BF_OK;
}

TEST(format_prefetch_skips_nested_and_missing_columns)
{
	static const char *const names[] = {"missing", "nested", "flat"};
	BfField fields[] = {{.name = "nested", .n_children = 1}, {.name = "flat"}};
	const BfSchema schema = {.n_fields = 2, .fields = fields};
	const BfRowGroupCalls calls = {.prefetch = prefetch_one};
	const BfFileFormat format = {.row_groups = &calls};
	const BfOpenFile file = {.format = &format, .schema = &schema};
	int64_t bytes;

	REQUIRE_OK(bf_file_prefetch_columns(test_arena(), &file, (BfFileRead){0}, names, 3, &bytes,
										&test_err));
	EXPECT_EQ(bytes, 1);
}

/* Returns the sum of the column "a". */
static BfStatus
sum_of(const BfFileFormat *format, BfFileRef ref, int64_t n_expected, int64_t *sum)
{
	const BfFlatColumn declared = {.field = {.name = "a", .type = BF_TYPE(INT64)}, .occurrence = 1};
	BfFileSet set = {test_host(), format, "", .declared = {&csv, &declared, 1}};
	const int32_t first = 0;
	BfField field;
	const BfProjection projection = {
		.schema = &(BfSchema){.n_fields = 1, .fields = &field}, .fields = &first, .n_fields = 1};
	BfFileRead read = {.projection = &projection, .declared = &first, .piece.pieces = 1};
	const BfBatch *batch;
	BfOpenFile *file;
	BfReader *reader;
	BfValue value;
	bool found;

	BF_TRY(bf_file_open(test_arena(), format, (BfFileAccess){.ref = ref, .set = &set}, &file,
						&test_err));
	BF_TRY(bf_file_expect_rows(file, n_expected, &test_err));
	BF_TRY(
		format->column(test_arena(), file, &(BfFileColumn){"a", 1, 0}, &field, &found, &test_err));
	read.end_group = file->n_groups;
	BF_TRY(bf_file_read(test_arena(), file, &read, &reader, &test_err));
	for (*sum = 0;;)
	{
		BF_TRY(reader->next(reader, &batch, &test_err));
		if (batch == NULL)
			return BF_OK;
		for (int32_t row = 0; found && row < batch->n_rows; row++)
		{
			(void) bf_vector_get(&batch->cols[0], row, &value);
			*sum += value.v.i64;
		}
	}
}

TEST(format_rows_are_read_and_counted_alike)
{
	const BfFileFormat *formats[] = {&bf_format_parquet, &bf_format_csv};
	const BfFileRef files[] = {put_parquet("p", "A"), put_text("c", "a\n1\n2\n3\n")};
	int64_t sum;

	for (int i = 0; i < 2; i++)
	{
		REQUIRE_OK(sum_of(formats[i], files[i], 3, &sum));
		EXPECT_EQ(sum, 6);
		EXPECT_EQ(sum_of(formats[i], files[i], 4, &sum), BF_ERR_CORRUPT);
	}
}

/* ---- a format that exists only here: four row groups of ten rows ---- */

static int64_t
ten_rows(const BfOpenFile *f, int32_t group)
{
	(void) f;
	(void) group;
	return 10;
}

static BfStatus
the_last_two_miss(BfArena *a, const BfOpenFile *f, const BfFileRead *read, bool *out, BfError *err)
{
	(void) a;
	(void) read;
	(void) err;
	for (int32_t g = 0; g < f->n_groups; g++)
		out[g] = g >= 2;
	return BF_OK;
}

TEST(format_sections_need_only_the_row)
{
	static const BfRowGroupCalls calls = {.rows = ten_rows, .may_match = the_last_two_miss};
	static const BfFileFormat toy = {.name = "toy", .row_groups = &calls};
	const BfOpenFile file = {.format = &toy, .n_rows = 40, .n_groups = 4};
	BfScanUnit whole = {.file = &(BfIceDataFile){0}, .rows = 40, .bytes = 400};
	const BfPred *misses[1] = {NULL};
	const BfRowFilter none[BF_ICE_MISSES_MAX] = {{0}};
	BfSectionRule rule = {.conditions = 1, .misses = misses, .member_misses = none, .rows_min = 10};
	BfScanUnit *all;
	BfRows deleted;
	int32_t n;

	REQUIRE_OK(bf_scan_sections(test_arena(), &file, &whole, &rule, &all, &n, &test_err));
	REQUIRE(n == 3);
	EXPECT(all[1].matches == 1 && all[2].matches == 0 && all[2].n_groups == 2 &&
		   all[2].bytes == 200);
	bf_rows_init(&deleted, test_arena());
	REQUIRE_OK(bf_rows_add(&deleted, 10, &test_err));
	bf_scan_sections_digest(all, n, &deleted);
	EXPECT(all[0].digest[0] == 0 && all[1].digest[0] != 0 && all[2].digest[0] == 0);
	rule.rows_min = 30;
	REQUIRE_OK(bf_scan_sections(test_arena(), &file, &whole, &rule, &all, &n, &test_err));
	EXPECT_EQ(n, 0);
}

TEST(format_statistics_open_no_file)
{
	BfScanSource source = {.path = put_parquet("s", "a").uri};
	const BfStatisticsFiles from = {.pins = &(BfScanPins){.n_sources = 1, .sources = &source}};
	BfStatisticsColumn column = {.name = "a", .occurrence = 1};
	const uint64_t version = bf_statistics_files_version(&from);

	REQUIRE_OK(bf_statistics_of_files(&from, &(BfStatistics){test_arena(), 1, &column}, &test_err));
	EXPECT(column.field == NULL);
	source.bytes++;
	EXPECT(bf_statistics_files_version(&from) != version);
}
