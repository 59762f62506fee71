/*
 * Variants that we write are read as they were, shredded or not, and their members are those of
 * their texts. Generated documents are in the reader's form: no blanks, and members in order.
 */
#include "base/text.h"
#include "parquet/internal.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"
#include "unit/test_parquet_variants.h"

#define ROWS 1500
#define MEMBER_SAMPLE 1024 /* of so many rows, as in json/choice.c */
#define COUNT(array) (sizeof(array) / sizeof *(array))
#define TAGGED(digits) "\"\xff" digits "\""

static BfView
view_of(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

static const char *const odd_values[] = {
	"null",
	"[]",
	"{}",
	"[null,[1.0],{\"a\":{}}]",
	"{\"\":1,\"A\":2,\"d\":{\"x\":3}}",
	"\"\"",
	"\"\\\"\\\\u0000\\u0001\xc3\xa9\"",
	"127",
	"-129",
	"32768",
	"-2147483649",
	"9223372036854775807",
	"-9223372036854775809",
	"0.000",
	"-1.5",
	"99999999999.9999999",
	"100000000000.5",
	"0.12345678",
	"99999999999999999999999999999999999999",
	"-0.99999999999999999999999999999999999999",
	"\"0123456789012345678901234567890123456789012345678901234567890123\"",
	"false"};

/* A date, a timestamp, a double, a float, a binary, a UUID, a time, nanoseconds, and text that is
 * no UTF-8. */
static const char *const tagged_values[] = {
	TAGGED("2c01000000"),		  TAGGED("300100000000000000"),
	TAGGED("1c000000000000f83f"), TAGGED("380000c03f"),
	TAGGED("3c0200000000ff"),	  TAGGED("50000102030405060708090a0b0c0d0e0f"),
	TAGGED("440100000000000000"), TAGGED("4c0100000000000000"),
	TAGGED("4001000000ff")};

/* How the values of one file are made. */
typedef struct Style
{
	uint64_t usual[4]; /* the kind of most values, by the member's name */
	uint64_t odd_one_in;
	uint64_t n_odd; /* the first so many odd values are used */
	bool has_tags;
} Style;

static BfStatus put_object(BfBuffer *b, const Style *s, int32_t row, int depth);

static BfStatus
put_value(BfBuffer *b, const Style *s, int name, int32_t row, int depth)
{
	const uint64_t kind = s->usual[(name + depth) % 4];

	if (test_random_below(s->odd_one_in) == 0)
		return bf_text_put(b, odd_values[test_random_below(s->n_odd)], &test_err);
	if (name == 2 && depth < 3)
		return put_object(b, s, row, depth + 1);
	if (s->has_tags && kind >= 5)
		return bf_text_put(b, tagged_values[kind - 5], &test_err);
	switch (kind % 6)
	{
		case 0: return bf_text_number(b, row - 100, &test_err);
		case 1: return bf_buffer_printf(b, &test_err, "\"s%d\"", row / 50);
		case 2: return bf_text_decimal(b, row - 700, 2, &test_err);
		case 3: return bf_text_decimal(b, row, 1 + row % 3, &test_err);
		case 4: return bf_text_put(b, row > 900 ? "true" : "false", &test_err);
		default:
			return depth < 3 ? put_object(b, s, row, depth + 1) : bf_text_put(b, "[1]", &test_err);
	}
}

static BfStatus
put_object(BfBuffer *b, const Style *s, int32_t row, int depth)
{
	const char *before = "";

	BF_TRY(bf_text_put(b, "{", &test_err));
	for (int name = 0; name < 4; name++)
	{
		/* The member d is too rare for a column. */
		if (name == 3 ? test_random_below(200) > 0 : test_random_below(8) == 0)
			continue;
		BF_TRY(bf_buffer_printf(b, &test_err, "%s\"%c\":", before, 'a' + name));
		BF_TRY(put_value(b, s, name, row, depth));
		before = ",";
	}
	return bf_text_put(b, "}", &test_err);
}

static BfStatus
make_documents(BfArena *a, bool has_tags, BfView *texts)
{
	Style s = {.odd_one_in = test_random_below(3) == 0 ? 1 << 30 : 12,
			   .n_odd = test_random_below(2) == 0 ? 1 : COUNT(odd_values),
			   .has_tags = has_tags};
	BfBuffer *b;

	for (int i = 0; i < 4; i++)
		s.usual[i] = test_random_below(5 + COUNT(tagged_values));
	BF_TRY(bf_buffer_new(a, 1 << 20, &b, &test_err));
	for (int32_t row = 0; row < ROWS; row++)
	{
		b->len = 0;
		BF_TRY(put_value(b, &s, 2, row, 0));
		texts[row] = (BfView){bf_arena_memdup(a, b->data, b->len), (uint32_t) b->len};
		if (test_random_below(s.odd_one_in) == 0)
			texts[row] = (BfView){NULL, 0};
	}
	return BF_OK;
}

static BfParquetWriteOptions
some_options(void)
{
	BfParquetWriteOptions o = bf_parquet_write_defaults;

	o.shreds_variants = test_random_below(5) > 0;
	o.page_rows = 50 + (int32_t) test_random_below(400);
	o.row_group_rows = 400 + (int64_t) test_random_below(ROWS);
	o.page_version = 1 + (int32_t) test_random_below(2);
	if (test_random_below(3) == 0)
		o.row_group_bytes = 30000;
	return o;
}

static void
write_and_read(BfArena *a, bool has_tags, VariantMembers *m)
{
	const BfParquetWriteOptions o = some_options();
	BfView texts[ROWS];
	BfBuffer *bytes;
	BfBuffer *again;
	BfParquetFile *f;
	BfView *read;

	REQUIRE_OK(make_documents(a, has_tags, texts));
	REQUIRE_OK(variants_write(a, texts, ROWS, BF_BATCH_ROWS, &o, &bytes, &test_err));
	REQUIRE_OK(variants_write(a, texts, ROWS, 7, &o, &again, &test_err));
	EXPECT(bytes->len == again->len && memcmp(bytes->data, again->data, bytes->len) == 0);
	REQUIRE_OK(variants_open(a, bytes->data, bytes->len, &f, &test_err));
	REQUIRE_OK(variants_read(a, f, 0, true, &read, &test_err));
	for (int32_t row = 0; row < ROWS; row++)
		REQUIRE(bf_view_equal(read[row], texts[row]));
	REQUIRE_OK(variants_read(a, f, 0, false, &read, &test_err));
	REQUIRE_OK(variant_members_new(a, f, 0, m, &test_err));
	REQUIRE_OK(
		variant_members_compare(a, f, m, read, 1 + (int32_t) test_random_below(600), &test_err));
}

TEST(parquet_write_variant_round_trips)
{
	int64_t n_compared = 0;
	int64_t n_bounded = 0;

	for (int round = 0; round < test_rounds(80) && !test_failed(); round++)
	{
		BfArena *a = bf_arena_new(test_host(), "round", (size_t) 1 << 30);
		VariantMembers m = {0};

		write_and_read(a, round % 2 == 1, &m);
		n_compared += m.n_compared;
		n_bounded += m.n_bounded;
		bf_arena_free(a);
	}
	EXPECT(n_compared > 1000 * test_rounds(80) && n_bounded > n_compared / 10);
}

/* Conditions on a member prune although it has JSON's nulls. */
TEST(parquet_write_variant_statistics)
{
	BfArena *a = test_arena();
	BfParquetWriteOptions o = bf_parquet_write_defaults;
	const BfColumnStats *of_a;
	BfView texts[300];
	VariantMembers m;
	BfBuffer *bytes;
	BfParquetFile *f;

	o.shreds_variants = true;
	for (int i = 0; i < 300; i++)
		texts[i] = view_of(i % 3 == 0 ? "{\"a\":null}" : bf_arena_printf(a, "{\"a\":%d.50}", i));
	REQUIRE_OK(variants_write(a, texts, 300, 300, &o, &bytes, &test_err));
	REQUIRE_OK(variants_open(a, bytes->data, bytes->len, &f, &test_err));
	REQUIRE_OK(variant_members_new(a, f, 0, &m, &test_err));
	REQUIRE_OK(variant_seek(a, &m, 0, &test_err));
	of_a = &m.stats[BF_MEMBER_PARTS];
	EXPECT_EQ(of_a[BF_MEMBER_INTEGER].null_count, 300);
	EXPECT_EQ(of_a[BF_MEMBER_STRING].null_count, 300);
	EXPECT_EQ(of_a[BF_MEMBER_DECIMAL].min.v.i64, 8 * 15000000 + 2);
	EXPECT(bf_view_equal(of_a[BF_MEMBER_JSON].max.v.view, view_of("null")));
	EXPECT_EQ(m.stats[VARIANT_PARTS - 2].null_count, 300);
}

/* One batch of large documents takes long. So the loops that choose columns, write variants and
 * print documents or members each ask for a cancel once for every row. */
TEST(parquet_write_variant_cancel)
{
	BfParquetWriteOptions o = bf_parquet_write_defaults;
	BfView texts[ROWS];
	VariantMembers m;
	BfBuffer *bytes;
	BfParquetFile *f;
	BfView *read;
	BfArena *a;
	TestHost h;

	o.shreds_variants = true;
	for (int32_t row = 0; row < ROWS; row++)
		texts[row] = view_of("{\"a\":[1]}");
	test_host_init(&h);
	a = bf_arena_new(&h.host, "cancelled", (size_t) 1 << 30);
	test_fault_arm(&h, TEST_FAULT_CANCEL, 2 * ROWS + MEMBER_SAMPLE, false);
	EXPECT_EQ(variants_write(a, texts, ROWS, ROWS, &o, &bytes, &test_err), BF_ERR_CANCEL);
	bf_error_clear(&test_err);
	REQUIRE_OK(variants_write(a, texts, ROWS, ROWS, &o, &bytes, &test_err));
	REQUIRE_OK(variants_open(a, bytes->data, bytes->len, &f, &test_err));

	test_fault_arm(&h, TEST_FAULT_CANCEL, ROWS, false);
	EXPECT_EQ(variants_read(a, f, 0, false, &read, &test_err), BF_ERR_CANCEL);
	bf_error_clear(&test_err);

	REQUIRE_OK(variant_members_new(a, f, 0, &m, &test_err));
	test_fault_arm(&h, TEST_FAULT_CANCEL, ROWS, false);
	EXPECT_EQ(variant_members_compare(a, f, &m, NULL, ROWS, &test_err), BF_ERR_CANCEL);
	bf_error_clear(&test_err);
	bf_arena_free(a);
	EXPECT_EQ(h.live_allocs, 0);
}

/* Writes n copies of a column whose documents have `n_keys` of `period` keys. Returns the number of
 * shredded members. */
static int32_t
members_of(int32_t n_columns, int key_bytes, int n_keys, int period)
{
	BfArena *a = test_arena();
	BfParquetWriteOptions o = bf_parquet_write_defaults;
	BfField fields[8];
	const BfSchema schema = {.n_fields = n_columns, .fields = fields};
	BfParquetWritten written;
	BfParquetWriter *w;
	BfBuffer *bytes;
	BfBatch *b;

	o.shreds_variants = true;
	for (int32_t c = 0; c < n_columns; c++)
		fields[c] = (BfField){.name = bf_arena_printf(a, "c%d", c), .type = BF_TYPE(VARIANT)};
	if (bf_batch_new(a, fields, n_columns, &b, &test_err) != BF_OK)
		return -1;
	for (; b->n_rows < 1000; b->cols->n = ++b->n_rows)
	{
		const char *text = "";

		for (int k = 0; k < n_keys; k++)
			text = bf_arena_printf(a, "%s,\"%*d\":1", text, key_bytes,
								   (b->n_rows * n_keys + k) % period);
		b->cols->data.view[b->n_rows] = view_of(bf_arena_printf(a, "{%s}", text + 1));
		bf_validity_set(b->cols->validity, b->n_rows, true);
	}
	for (int32_t c = 1; c < n_columns; c++)
		b->cols[c] = b->cols[0];
	if (bf_buffer_new(a, 1 << 26, &bytes, &test_err) != BF_OK ||
		bf_parquet_writer_new(a, bf_output_buffer(bytes), &schema, &o, &w, &test_err) != BF_OK ||
		bf_parquet_writer_write(w, b, &test_err) != BF_OK ||
		bf_parquet_writer_close(w, &written, &test_err) != BF_OK)
		return -1;
	return written.n_columns / 2 - n_columns;
}

TEST(parquet_write_variant_members_are_bounded)
{
	EXPECT_EQ(members_of(1, 1, 10, 300), 256);
	EXPECT_EQ(members_of(8, 1, 10, 300), 512);
	EXPECT_EQ(members_of(1, 1, 1, 40), 0);
	EXPECT_EQ(members_of(1, 128, 1, 1), 1);
	EXPECT_EQ(members_of(1, 129, 1, 1), 0);
}

/* A name is stored once, and equal documents are one entry of a dictionary. */
TEST(parquet_write_variant_is_bounded_by_its_text)
{
	BfArena *a = test_arena();
	const BfMemberColumn member = {0, 1, &(BfView) VARIANT_NAME("a"), BF_MEMBER_JSON, true};
	const char *text = "1";
	BfView texts[700];
	BfParquetScan *scan;
	BfParquetFile *f;
	BfBuffer *bytes;
	const BfBatch *b;
	BfParquetMembers *m;
	BfVector v;

	for (int i = 0; i < 20; i++)
		text = bf_arena_printf(a, "{\"%10000d\":%s}", 1, text);
	text = bf_arena_printf(a, "{\"a\":[%s]}", text);
	for (size_t i = 0; i < COUNT(texts); i++)
		texts[i] = view_of(text);
	REQUIRE_OK(variants_write(a, texts, COUNT(texts), 100, NULL, &bytes, &test_err));
	REQUIRE_OK(variants_open(a, bytes->data, bytes->len, &f, &test_err));
	EXPECT_EQ(bf_parquet_n_row_groups(f), 2);
	REQUIRE_OK(variants_scan(a, f, 0, false, &scan, &test_err));
	REQUIRE_OK(bf_parquet_scan_row_group(scan, 0, &test_err));
	for (int i = 0; i < 3; i++)
	{
		REQUIRE_OK(bf_parquet_scan_next(scan, &b, &test_err));
		REQUIRE(b != NULL && (size_t) b->n_rows * texts->len <= 8 << 20);
	}
	REQUIRE_OK(bf_parquet_members_new(a, f, 0, &member, 1, 0, NULL, &m, &test_err));
	REQUIRE_OK(bf_parquet_members_seek(m, 0, &test_err));
	for (int32_t row = 0; row < 100; row += v.n)
	{
		const int32_t n = bf_parquet_members_batch_limit(m);

		REQUIRE((size_t) n * texts->len <= 8 << 20);
		REQUIRE_OK(bf_parquet_member_read(m, 0, row, n, NULL, &v, &test_err));
	}
	/* While a filter leaves the member unread, the last measure holds. */
	for (int i = 0; i < 12; i++)
		REQUIRE((size_t) bf_parquet_members_batch_limit(m) * texts->len <= 8 << 20);
	/* Without a measure, batches grow only a little. */
	REQUIRE_OK(bf_parquet_members_new(a, f, 0, &member, 1, 0, NULL, &m, &test_err));
	REQUIRE_OK(bf_parquet_members_seek(m, 0, &test_err));
	for (int i = 0; i < 12; i++)
		EXPECT_EQ(bf_parquet_members_batch_limit(m), i == 0 ? 32 : 256);
}

TEST(parquet_variant_batches_recover_from_a_large_document)
{
	BfiVariantRoom room = BFI_VARIANT_FIRST_ROOM;

	for (int i = 0; i < 3; i++)
	{
		(void) bfi_wide_take_room(&room);
		bfi_wide_measure_room(&room, 1, 9 << 20);
		EXPECT_EQ(room.next, 1);
	}
	EXPECT_EQ(bfi_wide_take_room(&room), 1);
	EXPECT_EQ(bfi_wide_take_room(&room), 8);
	EXPECT_EQ(bfi_wide_take_room(&room), 32);
	EXPECT_EQ(bfi_wide_take_room(&room), 32);
}

/* Another writer may leave an integer beside a narrower column of integers. */
TEST(parquet_write_variant_beside_narrow_column)
{
	BfField columns[] = {{.name = "metadata", .type = BF_TYPE(BINARY)},
						 {.name = "value", .type = BF_TYPE(BINARY)},
						 {.name = "typed_value", .type = BF_TYPE(INT32)}};
	BfField field = {.name = "doc", .type = BF_TYPE(STRUCT), .children = columns, .n_children = 3};
	const BfSchema schema = {.n_fields = 1, .fields = &field};
	const BfView texts[] = {view_of("7"), view_of("4294967296")};
	BfArena *a = test_arena();
	BfParquetWritten written;
	BfParquetWriter *w;
	VariantMembers m;
	BfParquetFile *f;
	BfBuffer *bytes;
	BfVector *parts;
	BfBatch *b;

	REQUIRE_OK(bf_batch_new(a, &field, 1, &b, &test_err));
	parts = b->cols->children;
	b->n_rows = b->cols->n = parts[0].n = parts[1].n = parts[2].n = 2;
	parts[0].data.view[0] = parts[0].data.view[1] = (BfView) VARIANT_NAME("\1\0\0");
	parts[1].data.view[1] = (BfView) VARIANT_NAME("\x18\0\0\0\0\1\0\0\0");
	parts[2].data.i32[0] = 7;
	bf_validity_set(parts[1].validity, 0, false);
	bf_validity_set(parts[2].validity, 1, false);
	REQUIRE_OK(bf_buffer_new(a, 1 << 20, &bytes, &test_err));
	REQUIRE_OK(bf_parquet_writer_new(a, bf_output_buffer(bytes), &schema, NULL, &w, &test_err));
	REQUIRE_OK(bf_parquet_writer_write(w, b, &test_err));
	REQUIRE_OK(bf_parquet_writer_close(w, &written, &test_err));
	REQUIRE_OK(variants_open(a, bytes->data, bytes->len, &f, &test_err));
	REQUIRE_OK(variant_members_new(a, f, 0, &m, &test_err));
	REQUIRE_OK(variant_members_compare(a, f, &m, texts, 2, &test_err));
	EXPECT_EQ(m.n_compared, 2);
}

/* The bytes follow VariantEncoding.md. */
TEST(parquet_write_variant_bytes)
{
	static const uint8_t metadata[] = {0x11, 2, 0, 1, 2, 'a', 'b'};
	static const uint8_t value[] = {2, 2, 0, 1, 0, 6, 16, 0x20, 2,	  150,	0, 0,
									0, 3, 2, 0, 2, 5, 5,  'x',	0x10, 0x2c, 1};
	const BfView text = view_of("{\"b\": [\"x\", 300], \"a\": 1.50}");
	BfParquetWriteOptions o = bf_parquet_write_defaults;
	BfBuffer *bytes;

	o.codec = BF_CODEC_NONE;
	REQUIRE_OK(variants_write(test_arena(), &text, 1, 1, &o, &bytes, &test_err));
	EXPECT(memmem(bytes->data, bytes->len, metadata, sizeof metadata) != NULL);
	EXPECT(memmem(bytes->data, bytes->len, value, sizeof value) != NULL);
}

TEST(parquet_write_variant_refused)
{
	static const struct
	{
		const char *text;
		BfStatus code;
		const char *path;
	} cases[] = {
		{"[0, {\"k\": 100000000000000000000000000000000000000}]", BF_ERR_VALUE, "$[1].\"k\""},
		{"{\"a\": [], \"b\": 0.000000000000000000000000000000000000001}", BF_ERR_VALUE, "$.\"b\""},
		{"1.00000000000000000000000000000000000000", BF_ERR_VALUE, "$"},
		{TAGGED("2c01000000"), BF_ERR_CORRUPT, "$"},
		{"[1,]", BF_ERR_CORRUPT, "$[1]"},
		{"1e3", BF_ERR_CORRUPT, "$"},
	};
	char path[BF_VARIANT_PATH_BYTES];
	char deep[2 * BF_VARIANT_DEPTH_MAX + 2];

	for (size_t i = 0; i < COUNT(cases); i++)
	{
		EXPECT_FAIL(bf_variant_check(view_of(cases[i].text), path, &test_err), cases[i].code, -1);
		EXPECT_STR(path, cases[i].path);
	}
	memset(deep, '[', sizeof deep / 2);
	memset(deep + sizeof deep / 2, ']', sizeof deep / 2);
	EXPECT_FAIL(bf_variant_check((BfView){(uint8_t *) deep, sizeof deep}, path, &test_err),
				BF_ERR_LIMIT, -1);
	REQUIRE_OK(bf_variant_check((BfView){(uint8_t *) deep + 1, sizeof deep - 2}, path, &test_err));
}

/* Other writers' variants keep their types when we write them again, and their members are those of
 * their texts. */
static void
check_foreign(BfArena *a, BfParquetFile *f, int32_t field, int *n_checked)
{
	const int32_t n = (int32_t) bf_parquet_n_rows(f);
	VariantMembers m;
	BfParquetFile *ours;
	BfBuffer *bytes;
	BfView *before;
	BfView *after;

	if (variants_read(a, f, field, false, &before, &test_err) != BF_OK)
		return;
	REQUIRE_OK(variant_members_new(a, f, field, &m, &test_err));
	REQUIRE_OK(variant_members_compare(a, f, &m, before, BF_BATCH_ROWS, &test_err));
	REQUIRE_OK(variants_read(a, f, field, true, &before, &test_err));
	REQUIRE_OK(variants_write(a, before, n, 100, NULL, &bytes, &test_err));
	REQUIRE_OK(variants_open(a, bytes->data, bytes->len, &ours, &test_err));
	REQUIRE_OK(variants_read(a, ours, 0, true, &after, &test_err));
	for (int32_t row = 0; row < n; row++)
		EXPECT(bf_view_equal(before[row], after[row]));
	++*n_checked;
}

TEST(parquet_write_variant_of_others)
{
	BfArena *a = test_arena();
	int n_checked = 0;

	for (int i = 0; i <= (test_corpus() != NULL ? 138 : 0); i++)
	{
		const char *path =
			i == 0 ? "test/data/parquet_nested/plain_variants.parquet"
				   : bf_arena_printf(a, "%s/parquet-testing/shredded_variant/case-%03d.parquet",
									 test_corpus(), i);
		BfSource *source;
		BfParquetFile *f;

		if (bf_source_open_file(a, (BfFileRef){.uri = path, .size = BF_STORE_SIZE_UNKNOWN}, NULL,
								&source, &test_err) != BF_OK ||
			bf_parquet_open(a, source, NULL, &f, &test_err) != BF_OK)
			continue;
		for (int32_t field = 0; field < bf_parquet_schema(f)->n_fields; field++)
			check_foreign(a, f, field, &n_checked);
	}
	EXPECT(n_checked >= (test_corpus() != NULL ? 120 : 4));
}
