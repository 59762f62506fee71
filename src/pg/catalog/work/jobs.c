/*
 * pg/catalog/work/jobs.c: see jobs.h.
 */
#include "pg/catalog/work/jobs.h"

#include "access/table.h"
#include "access/xact.h"
#include "commands/sequence.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/settings.h"

/* So many rows take about 130 MB. */
#define JOBS_MAX 500000
/* A long history shrinks in steps, so that a run that is interrupted loses little. */
#define FORGOTTEN_AT_ONCE 250000

enum
{
	JOB_ID = 1,
	JOB_KIND,
	JOB_UUID,
	JOB_NAMESPACE,
	JOB_TABLE,
	JOB_STARTED,
	JOB_ENDED,
	JOB_ROWS,
	JOB_FILES,
	JOB_BYTES,
	JOB_SNAPSHOT,
	JOB_ERROR,
	JOB_TABLE_ID,
	JOB_CATALOG,
	JOB_FAILURES,
	JOB_RETRY,
	JOB_NATTS = JOB_RETRY
};

static int64 last_job_id = 0;

void
bifang_catalog_insert_job(const BifangJob *job)
{
	Relation rel = bifang_rows_open("job", RowExclusiveLock);
	Datum values[JOB_NATTS] = {0};
	bool nulls[JOB_NATTS] = {false};

	Assert(job->table_uuid != NULL && job->rows >= 0 && job->files >= 0 && job->bytes >= 0);
	last_job_id = bifang_rows_new_id("job_id_seq", "job", "job_pkey", JOB_ID);
	values[BIFANG_SLOT(JOB_ID)] = Int64GetDatum(last_job_id);
	values[BIFANG_SLOT(JOB_KIND)] = CStringGetTextDatum(job->kind);
	values[BIFANG_SLOT(JOB_UUID)] = CStringGetTextDatum(job->table_uuid);
	values[BIFANG_SLOT(JOB_NAMESPACE)] = CStringGetTextDatum(job->ns);
	values[BIFANG_SLOT(JOB_TABLE)] = CStringGetTextDatum(job->table);
	values[BIFANG_SLOT(JOB_STARTED)] = TimestampTzGetDatum(job->started_at);
	values[BIFANG_SLOT(JOB_ENDED)] = TimestampTzGetDatum(GetCurrentTimestamp());
	values[BIFANG_SLOT(JOB_ROWS)] = Int64GetDatum(job->rows);
	values[BIFANG_SLOT(JOB_FILES)] = Int64GetDatum(job->files);
	values[BIFANG_SLOT(JOB_BYTES)] = Int64GetDatum(job->bytes);
	values[BIFANG_SLOT(JOB_SNAPSHOT)] = Int64GetDatum(job->snapshot_id);
	nulls[BIFANG_SLOT(JOB_SNAPSHOT)] = job->snapshot_id < 0;
	nulls[BIFANG_SLOT(JOB_ERROR)] = job->error == NULL;
	if (job->error != NULL)
		values[BIFANG_SLOT(JOB_ERROR)] = CStringGetTextDatum(job->error);
	nulls[BIFANG_SLOT(JOB_FAILURES)] = job->error == NULL;
	values[BIFANG_SLOT(JOB_FAILURES)] = Int32GetDatum(job->failures);
	nulls[BIFANG_SLOT(JOB_RETRY)] = job->retry_at == 0;
	values[BIFANG_SLOT(JOB_RETRY)] = TimestampTzGetDatum(job->retry_at);
	values[BIFANG_SLOT(JOB_TABLE_ID)] = Int64GetDatum(job->table_id);
	values[BIFANG_SLOT(JOB_CATALOG)] = CStringGetTextDatum(job->catalog);
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
}

void
bifang_catalog_prolong_job(void)
{
	Relation rel = bifang_rows_open("job", RowExclusiveLock);
	Datum values[JOB_NATTS];
	bool nulls[JOB_NATTS];
	ScanKeyData key;
	Snapshot snap;
	BifangRows rows;
	HeapTuple tuple;

	CommandCounterIncrement();
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_rows_key_int8(&key, JOB_ID, last_job_id);
	rows = bifang_rows_begin(rel, "job_pkey", snap, 1, &key);
	tuple = bifang_rows_next(&rows);
	if (HeapTupleIsValid(tuple) &&
		TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(tuple->t_data)))
	{
		bifang_rows_read(rel, tuple, JOB_NATTS, values, nulls);
		values[BIFANG_SLOT(JOB_ENDED)] = TimestampTzGetDatum(GetCurrentTimestamp());
		bifang_rows_update(rel, &tuple->t_self,
						   heap_form_tuple(RelationGetDescr(rel), values, nulls));
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
}

/* 0: there is no job. */
static int64
newest_job_id(Relation rel, Snapshot snap)
{
	BifangRows rows = bifang_rows_begin(rel, "job_pkey", snap, 0, NULL);
	HeapTuple tuple = bifang_rows_previous(&rows);
	bool is_null;
	const int64 id =
		HeapTupleIsValid(tuple)
			? DatumGetInt64(heap_getattr(tuple, JOB_ID, RelationGetDescr(rel), &is_null))
			: 0;

	bifang_rows_end(&rows);
	return id;
}

void
bifang_catalog_forget_jobs(void)
{
	const TimestampTz now = GetCurrentTimestamp();
	const TimestampTz before = now - (int64) bifang_worker_history_s * USECS_PER_SEC;
	Relation rel = bifang_rows_open("job", RowExclusiveLock);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	const int64 first_kept = newest_job_id(rel, snap) - JOBS_MAX + 1;
	BifangRows rows = bifang_rows_begin(rel, "job_pkey", snap, 0, NULL);
	HeapTuple tuple;

	for (int n = 0; n < FORGOTTEN_AT_ONCE && HeapTupleIsValid(tuple = bifang_rows_next(&rows)); n++)
	{
		Datum values[JOB_NATTS];
		bool nulls[JOB_NATTS];
		TimestampTz ended;
		bool goes;

		CHECK_FOR_INTERRUPTS();
		bifang_rows_read(rel, tuple, JOB_NATTS, values, nulls);
		ended = DatumGetTimestampTz(values[BIFANG_SLOT(JOB_ENDED)]);
		goes = ended < before || DatumGetInt64(values[BIFANG_SLOT(JOB_ID)]) < first_kept;
		/* Later ones are younger, unless the clock was set back. */
		if (!goes && ended <= now)
			break;
		if (goes && bifang_rows_try_lock(rel, tuple))
			bifang_rows_delete(rel, &tuple->t_self);
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
}
