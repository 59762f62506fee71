/*
 * pg/catalog/dropped.c: see dropped.h.
 */
#include "pg/catalog/dropped.h"

#include "access/table.h"
#include "access/xact.h"
#include "foreign/foreign.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/catalog.h"
#include "pg/catalog/rows/rows.h"

enum
{
	DROPPED_TABLE = 1,
	DROPPED_UUID,
	DROPPED_CATALOG,
	DROPPED_NAMESPACE,
	DROPPED_NAME,
	DROPPED_LOCATION,
	DROPPED_AT,
	DROPPED_NATTS = DROPPED_AT
};

void
bifang_dropped_insert(const BifangLakeTable *t)
{
	Relation rel = bifang_rows_open("dropped_table", RowExclusiveLock);
	Datum values[DROPPED_NATTS];
	bool nulls[DROPPED_NATTS] = {false};

	values[BIFANG_SLOT(DROPPED_TABLE)] = Int64GetDatum(t->id);
	values[BIFANG_SLOT(DROPPED_UUID)] = CStringGetTextDatum(t->uuid);
	values[BIFANG_SLOT(DROPPED_CATALOG)] = CStringGetTextDatum(t->catalog);
	values[BIFANG_SLOT(DROPPED_NAMESPACE)] = CStringGetTextDatum(t->ns);
	values[BIFANG_SLOT(DROPPED_NAME)] = CStringGetTextDatum(t->name);
	values[BIFANG_SLOT(DROPPED_LOCATION)] =
		bifang_rows_path_datum(bifang_rows_stored_path(t->metadata_location));
	values[BIFANG_SLOT(DROPPED_AT)] = TimestampTzGetDatum(GetCurrentTimestamp());
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
}

static BifangDropped *
read_row(Relation rel, HeapTuple tuple)
{
	BifangDropped *d = palloc0(sizeof *d);
	Datum values[DROPPED_NATTS];
	bool nulls[DROPPED_NATTS];

	bifang_rows_read(rel, tuple, DROPPED_NATTS, values, nulls);
	d->table.id = DatumGetInt64(values[BIFANG_SLOT(DROPPED_TABLE)]);
	d->table.uuid = bifang_rows_text(values, nulls, DROPPED_UUID);
	d->table.catalog = bifang_rows_text(values, nulls, DROPPED_CATALOG);
	d->table.ns = bifang_rows_text(values, nulls, DROPPED_NAMESPACE);
	d->table.name = bifang_rows_text(values, nulls, DROPPED_NAME);
	d->table.metadata_location =
		bifang_rows_full_path(bifang_rows_text(values, nulls, DROPPED_LOCATION));
	d->dropped_at = DatumGetTimestampTz(values[BIFANG_SLOT(DROPPED_AT)]);
	d->tuple = heap_copytuple(tuple);
	return d;
}

List *
bifang_dropped_tables(void)
{
	List *all = NIL;
	Snapshot snap;
	Relation rel;
	BifangRows rows;
	HeapTuple tuple;

	if (!OidIsValid(bifang_rows_find("dropped_table")))
		return NIL;
	/* The lock stays, so that the rows keep their places. */
	rel = bifang_rows_open("dropped_table", AccessShareLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	rows = bifang_rows_begin(rel, NULL, snap, 0, NULL);
	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
		all = lappend(all, read_row(rel, tuple));
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
	return all;
}

bool
bifang_dropped_take(const BifangDropped *d)
{
	Relation rel = bifang_rows_open("dropped_table", RowExclusiveLock);
	bool taken = bifang_rows_lock(rel, d->tuple);

	if (taken)
		bifang_rows_delete(rel, &d->tuple->t_self);
	table_close(rel, NoLock);
	CommandCounterIncrement();
	return taken;
}

const BifangDropped *
bifang_dropped_last(const char *catalog, BifangName name)
{
	List *all = bifang_dropped_tables();
	const BifangDropped *last = NULL;
	ListCell *lc;

	foreach (lc, all)
	{
		const BifangDropped *d = lfirst(lc);

		if (strcmp(d->table.catalog, catalog) == 0 && strcmp(d->table.ns, name.ns) == 0 &&
			strcmp(d->table.name, name.name) == 0 &&
			(last == NULL || d->dropped_at > last->dropped_at))
			last = d;
	}
	return last;
}

const char *
bifang_dropped_hint(const BifangOptions *o, const char *catalog)
{
	if (!bifang_options_own(o) || bifang_options_outside(o) || o->ns == NULL || o->table == NULL ||
		IsInParallelMode() || bifang_dropped_last(catalog, (BifangName){o->ns, o->table}) == NULL)
		return NULL;
	return psprintf("It was dropped. bifang.undrop_table(%s, %s, %s) brings it back.",
					quote_literal_cstr(GetForeignServer(o->serverid)->servername),
					quote_literal_cstr(o->ns), quote_literal_cstr(o->table));
}
