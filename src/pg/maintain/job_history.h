/*
 * pg/maintain/job_history.h: keeps the history that background workers make small.
 *
 * A worker brackets each job with these two calls, in the job's transaction and with the table
 * locked for maintenance. The job's snapshots are marked, older marked ones are thinned
 * (iceberg/commit/commit_thin.h), and of the job's metadata files only one remains.
 */
#ifndef BIFANG_PG_MAINTAIN_JOB_HISTORY_H
#define BIFANG_PG_MAINTAIN_JOB_HISTORY_H

#include "postgres.h"

#include "pg/table/uploads.h"

typedef struct BifangJobHistory
{
	Oid relid;
	int64 age_s;		  /* below 0: the history is left as it is */
	int64 heads_sequence; /* when the job began */
	BifangUploads *uploads;
} BifangJobHistory;

extern BifangJobHistory bifang_job_history_begin(Oid relid);
extern void bifang_job_history_end(const BifangJobHistory *routine);

#endif
