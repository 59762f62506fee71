/*
 * pg/ddl/tables/drop.c: taking lake tables out of the catalog.
 *
 * This file also has bifang.drop_table() and bifang.undrop_table().
 *
 * The lake table of a managed table leaves the catalog as with bifang.drop_table() without purge,
 * and gets a row in bifang.dropped_table. bifang.undrop_table() puts it back until
 * bifang.remove_garbage() purges it.
 *
 * A drop needs no file and no free disk. It goes on if it cannot read the table's
 * metadata, or cannot write the pending deletes.
 */
#include "pg/ddl/tables/drop.h"

#include "access/xact.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/consumers.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/created.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/work/bad_records.h"
#include "pg/catalog/work/feed_states.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/catalog/work/warnings.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/last_file.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/claims.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/options/servers.h"
#include "pg/ddl/tables/restored_tables.h"
#include "pg/ddl/tables/writers.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/publish.h"
#include "pg/outside/attach.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/table/write/modify.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/witness.h"

PG_FUNCTION_INFO_V1(bifang_drop_table);
PG_FUNCTION_INFO_V1(bifang_undrop_table);

/* A table that is being dropped. */
typedef struct Drop
{
	const BifangOptions *options;
	BifangLakeTable *row;
	const BfIceTable *table;
	bool is_readable; /* else `table` only stands in for it */
} Drop;

static void
read_metadata(void *arg)
{
	Drop *d = arg;

	d->table = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(d->row),
								 d->row->metadata_location);
}

static Drop
begin_drop(const BifangOptions *o, BifangLakeTable *row)
{
	Drop d = {o, row};

	d.is_readable = bifang_attempt(read_metadata, &d) == NULL;
	if (!d.is_readable)
		d.table = bifang_table_without_metadata(row);
	return d;
}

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

static void
publish_deletes(void *row)
{
	bifang_publish_before_leaving(row);
}

/* Writes the pending deletes to the lake, so that whoever takes the directory up again does not
 * find their rows. Returns false if they have to stay in the database instead. */
static bool
keep_deletes(Drop *d)
{
	ErrorData *error;

	if (!bifang_publish_is_due(d->row->id))
		return true;
	bifang_options_check_write(d->options);
	bifang_table_check_write(d->options, d->table, GetUserId(), "write to");
	bifang_catalog_check_adopted();
	error = bifang_attempt(publish_deletes, d->row);
	if (error == NULL)
		return true;
	if (ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK)
		ReThrowError(error);
	ereport(WARNING, (errmsg("pending deletes of lake table %s.%s could not be written: %s",
							 d->row->ns, d->row->name, error->message),
					  errdetail("They stay in this database. Whoever reads the table's files alone "
								"finds the deleted rows.")));
	return false;
}

/* Asks the outside catalog to drop the table. Only the metadata tells which table that is. */
static bool
drop_outside(const Drop *d)
{
	if (d->is_readable)
		return bifang_outside_queue_intent(d->options, d->row, BIFANG_INTENT_DROP, (BifangName){0});
	ereport(WARNING,
			(errmsg("lake table %s.%s stays in its outside catalog", d->row->ns, d->row->name),
			 errdetail("This database's copy of its metadata cannot be read."),
			 errhint("To drop it there too, call bifang.drop_table() for it.")));
	return false;
}

void
bifang_remove_from_catalog(const BifangLakeTable *row)
{
	if (!bifang_catalog_delete_table(row))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("lake table %s.%s changed meanwhile", row->ns, row->name)));
	CommandCounterIncrement();
}

