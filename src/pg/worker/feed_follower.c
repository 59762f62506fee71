/*
 * pg/worker/feed_follower.c: the process that follows the feeds of one foreign server
 * (pg/ingest/feed/follow.h). It is not of the pool, so no flush or compaction delays it.
 */
#include "pg/worker/internal.h"

#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/feed/follow.h"
#include "pg/maintain/lag.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/ledger/locks.h"
#include "pg/worker/scheduler.h"

#define LAUNCHER_LOOK_MS 10000

static bool
start_follower(Oid serverid)
{
	BackgroundWorker w;

	bifang_worker_describe(&w, "bifang_feed_follower_main", "bifang feed", MyDatabaseId);
	memcpy(w.bgw_extra, &serverid, sizeof serverid);
	return RegisterDynamicBackgroundWorker(&w, NULL);
}

/* Where no slot is free, a look at the table finds that it has no follower, and plans the job. */
void
bifang_feed_followers_start(void)
{
	List *tried = NIL;

	bifang_foreach (const BifangFollowedFeed, f, bifang_feeds_to_follow(InvalidOid))
	{
		if (bifang_has_feed_follower(f->serverid))
			continue;
		bifang_changed_notify(f->table_id);
		if (!list_member_oid(tried, f->serverid) && !start_follower(f->serverid))
			ereport(LOG, (errmsg("no background worker slot is free for following feeds"),
						  errdetail("The worker ingests them every few seconds."),
						  errhint("Increase max_worker_processes.")));
		tried = list_append_unique_oid(tried, f->serverid);
	}
}

static void
ask_for_successor(int code, Datum arg)
{
	bifang_changed_notify(BIFANG_CHANGED_LIST);
}

static void
look_for_launcher(void *runs)
{
	*(bool *) runs = bifang_maintenance_runs();
}

void
bifang_feed_follower_main(Datum arg)
{
	TimestampTz looked_at = 0;
	BifangFeedFollower *f;
	bool goes_on = true;
	Oid serverid;

	memcpy(&serverid, MyBgworkerEntry->bgw_extra, sizeof serverid);
	bifang_worker_connect(DatumGetObjectId(arg));
	if (!bifang_claim_feed_follower(serverid))
		proc_exit(0);
	before_shmem_exit(ask_for_successor, 0);
	f = bifang_feed_follower_new(serverid, bifang_try_transaction);
	MemoryContextSwitchTo(
		AllocSetContextCreate(TopMemoryContext, "bifang feeds", ALLOCSET_DEFAULT_SIZES));
	while (goes_on && bifang_worker && !bifang_database_is_locked(MyDatabaseId))
	{
		if (TimestampDifferenceExceeds(looked_at, GetCurrentTimestamp(), LAUNCHER_LOOK_MS))
		{
			bifang_worker_follow_settings();
			(void) bifang_in_transaction(look_for_launcher, &goes_on, "bifang: follow feeds");
			looked_at = GetCurrentTimestamp();
		}
		goes_on = goes_on && bifang_feed_follower_step(f);
		if (ConfigReloadPending)
		{
			ConfigReloadPending = false;
			ProcessConfigFile(PGC_SIGHUP);
		}
		MemoryContextReset(CurrentMemoryContext);
	}
	proc_exit(0);
}
