/*
 * When a table counts as busy, so that its old metadata goes early.
 */
#include "iceberg/spec/internal.h"
#include "iceberg/table/pace.h"
#include "unit/lib/runner.h"

#define NOW_MS 100000000

/* The table has made so many commits before its last one, and only the list `log` tells of them. */
static bool
is_busy(const char *log, int n_commits, json_int_t pause_ms)
{
	const int n_current = strcmp(log, "snapshot-log") == 0;
	json_t *root = json_pack("{s:i, s:s, s:i, s:i, s:{s:s, s:[]}, s:[], s:[]}", "format-version", 1,
							 "location", "/t", "last-updated-ms", NOW_MS, "last-column-id", 0,
							 "schema", "type", "struct", "fields", "partition-spec", log);
	BfIceMetadata *m;

	for (int back = n_commits; back >= 1 - n_current; back--)
		json_array_append_new(
			json_object_get(root, log),
			json_pack("{s:I, s:i}", "timestamp-ms", NOW_MS - back * pause_ms, "snapshot-id", 1));
	return bfi_json_own(test_arena(), root, &test_err) == BF_OK &&
		   bfi_metadata_of_tree(test_arena(), root, &m, &test_err) == BF_OK && bf_ice_is_busy(m);
}

TEST(iceberg_busy_takes_many_quick_commits)
{
	static const char *const logs[] = {"metadata-log", "snapshot-log"};

	for (size_t i = 0; i < sizeof logs / sizeof logs[0]; i++)
	{
		EXPECT(!is_busy(logs[i], 99, 1000));
		EXPECT(is_busy(logs[i], 100, 1000));
		EXPECT(is_busy(logs[i], 300, 11999));
		EXPECT(!is_busy(logs[i], 300, 12000));
	}
}
