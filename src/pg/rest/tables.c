/*
 * pg/rest/tables.c: creating, registering, renaming and dropping tables.
 *
 * Each is what the SQL function of that name does, after the checks of privileges.c. A new table
 * has no foreign table until somebody imports it.
 */
#include "pg/rest/internal.h"

#include "catalog/pg_type_d.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/builtins.h"

#include "iceberg/commit/write_properties.h"
#include "iceberg/serve/serve.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/rest/views.h"
#include "pg/server/files.h"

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
	/* With an origin, the worker would rewrite the engine's files and expire its snapshots unasked.
	 */
	if (is_ours)
		BIFANG_CALL(bf_ice_serve_add_defaults, m, bifang_default_properties(&o),
					BIFANG_ORIGIN_PROPERTY);
	row.catalog = bifang_catalog_claim(&o);
	row.creator = GetUserNameFromId(GetUserId(), false);
	bifang_file_mode_set(dir, o.file_mode);
	BIFANG_CALL(bf_ice_serve_write, r->arena, location.store, m, NULL, &recorded);
	metadata_path = bifang_location(recorded, "metadata location of a lake table");
	bifang_remove_on_abort(metadata_path, 2);
	bifang_enter_table(&o, &row, metadata_path, is_ours);
	(void) bifang_rest_keep_namespace(r, name.ns);
	return row;
}

void
bifang_rest_create_table(BifangRest *r)
{
	const BifangName name = bifang_rest_path_table(r);
	const BifangOptions o = bifang_rest_options(r, name);
	const bool is_staged = json_is_true(json_object_get(r->body, "stage-create"));
	const char *location = bf_ice_json_text(r->body, "location");
	BifangRestDirectory directory;
	BfError err = {0};
	BfIceMetadata *m;

	bifang_rest_check_new_name(r, name);
	if (location == NULL || location[0] == '\0')
		location = bifang_rest_location(bifang_new_table_directory(&o, is_staged));
	directory = bifang_rest_check_directory(r, location, 0, NULL);
	bifang_rest_check(r, bf_ice_serve_create(r->arena, r->body, location, &m, &err), &err);
	bifang_rest_check_properties(r, NULL, m);
	if (is_staged && directory.is_new)
		bifang_rest_sign_uuid(m, directory.path);
	bifang_rest_put_metadata(r, m,
							 is_staged ? NULL : bifang_rest_add_table(r, name, m).metadata_location,
							 directory.path);
	BIFANG_CALL(bifang_rest_make_directories, directory.path, o.file_mode);
}

void
bifang_rest_register_table(BifangRest *r)
{
	static const Oid types[] = {TEXTOID, TEXTOID, TEXTOID, TEXTOID};
	const BifangName name = bifang_rest_path_table(r);
	const Datum args[] = {CStringGetTextDatum(GetForeignServer(r->server.serverid)->servername),
						  CStringGetTextDatum(name.ns), CStringGetTextDatum(name.name),
						  CStringGetTextDatum(bifang_rest_text(r, r->body, "metadata-location"))};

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
	bifang_rest_put_table(r, bifang_rest_open(r, name));
}

void
bifang_rest_rename_table(BifangRest *r)
{
	const BifangName from = bifang_rest_identifier(r, json_object_get(r->body, "source"));
	const BifangName to = bifang_rest_identifier(r, json_object_get(r->body, "destination"));
	BifangRestTable *t = bifang_rest_open_row(r, from);
	const int64 checked_id = t->table.row.id;

	bifang_rest_require(r, t, BIFANG_REST_DROP, "rename");
	if (strcmp(from.ns, to.ns) != 0)
		bifang_rest_require_usage(r, "move a table to another namespace");
	bifang_rest_enter_namespace(r, to.ns);
	refuse_existing(r, to);
	bifang_rest_refuse_view_name(r, &from, to);
	bifang_rename_lake_table(&t->table.options, &t->table.row, to);
	/* The name may have gone to another table during the wait. */
	if (t->table.row.id != checked_id)
		bifang_rest_refuse(r, BF_SERVE_NO_TABLE, "Table does not exist: %s.%s", from.ns, from.name);
	(void) bifang_rest_keep_namespace(r, from.ns);
}

void
bifang_rest_drop_table(BifangRest *r)
{
	const BifangName name = bifang_rest_path_table(r);
	BifangRestTable *t = bifang_rest_open_row(r, name);
	BifangLakeTable row;

	bifang_rest_require(r, t, BIFANG_REST_DROP, "drop");
	bifang_table_lock(&t->table.options, BIFANG_TABLE_DROP, &row);
	/* The name may have gone to another table during the wait. */
	bifang_rest_require(r, bifang_rest_open_row(r, name), BIFANG_REST_DROP, "drop");
	bifang_drop_engine_table(&t->table.options, &row,
							 json_is_true(json_object_get(r->parameters, "purgeRequested")));
	(void) bifang_rest_keep_namespace(r, name.ns);
}
