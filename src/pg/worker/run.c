/*
 * pg/worker/run.c: one task: a job, and then a look at its table.
 *
 *   transaction 1   bifang.work: begun, counted as failed
 *   transaction 2   the job (job.c); bifang.work: succeeded
 *   or, after an error,
 *   transaction 3   bifang.work: the error; bifang.job: a row that shows it
 *
 * A server that the job takes down finds the first row, and leaves the job alone for as long as
 * after any other failure. A job that finds its table busy, or gives way, has not failed. It is
 * tried again after the pause. Each look removes the failures of jobs that the table needs no more.
 */
#include "pg/worker/internal.h"

#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/work/work.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

typedef struct Run
{
	const BfJobTask *task;
	BfJobOutcome *outcome;
	int64 started;
	char *activity;
	BifangWork work;	  /* as it is while it runs */
	bool busy;			  /* somebody else is at the table */
	const char *obstacle; /* who that is, for the view bifang.lag; NULL: it is not known */
} Run;

static int64
retry_time(const Run *r, int32 failures, bool unanswered)
{
	const BfJobPast past = {.started = r->started, .failures = failures, .unanswered = unanswered};

	return bf_policy_retry_time(&past, bifang_worker_naptime_s * USECS_PER_SEC);
}

static BfJobEnd
fail(const Run *r, BfJobKind job, const char *error)
{
	const BfJobEnd end = bifang_end_of(error);
	const int32 failures = job == r->task->job ? r->task->past.failures + 1 : 1;

	if (end == BF_END_FAILED || end == BF_END_UNANSWERED)
		bifang_tell_failure(&r->task->subject, job, error, failures, r->started,
							retry_time(r, failures, end == BF_END_UNANSWERED));
	return end;
}

/* ---- looks ---- */

static void
list_tables(void *arg)
{
	Run *r = arg;

	r->outcome = bifang_list_tables(r->outcome);
}

/* A mirror always needs an ingest, but one by hand shows that the cause of a failure is gone. */
static bool
was_ingested_since(const BifangWork *w, Oid relid)
{
	return bf_job_find(w->kind) == BF_JOB_INGEST && w->ended_at != 0 &&
		   bifang_mirror_progress(relid).applied_at > w->ended_at;
}

/* A run that has not ended may be running, or may have taken the server down. Its row stays for as
 * long as the job has any work, so that the pause holds. */
static bool
is_needless(const BifangWork *w, const BfSurvey *seen)
{
	const BfPolicyTable table = {.backlog = seen->backlog, .limits = seen->limits};
	const BfJobKind job = bf_job_find(w->kind);

	return job == BF_JOB_LOOK || job == BF_JOB_NONE ||
		   !bf_policy_needs(&table, job,
							w->ended_at != 0 ? GetCurrentTimestamp() : BF_TIME_NEVER - 1);
}

/* Only a run that succeeds would replace a failure, and a job that is not needed never runs. */
static void
look_at_table(void *arg)
{
	const Run *r = arg;
	BfJobOutcome *o = r->outcome;

	o->looked = bifang_look(&r->task->subject, o);
	if (!o->looked)
		return;
	bifang_foreach (const BifangWork, w,
					bifang_catalog_work_of_table(r->task->subject.table_id, GetActiveSnapshot()))
	{
		if (w->error == NULL ||
			!(is_needless(w, &o->seen) || was_ingested_since(w, r->task->subject.relid)))
			continue;
		bifang_catalog_forget_run(w);
		o->needless |= BF_JOB_BIT(bf_job_find(w->kind));
	}
}

/* Other engines may have removed the files that the table has here, so its catalog comes first. */
static BfJobEnd
look(Run *r)
{
	const BfJobSubject *b = &r->task->subject;
	const char *error;

	if (b->table_id == 0)
		return bifang_end_of(bifang_in_transaction(list_tables, r, "bifang: look for tables"));
	if (r->task->job == BF_JOB_LOOK)
		r->outcome->unanswered =
			bifang_end_of(bifang_follow_if_due(b, &r->outcome->seen)) == BF_END_UNANSWERED;
	error = bifang_in_transaction(look_at_table, r, "bifang: look at tables");
	if (error != NULL)
		return fail(r, BF_JOB_LOOK, error);
	return r->outcome->looked ? BF_END_DONE : BF_END_POSTPONED;
}

/* ---- jobs ---- */

