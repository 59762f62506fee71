/*
 * pg/worker/keeper.c: the lasting process that looks at the leases of all databases
 * (pg/table/owner/README.md).
 *
 * The server starts it, so it needs no free worker slot. It does one look at a time, and between
 * two looks sends its visitor (visitor.c) into the next database that has something to record or to
 * tell. It never waits for the visitor.
 */
#include "pg/worker/internal.h"

#include <signal.h>
#include <time.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/storage/storage.h"
#include "pg/server/version.h"
#include "pg/worker/scheduler.h"

#define NAP_US USECS_PER_SEC
#define STORE_WAIT_S 3
#define CLOCK_STEP_US_MAX (5 * USECS_PER_SEC)
#define VISIT_US_MAX (60 * USECS_PER_SEC)
#define RETRY_US_MAX (300 * USECS_PER_SEC)
/* No counter tells of a prepared transaction's commit, or of a table's new owner. */
#define REFRESH_US (600 * USECS_PER_SEC)

/* Why a database is to be visited. The later reasons come first. */
typedef enum Reason
{
	REASON_NONE,
	REASON_CHANGES,
	REASON_START,
	REASON_NEWS
} Reason;

typedef struct Database
{
	Oid oid;
	List *leases; /* BifangKeptLease *, owned */
	Reason reason;
	uint32 changes;	  /* bifang_lease_changes() at the last visit */
	uint32 requests;  /* the counter BIFANG_CHANGED_LEASES when it was last read */
	uint32 reminders; /* the same of BIFANG_CHANGED_HAS_LEASES */
	int64 visited_at;
	int64 not_before;
	int failed_visits; /* in a row */
} Database;

static struct
{
	List *databases; /* Database *, in TopMemoryContext */
	bool has_begun;	 /* the databases have been listed */
	int64 listed_at;
	int64 seated_at; /* when the visitor was last seen or registered */
} keeper;

/* The visit under way. */
static struct
{
	Database *database; /* NULL: there is none */
	dsm_segment *segment;
	shm_mq_handle *queue;
	int64 began;
	bool has_report;
	BifangVisitReport report;
	List *handed; /* StringInfo, the leases that have arrived */
} visit;

/* The keeper's time never goes back, and a pause of the machine is no long time. */
static int64
clock_now(void)
{
	static TimestampTz last = 0;
	static int64 now = REFRESH_US;
	const TimestampTz wall = GetCurrentTimestamp();

	now += Min(Max(wall - last, 0), CLOCK_STEP_US_MAX);
	last = wall;
	return now;
}

static void
wake(pg_atomic_uint32 *process)
{
	const pid_t pid = (pid_t) pg_atomic_read_u32(process);

	if (pid != 0)
		(void) kill(pid, SIGUSR1);
}

/* ---- visits ---- */

/* Returns whether a visitor is there. One that has just left comes back by itself. */
static bool
keep_visitor(bool is_needed, int64 now)
{
	BifangKeeperShared *shared = bifang_keeper_shared();
	const bool was_needed = pg_atomic_exchange_u32(&shared->needs_visitor, is_needed) != 0;
	const bool is_there = pg_atomic_read_u32(&shared->visitor) != 0;

	if (was_needed && !is_needed)
		wake(&shared->visitor);
	if (is_there || (is_needed && (!was_needed || now >= keeper.seated_at + NAP_US) &&
					 bifang_visitor_register()))
		keeper.seated_at = now;
	return is_there;
}

static void
begin_visit(Database *d, int64 now)
{
	const Size offset = bifang_visit_queue_offset(list_length(d->leases));
	BifangVisit *task;
	shm_mq *queue;

	visit.segment = dsm_create(offset + BIFANG_QUEUE_BYTES, DSM_CREATE_NULL_IF_MAXSEGMENTS);
	if (visit.segment == NULL)
	{
		d->not_before = now + NAP_US;
		return;
	}
	task = dsm_segment_address(visit.segment);
	task->database = d->oid;
	task->n_verdicts = 0;
	bifang_foreach (const BifangKeptLease, k, d->leases)
		task->verdicts[task->n_verdicts++] = *bifang_kept_lease_verdict(k);
	queue = shm_mq_create((char *) task + offset, BIFANG_QUEUE_BYTES);
	shm_mq_set_receiver(queue, MyProc);
	visit.queue = shm_mq_attach(queue, visit.segment, NULL);
	visit.database = d;
	visit.began = now;
	d->reason = REASON_NONE;
	pg_write_barrier();
	pg_atomic_write_u32(&bifang_keeper_shared()->visit, dsm_segment_handle(visit.segment));
	wake(&bifang_keeper_shared()->visitor);
}

