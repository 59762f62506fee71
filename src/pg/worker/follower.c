/*
 * pg/worker/follower.c: the processes of a schema's mirrors (pg/ingest/mirror/README.md).
 *
 * They are not of the pool. A follower keeps its place in the slot from round to round, which a job
 * could not, and no flush or compaction may delay it.
 */
#include "pg/worker/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/mirror/background.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/lag.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/worker/scheduler.h"

#define LAUNCHER_LOOK_MS 10000

typedef struct Argument
{
	Oid schema;
	TransactionId awaited; /* the one that stores the set; may be invalid */
} Argument;

/* ---- processes ---- */

static bool
start(const char *function, const char *type, Argument a)
{
	BackgroundWorker w;

	bifang_worker_describe(&w, function, type, MyDatabaseId);
	memcpy(w.bgw_extra, &a, sizeof a);
	return RegisterDynamicBackgroundWorker(&w, NULL);
}

void
bifang_start_follower(Oid schema)
{
	if (get_namespace_name(schema) == NULL || bifang_follower_exists(schema) ||
		start("bifang_follower_main", "bifang mirror",
			  (Argument){schema, GetTopTransactionIdIfAny()}))
		return;
	bifang_follower_note_missing(schema);
	ereport(WARNING, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
					  errmsg("no background worker slot is free for the mirrors of schema \"%s\"",
							 get_namespace_name(schema)),
					  errhint("Increase max_worker_processes.")));
}

void
bifang_followers_start(void)
{
	bifang_foreach_oid (schema, bifang_mirrored_schemas())
		bifang_start_follower(schema);
}

/* A mirror's process finds a deadlock before the application does, and is the one to give way. */
static Argument
begin_process(Oid database)
{
	Argument a;

	memcpy(&a, MyBgworkerEntry->bgw_extra, sizeof a);
	bifang_worker_connect(database);
	SetConfigOption("deadlock_timeout", "10ms", PGC_SUSET, PGC_S_OVERRIDE);
	MemoryContextSwitchTo(
		AllocSetContextCreate(TopMemoryContext, "bifang mirrors", ALLOCSET_DEFAULT_SIZES));
	return a;
}

/* ---- the follower ---- */

static void
await_creator(void *arg)
{
	SetConfigOption("lock_timeout", "0", PGC_SUSET, PGC_S_OVERRIDE);
	if (TransactionIdIsValid(((const Argument *) arg)->awaited))
		XactLockTableWait(((const Argument *) arg)->awaited, NULL, NULL, XLTW_None);
	SetConfigOption("lock_timeout", "10s", PGC_SUSET, PGC_S_OVERRIDE);
}

static void
look_for_launcher(void *runs)
{
	*(bool *) runs = bifang_maintenance_runs();
}

static bool
start_copier(Oid schema)
{
	return start("bifang_copier_main", "bifang mirror copy", (Argument){schema});
}

/* The next list of the database's tables starts another follower. */
static void
ask_for_successor(int code, Datum arg)
{
	bifang_changed_notify(BIFANG_CHANGED_LIST);
}

void
bifang_follower_main(Datum arg)
{
	Argument a = begin_process(DatumGetObjectId(arg));
	BifangFollower *f = bifang_follower_new(a.schema, bifang_try_transaction, start_copier);
	TimestampTz looked_at = GetCurrentTimestamp();
	bool goes_on = true;

	if (f == NULL)
		proc_exit(0);
	before_shmem_exit(ask_for_successor, 0);
	(void) bifang_in_transaction(await_creator, &a, "bifang: wait for bifang.mirror_schema()");
	while (goes_on && bifang_worker && !bifang_database_is_locked(MyDatabaseId))
	{
		goes_on = bifang_follower_step(f);
		if (ConfigReloadPending)
		{
			ConfigReloadPending = false;
			ProcessConfigFile(PGC_SIGHUP);
		}
		if (goes_on &&
			TimestampDifferenceExceeds(looked_at, GetCurrentTimestamp(), LAUNCHER_LOOK_MS))
		{
			(void) bifang_in_transaction(look_for_launcher, &goes_on, "bifang: mirror a schema");
			looked_at = GetCurrentTimestamp();
		}
		MemoryContextReset(CurrentMemoryContext);
	}
	bifang_follower_end(f);
	proc_exit(0);
}

void
bifang_copier_main(Datum arg)
{
	bifang_copier_run(begin_process(DatumGetObjectId(arg)).schema, bifang_try_transaction);
	proc_exit(0);
}
