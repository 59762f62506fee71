/* The rows of a key are the same on both sides, or their difference has a name. */
#include "mirror/row_compare.h"

#include <string.h>

#include "unit/lib/runner.h"

TEST(mirror_tally_difference)
{
	/* Each row is a side and a hash. */
	static const char *const cases[][2] = {
		{"", "same"},		   {"0a1a", "same"},	 {"0a1b", "different"},	   {"0a", "missing"},
		{"1a", "extra"},	   {"2a", "same"},		 {"0a2a", "same"},		   {"1a3a", "same"},
		{"0a0a1a", "missing"}, {"0a1a0b1b", "same"}, {"0a1a1b0c", "different"}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		char item[sizeof "key" + BF_TALLY_TAIL_BYTES];
		BfTally t = {0};
		const char *found;

		for (const char *row = cases[i][0]; *row != '\0'; row += 2)
		{
			bf_tally_item("key", (uint64_t) row[1], (BfRowSide) (row[0] - '0'), item);
			bf_tally_add(&t, item);
		}
		found = bf_tally_difference(&t);
		EXPECT(strcmp(found != NULL ? found : "same", cases[i][1]) == 0);
	}
}
