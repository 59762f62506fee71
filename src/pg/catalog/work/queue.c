/*
 * pg/catalog/work/queue.c: see queue.h.
 */
#include "pg/catalog/work/queue.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"

#define INDEX "garbage_table_idx"

enum
{
	GARBAGE_BYTES = 7
};

typedef struct Row
{
	BifangGarbage g;
	Datum writers;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(g.path) | BIFANG_AS_PATH,
							   AT(g.is_dir),
							   AT(g.xid),
							   AT(g.reason),
							   AT(g.queued_at),
							   AT(g.table_id),
							   AT(g.bytes) | BIFANG_NULL_IF_ZERO,
							   AT(writers)};
static const BifangFields fields = BIFANG_FIELDS("garbage", Row, AT(g.row), columns);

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
	Row row = {*g, g->writers != NULL ? writers_datum(g) : 0};

	row.g.xid = xid;
	return bifang_fields_insert_at(&fields, &row, GetCurrentCommandId(true));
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

static BifangLookup
of_table(int64 table_id, Snapshot snap, LOCKMODE lock)
{
	return (BifangLookup){INDEX, {BIFANG_IS(table_id)}, snap, .lock = lock};
}

List *
bifang_catalog_some_garbage(int64 table_id, bool (*is_wanted)(const void *arg, const char *path),
							const void *arg)
{
	/* The lock stays, so that the rows keep their places. */
	const BifangLookup lookup = of_table(table_id, NULL, AccessShareLock);
	List *found = NIL;
	BifangCursor c;

	bifang_cursor_open(&c, &fields, &lookup);
	while (bifang_cursor_next(&c, NULL))
	{
		const BifangScratch scratch = bifang_scratch_begin_small("bifang queue");
		const bool wanted =
			is_wanted == NULL || is_wanted(arg, ((Row *) bifang_cursor_row(&c))->g.path);

		bifang_scratch_end(scratch);
		CHECK_FOR_INTERRUPTS();
		if (wanted)
			found = lappend(found, bifang_cursor_row(&c));
	}
	bifang_cursor_close(&c);
	bifang_foreach (Row, row, found)
	{
		ArrayType *ids = (ArrayType *) DatumGetPointer(row->writers);

		if (ids == NULL)
			continue;
		row->g.writers = (int64 *) ARR_DATA_PTR(ids);
		row->g.n_writers = ARR_HASNULL(ids) ? 0 : ArrayGetNItems(ARR_NDIM(ids), ARR_DIMS(ids));
	}
	return found;
}

List *
bifang_catalog_garbage(int64 table_id)
{
	return bifang_catalog_some_garbage(table_id, NULL, NULL);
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
	Assert(ItemPointerIsValid(&g->row));
	return bifang_fields_take(&fields, g, false);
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
next_table(int64 after, Snapshot snap)
{
	Row row = {0};

	(void) bifang_fields_find(
		&fields,
		&(BifangLookup){
			INDEX, {BIFANG_BETWEEN(after + 1, PG_INT64_MAX)}, snap, .lock = AccessShareLock},
		&row);
	return row.g.table_id;
}

void
bifang_catalog_forget_garbage(void)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable row;

	for (int64 id = 0; (id = next_table(id, snap)) != 0;)
		bifang_foreach (BifangGarbage, g,
						bifang_catalog_table_by_id(id, snap, &row) ? NIL
																   : bifang_catalog_garbage(id))
		{
			CHECK_FOR_INTERRUPTS();
			(void) bifang_catalog_delete_garbage(g);
		}
	UnregisterSnapshot(snap);
}

static bool
is_same_file(const void *other, const char *path)
{
	return bifang_same_file(path, other);
}

bool
bifang_catalog_is_queued(int64 table_id, const char *path)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang queue");
	const bool found = bifang_catalog_some_garbage(table_id, is_same_file, path) != NIL;

	bifang_scratch_end(scratch);
	return found;
}

int64
bifang_garbage_bytes(int64 table_id, Snapshot snap)
{
	const BifangLookup lookup = of_table(table_id, snap, NoLock);
	int64 sum = 0;
	BifangCursor c;

	bifang_cursor_open(&c, &fields, &lookup);
	while (bifang_cursor_next(&c, NULL))
		sum += DatumGetInt64(bifang_cursor_value(&c, GARBAGE_BYTES));
	bifang_cursor_close(&c);
	return sum;
}
