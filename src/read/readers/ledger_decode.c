/*
 * read/readers/ledger_decode.c: from log batches to column batches.
 *
 * Two things are kept apart: the current log batch, whose records are taken one by one, and the
 * batch that is being filled. The rules that keep text values in place while the latter is valid:
 *
 *   - a log batch of at most HOLD_BATCH_BYTES is copied to `hold` before its first record is taken;
 *     hold never grows beyond its first allocation, so its bytes don't move, and it is emptied only
 *     when a new batch begins and the current log batch is not in it;
 *   - rows of any other log batch pin the batch being filled: it ends where the log batch ends;
 *   - without text columns nothing needs to stay.
 *
 * `expected` is the next entry that must come. Smaller ones are dropped, a greater one is a hole.
 */
#include "read/readers/ledger_internal.h"

#include <stdio.h>

#include "base/minmax.h"

#define HOLD_BATCH_BYTES (BFI_LEDGER_HOLD_BYTES / 4)
/* Records are decoded while walking them has left them in the CPU's first cache. */
#define STEP_ROWS 128

void
bfi_ledger_advance(BfiLedgerReader *r, int64_t n)
{
	BfiWantedEntries *w = &r->want;

	BF_ASSERT(w->range < w->ranges->n && w->expected >= w->ranges->ranges[w->range].first);
	while (n > w->ranges->ranges[w->range].last - w->expected)
	{
		n -= w->ranges->ranges[w->range].last - w->expected + 1;
		if (++w->range == w->ranges->n)
		{
			w->expected = -1;
			return;
		}
		w->expected = w->ranges->ranges[w->range].first;
	}
	w->expected += n;
}

static BfStatus
hole(const BfiLedgerReader *r, BfError *err)
{
	return bf_error(err, BF_ERR_CORRUPT, "entry %lld of the ledger is missing",
					(long long) r->want.expected);
}

static BfStatus
begin_walk(BfiLedgerReader *r, BfError *err)
{
	BfRangeSet rest = {r->want.ranges->n - r->want.range, NULL};

	BF_TRY_PTR(r->walk_arena, rest.ranges,
			   bf_arena_memdup(r->walk_arena, r->want.ranges->ranges + r->want.range,
							   (size_t) rest.n * sizeof *rest.ranges),
			   err);
	rest.ranges[0].first = r->want.expected;
	if (r->place == BF_LEDGER_LIVE)
		return bf_live_walk_new(r->walk_arena, r->path, r->tail, &rest, r->counters, &r->log, err);
	return bf_offload_walk_new(r->walk_arena, r->file, &rest, &r->offload, err);
}

void
bfi_ledger_end_walk(BfiLedgerReader *r)
{
	r->log = NULL;
	r->offload = NULL;
	r->log_batch = (BfiLogBatch){0};
	bf_arena_reset(r->walk_arena);
}

/* The next log batch; *batch = NULL at the end. */
static BfStatus
walk(BfiLedgerReader *r, BfBatchHeader *h, const uint8_t **batch, BfError *err)
{
	if (r->log == NULL && r->offload == NULL)
		BF_TRY(begin_walk(r, err));
	if (r->place == BF_LEDGER_LIVE)
		return bf_live_walk_next(r->log, h, batch, &r->log_batch.position, &r->log_batch.file, err);
	return bf_offload_walk_next(r->offload, h, batch, &r->log_batch.position, &r->log_batch.file,
								err);
}

/* Counting: is the whole batch wanted, and does its header say that no entry is missing in it? */
static bool
count_by_header(BfiLedgerReader *r, const BfBatchHeader *h)
{
	int64_t n = h->last_offset - h->base_offset + 1;

	if (!r->rows.counting || h->base_offset != r->want.expected || h->n_records != n ||
		h->last_offset > r->want.ranges->ranges[r->want.range].last)
		return false;
	r->log_batch.counted_left = n;
	bfi_ledger_advance(r, n);
	BF_ASSERT(r->want.expected == -1 || r->want.expected > h->last_offset);
	return true;
}

/* Makes the next log batch current. There must be one: an entry is still expected. */
static BfStatus
load(BfiLedgerReader *r, BfError *err)
{
	BfBatchHeader h;
	const uint8_t *batch;

	BF_ASSERT(!r->log_batch.active && r->log_batch.counted_left == 0);
	BF_ASSERT(r->want.expected >= 0);
	BF_TRY(bf_check_cancel(r->host, err));
	BF_TRY(walk(r, &h, &batch, err));
	if (batch == NULL)
		return hole(r, err);
	BF_DATA(err, !h.control, r->log_batch.position, "a ledger has a control batch");
	r->log_batch.active = true;
	r->log_batch.placed = r->log_batch.in_hold = false;
	if (count_by_header(r, &h))
		return BF_OK;
	r->bytes.scratch->len = 0;
	return bf_records_begin(r->bytes.codec, &h, batch, r->log_batch.position, r->bytes.scratch,
							&r->log_batch.records, err);
}

/* Decides where the bytes of the current log batch stay. false = the batch being filled must end
 * first. */
