/*
 * pg/ddl/options/servers.c: whose catalog a server uses: the word that opens a wall, and servers
 * that change.
 *
 *   bifang.share_catalog(server, with_server)     the owner's word, or a superuser's
 *   bifang.unshare_catalog(server, with_server)
 *   bifang.adopt_catalog(catalog, server)         of a server whose owner the caller is, too; of no
 *                                                 server: a superuser's word
 *   bifang.catalog_of(oid)                        what a server uses; NULL when it may use none
 *
 * Event triggers follow servers that get another name or owner, or go.
 */
#include "pg/ddl/options/servers.h"

#include "access/xact.h"
#include "catalog/pg_foreign_server.h"
#include "commands/event_trigger.h"
#include "fmgr.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/parsenodes.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"

#include "pg/catalog/identity.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/options/share_files.h"
#include "pg/server/spi.h"
#include "pg/catalog/work/intents.h"
#include "pg/ddl/options/alter.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_share_catalog);
PG_FUNCTION_INFO_V1(bifang_unshare_catalog);
PG_FUNCTION_INFO_V1(bifang_adopt_catalog);
PG_FUNCTION_INFO_V1(bifang_catalog_of_server);
PG_FUNCTION_INFO_V1(bifang_on_alter_server);
PG_FUNCTION_INFO_V1(bifang_on_drop_server);

void
bifang_check_server_usage(Oid serverid)
{
	if (!DatumGetBool(DirectFunctionCall2(has_server_privilege_id, ObjectIdGetDatum(serverid),
										  CStringGetTextDatum("USAGE"))))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_SERVER,
					   GetForeignServer(serverid)->servername);
}

void
bifang_server_named(const char *server, BifangOptions *o)
{
	ForeignServer *s = GetForeignServerByName(server, false);

	bifang_check_server_usage(s->serverid);
	if (s->fdwid != get_foreign_data_wrapper_oid("bifang_fdw", false))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("server \"%s\" does not use bifang_fdw", s->servername)));
	bifang_server_options_get(s->serverid, o);
}

void
bifang_server_to_read(const char *server, BifangOptions *o)
{
	bifang_server_named(server, o);
	if (o->remote_catalog)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("catalog of server \"%s\" is in another database and is read-only",
							   server)));
}

void
bifang_server_argument(const char *function, const char *server, BifangOptions *o)
{
	PreventCommandIfReadOnly(function);
	bifang_server_to_read(server, o);
}

void
bifang_name_arguments(const char *function, FunctionCallInfo fcinfo, BifangOptions *o)
{
	bifang_catalog_check_adopted();
	bifang_server_argument(function, NameStr(*PG_GETARG_NAME(0)), o);
	o->ns = text_to_cstring(PG_GETARG_TEXT_PP(1));
	o->table = text_to_cstring(PG_GETARG_TEXT_PP(2));
}

void
bifang_refuse_outside(const BifangOptions *o, const char *function)
{
	if (bifang_options_outside(o))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("%s is not supported for a server with an outside catalog", function),
				 errhint("Register the table in that catalog with another engine, and create a "
						 "foreign table for it.")));
}

void
bifang_check_server_owner(Oid serverid)
{
	if (superuser())
		return;
	if (!OidIsValid(serverid))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for a catalog that belongs to no server"),
						errdetail("Only superusers may give it to one or change it.")));
	if (!has_privs_of_role(GetUserId(), GetForeignServer(serverid)->owner))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_FOREIGN_SERVER,
					   GetForeignServer(serverid)->servername);
}

/* The word ------------------------------------------------------------------------------------ */

/* Two servers: the first owns its catalog, and the caller owns the server. */
static BifangCatalog
shared_catalog(FunctionCallInfo fcinfo, const char *function, BifangOptions *with)
{
	BifangOptions o;
	BifangCatalog c;

	bifang_server_argument(function, NameStr(*PG_GETARG_NAME(0)), &o);
	bifang_check_server_owner(o.serverid);
	c = bifang_catalog_of(&o);
	if (c.standing != BIFANG_CATALOG_OWN)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("server \"%s\" does not own catalog \"%s\"", NameStr(*PG_GETARG_NAME(0)),
					c.name),
			 c.standing == BIFANG_CATALOG_FREE
				 ? errhint("A server owns its catalog once it has created or registered a table.")
				 : 0));
	Assert(c.owner == o.serverid);
	bifang_server_options_get(get_foreign_server_oid(NameStr(*PG_GETARG_NAME(1)), false), with);
	if (with->serverid == o.serverid)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("server \"%s\" owns the catalog", NameStr(*PG_GETARG_NAME(1)))));
	return c;
}

