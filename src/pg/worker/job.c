/*
 * pg/worker/job.c: what each kind of job does in its transaction.
 *
 * Locks are not queued for. Somebody who has the table for maintenance does the job, or another
 * one, by hand.
 */
#include "pg/maintain/jobs.h"
#include "pg/worker/internal.h"

#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "fmgr.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "nodes/value.h"
#include "parser/parse_func.h"
#include "storage/latch.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/wait_event.h"

#include "pg/catalog/restoring.h"
#include "pg/catalog/work/work.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/ingest/feed/feed.h"
#include "pg/ingest/job/ingest.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/job_history.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/table/ledger/locks.h"

#define LOOK_MS 10
#define COMPACT_PATIENCE_MS 2000

/* What does a job: a function of schema bifang, of the table or of nothing. In a worker,
 * optimize always commits first, which makes it a flush. */
typedef struct JobFunction
{
	const char *name;
	Oid more[2];	  /* types of further arguments; InvalidOid = there are none */
	bool given;		  /* these are false or 0, else NULL */
	const char *text; /* the last one, where it is of that type */
} JobFunction;

static const JobFunction jobs[BF_JOB_COUNT] = {
	[BF_JOB_INGEST] = {"ingest", {INT8OID, BOOLOID}, false, NULL},
	[BF_JOB_SETTLE] = {"settle", {InvalidOid}, false, NULL},
	[BF_JOB_ROLL] = {"roll", {BOOLOID}, true, NULL}, /* does not wait for writers */
	[BF_JOB_FLUSH] = {"optimize", {INT8OID, TEXTOID}, false, "none"},
	[BF_JOB_COMMIT] = {"commit", {InvalidOid}, false, NULL},
	[BF_JOB_OFFLOAD] = {"offload", {InvalidOid}, false, NULL},
	[BF_JOB_OPTIMIZE] = {"optimize",
						 {INT8OID, TEXTOID},
						 false,
						 "none"}, /* files as large as the table says */
	[BF_JOB_COMPACT] = {"optimize", {INT8OID, TEXTOID}, false, "due"},
	[BF_JOB_EXPIRE] = {"expire", {INTERVALOID, INT4OID}, false, NULL}, /* what the table says */
	[BF_JOB_GARBAGE] = {"remove_garbage", {InvalidOid}, false, NULL},
};

/* A role that was a superuser when it made the extension could replace its functions. */
static bool
is_trusted(Oid function)
{
	const Oid owner = GetSysCacheOid1(PROCOID, Anum_pg_proc_proowner, ObjectIdGetDatum(function));

	return superuser_arg(owner) && bifang_is_member(ProcedureRelationId, function);
}

static void
call(const BfJobSubject *b, BfJobKind job, Node *context)
{
	const JobFunction *f = &jobs[job];
	Oid types[3] = {REGCLASSOID, f->more[0], f->more[1]};
	int n = bf_job_is_database(job) ? 0 : 1 + OidIsValid(f->more[0]) + OidIsValid(f->more[1]);
	LOCAL_FCINFO(arguments, 3);
	FmgrInfo info;
	List *name = list_make2(makeString("bifang"), makeString(pstrdup(f->name)));
	Oid function = LookupFuncName(name, n, types, false);

	if (!is_trusted(function))
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("function bifang.%s is not a superuser-owned function of extension bifang_fdw",
					f->name)));
	fmgr_info(function, &info);
	InitFunctionCallInfoData(*arguments, &info, (short) n, InvalidOid, context, NULL);
	arguments->args[0] = (NullableDatum){ObjectIdGetDatum(b->relid), false};
	arguments->args[1] = arguments->args[2] = (NullableDatum){(Datum) 0, !f->given};
	Assert((f->text != NULL) == (f->more[1] == TEXTOID));
	if (f->text != NULL)
		arguments->args[2] = (NullableDatum){CStringGetTextDatum(f->text), false};
	(void) FunctionCallInvoke(arguments);
}

/* Loads that flush every second can hold the lock at each of the scheduler's attempts. Their small
 * files must not pile up meanwhile. */
