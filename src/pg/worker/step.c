/*
 * pg/worker/step.c: a transaction of a worker, whose rights it has, and what is told when it fails.
 *
 * The worker is a superuser. What belongs to a table's owner, its options, files, the names of
 * roles in them, is touched with the owner's rights only, in a restricted operation, with a search
 * path that nobody else can put something into.
 */
#include "pg/worker/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/work/jobs.h"
#include "pg/catalog/work/work.h"
#include "pg/dml/change/concurrent_move.h"

char bifang_gave_way[] = "gave way to UPDATE or DELETE";
char bifang_interrupted[] = "gave way to more urgent jobs";
BifangWorkerShared *bifang_worker_shared = NULL;

char bifang_last_hint[BIFANG_HINT_BYTES];

static int last_failure = 0;

static bool
is_interrupted(void)
{
	return last_failure == ERRCODE_QUERY_CANCELED && bifang_worker_shared != NULL &&
		   pg_atomic_read_u32(&bifang_worker_shared->interrupted) != 0;
}

BfJobEnd
bifang_end_of(const char *error)
{
	if (error == NULL)
		return BF_END_DONE;
	if (error == bifang_gave_way)
		return BF_END_POSTPONED;
	if (error == bifang_interrupted)
		return BF_END_INTERRUPTED;
	return ERRCODE_TO_CATEGORY(last_failure) == ERRCODE_CONNECTION_EXCEPTION ? BF_END_UNANSWERED
																			 : BF_END_FAILED;
}

ErrorData *
bifang_try_transaction(BifangWorkFn work, void *arg, const char *activity)
{
	MemoryContext cxt = CurrentMemoryContext;
	ErrorData *volatile error = NULL;

	Assert(!IsTransactionState());
	SetCurrentStatementStartTimestamp();
	pgstat_report_activity(STATE_RUNNING, activity);
	PG_TRY();
	{
		StartTransactionCommand();
		PushActiveSnapshot(GetTransactionSnapshot());
		work(arg);
		PopActiveSnapshot();
		CommitTransactionCommand();
	}
	PG_CATCH();
	{
		HOLD_INTERRUPTS();
		MemoryContextSwitchTo(cxt);
		error = CopyErrorData();
		last_failure = error->sqlerrcode;
		if (bifang_concurrent_move_abort())
			error->message = bifang_gave_way;
		else if (is_interrupted())
			error->message = bifang_interrupted;
		else
			EmitErrorReport();
		FlushErrorState();
		AbortOutOfAnyTransaction();
		RESUME_INTERRUPTS();
	}
	PG_END_TRY();
	MemoryContextSwitchTo(cxt);
	pgstat_report_stat(false);
	pgstat_report_activity(STATE_IDLE, NULL);
	return error;
}

char *
bifang_in_transaction(BifangWorkFn work, void *arg, const char *activity)
{
	const ErrorData *e = bifang_try_transaction(work, arg, activity);

	if (e == NULL)
		return NULL;
	/* A part of a hint could mislead. */
	if (e->hint == NULL ||
		strlcpy(bifang_last_hint, e->hint, BIFANG_HINT_BYTES) >= BIFANG_HINT_BYTES)
		bifang_last_hint[0] = '\0';
	return e->message != NULL ? e->message : pstrdup("unknown error");
}

/* What is remembered ----------------------------------------------------------------------------
 */

typedef struct Failure
{
	const BfJobSubject *subject;
	BfJobKind kind;
	const char *error;
	int32 failures;
	int64 started;
	int64 retry_at;
} Failure;

static bool
name_table(void *arg, const BifangLakeTable *row)
{
	BifangJob *job = arg;

	if (row->id != job->table_id)
		return true;
	job->table_uuid = row->uuid == NULL ? "" : pstrdup(row->uuid);
	job->catalog = pstrdup(row->catalog);
	job->ns = pstrdup(row->ns);
	job->table = pstrdup(row->name);
	return false;
}

static void
write_failure(void *arg)
{
	const Failure *f = arg;
	const BfJobSubject *b = f->subject;
	BifangJob job = {.kind = bf_job_name(f->kind),
					 .table_id = b->table_id,
					 .table_uuid = "",
					 .catalog = "",
					 .ns = "",
					 .table = "",
					 .started_at = f->started,
					 .snapshot_id = -1,
					 .error = f->error,
					 .failures = f->failures,
					 .retry_at = f->retry_at};

	bifang_catalog_visit_tables(name_table, &job);
	bifang_catalog_insert_job(&job);
	if (bf_job_is_recorded(f->kind) || (f->kind == BF_JOB_LOOK && b->table_id != 0))
		bifang_catalog_set_work(&(BifangWork){.table_id = b->table_id,
											  .kind = job.kind,
											  .started_at = f->started,
											  .ended_at = GetCurrentTimestamp(),
											  .failures = f->failures,
											  .retry_at = f->retry_at,
											  .error = f->error});
}

void
bifang_tell_failure(const BfJobSubject *b, BfJobKind job, const char *error, int32 failures,
					int64 started, int64 retry_at)
{
	Failure f = {b, job, error, failures, started, retry_at};

	(void) bifang_in_transaction(write_failure, &f, "bifang: note an error");
}
