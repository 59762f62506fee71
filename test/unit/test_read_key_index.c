/*
 * The stored bytes of primary keys, and the blocks of their index.
 */
#include <string.h>

#include "base/minmax.h"
#include "read/key_index/block.h"
#include "read/key_index/fences.h"

#include "unit/lib/runner.h"

static BfPkKey
key_of(const BfValue *values, int n)
{
	BfBuffer *bytes = NULL;
	BfPkKey key = {0};

	EXPECT(bf_buffer_new(test_arena(), BF_PK_BYTES_MAX, &bytes, &test_err) == BF_OK);
	for (int i = 0; i < n; i++)
		EXPECT(bf_pk_append(bytes, &values[i], &test_err) == BF_OK);
	key.len = (uint8_t) bytes->len;
	memcpy(key.bytes, bytes->data, bytes->len);
	return key;
}

static BfPkKey
number(int64_t n)
{
	return key_of(&(BfValue){.type = BF_TYPE(INT64), .v.i64 = n}, 1);
}

static bool
has_bytes(BfPkKey key, const char *bytes, size_t n)
{
	return key.len == n && memcmp(key.bytes, bytes, n) == 0;
}

/* Indexes that a release has stored depend on these bytes. */
TEST(primary_key_bytes)
{
	const BfValue pair[] = {{.type = BF_TYPE(STRING), .v.view = {(const uint8_t *) "ab", 2}},
							{.type = BF_TYPE(INT32), .v.i32 = -2}};

	EXPECT(has_bytes(number(0), "\x80", 1));
	EXPECT(has_bytes(number(-1), "\x7f", 1));
	EXPECT(has_bytes(number(300), "\x82\x01\x2c", 3));
	EXPECT(has_bytes(number(INT64_MIN), "\x77\x80\0\0\0\0\0\0\0", 9));
	EXPECT(has_bytes(key_of(pair, 2), "\x02\x61\x62\x7e\xfe", 5));
}

TEST(primary_key_order)
{
	static const int64_t ascending[] = {INT64_MIN, -65537, -65536, -257, -256,	-2,		  -1,
										0,		   1,	   255,	   256,	 65536, INT64_MAX};

	for (size_t i = 1; i < sizeof ascending / sizeof *ascending; i++)
	{
		BfPkKey before = number(ascending[i - 1]), key = number(ascending[i]);

		EXPECT(bf_pk_compare(&before, &key) < 0 && bf_pk_compare(&key, &before) > 0);
	}
}

static BfPkItem
nth_item(int32_t i)
{
	return (BfPkItem){number(i / 2 * 37 - 500), i % 3 == 0 ? INT32_MAX : i,
					  (int64_t) i << (i % 50)};
}

/* Keys and positions rise by steps that change now and then, and sometimes the file changes. */
static BfPkItem
nth_rising_item(int32_t i)
{
	return (BfPkItem){number(i + i / 90 * 3 + BF_MAX(i - 500, 0) * 6 - 500), i / 700,
					  i + BF_MAX(i - 300, 0) * 2};
}

static bool
is_item(BfPkItem a, BfPkItem b)
{
	return bf_pk_compare(&a.key, &b.key) == 0 && a.file == b.file && a.row == b.row;
}

static BfPkCursor
cursor_of(BfView bytes)
{
	return (BfPkCursor){.bytes = bf_cursor(bytes.ptr, bytes.len, 0)};
}

static void
check_block(BfPkItem (*nth)(int32_t), int32_t n_min)
{
	BfPkBlock block = {0};
	BfPkItem item = nth(0);
	BfPkCursor onward;
	int32_t n = 0;
	BfView bytes;

	while (n < 1500 && bf_pk_block_add(&block, &item))
		item = nth(++n);
	REQUIRE(n >= n_min);
	onward = cursor_of(bytes = bf_pk_block_finish(&block));
	for (int32_t i = 0; i < n; i++)
	{
		REQUIRE_OK(bf_pk_block_next(&onward, &test_err));
		EXPECT(is_item(onward.item, nth(i)));
	}
	EXPECT(!bf_pk_block_has_more(&onward));
	for (int32_t wanted = -600, i = 0; wanted < n * 20; wanted++)
	{
		const BfPkKey key = number(wanted);
		BfPkCursor c = cursor_of(bytes);
		bool found;

		for (item = nth(i); i < n && bf_pk_compare(&item.key, &key) < 0;)
			item = nth(++i);
		REQUIRE_OK(bf_pk_block_seek(&c, &key, &found, &test_err));
		REQUIRE(found == (i < n) && (!found || is_item(c.item, item)));
	}
}

TEST(primary_block_reads_and_seeks)
{
	check_block(nth_item, 50);
	check_block(nth_rising_item, 1500);
}

TEST(primary_block_has_steps)
{
	static const uint8_t expected[] = {0, 3, 0x82, 1, 0x2c, 0, 5, 2, 1, 0x2d, 0, 3, 0xc2, 2};
	const BfPkItem items[] = {{number(300), 0, 5}, {number(301), 0, 3}, {number(303), 0, 4}};
	BfPkBlock block = {0};

	for (size_t i = 0; i < 3; i++)
		REQUIRE(bf_pk_block_add(&block, &items[i]));
	REQUIRE(bf_pk_block_add_steps(&block, (BfPkSteps){1, 2, 1}));
	EXPECT(is_item(block.last, (BfPkItem){number(305), 0, 5}));
	EXPECT(bf_view_equal(bf_pk_block_finish(&block), (BfView){expected, sizeof expected}));
}

