/*
 * pg/maintain/job_history.h: keeps the snapshot history of a job or flush short.
 */
#ifndef BIFANG_PG_MAINTAIN_JOB_HISTORY_H
#define BIFANG_PG_MAINTAIN_JOB_HISTORY_H

#include "postgres.h"

#include "iceberg/commit/commit_thin.h"
#include "pg/table/table.h"

/*
 * State for keeping a job's snapshot history short. bifang_job_history_begin and _end bracket the
 * job, and take no lock. The job must commit to no other table.
 */
typedef struct BifangJobHistory
{
	Oid relid;		  /* the job's table; InvalidOid: the job's history stays as it is made */
	bool is_asked;	  /* a user has called for the job */
	bool is_for_load; /* the job is a flush for another engine that loads the table */
	BfIceChanged changed;
	struct BifangUploads *uploads;
} BifangJobHistory;

extern BifangJobHistory bifang_job_history_begin(Oid relid);
/*
 * Begins the history of a user's bifang.flush(), whose snapshots last until they expire. The
 * history stays as it is made unless the table is managed, is in no outside catalog, and has a
 * short history (iceberg/commit/commit_thin.h).
 */
extern BifangJobHistory bifang_job_history_begin_asked(Oid relid);
extern BifangJobHistory bifang_job_history_begin_for_load(Oid relid);
extern void bifang_job_history_end(const BifangJobHistory *history);

#endif
