/*
 * log/ledger/settle.c: the tail of a ledger becomes large batches, of its segments or of its
 * offload file; see live.h.
 */
#include "log/ledger/live.h"

/* As batches of large statements are. */
#define MERGED_ROWS 4096
#define MERGED_BYTES ((size_t) 1 << 20)

/* From here on a batch gains little from company. */
#define LARGE_BYTES (16 << 10)

/* Entries that will be one batch. */
typedef struct Merged
{
	BfLiveWalk *walk; /* where they come from */
	BfCodecContext *codec;
	BfBuffer *scratch;
	BfLedgerWriter *writer; /* where they go; NULL: to `out` */
	BfBuffer *out;
	bool for_search;
	BfBuffer *packed;
	int64_t first;
	BfBuffer *bytes; /* of their values, one after the other */
	size_t *ends;	 /* of each value in them */
	BfView *values;
	int64_t *timestamps;
	int32_t n;
} Merged;

static BfStatus
flush(Merged *m, BfError *err)
{
	size_t start = 0;

	if (m->n == 0)
		return BF_OK;
	for (int32_t i = 0; i < m->n; i++)
	{
		BF_ASSERT(start <= m->ends[i] && m->ends[i] <= m->bytes->len);
		m->values[i] = (BfView){m->bytes->data + start, (uint32_t) (m->ends[i] - start)};
		start = m->ends[i];
	}
	if (m->writer != NULL)
		BF_TRY(bf_ledger_append_timed(m->writer, m->values, m->timestamps, m->n, err));
	else
		BF_TRY(bf_batch_build_timed(m->codec, m->for_search ? BF_CODEC_NONE : BF_CODEC_ZSTD, 0,
									m->first, m->values, m->timestamps, m->n, m->packed, m->out,
									err));
	m->first += m->n;
	m->n = 0;
	m->bytes->len = 0;
	return BF_OK;
}

static BfStatus
add_record(Merged *m, const BfRecord *r, int64_t position, BfError *err)
{
	BF_DATA(err, !r->value_null && r->offset == m->first + m->n, position,
			"entry %lld is not the next one", (long long) r->offset);
	BF_TRY(bf_buffer_reserve(m->bytes, (size_t) r->value.len + 1, err));
	BF_TRY(bf_buffer_append(m->bytes, r->value.ptr, r->value.len, err));
	m->ends[m->n] = m->bytes->len;
	m->timestamps[m->n++] = r->timestamp;
	BF_ASSERT(m->n <= MERGED_ROWS);
	return m->n == MERGED_ROWS || m->bytes->len >= MERGED_BYTES ? flush(m, err) : BF_OK;
}

static BfStatus
add_batch(Merged *m, const BfBatchHeader *h, const uint8_t *batch, int64_t position, BfError *err)
{
	BfRecordIter it;
	BfRecord r;
	bool more;

	BF_DATA(err, !h->control, position, "a ledger has a control batch");
	BF_TRY(bf_records_begin(m->codec, h, batch, position, m->scratch, &it, err));
	for (;;)
	{
		BF_TRY(bf_records_next(&it, &r, &more, err));
		if (!more)
			return BF_OK;
		BF_TRY(add_record(m, &r, position, err));
	}
}

static BfStatus
begin(BfArena *a, const BfLogTail *tail, int64_t end, Merged *m, BfError *err)
{
	BfRange range = {tail->first, end - 1};
	const BfRangeSet all = {end > tail->first, &range};

	m->first = tail->first;
	BF_NEW_RAW(a, m->ends, MERGED_ROWS, err);
	BF_NEW_RAW(a, m->values, MERGED_ROWS, err);
	BF_NEW_RAW(a, m->timestamps, MERGED_ROWS, err);
	BF_TRY(bf_buffer_new(a, BF_BATCH_BYTES_MAX * (size_t) 2, &m->bytes, err));
	BF_TRY(bf_codec_context_new(a, &m->codec, err));
	BF_TRY(bf_buffer_new(a, BF_BATCH_BYTES_MAX, &m->scratch, err));
	BF_TRY(bf_buffer_new(a, BF_BATCH_BUILD_BYTES_MAX, &m->packed, err));
	return bf_live_walk_new(a, NULL, tail, &all, NULL, &m->walk, err);
}

/* Takes the tail's next batch. */
static BfStatus
step(Merged *m, bool *more, BfError *err)
{
	BfBatchHeader h;
	const uint8_t *batch;
	const char *path;
	int64_t position;

	BF_TRY(bf_live_walk_next(m->walk, &h, &batch, &position, &path, err));
	*more = batch != NULL;
	if (batch == NULL)
		return flush(m, err);
	if (m->writer == NULL &&
		(h.total_bytes >= (m->for_search ? BF_INDEX_INTERVAL_BYTES : LARGE_BYTES) ||
		 h.n_records >= MERGED_ROWS / 4))
	{
		BF_TRY(flush(m, err));
		m->first = h.last_offset + 1;
		return bf_buffer_append(m->out, batch, (size_t) h.total_bytes, err);
	}
	if (m->for_search &&
		(m->bytes->len > BF_INDEX_INTERVAL_BYTES || m->n + h.n_records >= MERGED_ROWS))
		BF_TRY(flush(m, err));
	return add_batch(m, &h, batch, position, err) == BF_OK ? BF_OK : bf_error_object(err, path);
}

BfStatus
bf_ledger_settle(BfArena *a, BfLedgerWriter *w, const BfLogTail *tail, int64_t end, bool merge,
				 BfError *err)
{
	Merged m = {.writer = w};

	BF_ASSERT(tail->first == bf_ledger_writer_end(w).entry && end >= tail->first);
	BF_TRY(begin(a, tail, end, &m, err));
	for (bool more = true; more;)
	{
		BF_TRY(step(&m, &more, err));
		if (!merge)
			BF_TRY(flush(&m, err));
	}
	BF_ASSERT(bf_ledger_writer_end(w).entry == end);
	return BF_OK;
}

static BfStatus
read_merged(void *arg, int64_t first, int64_t last, BfBuffer *out, BfError *err)
{
	Merged *m = arg;

	BF_NEVER(err, first != m->first || last < first);
	m->out = out;
	for (bool more = true; more && m->first == first;)
		BF_TRY(step(m, &more, err));
	return BF_OK;
}

BfStatus
bf_tail_merged(BfArena *a, const BfLogTail *tail, int64_t end, BfTailMerge merging,
			   const BfLogTail **out, BfError *err)
{
	BfLogTail *merged;
	Merged *m;

	BF_NEW(a, m, 1, err);
	BF_NEW(a, merged, 1, err);
	m->for_search = merging == BF_MERGE_FOR_SEARCH;
	*merged = (BfLogTail){.first = tail->first,
						  .name = tail->name,
						  .read = read_merged,
						  .arg = m,
						  .schema_json = tail->schema_json};
	BF_TRY(begin(a, tail, end, m, err));
	*out = merged;
	return BF_OK;
}
