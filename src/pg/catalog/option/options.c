/*
 * pg/catalog/option/options.c: see options.h.
 */
#include "pg/catalog/option/options.h"

#include "catalog/pg_foreign_server.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_inherits.h"
#include "foreign/fdwapi.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "options/combinations.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/varlena.h"

#include "base/names.h"
#include "pg/catalog/option/removed.h"
#include "pg/catalog/rows/release.h"
#include "pg/server/cache.h"
#include "pg/server/dump_script.h"
#include "pg/server/embedded.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"

void
bifang_import_options_get(List *options, BifangOptions *io)
{
	bifang_option_check(options, BF_ON_IMPORT);
	bifang_option_take(options, BF_ON_IMPORT, io);
	bifang_option_check_format(options, BF_ON_IMPORT, io->format);
}

static bool
is_in_data_directory(const char *dir)
{
	return dir != NULL && bf_path_is_within(DataDir, dir) && bifang_will_be_in_data_directory(dir);
}

/* Any other place in the data directory would hold the only copy of new files. */
static void
choose_warehouse(BifangOptions *o)
{
	const bool is_inside = o->warehouse == NULL || is_in_data_directory(o->warehouse);

	if (o->warehouse == NULL)
		o->warehouse = bifang_embedded_former_root();
	o->found_tables = o->warehouse;
	if (is_inside && bifang_embedded_is_available())
		o->warehouse = bifang_embedded_root();
	if (is_in_data_directory(o->offload_location) && bifang_embedded_is_available())
		o->offload_location = NULL;
}

void
bifang_server_options_get(Oid serverid, BifangOptions *out)
{
	static BifangOptions defaults;
	ForeignServer *server = GetForeignServer(serverid);

	if (defaults.format == NULL)
		bifang_option_defaults(BF_ON_SERVER | BF_ON_TABLE, &defaults);
	*out = defaults;
	out->serverid = serverid;
	out->userid = GetUserId();
	bifang_option_take(server->options, BF_ON_SERVER, out);
	out->remote_catalog = out->catalog_host != NULL && out->catalog == BF_CATALOG_LOCAL;
	out->own_dirs = out->warehouse != NULL || out->offload_location != NULL ||
					out->live_dir != NULL || out->location_map != NULL;
	out->names_catalog = out->catalog_name != NULL;
	if (!out->names_catalog)
		out->catalog_name = server->servername;
	choose_warehouse(out);
	if (out->log_storage == BF_LOG_AS_SET)
		out->log_storage = out->live_dir == NULL && strcmp(bifang_log_storage, "wal") == 0
							   ? BF_LOG_WAL
							   : BF_LOG_FILES;
	if (out->live_dir == NULL)
		out->live_dir = psprintf("%s/bifang/live/%u", DataDir, MyDatabaseId);
	Assert(out->live_dir[0] == '/');
}

void
bifang_options_refuse_database(const BifangOptions *o)
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("a server of format \"%s\" has no foreign tables", o->format->name),
					errhint("Pass it to bifang.mirror_schema() as the source, or query its tables "
							"with postgres_fdw.")));
}

/* Raises when options of a foreign table contradict each other. */
static void
check_together(const BifangOptions *o)
{
	const char *name = get_rel_name(o->relid);
	BfRefusal *r = bifang_refusal();

	if (o->format->database)
		bifang_options_refuse_database(o);
	bifang_check_refusal(bf_options_check_table(&o->values, &o->format->facts, name, r), r);
}

bool
bifang_differs_in_0_2(const BifangOptions *o)
{
	return o->format->file_format != NULL || o->value != BF_VALUES_BYTES ||
		   o->key != BF_VALUES_BYTES;
}

/* Raises if the table would read other rows than a stored option compatibility asks for. */
static void
check_rules(const BifangOptions *o, const List *table_options)
{
	if (bifang_differs_in_0_2(o) &&
		bifang_rules_in(table_options, bifang_rules_in(GetForeignServer(o->serverid)->options,
													   BIFANG_RELEASE_CURRENT)) ==
			BIFANG_RELEASE_0_2 &&
		bifang_dump_form() == BIFANG_DUMP_NONE)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("foreign table \"%s\" has the rules of release 0.2", get_rel_name(o->relid)),
			 errdetail("This release may read other rows for it."),
			 errhint(
				 "Run ALTER EXTENSION bifang_fdw UPDATE. If that is done, check that the table's "
				 "location names the right files, and drop its option \"compatibility\".")));
}

void
bifang_options_get(Oid foreigntableid, BifangOptions *out)
{
	ForeignTable *table = GetForeignTable(foreigntableid);
	const char *server_map;

	bifang_release_check();
	bifang_server_options_get(table->serverid, out);
	out->relid = foreigntableid;
	server_map = out->location_map;
	bifang_option_take(table->options, BF_ON_TABLE, out);
	out->own_map = out->location_map != server_map;
	Assert(out->format != NULL && OidIsValid(out->serverid) && OidIsValid(out->userid));
	check_together(out);
	check_rules(out, table->options);
}

void
bifang_column_options_get(Oid foreigntableid, AttrNumber attnum, BifangColumnOptions *out)
{
	static BifangColumnOptions defaults;
	static bool has_defaults;

	if (!has_defaults)
		bifang_option_defaults(BF_ON_COLUMN, &defaults);
	has_defaults = true;
	*out = defaults;
	bifang_option_take(GetForeignColumnOptions(foreigntableid, attnum), BF_ON_COLUMN, out);
}

