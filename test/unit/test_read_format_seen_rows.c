/* A file that was written anew has no known number of rows. */
#include "read/format/seen_rows.h"

#include "unit/lib/runner.h"

TEST(format_seen_rows)
{
	BfFileKey key = {.name = "/f", .info = {.size = 5, .mtime_us = 1}};
	int64_t rows = 0;
	BfMap seen;

	bf_map_init(&seen, test_arena(), 0);
	REQUIRE_OK(bf_seen_rows_put(&seen, &key, 7, &test_err));
	REQUIRE_OK(bf_seen_rows_put(&seen, &key, 8, &test_err));
	EXPECT(bf_seen_rows_get(&seen, &key, &rows) && rows == 8);
	key.info.mtime_us++;
	EXPECT(!bf_seen_rows_get(&seen, &key, &rows));
}
