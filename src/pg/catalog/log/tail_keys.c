/*
 * pg/catalog/log/tail_keys.c: see tail_keys.h.
 */
#include "pg/catalog/log/tail_keys.h"

#include "access/detoast.h"
#include "access/table.h"
#include "utils/datum.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/error.h"

enum
{
	KEYS_LEDGER = 1,
	KEYS_POSITION,
	KEYS_LAST,
	KEYS_WRITTEN,
	KEYS_RUN,
	KEYS_NATTS = KEYS_RUN
};

typedef struct Run
{
	ItemPointerData row;
	int64 position;
	Datum bytes;
} Run;

typedef struct Keys
{
	int64 ledger_id;
	Snapshot snap;		  /* borrowed */
	BifangWrittenAt when; /* NULL: runs are not going to be read */
	List *runs;			  /* ascending */
	int64 size;
} Keys;

static TimestampTz
written_at(const Keys *k, int64 entry)
{
	return k->when(k->ledger_id, entry, k->snap);
}

static void
list_runs(Keys *k)
{
	Relation rel = bifang_rows_open("tail_keys", AccessShareLock);
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, KEYS_LEDGER, k->ledger_id);
	rows = bifang_rows_begin(rel, "tail_keys_pkey", k->snap, 1, &key);
	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		Run *r = palloc(sizeof *r);
		Datum values[KEYS_NATTS];
		bool nulls[KEYS_NATTS];

		bifang_rows_read(rel, tuple, KEYS_NATTS, values, nulls);
		*r = (Run){tuple->t_self, DatumGetInt64(values[BIFANG_SLOT(KEYS_POSITION)]),
				   datumCopy(values[BIFANG_SLOT(KEYS_RUN)], false, -1)};
		k->runs = lappend(k->runs, r);
		if (k->when != NULL && r->position == k->size &&
			DatumGetTimestampTz(values[BIFANG_SLOT(KEYS_WRITTEN)]) ==
				written_at(k, DatumGetInt64(values[BIFANG_SLOT(KEYS_LAST)])))
			k->size += (int64) toast_raw_datum_size(r->bytes) - VARHDRSZ;
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
}

/* What the row does not have is zeroes, which no checksum takes. */
static void
read_slice(const Keys *k, int64 position, uint8 *to, int32 n)
{
	const Run *r = NULL;
	struct varlena *slice;
	ListCell *lc;

	foreach (lc, k->runs)
		if (((Run *) lfirst(lc))->position <= position)
			r = lfirst(lc);
	Assert(r != NULL && position + n <= k->size);
	slice = detoast_attr_slice((struct varlena *) DatumGetPointer(r->bytes),
							   (int32) (position - r->position), n);
	memset(to, 0, n);
	memcpy(to, VARDATA_ANY(slice), VARSIZE_ANY_EXHDR(slice));
	pfree(slice);
}

static void
delete_from(Relation rel, Keys *k, int64 position)
{
	for (; k->runs != NIL && ((Run *) llast(k->runs))->position >= position;
		 k->runs = list_delete_last(k->runs))
		bifang_rows_delete(rel, &((Run *) llast(k->runs))->row);
}

static void
replace_rows(Keys *k, int64 position, BfView bytes, int64 last)
{
	Relation rel = bifang_rows_open("tail_keys", RowExclusiveLock);
	bytea *run = palloc((Size) bytes.len + VARHDRSZ);
	Datum values[KEYS_NATTS] = {Int64GetDatum(k->ledger_id), Int64GetDatum(position),
								Int64GetDatum(last), TimestampTzGetDatum(written_at(k, last)),
								PointerGetDatum(run)};
	bool nulls[KEYS_NATTS] = {false};

	Assert(position >= 0 && bytes.len > 0);
	SET_VARSIZE(run, bytes.len + VARHDRSZ);
	memcpy(VARDATA(run), bytes.ptr, bytes.len);
	delete_from(rel, k, position);
	bifang_rows_insert(rel, values, nulls);
	pfree(run);
	table_close(rel, NoLock);
}

static BfStatus
read_keys(void *arg, int64_t position, uint8_t *to, size_t n, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, read_slice(arg, position, to, (int32) n), err);
	return status;
}

static BfStatus
replace_keys(void *arg, int64_t position, BfView run, int64_t last, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, replace_rows(arg, position, run, last), err);
	return status;
}

BfStatus
bifang_tail_keys(int64 ledger_id, Snapshot snap, BifangWrittenAt when, BfKeyStore *out,
				 BfError *err)
{
	Keys *k = palloc_extended(sizeof *k, MCXT_ALLOC_NO_OOM);
	volatile BfStatus status = BF_OK;

	if (k == NULL)
		return bf_error(err, BF_ERR_NOMEM, "out of memory");
	*k = (Keys){.ledger_id = ledger_id, .snap = snap, .when = when};
	BIFANG_GUARDED(status, list_runs(k), err);
	*out = (BfKeyStore){k, k->size, read_keys, replace_keys};
	return status;
}

void
bifang_catalog_delete_tail_keys(int64 ledger_id, Snapshot snap)
{
	Keys k = {.ledger_id = ledger_id, .snap = snap};
	Relation rel;

	list_runs(&k);
	if (k.runs == NIL)
		return;
	rel = bifang_rows_open("tail_keys", RowExclusiveLock);
	delete_from(rel, &k, PG_INT64_MIN);
	table_close(rel, NoLock);
}
