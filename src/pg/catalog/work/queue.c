/*
 * pg/catalog/work/queue.c: see queue.h.
 */
#include "pg/catalog/work/queue.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "utils/xid8.h"

#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/remove.h"

#define INDEX "garbage_table_idx"

enum
{
	GARBAGE_PATH = 1,
	GARBAGE_IS_DIR,
	GARBAGE_XID,
	GARBAGE_REASON,
	GARBAGE_QUEUED,
	GARBAGE_TABLE_ID,
	GARBAGE_BYTES,
	GARBAGE_WRITERS,
	GARBAGE_NATTS = GARBAGE_WRITERS
};

static Datum
writers_datum(const BifangGarbage *g)
{
	Datum *ids = palloc(sizeof *ids * (Size) g->n_writers);

	for (int i = 0; i < g->n_writers; i++)
		ids[i] = Int64GetDatum(g->writers[i]);
	return PointerGetDatum(construct_array(ids, g->n_writers, INT8OID, sizeof(int64),
										   FLOAT8PASSBYVAL, TYPALIGN_DOUBLE));
}

static ItemPointerData
insert_row(const BifangGarbage *g, FullTransactionId xid)
{
	Relation rel = bifang_rows_open("garbage", RowExclusiveLock);
	BifangInserter *inserter = bifang_inserter_begin(rel);
	ItemPointerData row;
	Datum values[GARBAGE_NATTS] = {0};
	bool nulls[GARBAGE_NATTS] = {false};

	values[BIFANG_SLOT(GARBAGE_PATH)] = bifang_rows_path_datum(bifang_rows_stored_path(g->path));
	values[BIFANG_SLOT(GARBAGE_IS_DIR)] = BoolGetDatum(g->is_dir);
	values[BIFANG_SLOT(GARBAGE_XID)] = FullTransactionIdGetDatum(xid);
	values[BIFANG_SLOT(GARBAGE_REASON)] = CStringGetTextDatum(g->reason);
	values[BIFANG_SLOT(GARBAGE_QUEUED)] = TimestampTzGetDatum(g->queued_at);
	values[BIFANG_SLOT(GARBAGE_TABLE_ID)] = Int64GetDatum(g->table_id);
	values[BIFANG_SLOT(GARBAGE_BYTES)] = Int64GetDatum(g->bytes);
	nulls[BIFANG_SLOT(GARBAGE_BYTES)] = g->bytes <= 0;
	nulls[BIFANG_SLOT(GARBAGE_WRITERS)] = g->writers == NULL;
	if (g->writers != NULL)
		values[BIFANG_SLOT(GARBAGE_WRITERS)] = writers_datum(g);
	row = bifang_inserter_put(inserter, values, nulls, GetCurrentCommandId(true));
	bifang_inserter_end(inserter);
	table_close(rel, NoLock);
	return row;
}

void
bifang_catalog_queue(const BifangGarbage *g)
{
	(void) insert_row(g, GetTopFullTransactionId());
}

void
bifang_catalog_insert_garbage(const char *path, bool is_dir, const char *reason)
{
	bifang_catalog_insert_garbage_since(path, is_dir, reason, GetCurrentTimestamp());
}

void
bifang_catalog_insert_garbage_since(const char *path, bool is_dir, const char *reason,
									TimestampTz since)
{
	bifang_catalog_queue(&(BifangGarbage){
		.path = unconstify(char *, path), .is_dir = is_dir, .reason = reason, .queued_at = since});
}

/* The scripts that update earlier releases read the queue before it has its last columns. */
static bool
knows_tables(Relation rel)
{
	return RelationGetDescr(rel)->natts != GARBAGE_QUEUED;
}

static BifangGarbage *
garbage_from_tuple(Relation rel, HeapTuple tuple)
{
	BifangGarbage *g = palloc0(sizeof *g);
	Datum values[GARBAGE_NATTS];
	bool nulls[GARBAGE_NATTS];

	bifang_rows_read(rel, tuple, knows_tables(rel) ? GARBAGE_NATTS : GARBAGE_QUEUED, values, nulls);
	g->path = bifang_rows_full_path(bifang_rows_text(values, nulls, GARBAGE_PATH));
	g->is_dir = DatumGetBool(values[BIFANG_SLOT(GARBAGE_IS_DIR)]);
	g->xid = DatumGetFullTransactionId(values[BIFANG_SLOT(GARBAGE_XID)]);
	g->reason = bifang_rows_text(values, nulls, GARBAGE_REASON);
	g->row = tuple->t_self;
	g->queued_at = DatumGetTimestampTz(values[BIFANG_SLOT(GARBAGE_QUEUED)]);
	if (!knows_tables(rel))
		return g;
	g->table_id = DatumGetInt64(values[BIFANG_SLOT(GARBAGE_TABLE_ID)]);
	if (!nulls[BIFANG_SLOT(GARBAGE_BYTES)])
		g->bytes = DatumGetInt64(values[BIFANG_SLOT(GARBAGE_BYTES)]);
	if (!nulls[BIFANG_SLOT(GARBAGE_WRITERS)])
	{
		ArrayType *ids = DatumGetArrayTypePCopy(values[BIFANG_SLOT(GARBAGE_WRITERS)]);

		g->writers = (int64 *) ARR_DATA_PTR(ids);
		g->n_writers = ARR_HASNULL(ids) ? 0 : ArrayGetNItems(ARR_NDIM(ids), ARR_DIMS(ids));
	}
	return g;
}