static void
write_work(void *arg)
{
	bifang_catalog_set_work(&((Run *) arg)->work);
}

/* The view bifang.lag shows the last failure while the job is tried again. */
static void
note_start(void *arg)
{
	BifangWork w = ((Run *) arg)->work;
	const BifangWork *last =
		w.failures > 1 ? bifang_catalog_work_of(w.table_id, w.kind, GetActiveSnapshot()) : NULL;

	if (last != NULL && last->error != NULL)
		w.error = last->error;
	bifang_catalog_set_work(&w);
}

static void
do_job(void *arg)
{
	Run *r = arg;
	BifangWork done = r->work;

	r->busy = !bifang_do_job(&r->task->subject, r->task->job, &r->outcome->setback, &r->obstacle);
	if (r->busy)
		return;
	done.ended_at = GetCurrentTimestamp();
	done.failures = 0;
	done.retry_at = 0;
	done.error = NULL;
	bifang_catalog_set_work(&done);
}

/* The view bifang.lag shows the reason. */
static void
note_setback(Run *r, int32 failures, const char *reason)
{
	r->work.ended_at = GetCurrentTimestamp();
	r->work.failures = failures;
	r->work.retry_at = retry_time(r, failures + r->outcome->idle, false);
	r->work.error = reason;
	(void) bifang_in_transaction(write_work, r, r->activity);
}

static BfJobEnd
run_job(Run *r)
{
	const BfJobTask *task = r->task;
	const int32 failures = task->past.failures;
	const char *name = bf_job_name(task->job);
	const char *error;

	r->work = (BifangWork){.table_id = task->subject.table_id,
						   .kind = name,
						   .started_at = r->started,
						   .failures = failures + 1,
						   .retry_at = retry_time(r, failures + 1, false),
						   .error = "it did not end"};
	error = bifang_in_transaction(note_start, r, r->activity);
	if (error != NULL)
		return bifang_end_of(error);
	r->outcome->setback = task->setback;
	if (task->job == BF_JOB_COMPACT)
		error = bifang_follow_now(&task->subject, &r->outcome->seen);
	if (error == NULL)
		error = bifang_in_transaction(do_job, r, r->activity);
	if (error == bifang_gave_way || error == bifang_interrupted)
	{
		ereport(LOG,
				(errmsg("%s of table %s %s and is tried again", name, task->subject.name, error)));
		note_setback(r, failures, error);
	}
	else if (r->busy)
		note_setback(r, failures,
					 failures == 0 ? r->obstacle : "the table was busy after a failure");
	return r->busy ? BF_END_POSTPONED : fail(r, task->job, error);
}

/* What is not delivered at once is found by the look, and becomes a job. */
static void
look_after_job(Run *r)
{
	const BfJobTask *task = r->task;
	BfJobOutcome *o = r->outcome;

	if (bf_job_asks_server(task->job))
		o->seen.whole_at = 0;
	if (task->subject.outside && task->job != BF_JOB_DELIVER && bf_job_asks_server(task->job))
		o->unanswered = bifang_deliver_table(task->subject.table_id) == BF_END_UNANSWERED;
	o->unanswered |= look(r) == BF_END_UNANSWERED;
	if (!o->looked)
		return;
	o->idle =
		bf_policy_ran_in_vain(task->job, &task->seen.backlog, &o->seen.backlog) ? o->idle + 1 : 0;
	if (o->idle > 0 && task->job == BF_JOB_FLUSH)
		note_setback(r, 0, "moved no rows");
}

BfJobOutcome *
bifang_run_task(const BfJobTask *task)
{
	Run r = {.task = task,
			 .outcome = palloc(sizeof *r.outcome),
			 .started = GetCurrentTimestamp(),
			 .activity = psprintf("bifang: %s %s", bf_job_name(task->job), task->subject.name)};
	BfJobEnd end;

	*r.outcome =
		(BfJobOutcome){.idle = task->past.idle, .setback = task->setback, .seen = task->seen};
	if (task->job == BF_JOB_LOOK)
		end = look(&r);
	else if (task->job == BF_JOB_DELIVER)
		end = bifang_deliver_table(task->subject.table_id);
	else
		end = run_job(&r);
	if (end == BF_END_DONE && task->job != BF_JOB_LOOK && OidIsValid(task->subject.relid))
		look_after_job(&r);
	r.outcome->end = end;
	return r.outcome;
}
