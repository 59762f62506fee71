/*
 * Partitions give back their rows, and a grouping that spills gives a model's groups, with every
 * fault. That aggregates mean what SQL means is tested against the server, by TAP.
 */
#include "exec/group/grouping.h"
#include "unit/lib/faults.h"
#include "unit/lib/runner.h"

#define FILE_BYTES (16 << 20)
#define LONG_TEXT_BYTES (BF_PARTS_CHUNK_BYTES + 9)
#define GROUPS 6000
#define BATCHES 6

static uint8_t file_bytes[FILE_BYTES];

static BfStatus
write_file(BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err)
{
	(void) f;
	BF_NEVER(err, (size_t) at + n > FILE_BYTES);
	memcpy(file_bytes + at, bytes, n);
	return BF_OK;
}

static BfStatus
read_file(BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err)
{
	(void) f;
	(void) err;
	memcpy(bytes, file_bytes + at, n);
	return BF_OK;
}

static BfSpoolFile file = {write_file, read_file};

/* Each batch needs wider fields than the one before. */
static int64_t
number_of(int64_t row)
{
	return (row % 2 == 0 ? 1 : -1) * (row << row / BF_BATCH_ROWS * 9);
}

static BfView
text_of(int64_t row)
{
	static const uint8_t letters[LONG_TEXT_BYTES + 8] = "partition";

	return (BfView){letters + row % 7, row % 1000 == 1 ? LONG_TEXT_BYTES : (uint32_t) row % 5};
}

static void
write_batch(BfParts *p, int64_t first)
{
	static int64_t rows[BF_BATCH_ROWS];
	static int64_t numbers[BF_BATCH_ROWS];
	static BfView texts[BF_BATCH_ROWS];
	uint64_t all[BF_VALIDITY_WORDS];
	uint64_t valid[BF_VALIDITY_WORDS] = {0};
	const int64_t most = -number_of(first + BF_BATCH_ROWS - 1);
	const BfLane lanes[] = {{BF_LANE_INT, .data.ints = rows, .high = first + BF_BATCH_ROWS},
							{BF_LANE_BYTES, .valid = valid, .data.views = texts},
							*bf_lane_zeros(),
							{BF_LANE_INT, .data.ints = numbers, .low = -most, .high = most}};

	for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
	{
		rows[i] = first + i;
		numbers[i] = number_of(rows[i]);
		texts[i] = text_of(rows[i]);
		bf_validity_set(valid, i, rows[i] % 3 > 0);
	}
	bf_bits_first(all, BF_BATCH_ROWS, BF_VALIDITY_WORDS);
	REQUIRE_OK(bf_parts_write(p, lanes, all, BF_BATCH_ROWS, &test_err));
}

TEST(group_partitions_keep_rows_in_order)
{
	static const BfLaneKind kinds[] = {BF_LANE_INT, BF_LANE_BYTES, BF_LANE_INT, BF_LANE_INT};
	BfSpool spool = {.bytes_max = 200000, .file = &file};
	const BfPartsShape shape = {&spool, kinds, .n_lanes = 4, .n_keys = 1, .n_parts = 5};
	BfArena *a = bf_arena_new(test_host(), "test", SIZE_MAX);
	BfPartsReader *reader;
	BfParts *p;
	int64_t seen = 0;

	REQUIRE_OK(bf_parts_new(a, &shape, &p, &test_err));
	for (int64_t batch = 0; batch < BATCHES; batch++)
		write_batch(p, batch * BF_BATCH_ROWS);
	REQUIRE_OK(bf_parts_flush(p, &test_err));
	REQUIRE_OK(bf_parts_reader_new(a, &shape, &reader, &test_err));
	for (int32_t part = 0; part < shape.n_parts; part++)
	{
		const BfLane *l;
		int64_t last = -1;
		int32_t n = 1;

		for (bf_parts_seek(reader, &p, 1, part); n > 0; seen += n)
		{
			REQUIRE_OK(bf_parts_read(reader, &l, &n, &test_err));
			for (int32_t i = 0; i < n; last = l[0].data.ints[i++])
			{
				const int64_t row = l[0].data.ints[i];

				REQUIRE(row > last && l[2].data.ints[i] == 0 &&
						l[3].data.ints[i] == number_of(row));
				REQUIRE(bf_valid(l[1].valid, i) == (row % 3 > 0));
				REQUIRE(row % 3 == 0 || bf_view_equal(bf_lane_view(&l[1], i), text_of(row)));
			}
		}
	}
	EXPECT_EQ(seen, BATCHES * BF_BATCH_ROWS);
	EXPECT(spool.file_bytes > 0 && spool.bytes > 0 && spool.bytes <= spool.bytes_max);
	bf_arena_free(a);
	EXPECT(spool.bytes == 0);
}

