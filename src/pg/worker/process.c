/*
 * pg/worker/process.c: how any of our background processes is registered and begins.
 */
#include "pg/worker/internal.h"

#include <signal.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "tcop/tcopprot.h"
#include "utils/guc.h"
#include "utils/memutils.h"

#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

#define PROMOTION_POLL_MS 200

void
bifang_worker_describe(BackgroundWorker *w, const char *function, const char *type, Oid database)
{
	memset(w, 0, sizeof *w);
	w->bgw_flags = BGWORKER_SHMEM_ACCESS | BGWORKER_BACKEND_DATABASE_CONNECTION;
	w->bgw_start_time = BgWorkerStart_RecoveryFinished;
	w->bgw_restart_time = BGW_NEVER_RESTART;
	w->bgw_main_arg = ObjectIdGetDatum(database);
	strlcpy(w->bgw_library_name, BIFANG_LIBRARY, sizeof w->bgw_library_name);
	strlcpy(w->bgw_function_name, function, sizeof w->bgw_function_name);
	strlcpy(w->bgw_type, type, sizeof w->bgw_type);
	strlcpy(w->bgw_name, type, sizeof w->bgw_name);
	if (OidIsValid(database))
		snprintf(w->bgw_name, sizeof w->bgw_name, "%s of database %u", type, database);
}

void
bifang_await_promotion(void (*meanwhile)(void))
{
	static uint32 event = 0;

	while (RecoveryInProgress())
	{
		meanwhile();
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
						 PROMOTION_POLL_MS, bifang_wait_event(&event, "BifangLauncherMain"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
		if (ShutdownRequestPending)
			proc_exit(1);
	}
}

/* The settings for the whole life of a background worker. The last name is NULL. */
static const BifangFixedSetting worker_settings[] = {
	{"role", "none", true, false},
	{"search_path", "pg_catalog, pg_temp", true, false},
	{"default_transaction_isolation", "read committed", true, false},
	{"default_transaction_read_only", "off", true, false},
	{"default_transaction_deferrable", "off", true, false},
	{"lock_timeout", "1min", true, false},
	{"statement_timeout", "0", true, false},
	{"transaction_timeout", "0", true, false},
	{"idle_in_transaction_session_timeout", "0", true, false},
	{"bifang.as_of_snapshot", "", true, false},
	{"bifang.as_of_timestamp", "", true, false},
	{"bifang.changes_since", "", true, false},
	{"bifang.ref", "", true, false},
	{0}};

/* Settings of roles and of the database that are meant for sessions. */
static void
set_session(void)
{
	/* Not every version has all of them. */
	for (const BifangFixedSetting *s = worker_settings; s->name != NULL; s++)
		if (GetConfigOption(s->name, true, false) != NULL)
			SetConfigOption(s->name, s->value, PGC_SUSET, PGC_S_OVERRIDE);
}

/* ---- the database's settings ---- */

/* These settings decide which rows, snapshots and files a job deletes, or how it reads a value. The
 * server gives a worker those of the bootstrap superuser, and only when it connects. */
static struct
{
	const char *name;
	const char *of_server; /* when the worker began; a reload replaces the workers */
} followed[] = {{"TimeZone"},
				{"DateStyle"},
				{"IntervalStyle"},
				{"session_replication_role"},
				{"bifang.garbage_grace"}};

static void
note_server_settings(void)
{
	for (int i = 0; i < (int) lengthof(followed); i++)
		followed[i].of_server =
			MemoryContextStrdup(TopMemoryContext, GetConfigOption(followed[i].name, false, false));
}

/* A session, too, passes over a stored value that has become invalid. */
static void
follow(const char *name, const char *value)
{
	if (value != NULL)
		(void) set_config_option(name, value, PGC_SUSET, PGC_S_OVERRIDE, GUC_ACTION_SET, true,
								 DEBUG1, false);
}

void
bifang_worker_follow_settings(void)
{
	MemoryContext caller = CurrentMemoryContext;

	StartTransactionCommand();
	for (int i = 0; i < (int) lengthof(followed); i++)
	{
		follow(followed[i].name, followed[i].of_server);
		follow(followed[i].name, bifang_role_setting(InvalidOid, followed[i].name));
	}
	CommitTransactionCommand();
	MemoryContextSwitchTo(caller);
}

void
bifang_worker_connect(Oid database)
{
	note_server_settings();
	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	pqsignal(SIGTERM, die);
	pqsignal(SIGINT, StatementCancelHandler);
	BackgroundWorkerUnblockSignals();
	BackgroundWorkerInitializeConnectionByOid(database, InvalidOid, 0);
	Assert(MyDatabaseId == database);
	set_session();
}
