/*
 * pg/ddl/tables/infer.c: CREATE FOREIGN TABLE with an empty column list; see infer.h.
 *
 * The source type's IMPORT writes a CREATE FOREIGN TABLE command, and the column definitions of
 * that command are added to the table. The ALTER runs as a subcommand, so it fires no event trigger
 * and does not change the lake table.
 */
#include "pg/ddl/tables/infer.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "foreign/foreign.h"
#include "nodes/makefuncs.h"
#include "parser/parser.h"
#include "tcop/utility.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/ddl/options/table_options.h"
#include "pg/scan/read/kind.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

typedef struct Inference
{
	const BifangOptions *options;
	const char *command;
} Inference;

static void
import(void *arg)
{
	Inference *in = arg;

	in->command = bifang_import_own_table(in->options);
}

static bool
has_columns_or_parent(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	bool has_columns = RelationGetNumberOfAttributes(rel) > 0;

	relation_close(rel, NoLock);
	return has_columns || has_superclass(relid);
}

static void
add_columns(Oid relid, const char *command, List *definitions)
{
	AlterTableStmt *alter = makeNode(AlterTableStmt);
	PlannedStmt *plan = makeNode(PlannedStmt);

	alter->relation =
		makeRangeVar(get_namespace_name(get_rel_namespace(relid)), get_rel_name(relid), -1);
	alter->objtype = OBJECT_FOREIGN_TABLE;
	bifang_foreach (Node, definition, definitions)
	{
		AlterTableCmd *cmd = makeNode(AlterTableCmd);

		cmd->subtype = AT_AddColumn;
		cmd->def = definition;
		alter->cmds = lappend(alter->cmds, cmd);
	}
	plan->commandType = CMD_UTILITY;
	plan->utilityStmt = (Node *) alter;
	plan->stmt_location = -1;
	ProcessUtility(plan, command, false, PROCESS_UTILITY_SUBCOMMAND, NULL, NULL, None_Receiver,
				   NULL);
	CommandCounterIncrement();
}

void
bifang_infer_columns(const BifangOptions *o)
{
	Inference in = {o, NULL};
	const CreateForeignTableStmt *create;
	const ErrorData *error;
	DefElem *missing;

	if (bifang_session_restores_dump() || o->compatibility == BF_RULES_0_2 ||
		has_columns_or_parent(o->relid))
		return;
	error = bifang_attempt(import, &in);
	if (in.command == NULL)
	{
		ereport(WARNING,
				(errmsg("foreign table \"%s\" is created without columns", get_rel_name(o->relid)),
				 error != NULL ? errdetail("Its columns could not be read: %s.", error->message)
							   : errdetail("Its source was not found or cannot be imported."),
				 error != NULL && error->hint != NULL ? errhint("%s", error->hint) : 0));
		return;
	}
	create = castNode(CreateForeignTableStmt,
					  linitial_node(RawStmt, raw_parser(in.command, RAW_PARSE_DEFAULT))->stmt);
	if (create->base.tableElts != NIL)
		add_columns(o->relid, in.command, create->base.tableElts);
	missing = bifang_option_in(create->options, "missing_columns");
	if (missing != NULL &&
		bifang_option_in(GetForeignTable(o->relid)->options, missing->defname) == NULL)
	{
		bifang_alter_table_options(o->relid, list_make1(missing));
		CommandCounterIncrement();
	}
}
