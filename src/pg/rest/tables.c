/*
 * pg/rest/tables.c: creating, registering, renaming and dropping tables.
 *
 * Each changes the lake table, after the checks of privileges.c, and then its foreign tables as far
 * as the role may (sql_objects.h, successors.h). A role that may create tables in the schema gets
 * maintenance for a new table, and the removal of a dropped table's files.
 */
#include "pg/rest/internal.h"

#include "catalog/pg_type_d.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"

#include "iceberg/commit/write_properties.h"
#include "iceberg/serve/serve.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/created.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/rest/sql_objects.h"
#include "pg/rest/successors.h"
#include "pg/rest/view_names.h"
#include "pg/server/attempt.h"
#include "pg/server/files.h"
#include "pg/server/lists.h"

bool
bifang_rest_lock_name(const BifangRest *r, BifangName name)
{
	BifangLakeTable row;

	bifang_lock_uuid(psprintf("%s.%s.%s", r->catalog.name, name.ns, name.name));
	return bifang_rest_find(r, name, &row);
}

static void
refuse_existing(BifangRest *r, BifangName name)
{
	if (bifang_rest_lock_name(r, name))
		bifang_rest_refuse(r, BF_SERVE_EXISTS, "Table already exists: %s.%s", name.ns, name.name);
}

void
bifang_rest_check_new_name(BifangRest *r, BifangName name)
{
	bifang_rest_require_usage(r, "create a table");
	bifang_options_check_write(&r->server);
	bifang_rest_enter_namespace(r, name.ns);
	refuse_existing(r, name);
	bifang_rest_refuse_view_name(r, NULL, name);
	bifang_rest_check_unclaimed(r, name);
}

/* Has rows if a table, a dropped table or a ledger has the uuid $1. */
static const char uuid_sql[] =
	"SELECT 1 FROM bifang.iceberg_tables WHERE table_uuid = $1 UNION ALL "
	"SELECT 1 FROM bifang.dropped_table WHERE table_uuid = $1 UNION ALL "
	"SELECT 1 FROM bifang.ledger WHERE table_uuid = $1 LIMIT 1";

/* Ledgers and markers remember a table by its uuid, which a staged creation chooses. */
static const char *
unused_uuid(BifangRest *r, const char *uuid)
{
	bifang_lock_uuid(uuid);
	if (uuid[0] == '\0' || bifang_rest_sql(uuid_sql, uuid, NULL).n > 0)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "A new table needs a uuid of its own");
	return uuid;
}

BifangLakeTable
bifang_rest_add_table(BifangRest *r, BifangName name, BfIceMetadata *m)
{
	const BifangOptions o = bifang_rest_options(r, name);
	const BifangRestDirectory directory =
		bifang_rest_check_directory(r, m->location, 0, unused_uuid(r, m->uuid));
	const char *dir = directory.path;
	const bool is_ours = directory.is_new && bf_ice_property(m, BF_ICE_METADATA_PATH) == NULL;
	BifangLakeTable row = {.ns = name.ns, .name = name.name};
	const char *recorded, *metadata_path;
	BfLocation location;
	BfError err = {0};

	bifang_rest_check_properties(r, NULL, m);
	bifang_rest_check(r,
					  bf_location_new(r->arena, m->location,
									  psprintf("%s/metadata/first.json", dir), &location, &err),
					  &err);
	location.store = bifang_store_of(&o);
	bifang_rest_check_files(r, &location, NULL, m);
	row.catalog = bifang_catalog_claim(&o);
	bifang_rest_create_schema(r, name.ns);
	/* The origin lets the worker rewrite the engine's files and expire its snapshots. */
	if (is_ours)
		BIFANG_CALL(bf_ice_serve_add_defaults, m, bifang_default_properties(&o),
					bifang_rest_may_create_in(name.ns) ? "" : BIFANG_ORIGIN_PROPERTY);
	row.creator = GetUserNameFromId(GetUserId(), false);
	bifang_file_mode_set(dir, o.file_mode);
	BIFANG_CALL(bf_ice_serve_write, r->arena, location.store, m, NULL, &recorded);
	metadata_path = bifang_location(recorded, "metadata location of a lake table");
	bifang_remove_on_abort(metadata_path, 2);
	bifang_enter_table(&o, &row, metadata_path, is_ours);
	(void) bifang_rest_keep_namespace(r, name.ns);
	bifang_rest_take_name(r, name, NULL);
	return row;
}

