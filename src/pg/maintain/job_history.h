/*
 * pg/maintain/job_history.h: keeps the snapshot history of a job or flush short.
 */
#ifndef BIFANG_PG_MAINTAIN_JOB_HISTORY_H
#define BIFANG_PG_MAINTAIN_JOB_HISTORY_H

#include "postgres.h"

#include "pg/table/table.h"

/* These two calls bracket a job, which moves the pointer of no other table. They keep the history
 * that the job makes small, and take no lock. */
typedef struct BifangJobHistory
{
	Oid relid;		  /* InvalidOid: the job's history stays as it is made */
	bool is_asked;	  /* a user has called for the job */
	bool is_for_load; /* it is the flush for another engine's load */
	struct BifangUploads *uploads;
} BifangJobHistory;

extern BifangJobHistory bifang_job_history_begin(Oid relid);
/* The same for bifang.flush(), whose snapshots last until they expire. */
extern BifangJobHistory bifang_job_history_begin_asked(Oid relid);
extern BifangJobHistory bifang_job_history_begin_for_load(Oid relid);
extern void bifang_job_history_end(const BifangJobHistory *history);
/* Is a flush one snapshot, and the history bounded by counts (iceberg/commit/commit_thin.h)? */
extern bool bifang_history_is_short(const BifangTable *t);

#endif