bool
bifang_column_is_literal(Oid relid, AttrNumber attnum)
{
	BifangColumnOptions options = {0};

	if (attnum > 0 && bifang_table_is_ours(relid))
		bifang_column_options_get(relid, attnum, &options);
	return options.lake_type == BF_LAKE_TYPE_LITERAL;
}

void
bifang_login_options_get(Oid userid, Oid serverid, BifangLoginOptions *out)
{
	memset(out, 0, sizeof *out);
	bifang_option_defaults(BF_ON_MAPPING, out);
	bifang_option_take(GetUserMapping(userid, serverid)->options, BF_ON_MAPPING, out);
}

void
bifang_login_options_find(Oid userid, Oid serverid, BifangLoginOptions *out)
{
	if (SearchSysCacheExists2(USERMAPPINGUSERSERVER, ObjectIdGetDatum(userid),
							  ObjectIdGetDatum(serverid)) ||
		SearchSysCacheExists2(USERMAPPINGUSERSERVER, ObjectIdGetDatum(InvalidOid),
							  ObjectIdGetDatum(serverid)))
		bifang_login_options_get(userid, serverid, out);
	else
	{
		memset(out, 0, sizeof *out);
		bifang_option_defaults(BF_ON_MAPPING, out);
	}
}

void
bifang_options_check_named(const BifangOptions *o)
{
	if (o->ns == NULL || o->table == NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("foreign table has no options \"namespace\" and \"table\""),
						errhint("Name the lake table with ALTER FOREIGN TABLE ... OPTIONS (ADD "
								"namespace '...', ADD \"table\" '...').")));
}

static Oid
server_owner(Oid serverid)
{
	return GetForeignServer(serverid)->owner;
}

static void
check_use(const BifangOptions *o, Oid role)
{
	if ((o->location != NULL || o->own_map) && OidIsValid(o->relid))
		bifang_check_option_role(bifang_relation_owner(o->relid), role, "location");
	if (o->own_dirs)
		bifang_check_option_role(server_owner(o->serverid), role, "warehouse");
	if (o->remote_catalog && o->location == NULL)
		bifang_check_option_role(server_owner(o->serverid), ROLE_PG_READ_SERVER_FILES,
								 "catalog_host");
	/* Whoever may write the catalog says where files are read and written. */
	if (bifang_options_outside(o))
		bifang_check_option_role(server_owner(o->serverid), role, "catalog");
	if (o->allowed_locations != NULL)
		bifang_check_option_role(server_owner(o->serverid), ROLE_PG_READ_SERVER_FILES,
								 "allowed_locations");
	if (o->format->database)
		bifang_check_option_role(server_owner(o->serverid), ROLE_PG_READ_SERVER_FILES, "host");
	if (o->format->cluster)
		bifang_check_option_role(server_owner(o->serverid), ROLE_PG_READ_SERVER_FILES, "brokers");
	if (bifang_options_ask_registry(o))
		bifang_check_option_role(server_owner(o->serverid), ROLE_PG_READ_SERVER_FILES,
								 "schema_registry");
}

void
bifang_options_check_read(const BifangOptions *o)
{
	check_use(o, ROLE_PG_READ_SERVER_FILES);
}

void
bifang_options_check_write(const BifangOptions *o)
{
	check_use(o, ROLE_PG_WRITE_SERVER_FILES);
}

char *
bifang_spelled_list(const char *text)
{
	const BfView list = bf_spelled_list(text);

	return pnstrdup((const char *) list.ptr, list.len);
}

List *
bifang_spelled_names(const char *text)
{
	List *names;

	return SplitIdentifierString(bifang_spelled_list(text), ',', &names) ? names : NIL;
}

bool
bifang_table_is_ours(Oid relid)
{
	return get_rel_relkind(relid) == RELKIND_FOREIGN_TABLE &&
		   GetForeignServer(GetForeignServerIdByRelId(relid))->fdwid ==
			   get_foreign_data_wrapper_oid("bifang_fdw", true);
}

bool
bifang_has_our_partition(Oid relid)
{
	bifang_foreach_oid (child, get_rel_relkind(relid) == RELKIND_PARTITIONED_TABLE
								   ? find_inheritance_children(relid, NoLock)
								   : NIL)
		if (bifang_table_is_ours(child) || bifang_has_our_partition(child))
			return true;
	return false;
}

List *
bifang_foreign_tables(Oid serverid)
{
	const AttrNumber column = OidIsValid(serverid) ? Anum_pg_foreign_table_ftserver : 0;
	List *relids = NIL;

	bifang_foreach (const FormData_pg_foreign_table, f,
					bifang_system_rows(ForeignTableRelationId, InvalidOid, column, serverid))
		relids = lappend_oid(relids, f->ftrelid);
	list_sort(relids, list_oid_cmp);
	return relids;
}

List *
bifang_servers(void)
{
	Oid wrapper = get_foreign_data_wrapper_oid("bifang_fdw", true);
	List *servers = NIL;

	bifang_foreach (const FormData_pg_foreign_server, server,
					bifang_system_rows(ForeignServerRelationId, InvalidOid,
									   Anum_pg_foreign_server_srvfdw, wrapper))
		servers = lappend_oid(servers, server->oid);
	list_sort(servers, list_oid_cmp);
	return servers;
}
