/*
 * pg/admin/update/dumps.c: which release wrote the dump that is being restored.
 *
 * A dump creates the newest extension, then the foreign tables, and then loads the extension's
 * tables and sequences. From release 0.4 on, bifang.release has its version. An older dump is known
 * by what it loads:
 *
 *   rows of iceberg_tables without numbers                      0.1
 *   table_alias, bad_record, or setval of catalog_intent_id_seq 0.3 or later
 *
 * A parallel restore loads them in any order. So bifang.restored_table lists the foreign tables,
 * with the oldest release that is still possible. The data of every release ends with the setval of
 * ledger_id_seq, and then the tables are converted (old_options.h). A dump without data tells
 * nothing, and gets the current rules.
 *
 * This file also has the triggers that follow a restore.
 */
#include "postgres.h"

#include "access/table.h"
#include "commands/event_trigger.h"
#include "commands/trigger.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/fmgrprotos.h"
#include "utils/rel.h"

#include "base/version.h"
#include "pg/admin/hooks.h"
#include "pg/admin/update/dumpers.h"
#include "pg/admin/update/internal.h"
#include "pg/admin/update/old_options.h"
#include "pg/admin/update/old_rows.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/rows.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/tables/restore_begin.h"
#include "pg/ddl/tables/writers.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"

PG_FUNCTION_INFO_V1(bifang_on_restore);
PG_FUNCTION_INFO_V1(bifang_on_restore_command);

/* The dump is of that release or a later one. */
static void
assume_release(int release)
{
	const char *const argument = psprintf("%d", release);

	bifang_restoring_lock();
	(void) bifang_spi_internal(
		"UPDATE bifang.restored_table SET release = $1::integer WHERE release < $1::integer", 1,
		&argument);
}

static void
convert_tables(void)
{
	BifangSpiRows tables;

	assume_release(BIFANG_RELEASE_0_2);
	tables = bifang_spi_internal(
		"DELETE FROM bifang.restored_table RETURNING foreign_table, release", 0, NULL);
	for (uint64 i = 0; i < tables.n; i++)
	{
		const Oid relid = DatumGetUInt32(bifang_spi_value(&tables, i, 1));

		CHECK_FOR_INTERRUPTS();
		if (bifang_table_is_ours(relid))
			bifang_old_options_assume(relid, DatumGetInt32(bifang_spi_value(&tables, i, 2)));
	}
}

/* Rows ----------------------------------------------------------------------------------------- */

static void
ask_for_last_table_id(void *arg)
{
	*(int64 *) arg = DatumGetInt64(DirectFunctionCall1(
		currval_oid, ObjectIdGetDatum(bifang_rows_find("iceberg_tables_table_id_seq"))));
}

/* Later releases dump the numbers of tables, so restoring them draws none from the sequence. */
static void
follow_lake_tables(void)
{
	int64 drawn = 0;

	bifang_restoring_lock();
	if (bifang_attempt(ask_for_last_table_id, &drawn) == NULL && !bifang_restoring_made(drawn))
		bifang_old_rows_give_owners();
	bifang_old_rows_link(BIFANG_OLD_ROWS_RESTORE);
}

static void
follow_version(const char *version)
{
	const int release = bf_release_of_version(version);

	if (release > BIFANG_RELEASE_CURRENT)
		ereport(WARNING,
				(errmsg("the dump is of version %s of extension \"bifang_fdw\", which is newer "
						"than this one",
						version),
				 errhint("Install that release or a later one, and restore the dump again.")));
	assume_release(release);
}

static void
displace_cached_file(const TriggerData *trigger)
{
	const char *below;
	char *path;

	if (!TRIGGER_FIRED_FOR_ROW(trigger->tg_event) ||
		RelationGetRelid(trigger->tg_relation) != bifang_rows_relid("stored_file"))
		return;
	below = SPI_getvalue(trigger->tg_trigtuple, RelationGetDescr(trigger->tg_relation), 1);
	path = psprintf("%s/%s", bifang_embedded_root(), bifang_to_utf8(below));
	if (strstr(path, "/../") != NULL)
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("path \"%s\" leaves the embedded warehouse", below)));
	bifang_embedded_displace(path);
}

