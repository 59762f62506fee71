/* A batch of rows to delete is sorted, grouped, and cut where it needs too many records. */
#include "read/delete/row_batch.h"

#include "unit/lib/runner.h"

#define N_SCATTERED (2 * BF_DELETE_BATCH_RECORDS_MAX + 2)

TEST(row_batch_is_sorted_and_grouped)
{
	BfRowToDelete rows[] = {{.source.key = 1, .row = BF_DELETE_RANGE_ROWS},
							{.source.key = 1, .row = 5},
							{.source.key = -7, .row = 9},
							{.source.key = 1, .row = 5},
							{.source.key = 1, .row = 2}};
	const int order[] = {2, 4, 1, 3, 0};
	BfRowToDelete *sorted[5];
	int n = 5;

	REQUIRE_OK(bf_delete_batch_sort(test_host(), rows, &n, sorted, &test_err));
	REQUIRE(n == 5);
	for (int i = 0; i < n; i++)
		EXPECT_EQ(sorted[i] - rows, order[i]);
	EXPECT_EQ(bf_delete_group_size(sorted, sorted + n), 1);
	EXPECT_EQ(bf_delete_group_size(sorted + 1, sorted + n), 3);
	EXPECT_EQ(bf_delete_group_size(sorted + n, sorted + n), 0);
}

TEST(row_batch_is_cut_where_rows_are_scattered)
{
	static BfRowToDelete rows[N_SCATTERED];
	static BfRowToDelete *sorted[N_SCATTERED];
	int n = N_SCATTERED;

	for (int i = 0; i < n; i++)
		rows[i].row = i;
	REQUIRE_OK(bf_delete_batch_sort(test_host(), rows, &n, sorted, &test_err));
	EXPECT_EQ(n, N_SCATTERED);
	for (int i = 0; i < n; i++)
		rows[i].row = (int64_t) i * BF_DELETE_RANGE_ROWS / 4;
	REQUIRE_OK(bf_delete_batch_sort(test_host(), rows, &n, sorted, &test_err));
	EXPECT_EQ(n, N_SCATTERED / 4);
}

TEST(row_batch_successors)
{
	const bool replaces[] = {true, false, true};
	const int32_t order[] = {2, 0, 1};
	int32_t room[3];

	EXPECT(bf_successors_count(replaces, 3) == 2 && bf_successors_count(NULL, 3) == 3);
	EXPECT_EQ(bf_successors_detail(order, 3, replaces, room).len, sizeof room);
	EXPECT(room[0] == 2 && room[1] == 0 && room[2] == BF_NO_SUCCESSOR);
	EXPECT(bf_successors_detail(NULL, 3, NULL, room).ptr == (const uint8_t *) room);
	EXPECT(room[0] == 0 && room[1] == 1 && room[2] == 2);
}
