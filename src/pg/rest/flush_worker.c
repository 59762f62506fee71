/*
 * pg/rest/flush_worker.c: a flush in a process of its own.
 *
 * An ingest calls the functions of constraints and casts with the owner's rights. Another role's
 * session is no place for that: its temporary tables, its settings and the types in its compiled
 * functions would all reach that code.
 *
 * A load promises what a SELECT sees, and a SELECT of a mirror needs no source. So while the worker
 * is slow, the session asks whether the sources answer. If one does not, or if a mirror's ingest
 * fails, another worker flushes without that source.
 */
#include "pg/rest/internal.h"

#include "access/xact.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
#include "utils/wait_event.h"

#include "pg/admin/calls/flush.h"
#include "pg/catalog/feeds.h"
#include "pg/ingest/job/ingest.h"
#include "pg/server/attempt.h"
#include "pg/server/roles.h"
#include "pg/worker/worker.h"

#define LOOK_MS 10
#define OUTAGE_LOOK_MS 500
#define TEXT_BYTES 1024

typedef struct Request
{
	Oid database;
	Oid relid;
	int lock_timeout_ms;

	/* Results. */
	bool is_committed;
	int sqlerrcode; /* 0: no error was caught */
	char message[TEXT_BYTES];
	char hint[TEXT_BYTES];

	Oid left_out[FLEXIBLE_ARRAY_MEMBER]; /* as for bifang_ingest_without; InvalidOid ends them */
} Request;

static void
flush_as_owner(void *arg)
{
	const Request *request = arg;
	const BifangIdentitySwitch before = bifang_become_owner(request->relid);
	List *left_out = NIL;

	for (const Oid *oid = request->left_out; OidIsValid(*oid); oid++)
		left_out = lappend_oid(left_out, *oid);
	bifang_flush_for_load(request->relid, left_out);
	bifang_become_again(before);
}

static void
copy_text(char to[TEXT_BYTES], const char *text)
{
	strlcpy(to, text, (size_t) pg_mbcliplen(text, (int) strlen(text), TEXT_BYTES - 1) + 1);
}

void
bifang_rest_flush_main(Datum arg)
{
	dsm_segment *segment = dsm_attach(DatumGetUInt32(arg));
	const ErrorData *error;
	Request *request;

	if (segment == NULL)
		proc_exit(0);
	request = dsm_segment_address(segment);
	bifang_worker_connect(request->database);
	bifang_worker_follow_settings();
	SetConfigOption("lock_timeout", psprintf("%d", request->lock_timeout_ms), PGC_SUSET,
					PGC_S_OVERRIDE);
	SetCurrentStatementStartTimestamp();
	StartTransactionCommand();
	PushActiveSnapshot(GetTransactionSnapshot());
	error = bifang_attempt(flush_as_owner, request);
	if (error != NULL)
	{
		request->sqlerrcode = error->sqlerrcode;
		copy_text(request->message, error->message);
		copy_text(request->hint, error->hint != NULL ? error->hint : "");
		/* The detail can show a row of the source, which the asking role may not be allowed to see.
		 */
		ereport(LOG, (errmsg("the flush for a load has failed: %s", error->message),
					  error->detail != NULL ? errdetail_internal("%s", error->detail) : 0));
	}
	PopActiveSnapshot();
	CommitTransactionCommand();
	request->is_committed = request->sqlerrcode == 0;
	proc_exit(0);
}

static BackgroundWorkerHandle *
start_worker(dsm_segment *segment)
{
	BackgroundWorkerHandle *handle;
	BackgroundWorker w;

	bifang_worker_describe(&w, "bifang_rest_flush_main", "bifang flush", MyDatabaseId);
	w.bgw_main_arg = UInt32GetDatum(dsm_segment_handle(segment));
	w.bgw_notify_pid = MyProcPid;
	for (int64 waited_ms = 0; !RegisterDynamicBackgroundWorker(&w, &handle); waited_ms += LOOK_MS)
	{
		if (waited_ms >= LockTimeout)
			ereport(ERROR, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
							errmsg("no background worker is free for the flush"),
							errhint("Raise max_worker_processes.")));
		(void) WaitLatch(MyLatch, WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_MS, PG_WAIT_EXTENSION);
		CHECK_FOR_INTERRUPTS();
	}
	return handle;
}

typedef struct Outages
{
	Oid relid;
	const List *known;
	List *found;
} Outages;

/* Ends with an error, which releases its locks: the worker must not wait behind DDL that waits for
 * them. */
static void
look_for_outages(void *arg)
{
	Outages *o = arg;

	SetConfigOption("lock_timeout", "100", PGC_USERSET, PGC_S_SESSION);
	o->found = bifang_ingest_outages(o->relid, o->known);
	elog(ERROR, "the sources were asked");
}

static List *
new_outages(Oid relid, const List *known)
{
	Outages o = {relid, known};

	(void) bifang_attempt(look_for_outages, &o);
	return o.found;
}

/* Waits for the worker's end. Returns the outages for which it was stopped, if any. */
static List *
await_worker(BackgroundWorkerHandle *worker, Oid relid, const List *left_out)
{
	List *outages = NIL;
	pid_t pid;

	while (GetBackgroundWorkerPid(worker, &pid) != BGWH_STOPPED)
	{
		const int events = WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
									 OUTAGE_LOOK_MS, PG_WAIT_EXTENSION);

		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
		if ((events & WL_TIMEOUT) != 0 && outages == NIL)
			outages = new_outages(relid, left_out);
		if (outages != NIL)
			TerminateBackgroundWorker(worker);
	}
	return outages;
}

/* Returns further sources to leave out, if the flush may succeed without them. */
static List *
try_flush(Oid relid, const List *left_out, Request *result)
{
	const int n = list_length(left_out);
	dsm_segment *segment = dsm_create(sizeof(Request) + sizeof(Oid) * (Size) (n + 1), 0);
	Request *request = dsm_segment_address(segment);
	List *outages;

	*request = (Request){.database = MyDatabaseId, .relid = relid, .lock_timeout_ms = LockTimeout};
	for (int i = 0; i <= n; i++)
		request->left_out[i] = i < n ? list_nth_oid(left_out, i) : InvalidOid;
	outages = await_worker(start_worker(segment), relid, left_out);
	*result = *request;
	dsm_detach(segment);
	if (result->is_committed)
		return NIL;
	if (outages != NIL || result->sqlerrcode == 0 ||
		result->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE ||
		ERRCODE_TO_CATEGORY(result->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK)
		return outages;
	return n == 0 && bifang_is_mirror(relid) ? list_make1_oid(relid) : new_outages(relid, left_out);
}

void
bifang_rest_flush_in_worker(Oid relid)
{
	List *left_out = NIL, *more;
	Request result;

	while ((more = try_flush(relid, left_out, &result)) != NIL)
		left_out = list_concat(left_out, more);
	if (result.sqlerrcode != 0)
		ereport(ERROR, (errcode(result.sqlerrcode), errmsg_internal("%s", result.message),
						result.hint[0] != '\0' ? errhint("%s", result.hint) : 0));
	if (!result.is_committed)
		ereport(ERROR, (errcode(ERRCODE_QUERY_CANCELED),
						errmsg("the background worker of the flush has ended early"),
						errhint("The server's log has the reason.")));
}
