/*
 * Finding members in a file's directory; directory.h has the layout.
 *
 * Opening a file looks only at the trailer. A directory that came with the footer's read is kept
 * with the footer. Of a larger one, a reader reads the table and the blocks of its row groups.
 */
#include "base/sort.h"
#include "parquet/internal.h"

/* A remote directory of up to this size is read at once, to save round trips. */
#define FETCHED_BYTES_MAX ((size_t) 4 << 20)

static size_t
table_bytes(const BfiDirectory *d)
{
	return (size_t) d->trailer.n_entries * sizeof(BfiDirectoryEntry);
}

static size_t
all_bytes(const BfiDirectory *d)
{
	return d->trailer.block_bytes + table_bytes(d);
}

BfStatus
bfi_directory_open(BfParquetFile *f, const uint8_t *before, size_t n, BfError *err)
{
	BfiDirectory d = {0};

	if (n < sizeof d.trailer)
		return BF_OK;
	n -= sizeof d.trailer;
	memcpy(&d.trailer, before + n, sizeof d.trailer);
	d.pos = f->footer.pos - (int64_t) (sizeof d.trailer + all_bytes(&d));
	if (memcmp(d.trailer.magic, BFI_DIRECTORY_MAGIC, sizeof d.trailer.magic) != 0 ||
		d.trailer.version != BFI_DIRECTORY_VERSION || d.pos < 4 ||
		all_bytes(&d) > f->limits.footer_bytes_max ||
		d.trailer.footer_crc != bf_crc32c(f->footer.bytes.ptr, f->footer.bytes.len))
		return BF_OK;
	if (all_bytes(&d) <= n)
		BF_TRY_PTR(f->arena, d.bytes,
				   bf_arena_memdup(f->arena, before + n - all_bytes(&d), all_bytes(&d)), err);
	f->directory = d;
	return bfi_directory_reopen(f, err);
}

BfStatus
bfi_directory_reopen(BfParquetFile *f, BfError *err)
{
	BfiDirectory *d = &f->directory;

	d->fetched = NULL;
	if (d->trailer.n_entries == 0 || d->bytes != NULL || all_bytes(d) > FETCHED_BYTES_MAX ||
		!bf_source_is_remote(f->source))
		return BF_OK;
	return bf_buffer_new(f->arena, FETCHED_BYTES_MAX, &d->fetched, err);
}

bool
bf_parquet_has_members(const BfParquetFile *f)
{
	for (int32_t i = 0; i < f->tree.schema.n_fields; i++)
		if (f->tree.shapes[i].leaf < 0 && bf_field_holds_variant(&f->tree.schema.fields[i]))
			return true;
	return f->directory.trailer.n_entries > 0;
}

static BfStatus
read_into(const BfParquetFile *f, size_t at, size_t n, BfBuffer *to, BfError *err)
{
	to->len = 0;
	BF_TRY(bf_buffer_reserve(to, n, err));
	BF_TRY(bf_source_read(f->source, f->directory.pos + (int64_t) at, to->data, n, err));
	to->len = n;
	return BF_OK;
}

/* Sets *out to n > 0 bytes of the directory, or to none if their checksum is wrong. */
static BfStatus
checked_bytes(const BfParquetFile *f, size_t at, size_t n, uint32_t crc, BfBuffer *room,
			  BfView *out, BfError *err)
{
	const BfiDirectory *d = &f->directory;
	const uint8_t *all = d->bytes;

	BF_ASSERT(n > 0 && at + n <= all_bytes(d));
	if (d->fetched != NULL && d->fetched->len == 0)
		BF_TRY(read_into(f, 0, all_bytes(d), d->fetched, err));
	if (d->fetched != NULL)
		all = d->fetched->data;
	if (all == NULL)
		BF_TRY(read_into(f, at, n, room, err));
	*out = (BfView){all != NULL ? all + at : room->data, (uint32_t) n};
	if (f->limits.verify_crc && bf_crc32c(out->ptr, n) != crc)
		out->len = 0;
	return BF_OK;
}

static BfiDirectoryEntry
entry_at(BfView table, uint32_t i)
{
	BfiDirectoryEntry e;

	memcpy(&e, table.ptr + (size_t) i * sizeof e, sizeof e);
	return e;
}

static uint64_t
key_of(BfiDirectoryEntry e)
{
	return (uint64_t) e.row_group << 32 | e.column;
}

