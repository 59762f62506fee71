/*
 * The metadata columns of rows, and their short identifiers.
 */
#include "scan/rows.h"

#include "unit/lib/runner.h"

TEST(scan_rows_have_metadata)
{
	int64_t ids[] = {70, 71, 72};
	int64_t times[] = {5, -1, 1005};
	uint64_t valid = 1;
	BfVector own = {.type = BF_TYPE(INT64),
					.storage = BF_STORE_I64,
					.form = BF_VEC_FLAT,
					.n = 3,
					.validity = &valid,
					.data.i64 = ids};
	BfVector lineage[] = {own, own};
	const BfIceDataFile file = {.first_row_id = 1000, .sequence_number = 9};
	const BfScanUnit task = {.file = &file, .ledger_id = -1};
	const BfBatch batch = {
		.n_rows = 3, .n_cols = 2, .cols = lineage, .first_row = 40, .timestamp = times};
	BfTaskRows rows = {&task, &batch, 0, (const uint16_t[]){0, 2}, 0, 2};
	int64_t values[2];
	bool is_null[2];

	bf_fact_numbers(&rows, BF_FACT_ROW_ID, 0, values, is_null);
	EXPECT(values[0] == 70 && values[1] == 1042 && !is_null[1]);
	bf_fact_numbers(&rows, BF_FACT_SEQUENCE, 0, values, is_null);
	EXPECT(values[0] == 70 && values[1] == 9);
	bf_fact_numbers(&rows, BF_FACT_LEDGER, 0, values, is_null);
	EXPECT(is_null[0] && is_null[1]);
	rows = (BfTaskRows){&task, &batch, -1, NULL, 1, 2};
	bf_fact_numbers(&rows, BF_FACT_TIMESTAMP, 1000, values, is_null);
	EXPECT(is_null[0] && !is_null[1] && values[1] == 5000);
	bf_fact_numbers(&rows, BF_FACT_POS, 0, values, is_null);
	EXPECT(values[0] == 41 && values[1] == 42);
	bf_fact_numbers(&rows, BF_FACT_ROW_ID, 0, values, is_null);
	EXPECT(is_null[0] && is_null[1]);
}

TEST(scan_rows_get_blocks)
{
	BfRowBlocks b;
	uint32_t number;

	REQUIRE_OK(bf_row_blocks_init(test_arena(), &b, &test_err));
	for (uint32_t i = 0; i < 200; i++)
	{
		const bool is_file = i % 2 == 0;
		const int64_t first_row = (int64_t) (i % 100 / 2) * BF_BLOCK_ROWS;

		REQUIRE_OK(bf_row_blocks_find(&b, is_file ? -3 : 3, is_file ? "a" : NULL, first_row + i,
									  &number, &test_err));
		EXPECT_EQ(number, i % 100);
		EXPECT_EQ(bf_row_blocks_at(&b, number).first_row, first_row);
	}
	EXPECT_STR(bf_row_blocks_at(&b, 0).file, "a");
	EXPECT_EQ(bf_row_blocks_find(&b, -3, "b", 0, &number, &test_err), BF_ERR_CONFLICT);
}

TEST(scan_slices_grow)
{
	int32_t most = 0;

	EXPECT(bf_slice_rows(&most, 4096, 1) == 64);
	EXPECT(bf_slice_rows(&most, 4096, 1) == 512);
	EXPECT(bf_slice_rows(&most, 4096, 1) == 4096);
	EXPECT(bf_slice_rows(&most, 4096, 4) == 1024);
	EXPECT(bf_slice_rows(&most, 4096, 100) == 256);
	EXPECT(bf_slice_rows(&most, 7, 100) == 7 && most == 4096);
}

TEST(scan_views_within)
{
	const BfView views[] = {{.len = 50}, {.len = 4}, {.len = 6}, {.len = 1}};
	const uint16_t list[] = {1, 3};

	EXPECT_EQ(bf_scan_views_within(views, NULL, 0, 4, 61), 4);
	EXPECT_EQ(bf_scan_views_within(views, NULL, 1, 3, 10), 2);
	EXPECT_EQ(bf_scan_views_within(views, NULL, 0, 4, 10), 1);
	EXPECT_EQ(bf_scan_views_within(views, NULL, 0, 1, 10), 1);
	EXPECT_EQ(bf_scan_views_within(views, list, 0, 2, 5), 2);
	EXPECT_EQ(bf_scan_views_within(views, list, 0, 2, 4), 1);
}
