/*
 * pg/catalog/tables/aliases.c: see aliases.h.
 */
#include "pg/catalog/tables/aliases.h"

#include "access/table.h"
#include "access/xact.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"

enum
{
	ALIAS_TABLE = 1,
	ALIAS_CATALOG,
	ALIAS_NAMESPACE,
	ALIAS_NAME,
	ALIAS_NATTS = ALIAS_NAME
};

typedef struct Row
{
	int64 table_id; /* 0: none was found */
	BifangName alias;
	ItemPointerData place;
} Row;

static bool
has_aliases(void)
{
	return OidIsValid(bifang_rows_find("table_alias"));
}

static Row
find_row(const char *index, int n_keys, ScanKey keys)
{
	Row row = {0};
	Snapshot snap;
	Relation rel;
	BifangRows rows;
	HeapTuple tuple;

	if (!has_aliases())
		return row;
	rel = bifang_rows_open("table_alias", AccessShareLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	rows = bifang_rows_begin(rel, index, snap, n_keys, keys);
	tuple = bifang_rows_next(&rows);
	if (HeapTupleIsValid(tuple))
	{
		Datum values[ALIAS_NATTS];
		bool nulls[ALIAS_NATTS];

		bifang_rows_read(rel, tuple, ALIAS_NATTS, values, nulls);
		row.table_id = DatumGetInt64(values[BIFANG_SLOT(ALIAS_TABLE)]);
		row.alias.ns = bifang_rows_text(values, nulls, ALIAS_NAMESPACE);
		row.alias.name = bifang_rows_text(values, nulls, ALIAS_NAME);
		row.place = tuple->t_self;
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, AccessShareLock);
	return row;
}

static Row
row_of(int64 table_id)
{
	ScanKeyData key;

	bifang_rows_key_int8(&key, ALIAS_TABLE, table_id);
	return find_row("table_alias_pkey", 1, &key);
}

BifangName
bifang_alias_of(const BifangLakeTable *t)
{
	Row row = row_of(t->id);

	return row.table_id != 0 ? row.alias : (BifangName){t->ns, t->name};
}

int64
bifang_alias_holder(const char *catalog, BifangName alias)
{
	ScanKeyData keys[3];

	bifang_rows_key_text(&keys[0], ALIAS_CATALOG, catalog);
	bifang_rows_key_text(&keys[1], ALIAS_NAMESPACE, alias.ns);
	bifang_rows_key_text(&keys[2], ALIAS_NAME, alias.name);
	return find_row("table_alias_name_idx", 3, keys).table_id;
}

void
bifang_alias_delete(int64 table_id)
{
	Row row = row_of(table_id);
	Relation rel;

	if (row.table_id == 0)
		return;
	rel = bifang_rows_open("table_alias", RowExclusiveLock);
	bifang_rows_delete(rel, &row.place);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

void
bifang_alias_set(int64 table_id, const char *catalog, BifangName alias)
{
	Datum values[ALIAS_NATTS] = {0};
	bool nulls[ALIAS_NATTS] = {false};
	Relation rel;

	if (!has_aliases())
		return;
	bifang_alias_delete(table_id);
	values[BIFANG_SLOT(ALIAS_TABLE)] = Int64GetDatum(table_id);
	values[BIFANG_SLOT(ALIAS_CATALOG)] = CStringGetTextDatum(catalog);
	nulls[BIFANG_SLOT(ALIAS_NAMESPACE)] = nulls[BIFANG_SLOT(ALIAS_NAME)] = alias.name == NULL;
	if (alias.name != NULL)
	{
		values[BIFANG_SLOT(ALIAS_NAMESPACE)] = CStringGetTextDatum(alias.ns);
		values[BIFANG_SLOT(ALIAS_NAME)] = CStringGetTextDatum(alias.name);
	}
	rel = bifang_rows_open("table_alias", RowExclusiveLock);
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}
