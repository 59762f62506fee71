/*
 * pg/ddl/options/alter.c: see alter.h. What ALTER FOREIGN TABLE and ALTER SERVER do beyond
 * PostgreSQL's own part: options that mean nothing for what a table is then are refused, as at its
 * creation.
 *
 * A validator sees the options of one object; what a table is may stand on its server, and what a
 * column's option means on its table. So event triggers look at the end of the command, of ALTER
 * TABLE too, which takes foreign tables. Columns that the command leaves alone are let be.
 */
#include "pg/ddl/options/alter.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_extension.h"
#include "catalog/pg_namespace.h"
#include "commands/event_trigger.h"
#include "commands/extension.h"
#include "foreign/fdwapi.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/parsenodes.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/scan/read/kind.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"

void
bifang_check_event(FunctionCallInfo fcinfo, const char *function)
{
	if (!CALLED_AS_EVENT_TRIGGER(fcinfo))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("%s must be called as event trigger", function)));
}

/* The query has no operator: one of a schema that the caller's search_path puts in front would run
 * with the rights of the caller. */
List *
bifang_tables_of_event(CommandTag tag)
{
	const Oid wrapper = get_foreign_data_wrapper_oid("bifang_fdw", true);
	List *result = NIL;
	BifangSpiRows commands;

	if (!OidIsValid(wrapper))
		return NIL;
	commands = bifang_spi_run(&(BifangSpiQuery){
		.sql = "SELECT objid, command_tag FROM pg_catalog.pg_event_trigger_ddl_commands()",
		.read_only = true});
	for (uint64 i = 0; i < commands.n; i++)
	{
		const Oid relid = DatumGetObjectId(bifang_spi_value(&commands, i, 1));
		const char *name = bifang_spi_text(&commands, i, 2);

		if (name != NULL && GetCommandTagEnum(name) == tag && bifang_table_is_ours(relid))
			result = list_append_unique_oid(result, relid);
	}
	return result;
}

static void
name_table(void *arg)
{
	errcontext("options of foreign table \"%s\"", get_rel_name(*(Oid *) arg));
}

/* The format that it has, checked with its own options; server: options of its server. */
static const BifangFormat *
check_table(Oid relid, const BifangOptions *server)
{
	BifangOptions o = *server;
	List *options = GetForeignTable(relid)->options;
	ErrorContextCallback context = {
		.callback = name_table, .arg = &relid, .previous = error_context_stack};

	bifang_option_take(options, BF_ON_TABLE, &o);
	error_context_stack = &context;
	bifang_option_check_format(options, BF_ON_TABLE, o.format);
	error_context_stack = context.previous;
	return o.format;
}

void
bifang_check_tables_of_server(Oid serverid)
{
	List *tables = bifang_foreign_tables(serverid);
	BifangOptions server;

	bifang_server_options_get(serverid, &server);
	bifang_foreach_oid (relid, tables)
		(void) check_table(relid, &server);
}

/* A dump can have options that an earlier release accepted. */
void
bifang_check_column_effects(const BifangOptions *o, List *columns)
{
	if (IsBinaryUpgrade || bifang_dump_form() != BIFANG_DUMP_NONE)
		return;
	if (bifang_kind_of(o)->check_columns != NULL)
		bifang_kind_of(o)->check_columns(o, columns);
}

/* Returns the options that the command gives a column. */
static List *
column_options_in(const AlterTableCmd *cmd)
{
	List *options = NIL;
	List *kept = NIL;

	if (cmd->subtype == AT_AlterColumnGenericOptions)
		options = (List *) cmd->def;
	else if (cmd->subtype == AT_AddColumn)
		options = ((ColumnDef *) cmd->def)->fdwoptions;
	bifang_foreach (DefElem, option, options)
		if (option->defaction != DEFELEM_DROP)
			kept = lappend(kept, option);
	return kept;
}