static void
end_visit(void)
{
	pg_atomic_write_u32(&bifang_keeper_shared()->visit, 0);
	shm_mq_detach(visit.queue);
	dsm_detach(visit.segment);
	bifang_foreach (StringInfoData, bytes, visit.handed)
		pfree(bytes->data);
	list_free_deep(visit.handed);
	memset(&visit, 0, sizeof visit);
}

static void
free_leases(List *leases)
{
	bifang_foreach (BifangKeptLease, k, leases)
		bifang_kept_lease_free(k);
	list_free(leases);
}

static void
take_report(Database *d, int64 now)
{
	List *former = d->leases;
	bool is_decided = false;

	bifang_foreach (const BifangKeptLease, k, former)
		is_decided |= bifang_kept_lease_verdict(k)->takes ||
					  bf_lease_is_given_up(&bifang_kept_lease_verdict(k)->known);
	d->leases = NIL;
	bifang_foreach (const StringInfoData, bytes, visit.handed)
		d->leases = lappend(d->leases, bifang_kept_lease_new((BfView){(const uint8 *) bytes->data,
																	  (size_t) bytes->len},
															 former, now));
	free_leases(former);
	d->changes = visit.report.changes;
	d->visited_at = now;
	d->failed_visits = 0;
	if (!is_decided)
		return;
	(void) pg_atomic_fetch_add_u32(&bifang_keeper_shared()->decisions, 1);
	bifang_changed_wake_scheduler();
}

static bool
is_report_complete(void)
{
	return visit.has_report && list_length(visit.handed) == visit.report.n_leases;
}

static void
collect_visit(int64 now)
{
	Database *d = visit.database;
	shm_mq_result result = SHM_MQ_SUCCESS;
	void *message;
	Size n;

	while (!is_report_complete() &&
		   (result = shm_mq_receive(visit.queue, &n, &message, true)) == SHM_MQ_SUCCESS)
	{
		if (visit.has_report)
		{
			visit.handed = lappend(visit.handed, makeStringInfo());
			appendBinaryStringInfo(llast(visit.handed), message, (int) n);
		}
		else
			memcpy(&visit.report, message, sizeof visit.report);
		visit.has_report = true;
	}
	if (is_report_complete())
		take_report(d, now);
	else if (result == SHM_MQ_WOULD_BLOCK && now < visit.began + VISIT_US_MAX)
		return;
	else
	{
		d->reason = Max(d->reason, REASON_START);
		d->not_before = now + Min(NAP_US << Min(d->failed_visits, 10), RETRY_US_MAX);
		d->failed_visits++;
	}
	end_visit();
}

/* ---- databases ---- */

static void
note_reasons(Database *d, int64 now)
{
	const uint32 requests = bifang_changed_count(d->oid, BIFANG_CHANGED_LEASES);
	const uint32 reminders = bifang_changed_count(d->oid, BIFANG_CHANGED_HAS_LEASES);
	const bool has_changed = bifang_lease_changes(d->oid) != d->changes;
	const int64 age = now - d->visited_at;

	bifang_foreach (BifangKeptLease, k, d->leases)
		if (bifang_kept_lease_take_news(k, now))
			d->reason = REASON_NEWS;
	/* Other tables may share a counter, so a counter causes one visit in each nap at most. */
	if (d == visit.database || age < NAP_US)
		return;
	if ((has_changed && (requests != d->requests || d->leases != NIL)) ||
		(reminders != d->reminders && (d->leases == NIL || age >= REFRESH_US)))
		d->reason = Max(d->reason, REASON_CHANGES);
	d->requests = requests;
	d->reminders = reminders;
}

static bool
is_known(Oid oid)
{
	bifang_foreach (const Database, d, keeper.databases)
		if (d->oid == oid)
			return true;
	return false;
}

/* A database that appears later has its first visit when a counter tells of a lease. */
static void
keep_databases(const List *oids)
{
	ListCell *lc;

	foreach (lc, keeper.databases)
	{
		Database *d = lfirst(lc);

		if (list_member_oid(oids, d->oid))
			continue;
		if (d == visit.database)
			end_visit();
		free_leases(d->leases);
		pfree(d);
		keeper.databases = foreach_delete_current(keeper.databases, lc);
	}
	bifang_foreach_oid (oid, oids)
		if (!is_known(oid))
		{
			Database *d = palloc(sizeof *d);

			*d = (Database){.oid = oid, .reason = keeper.has_begun ? REASON_NONE : REASON_START};
			keeper.databases = lappend(keeper.databases, d);
		}
	keeper.has_begun = oids != NIL;
}

