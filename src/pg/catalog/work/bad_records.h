/*
 * pg/catalog/work/bad_records.h: rows of bifang.bad_record: the records that bifang.ingest()
 * skipped, or stored with NULLs. They are written in the transaction that moves the ingest offsets
 * past them.
 */
#ifndef BIFANG_PG_CATALOG_WORK_BAD_RECORDS_H
#define BIFANG_PG_CATALOG_WORK_BAD_RECORDS_H

#include "postgres.h"

#include "read/value/decode.h"

/* A filter that selects some bad Kafka records of one lake table. */
typedef struct BifangBadRecords
{
	int64 table_id;
	const char *topic; /* the records' topic; NULL: all topics, partitions and offsets */
	int32 partition;
	int64 first_offset;
	int64 before; /* selects records ingested before this TimestampTz */
} BifangBadRecords;

extern void bifang_bad_record_insert(int64 table_id, const char *topic, int32 partition,
									 const BfBadRecord *record);
/* Deletes the selected records, and returns their number. */
extern int64 bifang_bad_records_delete(const BifangBadRecords *which);
/* Copies one lake table's rows of bifang.bad_record to another lake table. */
extern void bifang_bad_records_copy(int64 from_table_id, int64 to_table_id);

#endif