BfStatus
bfi_directory_block(const BfParquetFile *f, int32_t rg, int32_t field, BfBuffer *room,
					BfCursor *out, BfError *err)
{
	const BfiDirectory *d = &f->directory;
	BfiDirectoryEntry e = {.row_group = (uint32_t) rg, .column = (uint32_t) field};
	const uint64_t key = key_of(e);
	BfView bytes;
	uint32_t at;

	*out = bf_cursor(NULL, 0, d->pos);
	if (d->trailer.n_entries == 0)
		return BF_OK;
	BF_TRY(checked_bytes(f, d->trailer.block_bytes, table_bytes(d), d->trailer.table_crc, room,
						 &bytes, err));
	if (bytes.len == 0)
		return BF_OK;
	BF_SEARCH(uint32_t, at, d->trailer.n_entries, i, key_of(entry_at(bytes, i)) < key);
	if (at == d->trailer.n_entries || key_of(e = entry_at(bytes, at)) != key)
		return BF_OK;
	BF_DATA(err, e.bytes > 0 && (uint64_t) e.at + e.bytes <= d->trailer.block_bytes, d->pos,
			"the members of row group %d lie outside of their directory", rg);
	BF_TRY(checked_bytes(f, e.at, e.bytes, e.crc, room, &bytes, err));
	*out = bf_cursor(bytes.ptr, bytes.len, d->pos + e.at);
	return BF_OK;
}

/* ---- nodes and parts ---- */

static BfStatus
take_cursor(BfCursor *c, size_t n, BfCursor *out, BfError *err)
{
	*out = *c;
	BF_TRY(bf_cursor_skip(c, n, err));
	out->end = c->pos;
	return BF_OK;
}

BfStatus
bfi_directory_node(BfCursor *c, BfiMemberNode *out, BfError *err)
{
	const uint8_t *bytes;
	BfiNodeHeader h;

	BF_TRY(bf_cursor_take(c, sizeof h, &bytes, err));
	memcpy(&h, bytes, sizeof h);
	BF_DATA(err, h.bytes >= sizeof h, bf_cursor_offset(c), "a member of %u bytes", h.bytes);
	BF_TRY(take_cursor(c, h.bytes - sizeof h, &out->inside, err));
	out->flags = h.flags;
	out->name.len = h.name_bytes;
	BF_TRY(bf_cursor_take(&out->inside, h.name_bytes, &out->name.ptr, err));
	return take_cursor(&out->inside, h.part_bytes, &out->parts, err);
}

static BfStatus
decode_presence(const BfParquetFile *f, BfCursor *c, int64_t n_rows, BfiPresence *p, BfError *err)
{
	const uint64_t end = (uint64_t) f->directory.pos;

	BF_TRY(bf_cursor_u8(c, &p->form, err));
	BF_TRY(bf_cursor_u8(c, &p->codec, err));
	BF_TRY(bf_cursor_uvarint(c, &p->at, err));
	BF_TRY(bf_cursor_uvarint(c, &p->stored_bytes, err));
	BF_TRY(bf_cursor_uvarint(c, &p->bytes, err));
	BF_TRY(bf_cursor_u32le(c, &p->crc, err));
	BF_DATA(err,
			p->at <= end && p->stored_bytes > 0 && p->stored_bytes <= end - p->at &&
				p->stored_bytes <= p->bytes &&
				(p->form == BFI_PRESENCE_BITS
					 ? p->bytes == ((uint64_t) n_rows + 7) / 8
					 : p->form == BFI_PRESENCE_GAPS && p->bytes <= (uint64_t) n_rows),
			bf_cursor_offset(c), "the rows that have a member are described wrongly");
	return BF_OK;
}

BfStatus
bfi_directory_part(const BfParquetFile *f, BfCursor *c, int64_t n_rows, int part,
				   BfiMemberPart *out, BfError *err)
{
	uint64_t n;
	uint8_t form;

	*out = (BfiMemberPart){0};
	BF_TRY(bf_cursor_uvarint(c, &n, err));
	BF_DATA(err, n > 0 && n <= (uint64_t) n_rows, bf_cursor_offset(c),
			"a member has %llu values in %lld rows", (unsigned long long) n, (long long) n_rows);
	out->n_values = (int64_t) n;
	if (out->n_values < n_rows)
		BF_TRY(decode_presence(f, c, n_rows, &out->presence, err));
	BF_TRY(bf_cursor_u8(c, &form, err));
	BF_TRY(bf_cursor_uvarint(c, &n, err));
	out->is_constant = form == BFI_PART_CONSTANT;
	BF_DATA(err,
			n > 0 && form == BFI_PART_CHUNK
				? part != BFI_PART_DOCUMENTS
				: out->is_constant && (part >= BF_MEMBER_STRING || n == sizeof(int64_t)),
			bf_cursor_offset(c), "the values of a member have form %d and %llu bytes", form,
			(unsigned long long) n);
	BF_TRY(bf_cursor_take(c, n, &out->bytes.ptr, err));
	out->bytes.len = (uint32_t) n;
	return BF_OK;
}

/* ---- presence ---- */

static BfStatus
gaps_to_bits(BfCursor gaps, int64_t n_rows, uint8_t *bits, BfError *err)
{
	for (uint64_t row = 0, gap; bf_cursor_left(&gaps) > 0; row++)
	{
		if (BF_LIKELY(*gaps.pos < 0x80))
			gap = *gaps.pos++;
		else
			BF_TRY(bf_cursor_uvarint(&gaps, &gap, err));
		BF_DATA(err, gap < (uint64_t) n_rows - row, gaps.base_offset,
				"a member has a value behind its row group's %lld rows", (long long) n_rows);
		row += gap;
		bits[row / 8] |= (uint8_t) (1 << row % 8);
	}
	return BF_OK;
}

