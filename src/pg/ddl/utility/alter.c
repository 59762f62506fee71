/*
 * pg/ddl/utility/alter.c: ALTER TABLE of a lake table's options and key.
 */
#include "pg/ddl/utility/internal.h"

#include "commands/defrem.h"
#include "commands/tablecmds.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/restore.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"

/* ---- options ---- */

/* A NULL value removes the option, if the table has it. */
static List *
change_of(Oid relid, char *name, char *value)
{
	return value != NULL || bifang_table_option(relid, name) != NULL
			   ? list_make1(bifang_option_setting(relid, name, value))
			   : NIL;
}

static AlterTableCmd *
command_of(AlterTableType subtype, void *def)
{
	return BIFANG_NEW(AlterTableCmd, T_AlterTableCmd, subtype, .def = def);
}

/* SET and RESET. A command without changes goes, because it would lock readers out. */
static void
as_options(AlterTableStmt *alter, AlterTableCmd *cmd, Oid relid)
{
	const bool is_reset = cmd->subtype == AT_ResetRelOptions;
	List *changes = NIL;

	bifang_foreach (DefElem, d, bifang_utility_lake_options((List *) cmd->def, is_reset))
	{
		char *value = d->arg != NULL ? defGetString(d) : "true";

		changes = list_concat(changes, change_of(relid, d->defname, is_reset ? NULL : value));
	}
	*cmd = *command_of(AT_GenericOptions, changes);
	if (changes == NIL)
		alter->cmds = list_delete_ptr(alter->cmds, cmd);
}

/* ---- the key ---- */

static bool
drops(const AlterTableStmt *alter, AlterTableType subtype, const char *name)
{
	bifang_foreach (const AlterTableCmd, cmd, alter->cmds)
		if (cmd->subtype == subtype && strcmp(cmd->name, name) == 0)
			return true;
	return false;
}

/* ColumnDef. IF NOT EXISTS adds a column only if it is missing after the statement's drops. */
static List *
added_columns(const AlterTableStmt *alter, Oid relid)
{
	List *columns = NIL;
	List *names = NIL;

	bifang_foreach (const AlterTableCmd, cmd, alter->cmds)
	{
		ColumnDef *column = cmd->subtype == AT_AddColumn ? (ColumnDef *) cmd->def : NULL;

		if (column == NULL || bifang_has_text(names, column->colname))
			continue;
		names = lappend(names, column->colname);
		if (get_attnum(relid, column->colname) == InvalidAttrNumber ||
			drops(alter, AT_DropColumn, column->colname))
			columns = lappend(columns, column);
	}
	return columns;
}

/* String: the columns that have no NULLs after the statement. */
static List *
required_after(const AlterTableStmt *alter, Oid relid)
{
	List *names = NIL;

	bifang_foreach (String, name, bifang_utility_not_null(relid))
		if (!drops(alter, AT_DropColumn, strVal(name)))
			names = lappend(names, name);
	bifang_foreach (const Node, column, added_columns(alter, relid))
		names = list_concat(names, bifang_utility_required(column));
	bifang_foreach (const AlterTableCmd, cmd, alter->cmds)
		if (cmd->subtype == AT_SetNotNull)
			names = lappend(names, makeString(cmd->name));
		else if (cmd->subtype == AT_DropNotNull)
			names = list_delete(names, makeString(cmd->name));
		else if (cmd->subtype == AT_AddConstraint)
			names = list_concat(names, bifang_utility_required(cmd->def));
	return names;
}

/* Takes the constraints that may become the key out of the statement. */
static List *
take_keys(AlterTableStmt *alter, Oid relid)
{
	const List *added = added_columns(alter, relid);
	List *keys = NIL;

	bifang_foreach (AlterTableCmd, cmd, list_copy(alter->cmds))
		if (list_member_ptr(added, cmd->def))
			keys = list_concat(keys, bifang_utility_take_keys((ColumnDef *) cmd->def));
		else if (cmd->subtype == AT_AddConstraint && bifang_utility_is_key(cmd->def))
		{
			keys = lappend(keys, cmd->def);
			alter->cmds = list_delete_ptr(alter->cmds, cmd);
		}
	return keys;
}

