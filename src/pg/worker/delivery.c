/*
 * pg/worker/delivery.c: intents are delivered as soon as their transaction has committed.
 *
 * A backend cannot do that itself, because it is outside of any transaction by then. It starts a
 * background worker, the delivery worker, once it has released its locks, and waits for it as it
 * would for a synchronous standby. So other engines see the change when COMMIT returns. A failure
 * or a cancel is a WARNING: the intents stay, for the pool or bifang.sync().
 *
 * The workers of the pool need no delivery worker. For them, a table's delivery is a job.
 */
#include "pg/worker/internal.h"

#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/release.h"
#include "pg/outside/outside.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

#define ERROR_BYTES 1024
#define LOOK_MS 100
/* Other backends' delivery workers give their slots back within moments. */
#define SLOT_WAIT_MS 2000

/* In dynamic shared memory. The backend reads the results when the delivery worker has ended. */
typedef struct Request
{
	Oid database;
	bool done;
	bool has_withdrawn;
	char error[ERROR_BYTES]; /* of the first intent that still waits */
	char hint[BIFANG_HINT_BYTES];
	int n_tables;
	int64 tables[FLEXIBLE_ARRAY_MEMBER];
} Request;

static dsm_segment *request_segment = NULL; /* from before the commit until the wait has ended */
static bool is_delivery_worker = false;

/* ---- delivering ---- */

typedef struct Pending
{
	int64 table_id; /* 0: of all */
	MemoryContext cxt;
	List *intents;
} Pending;

static void
list_intents(void *arg)
{
	Pending *p = arg;
	MemoryContext old = MemoryContextSwitchTo(p->cxt);

	if (bifang_release_is_served())
		p->intents = bifang_intents(p->table_id);
	MemoryContextSwitchTo(old);
}

static List *
pending_intents(int64 table_id)
{
	Pending p = {table_id, CurrentMemoryContext, NIL};

	(void) bifang_in_transaction(list_intents, &p, "bifang: look for intents");
	return p.intents;
}

typedef struct Attempt
{
	const BifangIntent *intent;
	const char *error;
	BfJobEnd end;
	const char *hint; /* of the error */
} Attempt;

/* Only a delivery worker waits for whoever maintains the table. */
static void
deliver(void *arg)
{
	Attempt *a = arg;

	if (is_delivery_worker || bifang_try_lock_table(a->intent->table.id, BIFANG_TABLE_MAINTAIN))
		bifang_outside_deliver(a->intent);
	else
		a->end = BF_END_POSTPONED;
}

static void
note_error(void *arg)
{
	const Attempt *a = arg;

	if (bifang_try_lock_table(a->intent->table.id, BIFANG_TABLE_MAINTAIN))
		bifang_intent_set_error(a->intent, a->error);
}

/* A table's commits are tried once; *failed has those that were. */
static Attempt
attempt(const BifangIntent *intent, List **failed)
{
	Attempt a = {.intent = intent, .end = BF_END_DONE};

	bifang_foreach (const BifangIntent, other, intent->kind == BIFANG_INTENT_COMMIT ? *failed : NIL)
		if (other->table.id == intent->table.id)
			return a;
	a.error = bifang_in_transaction(
		deliver, &a, psprintf("bifang: deliver %s.%s", intent->table.ns, intent->table.name));
	if (a.error == NULL)
		return a;
	a.end = bifang_end_of(a.error);
	a.hint = pstrdup(bifang_last_hint);
	if (intent->kind == BIFANG_INTENT_COMMIT)
		*failed = lappend(*failed, unconstify(BifangIntent *, intent));
	(void) bifang_in_transaction(note_error, &a, "bifang: note an error");
	return a;
}

BfJobEnd
bifang_deliver_table(int64 table_id)
{
	BfJobEnd end = BF_END_DONE;
	List *failed = NIL;

	bifang_foreach (const BifangIntent, intent, pending_intents(table_id))
	{
		const BfJobEnd own = attempt(intent, &failed).end;

		if (own != BF_END_DONE)
			end = own;
		if (own != BF_END_DONE && own != BF_END_FAILED)
			break;
	}
	return end;
}

/* ---- the delivery worker ---- */

static bool
is_wanted(const Request *e, const BifangIntent *intent)
{
	for (int i = 0; i < e->n_tables; i++)
		if (e->tables[i] == intent->table.id)
			return true;
	return false;
}

/* A later intent may have settled one that failed, as a drop does a refused creation. */
static bool
still_waits(const BifangIntent *intent)
{
	bifang_foreach (const BifangIntent, other, pending_intents(intent->table.id))
		if (other->id == intent->id)
			return true;
	return false;
}

