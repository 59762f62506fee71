/*
 * Partitions give back their rows, from memory and from the file.
 */
#include "engine/spill/block.h"
#include "engine/spill/parts.h"
#include "unit/lib/runner.h"

#define FILE_BYTES (16 << 20)
#define LONG_TEXT_BYTES (BF_PARTS_CHUNK_BYTES + 9)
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

static BfStatus
create_file(void *f, BfError *err)
{
	(void) f;
	(void) err;
	return BF_OK;
}

static BfSpoolFile file = {create_file, write_file, read_file};
static _Atomic int64_t spilled;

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

TEST(spill_partitions_keep_rows_in_order)
{
	static const BfLaneKind kinds[] = {BF_LANE_INT, BF_LANE_BYTES, BF_LANE_INT, BF_LANE_INT};
	BfSpool spool = {.bytes_max = 200000, .file = &file};
	const BfPartsShape shape = {&spool, &spilled, kinds, .n_lanes = 4, .n_keys = 1, .n_parts = 5};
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

TEST(spill_partitions_use_freed_parts_of_the_file_again)
{
	static const BfLaneKind kinds[] = {BF_LANE_INT, BF_LANE_BYTES, BF_LANE_INT, BF_LANE_INT};
	BfSpool spool = {.file = &file};
	const BfPartsShape shape = {&spool, &spilled, kinds, .n_lanes = 4, .n_keys = 1, .n_parts = 5};
	int64_t grown[2];

	for (int round = 0; round < 2; round++)
	{
		BfArena *a = bf_arena_new(test_host(), "test", SIZE_MAX);
		const int64_t before = spool.file_bytes;
		BfParts *p;

		REQUIRE_OK(bf_parts_new(a, &shape, &p, &test_err));
		write_batch(p, 0);
		REQUIRE_OK(bf_parts_flush(p, &test_err));
		grown[round] = spool.file_bytes - before;
		bf_arena_free(a);
	}
	EXPECT(grown[1] < grown[0]);
}

/* A join that reads a partition in passes remembers its rows by their places in the batches. */
TEST(spill_partitions_give_the_same_batches_again)
{
	static const BfLaneKind kind = BF_LANE_BYTES;
	static const uint8_t letters[600000];
	static BfView texts[BF_BATCH_ROWS];
	const BfLane lane = {BF_LANE_BYTES, .data.views = texts};
	BfSpool spool = {.file = &file};
	const BfPartsShape shape = {&spool, &spilled, &kind, .n_lanes = 1, .n_parts = 1};
	BfArena *a = bf_arena_new(test_host(), "test", SIZE_MAX);
	uint64_t all[BF_VALIDITY_WORDS];
	int64_t batches[2] = {0};
	BfPartsReader *reader;
	BfParts *p;

	for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
		texts[i] = (BfView){letters, i < BF_BATCH_ROWS - 1 ? 200 : sizeof letters};
	bf_bits_first(all, BF_BATCH_ROWS, BF_VALIDITY_WORDS);
	REQUIRE_OK(bf_parts_new(a, &shape, &p, &test_err));
	REQUIRE_OK(bf_parts_write(p, &lane, all, BF_BATCH_ROWS, &test_err));
	REQUIRE_OK(bf_parts_flush(p, &test_err));
	REQUIRE_OK(bf_parts_reader_new(a, &shape, &reader, &test_err));
	for (int pass = 0; pass < 2; pass++)
	{
		const BfLane *l;
		int32_t n = 1;

		for (bf_parts_seek(reader, &p, 1, 0); n > 0; batches[pass]++)
			REQUIRE_OK(bf_parts_read(reader, &l, &n, &test_err));
	}
	EXPECT_EQ(batches[1], batches[0]);
	bf_arena_free(a);
}

TEST(spill_one_long_text_does_not_cut_its_chunk_into_single_rows)
{
	static const uint8_t letters[600000];
	static BfView texts[BF_BATCH_ROWS];
	static BfBlockEncoder cutter;
	BfLane lane = {BF_LANE_BYTES, .data.views = texts};
	BfArena *a = bf_arena_new(test_host(), "test", SIZE_MAX);
	int32_t blocks = 0;
	BfBuffer *block;
	BfChunk chunk;

	for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
		texts[i] = (BfView){letters, i == 3000 ? sizeof letters : 0};
	bf_chunk_set(&chunk, &lane, BF_BATCH_ROWS);
	REQUIRE_OK(bf_buffer_new(a, SIZE_MAX, &block, &test_err));
	for (bf_block_encoder_init(&cutter, &chunk, 1); cutter.next < cutter.n; blocks++)
		REQUIRE_OK(bf_block_encode(&cutter, BF_BATCH_ROWS, 1000, block, &(int32_t){0}, &test_err));
	EXPECT_EQ(blocks, 3);
	bf_arena_free(a);
}
