/*
 * pg/catalog/key/declared.c: see declared.h.
 */
#include "pg/catalog/key/declared.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "utils/array.h"
#include "utils/snapmgr.h"

#include "pg/catalog/key/entries.h"
#include "pg/catalog/key/runs.h"
#include "pg/catalog/rows/rows.h"

enum
{
	KEY_TABLE = 1,
	KEY_FIELDS,
	KEY_NATTS = KEY_FIELDS
};

static void
read_ids(Relation rel, HeapTuple tuple, BfIceIdentifier *out)
{
	Datum values[KEY_NATTS];
	bool nulls[KEY_NATTS];
	ArrayType *ids;

	bifang_rows_read(rel, tuple, KEY_NATTS, values, nulls);
	ids = DatumGetArrayTypeP(values[BIFANG_SLOT(KEY_FIELDS)]);
	out->n = ArrayGetNItems(ARR_NDIM(ids), ARR_DIMS(ids));
	if (out->n < 1 || out->n > BF_ICE_IDENTIFIER_MAX || ARR_HASNULL(ids))
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("a row of \"bifang.primary_key\" has no valid list of fields")));
	memcpy(out->ids, ARR_DATA_PTR(ids), (size_t) out->n * sizeof *out->ids);
}

bool
bifang_key_find(int64 table_id, Snapshot snap, BifangKey *out)
{
	Relation rel;
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	if (!bifang_rows_exist("primary_key"))
		return false;
	rel = bifang_rows_open("primary_key", AccessShareLock);
	bifang_rows_key_int8(&key, KEY_TABLE, table_id);
	rows = bifang_rows_begin(rel, "primary_key_pkey", snap, 1, &key);
	tuple = bifang_rows_next(&rows);
	out->table_id = table_id;
	if (tuple != NULL)
		read_ids(rel, tuple, &out->is);
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return tuple != NULL;
}

bool
bifang_key_has_field(int64 table_id, const BfField *field)
{
	BifangKey key;

	if (field == NULL || !bifang_key_find(table_id, SnapshotSelf, &key))
		return false;
	for (int32 i = 0; i < key.is.n; i++)
		if (key.is.ids[i] == field->id)
			return true;
	return false;
}

void
bifang_key_forget(int64 table_id)
{
	BifangKey key;

	if (!bifang_key_find(table_id, SnapshotSelf, &key))
		return;
	CommandCounterIncrement();
	bifang_rows_delete_of("primary_key", "primary_key_pkey", table_id);
	bifang_key_entries_drop(table_id);
	bifang_key_runs_drop(table_id);
	CommandCounterIncrement();
}

void
bifang_key_declare(int64 table_id, const BfIceIdentifier *is)
{
	Relation rel = bifang_rows_open("primary_key", RowExclusiveLock);
	Datum ids[BF_ICE_IDENTIFIER_MAX];
	Datum values[KEY_NATTS] = {Int64GetDatum(table_id)};
	bool nulls[KEY_NATTS] = {false};

	Assert(is->n > 0);
	bifang_key_forget(table_id);
	for (int32 i = 0; i < is->n; i++)
		ids[i] = Int32GetDatum(is->ids[i]);
	values[BIFANG_SLOT(KEY_FIELDS)] =
		PointerGetDatum(construct_array(ids, is->n, INT4OID, sizeof(int32), true, TYPALIGN_INT));
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}