Datum
bifang_share_catalog(PG_FUNCTION_ARGS)
{
	BifangOptions with;
	BifangCatalog c = shared_catalog(fcinfo, "bifang.share_catalog()", &with);

	bifang_catalog_share(c.name, with.serverid);
	if (strcmp(bifang_catalog_of(&with).name, c.name) != 0)
		ereport(NOTICE, (errmsg("server \"%s\" uses another catalog", NameStr(*PG_GETARG_NAME(1))),
						 errhint("ALTER SERVER %s OPTIONS (ADD catalog_name %s) makes it use this "
								 "one.",
								 quote_identifier(NameStr(*PG_GETARG_NAME(1))),
								 quote_literal_cstr(c.name))));
	PG_RETURN_VOID();
}

Datum
bifang_unshare_catalog(PG_FUNCTION_ARGS)
{
	BifangOptions with;
	BifangCatalog c = shared_catalog(fcinfo, "bifang.unshare_catalog()", &with);

	if (!bifang_catalog_unshare(c.name, with.serverid))
		ereport(NOTICE, (errmsg("catalog \"%s\" is not shared with server \"%s\"", c.name,
								NameStr(*PG_GETARG_NAME(1)))));
	PG_RETURN_VOID();
}

/* A server with the option catalog_name uses that one; one without has room for one. */
static void
check_adopter(const BifangOptions *to, const char *server, const char *name)
{
	BifangCatalog has = bifang_catalog_of(to);

	if (strcmp(has.name, name) == 0 || (!to->names_catalog && has.standing != BIFANG_CATALOG_OWN))
		return;
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("server \"%s\" uses catalog \"%s\"", server, has.name),
					errhint("ALTER SERVER %s OPTIONS (%s catalog_name %s) makes it use this one.",
							quote_identifier(server), to->names_catalog ? "SET" : "ADD",
							quote_literal_cstr(name))));
}

Datum
bifang_adopt_catalog(PG_FUNCTION_ARGS)
{
	const char *name = text_to_cstring(PG_GETARG_TEXT_PP(0));
	const char *server = NameStr(*PG_GETARG_NAME(1));
	BifangOptions to;
	BifangCatalog c;

	bifang_server_argument("bifang.adopt_catalog()", server, &to);
	bifang_check_server_owner(to.serverid);
	c = bifang_catalog_named(&to, name);
	if (c.standing == BIFANG_CATALOG_OWN)
		PG_RETURN_VOID();
	bifang_check_server_owner(c.owner);
	check_adopter(&to, server, name);
	bifang_catalog_give(name, &to);
	PG_RETURN_VOID();
}

Datum
bifang_catalog_of_server(PG_FUNCTION_ARGS)
{
	Oid serverid = PG_GETARG_OID(0);
	ForeignServer *s = GetForeignServerExtended(serverid, FSV_MISSING_OK);
	BifangOptions o;
	BifangCatalog c;

	if (s == NULL || s->fdwid != get_foreign_data_wrapper_oid("bifang_fdw", false))
		PG_RETURN_NULL();
	bifang_server_options_get(serverid, &o);
	if (o.remote_catalog)
		PG_RETURN_NULL();
	c = bifang_catalog_of(&o);
	if (c.standing == BIFANG_CATALOG_LEFT || c.standing == BIFANG_CATALOG_OTHERS)
		PG_RETURN_NULL();
	PG_RETURN_TEXT_P(cstring_to_text(c.name));
}

/* Servers that change ------------------------------------------------------------------------- */

/* While the extension itself goes, its tables may be gone already. */
static bool
has_catalog(void)
{
	return OidIsValid(bifang_rows_find("catalog")) && OidIsValid(bifang_rows_find("catalog_share"));
}

