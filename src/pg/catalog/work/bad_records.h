/*
 * pg/catalog/work/bad_records.h: rows of bifang.bad_record: the records that bifang.ingest()
 * skipped, or stored with NULLs. They are written in the transaction that moves the ingest offsets
 * past them.
 */
#ifndef BIFANG_PG_CATALOG_WORK_BAD_RECORDS_H
#define BIFANG_PG_CATALOG_WORK_BAD_RECORDS_H

#include "postgres.h"

#include "read/value/decode.h"

/* A selection among the bad records of one lake table. */
typedef struct BifangBadRecords
{
	int64 table_id;
	const char *topic; /* NULL: all, whatever their partition and offset */
	int32 partition;
	int64 first_offset;
	int64 before; /* TimestampTz: those that were ingested earlier */
} BifangBadRecords;

/* False until the extension is updated to a version that has the table. */
extern bool bifang_bad_records_are_kept(void);
extern void bifang_bad_record_insert(int64 table_id, const char *topic, int32 partition,
									 const BfBadRecord *record);
/* Deletes the selected records, and returns their number. */
extern int64 bifang_bad_records_delete(const BifangBadRecords *which);
/* Gives a table copies of all records of another. */
extern void bifang_bad_records_copy(int64 from_table_id, int64 to_table_id);

#endif