static bool
lock_for_maintenance(const BfJobSubject *b, BfJobKind job)
{
	for (int waited_ms = 0; !bifang_try_lock_table(b->table_id, BIFANG_TABLE_MAINTAIN);
		 waited_ms += LOOK_MS)
	{
		if (job != BF_JOB_COMPACT || waited_ms >= COMPACT_PATIENCE_MS ||
			bifang_table_is_wanted_alone(b->relid, b->table_id))
			return false;
		(void) WaitLatch(MyLatch, WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_MS, PG_WAIT_EXTENSION);
		CHECK_FOR_INTERRUPTS();
	}
	return true;
}

/* False: another process has the table, or the table is gone. */
static bool
lock_subject(const BfJobSubject *b, BfJobKind job)
{
	if (!ConditionalLockRelationOid(b->relid, BIFANG_WORK_LOCK))
		return false;
	bifang_foreach_oid (child,
						job == BF_JOB_INGEST ? find_inheritance_children(b->relid, NoLock) : NIL)
		if (!ConditionalLockRelationOid(child, AccessShareLock))
			return false;
	return get_rel_name(b->relid) != NULL && bifang_table_is_ours(b->relid) &&
		   lock_for_maintenance(b, job);
}

/* May a running restore still replace the table's lake table by one with the dump's rows? */
static bool
meets_restore(const BfJobSubject *b)
{
	const BifangRestoring *r = bifang_restoring_find(b->relid);

	return r != NULL && r->loader != 0 && r->state == BIFANG_RESTORING_AWAITING;
}

/* The work of garbage removal or of an ingest is committed, also if a part of it has failed. */
static void
commit_and_raise(const ErrorData *failure)
{
	char message[1024];
	int sqlstate;

	if (failure == NULL)
		return;
	sqlstate = failure->sqlerrcode;
	strlcpy(message, failure->message,
			(size_t) pg_mbcliplen(failure->message, (int) strlen(failure->message),
								  sizeof message - 1) +
				1);
	PopActiveSnapshot();
	CommitTransactionCommand();
	StartTransactionCommand();
	ereport(ERROR, (errcode(sqlstate), errmsg_internal("%s", message)));
}

static void
remove_garbage(const BfJobSubject *b)
{
	BifangGarbageJob garbage = {.type = T_Invalid};

	call(b, BF_JOB_GARBAGE, (Node *) &garbage);
	bifang_catalog_forget_work();
	commit_and_raise(garbage.failure);
}

bool
bifang_do_job(const BfJobSubject *b, BfJobKind job, BfJobSetback *setback, const char **obstacle)
{
	BifangIngestJob ingest = {.type = T_Invalid};
	BifangIdentitySwitch before;

	if (job == BF_JOB_GARBAGE)
	{
		remove_garbage(b);
		return true;
	}
	if (meets_restore(b))
	{
		*obstacle = "gave way to a restore";
		return false;
	}
	if (job == BF_JOB_RETENTION)
		return bifang_retention_job(b->relid, b->table_id);
	if (job == BF_JOB_ANALYZE)
		return bifang_analyze_job(b->relid);
	if (job == BF_JOB_VERIFY)
		return bifang_is_mirror(b->relid) ? bifang_mirror_check_job(b->relid, b->table_id)
										  : bifang_feeds_check_job(b->relid, b->table_id);
	if (job == BF_JOB_SWEEP)
	{
		commit_and_raise(bifang_sweep_job(b->relid, b->table_id));
		return true;
	}
	if (!lock_subject(b, job))
		return false;
	before = bifang_become_owner(b->relid);
	/* An ingest runs in a subtransaction, which the move of a flush within it must not outlive. */
	if (job != BF_JOB_INGEST)
		bifang_concurrent_move_begin(b->table_id, setback);
	if (job != BF_JOB_COMPACT || !bifang_compact_concurrently(b->relid))
	{
		const BifangJobHistory routine = bifang_job_history_begin(b->relid);

		call(b, job, job == BF_JOB_INGEST ? (Node *) &ingest : NULL);
		bifang_job_history_end(&routine);
	}
	bifang_concurrent_move_finish();
	bifang_become_again(before);
	commit_and_raise(ingest.failure);
	return true;
}