void
bifang_rest_create_table(BifangRest *r)
{
	const BifangName name = bifang_rest_path_table(r);
	const BifangOptions o = bifang_rest_options(r, name);
	const bool is_staged = json_is_true(json_object_get(r->body, "stage-create"));
	const char *location = bf_ice_json_text(r->body, "location");
	const bool is_chosen = location != NULL && location[0] != '\0';
	BifangRestDirectory directory;
	BfError err = {0};
	BfIceMetadata *m;

	bifang_rest_check_new_name(r, name);
	if (!is_chosen)
		location = bifang_rest_location(bifang_new_table_directory(&o, is_staged));
	location = bifang_rest_free_location(r, name, location);
	directory = bifang_rest_check_directory(r, location, 0, NULL);
	if (is_staged && is_chosen && bifang_rest_keys_could_reach_others(r, directory.path))
	{
		location = bifang_rest_location(bifang_new_table_directory(&o, true));
		directory = bifang_rest_check_directory(r, location, 0, NULL);
	}
	bifang_rest_check(r, bf_ice_serve_create(r->arena, r->body, location, &m, &err), &err);
	bifang_rest_check_properties(r, NULL, m);
	if (directory.is_new)
		bifang_rest_sign_uuid(m, directory.path);
	bifang_rest_put_metadata(r, m,
							 is_staged ? NULL : bifang_rest_add_table(r, name, m).metadata_location,
							 directory.path);
	BIFANG_CALL(bifang_rest_make_directories, directory.path, o.file_mode);
}

static void
read_metadata(void *arg)
{
	BifangTable *t = arg;

	t->ice = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(&t->row),
							   t->row.metadata_location);
}

/*
 * Locks a table that is to be renamed or dropped, its foreign tables first. `others` is the lock of
 * those that are not managed. The result has no metadata if that cannot be read.
 */
static BifangRestTable *
open_to_remove(BifangRest *r, BifangName name, const char *action, LOCKMODE others)
{
	BifangRestTable *t = bifang_rest_open_row(r, name);
	const Oid managed = bifang_managing_table(&t->table.row);

	bifang_rest_require(r, t, BIFANG_REST_DROP, action);
	bifang_foreach_oid (relid, t->foreign_tables)
		LockRelationOid(relid, relid == managed ? AccessExclusiveLock : others);
	bifang_table_lock(&t->table.options, BIFANG_TABLE_DROP, &t->table.row);
	/* The name may have gone to another table during the wait. */
	t = bifang_rest_open_row(r, name);
	bifang_rest_require(r, t, BIFANG_REST_DROP, action);
	(void) bifang_attempt(read_metadata, &t->table);
	return t;
}

/*
 * True if the table is dropped as a managed one. With gc.enabled off, a table says that others need
 * its files.
 */
static bool
is_undoable(const BifangTable *t)
{
	const bool is_managed = OidIsValid(bifang_managing_table(&t->row));

	if (!bifang_rest_may_create_in(t->row.ns))
		return false;
	if (t->ice == NULL)
		return is_managed;
	return (is_managed || t->row.creator != NULL) &&
		   bf_ice_property_bool(t->ice->metadata, BF_ICE_GC_ENABLED, true) &&
		   bifang_table_may_remove(t->ice, t->row.metadata_location);
}

/* Whoever has registered a table, or made it before release 0.6, counts on its files to stay. */
static bool
keeps_files(const BifangTable *t, bool purge)
{
	return !purge && !bifang_created_here(t->row.id);
}

typedef struct Dropping
{
	const BifangTable *table;
	bool purge;
} Dropping;

static void
drop_undoably(void *arg)
{
	const Dropping *d = arg;

	bifang_drop_managed(&d->table->options, keeps_files(d->table, d->purge));
}

static void
drop_lake_table(BifangRest *r, BifangTable *t, bool purge)
{
	if (!is_undoable(t) || !bifang_rest_try(r, drop_undoably, &(Dropping){t, purge}))
		bifang_drop_engine_table(&t->options, &t->row, purge);
}

