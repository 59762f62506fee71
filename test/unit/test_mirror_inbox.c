/* The inbox gives each table's changes back in order, a copy reads every row once, and the catalog
 * query suits its source. */
#include "mirror/inbox.h"

#include "mirror/copy_pace.h"
#include "unit/lib/runner.h"

#define TABLES 3
#define CHANGES 600
#define CHANGE_BYTES 2000

static uint8_t file[CHANGES * (CHANGE_BYTES + 64)];

static void
put(BfInbox *in, char kind, uint32_t relid, uint32_t xid)
{
	uint8_t message[CHANGE_BYTES] = {(uint8_t) kind};
	BfInboxChunk spill;

	bf_store32be(message + 1, relid);
	REQUIRE_OK(bf_inbox_put(in, xid, (BfView){message, kind == 'R' ? 5 : CHANGE_BYTES}, &spill,
							&test_err));
	if (spill.bytes.len > 0)
		memcpy(file + spill.position, spill.bytes.ptr, spill.bytes.len);
}

/* The queue has one layout, and then the changes whose numbers leave the remainder `relid`. */
static void
expect_queue(const BfInbox *in, uint32_t relid, int *n_spilled)
{
	uint32_t n = 0, xid;
	BfInboxChunk c;
	BfView message;

	for (size_t i = 0; bf_inbox_chunk(in, relid, i, &c); i++)
	{
		BfView rest = {c.bytes.ptr != NULL ? c.bytes.ptr : file + c.position, c.bytes.len};

		*n_spilled += c.bytes.ptr == NULL;
		for (; bf_inbox_next(&rest, &xid, &message, &test_err) == BF_OK && message.ptr != NULL; n++)
		{
			EXPECT_EQ(message.ptr[0], n == 0 ? 'R' : 'I');
			EXPECT_EQ(xid, n == 0 ? 0 : (n - 1) * TABLES + relid);
		}
	}
	EXPECT_EQ(n, 1 + CHANGES / TABLES);
}

TEST(inbox_keeps_order_and_layouts)
{
	BfInboxChunk c;
	BfInbox *in;

	REQUIRE_OK(bf_inbox_new(test_arena(), 500000, &in, &test_err));
	for (uint32_t relid = 0; relid < TABLES; relid++)
		put(in, 'R', relid, 0);
	for (int round = 0; round < 2; round++)
	{
		int n_spilled = 0;

		EXPECT(!bf_inbox_chunk(in, 1, 0, &c) && bf_inbox_bytes(in) == 0);
		for (uint32_t i = 0; i < CHANGES; i++)
			put(in, 'I', i % TABLES, i);
		for (uint32_t relid = 0; relid < TABLES; relid++)
			expect_queue(in, relid, &n_spilled);
		EXPECT(n_spilled > 0);
		bf_inbox_clear(in);
	}
	put(in, 'I', 9, 1);
}

TEST(inbox_refuses_damaged_chunks)
{
	BfView chunk = {(const uint8_t *) "\2\0\0\0\0\0\0\0I", 9};
	BfView message;
	uint32_t xid;

	EXPECT_FAIL(bf_inbox_next(&chunk, &xid, &message, &test_err), BF_ERR_CORRUPT, -1);
}

TEST(copy_pace_leaves_no_gap)
{
	for (int round = 0; round < 200; round++)
	{
		const int64_t pages = (int64_t) test_random_below(300);
		BfCopyPace p = bf_copy_pace(0, pages, pages << test_random_below(28), 8192);
		BfHeapTid reached = {0, 0};

		for (; bf_copy_pace_next(&p); reached = p.end)
		{
			REQUIRE(p.first.page == reached.page && p.first.item == reached.item);
			REQUIRE(p.end.page > p.first.page || p.end.item > p.first.item);
			bf_copy_pace_adjust(&p, 0, (int64_t) test_random_below(800));
		}
		EXPECT(reached.page >= pages && reached.item == 0);
	}
}

TEST(copy_pace_splits_pages_of_large_values)
{
	BfCopyPace p = bf_copy_pace(0, 1, (int64_t) 1 << 30, 8192);

	REQUIRE(bf_copy_pace_next(&p));
	EXPECT(p.end.page == 0 && p.end.item == 2 && p.bytes == 8 << 20);
}
