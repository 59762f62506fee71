/*
 * pg/ddl/tables/register.c: bifang.register_table(): a table that exists becomes one of the
 * catalog.
 *
 * One that was in a catalog here before is that table again, with its ledgers. Foreign tables of
 * the server that find it by its location are bound to it.
 */
#include "postgres.h"

#include "access/xact.h"
#include "fmgr.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"

#include "base/names.h"
#include "iceberg/table/registration.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/last_file.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/tables/claims.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/writers.h"
#include "pg/maintain/gc/guests.h"
#include "pg/ddl/options/servers.h"
#include "pg/ddl/options/table_options.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/remove.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/witness.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_register_table);

bool bifang_registered_in_doubt = false;

/* What is the same table? -----------------------------------------------------------------------
 */

/* Of rows that other engines made only the metadata knows it. */
static bool
has_uuid(const BifangLakeTable *row, const char *uuid)
{
	BfArena *arena;
	BfIceTable *t;
	BfError err = {0};
	bool same;

	if (row->uuid != NULL)
		return strcmp(row->uuid, uuid) == 0;
	arena = bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	same = bf_ice_load(arena, bifang_store_of_row(row), row->metadata_location, NULL, &t, &err) ==
			   BF_OK &&
		   strcmp(t->metadata->uuid, uuid) == 0;
	bifang_arena_free(arena);
	return same;
}

/* Two catalog rows over one table would each miss what the other commits. */
static bool
same_uuid(void *arg, const BifangLakeTable *row)
{
	const char *uuid = arg;

	if (has_uuid(row, uuid))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("lake table %s.%s of catalog \"%s\" is the same table", row->ns,
							   row->name, row->catalog),
						errdetail("Both have uuid %s.", uuid)));
	return true;
}

static bool
drop_attached(void *arg, const BifangLakeTable *row)
{
	List **ledgers = arg;
	ListCell *lc;

	foreach (lc, *ledgers)
		if (((BifangLedger *) lfirst(lc))->table_id == row->id)
			*ledgers = foreach_delete_current(*ledgers, lc);
	return true;
}

/* Ledgers of a table with that uuid that was dropped from this catalog and left them behind: the
 * table that comes back is that one, with its old number. Out of other catalogs they come back at
 * the word of a superuser alone, since a uuid can be written by anybody. */
static List *
ledgers_left(const BifangLakeTable *row)
{
	List *left = NIL;

	bifang_foreach (BifangLedger, l, bifang_catalog_all_ledgers(NULL))
		if (strcmp(l->table_uuid, row->uuid) == 0)
			left = lappend(left, l);
	if (left != NIL)
		bifang_catalog_visit_tables(drop_attached, &left);
	bifang_foreach (const BifangLedger, l, left)
	{
		if (strcmp(l->catalog, row->catalog) != 0 && !superuser())
			ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
							errmsg("rows of table %s.%s are in ledgers of another catalog", row->ns,
								   row->name),
							errhint("A superuser can register the table with all its rows.")));
		if (l->table_id != ((BifangLedger *) linitial(left))->table_id)
			ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
							errmsg("rows of two tables have uuid %s", row->uuid),
							errdetail("Ledger " INT64_FORMAT
									  " is of another one than ledger " INT64_FORMAT ".",
									  l->id, ((BifangLedger *) linitial(left))->id)));
	}
	return left;
}

/* The table comes with coverage of ledgers. Those that this database does not know must not be
 * read from here, nor may their numbers be given out again. */
static void
check_foreign_coverage(const BifangLake *lake, const BfCoverage *log)
{
	const BfIceDataFile *f = bf_ice_file_of_unknown_ledger(lake->plan, log);

	if (f != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("the table references rows in ledger " INT64_FORMAT
						", which this database does not have",
						f->log.ledger_id),
				 errhint("Run bifang.optimize() in the database that wrote the rows first.")));
	bifang_catalog_reserve_ledger_ids(bf_ice_last_unknown_ledger(lake->plan, log));
}

