/*
 * pg/ddl/tables/overrule.c: see overrule.h.
 */
#include "pg/ddl/tables/overrule.h"

#include "access/relation.h"
#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "foreign/foreign.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/varlena.h"

#include "options/files.h"
#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/lists.h"

static const char *const of_columns[] = {"decimal_separator", "date_order"};

static bool
names_other_files(const List *options)
{
	return bifang_option_in(options, "location") != NULL ||
		   bifang_option_in(options, "format") != NULL;
}

/* The options in all commands of that kind, for that column or, if it is NULL, for the table. */
static List *
options_in(const List *commands, const char *column)
{
	List *options = NIL;

	bifang_foreach (const AlterTableCmd, cmd, commands)
		if (column == NULL
				? cmd->subtype == AT_GenericOptions
				: cmd->subtype == AT_AlterColumnGenericOptions && strcmp(cmd->name, column) == 0)
			options = list_concat(options, (List *) cmd->def);
	return options;
}

/* Takes the options that the statement changes out of the list `inferred`. */
static void
hand_over(char *inferred, const List *options)
{
	bifang_foreach (DefElem, option, options)
		if (bf_options_forget_inferred(inferred, option->defname) &&
			option->defaction != DEFELEM_DROP)
			option->defaction = DEFELEM_SET;
}

static DefElem *
list_change(const char *rest)
{
	DefElem *change = bifang_option_change("inferred_options", rest);

	change->defaction = rest != NULL ? DEFELEM_SET : DEFELEM_DROP;
	return change;
}

/* ---- the table ---- */

/* An empty list stays while the format does, since it marks a table whose files were looked at. A
 * table that was bound by names stays so in another location. */
static List *
drops_of_table(Oid relid, char *rest, bool has_format)
{
	const bool keeps_names = !has_format && bf_options_forget_inferred(rest, "match_by_name");
	const bool has_columns = bf_options_forget_inferred(rest, BF_INFERRED_COLUMNS);
	List *changes =
		list_make1(list_change(has_format ? NULL : (keeps_names ? "match_by_name" : "")));
	List *names = NIL;

	if (rest[0] == '\0')
		return changes;
	ereport(
		NOTICE,
		(errmsg("table \"%s\" loses the inferred options %s", get_rel_name(relid), rest),
		 has_columns
			 ? errdetail("Its columns lose their inferred decimal_separator and date_order too.")
			 : 0,
		 errhint("Set those that also hold for the new files.")));
	if (SplitGUCList(rest, ',', &names))
		bifang_foreach (const char, name, names)
			if (bifang_table_option(relid, name) != NULL)
				changes = lappend(changes, bifang_option_change(name, NULL));
	return changes;
}

/* The validator sees the options after each command, so the changes go into the last one. */
static void
overrule_table(Oid relid, const List *commands, const List *options)
{
	const char *inferred = bifang_table_option(relid, "inferred_options");
	AlterTableCmd *last = NULL;
	char *rest;

	bifang_foreach (AlterTableCmd, cmd, commands)
		last = cmd->subtype == AT_GenericOptions ? cmd : last;
	if (inferred == NULL || last == NULL || bifang_option_in(options, "inferred_options") != NULL)
		return;
	rest = pstrdup(inferred);
	hand_over(rest, options);
	if (names_other_files(options))
		last->def = (Node *) list_concat(
			(List *) last->def,
			drops_of_table(relid, rest, bifang_option_in(options, "format") != NULL));
	else if (strcmp(rest, inferred) != 0)
		last->def = (Node *) lappend((List *) last->def, list_change(rest));
}

/* ---- columns ---- */

static bool
drops_column(const List *commands, const char *column)
{
	bifang_foreach (const AlterTableCmd, cmd, commands)
		if (cmd->subtype == AT_DropColumn && strcmp(cmd->name, column) == 0)
			return true;
	return false;
}

/* Returns a list of the further command that the column needs, if any. */
static List *
overrule_column(Form_pg_attribute att, const List *commands, const List *of_table)
{
	const char *name = NameStr(att->attname);
	const char *inferred = bifang_option_given(GetForeignColumnOptions(att->attrelid, att->attnum),
											   "inferred_options");
	const List *options = options_in(commands, name);
	List *changes = NIL;
	AlterTableCmd *cmd;
	char *rest;

	if (inferred == NULL || bifang_option_in(options, "inferred_options") != NULL ||
		drops_column(commands, name))
		return NIL;
	rest = pstrdup(inferred);
	hand_over(rest, options);
	for (size_t i = 0; i < lengthof(of_columns); i++)
		if ((names_other_files(of_table) || bifang_option_in(of_table, of_columns[i]) != NULL) &&
			bf_options_forget_inferred(rest, of_columns[i]))
			changes = lappend(changes, bifang_option_change(of_columns[i], NULL));
	if (strcmp(rest, inferred) == 0)
		return NIL;
	cmd = makeNode(AlterTableCmd);
	cmd->subtype = AT_AlterColumnGenericOptions;
	cmd->name = pstrdup(name);
	cmd->def = (Node *) lappend(changes, list_change(rest[0] != '\0' ? rest : NULL));
	return list_make1(cmd);
}

/* The commands outlive the memory of an event trigger. */
void
bifang_overrule_inferred(Oid relid, AlterTableStmt *alter)
{
	List *commands = alter->cmds;
	List *further = NIL;
	MemoryContext old = MemoryContextSwitchTo(GetMemoryChunkContext(commands));
	Relation rel = relation_open(relid, AccessShareLock);
	const List *options = options_in(commands, NULL);

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
		if (!TupleDescAttr(RelationGetDescr(rel), i)->attisdropped)
			further = list_concat(further, overrule_column(TupleDescAttr(RelationGetDescr(rel), i),
														   commands, options));
	relation_close(rel, AccessShareLock);
	overrule_table(relid, commands, options);
	alter->cmds = list_concat(commands, further);
	MemoryContextSwitchTo(old);
}

static void
allow_positions(Oid relid)
{
	const char *inferred =
		bifang_table_is_ours(relid) ? bifang_table_option(relid, "inferred_options") : NULL;
	char *rest = pstrdup(inferred != NULL ? inferred : "");

	if (!bf_options_forget_inferred(rest, "match_by_name"))
		return;
	ereport(NOTICE,
			(errmsg("table \"%s\" loses the inferred option match_by_name", get_rel_name(relid)),
			 errdetail("A file whose header has none of the columns' names is read by position."),
			 errhint("To keep matching by name, give the column its old name as option "
					 "\"column_name\", and set \"match_by_name\".")));
	bifang_set_table_option(relid, "match_by_name", NULL);
	bifang_set_table_option(relid, "inferred_options", rest);
}

void
bifang_overrule_follow(const Node *command)
{
	const RenameStmt *rename = (const RenameStmt *) command;
	Oid relid;

	if (!IsA(command, RenameStmt) || rename->renameType != OBJECT_COLUMN ||
		bf_flat_same_name(&(BfFlatOptions){0}, rename->subname, rename->newname))
		return;
	relid = RangeVarGetRelid(rename->relation, NoLock, true);
	bifang_foreach_oid (member, OidIsValid(relid) ? find_all_inheritors(relid, NoLock, NULL) : NIL)
		allow_positions(member);
}
