/*
 * pg/catalog/work/sweeps.h: rows of bifang.sweep: the state in which the worker's garbage removal
 * has left each table.
 */
#ifndef BIFANG_PG_CATALOG_WORK_SWEEPS_H
#define BIFANG_PG_CATALOG_WORK_SWEEPS_H

#include "postgres.h"

#include "datatype/timestamp.h"

typedef struct BifangSweepRecord
{
	int64 table_id;
	const char *swept_metadata; /* the table's pointer at the last sweep */
	TimestampTz swept_at;
	const char *searched_metadata; /* at the last sweep that listed its files */
	TimestampTz searched_at;
	TimestampTz waiting_since; /* the earliest grace period that still runs; DT_NOEND = none */
} BifangSweepRecord;

/* As of now; palloc'd. False: the table was never swept. */
extern bool bifang_sweep_record_find(int64 table_id, BifangSweepRecord *out);
extern void bifang_sweep_record_set(const BifangSweepRecord *record);
/* Deletes the rows of tables that have left the catalog. */
extern void bifang_sweep_records_forget(void);

#endif
