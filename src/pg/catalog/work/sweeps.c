/*
 * pg/catalog/work/sweeps.c: see queue.h.
 */
#include "pg/catalog/work/queue.h"

#include "access/xact.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"

#define AT(member) BIFANG_MEMBER(BfSweepRecord, member)
static const Size columns[] = {AT(table_id),	AT(swept_metadata) | BIFANG_AS_PATH,
							   AT(swept_at),	AT(searched_metadata) | BIFANG_AS_PATH,
							   AT(searched_at), AT(waiting_since)};
static const BifangFields fields = BIFANG_FIELDS("sweep", BfSweepRecord, BIFANG_NO_MEMBER, columns);

bool
bifang_sweep_record_find(int64 table_id, BfSweepRecord *out)
{
	return bifang_fields_find(&fields, &(BifangLookup){"sweep_pkey", {BIFANG_IS(table_id)}}, out);
}

void
bifang_sweep_record_set(const BfSweepRecord *record)
{
	BifangCursor c;

	bifang_cursor_open(
		&c, &fields,
		&(BifangLookup){"sweep_pkey", {BIFANG_IS(record->table_id)}, .lock = RowExclusiveLock});
	if (!bifang_cursor_next(&c, NULL))
		bifang_fields_insert(&fields, record);
	else if (bifang_rows_try_lock(c.rel, c.tuple))
		bifang_cursor_update(&c, record, NULL);
	bifang_cursor_close(&c);
	CommandCounterIncrement();
}

void
bifang_sweep_records_forget(void)
{
	BfSweepRecord record;
	BifangLakeTable table;
	BifangCursor c;

	bifang_cursor_open(&c, &fields, &(BifangLookup){.lock = RowExclusiveLock});
	while (bifang_cursor_next(&c, &record))
		if (!bifang_catalog_table_by_id(record.table_id, c.snap, &table) &&
			bifang_rows_try_lock(c.rel, c.tuple))
			bifang_cursor_delete(&c);
	bifang_cursor_close(&c);
}