/* Fires before each row of bifang.release, which it leaves out, and after other statements. */
Datum
bifang_on_restore(PG_FUNCTION_ARGS)
{
	const TriggerData *trigger = (const TriggerData *) fcinfo->context;
	const char *table;

	if (!CALLED_AS_TRIGGER(fcinfo))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("bifang.on_restore() must be called as trigger")));
	table = RelationGetRelationName(trigger->tg_relation);
	if (strcmp(table, "stored_file") == 0)
	{
		displace_cached_file(trigger);
		return PointerGetDatum(NULL);
	}
	if (!superuser() || IsBinaryUpgrade)
		return PointerGetDatum(NULL);
	if (strcmp(table, "ledger") == 0 || strcmp(table, "job") == 0)
	{
		bifang_restoring_lock();
		bifang_old_rows_link(BIFANG_OLD_ROWS_RESTORE);
	}
	else if (!bifang_dump_loads(RelationGetRelid(trigger->tg_relation)))
		return PointerGetDatum(NULL);
	else if (RelationGetRelid(trigger->tg_relation) == bifang_rows_relid("iceberg_tables"))
		follow_lake_tables();
	else if (TRIGGER_FIRED_FOR_ROW(trigger->tg_event))
	{
		const char *version =
			SPI_getvalue(trigger->tg_trigtuple, RelationGetDescr(trigger->tg_relation), 1);

		follow_version(version != NULL ? version : "");
	}
	else
		assume_release(bifang_release_of_dumped(table));
	return PointerGetDatum(NULL);
}

/* Sequences ------------------------------------------------------------------------------------ */

void
bifang_dumps_note_statement(const PlannedStmt *stmt)
{
	const Oid sequence = bifang_dump_sequence(stmt);

	if (!OidIsValid(sequence))
		return;
	if (sequence == bifang_rows_find("catalog_intent_id_seq") && superuser())
		assume_release(BIFANG_RELEASE_0_3);
	if (sequence != bifang_rows_find("ledger_id_seq"))
		return;
	bifang_restoring_end_data();
	if (!superuser())
		return;
	convert_tables();
	bifang_writers_record_all(true);
}

/* Commands ------------------------------------------------------------------------------------- */

/* The table's owner may be the one who creates it, so this needs no privilege. */
static void
note_table(Oid relid)
{
	Datum values[] = {ObjectIdGetDatum(relid), Int32GetDatum(BIFANG_RELEASE_UNKNOWN)};
	bool nulls[lengthof(values)] = {false};
	Relation rel;

	if (bifang_old_options_of_dumped_table(relid) || !bifang_restore_creates(relid))
		return;
	rel = bifang_rows_open("restored_table", RowExclusiveLock);
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
}

/* A dump of a whole database creates its servers before its tables. */
static void
follow_server(const CreateForeignServerStmt *create)
{
	const Oid serverid = get_foreign_server_oid(create->servername, false);

	if (list_member_oid(bifang_servers(), serverid) && !create->if_not_exists)
		bifang_old_options_of_dumped_server(serverid);
	if (superuser())
		(void) bifang_spi_internal("DELETE FROM bifang.restored_table", 0, NULL);
}

static bool
grants_in_our_schema(const GrantStmt *grant)
{
	return grant->is_grant && grant->targtype == ACL_TARGET_OBJECT &&
		   IsA(linitial(grant->objects), RangeVar) &&
		   linitial_node(RangeVar, grant->objects)->schemaname != NULL &&
		   strcmp(linitial_node(RangeVar, grant->objects)->schemaname, "bifang") == 0;
}

Datum
bifang_on_restore_command(PG_FUNCTION_ARGS)
{
	const Node *command;

	bifang_check_event(fcinfo, "bifang.on_restore_command()");
	command = ((const EventTriggerData *) fcinfo->context)->parsetree;
	if (IsBinaryUpgrade || bifang_dump_form() == BIFANG_DUMP_NONE)
		PG_RETURN_NULL();
	if (IsA(command, CreateForeignTableStmt))
		bifang_foreach_oid (relid, bifang_tables_of_event(CMDTAG_CREATE_FOREIGN_TABLE))
			note_table(relid);
	else if (IsA(command, CreateForeignServerStmt))
		follow_server((const CreateForeignServerStmt *) command);
	else if (IsA(command, GrantStmt) && superuser() &&
			 grants_in_our_schema((const GrantStmt *) command))
	{
		bifang_restoring_lock();
		bifang_dumpers_extend(false);
	}
	PG_RETURN_NULL();
}
