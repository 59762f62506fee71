/*
 * pg/admin/recovery/merge_restore.c: the triggers that merge a dump's catalog with new lake tables.
 *
 * A dump's rows come before its catalog if their schema sorts before "bifang", and in a parallel
 * restore. The new lake tables then have the names that the catalog is about to use. They keep
 * them, and the originals are left out (pg/catalog/replaced.h).
 */
#include "postgres.h"

#include "commands/trigger.h"
#include "fmgr.h"
#include "utils/builtins.h"

#include "pg/catalog/replaced.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/write_guard.h"
#include "pg/ddl/tables/dumped.h"
#include "pg/ddl/tables/renew.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"

PG_FUNCTION_INFO_V1(bifang_merge_restore);

/* A column of the arriving row as text; "" for NULL. */
static const char *
value_of(const TriggerData *trigger, const char *column)
{
	TupleDesc desc = RelationGetDescr(trigger->tg_relation);
	const char *value = SPI_getvalue(trigger->tg_trigtuple, desc, SPI_fnumber(desc, column));

	return value != NULL ? value : "";
}

static bool
has_new_tables(void)
{
	bifang_foreach (const BifangRestoring, r, bifang_restoring_all())
		if (bifang_restoring_loads(r) && r->takes_catalog)
			return true;
	return false;
}

/* Each function below returns the row to insert, or NULL. */

static HeapTuple
merge_table(const TriggerData *trigger)
{
	const BifangOptions name = {.ns = value_of(trigger, "table_namespace"),
								.table = value_of(trigger, "table_name")};
	const int64 id = pg_strtoint64(value_of(trigger, "table_id"));
	BifangLakeTable row, other;

	if (!bifang_catalog_find_table(value_of(trigger, "catalog_name"), &name, NULL, &row) ||
		!bifang_restoring_made(row.id) || bifang_catalog_table_now(id, &other))
		return trigger->tg_trigtuple;
	if (bifang_dumped_awaits_rows(bifang_lake_writer(&row)))
		ereport(ERROR,
				(errcode(ERRCODE_DUPLICATE_TABLE),
				 errmsg("lake table %s.%s was created for a dump with rows", row.ns, row.name),
				 errhint("Dump the schema and the data with the same value of "
						 "bifang.dump_rows.")));
	bifang_replaced_add(id, row.id);
	return NULL;
}

/* The rows of release 0.6 and before have names that nothing uses. In a parallel restore, a record
 * can arrive after the end of the data has been taken for that of a dump without records. */
static HeapTuple
merge_ownership(const TriggerData *trigger)
{
	const int64 id = pg_strtoint64(value_of(trigger, "table_id"));

	if (!bifang_is_ownership_record(id, value_of(trigger, "catalog_name")))
		return NULL;
	bifang_ownership_forget(id);
	return trigger->tg_trigtuple;
}

/* The dump knows a catalog's owner. But a renamed server has made its new tables in a catalog of
 * its new name, and must stay with that one. */
static HeapTuple
merge_catalog(const TriggerData *trigger)
{
	const char *const catalog = value_of(trigger, "catalog_name");
	const char *const server = value_of(trigger, "server_name");
	TupleDesc desc = RelationGetDescr(trigger->tg_relation);
	int by_name = SPI_fnumber(desc, "by_name");

	if (!has_new_tables())
		return trigger->tg_trigtuple;
	(void) bifang_spi_internal("DELETE FROM bifang.catalog WHERE catalog_name = $1", 1, &catalog);
	if (bifang_spi_internal(
			"SELECT FROM bifang.catalog WHERE by_name AND server <> 0 AND server_name = $1", 1,
			&server)
			.n == 0)
		return trigger->tg_trigtuple;
	return heap_modify_tuple_by_cols(trigger->tg_trigtuple, desc, 1, &by_name,
									 &(Datum){BoolGetDatum(false)}, &(bool){false});
}

/* A dump creates its triggers last, and nothing tells when it has ended. */
static HeapTuple
pause_statement(const TriggerData *trigger)
{
	TupleDesc desc = RelationGetDescr(trigger->tg_relation);
	bool is_null;
	const Oid topic = DatumGetObjectId(
		SPI_getbinval(trigger->tg_trigtuple, desc, SPI_fnumber(desc, "topic"), &is_null));

	bifang_renew_pause_feed(topic, 0);
	return trigger->tg_trigtuple;
}

/* An engine's table arrives through the SQL catalog. Without a record of its ownership, it would
 * belong to any foreign table that has waited for its name. */
static void
give_to_server(const TriggerData *trigger)
{
	const BifangLakeTable row = {.id = pg_strtoint64(value_of(trigger, "table_id")),
								 .catalog = value_of(trigger, "catalog_name"),
								 .ns = value_of(trigger, "table_namespace"),
								 .name = value_of(trigger, "table_name")};
	BifangLakeTable other;

	if (!bifang_catalog_table_now(row.id, &other))
		bifang_ownership_give(&row, InvalidOid);
}

Datum
bifang_merge_restore(PG_FUNCTION_ARGS)
{
	const TriggerData *trigger = (const TriggerData *) fcinfo->context;
	Oid relid;

	if (!CALLED_AS_TRIGGER(fcinfo))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("bifang.merge_restore() must be called as trigger")));
	relid = RelationGetRelid(trigger->tg_relation);
	if (TRIGGER_FIRED_FOR_ROW(trigger->tg_event) && relid == bifang_rows_relid("iceberg_tables"))
		bifang_check_engine_row(trigger);
	if (!bifang_dump_loads(relid))
	{
		if (TRIGGER_FIRED_FOR_ROW(trigger->tg_event) &&
			relid == bifang_rows_relid("iceberg_tables"))
			give_to_server(trigger);
		return PointerGetDatum(trigger->tg_trigtuple);
	}
	if (!TRIGGER_FIRED_FOR_ROW(trigger->tg_event))
	{
		if (has_new_tables())
			bifang_replaced_sweep();
		return PointerGetDatum(NULL);
	}
	if (relid == bifang_rows_relid("feed_statement"))
		return PointerGetDatum(pause_statement(trigger));
	if (relid == bifang_rows_relid("iceberg_tables"))
		return PointerGetDatum(merge_table(trigger));
	return PointerGetDatum(relid == bifang_rows_relid("catalog") ? merge_catalog(trigger)
																 : merge_ownership(trigger));
}
