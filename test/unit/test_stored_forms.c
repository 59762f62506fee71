/* Small stored forms: delete bitmaps, ownership markers, ingest offsets, the server's numerics. */
#include "read/delete/delete_bitmap.h"
#include "read/value/ingest_offsets.h"
#include "log/ledger/owner_marker.h"
#include "unit/lib/runner.h"
#include "vec/server_numeric.h"
#include "vec/server_text.h"

#define FIRST_ROW (3 * BF_DELETE_RANGE_ROWS)

/* Ascending rows of one range, dense or sparse, with or without successors. */
static int
random_rows(BfRowAndSuccessor *rows)
{
	const uint64_t gap = (uint64_t) 1 << test_random_below(9);
	const uint64_t jumps = test_random_below(2) == 0 ? 10 : UINT64_MAX;
	int64_t ordinal = test_random_below(2) == 0 ? -1 : 1000;
	int n = 0;

	for (int64_t row = (int64_t) test_random_below(100); row < BF_DELETE_RANGE_ROWS;
		 row += 1 + (int64_t) test_random_below(gap))
	{
		rows[n++] = (BfRowAndSuccessor){FIRST_ROW + row, ordinal};
		ordinal += ordinal < 0 ? 0 : test_random_below(jumps) == 0 ? 7 : 1;
	}
	return n;
}

TEST(stored_delete_bitmaps)
{
	static BfRowAndSuccessor rows[BF_DELETE_RANGE_ROWS];
	uint8_t room[BF_DELETE_BITMAP_BYTES_MAX];
	BfDeleteBitmapReader r;
	BfRowAndSuccessor found;

	for (int round = 0; round < test_rounds(300); round++)
	{
		BfView bitmap;
		const int n = bf_delete_bitmap_write(rows, random_rows(rows), room, &bitmap);
		const int64_t low =
			round % 3 == 0 ? 0 : rows[test_random_below((uint64_t) n)].row - round % 2;
		const int64_t high = round % 3 == 0 ? INT64_MAX : low + (int64_t) test_random_below(50);

		REQUIRE(bf_delete_bitmap_open(&r, bitmap, (BfRowAndSuccessor){FIRST_ROW, rows[0].ordinal},
									  low, high));
		for (int i = 0; i < n; i++)
			REQUIRE(rows[i].row < low || rows[i].row > high ||
					(bf_delete_bitmap_next(&r, &found) && found.row == rows[i].row &&
					 found.ordinal == rows[i].ordinal));
		REQUIRE(!bf_delete_bitmap_next(&r, &found));
	}
	EXPECT(!bf_delete_bitmap_open(&r, (BfView){NULL, 0}, rows[0], 0, 1));
	EXPECT(!bf_delete_bitmap_open(&r, (BfView){(const uint8_t *) "r12", 3}, rows[0], 0, 1));
	EXPECT(!bf_delete_bitmap_open(&r, (BfView){(const uint8_t *) "b12", 3}, rows[0], 0, 1));
}

TEST(stored_owner_markers)
{
	static const char text[] = "u\n1/2\ni\ncatalog c\nname a%25b%0Ac\nend 9 4 77\nheir 3/4\n";
	char damaged[] = "u\n1/2\ni\nlater thing\nend 1 2 3\nlost 5";
	char short_text[] = "u\n1/2\n";
	BfOwnerMarker m;
	BfBuffer *b;

	REQUIRE(bf_owner_marker_parse(bf_arena_strdup(test_arena(), text), &m));
	EXPECT_STR(m.name, "a%b\nc");
	EXPECT(m.end.entry == 9 && m.end.position == 77 && m.ns[0] == '\0' && m.guest_of == NULL);
	REQUIRE_OK(bf_buffer_new(test_arena(), 1000, &b, &test_err));
	REQUIRE_OK(bf_owner_marker_write(&m, b, &test_err));
	EXPECT(b->len == strlen(text) && memcmp(b->data, text, b->len) == 0);
	EXPECT(bf_owner_marker_parse(damaged, &m) && m.end.entry == -1 && m.lost[0] == '\0');
	EXPECT(!bf_owner_marker_parse(short_text, &m) && !bf_owner_marker_parse(NULL, &m));
}

