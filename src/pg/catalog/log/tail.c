/*
 * pg/catalog/log/tail.c: see tail.h.
 *
 * Core asks for batches while it holds nothing of the server's: each call opens the table, takes
 * rows until they make up a piece, and closes it again. An error of the server (a cancel, a damaged
 * page) must not jump over core frames, so it is kept and thrown again by bifang_report. A scan's
 * thread hands its call to the backend.
 */
#include "pg/catalog/log/tail.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/expandeddatum.h"
#include "utils/fmgroids.h"
#include "utils/timestamp.h"

#include "base/owner.h"
#include "pg/catalog/rows/conflicts.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* Of batches in a row, which then fills a page, also one that has been used before. TOAST would
 * make four tuples of them, each with an index entry and two records in the WAL. */
#define ROW_BYTES ((uint32) MaxHeapTupleSize - 128)
#define ROWS_AT_ONCE 32
/* A reader takes rows until they have so many bytes; they are to stay in the CPU's cache. */
#define PIECE_BYTES ((size_t) 128 * 1024)

enum
{
	TAIL_LEDGER = 1,
	TAIL_FIRST,
	TAIL_END,
	TAIL_TOTAL_BYTES,
	TAIL_BATCHES,
	TAIL_WRITTEN,
	TAIL_NATTS = TAIL_WRITTEN
};

typedef struct Row
{
	int64 first;
	int64 end;
	int64 total_bytes;
	Datum batches; /* until the scan goes on */
	TimestampTz written_at;
} Row;

typedef struct Tail
{
	BfLogTail base;
	int64 ledger_id;
	Snapshot snap; /* borrowed */
	char name[64];
} Tail;

/* The row that this backend wrote last, whatever became of it. */
static struct
{
	int64 ledger_id;
	int64 end;
} written;

/* Writing ------------------------------------------------------------------------------------- */

/* Bytes as an expanded bytea, which the server copies straight into its tuple. */
typedef struct Expanded
{
	ExpandedObjectHeader header;
	BfView bytes;
} Expanded;

static Size
flat_size(ExpandedObjectHeader *header)
{
	return (Size) ((Expanded *) header)->bytes.len + VARHDRSZ;
}

static void
flatten(ExpandedObjectHeader *header, void *flat, Size size)
{
	Assert(size == flat_size(header));
	SET_VARSIZE(flat, size);
	memcpy(VARDATA(flat), ((Expanded *) header)->bytes.ptr, size - VARHDRSZ);
}

/* `values` are those of the last row, but for its batches. */
static void
insert_range(Relation rel, Datum *values, BfView batches, CommandId cid)
{
	static const ExpandedObjectMethods methods = {flat_size, flatten};
	const int64 total_bytes = DatumGetInt64(values[BIFANG_SLOT(TAIL_TOTAL_BYTES)]);
	BifangInserter *in = bifang_inserter_begin(rel);
	bool nulls[TAIL_NATTS] = {false};
	Expanded part = {0};

	EOH_init_header(&part.header, &methods, CurrentMemoryContext);
	values[BIFANG_SLOT(TAIL_BATCHES)] = EOHPGetRODatum(&part.header);
	for (uint32 left = batches.len; left > 0;)
	{
		HeapTuple tuples[ROWS_AT_ONCE];
		int n = 0;

		CHECK_FOR_INTERRUPTS();
		while (n < ROWS_AT_ONCE && left > 0)
		{
			part.bytes = (BfView){batches.ptr + batches.len - left, Min(left, ROW_BYTES)};
			left -= part.bytes.len;
			values[BIFANG_SLOT(TAIL_TOTAL_BYTES)] = Int64GetDatum(total_bytes - left);
			tuples[n++] = heap_form_tuple(RelationGetDescr(rel), values, nulls);
		}
		bifang_inserter_put_tuples(in, tuples, n, cid);
	}
	bifang_inserter_end(in);
}

