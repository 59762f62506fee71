/*
 * pg/ddl/tables/infer.c: see infer.h.
 *
 * The source type's IMPORT writes a CREATE FOREIGN TABLE command, and the column definitions of
 * that command are added to the table. That fires no event trigger and does not change the lake
 * table.
 */
#include "pg/ddl/tables/infer.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "nodes/makefuncs.h"
#include "parser/parser.h"
#include "tcop/utility.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/varlena.h"

#include "options/files.h"
#include "pg/ddl/options/table_options.h"
#include "pg/scan/read/kind.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

static bool
has_columns_or_parent(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	bool has_columns = RelationGetNumberOfAttributes(rel) > 0;

	relation_close(rel, NoLock);
	return has_columns || has_superclass(relid);
}

/* ALTER copies the table's description several times for each column, which would add up to
 * gigabytes for a wide table. Only the relation cache's copy outlives the column's command. */
static void
add_columns(Oid relid, const char *command, List *definitions)
{
	RangeVar *name =
		makeRangeVar(get_namespace_name(get_rel_namespace(relid)), get_rel_name(relid), -1);
	const BifangScratch scratch = bifang_scratch_begin("inferred column");

	bifang_foreach (Node, definition, definitions)
	{
		AlterTableCmd cmd = {T_AlterTableCmd, AT_AddColumn, .def = definition};
		AlterTableStmt alter = {T_AlterTableStmt, name, list_make1(&cmd), OBJECT_FOREIGN_TABLE};
		PlannedStmt plan = {T_PlannedStmt, CMD_UTILITY, .utilityStmt = (Node *) &alter,
							.stmt_location = -1};

		ProcessUtility(&plan, command, false, PROCESS_UTILITY_SUBCOMMAND, NULL, NULL, None_Receiver,
					   NULL);
		CommandCounterIncrement();
		MemoryContextReset(scratch.cxt);
	}
	bifang_scratch_end(scratch);
}

static void
infer(void *arg)
{
	const BifangOptions *o = arg;
	const bool adds_columns = !has_columns_or_parent(o->relid);
	const char *command = bifang_import_own_table(o);
	const CreateForeignTableStmt *create = NULL;

	if (command != NULL)
		create = castNode(CreateForeignTableStmt,
						  linitial_node(RawStmt, raw_parser(command, RAW_PARSE_DEFAULT))->stmt);
	if (create == NULL || (adds_columns && create->base.tableElts == NIL))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
				 errmsg("cannot infer the columns of foreign table \"%s\"", get_rel_name(o->relid)),
				 errdetail("Its source is missing or empty, or cannot be imported."),
				 errhint("Declare the columns.")));
	if (adds_columns)
		add_columns(o->relid, command, create->base.tableElts);
	bifang_foreach (const DefElem, option, create->options)
		if (bifang_option_is_of_text(option->defname) ||
			(strcmp(option->defname, "missing_columns") == 0 &&
			 bifang_table_option(o->relid, option->defname) == NULL))
			bifang_set_table_option(o->relid, option->defname, strVal(option->arg));
}

/* Declared columns may come before their files, and a query reports what is wrong with those. */
void
bifang_infer_columns(const BifangOptions *o)
{
	if (o->compatibility == BF_RULES_0_2)
		return;
	if (!has_columns_or_parent(o->relid))
		infer(unconstify(BifangOptions *, o));
	else if (bifang_format_takes(o->format, BF_OPTIONS_TEXT) && o->inferred_options == NULL)
		(void) bifang_attempt(infer, unconstify(BifangOptions *, o));
}

/* The changes that leave the table with the inferred options in `rest`, or with none of them. An
 * empty list stays while the format does, since it marks a table whose files were looked at. */
static List *
changes_of_inferred(Oid relid, char *rest, bool drops, bool has_format)
{
	List *changes = list_make1(
		bifang_option_change("inferred_options", has_format ? NULL : (drops ? "" : rest)));
	List *names = NIL;

	linitial_node(DefElem, changes)->defaction = has_format ? DEFELEM_DROP : DEFELEM_SET;
	if (!drops || rest[0] == '\0')
		return changes;
	ereport(NOTICE,
			(errmsg("table \"%s\" loses the inferred options %s", get_rel_name(relid), rest),
			 errhint("Set those that also hold for the new files.")));
	if (SplitGUCList(rest, ',', &names))
		bifang_foreach (const char, name, names)
			if (bifang_table_option(relid, name) != NULL)
				changes = lappend(changes, bifang_option_change(name, NULL));
	return changes;
}

/* The command outlives the memory of an event trigger. */
void
bifang_overrule_inferred(Oid relid, List *commands)
{
	const char *inferred = bifang_table_option(relid, "inferred_options");
	AlterTableCmd *last = NULL;
	List *options = NIL;
	bool has_other_files = false;
	MemoryContext old;
	char *rest;

	bifang_foreach (AlterTableCmd, cmd, commands)
		if (cmd->subtype == AT_GenericOptions)
			options = list_concat(options, (List *) (last = cmd)->def);
	if (inferred == NULL || last == NULL || bifang_option_in(options, "inferred_options") != NULL)
		return;
	old = MemoryContextSwitchTo(GetMemoryChunkContext(last));
	rest = pstrdup(inferred);
	bifang_foreach (DefElem, option, options)
		if (strcmp(option->defname, "location") == 0 || strcmp(option->defname, "format") == 0)
			has_other_files = true;
		else if (bf_options_forget_inferred(rest, option->defname) &&
				 option->defaction != DEFELEM_DROP)
			option->defaction = DEFELEM_SET;
	if (has_other_files || strcmp(rest, inferred) != 0)
		last->def = (Node *) list_concat(
			(List *) last->def, changes_of_inferred(relid, rest, has_other_files,
													bifang_option_in(options, "format") != NULL));
	MemoryContextSwitchTo(old);
}
