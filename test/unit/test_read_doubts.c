/*
 * What the decoders of a scan have had to assume.
 */
#include "read/value/doubts.h"

#include "unit/lib/runner.h"

TEST(doubts_count_the_schema_id_of_the_scan_before)
{
	int64_t last[2] = {3, 8};
	BfValueDoubts d;

	bf_value_doubts_init(&d);
	d.calls.assumed_id(&d.calls, false, 4);
	d.calls.assumed_id(&d.calls, false, 4);
	EXPECT_EQ(atomic_load(&d.ids[0][1]), -1);
	bf_value_doubts_continue(&d, last);
	EXPECT(atomic_load(&d.ids[0][1]) == 3 && last[0] == 4 && last[1] == 8);
}
