/*
 * pg/ddl/columns/repeated.c: see repeated.h.
 */
#include "pg/ddl/columns/repeated.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "commands/tablecmds.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/engine_changes.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

/* The relation of the running bifang_alter_locally(). */
static Oid altered_locally;

static bool
is_type(Oid relid)
{
	return get_rel_relkind(relid) == RELKIND_COMPOSITE_TYPE;
}

bool
bifang_may_alter(Oid relid)
{
	return get_rel_name(relid) != NULL && bifang_owns_relation(relid, GetUserId()) &&
		   DatumGetBool(DirectFunctionCall2(has_schema_privilege_id,
											ObjectIdGetDatum(get_rel_namespace(relid)),
											CStringGetTextDatum("USAGE")));
}

void
bifang_alter_locally(Oid relid, const char *action)
{
	const char *sql = psprintf("ALTER %s %s %s", is_type(relid) ? "TYPE" : "TABLE",
							   bifang_qualified_name(relid), action);
	const int level = NewGUCNestLevel();

	bifang_capture_set("bifang.create_on_ddl", "off");
	altered_locally = relid;
	PG_TRY();
	{
		(void) bifang_spi(sql);
	}
	PG_FINALLY();
	{
		altered_locally = InvalidOid;
	}
	PG_END_TRY();
	AtEOXact_GUC(true, level);
	CommandCounterIncrement();
}

void
bifang_rename_locally(Oid relid, int attnum, const char *name)
{
	const char *old = get_attname(relid, (AttrNumber) attnum, false);

	if (name == NULL)
		name = psprintf("bifang_renamed_%u_%d", relid, attnum);
	bifang_alter_locally(relid,
						 psprintf("RENAME %s %s TO %s", is_type(relid) ? "ATTRIBUTE" : "COLUMN",
								  quote_identifier(old), quote_identifier(name)));
}

/* Returns NULL if the column has been dropped since. */
static char *
current_name(const BifangEngineChange *c)
{
	const AttrNumber attnum = (AttrNumber) c->attnum;

	return OidIsValid(get_atttype(c->relid, attnum)) ? get_attname(c->relid, attnum, false) : NULL;
}

/* Finds the column that an engine has added, by its name or by the options of a new column. */
static const BifangEngineChange *
find_added(Oid relid, const char *name, const List *options)
{
	const char *wanted_id = bifang_option_given(options, "field_id");
	const char *lake_name = bifang_option_given(options, "column_name");

	bifang_foreach (const BifangEngineChange, c, bifang_engine_changes(relid, BIFANG_ENGINE_ADDED))
	{
		const char *id =
			bifang_option_given(GetForeignColumnOptions(relid, (AttrNumber) c->attnum), "field_id");

		if (current_name(c) == NULL)
			continue;
		if (wanted_id != NULL ? id != NULL && strcmp(id, wanted_id) == 0
							  : strcmp(current_name(c), lake_name != NULL ? lake_name : name) == 0)
			return c;
	}
	return NULL;
}

/* Has a row if column $2 of table $1 has a grant, or an object other than its default or its NOT
 * NULL depends on it. */
static const char column_is_used_sql[] =
	"SELECT FROM pg_depend WHERE (refclassid, refobjid, refobjsubid) ="
	" ('pg_class'::regclass, $1::oid, $2::integer) AND classid <> 'pg_attrdef'::regclass"
	" AND (classid, objid) NOT IN (SELECT tableoid, oid FROM pg_constraint WHERE contype = 'n')"
	" UNION ALL SELECT FROM pg_attribute"
	" WHERE (attrelid, attnum) = ($1::oid, $2::integer) AND attacl IS NOT NULL";

static bool
is_used(const BifangEngineChange *c)
{
	const char *arguments[] = {psprintf("%u", c->relid), psprintf("%d", c->attnum)};

	return bifang_spi_internal(column_is_used_sql, lengthof(arguments), arguments).n > 0;
}

/* The statement may choose another type, name or position, so its column replaces the engine's.
 * IF NOT EXISTS asks to leave a column as it is. */
static void
repeat_add(Oid relid, AlterTableCmd *cmd)
{
	const ColumnDef *column = (const ColumnDef *) cmd->def;
	const BifangEngineChange *c = find_added(relid, column->colname, column->fdwoptions);

	if (c == NULL || (cmd->missing_ok && get_attnum(relid, column->colname) != InvalidAttrNumber))
		return;
	bifang_engine_change_delete(c);
	if (is_used(c))
		cmd->missing_ok = true;
	else
		bifang_alter_locally(relid, psprintf("DROP COLUMN %s", quote_identifier(current_name(c))));
}

