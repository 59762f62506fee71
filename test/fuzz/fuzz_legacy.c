/* Any bytes as old messages with right checksums: what is converted must be a sound batch. */
#include "fuzz/fuzz.h"

#include "log/kafka/legacy.h"

static void
check_records(BfCodecContext *ctx, const BfBatchHeader *h, BfBuffer *scratch)
{
	BfRecordIter it;
	BfRecord r;
	BfError err;
	bool more;

	FUZZ_CHECK(bf_records_begin(ctx, h, NULL, 0, scratch, &it, &err) == BF_OK);
	for (int32_t i = 0; i < h->n_records; i++)
	{
		FUZZ_CHECK(bf_records_next(&it, &r, &more, &err) == BF_OK && more);
		FUZZ_CHECK(r.timestamp <= h->max_timestamp);
		FUZZ_CHECK((r.offset == h->base_offset) == (i == 0));
		FUZZ_CHECK((r.offset == h->last_offset) == (i == h->n_records - 1));
	}
	FUZZ_CHECK(bf_records_next(&it, &r, &more, &err) == BF_OK && !more);
}

int
bf_fuzz_legacy(const uint8_t *data, size_t size)
{
	BfArena *a = fuzz_arena((size_t) 64 << 20);
	BfCodecContext *ctx;
	BfBuffer *scratch, *records;
	BfError err;

	FUZZ_CHECK(bf_codec_context_new(a, &ctx, &err) == BF_OK);
	FUZZ_CHECK(bf_buffer_new(a, 1 << 22, &scratch, &err) == BF_OK);
	FUZZ_CHECK(bf_buffer_new(a, 1 << 22, &records, &err) == BF_OK);
	for (size_t n; size >= BF_LEGACY_BYTES_MIN; data += n, size -= n)
	{
		BfBatchHeader h;
		uint8_t *p;

		n = (size_t) bf_load32be(data + 8) + 12;
		if (n < BF_LEGACY_BYTES_MIN || n > size)
			n = size;
		p = bf_arena_memdup(a, data, n);
		bf_store32be(p + 12, bf_crc32(p + 16, n - 16));
		if (bf_legacy_convert(ctx, p, n, 0, scratch, records, &h, &err) == BF_OK)
			check_records(ctx, &h, scratch);
	}
	bf_arena_free(a);
	return 0;
}