TEST(group_partitions_use_freed_parts_of_the_file_again)
{
	static const BfLaneKind kinds[] = {BF_LANE_INT, BF_LANE_BYTES, BF_LANE_INT, BF_LANE_INT};
	BfSpool spool = {.file = &file};
	const BfPartsShape shape = {&spool, kinds, .n_lanes = 4, .n_keys = 1, .n_parts = 5};
	int64_t grown[3];

	for (int round = 0; round < 3; round++)
	{
		BfArena *a = bf_arena_new(test_host(), "test", SIZE_MAX);
		const int64_t before = spool.file_bytes;
		BfParts *p;

		REQUIRE_OK(bf_parts_new(a, &shape, &p, &test_err));
		write_batch(p, 0);
		REQUIRE_OK(bf_parts_flush(p, &test_err));
		grown[round] = spool.file_bytes - before;
		if (round == 1)
		{
			bf_spool_forget_file(&spool);
			spool.file = &file;
		}
		bf_arena_free(a);
	}
	EXPECT(grown[1] < grown[0]);
	EXPECT_EQ(grown[2], grown[0]);
}

/* Row r has the key r % GROUPS, far from the others, and the value r. */
static BfStatus
add_rows(BfGrouping *g, BfProgram *program, BfError *err)
{
	static int64_t keys[GROUPS / 2];
	static int64_t values[GROUPS / 2];
	uint64_t rows[BF_VALIDITY_WORDS];

	bf_bits_first(rows, GROUPS / 2, BF_VALIDITY_WORDS);
	for (int64_t batch = 0; batch < BATCHES; batch++)
	{
		const BfLane inputs[] = {{BF_LANE_INT, .data.ints = keys, .high = INT64_MAX},
								 {BF_LANE_INT, .data.ints = values, .high = INT32_MAX}};

		for (int64_t i = 0; i < GROUPS / 2; i++)
		{
			values[i] = batch * GROUPS / 2 + i;
			keys[i] = values[i] % GROUPS << 32;
		}
		bf_program_begin(program, inputs, GROUPS / 2);
		BF_TRY(bf_collector_visit(bf_grouping_collector(g), rows, GROUPS / 2, false, err));
	}
	return BF_OK;
}

static BfStatus
sums_and_medians(BfArena *a, BfSpool *spool, BfError *err)
{
	BfFold folds[] = {{BF_FOLD_SUM, 1, .condition = BF_EXPR_NONE},
					  {BF_FOLD_VALUES, 1, .condition = BF_EXPR_NONE},
					  {BF_FOLD_PERCENTILE, 1, BF_EXPR_NONE, .source = 1, .fraction = 0.5}};
	int32_t key;
	BfGroupingPlan plan = {.what = {.n_keys = 1, .keys = &key, .n_folds = 3, .folds = folds},
						   .spool = spool};
	BfGroupingCounters count = {0};
	BfStates s = {.n = 1};
	BfGrouping *g;
	int64_t groups = 0;

	BF_TRY(bf_program_new(a, 0, &plan.what.program, err));
	for (int64_t i = 0; i < 2; i++)
		BF_TRY(
			bf_program_add(plan.what.program, &(BfExpr){BF_OP_INPUT, .value.v.i = i}, &key, err));
	key = 0;
	BF_TRY(bf_grouping_new(a, &plan, &count, &g, err));
	BF_TRY(add_rows(g, plan.what.program, err));
	BF_TRY(bf_grouping_finish(g, true, err));
	for (; s.n > 0; groups += s.n)
	{
		BF_TRY(bf_grouping_next(g, &s, &(int32_t){0}, err));
		for (int32_t i = 0; i < s.n; i++)
		{
			const int64_t median = (s.lanes->data.ints[i] >> 32) + GROUPS;
			BfFolded r;

			EXPECT(bf_states_result(&s, i, 0, &r) == 3 && r.sum == (bf_i128) median * 3);
			EXPECT(bf_states_result(&s, i, 2, &r) == 3 && r.i == median);
		}
	}
	EXPECT(groups == GROUPS && count.partitioned > 0 && spool->file_bytes > 0);
	return BF_OK;
}