static bool
place_bytes(BfiLedgerReader *r)
{
	size_t n = bf_cursor_left(&r->log_batch.records.cursor);
	uint8_t *copy;

	if (!r->rows.has_views || n > HOLD_BATCH_BYTES)
		r->log_batch.placed = true;
	if (r->log_batch.placed)
		return true;
	if (n > BFI_LEDGER_HOLD_BYTES - r->bytes.hold->len)
	{
		if (r->rows.decoded->n_rows > 0)
			return false;
		r->bytes.hold->len = 0;
	}
	BF_ASSERT(r->bytes.hold->cap >= BFI_LEDGER_HOLD_BYTES);
	BF_ASSERT(n <= BFI_LEDGER_HOLD_BYTES - r->bytes.hold->len);
	copy = r->bytes.hold->data + r->bytes.hold->len;
	memcpy(copy, r->log_batch.records.cursor.pos, n);
	r->bytes.hold->len += n;
	r->log_batch.records.cursor =
		bf_cursor(copy, n, bf_cursor_offset(&r->log_batch.records.cursor));
	r->log_batch.in_hold = r->log_batch.placed = true;
	return true;
}

/* Says which entry it was. */
static BfStatus
row_error(const BfiLedgerReader *r, int64_t entry, BfError *err)
{
	char text[BF_ERROR_TEXT_MAX];

	snprintf(text, sizeof text, "entry %lld, byte %lld of the row: %.400s", (long long) entry,
			 (long long) err->offset, err->text);
	memcpy(err->text, text, sizeof text);
	err->offset = r->log_batch.position;
	return err->code;
}

/* A run of plain records of the current range, as rows from `at` on; how many. */
static int32_t
take_plain(BfiLedgerReader *r, int32_t at, int32_t end)
{
	const int64_t first = r->want.expected;
	int64_t wanted;
	int32_t n;

	if (first < 0)
		return 0;
	wanted = r->want.ranges->ranges[r->want.range].last - first + 1;
	n = bf_records_plain(&r->log_batch.records, first,
						 wanted < end - at ? (int32_t) wanted : end - at, r->rows.values + at,
						 r->projection->want_entry ? r->rows.timestamps + at : NULL);
	BF_ASSERT(n <= wanted);
	for (int32_t i = 0; i < n; i++)
		r->rows.entries[at + i] = first + i;
	if (n > 0)
		bfi_ledger_advance(r, n);
	return n;
}

/* Takes a step's records of the current log batch, fewer if it ends or the batch being filled is
 * full. */
static BfStatus
take_rows(BfiLedgerReader *r, BfError *err)
{
	int32_t start = r->rows.decoded->n_rows;
	int32_t end = BF_MIN(start + STEP_ROWS, r->rows.n_max);
	int32_t n = start;

	BF_ASSERT(r->log_batch.placed && start >= 0 && start < BF_BATCH_ROWS);

	while (n < end && r->log_batch.active)
	{
		BfRecord record;

		n += take_plain(r, n, end);
		if (n == end)
			break;
		BF_TRY(bf_records_next(&r->log_batch.records, &record, &r->log_batch.active, err));
		if (!r->log_batch.active || r->want.expected < 0 || record.offset < r->want.expected)
			continue;
		if (record.offset > r->want.expected)
			return hole(r, err);
		BF_DATA(err, !record.value_null, r->log_batch.position,
				"entry %lld of the ledger has no row", (long long) record.offset);
		r->rows.values[n] = record.value;
		r->rows.entries[n] = record.offset;
		r->rows.timestamps[n] = record.timestamp;
		n++;
		bfi_ledger_advance(r, 1);
	}
	BF_ASSERT(n >= start && n <= BF_BATCH_ROWS);
	if (r->rows.counting)
		r->rows.decoded->n_rows = n;
	else if (bf_avro_decode_rows(r->rows.decoder, r->rows.values + start, n - start,
								 r->rows.decoded, err) != BF_OK)
		return row_error(r, r->rows.entries[r->rows.decoded->n_rows], err);
	if (n > start && r->rows.has_views && !r->log_batch.in_hold)
		r->bytes.pinned = true;
	return BF_OK;
}

static void
take_counted(BfiLedgerReader *r)
{
	int64_t room = r->rows.n_max - r->rows.decoded->n_rows;
	int64_t n = r->log_batch.counted_left < room ? r->log_batch.counted_left : room;

	BF_ASSERT(r->rows.counting && n > 0);

	r->rows.decoded->n_rows += (int32_t) n;
	r->log_batch.counted_left -= n;
	r->log_batch.active = r->log_batch.counted_left > 0;
}

static BfStatus
fill(BfiLedgerReader *r, BfError *err)
{
	while (r->rows.decoded->n_rows < r->rows.n_max)
	{
		if (!r->log_batch.active)
		{
			if (r->bytes.pinned || r->want.expected < 0)
				return BF_OK;
			BF_TRY(load(r, err));
		}
		if (r->log_batch.counted_left > 0)
			take_counted(r);
		else if (place_bytes(r))
			BF_TRY(take_rows(r, err));
		else
			return BF_OK;
	}
	return BF_OK;
}

BfStatus
bfi_ledger_decode_batch(BfiLedgerReader *r, BfError *err)
{
	const bool in_block = r->left_in_block > 0;

	if (!(r->log_batch.active && r->log_batch.in_hold))
		r->bytes.hold->len = 0;
	if (r->rows.has_views && r->bytes.hold->cap == 0)
		BF_TRY(bf_buffer_reserve(r->bytes.hold, BFI_LEDGER_HOLD_BYTES, err));
	r->bytes.pinned = false;
	r->rows.n_max = in_block ? (int32_t) BF_MIN(r->left_in_block, BF_BATCH_ROWS) : BF_BATCH_ROWS;
	BF_TRY(fill(r, err));
	if (!r->rows.counting)
		r->counters->entries_decoded += r->rows.decoded->n_rows;
	if (in_block)
		r->left_in_block -= r->rows.decoded->n_rows;
	return BF_OK;
}