/* Which metadata file? ------------------------------------------------------------------------- */

/* The file with which the table left this catalog, or NULL. The marker tells of a drop in another
 * database, or under an earlier release. */
static const char *
file_of_drop(const BfIceTable *t)
{
	const char *dir = bifang_table_directory(t->metadata_path);
	const char *path = bifang_last_file(t->metadata->uuid);

	if (path == NULL && bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY) != NULL &&
		bifang_witness_says_dropped(t->location.store, dir))
		path = psprintf("%s/metadata/%s", dir, bifang_witness_read(t->location.store, dir));
	return path;
}

/* Only the file of the drop is known to fit the log, and to be committed. Of any other file, only
 * the user knows whether a commit elsewhere has made it. An older one is a rollback, and the drop
 * has removed the record of what was updated. */
static void
check_file(BfArena *a, const BifangLake *lake, const BfCoverage *log, const char *dropped,
		   bool by_directory)
{
	const bool is_other = dropped != NULL && bf_ice_is_other_file(lake->table, dropped);
	const char *last;
	bool has_later_rows;

	BIFANG_CALL(bf_ice_find_later_deletes, a, lake->table, lake->plan, log,
				dropped != NULL ? bf_path_name(dropped) : NULL, &last, &has_later_rows);
	if (last != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("the metadata file may lack later deletes of the table"),
				 errdetail("The log has later rows, so updated rows could be there twice."),
				 errhint("Register \"%s\", and read the old rows with bifang.as_of_snapshot.",
						 bifang_shown(last))));
	bifang_registered_in_doubt |=
		(has_later_rows && (is_other || dropped == NULL)) || (is_other && by_directory);
	if (is_other)
		ereport(WARNING,
				(errmsg("the table was dropped with another metadata file than \"%s\"",
						bifang_shown(lake->table->metadata_path)),
				 errdetail("That file may be of a commit that was rolled back. If it is older, "
						   "rows that were updated after it may be there twice."),
				 errhint("Unless you mean that file, drop the table without purge, and register "
						 "\"%s\".",
						 bifang_shown(dropped))));
	else if (has_later_rows && dropped == NULL)
		ereport(WARNING, (errmsg("the metadata file with which the table was dropped is not known"),
						  errdetail("If this is an older one, updated rows may be there twice."),
						  errhint("Look for such rows, and delete their old versions.")));
}

/* A drop by the directory is the later one, but the log belongs to the drop by the uuid. */
static void
check_drops(BfArena *a, const BifangLake *lake, const BfCoverage *log, bool by_directory)
{
	const char *later = bifang_last_file(bifang_table_directory(lake->table->metadata_path));

	if (later == NULL || log->n > 0)
		check_file(a, lake, log, file_of_drop(lake->table), by_directory);
	if (later != NULL)
		check_file(a, lake, log, later, by_directory);
}

/* Its directory alone tells neither of its ledgers nor, for certain, of its last commit. */
static void
refuse_left(BfStore *store, const char *dir, const char *uuid)
{
	if (bifang_guest_waits(uuid) || bifang_owner_of(store, dir, uuid) == BIFANG_OWNER_FORMER)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("table \"%s\" belongs to a dropped catalog of this database",
							   bifang_shown(dir)),
						errhint("Call bifang.recover() to restore it with all rows. To register it "
								"without the rows of its log, pass one of its metadata files.")));
}

/* A managed table that is registered again must not be purged. */
static void
forget_dropped(const char *uuid)
{
	bifang_foreach (const BifangDropped, d, bifang_dropped_tables())
		if (strcmp(d->table.uuid, uuid) == 0 && !bifang_dropped_take(d))
			bifang_rows_refuse();
}

/* Foreign tables ---------------------------------------------------------------------------------
 */

static bool
is_found_there(Oid relid, BifangOptions o, const BifangLakeTable *row)
{
	bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, &o);
	return o.format->lake && o.location != NULL &&
		   (bifang_same_file(o.location, row->metadata_location) ||
			bifang_same_file(o.location, bifang_table_directory(row->metadata_location)));
}