/* Setting the option checks the rows and builds the index. */
static List *
commands_of_key(const Constraint *key, const List *added, const BifangOptions *o)
{
	List *cmds = bifang_utility_require(key->keys);

	bifang_table_check_managed(o, "change");
	if (!bifang_create_on_ddl)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot add a primary key while bifang.create_on_ddl is off"),
						errhint("Call bifang.set_primary_key().")));
	cmds = lappend(cmds, command_of(AT_GenericOptions,
									change_of(o->relid, "primary_key",
											  bifang_utility_key_option(key, added, o->relid))));
	return lappend(cmds, command_of(AT_AddConstraint,
									bifang_utility_name_of_key(key, get_rel_namespace(o->relid),
															   get_rel_name(o->relid),
															   bifang_key_names(o->relid))));
}

/* False: the statement adds no key. A name that has outlived an earlier key is dropped. */
static bool
add_key(AlterTableStmt *alter, Oid relid)
{
	List *keys = take_keys(alter, relid);
	const Constraint *key;
	BifangOptions o;

	if (keys == NIL)
		return false;
	PreventCommandIfReadOnly("ALTER TABLE");
	if (AlterTableLookupRelation(alter, AccessExclusiveLock) != relid)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("table \"%s\" was replaced meanwhile", alter->relation->relname)));
	bifang_restore_end(relid);
	bifang_options_get(relid, &o);
	key = bifang_utility_choose_key(&keys, required_after(alter, relid), get_rel_name(relid),
									bifang_utility_key_columns(relid) != NIL);
	bifang_foreach (Constraint, other, keys)
		alter->cmds = lappend(alter->cmds, command_of(AT_AddConstraint, other));
	if (key == NULL)
		return false;
	bifang_foreach (char, name, bifang_key_names(relid))
		if (!drops(alter, AT_DropConstraint, name))
		{
			alter->cmds = lappend(alter->cmds, command_of(AT_DropConstraint, NULL));
			llast_node(AlterTableCmd, alter->cmds)->name = name;
		}
	alter->cmds = list_concat(alter->cmds, commands_of_key(key, added_columns(alter, relid), &o));
	return true;
}

/* ---- row-level security ---- */

static const BifangHint policy_hint = {
	ERRCODE_WRONG_OBJECT_TYPE,
	"Row-level security works through a parent. Attach the table to a partitioned table as its "
	"DEFAULT partition, create the policies on that parent, and grant only the parent."};

static bool
enables_policies(const AlterTableStmt *alter)
{
	bifang_foreach (const AlterTableCmd, cmd, alter->cmds)
		if (cmd->subtype == AT_EnableRowSecurity || cmd->subtype == AT_ForceRowSecurity)
			return true;
	return false;
}

bool
bifang_utility_policy(const BifangUtility *u, Node *stmt)
{
	if (!OidIsValid(bifang_utility_table(((CreatePolicyStmt *) stmt)->table)))
		return false;
	bifang_utility_pass_hinted(u, stmt, policy_hint);
	return true;
}

/* ---- the statement ---- */

void
bifang_utility_alter_lake(const BifangUtility *u, AlterTableStmt *alter, Oid relid,
						  BifangDdlSteps how)
{
	List *added = NIL;
	bool adds_key;

	bifang_key_drop_by_name((Node *) alter);
	adds_key = add_key(alter, relid);
	bifang_foreach (AlterTableCmd, cmd, list_copy(alter->cmds))
		if (cmd->subtype == AT_SetRelOptions || cmd->subtype == AT_ResetRelOptions)
			as_options(alter, cmd, relid);
		else if (cmd->subtype == AT_AddConstraint || cmd->subtype == AT_AddColumn)
			added = lappend(added, cmd->def);
	how.hint = enables_policies(alter) ? policy_hint : bifang_utility_constraints_hint(added);
	if (adds_key || how.finish != NULL)
		bifang_utility_pass_with_steps(u, alter, how);
	else
		bifang_utility_pass_hinted(u, alter, how.hint);
}

bool
bifang_utility_alter(const BifangUtility *u, Node *stmt)
{
	AlterTableStmt *alter = (AlterTableStmt *) stmt;
	const bool is_table = alter->objtype == OBJECT_TABLE || alter->objtype == OBJECT_FOREIGN_TABLE;
	const Oid relid = is_table && u->context != PROCESS_UTILITY_SUBCOMMAND
						  ? bifang_utility_table(alter->relation)
						  : InvalidOid;

	if (OidIsValid(relid))
		bifang_utility_alter_lake(u, alter, relid, (BifangDdlSteps){0});
	return OidIsValid(relid);
}
