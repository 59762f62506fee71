/*
 * pg/catalog/work/bad_records.c: see bad_records.h.
 */
#include "pg/catalog/work/bad_records.h"

#include "utils/timestamp.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

typedef struct Row
{
	int64 table_id;
	char *topic;
	int32 partition;
	int64 offset;
	BfView key;
	BfView value;
	char *reason;
	bool skipped;
	TimestampTz ingested_at;
} Row;

#define KEY_COLUMN 5
#define VALUE_COLUMN 6

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(table_id),
							   AT(topic),
							   AT(partition),
							   AT(offset),
							   AT(key) | BIFANG_AS_VIEW,
							   AT(value) | BIFANG_AS_VIEW,
							   AT(reason),
							   AT(skipped),
							   AT(ingested_at)};
static const BifangFields fields = BIFANG_FIELDS("bad_record", Row, BIFANG_NO_MEMBER, columns);

void
bifang_bad_record_insert(int64 table_id, const char *topic, int32 partition,
						 const BfBadRecord *record)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang bad record");

	bifang_fields_insert(&fields,
						 &(Row){table_id, pstrdup(topic), partition, record->entry, record->key,
								record->value, pstrdup(bifang_shown(record->reason)),
								record->skipped, GetCurrentTimestamp()});
	bifang_scratch_end(scratch);
}

static bool
is_among(const BifangBadRecords *which, const Row *row)
{
	return row->ingested_at < which->before &&
		   (which->topic == NULL ||
			(strcmp(row->topic, which->topic) == 0 && row->partition == which->partition &&
			 row->offset >= which->first_offset));
}

int64
bifang_bad_records_delete(const BifangBadRecords *which)
{
	int64 n = 0;
	BifangCursor c;
	Row row;

	bifang_cursor_open(&c, &fields,
					   &(BifangLookup){"bad_record_table_idx",
									   {BIFANG_IS(which->table_id)},
									   .lock = RowExclusiveLock});
	while (bifang_cursor_next(&c, &row))
	{
		if (is_among(which, &row) && bifang_rows_lock(c.rel, c.tuple))
		{
			bifang_cursor_delete(&c);
			n++;
		}
		pfree(row.topic);
		pfree(row.reason);
	}
	bifang_cursor_close(&c);
	return n;
}

/* Returns a bytea column of the current row, which the mapper writes but does not read. */
static BfView
bytes_of(const BifangCursor *c, AttrNumber column)
{
	const Datum value = bifang_cursor_value(c, column);
	const bytea *bytes;

	if (value == 0)
		return (BfView){NULL, 0};
	bytes = DatumGetByteaPP(value);
	return (BfView){(const uint8_t *) VARDATA_ANY(bytes), (uint32) VARSIZE_ANY_EXHDR(bytes)};
}

void
bifang_bad_records_copy(int64 from_table_id, int64 to_table_id)
{
	BifangCursor c;
	Row row;

	bifang_cursor_open(&c, &fields,
					   &(BifangLookup){"bad_record_table_idx",
									   {BIFANG_IS(from_table_id)},
									   .lock = RowExclusiveLock});
	while (bifang_cursor_next(&c, &row))
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang bad record");

		row.table_id = to_table_id;
		row.key = bytes_of(&c, KEY_COLUMN);
		row.value = bytes_of(&c, VALUE_COLUMN);
		bifang_fields_insert(&fields, &row);
		bifang_scratch_end(scratch);
		pfree(row.topic);
		pfree(row.reason);
	}
	bifang_cursor_close(&c);
}
