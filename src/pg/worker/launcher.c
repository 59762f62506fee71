/*
 * pg/worker/launcher.c: the scheduler's process, which the server starts for all databases.
 *
 * After each nap it reads pg_database and the counters of changed tables. While there are workers
 * it reads pg_database every second, because whoever drops, renames, moves or copies a database
 * waits five seconds for them to leave. Writers that append many rows wake it before the nap's end.
 */
#include "pg/ingest/mirrors.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/backlog.h"
#include "pg/server/activity.h"
#include "pg/server/changed.h"
#include "pg/server/host.h"
#include "pg/server/storage/page_file.h"
#include "pg/worker/internal.h"

#include <signal.h>

#include "access/xact.h"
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
#include "pg/table/owner/keeping.h"

#define RESTART_S 5
#define KEEPER_RESTART_S 1
#define WATCH_US USECS_PER_SEC

typedef struct Launcher
{
	int64 napped_at;
	int64 watched_at;
	uint32 decisions; /* of leases; their tables are scheduled without waiting for the nap's end */
	uint32 alarms;	  /* of writers (pg/server/changed.h) */
	bool has_reloaded;
	bool says_it_runs; /* it holds the lock that bifang_maintenance_runs() tests */
} Launcher;

static void
at_exit(int code, Datum arg)
{
	bifang_changed_set_scheduler(0);
	bifang_pool_terminate(true);
}

static void
take_signals(Launcher *l)
{
	CHECK_FOR_INTERRUPTS();
	if (ShutdownRequestPending)
		proc_exit(1);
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
	l->watched_at = now;
	if (bifang_worker)
		bifang_roster_find_databases();
	else
		bifang_roster_give_up();
	bifang_pool_terminate(false);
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
	bifang_roster.pool.size = Max(1, Min(bifang_max_workers, room));
	bifang_roster.pool.nap = bifang_worker_naptime_s * USECS_PER_SEC;
	bf_roster_report(&bifang_roster, bifang_activities(), now);
	bf_roster_notice(&bifang_roster, bifang_roster_changes, l->has_reloaded || now < l->napped_at,
					 now);
	l->has_reloaded = false;
	l->napped_at = now;
}

static void
say_whether_it_runs(Launcher *l)
{
	const bool runs = bifang_worker && !bifang_pool_is_stuck();

	if (runs && !l->says_it_runs)
		l->says_it_runs = bifang_claim_worker();
	else if (!runs && l->says_it_runs)
	{
		bifang_release_worker();
		l->says_it_runs = false;
	}
}

/* Returns when the next round is. */
static int64
do_round(Launcher *l, int64 now)
{
	int64 wake;
	const uint32 decisions = pg_atomic_read_u32(&bifang_keeper_shared()->decisions);
	const uint32 alarms = bifang_changed_alarms();

	if (decisions != l->decisions || l->has_reloaded || now < l->napped_at ||
		now >= l->napped_at + bifang_roster.pool.nap)
		end_nap(l, now);
	else if (bf_pool_needs_watching(&bifang_roster.pool) && now >= l->watched_at + WATCH_US)
		watch_databases(l, now);
	bifang_page_file_trim();
	if (alarms != l->alarms)
		bf_roster_notice_sizes(&bifang_roster, bifang_roster_changes, now);
	wake = bifang_pool_work(now);
	l->decisions = decisions;
	l->alarms = alarms;
	say_whether_it_runs(l);
	if (bf_pool_needs_watching(&bifang_roster.pool))
		wake = Min(wake, l->watched_at + WATCH_US);
	return Min(wake, l->napped_at + bifang_roster.pool.nap);
}

static void
stand_by(void)
{
	bifang_slots_drop_on_standby();
	bifang_standby_prune_caches();
	bifang_page_file_trim();
}

void
bifang_launcher_main(Datum arg)
{
	Launcher l = {0};
	static uint32 event = 0;

	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	pqsignal(SIGTERM, SignalHandlerForShutdownRequest);
	pqsignal(SIGINT, BIFANG_SIG_IGN);
	BackgroundWorkerUnblockSignals();
	bifang_await_promotion(stand_by);
	BackgroundWorkerInitializeConnection(NULL, NULL, 0);
	before_shmem_exit(at_exit, 0);
	bifang_changed_set_scheduler(MyProcPid);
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

	if (!process_shared_preload_libraries_in_progress || IsBinaryUpgrade)
		return;
	bifang_worker_describe(&w, "bifang_launcher_main", "bifang launcher", InvalidOid);
	w.bgw_start_time = BgWorkerStart_ConsistentState;
	w.bgw_restart_time = RESTART_S;
	RegisterBackgroundWorker(&w);
	bifang_worker_describe(&w, "bifang_keeper_main", "bifang lease keeper", InvalidOid);
	w.bgw_start_time = BgWorkerStart_ConsistentState;
	w.bgw_restart_time = KEEPER_RESTART_S;
	RegisterBackgroundWorker(&w);
}
