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

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/maintain/lag.h"
#include "pg/ingest/mirror/run.h"
#include "pg/server/changed.h"
#include "pg/server/settings.h"
#include "pg/worker/scheduler.h"
#include "pg/worker/worker.h"

#define ROUND_MS 500 /* from the start of one to the next */
#define ROUND_CHANGES 1000000
#define LOOK_MS 20
#define PATIENCE_MS 300
#define RETRY_DOUBLINGS_MAX 4
#define LAUNCHER_LOOK_MS 10000

typedef struct Argument
{
	Oid schema;
	TransactionId awaited; /* the one that stores the set; may be invalid */
} Argument;

typedef struct Follower
{
	Oid schema;
	BifangRun run;
	bool has_stream;
	bool copies_itself; /* no copier could be started */
	bool has_ended;
	XLogRecPtr stored; /* by the round; invalid: nothing */
	int failures;
	TimestampTz began;
	const ErrorData *error;
} Follower;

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
	if (get_namespace_name(schema) != NULL && !bifang_set_is_locked(schema, BIFANG_SET_FOLLOWER) &&
		!start("bifang_follower_main", "bifang mirror",
			   (Argument){schema, GetTopTransactionIdIfAny()}))
		ereport(WARNING,
				(errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
				 errmsg("no background worker slot is free for the mirrors of schema \"%s\"",
						get_namespace_name(schema)),
				 errhint("Increase max_worker_processes.")));
}

void
bifang_followers_start(void)
{
	ListCell *lc;

	foreach (lc, bifang_schema_sets())
		bifang_start_follower(((const BifangMirrorSet *) lfirst(lc))->schema);
}

/* It finds a deadlock before the application does, and is the one to give way. */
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
run_round(void *arg)
{
	Follower *f = arg;

	f->run = (BifangRun){.runner = BIFANG_RUNNER_FOLLOWER,
						 .set = bifang_set_of_schema(f->schema),
						 .upstream = f->run.upstream,
						 .copies_all =
							 f->copies_itself && bifang_set_lock(f->schema, BIFANG_SET_COPY, false),
						 .at_most = ROUND_CHANGES,
						 .patience_ms = PATIENCE_MS};
	f->has_ended = f->run.set == NULL;
	if (f->has_ended)
		return;
	bifang_run(&f->run, bifang_run_round);
	f->stored = f->run.set->applied_lsn;
}

static void
confirm(void *arg)
{
	const Follower *f = arg;

	bifang_upstream_confirm(f->run.upstream, f->stored);
}

/* The slot keeps ever more WAL while rounds fail, so its figures are stored with the error. */
static void
store_error(void *arg)
{
	const Follower *f = arg;
	BifangMirrorSet *set = bifang_set_of_schema(f->schema);
	const char *text = bifang_error_text(f->error);
	const BifangSlotReport *seen = &f->run.report;
	bool is_news = set != NULL && (set->error == NULL || strcmp(set->error, text) != 0);

	if (set != NULL && set->history != NULL && seen->wal_end > set->applied_lsn)
	{
		is_news |= set->report.wal_bytes != seen->wal_bytes;
		set->report.lag_bytes = (int64) (seen->wal_end - set->applied_lsn);
		set->report.wal_bytes = seen->wal_bytes;
	}
	if (!is_news)
		return;
	set->error = text;
	bifang_set_store(set);
}

static void
let_go(Follower *f, bool after_error)
{
	bifang_run_disconnect(&f->run, after_error);
	if (f->has_stream)
		bifang_set_release(f->schema, BIFANG_SET_STREAM);
	f->has_stream = false;
}

/* Returns the milliseconds to the next one. */
static int
do_round(Follower *f)
{
	f->began = GetCurrentTimestamp();
	f->error = bifang_try_transaction(run_round, f, "bifang: mirror a schema");
	if (f->error == NULL && f->run.is_stored)
		f->error = bifang_try_transaction(confirm, f, "bifang: mirror a schema");
	f->copies_itself = f->error == NULL && f->run.wants_copier &&
					   !start("bifang_copier_main", "bifang mirror copy", (Argument){f->schema});
	if (f->error == NULL)
	{
		f->failures = 0;
		return f->run.has_more
				   ? 0
				   : ROUND_MS -
						 (int) TimestampDifferenceMilliseconds(f->began, GetCurrentTimestamp());
	}
	bifang_run_disconnect(&f->run, true);
	if (!bifang_set_is_locked(f->schema, BIFANG_SET_ALTER) && ++f->failures > 1)
		(void) bifang_in_transaction(store_error, f, "bifang: note an error");
	return ROUND_MS << Min(f->failures - 1 + (f->failures == 0), RETRY_DOUBLINGS_MAX);
}

