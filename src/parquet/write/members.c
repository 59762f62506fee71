/*
 * Member columns as they go out, and their directory (../directory.h).
 *
 * The parts of a row group are encoded one after the other, by a copy of the writer that has
 * options of its own. So a thousand members need only two columns, one for numbers and one for
 * texts.
 */
#include "base/map.h"
#include "parquet/write/internal.h"

#define GROUP_BYTES_MAX ((size_t) 1 << 36)
#define CONSTANT_BYTES_MAX 256
/* With fewer values than one in so many rows, gaps are shorter than bits. */
#define GAP_ROWS_MIN 8

struct BfiDirectoryOut
{
	BfArena *arena; /* owned; of one column of documents in one row group */
	BfBuffer *blocks;
	BfBuffer *table;
	BfBuffer *chunk;	  /* the ColumnChunk of the last part */
	BfiFooterOut *footer; /* for that */
	BfiColumnOut numbers;
	BfiColumnOut texts;
};

/* A block that is being written. */
typedef struct Block
{
	BfiDirectoryOut *directory;
	BfParquetWriter writer;
	BfiMembersOut *members;
	BfMap written; /* from gaps to their index in `presences` */
	BfiPresence *presences;
} Block;

BfStatus
bfi_directory_new(BfParquetWriter *w, BfiDirectoryOut **out, BfError *err)
{
	static const BfField field = {.name = "member", .required = true};
	static const BfiLeafOut numbers = {.field = &field,
									   .storage = BF_STORE_I64,
									   .physical = BFI_INT64,
									   .width = sizeof(int64_t),
									   .order = BFI_BOUNDS_SIGNED,
									   .top = -1};
	static const BfiLeafOut texts = {.field = &field,
									 .storage = BF_STORE_VIEW,
									 .physical = BFI_BYTE_ARRAY,
									 .order = BFI_BOUNDS_BYTES,
									 .top = -1};
	BfiDirectoryOut *d;

	BF_NEW(w->arena, d, 1, err);
	BF_TRY(bf_arena_child(w->arena, "members", GROUP_BYTES_MAX, &d->arena, err));
	BF_TRY(bf_buffer_new(w->arena, BFI_DIRECTORY_BYTES_MAX, &d->blocks, err));
	BF_TRY(bf_buffer_new(w->arena, BFI_DIRECTORY_BYTES_MAX, &d->table, err));
	BF_TRY(bf_buffer_new(w->arena, UINT16_MAX, &d->chunk, err));
	BF_TRY(bfi_footer_new(w->arena, &d->footer, err));
	BF_TRY(bfi_column_new(w, &d->numbers, &numbers, err));
	BF_TRY(bfi_column_new(w, &d->texts, &texts, err));
	*out = d;
	return BF_OK;
}

/* Reads a varint that documents.c has written. */
static inline uint64_t
next_varint(const uint8_t **at)
{
	uint64_t v = 0;

	for (int shift = 0;; shift += 7)
	{
		const uint8_t byte = *(*at)++;

		v |= (uint64_t) (byte & 0x7f) << shift;
		if (byte < 0x80)
			return v;
	}
}

/* ---- presence ---- */

static BfStatus
gaps_to_bits(const BfiPartOut *p, int32_t n_rows, BfBuffer *out, BfError *err)
{
	const uint8_t *at = p->gaps.data;
	uint64_t row = 0;

	out->len = 0;
	BF_TRY(bf_buffer_grow(out, ((size_t) n_rows + 7) / 8, err));
	for (int32_t i = 0; i < p->n; i++, row++)
	{
		row += next_varint(&at);
		out->data[row / 8] |= (uint8_t) (1 << row % 8);
	}
	return BF_OK;
}

static BfStatus
write_presence(Block *b, const BfiPartOut *p, BfiPresence *out, BfError *err)
{
	BfParquetWriter *w = &b->writer;
	const bool by_gaps = p->n < b->members->n_rows / GAP_ROWS_MIN;
	const BfBuffer *from = by_gaps ? &p->gaps : w->scratch.encoded;
	BfView bytes;
	BfView stored;

	if (!by_gaps)
		BF_TRY(gaps_to_bits(p, b->members->n_rows, w->scratch.encoded, err));
	bytes = (BfView){from->data, (uint32_t) from->len};
	w->scratch.seams.n = 0;
	BF_TRY(bfi_page_compress(w, w->options.codec, 1, bytes, 0, &stored, err));
	stored = stored.len < bytes.len ? stored : bytes;
	*out = (BfiPresence){.form = by_gaps ? BFI_PRESENCE_GAPS : BFI_PRESENCE_BITS,
						 .codec = (uint8_t) bfi_page_codec_number(
							 stored.len < bytes.len ? w->options.codec : BF_CODEC_NONE),
						 .at = (uint64_t) w->at,
						 .stored_bytes = stored.len,
						 .bytes = bytes.len,
						 .crc = bf_crc32c(stored.ptr, stored.len)};
	return bfi_output_put(w, stored.ptr, stored.len, err);
}

