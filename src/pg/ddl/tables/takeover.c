/*
 * pg/ddl/tables/takeover.c: statements that declare a schema or a foreign table which the REST
 * catalog has created already (automatic.h).
 *
 * Such a statement succeeds, and its role owns the object, as if the catalog had not created it:
 *
 *   CREATE SCHEMA           takes the schema over. The engine's role keeps USAGE and CREATE. With
 *                           IF NOT EXISTS, the owner stays, and the statement's role gets those.
 *   CREATE FOREIGN TABLE    replaces an unused automatic table, and keeps the privileges on it.
 *   IMPORT FOREIGN SCHEMA   does the same, and skips an automatic table that is in use. A superuser
 *                           needs no ownership, so the engine keeps it and can alter the columns.
 *   DROP FOREIGN TABLE      with IF EXISTS skips another role's automatic table.
 *
 * The role needs USAGE on the server, which opens all lake tables to it anyway. The work is done at
 * the statement's start. PostgreSQL then checks the statement's own privileges, and its error
 * undoes that work.
 */
#include "postgres.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_namespace.h"
#include "commands/event_trigger.h"
#include "commands/schemacmds.h"
#include "commands/tablecmds.h"
#include "foreign/fdwapi.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_on_declaration);

static Oid
schema_owner(Oid schema)
{
	return GetSysCacheOid1(NAMESPACEOID, Anum_pg_namespace_nspowner, ObjectIdGetDatum(schema));
}

/* Foreign tables ------------------------------------------------------------------------------- */

/* An automatic table that a running statement has dropped, and is about to declare again. */
typedef struct Replaced
{
	BifangName name;
	const char *grants;
	Oid owner;
} Replaced;

static MemoryContext replaced_memory;
static List *replaced; /* Replaced * */

/* A statement that has failed leaves its tables in the list. */
static void
forget_replaced(void)
{
	if (replaced_memory == NULL)
		replaced_memory =
			AllocSetContextCreate(TopMemoryContext, "bifang replaced tables", ALLOCSET_SMALL_SIZES);
	MemoryContextReset(replaced_memory);
	replaced = NIL;
}

/* Returns false if the table is in use, and stays. */
static bool
replace_table(Oid relid)
{
	const char *grants;
	MemoryContext old;

	if (!bifang_automatic_is_unused(relid))
		return false;
	grants = bifang_grants_of(relid);
	old = MemoryContextSwitchTo(replaced_memory);
	replaced = lappend(replaced, BIFANG_NEW(Replaced, bifang_name_of_relation(relid),
											pstrdup(grants), bifang_relation_owner(relid)));
	MemoryContextSwitchTo(old);
	bifang_automatic_discard(relid);
	return true;
}

/* GRANT can fire a trigger that declares tables too, so the list is detached first. */
static void
pass_on_rights(bool keeps_owner)
{
	const List *all = replaced;

	if (all == NIL)
		return;
	MemoryContextSetParent(replaced_memory, CurrentMemoryContext);
	replaced_memory = NULL;
	replaced = NIL;
	bifang_foreach (const Replaced, table, all)
	{
		const Oid relid = bifang_relation_named(table->name);

		if (!OidIsValid(relid))
			continue;
		bifang_grants_give(relid, table->grants);
		if (keeps_owner)
			ATExecChangeOwner(relid, table->owner, false, AccessExclusiveLock);
	}
}

/* Is the relation the automatic table of this lake table, on a server that the role may use? */
static bool
stands_for(Oid relid, Oid serverid, BifangName lake)
{
	BifangLakeTable row;
	BifangOptions o;

	return bifang_is_automatic(relid) && GetForeignTable(relid)->serverid == serverid &&
		   bifang_may_use_server(serverid, GetUserId()) && bifang_find_bound(relid, &o, &row) &&
		   bifang_name_equal(lake, (BifangName){row.ns, row.name});
}

static void
begin_create_table(const CreateForeignTableStmt *create)
{
	const RangeVar *name = create->base.relation;
	const List *path = name->schemaname != NULL
						   ? list_make1_oid(get_namespace_oid(name->schemaname, true))
						   : fetch_search_path(false);
	const Oid schema = path != NIL ? linitial_oid(path) : InvalidOid;
	const Oid relid = get_relname_relid(name->relname, schema);
	const Oid serverid = get_foreign_server_oid(create->servername, true);
	BifangOptions o = {.ns = get_namespace_name(schema), .table = name->relname};

	if (!bifang_is_automatic(relid) || GetForeignTable(relid)->serverid != serverid)
		return;
	bifang_option_take(create->options, BF_ON_TABLE, &o);
	if (!o.managed && o.location == NULL &&
		stands_for(relid, serverid, (BifangName){o.ns, o.table}))
		(void) replace_table(relid);
}

/* The statement outlives the memory of an event trigger. */
static void
skip_in_import(ImportForeignSchemaStmt *import, const char *name)
{
	MemoryContext old = MemoryContextSwitchTo(GetMemoryChunkContext(import));
	List *tables = NIL;

	bifang_foreach (RangeVar, table, import->table_list)
		if (strcmp(table->relname, name) != 0)
			tables = lappend(tables, table);
	if (import->list_type != FDW_IMPORT_SCHEMA_LIMIT_TO)
	{
		import->list_type = FDW_IMPORT_SCHEMA_EXCEPT;
		tables = lappend(tables, makeRangeVar(NULL, pstrdup(name), -1));
	}
	import->table_list = tables;
	MemoryContextSwitchTo(old);
	ereport(NOTICE, (errmsg("foreign table \"%s\" already exists, skipping", name)));
}