static void
bind_foreign_table(Oid relid, const BifangLakeTable *row)
{
	const char *name = bifang_qualified_name(relid);

	if (!bifang_owns_relation(relid, GetUserId()) ||
		(OidIsValid(bifang_lake_writer(row)) &&
		 !bifang_lake_is_owned_by(row, bifang_relation_owner(relid))))
	{
		ereport(NOTICE, (errmsg("foreign table %s still reads the table by its location", name),
						 errdetail("Another role owns it.")));
		return;
	}
	bifang_alter_table_options(relid, list_make3(bifang_option_change("location", NULL),
												 bifang_option_change("namespace", row->ns),
												 bifang_option_change("table", row->name)));
	CommandCounterIncrement();
	bifang_writers_admit(relid, BIFANG_ARRIVES_REBOUND, false);
	ereport(NOTICE, (errmsg("foreign table %s is bound to the registered table %s.%s", name,
							row->ns, row->name)));
}

/* Those of the server that were imported from the directory are the registered table from now on.
 */
static void
bind_foreign_tables(const BifangOptions *o, const BifangLakeTable *row)
{
	BifangOptions server;

	bifang_server_options_get(o->serverid, &server);
	bifang_foreach_oid (relid, bifang_foreign_tables(o->serverid))
		if (is_found_there(relid, server, row))
			bind_foreign_table(relid, row);
	CommandCounterIncrement();
}

/* The function --------------------------------------------------------------------------------- */

Datum
bifang_register_table(PG_FUNCTION_ARGS)
{
	char *location = bifang_to_utf8(
		bifang_location(text_to_cstring(PG_GETARG_TEXT_PP(3)), "location of a lake table"));
	BfArena *arena =
		bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	const char *metadata_path;
	const BifangLake *lake;
	BifangLakeTable row;
	BifangOptions o;
	const char *uuid;
	BfCoverage log;
	List *left;

	bifang_require_preloading("lake tables");
	bifang_check_path_role("bifang.register_table");
	bifang_name_arguments("bifang.register_table()", fcinfo, &o);
	bifang_refuse_outside(&o, "bifang.register_table()");
	bifang_refuse_existing(&o, &row);
	bifang_check_name_claims(&o, (BifangName){o.ns, o.table});
	BIFANG_CALL(bf_ice_find_to_register, arena, bifang_store_of(&o), location, &metadata_path);
	lake = bifang_lake_open(CurrentMemoryContext, bifang_store_of(&o), metadata_path);
	uuid = lake->table->metadata->uuid;
	if (uuid[0] == '\0')
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("table \"%s\" has no uuid", metadata_path),
						errhint("Let another engine upgrade it to format version 2.")));
	bifang_lock_uuid(uuid);
	bifang_catalog_visit_tables(same_uuid, (void *) uuid);
	if (!bifang_same_file(location, metadata_path))
		refuse_left(bifang_store_of(&o), bifang_table_directory(metadata_path), uuid);
	row.catalog = bifang_catalog_claim(&o);
	row.metadata_location = metadata_path;
	row.uuid = uuid;
	left = ledgers_left(&row);
	if (left != NIL)
		row.id = ((BifangLedger *) linitial(left))->table_id;
	log = bifang_ledgers_entries(arena, left != NIL ? bifang_catalog_ledgers(row.id, NULL) : NIL);
	check_foreign_coverage(lake, &log);
	if (log.n > 0 || !bifang_same_file(location, metadata_path))
		check_drops(arena, lake, &log, !bifang_same_file(location, metadata_path));
	bifang_catalog_check_names(&row);
	forget_dropped(uuid);
	bifang_add_to_catalog(&row);
	bifang_ownership_give(&row, GetUserId());
	bifang_size_record(row.id, lake->table);
	CommandCounterIncrement();
	bifang_witness(uuid, metadata_path);
	bind_foreign_tables(&o, &row);
	return CStringGetTextDatum(uuid);
}
