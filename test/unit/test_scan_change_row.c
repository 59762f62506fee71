/* The entries of an UPDATE that have replaced a row, and packs of changes. */
#include "scan/change_row.h"

#include <string.h>

#include "scan/change_pack.h"
#include "unit/lib/runner.h"

static void
expect_next(const BfChangeRow *c, BfView order, int64_t *at, BfRange wanted)
{
	BfRange range = {0, -1};

	EXPECT(bf_change_next_successors(c, order, at, &range));
	EXPECT(range.first == wanted.first && range.last == wanted.last);
}

TEST(change_successors_leave_out_inserted_entries)
{
	static const uint8_t order[] = {255, 255, 255, 255, 0,	 0,	  0, 0, 1, 0,
									0,	 0,	  255, 255, 255, 255, 2, 0, 0, 0};
	const BfChangeRow c = {.kind = BF_CHANGE_KIND_AFTER, .first_entry = 10, .end_entry = 15};
	BfRange range;
	int64_t at = 0;

	expect_next(&c, (BfView){order, sizeof order}, &at, (BfRange){11, 12});
	expect_next(&c, (BfView){order, sizeof order}, &at, (BfRange){14, 14});
	EXPECT(!bf_change_next_successors(&c, (BfView){order, sizeof order}, &at, &range));
	at = 0;
	expect_next(&c, (BfView){NULL, 0}, &at, (BfRange){10, 14});
}

TEST(change_pack_has_the_bytes_of_its_specification)
{
	static const uint8_t wanted[] = {0x62, 0x0a, 0x0a, 0x06, 0,	   0,	 0, 0, 0, 0,
									 0x61, 0x02, 0,	   0,	 0x12, 0x14, 0, 0, 0, 0};
	static BfChangePack p;

	EXPECT(bf_change_pack_add(
		&p, &(BfChangeRow){
				.id = 5, .statement_id = 5, .kind = BF_CHANGE_KIND_BEFORE, .source.key = 3}));
	EXPECT(bf_change_pack_add(&p, &(BfChangeRow){.id = 6,
												 .statement_id = 5,
												 .kind = BF_CHANGE_KIND_AFTER,
												 .source.key = 3,
												 .first_entry = 9,
												 .end_entry = 10}));
	EXPECT(p.len == sizeof wanted && memcmp(p.bytes, wanted, sizeof wanted) == 0);
}

static BfChangeRow
extreme_change(int64_t i)
{
	const int64_t far = i % 2 == 0 ? INT64_MAX : INT64_MIN;

	return (BfChangeRow){.id = i,
						 .statement_id = far,
						 .kind = BF_CHANGE_KIND_DELETE,
						 .source = {-1, "data/a.parquet"},
						 .first_entry = far,
						 .end_entry = i * i,
						 .first_ordinal = -1,
						 .detail = {(const uint8_t *) "abcd", 4},
						 .made_at = far};
}

TEST(change_pack_is_filled_and_read_but_not_when_cut)
{
	static BfChangePack p;
	BfChangeUnpacker u;
	BfChangeRow c = extreme_change(0);
	BfError err = {0};
	size_t first_bytes = 0;
	int64_t n = 0;

	for (; bf_change_pack_add(&p, &c); c = extreme_change(++n))
		first_bytes = n == 0 ? p.len : first_bytes;
	EXPECT(n > 100 && p.len <= BF_CHANGE_PACK_BYTES);
	u = (BfChangeUnpacker){.bytes = bf_cursor(p.bytes, p.len, 0)};
	for (int64_t i = 0; i < n; i++)
	{
		const BfChangeRow wanted = extreme_change(i);

		REQUIRE(bf_change_unpack(&u, &c, &err) == BF_OK);
		EXPECT(c.id == i && c.statement_id == wanted.statement_id && c.kind == wanted.kind &&
			   c.first_entry == wanted.first_entry && c.end_entry == wanted.end_entry &&
			   c.first_ordinal == -1 && c.made_at == wanted.made_at);
		EXPECT_STR(c.source.file, wanted.source.file);
		EXPECT(bf_view_equal(c.detail, wanted.detail));
	}
	EXPECT(bf_cursor_left(&u.bytes) == 0);
	for (size_t len = 0; len < first_bytes; len++)
	{
		u = (BfChangeUnpacker){.bytes = bf_cursor(p.bytes, len, 0)};
		EXPECT(bf_change_unpack(&u, &c, &err) == BF_ERR_CORRUPT);
		bf_error_clear(&err);
	}
}
