/*
 * pg/catalog/tail_keys.c: see tail_keys.h.
 */
#include "pg/catalog/tail_keys.h"

#include "access/detoast.h"
#include "access/table.h"
#include "catalog/indexing.h"
#include "utils/datum.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows.h"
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

/* What the core asks for. */
typedef struct Call
{
	Keys *keys;
	int64 position;
	uint8_t *to;
	BfView bytes; /* of reading, their length alone */
	int64 last;
} Call;

static BfStatus
guarded(void (*work)(const Call *c), const Call *c, BfError *err)
{
	MemoryContext cxt = CurrentMemoryContext;
	BfStatus status;

	PG_TRY();
	{
		work(c);
		status = BF_OK;
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		status = bifang_keep_error(err);
	}
	PG_END_TRY();
	return status;
}

static TimestampTz
written_at(const Keys *k, int64 entry)
{
	return k->when(k->ledger_id, entry, k->snap);
}

static void
list_runs(const Call *c)
{
	Relation rel = bifang_rows_open("tail_keys", AccessShareLock);
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, KEYS_LEDGER, c->keys->ledger_id);
	rows = bifang_rows_begin(rel, "tail_keys_pkey", c->keys->snap, 1, &key);
	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		Run *r = palloc(sizeof *r);
		Datum values[KEYS_NATTS];
		bool nulls[KEYS_NATTS];

		bifang_rows_read(rel, tuple, KEYS_NATTS, values, nulls);
		*r = (Run){tuple->t_self, DatumGetInt64(values[BIFANG_SLOT(KEYS_POSITION)]),
				   datumCopy(values[BIFANG_SLOT(KEYS_RUN)], false, -1)};
		c->keys->runs = lappend(c->keys->runs, r);
		if (c->keys->when != NULL && r->position == c->keys->size &&
			DatumGetTimestampTz(values[BIFANG_SLOT(KEYS_WRITTEN)]) ==
				written_at(c->keys, DatumGetInt64(values[BIFANG_SLOT(KEYS_LAST)])))
			c->keys->size += (int64) toast_raw_datum_size(r->bytes) - VARHDRSZ;
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
}

/* What the row does not have is zeroes, which no checksum takes. */
static void
read_slice(const Call *c)
{
	const Run *r = NULL;
	struct varlena *slice;
	ListCell *lc;

	foreach (lc, c->keys->runs)
		if (((Run *) lfirst(lc))->position <= c->position)
			r = lfirst(lc);
	Assert(r != NULL && c->position + c->bytes.len <= c->keys->size);
	slice = detoast_attr_slice((struct varlena *) DatumGetPointer(r->bytes),
							   (int32) (c->position - r->position), (int32) c->bytes.len);
	memset(c->to, 0, c->bytes.len);
	memcpy(c->to, VARDATA_ANY(slice), VARSIZE_ANY_EXHDR(slice));
	pfree(slice);
}

static void
delete_from(Relation rel, Keys *k, int64 position)
{
	for (; k->runs != NIL && ((Run *) llast(k->runs))->position >= position;
		 k->runs = list_delete_last(k->runs))
		CatalogTupleDelete(rel, &((Run *) llast(k->runs))->row);
}

static void
replace_rows(const Call *c)
{
	Relation rel = bifang_rows_open("tail_keys", RowExclusiveLock);
	bytea *run = palloc((Size) c->bytes.len + VARHDRSZ);
	Datum values[KEYS_NATTS] = {
		Int64GetDatum(c->keys->ledger_id), Int64GetDatum(c->position), Int64GetDatum(c->last),
		TimestampTzGetDatum(written_at(c->keys, c->last)), PointerGetDatum(run)};
	bool nulls[KEYS_NATTS] = {false};

	Assert(c->position >= 0 && c->bytes.len > 0);
	SET_VARSIZE(run, c->bytes.len + VARHDRSZ);
	memcpy(VARDATA(run), c->bytes.ptr, c->bytes.len);
	delete_from(rel, c->keys, c->position);
	bifang_rows_insert(rel, values, nulls);
	pfree(run);
	table_close(rel, NoLock);
}

static BfStatus
read_keys(void *arg, int64_t position, uint8_t *to, size_t n, BfError *err)
{
	return guarded(read_slice, &(Call){arg, position, to, {NULL, (uint32_t) n}, -1}, err);
}

static BfStatus
replace_keys(void *arg, int64_t position, BfView run, int64_t last, BfError *err)
{
	return guarded(replace_rows, &(Call){arg, position, NULL, run, last}, err);
}

BfStatus
bifang_tail_keys(int64 ledger_id, Snapshot snap, BifangWrittenAt when, BfKeyStore *out,
				 BfError *err)
{
	Keys *k = palloc_extended(sizeof *k, MCXT_ALLOC_NO_OOM);

	if (k == NULL)
		return bf_error(err, BF_ERR_NOMEM, "out of memory");
	*k = (Keys){.ledger_id = ledger_id, .snap = snap, .when = when};
	BF_TRY(guarded(list_runs, &(Call){.keys = k}, err));
	*out = (BfKeyStore){k, k->size, read_keys, replace_keys};
	return BF_OK;
}

void
bifang_catalog_delete_tail_keys(int64 ledger_id, Snapshot snap)
{
	Keys k = {.ledger_id = ledger_id, .snap = snap};
	Relation rel;

	list_runs(&(Call){.keys = &k});
	if (k.runs == NIL)
		return;
	rel = bifang_rows_open("tail_keys", RowExclusiveLock);
	delete_from(rel, &k, PG_INT64_MIN);
	table_close(rel, NoLock);
}
