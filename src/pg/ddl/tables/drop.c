/*
 * pg/ddl/tables/drop.c: taking lake tables out of the catalog.
 *
 * This file also has bifang.drop_table() and bifang.undrop_table().
 *
 * The lake table of a managed table leaves the catalog as with bifang.drop_table() without purge,
 * and gets a row in bifang.dropped_table. bifang.undrop_table() puts it back until
 * bifang.remove_garbage() purges it.
 */
#include "pg/ddl/tables/ownership.h"

#include "access/xact.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/key/key.h"
#include "pg/catalog/work/bad_records.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/work/warnings.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/last_file.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/options/servers.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/publish.h"
#include "pg/outside/attach.h"
#include "pg/table/write/modify.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/witness.h"

PG_FUNCTION_INFO_V1(bifang_drop_table);
PG_FUNCTION_INFO_V1(bifang_undrop_table);

/* Files of a table that another database made are not ours to remove, nor those of a directory that
 * the metadata calls its own but that we did not make. Files that the server's own directories
 * don't hold need the role that can write there. */
static void
check_purge(const BifangOptions *o, const BifangLakeTable *row, const BfIceTable *t)
{
	const char *origin = bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY);

	bifang_options_check_write(o);
	if (bifang_owner_of(t->location.store, t->location.found, t->metadata->uuid) ==
		BIFANG_OWNER_COPY)
		bifang_owner_refuse_copy(t->location.found);
	if (origin != NULL && !bifang_table_is_own(t))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("files of the table belong to another database"),
				 errdetail("They were made by database %s (system identifier/oid), this is %s.",
						   origin, bifang_catalog_origin()),
				 errhint("Drop the table without purge.")));
	if (!bifang_table_may_remove(t, row->metadata_location))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("directory \"%s\" is not known to belong to this table", t->location.found),
				 errhint("Drop the table without purge, and delete its files by hand.")));
	bifang_table_check_write(o, t, GetUserId(), "remove");
}

/* Whoever takes the directory up again must not find the rows that were deleted. */
static void
keep_deletes(const BifangOptions *o, BifangLakeTable *row)
{
	if (!bifang_publish_is_due(row->id))
		return;
	bifang_options_check_write(o);
	bifang_table_check_write(
		o,
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location),
		GetUserId(), "write to");
	bifang_publish_before_leaving(row);
}

void
bifang_remove_from_catalog(const BifangLakeTable *row)
{
	if (!bifang_catalog_delete_table(row))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("lake table %s.%s changed meanwhile", row->ns, row->name)));
	bifang_alias_delete(row->id);
	CommandCounterIncrement();
}

void
bifang_forget_table(int64 table_id)
{
	bifang_deleted_drop(table_id);
	bifang_key_forget(table_id);
	(void) bifang_bad_records_delete(
		&(BifangBadRecords){.table_id = table_id, .before = PG_INT64_MAX});
	(void) bifang_warnings_delete(table_id, DT_NOEND);
}

/* A rename keeps the rest. */
static void
remove_for_good(const BifangLakeTable *row)
{
	bifang_forget_table(row->id);
	bifang_remove_from_catalog(row);
}

/* False: it has left this database, but stays in its outside catalog. */
static bool
drop_keeping_files(const BifangOptions *o, BifangLakeTable *row, bool until_purged)
{
	bool dropped = true;

	/* An outside catalog keeps nothing of a dropped table that its deletes could be added to. */
	if (!bifang_options_outside(o))
		keep_deletes(o, row);
	else
		dropped = bifang_outside_intend(o, row, BIFANG_INTENT_DROP, (BifangName){0});
	remove_for_good(row);
	bifang_witness_drop(row, until_purged && dropped);
	return dropped;
}

static void
drop_with_files(const BifangOptions *o, const BifangLakeTable *row)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);

	bifang_catalog_check_uuid(row, t->metadata->uuid);
	check_purge(o, row, t);
	(void) bifang_outside_intend(o, row, BIFANG_INTENT_PURGE, (BifangName){0});
	remove_for_good(row);
	bifang_purge_table(row, t, GetCurrentTimestamp());
}

/* After RENAME and CREATE, one name stands for two tables: in the catalog for the renamed one, and
 * in SQL for the new one. The caller more likely means the new one. */
static void
refuse_ambiguous_name(const BifangLakeTable *row)
{
	BifangLakeTable other;
	List *bound;

	if (!bifang_name_find(row->catalog, (BifangName){row->ns, row->name}, &other) ||
		other.id == row->id)
		return;
	bound = bifang_bound_tables(row);
	if (bound != NIL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_IN_USE),
				 errmsg("lake table %s.%s has the rows of foreign table \"%s\"", row->ns, row->name,
						get_rel_name(linitial_oid(bound))),
				 errdetail("The table that is called \"%s\" in SQL has the lake table %s.%s.",
						   row->name, other.ns, other.name),
				 errhint("Drop lake table %s.%s if you mean that one. Otherwise drop foreign table "
						 "\"%s\" first.",
						 other.ns, other.name, get_rel_name(linitial_oid(bound)))));
}

