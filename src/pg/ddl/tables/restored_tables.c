/*
 * pg/ddl/tables/restored_tables.c: lake tables whose foreign tables a restore has dropped
 * (restore.h).
 */
#include "pg/ddl/tables/ownership.h"

#include "access/table.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

enum
{
	KEPT_TABLE = 1,
	KEPT_AT,
	KEPT_NATTS = KEPT_AT
};

typedef struct Kept
{
	int64 table_id;
	Oid user;
	bool was_managed;
} Kept;

static List *kept_tables; /* Kept *, newest first */

/* Deletes the table's row, and all that are too old. Returns whether its row still counted. */
static bool
take_row(Relation rel, int64 table_id)
{
	const TimestampTz oldest = GetCurrentTimestamp() - USECS_PER_DAY;
	BifangRows rows = bifang_rows_begin(rel, NULL, SnapshotSelf, 0, NULL);
	bool found = false;
	HeapTuple tuple;

	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		Datum values[KEPT_NATTS];
		bool nulls[KEPT_NATTS];
		bool is_own;
		bool counts;

		bifang_rows_read(rel, tuple, KEPT_NATTS, values, nulls);
		is_own = DatumGetInt64(values[BIFANG_SLOT(KEPT_TABLE)]) == table_id;
		counts = DatumGetTimestampTz(values[BIFANG_SLOT(KEPT_AT)]) >= oldest;
		if ((is_own || !counts) && bifang_rows_lock(rel, tuple))
			bifang_rows_delete(rel, &tuple->t_self);
		found |= is_own && counts;
	}
	bifang_rows_end(&rows);
	return found;
}

/* The table is missing before the extension's update, and while the extension is being dropped. */
static bool
renew_row(int64 table_id, bool again)
{
	const Oid relid = bifang_rows_find("kept_table");
	Datum values[KEPT_NATTS] = {Int64GetDatum(table_id),
								TimestampTzGetDatum(GetCurrentTimestamp())};
	bool nulls[KEPT_NATTS] = {false};
	Relation rel;
	bool found;

	if (!OidIsValid(relid))
		return false;
	rel = table_open(relid, RowExclusiveLock);
	found = take_row(rel, table_id);
	if (again)
		bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	CommandCounterIncrement();
	return found;
}

bool
bifang_restored_table_take(const BifangLakeTable *row)
{
	return renew_row(row->id, false);
}

bool
bifang_restored_table_note(const BifangLakeTable *row, bool managed)
{
	const Kept kept = {row->id, GetUserId(), managed};
	MemoryContext old;

	if (!bifang_session_restores_dump())
		return false;
	old = MemoryContextSwitchTo(TopMemoryContext);
	kept_tables = lcons(memcpy(palloc(sizeof kept), &kept, sizeof kept), kept_tables);
	MemoryContextSwitchTo(old);
	(void) renew_row(row->id, true);
	return true;
}

bool
bifang_restored_table_has(const BifangLakeTable *row, bool as_owner)
{
	bifang_foreach (const Kept, k, bifang_session_restores_dump() ? kept_tables : NIL)
		if (k->table_id == row->id && (!as_owner || (k->was_managed && k->user == GetUserId())))
			return true;
	return false;
}