/* The server of that name; NULL if there is none, or if it has another wrapper. */
static const ForeignServer *
our_server(const char *name)
{
	const ForeignServer *s = GetForeignServerByName(name, true);

	return s != NULL && s->fdwid == get_foreign_data_wrapper_oid("bifang_fdw", true) ? s : NULL;
}

static void
server_altered(const ForeignServer *s, const char *old_name)
{
	if (s != NULL)
		bifang_catalog_server_changed(s->serverid, old_name);
}

static void
options_altered(const ForeignServer *s, List *changes)
{
	if (s == NULL)
		return;
	bifang_check_tables_of_server(s->serverid);
	bifang_share_files(s->serverid, changes);
}

Datum
bifang_on_alter_server(PG_FUNCTION_ARGS)
{
	const Node *command;

	bifang_check_event(fcinfo, "bifang.on_alter_server()");
	command = ((EventTriggerData *) fcinfo->context)->parsetree;
	if (IsBinaryUpgrade || !has_catalog())
		PG_RETURN_NULL();
	if (IsA(command, RenameStmt))
		server_altered(our_server(((const RenameStmt *) command)->newname),
					   strVal(((const RenameStmt *) command)->object));
	else if (IsA(command, AlterOwnerStmt))
		server_altered(our_server(strVal(((const AlterOwnerStmt *) command)->object)), NULL);
	else if (IsA(command, AlterForeignServerStmt))
		options_altered(our_server(((const AlterForeignServerStmt *) command)->servername),
						((const AlterForeignServerStmt *) command)->options);
	PG_RETURN_NULL();
}

static void
tell_left(const char *server, List *catalogs)
{
	bifang_foreach (char, catalog, catalogs)
		ereport(NOTICE,
				(errmsg("lake tables of catalog \"%s\" are kept after server \"%s\" is dropped",
						catalog, server),
				 errhint("Use bifang.adopt_catalog() to assign them to another server.")));
}

/* The options and user mappings that would reach the catalog are gone. */
static void
give_up_drops(void)
{
	List *intents = bifang_intents(0);

	bifang_foreach (const BifangIntent, intent, intents)
	{
		List *of_table;

		if ((intent->kind != BIFANG_INTENT_DROP && intent->kind != BIFANG_INTENT_PURGE) ||
			OidIsValid(bifang_catalog_server(intent->table.catalog)))
			continue;
		(void) bifang_lock_table(intent->table.id, BIFANG_TABLE_MAINTAIN);
		of_table = bifang_intents(intent->table.id);
		ereport(WARNING, (errmsg("lake table %s.%s stays in its outside catalog", intent->table.ns,
								 intent->table.name),
						  errdetail("A drop is sent after the commit, when the server is gone."),
						  errhint("Drop the table with another engine. Drop managed tables in a "
								  "transaction before the one that drops their server.")));
		bifang_foreach (BifangIntent, other, of_table)
			bifang_intent_delete(other);
	}
}

/* The query has no operator, as that of on_create_foreign_table has none. */
Datum
bifang_on_drop_server(PG_FUNCTION_ARGS)
{
	BifangSpiRows dropped;

	bifang_check_event(fcinfo, "bifang.on_drop_server()");
	if (IsBinaryUpgrade || !has_catalog())
		PG_RETURN_NULL();
	dropped = bifang_spi_run(&(BifangSpiQuery){
		.sql =
			"SELECT classid, objid, object_name FROM pg_catalog.pg_event_trigger_dropped_objects()",
		.read_only = true});
	for (uint64 i = 0; i < dropped.n; i++)
	{
		const char *name = bifang_spi_text(&dropped, i, 3);

		if (DatumGetObjectId(bifang_spi_value(&dropped, i, 1)) != ForeignServerRelationId ||
			name == NULL)
			continue;
		tell_left(name, bifang_catalog_server_dropped(
							DatumGetObjectId(bifang_spi_value(&dropped, i, 2)), name));
		CommandCounterIncrement();
		give_up_drops();
	}
	PG_RETURN_NULL();
}