static bool
replace_waiting_drop(const BifangOptions *o, bool purge)
{
	const BifangIntent *waiting = bifang_outside_waiting_drop(o);

	if (waiting == NULL)
		return false;
	bifang_check_server_owner(bifang_catalog_named(o, waiting->table.catalog).owner);
	bifang_options_check_write(o);
	bifang_catalog_check_adopted();
	return bifang_outside_replace_drop(o, waiting, purge);
}

Datum
bifang_drop_table(PG_FUNCTION_ARGS)
{
	BifangOptions o;
	BifangLakeTable row;

	bifang_name_arguments("bifang.drop_table()", fcinfo, &o);
	bifang_check_server_owner(o.serverid);
	/* A missing table is reported when it is locked. */
	if (!bifang_lookup_or_attach(&o, &row) && replace_waiting_drop(&o, PG_GETARG_BOOL(3)))
		PG_RETURN_VOID();
	bifang_table_lock(&o, BIFANG_TABLE_DROP, &row);
	/* Who was let use the tables may not take them from their owner. */
	bifang_check_server_owner(bifang_catalog_named(&o, row.catalog).owner);
	bifang_refuse_running_insert(&row);
	refuse_ambiguous_name(&row);
	if (PG_GETARG_BOOL(3))
		drop_with_files(&o, &row);
	else
		(void) drop_keeping_files(&o, &row, false);
	CommandCounterIncrement();
	PG_RETURN_VOID();
}

void
bifang_drop_engine_table(const BifangOptions *o, BifangLakeTable *row, bool purge)
{
	bifang_refuse_running_insert(row);
	if (purge &&
		bifang_table_may_remove(bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row),
												  row->metadata_location),
								row->metadata_location))
		drop_with_files(o, row);
	else
		(void) drop_keeping_files(o, row, false);
}

/* DROP FOREIGN TABLE -------------------------------------------------------------------------- */

void
bifang_drop_managed(const BifangOptions *o)
{
	BifangTable t = {.options = *o};

	bifang_catalog_check_adopted();
	bifang_check_catalog_owner(o);
	bifang_options_check_write(o);
	bifang_table_open_locked(&t, BIFANG_TABLE_DROP, CurrentMemoryContext);
	bifang_table_check_write(o, t.ice, GetUserId(), "remove");
	bifang_refuse_running_insert(&t.row);
	t.row.uuid = t.uuid;
	if (!drop_keeping_files(o, &t.row, true))
		return;
	bifang_dropped_insert(&t.row);
	CommandCounterIncrement();
	ereport(NOTICE,
			(errmsg("lake table %s.%s is dropped", t.row.ns, t.row.name),
			 bifang_options_outside(o)
				 ? 0
				 : errhint("bifang.undrop_table() brings it back until bifang.garbage_grace has "
						   "passed.")));
}

static void
tell_kept(Oid relid, const BifangLakeTable *row)
{
	const BifangName table = bifang_name_of_relation(relid);

	ereport(NOTICE,
			(errmsg("lake table %s.%s stays in catalog \"%s\", with its rows", row->ns, row->name,
					row->catalog),
			 bifang_name_equal(bifang_alias_of(row), table)
				 ? errdetail("A new foreign table \"%s\" will be bound to it.", table.name)
				 : 0,
			 errhint("bifang.drop_table() drops a lake table. With option \"managed\" it is "
					 "dropped with its foreign table.")));
}

void
bifang_follow_drop(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;
	bool is_restored;

	if (!bifang_find_bound(relid, &o, &row))
		return;
	is_restored = bifang_restored_table_note(&row, bifang_owns_lake_table(relid));
	if (!is_restored && bifang_owns_lake_table(relid))
		bifang_drop_managed(&o);
	else if (is_restored || bifang_table_is_managed(&o))
		tell_kept(relid, &row);
}

Datum
bifang_undrop_table(PG_FUNCTION_ARGS)
{
	const BifangDropped *d;
	BifangLakeTable row;
	BifangOptions o;
	const char *catalog;

	bifang_name_arguments("bifang.undrop_table()", fcinfo, &o);
	bifang_check_server_owner(o.serverid);
	bifang_check_catalog_owner(&o);
	bifang_refuse_outside(&o, "bifang.undrop_table()");
	/* After DROP SERVER the catalog's name may be taken by a stranger. */
	if (bifang_catalog_of(&o).standing == BIFANG_CATALOG_FREE)
		bifang_check_server_owner(InvalidOid);
	catalog = bifang_catalog_claim(&o);
	bifang_refuse_existing(&o, &row);
	d = bifang_dropped_last(catalog, (BifangName){o.ns, o.table});
	if (d != NULL)
		(void) bifang_lock_table(d->table.id, BIFANG_TABLE_DROP);
	if (d == NULL || !bifang_dropped_take(d))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
				 errmsg("catalog \"%s\" has no dropped lake table %s.%s", catalog, o.ns, o.table),
				 errhint("The view bifang.dropped_tables lists the tables that can be "
						 "brought back.")));
	row = d->table;
	(void) bifang_last_file(row.uuid); /* An older snapshot would lack rows of the log. */
	bifang_add_to_catalog(&row);
	bifang_witness(row.uuid, row.metadata_location);
	PG_RETURN_VOID();
}
