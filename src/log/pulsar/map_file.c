/*
 * log/pulsar/map_file.c: a ledger that was offloaded to a file system, as a MapFile of Hadoop.
 *
 * Two SequenceFiles (sequence.h). `data` has the LedgerMetadataFormat under key -1 and then each
 * entry under its id, with 4 bytes of length before the bytes. `index` has for every 128th key
 * where its record or block begins; it is one block, written when the offload is complete.
 */
#include "base/sort.h"
#include "log/pulsar/internal.h"
#include "log/pulsar/sequence.h"

#define METADATA_KEY (-1)

typedef struct Pointer
{
	int64_t key;
	int64_t position;
} Pointer;

typedef struct MapFile
{
	BfiPulsarFile file;
	BfArena *arena;
	BfStore *files;
	BfiSequence *data;
	BfBuffer *pointers; /* NULL: the index was not needed yet */
	int64_t next;		/* the key that must come */
} MapFile;

static BfStatus
expect_key(BfiSequence *data, int64_t key, BfiSequenceRecord *r, BfError *err)
{
	BF_TRY(bfi_sequence_next(data, r, err));
	BF_DATA(err, r->found, r->position, "the ledger ends before entry %lld", (long long) key);
	BF_DATA(err, r->key == key, r->position, "entry %lld is not where it belongs", (long long) key);
	return BF_OK;
}

static BfStatus
take_bytes(BfiSequence *data, int64_t position, BfView *out, BfError *err)
{
	BfView v;

	BF_TRY(bfi_sequence_value(data, &v, err));
	BF_DATA(err, v.len >= 4 && bf_load32be(v.ptr) == v.len - 4, position,
			"a value is not as long as it says");
	*out = (BfView){v.ptr + 4, v.len - 4};
	return BF_OK;
}

/* ---- the index ---- */

static BfStatus
read_pointers(BfArena *a, BfStore *files, const char *data_path, BfIoCounters *io, BfBuffer *out,
			  BfError *err)
{
	int dir = (int) (strlen(data_path) - strlen("data"));
	const char *path;
	BfiSequence *index;

	BF_ASSERT(strcmp(data_path + dir, "data") == 0);
	BF_TRY_PTR(a, path, bf_arena_printf(a, "%.*sindex", dir, data_path), err);
	BF_TRY(bfi_sequence_open(a, files, path, "LongWritable", io, &index, err));
	while (true)
	{
		BfiSequenceRecord r;
		Pointer p;
		BfView v;

		BF_TRY(bfi_sequence_next(index, &r, err));
		if (!r.found)
			return BF_OK;
		BF_TRY(bfi_sequence_value(index, &v, err));
		BF_DATA(err, v.len == sizeof p.position, r.position, "a position has %u bytes", v.len);
		p = (Pointer){r.key, (int64_t) bf_load64be(v.ptr)};
		BF_TRY(bf_buffer_append(out, &p, sizeof p, err));
	}
}

/* As much of it as can be read. */
static BfStatus
read_index(BfArena *a, BfStore *files, const char *data_path, BfIoCounters *io, BfBuffer **out,
		   BfError *err)
{
	BfArenaMark mark;
	BfStatus status;

	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, out, err));
	mark = bf_arena_mark(a);
	status = read_pointers(a, files, data_path, io, *out, err);
	bf_arena_rewind(a, mark);
	if (!bfi_pulsar_unusable(status))
		return status;
	bf_error_clear(err);
	return BF_OK;
}

BfStatus
bfi_pulsar_map_file_about(BfArena *a, BfStore *files, const char *path, BfiPulsarAbout *out,
						  BfError *err)
{
	BfiSequence *data;
	BfiSequenceRecord r;
	BfBuffer *pointers;
	BfView bytes;

	BF_TRY(bfi_sequence_open(a, files, path, "BytesWritable", NULL, &data, err));
	if (expect_key(data, METADATA_KEY, &r, err) != BF_OK ||
		take_bytes(data, r.position, &bytes, err) != BF_OK)
		return bf_error_object(err, path);
	if (bfi_pulsar_metadata(a, bytes, out, err) != BF_OK)
	{
		err->offset = r.position;
		return bf_error_object(err, path);
	}
	BF_TRY(read_index(a, files, path, NULL, &pointers, err));
	out->bytes = bfi_sequence_bytes(data);
	out->finished = pointers->len > 0;
	return BF_OK;
}

