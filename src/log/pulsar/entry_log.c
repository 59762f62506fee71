/*
 * log/pulsar/entry_log.c: entry logs of a bookie, in which the entries of all its ledgers are
 * mixed.
 *
 *   header, 1024 bytes                          record                numbers are big-endian
 *   OFFSET SIZE                                 OFFSET SIZE
 *   0      4    "BKLO"                          0      4    bytes that follow
 *   4      4    version, 0 or 1                 4      8    ledger
 *   8      8    where the map of its ledgers    12     8    entry
 *               begins; 0 while it is written   20     8    last entry that was confirmed then
 *                                               28     8    bytes of the ledger so far
 *                                               36     4|8  CRC-32C | CRC-32 of 4..35 and the entry
 *
 * The map is records of ledger -1 and entry -2. Direct I/O pads with f0 up to a multiple of 4096,
 * and leaves zeros at the end.
 *
 * Where an entry is, a bookie keeps in RocksDB, and the map has no checksum: a ledger that it
 * failed to name would lose its last entries unseen. So a log is read once as a whole, every digest
 * is checked, and what is found is the index.
 */
#include "base/sort.h"
#include "log/pulsar/internal.h"

#define HEADER_BYTES 1024
#define SIZE_BYTES 4
#define IDS_BYTES 32
#define MAP_HEADER_BYTES 20
#define MAP_LEDGER_BYTES 16
#define PADDING 0xf0
#define ALIGNMENT 4096
#define RUN_ENTRIES_MAX 64
/* Searching a torn record for whole ones checks at most so many times its bytes. */
#define SEARCH_EFFORT 16

/* ---- records ---- */

/* These take a record without its size. */
static BfPulsarId
id_of(const uint8_t *record)
{
	return (BfPulsarId){(int64_t) bf_load64be(record), (int64_t) bf_load64be(record + 8)};
}

static bool
is_map(const uint8_t *record)
{
	return id_of(record).ledger == -1 && id_of(record).entry == -2;
}

static bool
is_plausible(const uint8_t *record)
{
	BfPulsarId id = id_of(record);
	int64_t confirmed = (int64_t) bf_load64be(record + 16);

	return id.ledger >= 0 && id.ledger <= BF_ENTRY_MAX && id.entry >= 0 &&
		   id.entry < BFI_PULSAR_ENTRIES_MAX && confirmed >= -1 && confirmed <= id.entry;
}

/* Which digest a ledger has, only the cluster's metadata says. False: it is neither. */
static bool
verified_entry(const uint8_t *record, size_t n, BfView *out)
{
	const uint8_t *digest = record + IDS_BYTES;

	BF_ASSERT(n <= BF_PULSAR_BYTES_MAX);
	if (n < IDS_BYTES + 4)
		return false;
	*out = (BfView){digest + 4, (uint32_t) (n - IDS_BYTES - 4)};
	if (bf_load32be(digest) == bf_crc32c_extend(bf_crc32c(record, IDS_BYTES), out->ptr, out->len))
		return true;
	if (n < IDS_BYTES + 8)
		return false;
	*out = (BfView){digest + 8, (uint32_t) (n - IDS_BYTES - 8)};
	return bf_load64be(digest) == bf_crc32_extend(bf_crc32(record, IDS_BYTES), out->ptr, out->len);
}

static BfStatus
check_digest(const uint8_t *record, size_t n, int64_t pos, BfView *entry, BfError *err)
{
	BF_DATA(err, verified_entry(record, n, entry) && is_plausible(record), pos,
			"the digest of a record does not match (digests MAC and DUMMY are not supported)");
	return BF_OK;
}

/* ---- scanning ---- */

typedef struct Scan
{
	BfSource *source;
	int64_t size;
	int64_t map_pos;
	int64_t pos;
	BfiPulsarRun run; /* n = 0: none yet */
	BfBuffer *runs;
} Scan;

static BfStatus
end_run(Scan *s, BfError *err)
{
	return s->run.n > 0 ? bf_buffer_append(s->runs, &s->run, sizeof s->run, err) : BF_OK;
}

static BfStatus
add_record(Scan *s, const uint8_t *record, uint32_t n, BfError *err)
{
	BfiPulsarRun *r = &s->run;
	BfPulsarEntry parsed;
	BfPulsarId id;
	BfView entry;

	if (n >= MAP_HEADER_BYTES && is_map(record))
	{
		BF_DATA(err, n == MAP_HEADER_BYTES + (uint64_t) bf_load32be(record + 16) * MAP_LEDGER_BYTES,
				s->pos, "the map of ledgers is not as long as it says");
		return BF_OK;
	}
	BF_TRY(check_digest(record, n, s->pos, &entry, err));
	id = id_of(record);
	if (r->n == 0 || r->n == RUN_ENTRIES_MAX || id.ledger != r->ledger ||
		id.entry != r->first + r->n || s->pos != r->position + r->bytes)
	{
		BF_TRY(end_run(s, err));
		*r = (BfiPulsarRun){.ledger = id.ledger, .first = id.entry, .position = s->pos};
		r->messages = bf_pulsar_entry_parse(entry, id, &parsed, err) == BF_OK;
		r->compacted = r->messages && parsed.common.origin.ledger >= 0;
		if (!r->messages)
			bf_error_clear(err);
	}
	BF_ASSERT(r->n < RUN_ENTRIES_MAX && id.entry == r->first + r->n);
	r->n++;
	r->bytes += SIZE_BYTES + n;
	return BF_OK;
}