void
bifang_forget_table(int64 table_id)
{
	bifang_ownership_forget(table_id);
	bifang_key_forget(table_id);
	bifang_size_forget(table_id);
	bifang_created_forget(table_id);
	bifang_suspects_forget(table_id);
	bifang_consumers_forget(table_id);
	bifang_feed_states_forget(table_id);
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
drop_keeping_files(Drop *d, bool until_purged)
{
	const bool is_outside = bifang_options_outside(d->options);
	const bool dropped = !is_outside || drop_outside(d);

	/* An outside catalog keeps nothing of a dropped table that its deletes could be added to. */
	if (is_outside || keep_deletes(d))
		bifang_deleted_drop(d->row->id);
	if (!is_outside)
		bifang_publish_last_offsets(d->row);
	remove_for_good(d->row);
	bifang_witness_drop(d->row, until_purged && dropped);
	return dropped;
}

static void
drop_with_files(const Drop *d)
{
	bifang_catalog_check_uuid(d->row, d->table->metadata->uuid);
	check_purge(d->options, d->row, d->table);
	(void) bifang_outside_queue_intent(d->options, d->row, BIFANG_INTENT_PURGE, (BifangName){0});
	remove_for_good(d->row);
	bifang_purge_table(d->row, d->table, GetCurrentTimestamp());
}

/* After RENAME and CREATE, one name stands for two tables: in the catalog for the renamed one, and
 * in SQL for the new one. The caller more likely means the new one. */
static void
refuse_ambiguous_name(const BifangLakeTable *row)
{
	const Oid writer = bifang_lake_writer(row);
	const Oid namesake = bifang_relation_named((BifangName){row->ns, row->name});
	BifangLakeTable other;
	BifangOptions o;

	if (!OidIsValid(writer) || !bifang_table_is_ours(namesake) ||
		!bifang_find_bound(namesake, &o, &other) || other.id == row->id ||
		strcmp(other.catalog, row->catalog) != 0)
		return;
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_IN_USE),
			 errmsg("lake table %s.%s has the rows of foreign table \"%s\"", row->ns, row->name,
					get_rel_name(writer)),
			 errdetail("The table that is called \"%s\" in SQL has the lake table %s.%s.",
					   row->name, other.ns, other.name),
			 errhint("Drop lake table %s.%s if you mean that one. Otherwise drop foreign table "
					 "\"%s\" first.",
					 other.ns, other.name, get_rel_name(writer))));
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
	Oid managed;
	Drop d;

	bifang_name_arguments("bifang.drop_table()", fcinfo, &o);
	if (!bifang_find_named(&o, &row) || !bifang_owner_may_remove(&o, &row))
		bifang_check_server_owner(o.serverid);
	/* A missing table is reported when it is locked. */
	if (!bifang_lookup_or_attach(&o, &row) && replace_waiting_drop(&o, PG_GETARG_BOOL(3)))
		PG_RETURN_VOID();
	managed = bifang_managing_table(&row);
	if (bifang_automatic_is_unused(managed))
		bifang_automatic_discard(managed);
	bifang_table_lock(&o, BIFANG_TABLE_DROP, &row);
	/* Who was let use the tables may not take them from their owner. */
	if (!bifang_owner_may_remove(&o, &row))
		bifang_check_server_owner(bifang_catalog_named(&o, row.catalog).owner);
	bifang_refuse_running_insert(&row);
	refuse_ambiguous_name(&row);
	d = begin_drop(&o, &row);
	if (PG_GETARG_BOOL(3))
		drop_with_files(&d);
	else
		(void) drop_keeping_files(&d, false);
	CommandCounterIncrement();
	PG_RETURN_VOID();
}

void
bifang_drop_engine_table(const BifangOptions *o, BifangLakeTable *row, bool purge)
{
	Drop d = begin_drop(o, row);

	bifang_refuse_running_insert(row);
	if (purge && bifang_table_may_remove(d.table, row->metadata_location))
		drop_with_files(&d);
	else
		(void) drop_keeping_files(&d, false);
}

/* DROP FOREIGN TABLE -------------------------------------------------------------------------- */

void
bifang_drop_managed(const BifangOptions *o, bool keeps_files)
{
	BifangLakeTable row;
	Oid owner;
	Drop d;

	bifang_catalog_check_adopted();
	bifang_check_catalog_owner(o);
	bifang_options_check_write(o);
	bifang_table_lock(o, BIFANG_TABLE_DROP, &row);
	d = begin_drop(o, &row);
	bifang_catalog_check_uuid(&row, d.table->metadata->uuid);
	if (d.is_readable)
		bifang_catalog_check_kind(o, &row, d.table->metadata);
	bifang_table_check_write(o, d.table, GetUserId(), "remove");
	bifang_refuse_running_insert(&row);
	bifang_file_mode_set(d.table->location.found, o->file_mode);
	row.uuid = d.table->metadata->uuid;
	owner = bifang_lake_owner(&row);
	if (!drop_keeping_files(&d, !keeps_files))
		return;
	bifang_dropped_insert(&row, keeps_files);
	bifang_writer_clear(&row, owner);
	CommandCounterIncrement();
	ereport(NOTICE,
			(errmsg("lake table %s.%s is dropped", row.ns, row.name),
			 bifang_options_outside(o)
				 ? 0
				 : errhint("bifang.undrop_table() brings it back until bifang.garbage_grace has "
						   "passed.")));
}

