/*
 * log/pulsar/objects.c: a ledger that was offloaded to an object store. Numbers are big-endian.
 *
 * The data is blocks, 64 MiB each by default:     The index, which is written last:
 *
 *   OFFSET SIZE                                     OFFSET SIZE
 *   0      4    fb db ab cb                         0      4    de 47 de 47
 *   4      8    128                                 4      4    its own bytes
 *   12     8    bytes of the block                  8      8    bytes of the data
 *   20     8    its first entry                     16     8    128
 *   128         entries: 4 bytes n, 8 bytes id,     24     4    blocks
 *               n bytes                             28     4    m
 *               fe dc de ad, repeated and cut       32     m    LedgerMetadataFormat
 *               where the block ends                       20   for each block: 8 bytes first
 *                                                               entry, 4 part, 8 position
 *
 * None of it has a checksum. But ids count up from 0 without a gap, so a wrong length or position
 * leads to a wrong id, and a wrong last entry to data that does not end with it.
 */
#include "base/sort.h"
#include "log/pulsar/internal.h"

#define BLOCK_MAGIC 0xfbdbabcb
#define BLOCK_HEADER_BYTES 128
#define ENTRY_HEADER_BYTES 12
#define PADDING 0xfedcdead
#define INDEX_MAGIC 0xde47de47
#define INDEX_HEADER_BYTES 32
#define INDEX_BYTES_MAX ((size_t) 64 << 20)
#define POINTER_BYTES 20
/* Entries between two positions that are remembered, for going back in a block. */
#define MARK_EVERY 32

typedef struct Index
{
	int64_t data_bytes;
	BfView metadata;
	const uint8_t *pointers;
	uint32_t n_pointers;
} Index;

typedef struct Objects
{
	BfiPulsarFile file;
	BfArena *arena;
	BfStore *files;
	BfSource *data;
	bool index_tried;
	Index index;
	int64_t block_first;
	int64_t block_end;
	BfBuffer *marks; /* int64_t: of the block, as far as it was passed */
	int64_t next;	 /* the entry at pos, or behind the padding there */
	int64_t pos;
} Objects;

/* ---- the index ---- */

static BfStatus
parse_index(BfView v, Index *out, BfError *err)
{
	uint32_t n, m;

	BF_DATA(err, v.len >= INDEX_HEADER_BYTES && bf_load32be(v.ptr) == INDEX_MAGIC, 0,
			"it is not the index of an offloaded ledger");
	n = bf_load32be(v.ptr + 24);
	m = bf_load32be(v.ptr + 28);
	BF_DATA(err, INDEX_HEADER_BYTES + (uint64_t) m + (uint64_t) n * POINTER_BYTES == v.len, 24,
			"%u blocks and %u bytes of metadata are not what an index of %u bytes has", n, m,
			v.len);
	*out = (Index){(int64_t) bf_load64be(v.ptr + 8),
				   {v.ptr + INDEX_HEADER_BYTES, m},
				   v.ptr + INDEX_HEADER_BYTES + m,
				   n};
	return BF_OK;
}

static BfStatus
read_index(BfArena *a, BfStore *files, const char *data_path, BfIoCounters *io, const char **path,
		   Index *out, BfError *err)
{
	BfView bytes;

	BF_TRY_PTR(a, *path, bf_arena_printf(a, "%s-index", data_path), err);
	BF_TRY(bf_source_read_file(a, bf_file_ref_immutable(files, *path, 0), INDEX_BYTES_MAX, io,
							   &bytes, err));
	return parse_index(bytes, out, err) == BF_OK ? BF_OK : bf_error_object(err, *path);
}