static void
find_databases(int64 now)
{
	List *oids;

	keeper.listed_at = now;
	StartTransactionCommand();
	if (bifang_maintained_databases(&oids))
	{
		MemoryContextSwitchTo(TopMemoryContext);
		keep_databases(oids);
	}
	CommitTransactionCommand();
	MemoryContextSwitchTo(TopMemoryContext);
}

/* Of the databases with the same reason, the one that was visited least lately comes first. */
static void
tend_visits(int64 now)
{
	Database *next = NULL;
	bool is_needed = visit.database != NULL;
	bool has_visitor;

	bifang_foreach (Database, d, keeper.databases)
	{
		note_reasons(d, now);
		is_needed |= d->leases != NIL || d->reason != REASON_NONE;
		if (d->reason != REASON_NONE && now >= d->not_before &&
			(next == NULL || d->reason > next->reason ||
			 (d->reason == next->reason && d->visited_at < next->visited_at)))
			next = d;
	}
	has_visitor = keep_visitor(is_needed, now);
	if (has_visitor || next == NULL)
		pg_atomic_write_u32(&bifang_keeper_shared()->worked_at, (uint32) time(NULL));
	if (!has_visitor || next == NULL || visit.database != NULL)
		return;
	if (!bifang_database_is_locked(next->oid))
		begin_visit(next, now);
	else
	{
		next->not_before = now + NAP_US;
		SetLatch(MyLatch);
	}
}

/* ---- looks ---- */

/* Looks at the lease that is most overdue, and returns when to come back. Slow ones come last. */
static int64
look_at_next(int64 now)
{
	BifangKeptLease *next[2] = {NULL, NULL};
	int64 wake_at = now + NAP_US;

	bifang_foreach (const Database, d, keeper.databases)
		bifang_foreach (BifangKeptLease, k, d->leases)
		{
			BifangKeptLease **first = &next[bifang_kept_lease_is_slow(k)];
			const int64 due = bifang_kept_lease_due(k);

			wake_at = Min(wake_at, due);
			if (due <= now && (*first == NULL || due < bifang_kept_lease_due(*first)))
				*first = k;
		}
	if (wake_at > now)
		return wake_at;
	StartTransactionCommand();
	bifang_kept_lease_look(next[0] != NULL ? next[0] : next[1], clock_now);
	CommitTransactionCommand();
	MemoryContextSwitchTo(TopMemoryContext);
	return now;
}

/* ---- the process ---- */

static void
take_signals(void)
{
	CHECK_FOR_INTERRUPTS();
	if (ConfigReloadPending)
	{
		ConfigReloadPending = false;
		ProcessConfigFile(PGC_SIGHUP);
	}
}

/* Parallel queries may take every free slot by the time of the promotion. */
static void
stand_by(void)
{
	take_signals();
	bifang_note_streaming();
	(void) keep_visitor(bifang_worker, clock_now());
}

/* Returns when the next round is. */
static int64
do_round(int64 now)
{
	if (!bifang_worker)
		keep_databases(NIL);
	else if (!keeper.has_begun || now >= keeper.listed_at + NAP_US)
		find_databases(now);
	if (visit.database != NULL)
		collect_visit(now);
	tend_visits(now);
	return look_at_next(now);
}

static void
at_exit(int code, Datum arg)
{
	pg_atomic_write_u32(&bifang_keeper_shared()->keeper, 0);
	pg_atomic_write_u32(&bifang_keeper_shared()->visit, 0);
}

void
bifang_keeper_main(Datum arg)
{
	static uint32 event = 0;

	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	pqsignal(SIGTERM, SignalHandlerForShutdownRequest);
	pqsignal(SIGINT, BIFANG_SIG_IGN);
	BackgroundWorkerUnblockSignals();
	before_shmem_exit(at_exit, 0);
	pg_atomic_write_u32(&bifang_keeper_shared()->keeper, (uint32) MyProcPid);
	bifang_await_promotion(stand_by);
	bifang_note_streaming();
	BackgroundWorkerInitializeConnection(NULL, NULL, 0);
	MemoryContextSwitchTo(TopMemoryContext);
	atomic_store(&bifang_store_host()->hurry_s, STORE_WAIT_S);
	while (!ShutdownRequestPending)
	{
		int64 left_ms;

		take_signals();
		left_ms = do_round(clock_now());
		left_ms = (left_ms - clock_now() + 999) / 1000;
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
						 (long) Max(left_ms, 0),
						 bifang_wait_event(&event, "BifangLeaseKeeperMain"));
		ResetLatch(MyLatch);
	}
	proc_exit(1);
}