/* The last text of each of GROUPS / 2 groups, and the number of its values, which is 6. */
static BfStatus
picks_and_sets(BfArena *a, BfSpool *spool, BfError *err)
{
	static const uint8_t letters[] = "abcdefghijklmnopqrstuvwxyz";
	static int64_t keys[GROUPS / 2];
	static int64_t values[GROUPS / 2];
	static BfView texts[GROUPS / 2];
	const BfExpr exprs[] = {{BF_OP_INPUT, .value.v.i = 0},
							{BF_OP_INPUT, .value.v.i = 1},
							{BF_OP_INPUT, BF_LANE_BYTES, .value.v.i = 2},
							{BF_OP_CONST, .value.v.i = 0}};
	const BfLane inputs[] = {{BF_LANE_INT, .data.ints = keys, .high = INT64_MAX},
							 {BF_LANE_INT, .data.ints = values, .high = INT32_MAX},
							 {BF_LANE_BYTES, .data.views = texts}};
	BfFold folds[] = {{BF_FOLD_PICK, 1, BF_EXPR_NONE, .flags = BF_FOLD_DESCENDING},
					  {BF_FOLD_PICK, 2, BF_EXPR_NONE, .flags = BF_FOLD_FOLLOWS},
					  {BF_FOLD_SUM, 3, .condition = BF_EXPR_NONE}};
	BfGroupingPlan plan = {
		.what = {.n_keys = 1, .keys = &(int32_t){0}, .n_folds = 3, .folds = folds},
		.spool = spool,
		.sets = &(BfValueSet){.values = &(int32_t){1}, .n_values = 1, .fold = 2},
		.n_sets = 1};
	uint64_t rows[BF_VALIDITY_WORDS];
	BfGroupingCounters count = {0};
	BfStates s = {.n = 1};
	BfGrouping *g;
	int64_t groups = 0;

	BF_TRY(bf_program_new(a, 0, &plan.what.program, err));
	for (size_t i = 0; i < sizeof exprs / sizeof *exprs; i++)
		BF_TRY(bf_program_add(plan.what.program, &exprs[i], &(int32_t){0}, err));
	BF_TRY(bf_grouping_new(a, &plan, &count, &g, err));
	bf_bits_first(rows, GROUPS / 2, BF_VALIDITY_WORDS);
	for (uint32_t batch = 0; batch < BATCHES; batch++)
	{
		for (uint32_t i = 0; i < GROUPS / 2; i++)
		{
			keys[i] = (int64_t) i << 32;
			values[i] = (batch + i) % BATCHES;
			texts[i] = (BfView){letters + i % 9, (uint32_t) values[i] * 3};
		}
		bf_program_begin(plan.what.program, inputs, GROUPS / 2);
		BF_TRY(bf_collector_visit(bf_grouping_collector(g), rows, GROUPS / 2, false, err));
	}
	BF_TRY(bf_grouping_finish(g, true, err));
	for (; s.n > 0; groups += s.n)
	{
		BF_TRY(bf_grouping_next(g, &s, &(int32_t){0}, err));
		for (int32_t i = 0; i < s.n; i++)
			EXPECT(bf_states_part(&s, 2, BF_STATE_RESULT)->data.ints[i] == BATCHES &&
				   bf_view_equal(bf_lane_view(bf_states_part(&s, 1, BF_STATE_RESULT), i),
								 (BfView){letters + (s.lanes->data.ints[i] >> 32) % 9, 15}));
	}
	EXPECT(groups == GROUPS / 2 && count.partitioned > 0);
	return BF_OK;
}

static BfStatus (*scenario)(BfArena *a, BfSpool *spool, BfError *err);

static BfStatus
run_grouping(const BfHost *host)
{
	BfSpool spool = {.bytes_max = 70000, .file = &file};
	BfArena *a = bf_arena_new(host, "test", SIZE_MAX);
	const BfStatus status = a == NULL ? BF_ERR_NOMEM : scenario(a, &spool, &test_err);

	bf_arena_free(a);
	return status;
}

TEST(group_picks_and_rolls_up_with_every_cancel)
{
	scenario = picks_and_sets;
	REQUIRE_OK(run_grouping(test_host()));
	test_faults_of_kind(TEST_FAULT_CANCEL, run_grouping, false);
}

TEST(group_spills_with_every_fault)
{
	scenario = sums_and_medians;
	REQUIRE_OK(run_grouping(test_host()));
	test_faults_of_kind(TEST_FAULT_ALLOC, run_grouping, false);
	test_faults_of_kind(TEST_FAULT_CANCEL, run_grouping, false);
}