/* The foreign tables stay, and get the registered table as their successor. */
static void
overwrite_table(BifangRest *r, BifangName name)
{
	BifangRestTable *t = open_to_remove(r, name, "overwrite", AccessExclusiveLock);

	bifang_rest_leave_name(r, t, name);
	drop_lake_table(r, &t->table, false);
}

void
bifang_rest_register_table(BifangRest *r)
{
	static const Oid types[] = {TEXTOID, TEXTOID, TEXTOID, TEXTOID};
	const BifangName name = bifang_rest_path_table(r);
	const Datum args[] = {CStringGetTextDatum(GetForeignServer(r->server.serverid)->servername),
						  CStringGetTextDatum(name.ns), CStringGetTextDatum(name.name),
						  CStringGetTextDatum(bifang_rest_text(r, r->body, "metadata-location"))};

	if (json_is_true(json_object_get(r->body, "overwrite")) && bifang_rest_lock_name(r, name))
		overwrite_table(r, name);
	bifang_rest_check_new_name(r, name);
	bifang_registered_in_doubt = false;
	(void) bifang_spi_run(
		&(BifangSpiQuery){.sql = "SELECT bifang.register_table($1::pg_catalog.name, $2, $3, $4)",
						  .n_args = lengthof(args),
						  .types = types,
						  .args = args});
	if (bifang_registered_in_doubt) /* The protocol has no warnings. */
		bifang_rest_refuse(
			r, BF_SERVE_BAD_REQUEST,
			"The rows may be wrong. Call bifang.register_table(), and read its warning.");
	(void) bifang_rest_sql("UPDATE bifang.iceberg_tables SET creator = $4 WHERE catalog_name = $1 "
						   "AND table_namespace = $2 AND table_name = $3",
						   r->catalog.name, name.ns, name.name,
						   GetUserNameFromId(GetUserId(), false), NULL);
	(void) bifang_rest_keep_namespace(r, name.ns);
	bifang_rest_create_schema(r, name.ns);
	bifang_rest_take_name(r, name, NULL);
	bifang_rest_put_table(r, bifang_rest_open(r, name));
}

void
bifang_rest_rename_table(BifangRest *r)
{
	const BifangName from = bifang_rest_identifier(r, json_object_get(r->body, "source"));
	const BifangName to = bifang_rest_identifier(r, json_object_get(r->body, "destination"));
	BifangRestTable *t = open_to_remove(r, from, "rename", AccessExclusiveLock);

	bifang_rest_require_usage(r, "rename a table");
	bifang_rest_enter_namespace(r, to.ns);
	refuse_existing(r, to);
	bifang_rest_refuse_view_name(r, &from, to);
	bifang_rest_check_unclaimed(r, to);
	bifang_rest_leave_name(r, t, to);
	bifang_rename_lake_table(&t->table.options, &t->table.row, to);
	bifang_rest_take_name(r, to, t);
	(void) bifang_rest_keep_namespace(r, from.ns);
}

void
bifang_rest_drop_table(BifangRest *r)
{
	const BifangName name = bifang_rest_path_table(r);
	const bool purge = json_is_true(json_object_get(r->parameters, "purgeRequested"));
	BifangRestTable *t = open_to_remove(r, name, "drop", AccessShareLock);
	const Oid managed = bifang_managing_table(&t->table.row);
	BifangLakeTable row;

	bifang_rest_leave_name(r, t, name);
	/* DROP TABLE would hand the files to garbage removal. */
	if (!is_undoable(&t->table) || keeps_files(&t->table, purge))
		drop_lake_table(r, &t->table, purge);
	if (OidIsValid(managed) && bifang_relation_named(name) == managed &&
		bifang_rest_may_create_in(name.ns))
		bifang_rest_drop_relation(r, managed, t->table.ice);
	if (bifang_rest_find(r, name, &row))
		drop_lake_table(r, &t->table, purge);
	if (bifang_automatic_is_unused(managed))
		bifang_automatic_discard(managed);
	(void) bifang_rest_keep_namespace(r, name.ns);
}