void
bifang_catalog_insert_tail(int64 ledger_id, int64 table_id, int64 first, int64 end,
						   int64 total_bytes, BfView batches, int64 newest_ms, CommandId cid)
{
	Relation rel = bifang_rows_open("tail", RowExclusiveLock);
	Datum values[TAIL_NATTS] = {0};

	Assert(first >= 0 && first < end);
	Assert(batches.len > 0 && total_bytes >= (int64) batches.len);
	values[BIFANG_SLOT(TAIL_LEDGER)] = Int64GetDatum(ledger_id);
	values[BIFANG_SLOT(TAIL_FIRST)] = Int64GetDatum(first);
	values[BIFANG_SLOT(TAIL_END)] = Int64GetDatum(end);
	values[BIFANG_SLOT(TAIL_TOTAL_BYTES)] = Int64GetDatum(total_bytes);
	values[BIFANG_SLOT(TAIL_WRITTEN)] =
		TimestampTzGetDatum(Max(GetCurrentTimestamp(), (newest_ms - BIFANG_UNIX_MSECS) * 1000));
	insert_range(rel, values, batches, cid);
	written.ledger_id = ledger_id;
	written.end = end;
	bifang_conflicts_write_table(table_id);
	table_close(rel, NoLock);
}

int64
bifang_catalog_delete_tail(int64 ledger_id, Snapshot snap)
{
	static const BifangFields rows = {"tail"};
	const int64 deleted =
		bifang_fields_delete_all(&rows, &(BifangLookup){"tail_pkey", {BIFANG_IS(ledger_id)}, snap});

	bifang_catalog_delete_tail_keys(ledger_id, snap);
	return deleted;
}

/* Ends ---------------------------------------------------------------------------------------- */

BifangIndexed
bifang_tail_open(void)
{
	return bifang_indexed_open("tail", "tail_pkey");
}

/* False: there was no tuple. */
static bool
read_row(Relation rel, HeapTuple tuple, Row *out)
{
	Datum values[TAIL_NATTS];
	bool nulls[TAIL_NATTS];

	if (!HeapTupleIsValid(tuple))
		return false;
	bifang_rows_read(rel, tuple, TAIL_NATTS, values, nulls);
	*out = (Row){.first = DatumGetInt64(values[BIFANG_SLOT(TAIL_FIRST)]),
				 .end = DatumGetInt64(values[BIFANG_SLOT(TAIL_END)]),
				 .total_bytes = DatumGetInt64(values[BIFANG_SLOT(TAIL_TOTAL_BYTES)]),
				 .batches = values[BIFANG_SLOT(TAIL_BATCHES)],
				 .written_at = DatumGetTimestampTz(values[BIFANG_SLOT(TAIL_WRITTEN)])};
	return true;
}

/* The index has ledger, end and total bytes. */
static void
keys_behind(ScanKey keys, int64 ledger_id, int64 entry)
{
	bifang_rows_key_int8(&keys[0], TAIL_LEDGER, ledger_id);
	ScanKeyEntryInitialize(&keys[1], 0, TAIL_END, BTGreaterStrategyNumber, InvalidOid, InvalidOid,
						   F_INT8GT, Int64GetDatum(entry));
}

static bool
last_row(BifangIndexed t, int64 ledger_id, int64 files_entry, Snapshot snap, bool reader,
		 BifangTailEnd *out)
{
	ScanKeyData keys[2];
	BifangRows rows;
	HeapTuple tuple;
	Row row;
	bool found;

	keys_behind(keys, ledger_id, files_entry);
	rows = bifang_rows_begin_on(t.rel, t.index, snap, 2, keys);
	rows.tell_conflicts = reader;
	tuple = bifang_rows_previous(&rows);
	found = read_row(t.rel, tuple, &row);
	if (found)
	{
		Assert(row.end > files_entry && row.total_bytes > 0);
		*out = (BifangTailEnd){row.end, row.total_bytes, bifang_rows_is_own(tuple)};
	}
	bifang_rows_end(&rows);
	return found;
}

/* The index hands over all that matches on its page, some hundred rows; so those are asked for
 * first that end where this backend's last one did, or behind it. */
bool
bifang_tail_end(BifangIndexed t, int64 ledger_id, int64 files_entry, Snapshot snap, bool reader,
				BifangTailEnd *out)
{
	return (written.ledger_id == ledger_id && written.end > files_entry &&
			last_row(t, ledger_id, written.end - 1, snap, reader, out)) ||
		   last_row(t, ledger_id, files_entry, snap, reader, out);
}

/* Reading ------------------------------------------------------------------------------------- */

/* Rows that end behind `entry`, ascending. */
static BifangRows
rows_from(Relation rel, int64 ledger_id, int64 entry, Snapshot snap)
{
	ScanKeyData keys[2];

	keys_behind(keys, ledger_id, entry);
	return bifang_rows_begin(rel, "tail_pkey", snap, 2, keys);
}

static bool
first_row(int64 ledger_id, int64 entry, Snapshot snap, Row *out)
{
	Relation rel = bifang_rows_open("tail", AccessShareLock);
	BifangRows rows = rows_from(rel, ledger_id, entry, snap);
	bool found = read_row(rel, bifang_rows_next(&rows), out);

	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return found;
}

