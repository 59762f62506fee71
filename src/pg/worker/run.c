/*
 * pg/worker/run.c: one job of one table.
 *
 *   transaction 1   bifang.work: begun, counted as failed
 *   transaction 2   locks; as the table's owner, the SQL function; bifang.work: succeeded
 *   or, after an error,
 *   transaction 3   bifang.work: the error; bifang.job: a row that shows it
 *
 * A server that the job takes down finds the first row, and leaves the job alone for as long as
 * after any other failure.
 *
 * Locks are not waited for: somebody who has the table for maintenance does the job, or another
 * one, by hand; it is looked at again after the pause. The same holds for an optimize that has
 * given way to an UPDATE or DELETE.
 */
#include "pg/worker/internal.h"

#include "utils/timestamp.h"

#include "pg/catalog/work.h"

/* The run ---------------------------------------------------------------------------------------
 */

typedef struct Run
{
	const BifangSubject *subject;
	BfJobKind job;
	BifangWork work; /* as it is while it runs */
	bool busy;		 /* somebody else is at the table */
} Run;

static void
write_begin(void *arg)
{
	bifang_catalog_set_work(&((Run *) arg)->work);
}

static void
do_job(void *arg)
{
	Run *r = arg;
	BifangWork done = r->work;

	r->busy = !bifang_do_job(r->subject, r->job);
	if (r->busy)
		return;
	done.ended_at = GetCurrentTimestamp();
	done.failures = 0;
	done.retry_at = 0;
	done.error = NULL;
	bifang_catalog_set_work(&done);
}

void
bifang_run_job(BifangSurvey *s, int32 i, BfJobKind job)
{
	const BifangSubject *b = &s->subjects[i];
	BfPolicyTable *t = &s->tables[i];
	BfJobPast *past = &t->past[job];
	BfBacklog before = t->backlog;
	int64 now = GetCurrentTimestamp();
	char *activity = psprintf("bifang: %s %s", bf_job_name(job), b->name);
	char *error;
	Run r = {.subject = b, .job = job};

	r.work = (BifangWork){.table_id = b->table_id,
						  .kind = bf_job_name(job),
						  .started_at = now,
						  .failures = past->failures + 1,
						  .error = "it did not end"};
	r.work.retry_at = now + bf_policy_wait(t->limits.pause, r.work.failures);
	Assert(job < BF_JOB_COUNT && bf_job_is_database(job) == (b->table_id == 0));
	past->started = now;
	error = bifang_in_transaction(write_begin, &r, activity);
	if (error != NULL)
	{
		past->failures++;
		return;
	}
	/* Brokers that are down say nothing about the table's store. */
	error = bifang_in_transaction_on(job == BF_JOB_INGEST ? "" : b->catalog, do_job, &r, activity);
	if (error == bifang_gave_way)
	{
		ereport(LOG, (errmsg("%s of table %s gave way to UPDATE or DELETE and is tried again",
							 bf_job_name(job), b->name)));
		r.busy = true;
	}
	else if (error != NULL)
	{
		past->failures++;
		bifang_tell_failure(b, bf_job_name(job), error, past->failures, now, r.work.retry_at);
		return;
	}
	if (r.busy)
	{
		r.work.failures = past->failures;
		r.work.error = past->failures == 0 ? NULL : r.work.error;
		r.work.retry_at = now + bf_policy_wait(t->limits.pause, past->failures);
		(void) bifang_in_transaction(write_begin, &r, activity);
		return;
	}
	past->failures = 0;
	if (b->table_id != 0)
		bifang_survey_again(s, i);
	bf_policy_ran(t, job, &before, now);
}