static BfStatus
put_presence(Block *b, const BfiPartOut *p, BfError *err)
{
	BfBuffer *out = b->directory->blocks;
	const int64_t fresh = b->written.n;
	BfiPresence *presence;
	int64_t *index;

	BF_TRY(bf_map_put_borrowed(&b->written, p->gaps.data, p->gaps.len,
							   bf_map_hash(&b->written, p->gaps.data, p->gaps.len), fresh, &index,
							   err));
	presence = &b->presences[*index];
	if (*index == fresh)
		BF_TRY(write_presence(b, p, presence, err));
	BF_TRY(bf_buffer_u8(out, presence->form, err));
	BF_TRY(bf_buffer_u8(out, presence->codec, err));
	BF_TRY(bf_buffer_uvarint(out, presence->at, err));
	BF_TRY(bf_buffer_uvarint(out, presence->stored_bytes, err));
	BF_TRY(bf_buffer_uvarint(out, presence->bytes, err));
	return bf_buffer_append(out, &presence->crc, sizeof presence->crc, err);
}

/* ---- values ---- */

/* Returns whether all values are the same short one, and sets *value to its bytes. */
static bool
is_constant(const BfiPartOut *p, bool is_text, int64_t *number, BfView *value)
{
	const uint8_t *at = p->values.data;
	const uint64_t first = next_varint(&at);
	const size_t each = (size_t) (at - p->values.data) + (is_text ? first : 0);

	*number = bf_unzigzag(first);
	*value = is_text ? (BfView){at, (uint32_t) first}
					 : (BfView){(const uint8_t *) number, sizeof *number};
	return each <= CONSTANT_BYTES_MAX && p->values.len == each * (size_t) p->n &&
		   memcmp(p->values.data, p->values.data + each, p->values.len - each) == 0;
}

static BfStatus
write_chunk(Block *b, const BfiPartOut *p, bool is_text, BfError *err)
{
	BfiColumnOut *c = is_text ? &b->directory->texts : &b->directory->numbers;
	BfParquetWriter *w = &b->writer;
	const uint8_t *at = p->values.data;
	union
	{
		int64_t numbers[BFI_PIECE_ROWS];
		BfView texts[BFI_PIECE_ROWS];
	} values;

	w->expected_rows = w->group_rows = p->n;
	bfi_column_begin(w, c);
	for (int32_t done = 0; done < p->n; done += BFI_PIECE_ROWS)
	{
		const int32_t n = p->n - done < BFI_PIECE_ROWS ? p->n - done : BFI_PIECE_ROWS;
		const BfiPiece piece = {.values = &values, .n_values = n, .n_levels = n, .n_rows = n};

		BF_TRY(bf_check_cancel(bf_arena_host(w->arena), err));
		for (int32_t i = 0; i < n && !is_text; i++)
			values.numbers[i] = bf_unzigzag(next_varint(&at));
		for (int32_t i = 0; i < n && is_text; i++)
		{
			values.texts[i].len = (uint32_t) next_varint(&at);
			values.texts[i].ptr = at;
			at += values.texts[i].len;
		}
		BF_TRY(bfi_column_append(w, c, &piece, err));
	}
	BF_ASSERT(at == p->values.data + p->values.len);
	BF_TRY(bfi_column_finish(w, c, err));
	return bfi_footer_lone_chunk(w, c, b->directory->chunk, err);
}

static BfStatus
put_part(Block *b, const BfiPartOut *p, bool is_text, BfError *err)
{
	BfiDirectoryOut *d = b->directory;
	int64_t number;
	BfView bytes;
	const bool constant = is_constant(p, is_text, &number, &bytes);

	BF_TRY(bf_buffer_uvarint(d->blocks, (uint64_t) p->n, err));
	if (p->n < b->members->n_rows)
		BF_TRY(put_presence(b, p, err));
	if (!constant)
	{
		BF_TRY(write_chunk(b, p, is_text, err));
		bytes = (BfView){d->chunk->data, (uint32_t) d->chunk->len};
	}
	BF_TRY(bf_buffer_u8(d->blocks, constant ? BFI_PART_CONSTANT : BFI_PART_CHUNK, err));
	BF_TRY(bf_buffer_uvarint(d->blocks, bytes.len, err));
	return bf_buffer_append(d->blocks, bytes.ptr, bytes.len, err);
}

/* ---- the directory ---- */

