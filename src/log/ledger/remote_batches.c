/*
 * log/ledger/remote_batches.c: see remote_batches.h.
 */
#include "log/ledger/remote_batches.h"

#include "base/minmax.h"
#include "log/kafka/batch.h"

/* So many ranges are more than an answer has room for, most of the time. */
#define RANGES_ASKED_MAX 10000

BfStatus
bf_remote_batches_request(const BfRangeSet *all, int64_t first, BfBuffer *out, BfError *err)
{
	int32_t at = bf_rangeset_seek(all, first);
	BfRange begun = {first, all->ranges[at].last};
	BfRangeSet rest = {BF_MIN(all->n - at - 1, RANGES_ASKED_MAX), all->ranges + at + 1};

	BF_ASSERT(first >= all->ranges[at].first);
	BF_TRY(bf_rangeset_format(&(BfRangeSet){1, &begun}, out, err));
	if (rest.n > 0)
		BF_TRY(bf_buffer_u8(out, '_', err));
	BF_TRY(bf_rangeset_format(&rest, out, err));
	return bf_buffer_u8(out, 0, err);
}

BfStatus
bf_remote_batches_take(const BfBuffer *answer, size_t *at, int64_t last, BfBuffer *out,
					   BfError *err)
{
	size_t begin = *at;

	while (*at < answer->len)
	{
		size_t left = answer->len - *at;
		BfBatchHeader h;

		BF_TRY(bf_batch_header(answer->data + *at, left, (int64_t) *at, &h, err));
		if (h.base_offset > last)
			break;
		*at += BF_MIN((size_t) h.total_bytes, left);
	}
	return bf_buffer_append(out, answer->data + begin, *at - begin, err);
}

BfStatus
bf_remote_batches_answer(BfLiveWalk *walk, size_t enough, BfBuffer *out, BfError *err)
{
	do
	{
		BfBatchHeader h;
		const uint8_t *batch;
		int64_t position;
		const char *path;

		BF_TRY(bf_live_walk_next(walk, &h, &batch, &position, &path, err));
		if (batch == NULL)
			break;
		BF_TRY(bf_buffer_append(out, batch, (size_t) h.total_bytes, err));
	} while (out->len < enough);
	return BF_OK;
}
