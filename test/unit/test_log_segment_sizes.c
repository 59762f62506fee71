/* A segment has sizes only if all its files are there. */
#include "log/ledger/live.h"

#include "unit/lib/runner.h"

TEST(log_segment_sizes)
{
	static const char *const suffixes[] = {"log", "index", "timeindex"};
	const BfHost *h = test_host();
	int64_t sizes[BF_SEGMENT_FILES];

	for (int i = 0; i < BF_SEGMENT_FILES; i++)
	{
		int file;

		EXPECT(!bf_segment_sizes(h, test_dir(), 7, sizes));
		REQUIRE_OK(h->open(h, test_path(bf_arena_printf(test_arena(), "%020d.%s", 7, suffixes[i])),
						   BF_OPEN_WRITE, &file, &test_err));
		REQUIRE_OK(h->truncate(h, file, i, &test_err));
		h->close(h, file);
	}
	EXPECT(bf_segment_sizes(h, test_dir(), 7, sizes) && sizes[0] == 0 && sizes[2] == 2);
}