BfStatus
bfi_pulsar_objects_about(BfArena *a, BfStore *files, const char *path, BfiPulsarAbout *out,
						 BfError *err)
{
	const char *index_path;
	BfStoreInfo info;
	Index index;

	BF_TRY(read_index(a, files, path, NULL, &index_path, &index, err));
	if (bfi_pulsar_metadata(a, index.metadata, out, err) != BF_OK)
	{
		err->offset = INDEX_HEADER_BYTES;
		return bf_error_object(err, index_path);
	}
	BF_TRY(bf_store_stat(a, files, path, &info, err));
	out->bytes = info.file.kind == BF_PATH_FILE ? info.file.size : 0;
	out->finished = out->bytes > 0 && out->bytes == index.data_bytes;
	return BF_OK;
}

static int64_t
pointer_entry(const Objects *o, uint32_t i)
{
	BF_ASSERT(i < o->index.n_pointers);
	o->file.counters->index.probes++;
	return (int64_t) bf_load64be(o->index.pointers + (size_t) i * POINTER_BYTES);
}

/* The block that the index has for the entry, else the first one. */
static BfStatus
look_up(Objects *o, int64_t id, int64_t *first, int64_t *pos, BfError *err)
{
	uint32_t above;

	*first = *pos = 0;
	if (!o->index_tried)
	{
		const char *path;
		BfStatus status = read_index(o->arena, o->files, o->file.path, &o->file.counters->io, &path,
									 &o->index, err);

		if (status != BF_OK && !bfi_pulsar_unusable(status))
			return status;
		bf_error_clear(err);
		o->file.counters->index.pages++;
		o->index_tried = true;
	}
	BF_SEARCH(uint32_t, above, o->index.n_pointers, i, pointer_entry(o, i) <= id);
	if (above == 0)
		return BF_OK;
	*first = pointer_entry(o, above - 1);
	*pos = (int64_t) bf_load64be(o->index.pointers + (size_t) (above - 1) * POINTER_BYTES + 12);
	BF_ASSERT(*first <= id);
	return BF_OK;
}

/* ---- the data ---- */

/* Changes nothing when it fails. */
static BfStatus
enter_block(Objects *o, int64_t pos, int64_t first, BfError *err)
{
	const uint8_t *p;
	uint64_t bytes;

	BF_DATA(err, pos != bf_source_size(o->data), pos, "the ledger ends before entry %lld",
			(long long) first);
	BF_TRY(bf_source_peek(o->data, pos, BLOCK_HEADER_BYTES, &p, err));
	bytes = bf_load64be(p + 12);
	BF_DATA(err, bf_load32be(p) == BLOCK_MAGIC && bf_load64be(p + 4) == BLOCK_HEADER_BYTES, pos,
			"no block of an offloaded ledger begins here");
	BF_DATA(err, bytes >= BLOCK_HEADER_BYTES && bytes <= (uint64_t) (bf_source_size(o->data) - pos),
			pos, "a block of %lld bytes does not fit into the file", (long long) bytes);
	BF_DATA(err, (int64_t) bf_load64be(p + 20) == first, pos,
			"the block does not begin with entry %lld", (long long) first);
	BF_ASSERT(first >= 0 && pos >= 0);
	o->block_first = o->next = first;
	o->block_end = pos + (int64_t) bytes;
	o->pos = pos + BLOCK_HEADER_BYTES;
	o->marks->len = 0;
	return BF_OK;
}

/* *header = NULL: the rest of the block is padding. */
static BfStatus
peek_header(Objects *o, const uint8_t **header, BfError *err)
{
	BF_ASSERT(o->pos <= o->block_end);
	*header = NULL;
	if (o->block_end - o->pos < ENTRY_HEADER_BYTES)
		return BF_OK;
	BF_TRY(bf_source_peek(o->data, o->pos, ENTRY_HEADER_BYTES, header, err));
	if (bf_load32be(*header) == PADDING)
		*header = NULL;
	return BF_OK;
}