/* True if the command can leave one of the column's options without an effect. */
static bool
concerns_column(const AlterTableCmd *cmd, const char *column)
{
	if (cmd->subtype == AT_GenericOptions)
		return bifang_option_in((List *) cmd->def, "header") != NULL;
	if (cmd->subtype != AT_AlterColumnType && column_options_in(cmd) == NIL)
		return false;
	return strcmp(cmd->subtype == AT_AddColumn ? ((ColumnDef *) cmd->def)->colname : cmd->name,
				  column) == 0;
}

static void
check_commands(const AlterTableStmt *stmt, const BifangOptions *o)
{
	Relation rel = table_open(o->relid, AccessShareLock);
	List *columns = NIL;

	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
		bifang_option_check_format(column_options_in(cmd), BF_ON_COLUMN, o->format);
	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		bool is_concerned = false;

		bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
			is_concerned |= !att->attisdropped && concerns_column(cmd, NameStr(att->attname));
		if (is_concerned)
			columns = lappend(columns, att);
	}
	bifang_check_column_effects(o, columns);
	table_close(rel, AccessShareLock);
}

List *
bifang_altered_options(const Node *command)
{
	List *options = NIL;

	if (IsBinaryUpgrade || !IsA(command, AlterTableStmt))
		return NIL;
	bifang_foreach (const AlterTableCmd, cmd, ((const AlterTableStmt *) command)->cmds)
		if (cmd->subtype == AT_GenericOptions)
			options = list_concat(options, (List *) cmd->def);
	return options;
}

bool
bifang_binds_anew(const Node *command)
{
	List *names = list_make4(makeString("namespace"), makeString("table"), makeString("topic"),
							 makeString("managed"));

	bifang_foreach (const DefElem, def, bifang_altered_options(command))
		if (def->defaction != DEFELEM_DROP && list_member(names, makeString(def->defname)))
			return true;
	return false;
}

void
bifang_check_altered_table(const Node *command)
{
	const AlterTableStmt *stmt;
	ForeignServer *server;
	BifangOptions o;
	Oid relid;

	if (IsBinaryUpgrade || !IsA(command, AlterTableStmt))
		return;
	stmt = (const AlterTableStmt *) command;
	relid = RangeVarGetRelid(stmt->relation, NoLock, true);
	if (!OidIsValid(relid) || get_rel_relkind(relid) != RELKIND_FOREIGN_TABLE)
		return;
	server = GetForeignServer(GetForeignTable(relid)->serverid);
	if (server->fdwid != get_foreign_data_wrapper_oid("bifang_fdw", true))
		return;
	bifang_server_options_get(server->serverid, &o);
	o.format = check_table(relid, &o);
	o.relid = relid;
	check_commands(stmt, &o);
}

static bool
owns_extension_or_schema(Oid role)
{
	Relation rel = table_open(ExtensionRelationId, AccessShareLock);
	HeapTuple row = get_catalog_object_by_oid(rel, Anum_pg_extension_oid,
											  get_extension_oid("bifang_fdw", false));

	table_close(rel, AccessShareLock);
	return (row != NULL && ((Form_pg_extension) GETSTRUCT(row))->extowner == role) ||
		   GetSysCacheOid1(NAMESPACENAME, Anum_pg_namespace_nspowner, CStringGetDatum("bifang")) ==
			   role;
}

bool
bifang_drops_extension(const Node *parsetree)
{
	const DropStmt *stmt = (const DropStmt *) parsetree;
	bool meant = false;

	if (IsA(parsetree, DropOwnedStmt))
		bifang_foreach (RoleSpec, role, ((const DropOwnedStmt *) parsetree)->roles)
			meant |= owns_extension_or_schema(get_rolespec_oid(role, true));
	else if (IsA(parsetree, DropStmt) && stmt->removeType == OBJECT_EXTENSION)
		meant = list_member(stmt->objects, makeString("bifang_fdw"));
	else if (IsA(parsetree, DropStmt) && stmt->removeType == OBJECT_SCHEMA)
		meant = stmt->behavior == DROP_CASCADE && list_member(stmt->objects, makeString("bifang"));
	return meant;
}