static Pointer
pointer(const MapFile *m, size_t i)
{
	Pointer p;

	BF_ASSERT(i < m->pointers->len / sizeof p);
	m->file.counters->index.probes++;
	memcpy(&p, m->pointers->data + i * sizeof p, sizeof p);
	return p;
}

/* ---- the data ---- */

/* Goes there if the key is there, or further on in the block that is; else to the beginning. */
static BfStatus
follow(MapFile *m, Pointer p, BfError *err)
{
	BfiSequenceRecord r;
	BfStatus status;
	bool right;

	bfi_sequence_seek(m->data, p.position);
	status = bfi_sequence_next(m->data, &r, err);
	if (status != BF_OK && !bfi_pulsar_unusable(status))
		return status;
	bf_error_clear(err);
	right = status == BF_OK && r.found && r.key >= METADATA_KEY &&
			(r.in_block ? r.key <= p.key : r.key == p.key);
	BF_ASSERT(!right || r.key <= p.key);
	bfi_sequence_seek(m->data, right ? p.position : 0);
	m->next = right ? r.key : METADATA_KEY;
	return BF_OK;
}

/* To the entry or before it. */
static BfStatus
seek(MapFile *m, int64_t id, BfError *err)
{
	Pointer p = {METADATA_KEY, 0};
	size_t above;

	if (m->pointers == NULL)
	{
		BF_TRY(
			read_index(m->arena, m->files, m->file.path, &m->file.counters->io, &m->pointers, err));
		m->file.counters->index.pages++;
	}
	BF_SEARCH(size_t, above, m->pointers->len / sizeof p, i, pointer(m, i).key <= id);
	if (above > 0)
		p = pointer(m, above - 1);
	BF_ASSERT(p.key <= id);
	return p.key > m->next || id < m->next ? follow(m, p, err) : BF_OK;
}

static BfStatus
map_file_entry(BfiPulsarFile *f, int64_t id, BfView *out, BfError *err)
{
	MapFile *m = (MapFile *) f;

	if (id != (m->next == METADATA_KEY ? 0 : m->next))
		BF_TRY(seek(m, id, err));
	BF_ASSERT(m->next <= id);
	while (true)
	{
		BfiSequenceRecord r;

		BF_TRY(expect_key(m->data, m->next++, &r, err));
		f->position = r.position;
		if (r.key == id)
			return take_bytes(m->data, r.position, out, err);
		f->counters->batches_skipped += r.key != METADATA_KEY;
	}
}

static BfStatus
map_file_check_end(BfiPulsarFile *f, BfError *err)
{
	MapFile *m = (MapFile *) f;
	BfiSequenceRecord r;
	BfView last;

	if (m->next != f->ledger->end)
		BF_TRY(map_file_entry(f, f->ledger->end - 1, &last, err));
	BF_TRY(bfi_sequence_next(m->data, &r, err));
	BF_DATA(err, !r.found, r.position,
			"there is more behind entry %lld, which the metadata says is the last",
			(long long) f->ledger->end - 1);
	return BF_OK;
}

BfStatus
bfi_pulsar_map_file_open(BfArena *a, BfStore *files, const BfPulsarStore *s,
						 const BfPulsarLedger *l, BfLogCounters *counters, BfiPulsarFile **out,
						 BfError *err)
{
	MapFile *m;

	BF_ASSERT(l->form == BF_PULSAR_MAP_FILE && l->first == 0 && l->end > 0);
	BF_NEW(a, m, 1, err);
	m->file = (BfiPulsarFile){map_file_entry, map_file_check_end,		  l,
							  counters,		  bf_pulsar_text(s, l->path), 0};
	m->arena = a;
	m->files = files;
	m->next = METADATA_KEY;
	BF_TRY(
		bfi_sequence_open(a, files, m->file.path, "BytesWritable", &counters->io, &m->data, err));
	counters->segments_read++;
	*out = &m->file;
	return BF_OK;
}
