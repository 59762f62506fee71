/*
 * pg/catalog/work/warnings.c: see warnings.h. An extension before version 0.4 keeps none.
 */
#include "pg/catalog/work/warnings.h"

#include "access/table.h"
#include "access/xact.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"

#define TABLE_NAME "warning"
#define DIGITS "0123456789"

enum
{
	WARNING_TABLE = 1,
	WARNING_MESSAGE,
	WARNING_HINT,
	WARNING_AT,
	WARNING_NATTS = WARNING_AT
};

typedef struct Stored
{
	ItemPointerData row;
	const char *message;
	TimestampTz at;
} Stored;

bool
bifang_warnings_are_alike(const char *a, const char *b)
{
	for (bool quoted = false;; a++, b++)
	{
		a += quoted ? 0 : strspn(a, DIGITS);
		b += quoted ? 0 : strspn(b, DIGITS);
		if (*a != *b || *a == '\0')
			return *a == *b;
		quoted ^= *a == '"';
	}
}

/* Stored * */
static List *
warnings_of(Relation rel, int64 table_id)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	List *found = NIL;
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, WARNING_TABLE, table_id);
	rows = bifang_rows_begin(rel, "warning_table_idx", snap, 1, &key);
	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		Stored *s = palloc(sizeof *s);
		Datum values[WARNING_NATTS];
		bool nulls[WARNING_NATTS];

		bifang_rows_read(rel, tuple, WARNING_NATTS, values, nulls);
		*s = (Stored){tuple->t_self, bifang_rows_text(values, nulls, WARNING_MESSAGE),
					  DatumGetTimestampTz(values[BIFANG_SLOT(WARNING_AT)])};
		found = lappend(found, s);
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	return found;
}

/* NULL: there is room for another one. */
static Stored *
replaced_by(const List *stored, const char *message)
{
	Stored *oldest = NULL;
	ListCell *lc;

	foreach (lc, stored)
	{
		Stored *s = lfirst(lc);

		if (bifang_warnings_are_alike(s->message, message))
			return s;
		if (oldest == NULL || s->at < oldest->at)
			oldest = s;
	}
	return list_length(stored) >= BIFANG_WARNINGS_MAX ? oldest : NULL;
}

void
bifang_warning_store(int64 table_id, const char *message, const char *hint)
{
	Datum values[WARNING_NATTS] = {0};
	bool nulls[WARNING_NATTS] = {false};
	Relation rel;
	Stored *replaced;

	if (!bifang_rows_exist(TABLE_NAME))
		return;
	rel = bifang_rows_open(TABLE_NAME, RowExclusiveLock);
	replaced = replaced_by(warnings_of(rel, table_id), message);
	if (replaced != NULL)
		bifang_rows_delete(rel, &replaced->row);
	values[BIFANG_SLOT(WARNING_TABLE)] = Int64GetDatum(table_id);
	values[BIFANG_SLOT(WARNING_MESSAGE)] = CStringGetTextDatum(message);
	nulls[BIFANG_SLOT(WARNING_HINT)] = hint == NULL;
	if (hint != NULL)
		values[BIFANG_SLOT(WARNING_HINT)] = CStringGetTextDatum(hint);
	values[BIFANG_SLOT(WARNING_AT)] = TimestampTzGetDatum(GetCurrentTimestamp());
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

int64
bifang_warnings_delete(int64 table_id, TimestampTz before)
{
	int64 n = 0;
	Relation rel;
	ListCell *lc;

	if (!bifang_rows_exist(TABLE_NAME))
		return 0;
	rel = bifang_rows_open(TABLE_NAME, RowExclusiveLock);
	foreach (lc, warnings_of(rel, table_id))
	{
		Stored *s = lfirst(lc);

		if (s->at >= before)
			continue;
		bifang_rows_delete(rel, &s->row);
		n++;
	}
	table_close(rel, NoLock);
	CommandCounterIncrement();
	return n;
}
