/*
 * pg/catalog/key/declared.c: see key.h.
 */
#include "pg/catalog/key/key.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "utils/array.h"
#include "utils/snapmgr.h"

#include "pg/catalog/key/entries.h"
#include "pg/catalog/key/runs.h"
#include "pg/catalog/rows/mapper.h"

typedef struct Row
{
	int64 table_id;
	Datum field_ids;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(table_id), AT(field_ids) | BIFANG_AS_DATUM};
static const BifangFields fields = BIFANG_FIELDS("primary_key", Row, BIFANG_NO_MEMBER, columns);

static void
read_ids(ArrayType *ids, BfIceIdentifier *out)
{
	out->n = ArrayGetNItems(ARR_NDIM(ids), ARR_DIMS(ids));
	if (out->n < 1 || out->n > BF_ICE_IDENTIFIER_MAX || ARR_HASNULL(ids))
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("a row of \"bifang.primary_key\" has no valid list of fields")));
	memcpy(out->ids, ARR_DATA_PTR(ids), (size_t) out->n * sizeof *out->ids);
}

bool
bifang_key_find(int64 table_id, Snapshot snap, BifangKey *out)
{
	Row row;

	out->table_id = table_id;
	if (!bifang_fields_find(&fields,
							&(BifangLookup){"primary_key_pkey", {BIFANG_IS(table_id)}, snap}, &row))
		return false;
	read_ids(DatumGetArrayTypeP(row.field_ids), &out->is);
	pfree(DatumGetPointer(row.field_ids));
	return true;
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
	Datum ids[BF_ICE_IDENTIFIER_MAX];
	Row row = {table_id};

	Assert(is->n > 0);
	bifang_key_forget(table_id);
	for (int32 i = 0; i < is->n; i++)
		ids[i] = Int32GetDatum(is->ids[i]);
	row.field_ids =
		PointerGetDatum(construct_array(ids, is->n, INT4OID, sizeof(int32), true, TYPALIGN_INT));
	bifang_fields_insert(&fields, &row);
	CommandCounterIncrement();
}