static void
tell_kept(const BifangLakeTable *row)
{
	ereport(NOTICE,
			(errmsg("lake table %s.%s stays in catalog \"%s\", with its rows", row->ns, row->name,
					row->catalog),
			 errhint("bifang.drop_table() drops a lake table. With option \"managed\" it is "
					 "dropped with its foreign table.")));
}

void
bifang_follow_drop(Oid relid, bool by_drop_table)
{
	BifangLakeTable row;
	BifangOptions o;
	bool is_restored = false;

	if (bifang_find_bound(relid, &o, &row) && bifang_is_writer(relid, &row))
	{
		is_restored = bifang_restored_table_note(&o, &row, bifang_owns_lake_table(relid));
		if (!is_restored && bifang_owns_lake_table(relid) &&
			(by_drop_table || !bifang_is_automatic(relid)))
			bifang_drop_managed(&o, false);
		else
			tell_kept(&row);
	}
	bifang_writers_release(relid, is_restored);
}

/* Spark's DROP TABLE PURGE deletes the files itself, and tells the catalog of no purge. */
static void
refuse_wiped(const BifangLakeTable *row)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "dropped table", BIFANG_ARENA_MAX_METADATA);
	BfIceTable *t;
	BfError err = {0};
	const BfStatus status =
		bf_ice_load(arena, bifang_store_of_row(row), row->metadata_location, NULL, &t, &err);

	if (status == BF_ERR_CANCEL)
		bifang_report(&err);
	if (status == BF_ERR_NOTFOUND)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_FILE),
				 errmsg("files of lake table %s.%s have been deleted", row->ns, row->name),
				 errdetail("Its metadata file \"%s\" does not exist.", row->metadata_location),
				 errhint("Restore the table's files from a backup, and try again.")));
	bifang_arena_free(arena);
}

/* Returns the last drop of the name that the user may undo. Only the server's owner gets NULL. */
static const BifangDropped *
last_own_drop(const BifangOptions *o, const char *catalog)
{
	const BifangName name = {o->ns, o->table};
	const BifangDropped *last = NULL;

	bifang_foreach (const BifangDropped, d, bifang_dropped_tables())
		if (strcmp(d->table.catalog, catalog) == 0 &&
			bifang_name_equal(name, (BifangName){d->table.ns, d->table.name}) &&
			bifang_owner_may_remove(o, &d->table) &&
			(last == NULL || d->dropped_at > last->dropped_at))
			last = d;
	if (last != NULL)
		return last;
	bifang_check_server_owner(o->serverid);
	return bifang_dropped_last(catalog, name);
}

Datum
bifang_undrop_table(PG_FUNCTION_ARGS)
{
	const BifangDropped *d;
	BifangLakeTable row;
	BifangOptions o;
	const char *catalog;
	Oid owner = InvalidOid;

	bifang_require_preloading("lake tables");
	bifang_name_arguments("bifang.undrop_table()", fcinfo, &o);
	(void) last_own_drop(&o, bifang_catalog_of(&o).name);
	bifang_check_catalog_owner(&o);
	bifang_refuse_outside(&o, "bifang.undrop_table()");
	/* After DROP SERVER the catalog's name may be taken by a stranger. */
	if (bifang_catalog_of(&o).standing == BIFANG_CATALOG_FREE)
		bifang_check_server_owner(InvalidOid);
	catalog = bifang_catalog_claim(&o);
	bifang_refuse_existing(&o, &row);
	bifang_check_name_claims(&o, (BifangName){o.ns, o.table});
	d = last_own_drop(&o, catalog);
	if (d != NULL)
	{
		(void) bifang_lock_table(d->table.id, BIFANG_TABLE_DROP);
		owner = bifang_lake_owner(&d->table);
	}
	if (d == NULL || !bifang_dropped_take(d))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
				 errmsg("catalog \"%s\" has no dropped lake table %s.%s", catalog, o.ns, o.table),
				 errhint("The view bifang.dropped_tables lists the tables that can be "
						 "brought back.")));
	row = d->table;
	refuse_wiped(&row);
	(void) bifang_last_file(row.uuid); /* An older snapshot would lack rows of the log. */
	bifang_add_to_catalog(&row);
	bifang_ownership_give(&row, owner);
	bifang_witness(row.uuid, row.metadata_location);
	PG_RETURN_VOID();
}
