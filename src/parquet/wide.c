/*
 * Batches of wide rows: how many rows fit into a bounded number of bytes.
 *
 * A batch copies the text of every page that it leaves behind, so its memory is the sum of the
 * pages that it spans. Averages do not bound that sum, because a few rows of a chunk may hold all
 * of its bytes. In a row group with much text, each flat text column therefore reads the headers of
 * its pages ahead of the scan and ends the batch where they exceed the column's share. No page is
 * decompressed for that, so pages without wanted rows are still skipped.
 *
 * No page tells the size of a variant's text, because names and equal values are stored once. So
 * the batches of variants begin small, and each has as many rows as the text of the previous one
 * suggests. While a filter leaves them unread, the last measure holds. Our writer also bounds the
 * text of a row group, in case the sizes jump.
 */
#include "base/minmax.h"
#include "parquet/internal.h"

/* Most headers fit. Old writers put whole values into them, as statistics. */
#define HEADER_BYTES 256
#define HEADER_BYTES_MAX ((size_t) 16 << 20)

/* DELTA_BYTE_ARRAY stores only what a value does not share with the previous one. Writers end a
 * page at about this many bytes of values. */
#define PREFIXED_PAGE_BYTES ((int64_t) 1 << 20)
/* With fewer stored bytes for each value, a full batch of such pages has at most 64 MiB. */
#define PREFIXED_VALUE_BYTES 256
/* A batch of variants has at most this many times the room of the previous one. */
#define VARIANT_GROWTH 8

static bool
has_prefixes(const BfiColumnMetaData *m)
{
	BfiThriftList list = m->encoding_stats;
	BfError ignored = {0};
	BfiEncodingStats s;

	if ((m->seen & BFI_CM_ENCODING_STATS) == 0 || list.type != BFI_T_STRUCT)
		return false;
	for (uint32_t i = 0; i < list.n; i++)
	{
		if (bfi_thrift_struct(&list.c, &bfi_encoding_stats_table, &s, sizeof s, &ignored) != BF_OK)
			return false;
		if (s.encoding == BFI_DELTA_BYTE_ARRAY)
			return true;
	}
	return false;
}

int64_t
bfi_wide_chunk_bytes(const BfiLeaf *leaf, const BfiColumnMetaData *m)
{
	if (leaf->storage != BF_STORE_VIEW || m->n_values <= 0 || m->uncompressed_bytes <= 0 ||
		bfi_chunk_is_dictionary(m))
		return 0;
	if (m->uncompressed_bytes > BFI_WIDE_BYTES ||
		(m->uncompressed_bytes / m->n_values > PREFIXED_VALUE_BYTES && has_prefixes(m)))
		return BFI_WIDE_BYTES + 1;
	return m->uncompressed_bytes;
}

/* The scan's window holds the current page, so headers are read into a buffer of their own. */
static BfStatus
read_header_at(BfiColumn *c, int64_t at, BfiPageHeader *h, int64_t *next, BfError *err)
{
	BfBuffer *buffer = c->shared->header;
	int64_t left = c->chunk.window.end_max - at;
	BfStatus status = BF_ERR_CORRUPT;

	for (size_t want = HEADER_BYTES; left > 0 && want <= HEADER_BYTES_MAX; want *= 16)
	{
		size_t n = (int64_t) want < left ? want : (size_t) left;
		BfError ignored = {0};
		BfCursor cur;

		BF_TRY(bf_buffer_reserve(buffer, n + BFI_SLACK, err));
		BF_TRY(bf_source_read(c->file->source, at, buffer->data, n, err));
		cur = bf_cursor(buffer->data, n, at);
		status = bfi_thrift_struct(&cur, &bfi_page_header_table, h, sizeof *h, &ignored);
		*next = at + (cur.pos - cur.start) + h->compressed_bytes;
		if (status == BF_OK || n < want)
			break;
	}
	/* Damage is reported when the scan comes to the page. */
	if (status != BF_OK || h->compressed_bytes < 0)
		*next = -1;
	return BF_OK;
}

/* Makes the page behind the last one that was looked at the last one. */
static BfStatus
look_at_next_page(BfiColumn *c, BfError *err)
{
	BfiPagesAhead *ahead = &c->chunk.ahead;
	BfiPageHeader h;
	int64_t n;

	BF_TRY(bf_check_cancel(bf_arena_host(c->batch.arena), err));
	BF_TRY(read_header_at(c, ahead->next_at, &h, &ahead->next_at, err));
	ahead->first_row = ahead->end_row;
	ahead->bytes = 0;
	if (ahead->next_at < 0)
		ahead->end_row = INT64_MAX;
	if (ahead->next_at < 0 || (h.type != BFI_PAGE_DATA && h.type != BFI_PAGE_DATA_V2))
		return BF_OK;
	n = h.type == BFI_PAGE_DATA ? h.data.n_values : h.v2.n_values;
	if (n <= 0 || h.uncompressed_bytes < 0)
		return BF_OK;
	ahead->end_row += n;
	ahead->bytes = h.uncompressed_bytes;
	if ((h.type == BFI_PAGE_DATA ? h.data.encoding : h.v2.encoding) == BFI_DELTA_BYTE_ARRAY &&
		ahead->bytes < PREFIXED_PAGE_BYTES)
		ahead->bytes =
			n * ahead->bytes < PREFIXED_PAGE_BYTES ? n * ahead->bytes : PREFIXED_PAGE_BYTES;
	return BF_OK;
}

/* Pages before the last one that was looked at have been found to fit into a batch that began at
 * an earlier row. A batch that begins among them ends where they end. */
BfStatus
bfi_wide_room(BfiColumn *c, int64_t row, int64_t bytes_max, int32_t *n, BfError *err)
{
	BfiPagesAhead *ahead = &c->chunk.ahead;
	int64_t end;
	int64_t bytes;

	/* The column itself may be further on, by the offset index. */
	if (c->page_left == 0 && c->chunk.row > ahead->end_row && c->chunk.row <= row)
		*ahead = (BfiPagesAhead){c->chunk.next_page, c->chunk.row, c->chunk.row, 0};
	while (ahead->end_row <= row)
		BF_TRY(look_at_next_page(c, err));
	end = row < ahead->first_row ? ahead->first_row : ahead->end_row;
	bytes = ahead->bytes;
	while (end == ahead->end_row && end - row < *n)
	{
		BF_TRY(look_at_next_page(c, err));
		bytes += ahead->bytes;
		if (bytes > bytes_max && ahead->bytes > 0)
			break;
		end = ahead->end_row;
	}
	if (end - row < *n)
		*n = (int32_t) (end - row);
	return BF_OK;
}

int32_t
bfi_wide_take_room(BfiVariantRoom *room)
{
	const int32_t n = room->next;

	/* One large document must not leave a filter with batches of one row. */
	room->next = BF_MIN(BF_MAX(room->fit, BFI_VARIANT_FIRST_ROWS), VARIANT_GROWTH * n);
	return n;
}

void
bfi_wide_measure_room(BfiVariantRoom *room, int32_t n, size_t bytes)
{
	const int64_t fit = BFI_BATCH_TEXT_BYTES * n / ((int64_t) bytes + 1);

	room->fit = fit < BF_BATCH_ROWS ? BF_MAX(1, (int32_t) fit) : BF_BATCH_ROWS;
	room->next = BF_MIN(room->next, room->fit);
}