/* Up to `end` all bytes must be that one. */
static BfStatus
pass_filling(Scan *s, uint8_t byte, int64_t end, BfError *err)
{
	BF_ASSERT(end <= s->size);
	while (s->pos < end)
	{
		size_t n = end - s->pos < ALIGNMENT ? (size_t) (end - s->pos) : ALIGNMENT;
		const uint8_t *p;

		BF_TRY(bf_source_window(s->source, s->pos, n, &p, err));
		BF_DATA(err, p[0] == byte && memcmp(p, p + 1, n - 1) == 0, s->pos, "no record begins here");
		s->pos += (int64_t) n;
	}
	return BF_OK;
}

/* True also where there are too many that look like one. */
static bool
has_record_inside(const uint8_t *record, size_t n)
{
	size_t effort = SEARCH_EFFORT * n;
	BfView entry;

	for (size_t at = IDS_BYTES; at + SIZE_BYTES + IDS_BYTES <= n; at++)
	{
		const uint8_t *inner = record + at + SIZE_BYTES;
		size_t size = bf_load32be(record + at);

		if (size > n - at - SIZE_BYTES || !is_plausible(inner))
			continue;
		if (size > effort || verified_entry(inner, size, &entry))
			return true;
		effort -= size;
	}
	return false;
}

/* Is its digest that of some beginning of it? */
static bool
is_whole_earlier(const uint8_t *record, size_t n)
{
	uint32_t crc32c = bf_crc32c(record, IDS_BYTES), crc32 = bf_crc32(record, IDS_BYTES);

	BF_ASSERT(n >= IDS_BYTES);
	for (size_t at = IDS_BYTES + 4; at < n; at++)
	{
		crc32c = bf_crc32c_extend(crc32c, record + at, 1);
		if (crc32c == bf_load32be(record + IDS_BYTES))
			return true;
		if (at < IDS_BYTES + 8)
			continue;
		crc32 = bf_crc32_extend(crc32, record + at, 1);
		if (crc32 == bf_load64be(record + IDS_BYTES))
			return true;
	}
	return false;
}

/* A record that the file ends in is being written, unless its size is damaged: then it is whole, or
 * others are in what it claims. */
static BfStatus
check_torn(Scan *s, uint32_t claimed, BfError *err)
{
	size_t n = (size_t) (s->size - s->pos - SIZE_BYTES);
	bool torn = claimed <= BF_PULSAR_BYTES_MAX;
	const uint8_t *p;

	BF_ASSERT(claimed > n || !torn);
	if (torn && n >= IDS_BYTES)
	{
		BF_TRY(bf_source_window(s->source, s->pos + SIZE_BYTES, n, &p, err));
		torn =
			(is_map(p) || is_plausible(p)) && !has_record_inside(p, n) && !is_whole_earlier(p, n);
	}
	BF_DATA(err, torn, s->pos, "a record is said to have %u bytes", claimed);
	return BF_OK;
}

/* Leaves pos where the records end. */
static BfStatus
scan_records(Scan *s, BfError *err)
{
	while (s->size - s->pos >= SIZE_BYTES)
	{
		int64_t pos = s->pos;
		int64_t aligned = (pos / ALIGNMENT + 1) * ALIGNMENT;
		const uint8_t *p;
		uint32_t n;

		BF_TRY(bf_source_window(s->source, pos, SIZE_BYTES, &p, err));
		n = bf_load32be(p);
		if (p[0] == PADDING)
			BF_TRY(pass_filling(s, PADDING, aligned < s->size ? aligned : s->size, err));
		else if (n == 0)
		{
			BF_TRY(pass_filling(s, 0, s->size, err));
			s->pos = pos;
			break;
		}
		else if (n > s->size - pos - SIZE_BYTES || n > BF_PULSAR_BYTES_MAX)
			return check_torn(s, n, err);
		else
		{
			BF_TRY(bf_source_window(s->source, pos + SIZE_BYTES, n, &p, err));
			BF_TRY(add_record(s, p, n, err));
			s->pos += SIZE_BYTES + n;
		}
		BF_ASSERT(s->pos > pos && s->pos <= s->size);
	}
	return BF_OK;
}

static BfStatus
scan_log(Scan *s, BfError *err)
{
	const uint8_t *p;

	BF_TRY(bf_source_peek(s->source, 0, 16, &p, err));
	BF_DATA(err, memcmp(p, "BKLO", 4) == 0, 0, "it is no entry log of a bookie");
	if (bf_load32be(p + 4) > 1)
		BF_FAIL_AT(err, BF_ERR_UNSUPPORTED, 4, "entry logs of version %u are not supported",
				   bf_load32be(p + 4));
	s->map_pos = (int64_t) bf_load64be(p + 8);
	/* It may have been closed since it was opened. */
	BF_TRY(bf_source_refresh_size(s->source, err));
	s->size = bf_source_size(s->source);
	s->pos = HEADER_BYTES;
	BF_TRY(scan_records(s, err));
	BF_DATA(err, s->pos >= s->map_pos, s->pos, "the records end here, not at position %lld",
			(long long) s->map_pos);
	return end_run(s, err);
}