TEST(stored_ingest_offsets)
{
	static const char *const damaged[] = {"",
										  "all",
										  "most 1/a",
										  "all 01/a",
										  "all  1/a",
										  "all 1/a ",
										  "all -1/a",
										  "all 1/a schemas@1:2",
										  "all keys@2:1 keys@1:1 1/a",
										  "all keys@0:-1 1/a",
										  "all columns@0:1:0:2:0:4:1:0:2:0:4:0:0:0:0:0 1/a",
										  "all columns@0:1:0:2:0:4:1:0:2:0:4:0:0:0:0:-1:7 1/a",
										  "all keys@1000000:1 1/a",
										  "all 99999999999999999999/a"};
	BfIngestOffsets o;

	REQUIRE_OK(bf_ingest_offsets_parse(
		test_arena(),
		"some truncated@1:2:-3:4 snapshot@1:3:3:2:0 accepted@1 "
		"positions@70:3:-1:50:1:9 "
		"columns@0:1:0:-1:0:4:2:0:-1:1:9:0:0:0:0:0:7:4000000001:9 "
		"columns@0:0:0:0:0:0:0:0:0:0:0:2:0:-1:1:9:11 ranks@2:0:1 keys@0:1 keys@1:2 "
		"keys@2:0:4000000000 keys@3:1 keys@9:5 schemas@7:-1 10/w/x 0/",
		&o, &test_err));
	EXPECT(!o.all && o.n == 2 && o.offsets[0] == 10 && strcmp(o.witnesses[0], "w/x") == 0);
	EXPECT(o.past.truncate.order.lsn == -3 && o.past.schema_ids[1] == -1);
	EXPECT(bf_ingest_snapshot_is_open(&o.past.snapshot) && o.past.snapshot.end_ns == 2);
	EXPECT(o.past.snapshot.newest.row == BF_SNAPSHOT_MANY_ROWS &&
		   o.past.snapshot.previous.position == 50);
	EXPECT(o.past.columns[2].rank == 1 && o.past.columns[3].rank == 0);
	EXPECT(o.past.n_columns == 4 && o.past.columns[1].id == 4000000001 &&
		   o.past.columns[2].last.next_offset == 9 && o.past.columns[3].gap.partition == 1);
	EXPECT(o.past.n_trust == 10 && o.past.trust[2].keys[0] == 4000000000 &&
		   o.past.trust[9].excess == 5);
	for (size_t i = 0; i < sizeof damaged / sizeof *damaged; i++)
		EXPECT_EQ(bf_ingest_offsets_parse(test_arena(), damaged[i], &o, &test_err), BF_ERR_CORRUPT);
}

/* The three ways to make a numeric agree. */
TEST(stored_numerics)
{
	const uint16_t minus_12345_67[] = {0x8000 | 0x2000 | 2 << 7 | 1, 1, 2345, 6700};
	uint32_t small[BF_SERVER_NUMERIC_BYTES / 4], wide[BF_SERVER_NUMERIC_BYTES / 4];

	REQUIRE(bf_server_numeric_i64(small, -1234567, 2) == 4 + sizeof minus_12345_67);
	EXPECT(memcmp(small + 1, minus_12345_67, sizeof minus_12345_67) == 0);
	for (int round = 0; round < test_rounds(2000); round++)
	{
		const int64_t value = (int64_t) test_random() >> test_random_below(64);
		const int scale = (int) test_random_below(39);
		const size_t size = bf_server_numeric_i64(small, value, scale);
		void *any = bf_arena_alloc(test_arena(), bf_server_numeric_room(8, scale));
		uint8_t bytes[8];

		bf_store64be(bytes, (uint64_t) value);
		REQUIRE(bf_server_numeric_i128(wide, value, scale) == size &&
				memcmp(small, wide, size) == 0);
		REQUIRE(bf_server_numeric_bytes(any, bytes, 8, scale) == size &&
				memcmp(small, any, size) == 0);
	}
}

TEST(stored_texts)
{
	static const char json[] = "\"\\\\u0041 \\u00e4\\ud83d\\ude00\\ud83d\\u0000\\u12\\";
	const uint32_t codes[] = {0xe4, 0x1f600, 0, 0};
	const uint8_t *p = (const uint8_t *) json;
	const uint8_t *end = p + strlen(json);
	uint8_t text[20];
	char copy[20];
	uint32_t code;

	for (size_t i = 0; i < sizeof codes / sizeof *codes; i++)
		REQUIRE(bf_json_next_escape(&p, end, &code) != NULL && code == codes[i]);
	EXPECT(bf_json_next_escape(&p, end, &code) == NULL);
	for (uint32_t n = 0; n < sizeof text; n++)
		for (uint32_t bad = 0; bad <= n; bad++)
		{
			memset(text, 'a', sizeof text);
			text[bad] = bad % 2 == 0 ? 0 : 0x80;
			REQUIRE(bf_plain_ascii(text, n) == (bad == n) &&
					bf_copy_ascii(copy, text, n) == (bad == n));
			REQUIRE(memcmp(copy, text, n) == 0);
		}
}