BfStatus
bfi_presence_read(const BfiShared *shared, const BfiMemberPart *part, int64_t n_rows,
				  BfBuffer *room, BfBuffer *bits, BfError *err)
{
	const BfParquetFile *f = shared->file;
	const BfiPresence *p = &part->presence;
	const int64_t at = (int64_t) p->at;
	uint8_t *bytes;
	BfCodec codec;
	uint32_t ratio;

	BF_DATA(err, n_rows <= INT32_MAX && bfi_codec_find(p->codec, &codec, &ratio), at,
			"a member has codec %d in a row group of %lld rows", p->codec, (long long) n_rows);
	room->len = bits->len = 0;
	BF_TRY(bf_buffer_reserve(room, p->stored_bytes + p->bytes, err));
	BF_TRY(bf_buffer_grow(bits, (size_t) n_rows / 8 + BFI_SLACK, err));
	BF_TRY(bf_source_read(f->source, at, room->data, p->stored_bytes, err));
	if (f->limits.verify_crc && bf_crc32c(room->data, p->stored_bytes) != p->crc)
	{
		bf_error_at(err, BF_ERR_CORRUPT, at, "the rows that have a member have a wrong checksum");
		err->unverified = "page";
		return err->code;
	}
	bytes = p->form == BFI_PRESENCE_BITS ? bits->data : room->data + p->stored_bytes;
	BF_TRY(bf_decompress_exact(shared->codecs, codec, room->data, p->stored_bytes, bytes, p->bytes,
							   err));
	if (p->form == BFI_PRESENCE_GAPS)
		BF_TRY(gaps_to_bits(bf_cursor(bytes, p->bytes, at), n_rows, bits->data, err));
	BF_DATA(err, bf_validity_count((const void *) bits->data, (int32_t) n_rows) == part->n_values,
			at, "a member has %lld values, but another number of rows", (long long) part->n_values);
	return BF_OK;
}

/* ---- chunks ---- */

#define LEAF(kind, physical_, width_, storage_)                                   \
	{                                                                             \
		.physical = BFI_##physical_, .width = (width_), .type = {BF_KIND_##kind}, \
		.storage = BF_STORE_##storage_                                            \
	}

BfStatus
bfi_member_chunks_new(BfArena *a, const BfParquetFile *f, int32_t n, BfParquetFile *out,
					  BfError *err)
{
	static const BfiLeaf leaves[BF_MEMBER_PARTS] = {
		LEAF(INT64, INT64, 8, I64), LEAF(INT64, INT64, 8, I64), LEAF(STRING, BYTE_ARRAY, 0, VIEW),
		LEAF(JSON, BYTE_ARRAY, 0, VIEW)};
	const size_t n_chunks = (size_t) n * BF_MEMBER_PARTS;

	*out =
		(BfParquetFile){.arena = a,
						.source = f->source,
						.limits = f->limits,
						.pages = f->pages,
						.is_of_members = true,
						.footer.pos = f->directory.pos,
						.n_row_groups = n,
						.tree = {.n_leaves = BF_MEMBER_PARTS, .schema.n_fields = BF_MEMBER_PARTS},
						.created_by = f->created_by,
						.writer = f->writer};
	BF_TRY_PTR(a, out->tree.leaves, bf_arena_memdup(a, leaves, sizeof leaves), err);
	BF_NEW(a, out->tree.shapes, BF_MEMBER_PARTS, err);
	BF_NEW(a, out->orders, BF_MEMBER_PARTS, err);
	for (int32_t i = 0; i < BF_MEMBER_PARTS; i++)
	{
		out->tree.shapes[i].leaf = i;
		out->orders[i] = BFI_ORDER_TYPE;
	}
	BF_NEW(a, out->row_groups, n, err);
	BF_NEW(a, out->chunk_at, n_chunks, err);
	BF_NEW(a, out->dictionary_sizes, n_chunks, err);
	BF_NEW(a, out->n_dictionary_sizes, 1, err);
	BF_NEW(a, out->stats, n_chunks, err);
	return BF_OK;
}

void
bfi_member_chunks_set(BfParquetFile *chunks, const BfCursor *block, int32_t i, int part,
					  const BfiMemberPart *is)
{
	const size_t chunk = (size_t) i * BF_MEMBER_PARTS + (size_t) part;

	BF_ASSERT(!is->is_constant && part < BF_MEMBER_PARTS);
	chunks->footer.bytes = (BfView){block->start, (uint32_t) (block->end - block->start)};
	chunks->row_groups[i].n_rows = is->n_values;
	chunks->chunk_at[chunk] = (uint32_t) (is->bytes.ptr - block->start);
	chunks->stats[chunk].written = false;
	chunks->stats[chunk].writers = 0;
}
