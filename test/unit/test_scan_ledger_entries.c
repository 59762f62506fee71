/* The entries that are left of a ledger, and the requests for them. */
#include "scan/ledger_entries.h"

#include "log/ledger/remote_batches.h"
#include "scan/chosen_rows.h"
#include "scan/offload_files.h"
#include "scan/statistics.h"
#include "unit/lib/runner.h"

TEST(scan_entries_left)
{
	const BfRangeSet lost = {1, &(BfRange){2, 3}};
	const BfRangeSet covered = {1, &(BfRange){6, 7}};
	BfRangeSet left;
	BfBuffer *text;
	size_t at = 0;

	REQUIRE_OK(bf_entries_left(test_arena(), 0, &lost, NULL, &left, &test_err));
	EXPECT_EQ(left.n, 0);
	REQUIRE_OK(bf_entries_left(test_arena(), 10, &lost, &covered, &left, &test_err));
	REQUIRE_OK(bf_buffer_new(test_arena(), 100, &text, &test_err));
	REQUIRE_OK(bf_remote_batches_request(&left, 1, text, &test_err));
	EXPECT_STR((const char *) text->data, "1-1_4-5_8-9");
	EXPECT_FAIL(bf_remote_batches_take(text, &at, 9, text, &test_err), BF_ERR_CORRUPT, -1);
}

TEST(scan_entries_except)
{
	const BfRangeSet ranges = {2, (BfRange[]){{1, 3}, {7, 8}}};
	BfRows except;
	BfRows rest;

	bf_rows_init(&except, test_arena());
	bf_rows_init(&rest, test_arena());
	REQUIRE_OK(bf_rows_add_range(&except, 2, 8, &test_err));
	REQUIRE_OK(bf_entries_except(&ranges, &except, &rest, &test_err));
	EXPECT(bf_rows_cardinality(&rest) == 2 && bf_rows_has(&rest, 1) && bf_rows_has(&rest, 8));
}

TEST(scan_chosen_rows)
{
	const BfRangeSet rows = {1, &(BfRange){3, 12}};
	const BfScanLedger ledger = {.place = BF_SCAN_IN_DIRECTORY,
								 .path = "/1",
								 .end = 10,
								 .entry_bytes = 1,
								 .lost = {1, &(BfRange){4, 5}}};
	const BfIceDataFile file = {
		.path = "/f", .format = BF_ICE_FORMAT_PARQUET, .record_count = 100, .file_size = 700};
	BfScanList l = {.tiers = bf_scan_lake_tiers, .arena = test_arena()};

	REQUIRE_OK(bf_scan_add_ledger_rows(&l, NULL, rows, &test_err));
	REQUIRE_OK(bf_scan_add_ledger_rows(&l, &ledger, rows, &test_err));
	REQUIRE_OK(bf_scan_add_file_rows(&l, &file, rows, &test_err));
	REQUIRE(l.n_units == 2);
	EXPECT_EQ(l.units[0].rows, 5);
	EXPECT(l.units[1].rows == 10 && l.units[1].bytes == 70);
}

TEST(scan_offload_files)
{
	EXPECT(bf_scan_offload_ledger("/9/12-1.bfo") == 12 && bf_scan_offload_ledger("/9/x.bfo") == 0);
	EXPECT(bf_scan_offloads_fit("/a/1.bfo", "/a/22.bfo"));
	EXPECT(!bf_scan_offloads_fit("/a/1.bfo", "/a/1-1.bfo") &&
		   !bf_scan_offloads_fit("/a/1.bfo", "/b/2.bfo"));
}

TEST(scan_table_rows)
{
	const char *keys[] = {"total-records"};
	const char *values[] = {"1000"};
	const BfIceSnapshot head = {.n_summary = 1, .summary_keys = keys, .summary_values = values};
	const BfScanTotals totals = {.rows = 10, .live_rows = 2};
	const BfIcePlanCounters pruned = {.files = 4, .files_by_bounds = 3};

	EXPECT_EQ(bf_scan_table_rows(&totals, &(BfIcePlanCounters){.files = 4}, &head), 10);
	EXPECT_EQ(bf_scan_table_rows(&totals, &pruned, &head), 1002);
	EXPECT_EQ(bf_scan_table_rows(&totals, &pruned, NULL), 40);
}

TEST(scan_entries_meet)
{
	const BfRangeSet ranges = {2, (BfRange[]){{1, 3}, {7, 8}}};
	BfRows entries;
	bool meet;

	bf_rows_init(&entries, test_arena());
	REQUIRE_OK(bf_rows_add_range(&entries, 4, 7, &test_err));
	REQUIRE_OK(bf_entries_overlap(&ranges, &entries, &meet, &test_err));
	EXPECT(!meet);
	REQUIRE_OK(bf_rows_add(&entries, 8, &test_err));
	REQUIRE_OK(bf_entries_overlap(&ranges, &entries, &meet, &test_err));
	EXPECT(meet);
}

TEST(scan_entries_begin_deleted_rows)
{
	const BfChangeRow truncated = {.end_entry = 5};
	BfView told = {NULL, 0};
	BfBuffer *bytes;
	BfRows *rows;

	REQUIRE_OK(bf_deleted_rows_begin(test_arena(), told, 0, NULL, &rows, &test_err));
	EXPECT(bf_rows_cardinality(rows) == 0);
	REQUIRE_OK(bf_deleted_rows_begin(test_arena(), told, 2, &truncated, &rows, &test_err));
	EXPECT(bf_rows_cardinality(rows) == 5 && !bf_rows_has(rows, 5));
	REQUIRE_OK(bf_buffer_new(test_arena(), 1000, &bytes, &test_err));
	REQUIRE_OK(bf_rows_write(rows, bytes, &test_err));
	told = (BfView){bytes->data, (uint32_t) bytes->len};
	REQUIRE_OK(bf_deleted_rows_begin(test_arena(), told, 1, NULL, &rows, &test_err));
	EXPECT(bf_rows_cardinality(rows) == 5);
	EXPECT_FAIL(bf_deleted_rows_begin(test_arena(), told, 2, NULL, &rows, &test_err),
				BF_ERR_CORRUPT, -1);
}
