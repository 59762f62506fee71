/*
 * pg/worker/launcher.c: the scheduler's process, and bifang.start_worker().
 *
 *   preloaded       one launcher, started by the server: minds all databases
 *   start_worker()  one for its database, started by that call; goes with the database, or when
 *                   there is no extension in it any more, and with the server
 *
 * After each nap it reads pg_database and the counters of changed tables. While there are workers
 * it reads pg_database every second, because whoever drops, renames, moves or copies a database
 * waits five seconds for them to leave.
 */
#include "pg/maintain/lag.h"
#include "pg/maintain/backlog.h"
#include "pg/server/activity.h"
#include "pg/server/changed.h"
#include "pg/server/host.h"
#include "pg/worker/internal.h"

#include <signal.h>

#include "access/xact.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/worker/scheduler.h"
#include "pg/table/ledger/locks.h"

PG_FUNCTION_INFO_V1(bifang_start_worker);

#define RESTART_S 5
#define WATCH_US USECS_PER_SEC

/* Found nothing to work for so many times in a row. */
#define ABSENT_MAX 2

static bool preloaded = false;

typedef struct Launcher
{
	Oid only; /* InvalidOid: it minds all databases */
	int64 napped_at;
	int64 watched_at;
	bool has_reloaded;
	bool says_it_runs; /* it holds BIFANG_ROLE_WORKER */
} Launcher;

static void
at_exit(int code, Datum arg)
{
	bifang_pool_terminate(true);
}

/* One of a single database that is not started again has code 0. */
static void
take_signals(Launcher *l)
{
	CHECK_FOR_INTERRUPTS();
	if (ShutdownRequestPending)
		proc_exit(OidIsValid(l->only) ? 0 : 1);
	if (ConfigReloadPending)
	{
		ConfigReloadPending = false;
		ProcessConfigFile(PGC_SIGHUP);
		l->has_reloaded = true;
		bifang_pool_renew();
	}
}

static void
watch_databases(Launcher *l, int64 now)
{
	const BfRosterDatabase *d;

	l->watched_at = now;
	if (bifang_worker)
		bifang_roster_find_databases(l->only);
	else
		bifang_roster_give_up();
	bifang_pool_terminate(false);
	d = (const BfRosterDatabase *) bifang_roster.pool.databases;
	if (bifang_worker && OidIsValid(l->only) && (d == NULL || d->n_absent >= ABSENT_MAX))
		proc_exit(0);
}

/* Parallel queries and other extensions take and free slots, so the size is found anew. */
static void
end_nap(Launcher *l, int64 now)
{
	int room;

	bifang_limits_of(NULL, &bifang_roster.defaults);
	bifang_roster.list_interval = bifang_worker_launch_interval_s * USECS_PER_SEC;
	watch_databases(l, now);
	pgstat_clear_snapshot();
	room = bf_pool_count(&bifang_roster.pool, NULL) + bifang_free_worker_slots();
	room -= bifang_leases_need_slot();
	bifang_roster.pool.size = Max(1, Min(bifang_max_workers, room));
	bifang_roster.pool.nap = bifang_worker_naptime_s * USECS_PER_SEC;
	bf_roster_report(&bifang_roster, bifang_activities(), now);
	bf_roster_notice(&bifang_roster, bifang_changed_count, l->has_reloaded || now < l->napped_at,
					 now);
	l->has_reloaded = false;
	l->napped_at = now;
}

static void
say_whether_it_runs(Launcher *l)
{
	const bool runs = bifang_worker && !bifang_pool_is_stuck();

	if (runs && !l->says_it_runs)
		l->says_it_runs = bifang_claim_worker(l->only, BIFANG_ROLE_WORKER);
	else if (!runs && l->says_it_runs)
	{
		bifang_release_worker(l->only, BIFANG_ROLE_WORKER);
		l->says_it_runs = false;
	}
}

