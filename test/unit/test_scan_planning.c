/*
 * The parts of a scan that serve the planner and EXPLAIN: costs, counters and the proof of an
 * order.
 */
#include "scan/cost.h"
#include "scan/counters.h"
#include "scan/data_file.h"
#include "scan/order.h"
#include "scan/summary.h"
#include "unit/lib/runner.h"

static const BfCostUnits units = {1, 8192, 0.01, 0.0025, 1e9};

static double
total(BfScanEstimate e)
{
	const BfScanCost cost = bf_scan_cost(&e, &units);

	return cost.startup + cost.run;
}

TEST(scan_cost_follows_the_work)
{
	const BfScanEstimate all = {.files = {10, 1e6, 1e8},
								.columns = {1, 3, 0.1, 0.5},
								.has_predicate = true,
								.matches = 1000,
								.file_part = 1,
								.log_part = 1,
								.cached_part = 1,
								.runs = 1,
								.gives_rows = true};
	BfScanEstimate e = all;

	e.file_part = 0.01;
	EXPECT(total(e) < total(all) / 10);
	e = all;
	e.runs = 100;
	EXPECT(total(e) < total(all) / 2);
	e.files.rows = 1e8; /* too many for the rescan cache */
	EXPECT(total(e) > total(all));
	e = all;
	e.keys = 1;
	EXPECT(total(e) < 10 && bf_scan_cost(&e, &units).startup == 0);
	e = all;
	e.logs = e.files;
	e.files = (BfScanVolume){0};
	EXPECT(total(e) > total(all));
}

TEST(scan_counted_values_age)
{
	BfColumnEstimate e = {.distinct = 5};

	bf_estimate_take_counted(&e, 100, 100, 1000);
	EXPECT(e.distinct == 5 && !e.unique);
	bf_estimate_take_counted(&e, 600, 600, 1000);
	EXPECT(e.distinct == 600 && e.unique);
}

TEST(scan_counters_add_up)
{
	const BfReadCounters some = {.io.reads = 2, .log.io.reads = 3, .removed.one_by_one = 7};
	BfReadCounters sum = some;
	BfCounterList io;

	bf_read_counters_add(&sum, &some);
	EXPECT_EQ(sum.removed.one_by_one, 14);
	io = bf_read_counters_list(&sum, BF_COUNTERS_IO);
	EXPECT_STR(io.title, "I/O");
	EXPECT_STR(io.counters[1].label, "reads");
	EXPECT(io.n == 5 && io.counters[1].value == 10);
	EXPECT_EQ(bf_read_counters_list(&sum, BF_COUNTERS_LOG).n, BF_COUNTER_LIST_MAX);
}

/* Two tasks of two values each. Returns the first task after arranging, or -1. */
static int64_t
first_in_order(bool descending, const int64_t *values, uint64_t valid)
{
	BfScanUnit tasks[2] = {{.ledger_id = 0}, {.ledger_id = 1}};
	BfScanList list = {.n_units = 2, .units = tasks};
	const uint64_t rows[BF_VALIDITY_WORDS] = {3};
	BfOrderProof *p;

	if (bf_order_proof_new(test_arena(), &list, descending, &p, &test_err) != BF_OK ||
		!bf_order_proof_add(p, &tasks[0], values, &valid, rows, 2) ||
		!bf_order_proof_add(p, &tasks[1], values + 2, NULL, rows, 2) || !bf_order_proof_arrange(p))
		return -1;
	return tasks[0].ledger_id;
}

TEST(scan_order_is_proved)
{
	EXPECT_EQ(first_in_order(false, (const int64_t[]){5, 9, INT64_MIN, 5}, 3), 1);
	EXPECT_EQ(first_in_order(true, (const int64_t[]){9, 5, 5, INT64_MIN}, 3), 0);
	EXPECT_EQ(first_in_order(false, (const int64_t[]){5, 9, 1, 6}, 3), -1);
	EXPECT_EQ(first_in_order(false, (const int64_t[]){9, 5, 1, 2}, 3), -1);
	EXPECT_EQ(first_in_order(false, (const int64_t[]){5, 9, 1, 2}, 1), -1);
}

TEST(scan_pins_take_the_density_of_a_sample)
{
	BfScanSource sources[] = {{.bytes = 300, .rows = 1},
							  {.bytes = 600, .rows = 7, .counted = true}};
	BfScanPins pins = {.n_sources = 2, .sources = sources};

	bf_scan_pins_estimate(&pins, 90, 0, 1000);
	EXPECT_EQ(sources[0].rows, 1);
	bf_scan_pins_estimate(&pins, 90, 1000, 1000);
	EXPECT(sources[0].rows == 30 && sources[1].rows == 7);
}

TEST(scan_partitions_add_up)
{
	BfPartitionSum s = {0};

	bf_partition_sum_add(&s, 100, 0.5F, 4, -0.5F);
	EXPECT(bf_partition_sum_distinct(&s, false) == -0.5);
	bf_partition_sum_add(&s, 100, 0, 4, 20);
	EXPECT(bf_partition_sum_distinct(&s, true) == 70 && bf_partition_sum_distinct(&s, false) == 50);
	bf_partition_sum_add(&s, 100, 0, 4, 0);
	EXPECT(bf_partition_sum_distinct(&s, true) == 0);
}

TEST(scan_splits_taper)
{
	const BfScanUnit task = {.first_group = 10, .pieces = 4};

	EXPECT_EQ(bf_scan_piece_start(&task, 16, 1, false), 14);
	EXPECT_EQ(bf_scan_piece_start(&task, 16, 1, true), 17);
	EXPECT_EQ(bf_scan_piece_start(&task, 16, 4, true), 26);
}

TEST(scan_splits_with_a_bound_share_all_row_groups)
{
	const BfScanUnit task = {.piece = 1, .pieces = 4};
	BfRowFilter once = {0};
	BfFileRead read = {0};

	bf_scan_choose_row_groups(&task, (BfFileCut){16, .last_first = true}, &read, &once);
	EXPECT(read.first_group == 4 && read.end_group == 8 && read.filter == &once);
	once.bound = &(BfRowBound){0};
	bf_scan_choose_row_groups(&task, (BfFileCut){16, .last_first = true}, &read, &once);
	EXPECT(read.first_group == 0 && read.end_group == 16 && once.shares == 4 && once.share == 2);
}

TEST(scan_splits_slice_few_row_groups)
{
	const BfFileCut cut = {2, .slices_max = 3};
	int32_t seen[2][3] = {0};

	for (int32_t piece = 0; piece < 8; piece++)
	{
		const BfScanUnit task = {.piece = piece, .pieces = 8};
		BfRowFilter once = {0};
		BfFileRead read = {0};

		EXPECT(bf_scan_piece_is_empty(&task, cut) == (piece >= 6));
		bf_scan_choose_row_groups(&task, cut, &read, &once);
		if (piece < 6)
			seen[read.first_group][once.slice] +=
				once.slices == 3 && read.end_group == read.first_group + 1;
	}
	for (int32_t i = 0; i < 6; i++)
		EXPECT_EQ(seen[i / 3][i % 3], 1);
}

TEST(scan_cost_counts_the_leader)
{
	EXPECT(bf_scan_processes(0, true) == 1 && bf_scan_processes(0, false) == 1);
	EXPECT(bf_scan_processes(2, false) == 2);
	EXPECT(bf_scan_processes(2, true) > 2.39 && bf_scan_processes(2, true) < 2.41);
	EXPECT(bf_scan_processes(4, true) == 4);
}
