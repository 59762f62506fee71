/*
 * pg/worker/leases.c: the processes that look at a database's leases (pg/table/owner/README.md).
 *
 * A look must not wait behind a long job, so it is no task of the pool. A lasting process for each
 * database would use up the worker slots, so the scheduler starts a short one for each look.
 */
#include "pg/worker/internal.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "utils/memutils.h"

#include "pg/ingest/mirrors.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/storage/storage.h"
#include "pg/server/version.h"
#include "pg/table/owner/lease.h"
#include "pg/worker/scheduler.h"

#define PROMOTION_POLL_MS 200
/* The looks of several databases begin so far apart, and a start without a free slot is repeated.
 */
#define STAGGER_US 50000
/* A silent store must not delay the leases of other warehouses for long. */
#define STORE_WAIT_S 3
/* A look asks for the next one. It may be killed before that, so one request counts for several. */
#define LOOKS_PER_REQUEST 3

/* ---- the scheduler's side ---- */

typedef struct Keeper
{
	Oid database;
	uint32 requests;	 /* the counter BIFANG_CHANGED_LEASES when it was last read */
	uint32 list_changes; /* the counter BIFANG_CHANGED_LIST when the look began */
	bool has_news;		 /* it moved during the look, as it does when a lease is decided */
	int looks_left;
	int64 started_at;
	BackgroundWorkerHandle *process; /* owned; NULL: none runs */
	bool is_found;
} Keeper;

static List *keepers = NIL; /* in TopMemoryContext */

void
bifang_await_promotion(void)
{
	static uint32 event = 0;

	while (RecoveryInProgress())
	{
		bifang_note_streaming();
		bifang_slots_drop_on_standby();
		bifang_standby_prune_caches();
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
						 PROMOTION_POLL_MS, bifang_wait_event(&event, "BifangLauncherMain"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
		if (ShutdownRequestPending)
			proc_exit(1);
	}
	bifang_note_streaming();
}

static Keeper *
keeper_of(Oid database)
{
	bifang_foreach (Keeper, k, keepers)
		if (k->database == database)
			return k;
	keepers = lappend(keepers, palloc0(sizeof(Keeper)));
	((Keeper *) llast(keepers))->database = database;
	return llast(keepers);
}

static bool
is_running(Keeper *k)
{
	pid_t pid;

	if (k->process != NULL && GetBackgroundWorkerPid(k->process, &pid) == BGWH_STOPPED)
	{
		pfree(k->process);
		k->process = NULL;
		k->has_news = k->list_changes != bifang_changed_count(k->database, BIFANG_CHANGED_LIST);
	}
	return k->process != NULL;
}

/* Starts the database's look if it is due, and returns when to come back. */
static int64
tend(Keeper *k, int64 now)
{
	static int64 last_start = 0;
	const uint32 requests = bifang_changed_count(k->database, BIFANG_CHANGED_LEASES);
	const int64 interval = bifang_lease_interval_us();
	BackgroundWorker w;

	if (requests != k->requests)
		k->looks_left = LOOKS_PER_REQUEST;
	k->requests = requests;
	if (now >= k->started_at && now < k->started_at + interval)
		return k->started_at + interval;
	if (is_running(k) || k->looks_left == 0 || bifang_database_is_locked(k->database))
		return now + interval;
	bifang_worker_describe(&w, "bifang_lease_main", "bifang lease", k->database);
	w.bgw_notify_pid = MyProcPid;
	k->list_changes = bifang_changed_count(k->database, BIFANG_CHANGED_LIST);
	if ((now >= last_start && now < last_start + STAGGER_US) ||
		!RegisterDynamicBackgroundWorker(&w, &k->process))
		return now + STAGGER_US;
	last_start = k->started_at = now;
	k->looks_left--;
	return now + interval;
}

int64
bifang_leases_tend(int64 now)
{
	int64 wake = PG_INT64_MAX;
	ListCell *lc;

	for (const BfPoolDatabase *p = bifang_roster.pool.databases; p != NULL; p = p->next)
	{
		const BfRosterDatabase *d = (const BfRosterDatabase *) p;

		if (d->is_found && bifang_changed_count(d->oid, BIFANG_CHANGED_LEASES) != 0)
			keeper_of(d->oid)->is_found = true;
	}
	foreach (lc, keepers)
	{
		Keeper *k = lfirst(lc);

		if (k->is_found)
		{
			const int64 next = tend(k, now);

			wake = Min(wake, next);
			k->is_found = false;
		}
		else if (!is_running(k))
		{
			keepers = foreach_delete_current(keepers, lc);
			pfree(k);
		}
	}
	return Min(wake, now + bifang_lease_interval_us());
}

bool
bifang_leases_take_news(void)
{
	bool has_news = false;

	bifang_foreach (Keeper, k, keepers)
	{
		has_news |= !is_running(k) && k->has_news;
		k->has_news = false;
	}
	return has_news;
}

bool
bifang_leases_need_slot(void)
{
	bool needs = false;

	bifang_foreach (Keeper, k, keepers)
	{
		if (is_running(k))
			return false;
		needs |= k->looks_left > 0;
	}
	return needs;
}

/* ---- the process ---- */

static void
find_leases(void *leases)
{
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);

	*(List **) leases = bifang_leases_to_keep();
	MemoryContextSwitchTo(caller);
}

static void
keep(void *lease)
{
	bifang_lease_keep(lease);
}

void
bifang_lease_main(Datum arg)
{
	List *leases = NIL;

	bifang_worker_connect(DatumGetObjectId(arg));
	if (bifang_in_transaction(find_leases, (void *) &leases, "bifang: find leases") != NULL ||
		leases != NIL)
		bifang_changed_notify(BIFANG_CHANGED_LEASES);
	atomic_store(&bifang_store_host()->hurry_s, STORE_WAIT_S);
	bifang_foreach (BifangLease, lease, leases)
		(void) bifang_in_transaction(keep, lease, "bifang: look at a lease");
	proc_exit(0);
}