/* If the backend has stopped waiting, the segment is gone, and the pool is left to it.
 */
void
bifang_delivery_main(Datum arg)
{
	dsm_segment *segment = dsm_attach(DatumGetUInt32(arg));
	List *failed = NIL;
	List *errors = NIL;
	Request *e;

	if (segment == NULL)
		proc_exit(0);
	e = dsm_segment_address(segment);
	is_delivery_worker = true;
	bifang_worker_connect(e->database);
	bifang_foreach (const BifangIntent, intent, pending_intents(0))
	{
		Attempt a = is_wanted(e, intent) ? attempt(intent, &failed) : (Attempt){0};

		if (a.error != NULL)
			errors = lappend(errors, memcpy(palloc(sizeof a), &a, sizeof a));
	}
	bifang_foreach (const Attempt, a, errors)
	{
		if (!still_waits(a->intent))
			continue;
		strlcpy(e->error, a->error,
				(Size) pg_mbcliplen(a->error, (int) strlen(a->error), ERROR_BYTES - 1) + 1);
		strlcpy(e->hint, a->hint, sizeof e->hint);
		break;
	}
	e->has_withdrawn = bifang_outside_withdrawals > 0;
	e->done = true;
	proc_exit(0);
}

/* ---- the backend ---- */

void
bifang_delivery_prepare(void)
{
	List *tables = bifang_intents_made();
	Request *e;

	if (tables == NIL || is_delivery_worker || bifang_worker_shared != NULL || !IsUnderPostmaster)
		return;
	request_segment =
		dsm_create(offsetof(Request, tables) + sizeof(int64) * (Size) list_length(tables), 0);
	dsm_pin_mapping(request_segment);
	e = dsm_segment_address(request_segment);
	memset(e, 0, offsetof(Request, tables));
	e->database = MyDatabaseId;
	bifang_foreach (const int64, table_id, tables)
		e->tables[e->n_tables++] = *table_id;
}

/* False: the wait is to end. Interrupts are held, and the transaction has committed whatever comes.
 */
static bool
wait_briefly(void)
{
	static uint32 event = 0;

	if (ProcDiePending || QueryCancelPending)
	{
		QueryCancelPending = false;
		return false;
	}
	(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_MS,
					 bifang_wait_event(&event, "BifangCatalogDelivery"));
	ResetLatch(MyLatch);
	return true;
}

/* Returns why not all was delivered, or NULL. */
static const char *
start_worker(dsm_segment *segment)
{
	const Request *e = dsm_segment_address(segment);
	TimestampTz began = GetCurrentTimestamp();
	BackgroundWorkerHandle *handle;
	BackgroundWorker w;
	pid_t pid;

	bifang_worker_describe(&w, "bifang_delivery_main", "bifang delivery", MyDatabaseId);
	w.bgw_main_arg = UInt32GetDatum(dsm_segment_handle(segment));
	w.bgw_notify_pid = MyProcPid;
	while (!RegisterDynamicBackgroundWorker(&w, &handle))
		if (TimestampDifferenceExceeds(began, GetCurrentTimestamp(), SLOT_WAIT_MS) ||
			!wait_briefly())
			return "all slots of max_worker_processes are in use";
	while (GetBackgroundWorkerPid(handle, &pid) != BGWH_STOPPED)
		if (!wait_briefly())
			return "the wait for the catalog was canceled";
	if (e->error[0] != '\0')
		return e->error;
	return e->done ? NULL : "the background worker has ended early";
}

void
bifang_delivery_start(bool committed)
{
	dsm_segment *segment = request_segment;
	const Request *e;
	const char *hint;
	const char *why;

	if (segment == NULL)
		return;
	request_segment = NULL;
	why = committed ? start_worker(segment) : NULL;
	e = dsm_segment_address(segment);
	hint = why == e->error ? e->hint : "";
	if (why != NULL)
		ereport(
			WARNING,
			(errcode(ERRCODE_WARNING),
			 errmsg("the transaction has committed, but its outside catalog may not have the "
					"change yet: %s",
					why),
			 errhint("%s%sThe background worker and bifang.sync() deliver the change later. The "
					 "view bifang.undelivered shows what is waiting.",
					 hint, hint[0] != '\0' ? " " : "")));
	if (e->has_withdrawn)
		ereport(
			WARNING,
			(errcode(ERRCODE_WARNING),
			 errmsg("the transaction has committed, but a snapshot is withdrawn and not delivered"),
			 errdetail("Its files were removed by another engine, or lacked the encryption that "
					   "the catalog asks for. No row is lost."),
			 errhint("Flush the table again, or leave that to the background worker.")));
	dsm_detach(segment);
}
