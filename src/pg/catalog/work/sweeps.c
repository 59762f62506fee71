/*
 * pg/catalog/work/sweeps.c: see sweeps.h.
 */
#include "pg/catalog/work/sweeps.h"

#include "access/table.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/tables.h"

enum
{
	SWEEP_TABLE_ID = 1,
	SWEEP_SWEPT_METADATA,
	SWEEP_SWEPT_AT,
	SWEEP_SEARCHED_METADATA,
	SWEEP_SEARCHED_AT,
	SWEEP_WAITING_SINCE,
	SWEEP_NATTS = SWEEP_WAITING_SINCE
};

static BifangSweepRecord
record_from_tuple(Relation rel, HeapTuple tuple)
{
	Datum values[SWEEP_NATTS];
	bool nulls[SWEEP_NATTS];

	bifang_rows_read(rel, tuple, SWEEP_NATTS, values, nulls);
	return (BifangSweepRecord){
		.table_id = DatumGetInt64(values[BIFANG_SLOT(SWEEP_TABLE_ID)]),
		.swept_metadata =
			bifang_rows_full_path(bifang_rows_text(values, nulls, SWEEP_SWEPT_METADATA)),
		.swept_at = DatumGetTimestampTz(values[BIFANG_SLOT(SWEEP_SWEPT_AT)]),
		.searched_metadata =
			bifang_rows_full_path(bifang_rows_text(values, nulls, SWEEP_SEARCHED_METADATA)),
		.searched_at = DatumGetTimestampTz(values[BIFANG_SLOT(SWEEP_SEARCHED_AT)]),
		.waiting_since = DatumGetTimestampTz(values[BIFANG_SLOT(SWEEP_WAITING_SINCE)])};
}

/* A copy; NULL: there is none. */
static HeapTuple
find_tuple(Relation rel, int64 table_id)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, SWEEP_TABLE_ID, table_id);
	rows = bifang_rows_begin(rel, "sweep_pkey", snap, 1, &key);
	tuple = heap_copytuple(bifang_rows_next(&rows));
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	return tuple;
}

bool
bifang_sweep_record_find(int64 table_id, BifangSweepRecord *out)
{
	Relation rel = bifang_rows_open("sweep", AccessShareLock);
	HeapTuple tuple = find_tuple(rel, table_id);

	if (tuple != NULL)
		*out = record_from_tuple(rel, tuple);
	table_close(rel, AccessShareLock);
	return tuple != NULL;
}

void
bifang_sweep_record_set(const BifangSweepRecord *record)
{
	Relation rel = bifang_rows_open("sweep", RowExclusiveLock);
	HeapTuple old = find_tuple(rel, record->table_id);
	Datum values[SWEEP_NATTS] = {
		[BIFANG_SLOT(SWEEP_TABLE_ID)] = Int64GetDatum(record->table_id),
		[BIFANG_SLOT(SWEEP_SWEPT_METADATA)] =
			bifang_rows_path_datum(bifang_rows_stored_path(record->swept_metadata)),
		[BIFANG_SLOT(SWEEP_SWEPT_AT)] = TimestampTzGetDatum(record->swept_at),
		[BIFANG_SLOT(SWEEP_SEARCHED_METADATA)] =
			bifang_rows_path_datum(bifang_rows_stored_path(record->searched_metadata)),
		[BIFANG_SLOT(SWEEP_SEARCHED_AT)] = TimestampTzGetDatum(record->searched_at),
		[BIFANG_SLOT(SWEEP_WAITING_SINCE)] = TimestampTzGetDatum(record->waiting_since)};
	bool nulls[SWEEP_NATTS] = {false};

	if (old == NULL)
		bifang_rows_insert(rel, values, nulls);
	else if (bifang_rows_try_lock(rel, old))
		bifang_rows_update(rel, &old->t_self,
						   heap_form_tuple(RelationGetDescr(rel), values, nulls));
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

void
bifang_sweep_records_forget(void)
{
	Relation rel = bifang_rows_open("sweep", RowExclusiveLock);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangRows rows = bifang_rows_begin(rel, NULL, snap, 0, NULL);
	BifangLakeTable table;
	HeapTuple tuple;

	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		CHECK_FOR_INTERRUPTS();
		if (!bifang_catalog_table_by_id(record_from_tuple(rel, tuple).table_id, snap, &table) &&
			bifang_rows_try_lock(rel, tuple))
			bifang_rows_delete(rel, &tuple->t_self);
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
}
