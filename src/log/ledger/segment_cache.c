/*
 * log/ledger/segment_cache.c: fills the segment cache of a ledger that is all tail; see live.h.
 *
 * The cache gets only committed entries, so nothing is ever cut off. Its files say where it ends.
 */
#include "log/ledger/live.h"

/* Batches are collected to so many bytes for one write. */
#define WRITE_BYTES ((size_t) 256 << 10)

static BfStatus
open_at_end(BfArena *a, const char *dir, BfLedgerWriter **out, BfError *err)
{
	BfLedgerEnd end = {0, 0, 0};
	BfLogDir *d;

	BF_TRY(bf_log_dir_open(a, dir, NULL, &d, err));
	if (bf_log_dir_n_segments(d) > 0)
	{
		const BfSegmentInfo *last = bf_log_dir_segment(d, bf_log_dir_n_segments(d) - 1);
		int64_t start;

		BF_TRY(bf_log_dir_bounds(d, &start, &end.entry, err));
		end.segment = last->base_offset;
		end.position = last->size;
	}
	return bf_ledger_writer_open(a, dir, end, NULL, out, err);
}

static BfStatus
copy_batches(BfArena *a, BfLedgerWriter *w, const BfLogTail *tail, int64_t end, BfError *err)
{
	BfLogTail rest = *tail;
	const BfLogTail *merged;
	BfBuffer *batches;
	int64_t next = bf_ledger_writer_end(w).entry;

	rest.first = next;
	rest.cache = NULL;
	BF_TRY(bf_tail_merged(a, &rest, end, BF_MERGE_FOR_SEARCH, &merged, err));
	BF_TRY(bf_buffer_new(a, INT32_MAX, &batches, err));
	for (size_t at = 0; next < end;)
	{
		BfBatchHeader h;

		BF_TRY(merged->read(merged->arg, next, end - 1, batches, err));
		for (; at < batches->len; at += (size_t) h.total_bytes)
		{
			BF_TRY(bf_batch_header(batches->data + at, batches->len - at, 0, &h, err));
			BF_NEVER(err, h.base_offset != next);
			next = h.last_offset + 1;
		}
		BF_NEVER(err, next == bf_ledger_writer_end(w).entry);
		if (batches->len < WRITE_BYTES && next < end)
			continue;
		BF_TRY(bf_ledger_append_batches(w, (BfView){batches->data, (uint32_t) batches->len}, err));
		at = batches->len = 0;
	}
	return bf_ledger_writer_sync(w, err);
}

BfStatus
bf_segment_cache_fill(BfArena *a, const char *dir, const BfLogTail *tail, int64_t end,
					  bool *is_damaged, BfError *err)
{
	BfLedgerWriter *w;
	const BfStatus status = open_at_end(a, dir, &w, err);

	BF_ASSERT(tail->first == 0);
	*is_damaged = status != BF_OK && status != BF_ERR_CANCEL;
	BF_TRY(status);
	return bf_ledger_writer_end(w).entry < end ? copy_batches(a, w, tail, end, err) : BF_OK;
}