static bool
is_wanted_elsewhere(const Follower *f)
{
	return bifang_set_is_locked(f->schema, BIFANG_SET_ALTER) ||
		   (f->has_stream && bifang_set_is_wanted(f->schema, BIFANG_SET_STREAM));
}

/* Whoever has had the set meanwhile may have removed the cause of a failure. */
static void
pause_for(Follower *f, int ms)
{
	const TimestampTz end = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), ms);

	for (;;)
	{
		if (is_wanted_elsewhere(f))
		{
			let_go(f, false);
			bifang_mirror_pause(LOOK_MS);
			return;
		}
		if (GetCurrentTimestamp() >= end)
			return;
		bifang_mirror_pause(
			Min(LOOK_MS * 5, (int) TimestampDifferenceMilliseconds(GetCurrentTimestamp(), end)));
	}
}

static void
look_for_launcher(void *arg)
{
	((Follower *) arg)->has_ended = !bifang_maintenance_runs();
}

/* The next list of the database's tables starts another one. */
static void
ask_for_successor(int code, Datum arg)
{
	bifang_changed_tell(BIFANG_CHANGED_LIST);
}

void
bifang_follower_main(Datum arg)
{
	Argument a = begin_process(DatumGetObjectId(arg));
	Follower f = {.schema = a.schema};
	TimestampTz looked_at = GetCurrentTimestamp();

	if (!bifang_set_claim(a.schema, BIFANG_SET_FOLLOWER))
		proc_exit(0);
	before_shmem_exit(ask_for_successor, 0);
	(void) bifang_in_transaction(await_creator, &a, "bifang: wait for bifang.mirror_schema()");
	while (!f.has_ended && bifang_worker && !bifang_database_is_wanted(MyDatabaseId))
	{
		if (!f.has_stream && !is_wanted_elsewhere(&f))
			f.has_stream = bifang_set_claim(f.schema, BIFANG_SET_STREAM);
		pause_for(&f, f.has_stream ? do_round(&f) : LOOK_MS);
		if (ConfigReloadPending)
		{
			ConfigReloadPending = false;
			ProcessConfigFile(PGC_SIGHUP);
		}
		if (TimestampDifferenceExceeds(looked_at, GetCurrentTimestamp(), LAUNCHER_LOOK_MS) &&
			!f.has_ended)
		{
			(void) bifang_in_transaction(look_for_launcher, &f, "bifang: mirror a schema");
			looked_at = GetCurrentTimestamp();
		}
		MemoryContextReset(CurrentMemoryContext);
	}
	let_go(&f, false);
	proc_exit(0);
}

/* ---- the copier ---- */

static void
run_copies(void *arg)
{
	Follower *f = arg;

	f->run = (BifangRun){
		.runner = BIFANG_RUNNER_COPIER, .set = bifang_set_of_schema(f->schema), .patience_ms = -1};
	if (f->run.set != NULL)
		bifang_run(&f->run, bifang_run_copies);
}

static void
store_copy_error(void *arg)
{
	const Follower *f = arg;
	BifangMirrorSet *set;

	(void) bifang_set_lock(f->schema, BIFANG_SET_STREAM, true);
	set = bifang_set_of_schema(f->schema);
	if (set != NULL)
		bifang_copies_failed(set, f->run.culprit, f->error, f->began);
}

void
bifang_copier_main(Datum arg)
{
	Follower f = {.schema = begin_process(DatumGetObjectId(arg)).schema,
				  .began = GetCurrentTimestamp()};

	if (!bifang_set_claim(f.schema, BIFANG_SET_COPY))
		proc_exit(0);
	f.error = bifang_try_transaction(run_copies, &f, "bifang: copy a table for its mirror");
	if (f.error != NULL)
		(void) bifang_in_transaction(store_copy_error, &f, "bifang: note an error");
	proc_exit(0);
}
