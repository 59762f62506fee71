/*
 * pg/recovery/update.c: the SQL functions that update scripts and restores of old dumps call.
 *
 * They are thin: pg/ddl/update_guard.h decides whether an update is safe, and old_rows.h and
 * old_marks.h mend what version 0.1 stored.
 */
#include "postgres.h"

#include "commands/trigger.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/fmgrprotos.h"
#include "utils/rel.h"

#include "pg/catalog/rows.h"
#include "pg/ddl/update_guard.h"
#include "pg/recovery/old_marks.h"
#include "pg/recovery/old_rows.h"
#include "pg/server/attempt.h"
#include "pg/server/settings.h"

PG_FUNCTION_INFO_V1(bifang_check_update);
PG_FUNCTION_INFO_V1(bifang_mend_update);
PG_FUNCTION_INFO_V1(bifang_on_restore);

Datum
bifang_check_update(PG_FUNCTION_ARGS)
{
	bifang_update_check(false);
	PG_RETURN_VOID();
}

Datum
bifang_mend_update(PG_FUNCTION_ARGS)
{
	bifang_old_rows_link(BIFANG_OLD_ROWS_UPDATE);
	(void) bifang_old_marks_replace();
	/* The update from 0.1 made this table, so older foreign tables are of that version. */
	bifang_old_rows_keep_columns_local(bifang_rows_relid("identity"));
	PG_RETURN_VOID();
}

static void
ask_for_last_table_id(void *arg)
{
	(void) DirectFunctionCall1(currval_oid,
							   ObjectIdGetDatum(bifang_rows_find("iceberg_tables_table_id_seq")));
}

/* Later versions dump the numbers of tables, so restoring them draws none from the sequence. */
static bool
restores_tables_of_first_version(void)
{
	return bifang_session_restores_dump() && bifang_attempt(ask_for_last_table_id, NULL) == NULL;
}

/* After each statement that inserts into bifang.iceberg_tables, bifang.ledger or bifang.job. */
Datum
bifang_on_restore(PG_FUNCTION_ARGS)
{
	bool tables;

	if (!CALLED_AS_TRIGGER(fcinfo))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("bifang.on_restore() must be called as trigger")));
	tables = RelationGetRelid(((TriggerData *) fcinfo->context)->tg_relation) ==
			 bifang_rows_relid("iceberg_tables");
	if (!superuser() || IsBinaryUpgrade || (tables && !bifang_session_restores_dump()))
		return PointerGetDatum(NULL);
	/* A parallel restore loads the three in any order. Whichever comes last sees the others. */
	LockRelationOid(bifang_rows_relid("work"), ShareUpdateExclusiveLock);
	if (tables && restores_tables_of_first_version())
	{
		bifang_old_rows_give_owners();
		bifang_old_rows_keep_columns_local(PG_UINT32_MAX);
	}
	bifang_old_rows_link(BIFANG_OLD_ROWS_RESTORE);
	return PointerGetDatum(NULL);
}
