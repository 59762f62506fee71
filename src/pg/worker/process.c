/*
 * pg/worker/process.c: how any of our background processes is registered and begins.
 */
#include "pg/worker/internal.h"

#include <signal.h>

#include "libpq/pqsignal.h"
#include "miscadmin.h"
#include "postmaster/bgworker.h"
#include "postmaster/interrupt.h"
#include "tcop/tcopprot.h"
#include "utils/guc.h"

#include "pg/server/settings.h"
#include "pg/server/version.h"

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

/* Settings of roles and of the database that are meant for sessions. */
static void
set_session(void)
{
	static const char *const fixed[][2] = {{"role", "none"},
										   {"search_path", "pg_catalog, pg_temp"},
										   {"default_transaction_isolation", "read committed"},
										   {"default_transaction_read_only", "off"},
										   {"default_transaction_deferrable", "off"},
										   {"lock_timeout", "1min"},
										   {"statement_timeout", "0"},
										   {"transaction_timeout", "0"},
										   {"idle_in_transaction_session_timeout", "0"},
										   {"bifang.as_of_snapshot", ""},
										   {"bifang.as_of_timestamp", ""},
										   {"bifang.changes_since", ""},
										   {"bifang.ref", ""}};

	/* Not every version has all of them. */
	for (int i = 0; i < (int) lengthof(fixed); i++)
		if (GetConfigOption(fixed[i][0], true, false) != NULL)
			SetConfigOption(fixed[i][0], fixed[i][1], PGC_SUSET, PGC_S_OVERRIDE);
}

void
bifang_worker_connect(Oid database)
{
	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	pqsignal(SIGTERM, die);
	pqsignal(SIGINT, StatementCancelHandler);
	BackgroundWorkerUnblockSignals();
	BackgroundWorkerInitializeConnectionByOid(database, InvalidOid, 0);
	Assert(MyDatabaseId == database);
	set_session();
}
