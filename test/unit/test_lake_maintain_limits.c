/* An age and the entries of an offload file follow from plain numbers. */
#include "lake/maintain/times.h"

#include "lake/maintain/offload_file.h"
#include "unit/lib/runner.h"

TEST(maintain_ages_and_losses)
{
	BfRange last = {7, 9};
	BfRange inner = {3, 4};

	EXPECT_EQ(bf_age_ms(1, -29, 2500), 86400002);
	EXPECT(bf_age_ms(0, -1, 0) < 0);
	EXPECT_EQ(bf_offload_entries_to_copy(10, (BfRangeSet){0}), 10);
	EXPECT_EQ(bf_offload_entries_to_copy(10, (BfRangeSet){1, &last}), 7);
	EXPECT_EQ(bf_offload_entries_to_copy(10, (BfRangeSet){1, &inner}), -1);
}
