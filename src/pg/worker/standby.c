/*
 * pg/worker/standby.c: removes the files that a standby has cached and its primary has deleted
 * (pg/server/embedded.h).
 *
 * WAL deletes only their rows, and those can be read only inside their database. So the launcher
 * starts a process for each database that has a cache, one after another.
 */
#include "pg/worker/internal.h"

#include "access/xlogrecovery.h"
#include "storage/ipc.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/server/embedded.h"
#include "pg/server/settings.h"
#include "pg/worker/scheduler.h"

/* The longest time between two rounds. An erased row stays so long. */
#define ROUND_S 60

/* All of it is in TopMemoryContext. */
static struct
{
	List *databases;				 /* that the round has not come to */
	BackgroundWorkerHandle *process; /* owned; NULL: none was started */
	TimestampTz began_at;
	XLogRecPtr replayed; /* when the round began */
} pruning;

static void
begin_round_if_due(void)
{
	const TimestampTz now = GetCurrentTimestamp();
	const XLogRecPtr replayed = GetXLogReplayRecPtr(NULL);

	if (replayed == pruning.replayed ||
		!TimestampDifferenceExceeds(pruning.began_at, now,
									Min(bifang_worker_garbage_interval_s, ROUND_S) * 1000))
		return;
	pruning.databases = bifang_embedded_databases();
	pruning.began_at = now;
	pruning.replayed = replayed;
}

void
bifang_standby_prune_caches(void)
{
	MemoryContext caller;
	BackgroundWorker w;
	pid_t pid;

	if (pruning.process != NULL)
	{
		if (GetBackgroundWorkerPid(pruning.process, &pid) != BGWH_STOPPED)
			return;
		pfree(pruning.process);
		pruning.process = NULL;
	}
	caller = MemoryContextSwitchTo(TopMemoryContext);
	if (pruning.databases == NIL)
		begin_round_if_due();
	if (pruning.databases != NIL)
	{
		bifang_worker_describe(&w, "bifang_prune_main", "bifang cache",
							   linitial_oid(pruning.databases));
		w.bgw_start_time = BgWorkerStart_ConsistentState;
		if (RegisterDynamicBackgroundWorker(&w, &pruning.process))
			pruning.databases = list_delete_first(pruning.databases);
	}
	MemoryContextSwitchTo(caller);
}

static void
prune(void *arg)
{
	bifang_embedded_prune();
}

void
bifang_prune_main(Datum arg)
{
	bifang_worker_connect(DatumGetObjectId(arg));
	(void) bifang_in_transaction(prune, NULL, "bifang: prune the cache");
	proc_exit(0);
}
