/*
 * pg/ddl/utility/alter.c: ALTER TABLE of a lake table's options and primary key.
 *
 * The key is no row of pg_constraint. Its name is the option primary_key_name, or else the one that
 * PostgreSQL would choose.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/heap.h"
#include "catalog/pg_constraint.h"
#include "commands/defrem.h"
#include "commands/tablecmds.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/lsyscache.h"

#include "pg/ddl/options/table_options.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/catalog/option/options.h"
#include "pg/server/settings.h"
#include "pg/table/table.h"

#define NAME_OPTION "primary_key_name"

/* ---- options ---- */

/* A NULL value removes the option, if the table has it. */
static List *
change_of(Oid relid, char *name, char *value)
{
	const bool exists = bifang_table_option(relid, name) != NULL;

	if (value != NULL)
		return list_make1(makeDefElemExtended(NULL, name, (Node *) makeString(value),
											  exists ? DEFELEM_SET : DEFELEM_ADD, -1));
	return exists ? list_make1(makeDefElemExtended(NULL, name, NULL, DEFELEM_DROP, -1)) : NIL;
}

static void
become_options(AlterTableCmd *cmd, List *changes)
{
	*cmd = (AlterTableCmd){
		.type = T_AlterTableCmd, .subtype = AT_GenericOptions, .def = (Node *) changes};
}

/* SET and RESET. */
static void
as_options(AlterTableCmd *cmd, Oid relid)
{
	List *changes = NIL;

	bifang_foreach (DefElem, d, (List *) cmd->def)
	{
		char *value = d->arg != NULL ? defGetString(d) : "true";

		changes = list_concat(
			changes, change_of(relid, d->defname, cmd->subtype == AT_SetRelOptions ? value : NULL));
	}
	become_options(cmd, changes);
}

/* ---- the primary key ---- */

/* A table that was renamed keeps the name of its key, but that name is not stored. */
static bool
names_key(Oid relid, const char *name)
{
	const char *stored = bifang_table_option(relid, NAME_OPTION);
	const char *usual = makeObjectName(get_rel_name(relid), NULL, "pkey");

	if (OidIsValid(get_relation_constraint_oid(relid, name, true)) ||
		bifang_utility_key_columns(relid) == NIL)
		return false;
	if (stored == NULL && strcmp(name, usual) != 0 && strstr(name, "_pkey") != NULL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("constraint \"%s\" may be the primary key of \"%s\"", name,
							   get_rel_name(relid)),
						errhint("To drop the key, call it \"%s\".", usual)));
	return strcmp(name, stored != NULL ? stored : usual) == 0;
}

/* A constraint for the typed command to drop, so that event triggers and other hooks see a drop. */
static void
add_stand_in(Oid relid, char *name)
{
	Relation rel = table_open(relid, NoLock);
	Constraint *c = makeNode(Constraint);

	c->contype = CONSTR_CHECK;
	c->conname = name;
	c->cooked_expr = nodeToString(makeBoolConst(true, false));
	c->is_no_inherit = true;
	(void) AddRelationNewConstraints(rel, NIL, list_make1(c), false, true, true, NULL);
	table_close(rel, NoLock);
}

/* As in PostgreSQL, this precedes the statement's other commands. */
static void
drop_key(const AlterTableStmt *alter, Oid relid)
{
	bifang_foreach (const AlterTableCmd, cmd, alter->cmds)
	{
		if (cmd->subtype != AT_DropConstraint || !names_key(relid, cmd->name))
			continue;
		(void) bifang_capture_execute(
			psprintf("SELECT bifang.set_primary_key('%u'::pg_catalog.regclass, NULL)", relid));
		CommandCounterIncrement();
		add_stand_in(relid, cmd->name);
		CommandCounterIncrement();
	}
}

/* Setting the option checks the rows and builds the index. Returns further commands. */
static List *
add_key(AlterTableCmd *cmd, Oid relid)
{
	const Constraint *c = (Constraint *) cmd->def;
	const List *key = bifang_utility_key_of(c);
	BifangOptions o;

	bifang_options_get(relid, &o);
	bifang_table_check_managed(&o, "change");
	if (!bifang_create_on_ddl)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot add a primary key while bifang.create_on_ddl is off"),
						errhint("Call bifang.set_primary_key().")));
	if (o.primary_key != NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TABLE_DEFINITION),
						errmsg("multiple primary keys for table \"%s\" are not allowed",
							   get_rel_name(relid)),
						errhint("Drop the present key first, by DROP CONSTRAINT or with "
								"bifang.set_primary_key().")));
	become_options(cmd, list_concat(change_of(relid, "primary_key", bifang_utility_names(key)),
									change_of(relid, NAME_OPTION, c->conname)));
	return bifang_utility_require(key);
}

/* ---- the statement ---- */

static bool
may_concern_key(const AlterTableStmt *alter)
{
	bifang_foreach (const AlterTableCmd, cmd, alter->cmds)
		if (cmd->subtype == AT_DropConstraint ||
			(cmd->subtype == AT_AddConstraint &&
			 ((Constraint *) cmd->def)->contype == CONSTR_PRIMARY))
			return true;
	return false;
}

bool
bifang_utility_alter(const BifangUtility *u, Node *stmt)
{
	AlterTableStmt *alter = (AlterTableStmt *) stmt;
	const bool is_table = alter->objtype == OBJECT_TABLE || alter->objtype == OBJECT_FOREIGN_TABLE;
	Oid relid = is_table && u->context != PROCESS_UTILITY_SUBCOMMAND
					? bifang_utility_table(alter->relation)
					: InvalidOid;
	List *added = NIL;
	List *required = NIL;
	BifangHint hint;

	if (OidIsValid(relid) && may_concern_key(alter))
	{
		PreventCommandIfReadOnly("ALTER TABLE");
		relid = AlterTableLookupRelation(alter, AccessExclusiveLock);
	}
	if (!OidIsValid(relid) || !bifang_table_is_ours(relid))
		return false;
	drop_key(alter, relid);
	bifang_foreach (AlterTableCmd, cmd, alter->cmds)
	{
		const Constraint *c = cmd->subtype == AT_AddConstraint ? (Constraint *) cmd->def : NULL;

		if (cmd->subtype == AT_SetRelOptions || cmd->subtype == AT_ResetRelOptions)
			as_options(cmd, relid);
		else if (c != NULL && c->contype == CONSTR_PRIMARY && required == NIL)
			required = add_key(cmd, relid);
		else if (c != NULL || cmd->subtype == AT_AddColumn)
			added = lappend(added, cmd->def);
	}
	alter->cmds = list_concat(alter->cmds, required);
	hint = bifang_utility_constraints_hint(added);
	if (required != NIL)
		bifang_utility_pass_typed(u, alter, (BifangTyped){.hint = hint});
	else
		bifang_utility_pass_hinted(u, alter, hint);
	return true;
}