static BifangRows
begin_rows_of(Relation rel, int64 table_id, Snapshot snap)
{
	ScanKeyData key;

	bifang_rows_key_int8(&key, GARBAGE_TABLE_ID, table_id);
	if (table_id == 0 && !knows_tables(rel))
		return bifang_rows_begin(rel, NULL, snap, 0, NULL);
	return bifang_rows_begin(rel, INDEX, snap, 1, &key);
}

List *
bifang_catalog_garbage(int64 table_id)
{
	Relation rel = bifang_rows_open("garbage", AccessShareLock);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangRows rows = begin_rows_of(rel, table_id, snap);
	HeapTuple tuple;
	List *found = NIL;

	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		CHECK_FOR_INTERRUPTS();
		found = lappend(found, garbage_from_tuple(rel, tuple));
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock); /* the rows keep their places */
	return found;
}

bool
bifang_catalog_lock_garbage(const BifangGarbage *g)
{
	Relation rel = bifang_rows_open("garbage", RowExclusiveLock);
	HeapTupleData tuple = {.t_self = g->row};
	bool locked = bifang_rows_try_lock(rel, &tuple);

	table_close(rel, NoLock);
	return locked;
}

bool
bifang_catalog_delete_garbage(const BifangGarbage *g)
{
	ItemPointerData row = g->row;
	Relation rel;

	Assert(ItemPointerIsValid(&row));
	if (!bifang_catalog_lock_garbage(g))
		return false;
	rel = bifang_rows_open("garbage", RowExclusiveLock);
	bifang_rows_delete(rel, &row);
	table_close(rel, NoLock);
	return true;
}

bool
bifang_catalog_move_garbage(BifangGarbage *g)
{
	if (!bifang_catalog_delete_garbage(g))
		return false;
	g->row = insert_row(g, g->xid);
	return true;
}

/* 0: no row has a greater table_id. */
static int64
next_table(Relation rel, int64 after, Snapshot snap)
{
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;
	int64 id = 0;

	ScanKeyInit(&key, GARBAGE_TABLE_ID, BTGreaterStrategyNumber, F_INT8GT, Int64GetDatum(after));
	rows = bifang_rows_begin(rel, INDEX, snap, 1, &key);
	if (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
		id = garbage_from_tuple(rel, tuple)->table_id;
	bifang_rows_end(&rows);
	return id;
}

void
bifang_catalog_forget_garbage(void)
{
	Relation rel = bifang_rows_open("garbage", AccessShareLock);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable row;
	ListCell *lc;

	for (int64 id = 0; (id = next_table(rel, id, snap)) != 0;)
		foreach (lc, bifang_catalog_table_by_id(id, snap, &row) ? NIL : bifang_catalog_garbage(id))
		{
			CHECK_FOR_INTERRUPTS();
			(void) bifang_catalog_delete_garbage(lfirst(lc));
		}
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
}

bool
bifang_catalog_is_queued(int64 table_id, const char *path)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang queue", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	bool found = false;
	ListCell *lc;

	foreach (lc, bifang_catalog_garbage(table_id))
	{
		CHECK_FOR_INTERRUPTS();
		found = found || bifang_same_file(((BifangGarbage *) lfirst(lc))->path, path);
	}
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
	return found;
}

int64
bifang_garbage_bytes(int64 table_id, Snapshot snap)
{
	Relation rel = bifang_rows_open("garbage", AccessShareLock);
	BifangRows rows = begin_rows_of(rel, table_id, snap);
	HeapTuple tuple;
	int64 sum = 0;

	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		bool is_null;
		Datum bytes = heap_getattr(tuple, GARBAGE_BYTES, RelationGetDescr(rel), &is_null);

		CHECK_FOR_INTERRUPTS();
		sum += is_null ? 0 : DatumGetInt64(bytes);
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return sum;
}