/* Has an engine given a column this name, and no statement repeated that? */
static bool
is_named_by_engine(Oid relid, const char *name)
{
	bifang_foreach (const BifangEngineChange, c,
					bifang_engine_changes(relid, BIFANG_ENGINE_RENAMED))
		if (c->attnum == get_attnum(relid, name) && strcmp(c->new_name, name) == 0)
			return true;
	return find_added(relid, name, NIL) != NULL;
}

/* Returns true if the subcommand is to be skipped. If the engine has given the name to another
 * column, the statement may mean either, and the column's values are not destroyed on a guess. */
static bool
repeat_drop(Oid relid, const char *name)
{
	const bool exists = get_attnum(relid, name) != InvalidAttrNumber;
	bool was_dropped = false;

	bifang_foreach (const BifangEngineChange, c,
					bifang_engine_changes(relid, BIFANG_ENGINE_DROPPED))
		if (strcmp(c->name, name) == 0)
		{
			bifang_engine_change_delete(c);
			was_dropped = true;
		}
	if (!was_dropped || (exists && !is_named_by_engine(relid, name)))
		return false;
	ereport(exists ? WARNING : NOTICE,
			(errmsg("another engine has dropped column \"%s\" already, skipping", name),
			 exists ? errhint("To drop the newer column of that name, repeat the statement.") : 0));
	return true;
}

/* A statement cannot be skipped, so it gives the column the name that it has. */
static void
repeat_rename(Oid relid, RenameStmt *stmt)
{
	bifang_foreach (const BifangEngineChange, c,
					bifang_engine_changes(relid, BIFANG_ENGINE_RENAMED))
	{
		char *name = current_name(c);

		if (name == NULL || strcmp(c->name, stmt->subname) != 0 || strcmp(name, c->name) == 0 ||
			(strcmp(c->new_name, stmt->newname) != 0 && strcmp(name, stmt->newname) != 0))
			continue;
		ereport(NOTICE,
				(errmsg("another engine has renamed column \"%s\" already, skipping", c->name)));
		bifang_engine_change_delete(c);
		bifang_rename_locally(relid, c->attnum, NULL);
		stmt->subname = current_name(c);
		stmt->newname = name;
		return;
	}
}

/* Takes the command's own lock. Returns InvalidOid for a table that cannot have such changes. */
static Oid
lock_table(const RangeVar *name)
{
	const Oid relid = RangeVarGetRelid(name, NoLock, true);

	if (relid == altered_locally || !bifang_table_is_ours(relid))
		return InvalidOid;
	return RangeVarGetRelidExtended(name, AccessExclusiveLock, RVR_MISSING_OK,
									RangeVarCallbackOwnsRelation, NULL);
}

static bool
drops_column(const AlterTableStmt *stmt, const char *name)
{
	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
		if (cmd->subtype == AT_DropColumn && strcmp(cmd->name, name) == 0)
			return true;
	return false;
}

/* As in PostgreSQL, the drops come first. */
static void
repeat_subcommands(AlterTableStmt *stmt)
{
	Oid relid = InvalidOid;

	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
		if (cmd->subtype == AT_DropColumn || cmd->subtype == AT_AddColumn)
			relid = lock_table(stmt->relation);
	if (!OidIsValid(relid))
		return;
	bifang_foreach (AlterTableCmd, cmd, list_copy(stmt->cmds))
		if (cmd->subtype == AT_DropColumn && repeat_drop(relid, cmd->name))
			stmt->cmds = list_delete_ptr(stmt->cmds, cmd);
	bifang_foreach (AlterTableCmd, cmd, stmt->cmds)
		if (cmd->subtype == AT_AddColumn && !drops_column(stmt, ((ColumnDef *) cmd->def)->colname))
			repeat_add(relid, cmd);
}

void
bifang_allow_repeated_changes(Node *command)
{
	/* An event trigger's memory goes before the command runs. */
	MemoryContext caller = MemoryContextSwitchTo(CurTransactionContext);
	RenameStmt *rename = (RenameStmt *) command;

	if (IsA(command, AlterTableStmt))
		repeat_subcommands((AlterTableStmt *) command);
	else if (IsA(command, RenameStmt) && rename->renameType == OBJECT_COLUMN)
	{
		const Oid relid = lock_table(rename->relation);

		if (OidIsValid(relid))
			repeat_rename(relid, rename);
	}
	MemoryContextSwitchTo(caller);
}
