/*
 * pg/catalog/work/bad_records.c: see bad_records.h.
 */
#include "pg/catalog/work/bad_records.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/encoding.h"

enum
{
	BAD_TABLE = 1,
	BAD_TOPIC,
	BAD_PARTITION,
	BAD_OFFSET,
	BAD_KEY,
	BAD_VALUE,
	BAD_REASON,
	BAD_SKIPPED,
	BAD_INGESTED,
	BAD_NATTS = BAD_INGESTED
};

bool
bifang_bad_records_are_kept(void)
{
	return OidIsValid(bifang_rows_find("bad_record"));
}

static Datum
bytes_datum(BfView bytes, bool *null)
{
	*null = bytes.ptr == NULL;
	return *null ? (Datum) 0
				 : PointerGetDatum(
					   cstring_to_text_with_len((const char *) bytes.ptr, (int) bytes.len));
}

void
bifang_bad_record_insert(int64 table_id, const char *topic, int32 partition,
						 const BfBadRecord *record)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang bad record", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	Relation rel = bifang_rows_open("bad_record", RowExclusiveLock);
	Datum values[BAD_NATTS];
	bool nulls[BAD_NATTS] = {false};

	values[BIFANG_SLOT(BAD_TABLE)] = Int64GetDatum(table_id);
	values[BIFANG_SLOT(BAD_TOPIC)] = CStringGetTextDatum(topic);
	values[BIFANG_SLOT(BAD_PARTITION)] = Int32GetDatum(partition);
	values[BIFANG_SLOT(BAD_OFFSET)] = Int64GetDatum(record->entry);
	values[BIFANG_SLOT(BAD_KEY)] = bytes_datum(record->key, &nulls[BIFANG_SLOT(BAD_KEY)]);
	values[BIFANG_SLOT(BAD_VALUE)] = bytes_datum(record->value, &nulls[BIFANG_SLOT(BAD_VALUE)]);
	values[BIFANG_SLOT(BAD_REASON)] = CStringGetTextDatum(bifang_shown(record->reason));
	values[BIFANG_SLOT(BAD_SKIPPED)] = BoolGetDatum(record->skipped);
	values[BIFANG_SLOT(BAD_INGESTED)] = TimestampTzGetDatum(GetCurrentTimestamp());
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
}

static bool
is_among(const BifangBadRecords *which, const Datum *values, const bool *nulls)
{
	char *topic;
	bool same;

	if (DatumGetTimestampTz(values[BIFANG_SLOT(BAD_INGESTED)]) >= which->before)
		return false;
	if (which->topic == NULL)
		return true;
	topic = bifang_rows_text(values, nulls, BAD_TOPIC);
	same = strcmp(topic, which->topic) == 0;
	pfree(topic);
	return same && DatumGetInt32(values[BIFANG_SLOT(BAD_PARTITION)]) == which->partition &&
		   DatumGetInt64(values[BIFANG_SLOT(BAD_OFFSET)]) >= which->first_offset;
}

int64
bifang_bad_records_delete(const BifangBadRecords *which)
{
	int64 n = 0;
	ScanKeyData key;
	Relation rel;
	Snapshot snap;
	BifangRows rows;
	HeapTuple tuple;

	if (!bifang_bad_records_are_kept())
		return 0;
	rel = bifang_rows_open("bad_record", RowExclusiveLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_rows_key_int8(&key, BAD_TABLE, which->table_id);
	rows = bifang_rows_begin(rel, "bad_record_table_idx", snap, 1, &key);
	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		Datum values[BAD_NATTS];
		bool nulls[BAD_NATTS];

		CHECK_FOR_INTERRUPTS();
		bifang_rows_read(rel, tuple, BAD_NATTS, values, nulls);
		if (is_among(which, values, nulls) && bifang_rows_lock(rel, tuple))
		{
			bifang_rows_delete(rel, &tuple->t_self);
			n++;
		}
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
	return n;
}