/* Goes over the next entry, whose *len bytes then end at pos. */
static BfStatus
step(Objects *o, uint32_t *len, BfError *err)
{
	const uint8_t *p;

	BF_TRY(peek_header(o, &p, err));
	while (p == NULL)
	{
		BF_TRY(enter_block(o, o->block_end, o->next, err));
		BF_TRY(peek_header(o, &p, err));
	}
	*len = bf_load32be(p);
	BF_DATA(err, (int64_t) bf_load64be(p + 4) == o->next, o->pos,
			"entry %lld is not where it belongs", (long long) o->next);
	BF_DATA(err, *len <= o->block_end - o->pos - ENTRY_HEADER_BYTES && *len <= BF_PULSAR_BYTES_MAX,
			o->pos, "entry %lld is said to have %u bytes", (long long) o->next, *len);
	if (o->next - o->block_first == (int64_t) (o->marks->len / sizeof o->pos) * MARK_EVERY)
		BF_TRY(bf_buffer_append(o->marks, &o->pos, sizeof o->pos, err));
	o->file.position = o->pos;
	o->pos += ENTRY_HEADER_BYTES + *len;
	o->next++;
	return BF_OK;
}

/* To the entry or before it. */
static BfStatus
seek(Objects *o, int64_t id, BfError *err)
{
	int64_t first, pos;

	if (id >= o->block_first && id < o->next)
	{
		size_t mark = (size_t) (id - o->block_first) / MARK_EVERY;

		BF_ASSERT(mark < o->marks->len / sizeof o->pos);
		memcpy(&o->pos, o->marks->data + mark * sizeof o->pos, sizeof o->pos);
		o->next = o->block_first + (int64_t) mark * MARK_EVERY;
		return BF_OK;
	}
	BF_ASSERT(id >= 0 && id != o->next);
	BF_TRY(look_up(o, id, &first, &pos, err));
	if (first > o->next || (id < o->next && first >= 0))
	{
		BfStatus status = enter_block(o, pos, first, err);

		if (status != BF_ERR_CORRUPT)
			return status;
		bf_error_clear(err);
	}
	return id < o->next ? enter_block(o, 0, 0, err) : BF_OK;
}

static BfStatus
objects_entry(BfiPulsarFile *f, int64_t id, BfView *out, BfError *err)
{
	Objects *o = (Objects *) f;

	if (id != o->next)
		BF_TRY(seek(o, id, err));
	BF_ASSERT(o->next <= id);
	while (true)
	{
		BF_TRY(step(o, &out->len, err));
		if (o->next > id)
			return bf_source_peek(o->data, o->pos - out->len, out->len, &out->ptr, err);
		BF_TRY(bfi_pulsar_pass(o->data, o->pos - out->len, out->len, err));
		f->counters->batches_skipped++;
	}
}

static BfStatus
objects_check_end(BfiPulsarFile *f, BfError *err)
{
	Objects *o = (Objects *) f;
	const uint8_t *header;
	BfView last;

	if (o->next != f->ledger->end)
		BF_TRY(objects_entry(f, f->ledger->end - 1, &last, err));
	BF_TRY(peek_header(o, &header, err));
	BF_DATA(err, header == NULL && o->block_end == bf_source_size(o->data), o->pos,
			"there is more behind entry %lld, which the index says is the last",
			(long long) f->ledger->end - 1);
	return BF_OK;
}

BfStatus
bfi_pulsar_objects_open(BfArena *a, BfStore *files, const BfPulsarStore *s, const BfPulsarLedger *l,
						BfLogCounters *counters, BfiPulsarFile **out, BfError *err)
{
	Objects *o;

	BF_ASSERT(l->form == BF_PULSAR_OBJECTS && l->first == 0 && l->end > 0);
	BF_NEW(a, o, 1, err);
	o->file = (BfiPulsarFile){objects_entry, objects_check_end,			 l,
							  counters,		 bf_pulsar_text(s, l->path), 0};
	o->arena = a;
	o->files = files;
	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &o->marks, err));
	/* Each offload has a UUID of its own in its name. */
	BF_TRY(bf_source_open_file(a, bf_file_ref_immutable(files, o->file.path, l->bytes),
							   &counters->io, &o->data, err));
	counters->segments_read++;
	*out = &o->file;
	return BF_OK;
}
