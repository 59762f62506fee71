/* The entries of an UPDATE that have replaced a row. */
#include "scan/change_row.h"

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