TEST(primary_block_steps_leave_their_key)
{
	BfPkCursor c = cursor_of((BfView){(const uint8_t *) "\0\x01\xfe\0\0\xc2\x01", 7});

	REQUIRE_OK(bf_pk_block_next(&c, &test_err));
	EXPECT_FAIL(bf_pk_block_next(&c, &test_err), BF_ERR_CORRUPT, 7);
}

TEST(primary_block_damaged)
{
	static const struct
	{
		const char *bytes;
		size_t n;
		int64_t offset;
	} cases[] = {{"\0", 1, 0},			 {"\x01\0\0\0", 4, 0},
				 {"\0\x21", 2, 0},		 {"\0\x02\x80", 3, 0},
				 {"\0\x01\x80\0", 4, 4}, {"\0\x01\x80\xff\xff\xff\xff\x0f\0", 9, 8}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		BfPkCursor c = {.bytes = bf_cursor(cases[i].bytes, cases[i].n, 0)};

		EXPECT_FAIL(bf_pk_block_next(&c, &test_err), BF_ERR_CORRUPT, cases[i].offset);
	}
}

TEST(primary_key_format)
{
	BfField columns[] = {{.id = 4, .type = BF_TYPE(INT32)}, {.id = 7, .type = BF_TYPE(STRING)}};
	const BfSchema schema = {.n_fields = 2, .fields = columns};
	const int32_t ids[] = {7, 4, 5};
	int32_t fields[3];
	int64_t format;

	REQUIRE(bf_pk_resolve(&schema, ids, 2, fields, &format));
	EXPECT(fields[0] == 1 && fields[1] == 0);
	EXPECT(!bf_pk_resolve(&schema, ids, 3, fields, &format));
	/* The number is stored with each run, so its formula must stay. */
	REQUIRE(bf_pk_resolve(&schema, ids, 1, fields, &format));
	EXPECT_EQ(format, (INT64_C(1000003) + 7) * 1000003 + bf_pk_class(BF_TYPE(STRING)));
}

TEST(primary_fences_stay_evenly_spaced)
{
	static BfPkKey room[BF_PK_FENCES_MAX];
	BfPkFences f = bf_pk_fences_begin(room);
	const int32_t n_blocks = 3 * BF_PK_FENCES_MAX * f.stride;
	BfPkKey last = {.len = sizeof n_blocks};

	for (int32_t block = 1; block <= n_blocks; block++)
	{
		memcpy(last.bytes, &block, sizeof block);
		bf_pk_fences_add_block(&f, block, &last);
	}
	EXPECT_EQ(f.n, BF_PK_FENCES_MAX / 4 * 3);
	for (int32_t i = 0; i < f.n; i++)
		EXPECT_EQ(bf_load32le(f.all[i].bytes), (i + 1) * f.stride);
}

TEST(primary_fences_as_bytes)
{
	const BfPkKey fences[] = {{1, {0x80}}, {2, {0x81, 0x05}}};
	uint8_t room[sizeof fences];
	const BfView bytes = bf_pk_fences_write(fences, 2, room);
	BfPkKey read[2];

	REQUIRE(bytes.len == 5);
	EXPECT(memcmp(bytes.ptr, "\x01\x80\x02\x81\x05", bytes.len) == 0);
	REQUIRE(bf_pk_fences_read(bytes, read) == 2);
	EXPECT(bf_pk_compare(&read[0], &fences[0]) == 0 && bf_pk_compare(&read[1], &fences[1]) == 0);
	EXPECT_EQ(bf_pk_fences_read((BfView){room, bytes.len - 1}, NULL), 1);
}

TEST(key_index_files_as_bytes)
{
	const int64_t files[] = {0x0102, -2};
	uint8_t room[sizeof files];
	const BfView bytes = bf_pk_files_write(files, 2, room);
	int64_t back[2];

	EXPECT_EQ(bytes.len, 16);
	EXPECT(memcmp(bytes.ptr, "\2\1\0\0\0\0\0\0\376\377\377\377\377\377\377\377", 16) == 0);
	bf_pk_files_read(bytes.ptr, 2, back);
	EXPECT(memcmp(back, files, sizeof files) == 0);
}

TEST(primary_key_of_row)
{
	const BfValue row[] = {{.type = BF_TYPE(INT64), .v.i64 = 0},
						   {.type = BF_TYPE(INT64), .v.i64 = -1},
						   {.type = BF_TYPE(INT64), .is_null = true}};
	BfBuffer *bytes;
	bool is_whole;

	REQUIRE_OK(bf_buffer_new(test_arena(), BF_PK_BYTES_MAX, &bytes, &test_err));
	REQUIRE_OK(bf_pk_encode(bytes, row, 3, &is_whole, &test_err));
	EXPECT(!is_whole);
	REQUIRE_OK(bf_pk_encode(bytes, row, 2, &is_whole, &test_err));
	EXPECT(is_whole && bytes->len == 2 && memcmp(bytes->data, "\x80\x7f", 2) == 0);
}