static BfStatus
put_node(Block *b, int32_t node, BfError *err)
{
	const BfMemberNode *nodes = b->members->tree.nodes;
	const BfiPartOut *parts = bfi_parts_of(b->members, node);
	BfBuffer *out = b->directory->blocks;
	const size_t start = out->len;
	BfiNodeHeader h = {.name_bytes = (uint8_t) nodes[node].name.len,
					   .flags = b->members->flags[node]};

	BF_ASSERT(nodes[node].name.len <= UINT8_MAX);
	BF_TRY(bf_buffer_append(out, &h, sizeof h, err));
	BF_TRY(bf_buffer_append(out, nodes[node].name.ptr, h.name_bytes, err));
	for (int part = 0; part < BFI_NODE_PARTS; part++)
		if (parts[part].n > 0)
		{
			h.flags |= (uint8_t) (1 << part);
			BF_TRY(put_part(b, &parts[part], part >= BF_MEMBER_STRING, err));
		}
	BF_NEVER(err, out->len - start > UINT16_MAX);
	h.part_bytes = (uint16_t) (out->len - start - sizeof h - h.name_bytes);
	for (int32_t i = node + 1; i < node + nodes[node].n_nodes; i += nodes[i].n_nodes)
		BF_TRY(put_node(b, i, err));
	h.bytes = (uint32_t) (out->len - start);
	memcpy(out->data + start, &h, sizeof h);
	return BF_OK;
}

static BfStatus
put_block(BfParquetWriter *w, int32_t column, BfiMembersOut *members, BfError *err)
{
	BfiDirectoryOut *d = w->directory;
	Block b = {.directory = d, .writer = *w, .members = members};
	BfiDirectoryEntry e = {.row_group = (uint32_t) bfi_footer_row_groups(w->footer) - 1,
						   .column = (uint32_t) column,
						   .at = (uint32_t) d->blocks->len};

	/* Only our own reader meets these chunks. */
	b.writer.options.basic_encodings = false;
	b.writer.options.all_encodings = true;
	b.writer.footer = d->footer;
	b.writer.checks_sizes = b.writer.races_briefly = true;
	bf_map_init(&b.written, d->arena, 0);
	BF_NEW_RAW(d->arena, b.presences, BFI_NODE_PARTS * members->tree.n, err);
	BF_TRY(put_node(&b, 0, err));
	w->at = b.writer.at;
	e.bytes = (uint32_t) d->blocks->len - e.at;
	e.crc = bf_crc32c(d->blocks->data + e.at, e.bytes);
	return bf_buffer_append(d->table, &e, sizeof e, err);
}

static BfStatus
put_numbers(BfParquetWriter *w, int32_t column, BfiNumbersOut *numbers, BfError *err)
{
	BfiMembersOut *members = bfi_numbers_members(numbers);

	if (members != NULL)
		BF_TRY(put_block(w, column, members, err));
	bfi_numbers_clear(numbers);
	bf_arena_reset(w->directory->arena);
	return BF_OK;
}

BfStatus
bfi_directory_row_group(BfParquetWriter *w, BfError *err)
{
	for (int32_t i = 0; i < w->n_leaves; i++)
	{
		BfiDocumentsOut *documents = w->columns[i].documents;
		BfiMembersOut *members;

		if (w->columns[i].numbers != NULL)
			BF_TRY(put_numbers(w, w->leaves[i].top, w->columns[i].numbers, err));
		if (documents == NULL)
			continue;
		BF_TRY(bfi_documents_members(w->directory->arena, documents, &members, err));
		bfi_documents_clear(documents);
		if (members != NULL)
			BF_TRY(put_block(w, w->leaves[i].top, members, err));
		bf_arena_reset(w->directory->arena);
	}
	return BF_OK;
}

size_t
bfi_directory_bytes(const BfiDirectoryOut *d)
{
	return d == NULL ? 0 : d->blocks->len + d->table->len;
}

BfStatus
bfi_directory_write(BfParquetWriter *w, BfView footer, BfError *err)
{
	const BfiDirectoryOut *d = w->directory;
	BfiDirectoryTrailer t = {.version = BFI_DIRECTORY_VERSION};

	if (bfi_directory_bytes(d) == 0)
		return BF_OK;
	t.block_bytes = (uint32_t) d->blocks->len;
	t.n_entries = (uint32_t) (d->table->len / sizeof(BfiDirectoryEntry));
	t.table_crc = bf_crc32c(d->table->data, d->table->len);
	t.footer_crc = bf_crc32c(footer.ptr, footer.len);
	memcpy(t.magic, BFI_DIRECTORY_MAGIC, sizeof t.magic);
	BF_TRY(bfi_output_put(w, d->blocks->data, d->blocks->len, err));
	BF_TRY(bfi_output_put(w, d->table->data, d->table->len, err));
	return bfi_output_put(w, &t, sizeof t, err);
}