/* Returns when the next round is. */
static int64
do_round(Launcher *l, int64 now)
{
	int64 wake;
	int64 next_look;

	if (bifang_leases_take_news() || l->has_reloaded || now < l->napped_at ||
		now >= l->napped_at + bifang_roster.pool.nap)
		end_nap(l, now);
	else if (bf_pool_needs_watching(&bifang_roster.pool) && now >= l->watched_at + WATCH_US)
		watch_databases(l, now);
	wake = bifang_pool_work(now);
	next_look = bifang_leases_tend(now);
	wake = Min(wake, next_look);
	say_whether_it_runs(l);
	if (bf_pool_needs_watching(&bifang_roster.pool))
		wake = Min(wake, l->watched_at + WATCH_US);
	return Min(wake, l->napped_at + bifang_roster.pool.nap);
}

void
bifang_launcher_main(Datum arg)
{
	Launcher l = {.only = DatumGetObjectId(arg)};
	static uint32 event = 0;

	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	pqsignal(SIGTERM, SignalHandlerForShutdownRequest);
	pqsignal(SIGINT, BIFANG_SIG_IGN);
	BackgroundWorkerUnblockSignals();
	bifang_await_promotion();
	BackgroundWorkerInitializeConnection(NULL, NULL, 0);
	if (OidIsValid(l.only) && !bifang_claim_worker(l.only, BIFANG_ROLE_LAUNCHER))
		proc_exit(0);
	before_shmem_exit(at_exit, 0);
	bifang_roster.host = bifang_host();
	MemoryContextSwitchTo(TopMemoryContext);
	for (;;)
	{
		int64 left_ms;

		take_signals(&l);
		SetCurrentStatementStartTimestamp();
		pgstat_report_activity(STATE_RUNNING, "bifang: schedule jobs");
		left_ms =
			(do_round(&l, GetCurrentStatementStartTimestamp()) - GetCurrentTimestamp()) / 1000;
		if (!bf_pool_has_busy_worker(&bifang_roster.pool))
			pgstat_report_activity(STATE_IDLE, NULL);
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
						 (long) Min(Max(left_ms, 0) + 1, PG_INT32_MAX),
						 bifang_wait_event(&event, "BifangLauncherMain"));
		ResetLatch(MyLatch);
	}
}

void
bifang_worker_init(void)
{
	BackgroundWorker w;

	if (!process_shared_preload_libraries_in_progress)
		return;
	preloaded = true;
	if (IsBinaryUpgrade)
		return;
	bifang_worker_describe(&w, "bifang_launcher_main", "bifang launcher", InvalidOid);
	w.bgw_start_time = BgWorkerStart_ConsistentState;
	w.bgw_restart_time = RESTART_S;
	RegisterBackgroundWorker(&w);
}

static void
warn_of_no_slot(void)
{
	ereport(WARNING, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
					  errmsg("no background worker slot is free for this database"),
					  errdetail("The launcher starts the worker as soon as there is one."),
					  errhint("Increase max_worker_processes.")));
}

Datum
bifang_start_worker(PG_FUNCTION_ARGS)
{
	BackgroundWorker w;
	BackgroundWorkerHandle *handle;
	const bool launched = preloaded || bifang_has_worker(MyDatabaseId, BIFANG_ROLE_LAUNCHER);
	const bool lacks_slot =
		!bifang_maintenance_runs() && bifang_free_worker_slots() < (launched ? 1 : 2);
	pid_t pid;

	PreventCommandDuringRecovery("bifang.start_worker()");
	if (launched)
	{
		if (lacks_slot)
			warn_of_no_slot();
		else
			ereport(NOTICE, (errmsg("a background worker is already running for this database")));
		PG_RETURN_NULL();
	}
	bifang_worker_describe(&w, "bifang_launcher_main", "bifang launcher", MyDatabaseId);
	w.bgw_restart_time = RESTART_S;
	w.bgw_notify_pid = MyProcPid;
	if (!RegisterDynamicBackgroundWorker(&w, &handle))
		ereport(ERROR, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
						errmsg("no background worker slot is free"),
						errhint("Increase max_worker_processes: two are needed here.")));
	if (WaitForBackgroundWorkerStartup(handle, &pid) != BGWH_STARTED)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_RESOURCES),
						errmsg("the background worker could not be started"),
						errhint("The server's log may say why.")));
	if (lacks_slot)
		warn_of_no_slot();
	PG_RETURN_INT32(pid);
}