int64
bifang_catalog_tail_written_at(int64 ledger_id, int64 entry, Snapshot snap)
{
	Row row;

	return first_row(ledger_id, entry, snap, &row) ? row.written_at : PG_INT64_MAX;
}

int64
bifang_catalog_next_tail_range(int64 ledger_id, int64 entry, Snapshot snap)
{
	Row row;

	if (first_row(ledger_id, entry, snap, &row) && first_row(ledger_id, row.end, snap, &row))
		return row.first;
	return -1;
}

/* begins: it is the first of its range. */
static BfStatus
take_batches(const Row *row, bool begins, BfBuffer *out, BfError *err)
{
	bytea *v = DatumGetByteaPP(row->batches);
	const uint8 *bytes = (const uint8 *) VARDATA_ANY(v);
	size_t n = VARSIZE_ANY_EXHDR(v);
	BfStatus status;

	/* The checksums don't cover it. */
	if (begins && (n < BF_BATCH_HEADER_BYTES || (int64) bf_load64be(bytes) != row->first))
		status = bf_error(err, BF_ERR_CORRUPT, "a row does not begin with entry " INT64_FORMAT,
						  row->first);
	else
		status = bf_buffer_append(out, bytes, n, err);
	if (PointerGetDatum(v) != row->batches)
		pfree(v);
	return status;
}

static BfStatus
read_rows(const Tail *t, int64 first, int64 last, BfBuffer *out, BfError *err)
{
	Relation rel = bifang_rows_open("tail", AccessShareLock);
	BifangRows rows = rows_from(rel, t->ledger_id, first, t->snap);
	BfStatus status = BF_OK;
	Row row;

	for (int64 end = -1; status == BF_OK && read_row(rel, bifang_rows_next(&rows), &row);
		 end = row.end)
	{
		bool begins = row.end != end;

		if (begins && (end > last || row.first > last || out->len >= PIECE_BYTES))
			break;
		status = take_batches(&row, begins, out, err);
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return status;
}

typedef struct Request
{
	const Tail *tail;
	int64 first;
	int64 last;
	BfBuffer *out;
} Request;

static BfStatus
read_in_backend(void *arg, BfError *err)
{
	const Request *r = arg;
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, status = read_rows(r->tail, r->first, r->last, r->out, err), err);
	return status;
}

static BfStatus
read_tail(void *arg, int64_t first, int64_t last, BfBuffer *out, BfError *err)
{
	return bf_owner_call(read_in_backend, &(Request){arg, first, last, out}, err);
}

/* From the beginning, since clocks may go back. Batches are not looked at. */
static int64
end_of_early_rows(const Tail *t, int64 t_ms)
{
	Relation rel = bifang_rows_open("tail", AccessShareLock);
	BifangRows rows = rows_from(rel, t->ledger_id, t->base.first, t->snap);
	int64 end = t->base.first;
	Row row;

	while (read_row(rel, bifang_rows_next(&rows), &row) &&
		   row.written_at / 1000 + BIFANG_UNIX_MSECS < t_ms)
	{
		if (row.end == end) /* a long range, whose other pages need not be read */
		{
			bifang_rows_end(&rows);
			rows = rows_from(rel, t->ledger_id, end, t->snap);
		}
		end = row.end;
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return end;
}

static BfStatus
tail_since(void *arg, int64_t t_ms, int64_t *entry, BfError *err)
{
	return BIFANG_GUARD(*entry = end_of_early_rows(arg, t_ms), err);
}

static BfStatus
tail_keys(void *arg, BfKeyStore *out, BfError *err)
{
	const Tail *t = arg;

	return bifang_tail_keys(t->ledger_id, t->snap, bifang_catalog_tail_written_at, out, err);
}

const BfLogTail *
bifang_tail_new(int64 ledger_id, int64 first, const char *schema_json, Snapshot snap)
{
	Tail *t = palloc(sizeof *t);

	Assert(first >= 0 && snap != NULL);
	t->ledger_id = ledger_id;
	t->snap = snap;
	snprintf(t->name, sizeof t->name, "tail of ledger " INT64_FORMAT, ledger_id);
	t->base = (BfLogTail){.first = first,
						  .name = t->name,
						  .read = read_tail,
						  .arg = t,
						  .since = tail_since,
						  .keys = tail_keys,
						  .schema_json = schema_json};
	return &t->base;
}
