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
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "parser/parser.h"
#include "tcop/utility.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"

#include "pg/convert/literal.h"
#include "pg/ddl/options/table_options.h"
#include "pg/scan/read/import.h"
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
add_spellings(Oid relid, BfSpellings s)
{
	for (const BfColumnSpelling *c = s.columns; c < s.columns + s.n; c++)
		bifang_foreach (const DefElem, option, bifang_import_spelling(c))
		{
			bifang_add_column_option(relid, (AttrNumber) c->number, option->defname,
									 strVal(option->arg));
			CommandCounterIncrement();
		}
}

static void
infer(void *arg)
{
	const BifangOptions *o = arg;
	const bool adds_columns = !has_columns_or_parent(o->relid);
	BfSpellings spellings;
	const char *command = bifang_import_own_table(o, &spellings);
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
	else
		add_spellings(o->relid, spellings);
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
	if (!has_columns_or_parent(o->relid))
		infer(unconstify(BifangOptions *, o));
	else if (bifang_format_takes(o->format, BF_OPTIONS_TEXT) && o->inferred_options == NULL)
		(void) bifang_attempt(infer, unconstify(BifangOptions *, o));
}

static bool
lacks_zone(const BifangOptions *o)
{
	return bf_table_format_converts(&o->format->facts) && o->time_zone == NULL;
}

static bool
depends_on_zone(Oid typid)
{
	return (bifang_literal_needs(typid) & BIFANG_LITERAL_ZONE) != 0;
}

static bool
may_be_timestamp(Oid typid)
{
	const Oid element = get_base_element_type(typid);

	typid = getBaseType(OidIsValid(element) ? element : typid);
	return typid == TIMESTAMPOID || (type_is_rowtype(typid) && depends_on_zone(typid));
}

static bool
has_column(Oid relid, bool (*is_wanted)(Oid typid))
{
	Relation rel = relation_open(relid, AccessShareLock);
	bool found = false;

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
		found |= !TupleDescAttr(RelationGetDescr(rel), i)->attisdropped &&
				 is_wanted(TupleDescAttr(RelationGetDescr(rel), i)->atttypid);
	relation_close(rel, NoLock);
	return found;
}

/* A record's own timestamp is in nearly every table of a topic, and has its zone. */
void
bifang_infer_time_zone(const BifangOptions *o)
{
	if (!lacks_zone(o))
		return;
	bifang_set_table_option(o->relid, "time_zone", pg_get_timezone_name(session_timezone));
	if ((!o->format->values || o->value != BF_VALUES_BYTES) &&
		has_column(o->relid, depends_on_zone))
		bifang_import_tell_zone(get_rel_name(o->relid));
}

void
bifang_keep_old_times(const BifangOptions *o,
					  void (*set)(Oid relid, const char *name, const char *value))
{
	if (!lacks_zone(o))
		return;
	set(o->relid, "time_zone", BIFANG_OLD_TIME_ZONE);
	if ((o->format->values || bifang_format_takes(o->format, BF_OPTIONS_TEXT)) &&
		has_column(o->relid, may_be_timestamp))
		set(o->relid, "convert_offsets", "true");
}
