/*
 * Batches whose columns are encoded in lanes: the same rows come back, and the same bytes are
 * written whichever lane does the work.
 */
#include "unit/test_parquet_write.h"

#define N_BATCHES 6

static const int32_t sizes[N_BATCHES] = {1500, 1, 900, 1400, 700, 2000};

/* Two batches at a time. With `lanes` above 1, another lane takes each pair. */
static BfStatus
write_shared(BfArena *a, const BfSchema *s, BfBatch *const *batches, BfParquetWriteOptions o,
			 int32_t lanes, BfBuffer *out)
{
	BfParquetWritten file;
	BfParquetWriter *w;

	BF_TRY(bf_parquet_writer_new(a, bf_output_buffer(out), s, &o, &w, &test_err));
	for (int32_t i = 0; i < N_BATCHES; i += 2)
	{
		BF_TRY(
			bf_parquet_writer_share(w, (const BfBatch *const *) batches + i, 2, lanes, &test_err));
		for (int32_t lane = 0; lane < lanes; lane++)
			bf_parquet_writer_help(w, (i / 2 + lane) % lanes);
		BF_TRY(bf_parquet_writer_gather(w, &test_err));
	}
	return bf_parquet_writer_close(w, &file, &test_err);
}

/* A lone column is wide, so its pages are queued. Those of five rows overfill the queue. */
TEST(parquet_write_share_wide)
{
	BfArena *a = bf_arena_new(test_host(), "lanes", (size_t) 1 << 30);
	BfSchema s = {.n_fields = 1, .fields = &(BfField){.name = "s", .type = BF_TYPE(STRING)}};
	MadeRows made = {.nulls = MADE_SOME_NULLS, .bytes_max = 200, .random = from_test};
	BfBatch **batches = made_batches(a, &s, &made, sizes, N_BATCHES);

	for (int i = 0; i < 8; i++)
	{
		BfParquetWriteOptions o = small_pages();
		BfBuffer *one;
		BfBuffer *two;

		o.page_rows = i & 1 ? 5 : o.page_rows;
		o.page_version = i & 2 ? 2 : 1;
		o.codec = i & 4 ? BF_CODEC_NONE : o.codec;
		REQUIRE_OK(bf_buffer_new(a, (size_t) 1 << 28, &one, &test_err));
		REQUIRE_OK(bf_buffer_new(a, (size_t) 1 << 28, &two, &test_err));
		REQUIRE_OK(write_shared(a, &s, batches, o, 1, one));
		REQUIRE_OK(write_shared(a, &s, batches, o, 2, two));
		check_rows(a, &s, batches, N_BATCHES, two);
		EXPECT(one->len == two->len && memcmp(one->data, two->data, one->len) == 0);
	}
	bf_arena_free(a);
}

TEST(parquet_write_share)
{
	BfArena *a = bf_arena_new(test_host(), "lanes", (size_t) 1 << 30);
	BfSchema s = all_types(a, false);
	MadeRows made = {.nulls = MADE_SOME_NULLS, .bytes_max = 40, .random = from_test};
	BfBatch **batches = made_batches(a, &s, &made, sizes, N_BATCHES);
	uint64_t selected[BF_BATCH_ROWS / 64] = {0x5555555555555555, 0, 0xff};
	BfBuffer *one;
	BfBuffer *three;

	batches[2]->selected = selected;
	batches[2]->n_selected = 40;
	REQUIRE_OK(bf_buffer_new(a, (size_t) 1 << 28, &one, &test_err));
	REQUIRE_OK(bf_buffer_new(a, (size_t) 1 << 28, &three, &test_err));
	REQUIRE_OK(write_shared(a, &s, batches, small_pages(), 1, one));
	REQUIRE_OK(write_shared(a, &s, batches, small_pages(), 3, three));
	check_rows(a, &s, batches, N_BATCHES, three);
	EXPECT(one->len == three->len && memcmp(one->data, three->data, one->len) == 0);
	bf_arena_free(a);
}
