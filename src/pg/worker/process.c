/*
 * pg/worker/process.c: how any of our background processes is registered and begins.
 */
#include "pg/worker/internal.h"

#include <signal.h>

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_db_role_setting.h"
#include "libpq/pqsignal.h"
#include "miscadmin.h"
#include "postmaster/bgworker.h"
#include "postmaster/interrupt.h"
#include "tcop/tcopprot.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/rel.h"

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
	for (int i = 0; value != NULL && i < (int) lengthof(followed); i++)
		if (pg_strcasecmp(name, followed[i].name) == 0)
			(void) set_config_option(name, value, PGC_SUSET, PGC_S_OVERRIDE, GUC_ACTION_SET, true,
									 DEBUG1, false);
}

static void
follow_array(ArrayType *settings)
{
	ArrayIterator items = array_create_iterator(settings, 0, NULL);
	Datum item;
	bool is_null;

	while (array_iterate(items, &item, &is_null))
	{
		char *name;
		char *value;

		if (is_null)
			continue;
		ParseLongOption(TextDatumGetCString(item), &name, &value);
		follow(name, value);
#if PG_VERSION_NUM < 160000
		free(name);
		free(value);
#endif
	}
}

/* The settings for all roles in that database; InvalidOid: in all databases. */
static void
follow_stored(Oid database)
{
	Relation rel = table_open(DbRoleSettingRelationId, AccessShareLock);
	ScanKeyData keys[2];
	SysScanDesc scan;
	HeapTuple tuple;

	ScanKeyInit(&keys[0], Anum_pg_db_role_setting_setdatabase, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(database));
	ScanKeyInit(&keys[1], Anum_pg_db_role_setting_setrole, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(InvalidOid));
	scan = systable_beginscan(rel, DbRoleSettingDatidRolidIndexId, true, NULL, 2, keys);
	while (HeapTupleIsValid(tuple = systable_getnext(scan)))
	{
		bool is_null;
		const Datum settings =
			heap_getattr(tuple, Anum_pg_db_role_setting_setconfig, RelationGetDescr(rel), &is_null);

		if (!is_null)
			follow_array(DatumGetArrayTypeP(settings));
	}
	systable_endscan(scan);
	table_close(rel, AccessShareLock);
}

void
bifang_worker_follow_settings(void)
{
	MemoryContext caller = CurrentMemoryContext;

	StartTransactionCommand();
	for (int i = 0; i < (int) lengthof(followed); i++)
		follow(followed[i].name, followed[i].of_server);
	follow_stored(InvalidOid);
	follow_stored(MyDatabaseId);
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