static void
begin_import(ImportForeignSchemaStmt *import)
{
	const Oid serverid = get_foreign_server_oid(import->server_name, true);
	Oid schema;

	if (!list_member_oid(bifang_servers(), serverid) ||
		!bifang_may_use_server(serverid, GetUserId()) ||
		bifang_option_in(import->options, "location") != NULL)
		return;
	schema = LookupCreationNamespace(import->local_schema);
	bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
	{
		const char *name = get_rel_name(relid);

		if (name != NULL && get_rel_namespace(relid) == schema &&
			IsImportableForeignTable(name, import) &&
			stands_for(relid, serverid, (BifangName){import->remote_schema, name}) &&
			!replace_table(relid))
			skip_in_import(import, name);
	}
}

static void
begin_drop(DropStmt *drop)
{
	bifang_foreach (List, name, drop->missing_ok ? list_copy(drop->objects) : NIL)
	{
		const Oid relid = RangeVarGetRelid(makeRangeVarFromNameList(name), NoLock, true);

		if (!bifang_is_automatic(relid) || bifang_owns_relation(relid, GetUserId()) ||
			has_privs_of_role(GetUserId(), schema_owner(get_rel_namespace(relid))) ||
			!bifang_may_use_server(GetForeignTable(relid)->serverid, GetUserId()))
			continue;
		ereport(NOTICE, (errmsg("foreign table \"%s\" belongs to an engine, skipping",
								get_rel_name(relid))));
		drop->objects = list_delete_ptr(drop->objects, name);
	}
}

/* Schemas -------------------------------------------------------------------------------------- */

#define OF_SCHEMA                                                                           \
	" FROM bifang.iceberg_namespace_properties WHERE property_value = $1 AND property_key " \
	"= '" BIFANG_AUTOMATIC_SCHEMA "'"

/*
 * The catalog that has created the schema with the OID $1, unless the schema has other objects than
 * automatic tables. A new owner could drop those.
 */
static const char automatic_schema_sql[] =
	"SELECT catalog_name" OF_SCHEMA
	" AND namespace = (SELECT nspname::text FROM pg_namespace WHERE oid = $1::oid) AND NOT EXISTS "
	"(SELECT FROM pg_depend WHERE refclassid = "
	"'pg_namespace'::regclass AND refobjid = $1::oid AND deptype = 'n' AND (classid, objid) NOT IN "
	"(SELECT 'pg_class'::regclass, ftrelid FROM pg_foreign_table "
	"WHERE 'automatic=true' = ANY (ftoptions)))";

static const char unmark_schema_sql[] = "DELETE" OF_SCHEMA;

/* The grant option lets both roles open the schema to their readers. */
static void
share_schema(Oid schema, Oid role)
{
	(void) bifang_spi(psprintf("GRANT USAGE, CREATE ON SCHEMA %s TO %s WITH GRANT OPTION",
							   quote_identifier(get_namespace_name(schema)),
							   quote_identifier(GetUserNameFromId(role, false))));
}

/* Gives an automatic schema to `owner`, or only shares it. Returns false for any other schema. */
static bool
take_schema(Oid schema, Oid owner, bool only_shares)
{
	const Oid user = GetUserId();
	const char *oid = psprintf("%u", schema);
	const BifangIdentitySwitch caller = bifang_become_owner(bifang_rows_relid("iceberg_tables"));
	const BifangSpiRows found = bifang_spi_internal(automatic_schema_sql, 1, &oid);
	const Oid serverid =
		found.n > 0 ? bifang_catalog_server(bifang_spi_text(&found, 0, 1)) : InvalidOid;
	const bool takes = OidIsValid(serverid) && bifang_may_use_server(serverid, user);
	const Oid engine = schema_owner(schema);

	if (takes && !only_shares)
	{
		(void) bifang_spi_internal(unmark_schema_sql, 1, &oid);
		AlterSchemaOwner_oid(schema, owner);
		CommandCounterIncrement();
	}
	if (takes && engine != owner)
		share_schema(schema, only_shares ? owner : engine);
	bifang_become_again(caller);
	return takes;
}

/* PostgreSQL skips the elements of a schema that exists, so a statement with elements fails. */
static void
begin_create_schema(CreateSchemaStmt *create)
{
	const Oid schema =
		create->schemaname != NULL ? get_namespace_oid(create->schemaname, true) : InvalidOid;
	Oid owner;

	if (!OidIsValid(schema) || create->schemaElts != NIL)
		return;
	owner = create->authrole != NULL ? get_rolespec_oid(create->authrole, false) : GetUserId();
	if (has_privs_of_role(GetUserId(), owner) && take_schema(schema, owner, create->if_not_exists))
		create->if_not_exists = true;
}

Datum
bifang_on_declaration(PG_FUNCTION_ARGS)
{
	const EventTriggerData *trigger = (const EventTriggerData *) fcinfo->context;

	bifang_check_event(fcinfo, "bifang.on_declaration()");
	if (IsBinaryUpgrade)
		PG_RETURN_NULL();
	if (strcmp(trigger->event, "ddl_command_end") == 0)
	{
		pass_on_rights(IsA(trigger->parsetree, ImportForeignSchemaStmt) && superuser());
		PG_RETURN_NULL();
	}
	forget_replaced();
	if (IsA(trigger->parsetree, CreateSchemaStmt))
		begin_create_schema((CreateSchemaStmt *) trigger->parsetree);
	else if (IsA(trigger->parsetree, ImportForeignSchemaStmt))
		begin_import((ImportForeignSchemaStmt *) trigger->parsetree);
	else if (IsA(trigger->parsetree, DropStmt))
		begin_drop((DropStmt *) trigger->parsetree);
	else if (IsA(trigger->parsetree, CreateForeignTableStmt))
		begin_create_table((const CreateForeignTableStmt *) trigger->parsetree);
	PG_RETURN_NULL();
}