BfStatus
bfi_pulsar_entry_log_scan(BfArena *a, const char *path, BfBuffer *runs, BfError *err)
{
	Scan s = {.runs = runs};

	BF_TRY(bf_source_open(a, path, NULL, &s.source, err));
	/* The next log is made ahead of time, and its header comes with its first records. */
	if (bf_source_size(s.source) > 0 && scan_log(&s, err) != BF_OK)
		return bf_error_object(err, path);
	return BF_OK;
}

/* ---- reading a ledger ---- */

typedef struct EntryLogs
{
	BfiPulsarFile file;
	const BfPulsarStore *store; /* borrowed */
	const BfiPulsarRun *runs;	/* the ledger's; both their first and their last entries ascend */
	const BfiPulsarRun *run;	/* NULL: none yet */
	BfArena *log_arena;
	BfSource *log;
	int64_t next; /* the entry at pos, if the run has it */
	int64_t pos;
} EntryLogs;

static bool
ends_before(const EntryLogs *e, uint32_t run, int64_t id)
{
	BF_ASSERT(run < e->file.ledger->n_runs);
	e->file.counters->index.probes++;
	return e->runs[run].first + e->runs[run].n <= id;
}

static BfStatus
enter_run(EntryLogs *e, int64_t id, BfError *err)
{
	const BfPulsarLedger *l = e->file.ledger;
	const BfiPulsarRun *r = e->run != NULL ? e->run + 1 : e->runs;
	uint32_t at;

	if (r == e->runs + l->n_runs || r->first != id)
	{
		BF_SEARCH(uint32_t, at, l->n_runs, i, ends_before(e, i, id));
		BF_ASSERT(at < l->n_runs);
		r = &e->runs[at];
	}
	if (r->first > id)
	{
		bf_error(err, BF_ERR_CORRUPT, "entries %lld to %lld of ledger %lld are in no entry log",
				 (long long) id, (long long) r->first - 1, (long long) l->id);
		return bf_error_object(err, bf_pulsar_text(e->store, r->path));
	}
	if (e->run == NULL || e->run->path != r->path)
	{
		bf_arena_reset(e->log_arena);
		e->file.path = bf_pulsar_text(e->store, r->path);
		BF_TRY(bf_source_open(e->log_arena, e->file.path, &e->file.counters->io, &e->log, err));
		e->file.counters->segments_read++;
	}
	BF_ASSERT(r->ledger == l->id && id < r->first + r->n);
	e->run = r;
	e->next = r->first;
	e->pos = r->position;
	return BF_OK;
}

static BfStatus
entry_logs_entry(BfiPulsarFile *f, int64_t id, BfView *out, BfError *err)
{
	EntryLogs *e = (EntryLogs *) f;

	if (e->run == NULL || id < e->next || id >= e->run->first + e->run->n)
		BF_TRY(enter_run(e, id, err));
	BF_ASSERT(e->next <= id);
	while (true)
	{
		const uint8_t *p;
		uint32_t n;

		f->position = e->pos;
		BF_TRY(bf_source_peek(e->log, e->pos, SIZE_BYTES + IDS_BYTES, &p, err));
		n = bf_load32be(p);
		BF_DATA(err,
				n <= BF_PULSAR_BYTES_MAX && id_of(p + SIZE_BYTES).ledger == f->ledger->id &&
					id_of(p + SIZE_BYTES).entry == e->next,
				e->pos, "entry %lld is not where it was", (long long) e->next);
		e->pos += SIZE_BYTES + n;
		if (e->next++ == id)
		{
			BF_TRY(bf_source_peek(e->log, e->pos - n, n, &p, err));
			return check_digest(p, n, f->position, out, err);
		}
		BF_TRY(bfi_pulsar_pass(e->log, e->pos - n, n, err));
		f->counters->batches_skipped++;
	}
}

BfStatus
bfi_pulsar_entry_logs_open(BfArena *a, BfStore *files, const BfPulsarStore *s,
						   const BfPulsarLedger *l, BfLogCounters *counters, BfiPulsarFile **out,
						   BfError *err)
{
	EntryLogs *e;

	(void) files; /* a bookie's logs are local */
	BF_ASSERT(l->form == BF_PULSAR_ENTRY_LOGS && l->n_runs > 0);
	BF_NEW(a, e, 1, err);
	e->file = (BfiPulsarFile){entry_logs_entry, NULL, l, counters, bf_pulsar_text(s, l->path), 0};
	e->store = s;
	e->runs = (const BfiPulsarRun *) (const void *) ((const char *) s + s->runs_at) + l->first_run;
	BF_TRY(bf_arena_child(a, "entry log", (size_t) 1 << 20, &e->log_arena, err));
	*out = &e->file;
	return BF_OK;
}
