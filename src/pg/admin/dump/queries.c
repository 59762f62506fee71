/*
 * pg/admin/dump/queries.c: recognizes pg_dump's queries of the catalogs, and changes their answers.
 *
 * A query is known by the names of its columns, by which pg_dump reads its result. They come in the
 * order of the sections below. Each needs the one before it, so that a pg_dump with other queries
 * fails instead of leaving the rows out.
 */
#include "pg/admin/hooks.h"

#include "catalog/pg_type.h"
#include "commands/extension.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "storage/lmgr.h"
#include "tcop/tcopprot.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/ruleutils.h"

#include "pg/admin/dump/internal.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/bound.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

typedef struct Unreadable
{
	Oid relid;
	int code;
	char *message;
} Unreadable;

/* In the transaction's memory. */
static struct
{
	BifangDumpPatterns patterns;
	bool has_survey;
	List *survey;
	bool has_tables;
	List *with_rows;  /* the OIDs that pg_dump takes for those of heap tables */
	List *unreadable; /* Unreadable *, of those */
} dump;

void
bifang_dump_end(void)
{
	memset(&dump, 0, sizeof dump);
}

static void
refuse_unknown(const char *detail)
{
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("extension \"bifang_fdw\" does not know the queries of this pg_dump"),
			 errdetail_internal("%s", detail),
			 errhint("Use the pg_dump of the server's version. For a dump without the rows of "
					 "lake tables, set PGOPTIONS='-c bifang.dump_rows=off'.")));
}

static bool
has_column(const Query *query, const char *name)
{
	bifang_foreach_node (TargetEntry, column, query->targetList)
		if (!column->resjunk && column->resname != NULL && strcmp(column->resname, name) == 0)
			return true;
	return false;
}

/*
 * Returns the query with other values in some rows. `rows` are lists of VALUES, each after a comma,
 * with an OID and a text for each of the `columns`. NULL keeps the value.
 */
static Query *
with_values(Query *query, const List *columns, const char *rows)
{
	StringInfoData sql, names, nulls;

	initStringInfo(&sql);
	initStringInfo(&names);
	initStringInfo(&nulls);
	bifang_foreach (char, name, lcons("oid", list_copy(columns)))
	{
		if (!has_column(query, name))
			refuse_unknown(psprintf("A query lacks the column \"%s\".", name));
		appendStringInfo(&names, "%s%s", names.len > 0 ? ", " : "", name);
		appendStringInfoString(&nulls, nulls.len > 0 ? ", NULL::text" : "NULL::oid");
	}
	bifang_foreach_node (TargetEntry, column, query->targetList)
	{
		const char *name = column->resjunk ? NULL : quote_identifier(column->resname);

		if (name == NULL)
			continue;
		appendStringInfoString(&sql, sql.len > 0 ? ", " : "SELECT ");
		if (bifang_has_text(columns, column->resname))
			appendStringInfo(&sql, "COALESCE(v.%s::%s, q.%s) AS %s", name,
							 format_type_be(exprType((Node *) column->expr)), name, name);
		else
			appendStringInfo(&sql, "q.%s", name);
	}
	appendStringInfo(
		&sql, " FROM (%s) q LEFT JOIN (VALUES (%s)%s) v (%s) ON v.oid = q.oid ORDER BY q.oid",
		pg_get_querydef(query, false), nulls.data, rows, names.data);
	return linitial(pg_analyze_and_rewrite_fixedparams(linitial(pg_parse_query(sql.data)), sql.data,
													   NULL, 0, NULL));
}

/* ---- pg_extension: the extension's tables that are dumped ---- */

static Query *
answer_extensions(Query *query)
{
	const MemoryContext caller = MemoryContextSwitchTo(TopTransactionContext);
	BifangDumpConfig config;

	dump.survey = bifang_dump_survey(&dump.patterns);
	MemoryContextSwitchTo(caller);
	dump.has_survey = true;
	config = bifang_dump_config(dump.survey);
	return with_values(query, list_make2("extconfig", "extcondition"),
					   psprintf(", (%u, %s, %s)", get_extension_oid("bifang_fdw", false),
								quote_literal_cstr(config.tables),
								quote_literal_cstr(config.conditions)));
}

/* ---- pg_class: lake tables as heap tables ---- */

static void
note_table(Oid relid, const ErrorData *error)
{
	const MemoryContext caller = MemoryContextSwitchTo(TopTransactionContext);

	dump.with_rows = lappend_oid(dump.with_rows, relid);
	if (error != NULL)
		dump.unreadable = lappend(dump.unreadable, BIFANG_NEW(Unreadable, relid, error->sqlerrcode,
															  pstrdup(error->message)));
	MemoryContextSwitchTo(caller);
}

/* --include-foreign-data finds tables by their server. It must not get the rows of the built-in
 * catalog a second time, nor fail at a table whose lake table is gone. */
static Query *
answer_tables(Query *query)
{
	StringInfoData rows;

	if (!dump.has_survey)
		refuse_unknown("It has not asked for the extension's tables.");
	initStringInfo(&rows);
	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang dump");
		ErrorData *error;
		const char *parameters = bifang_dump_definition(relid, dump.survey, &error);
		BifangOptions o;

		CHECK_FOR_INTERRUPTS();
		if (parameters != NULL)
		{
			note_table(relid, error);
			appendStringInfo(&rows, ", (%u, 'r', 'd', '0', %s)", relid,
							 quote_literal_cstr(parameters));
		}
		else if (bifang_binding_options(relid, &o) && bifang_options_built_in(&o))
			appendStringInfo(&rows, ", (%u, NULL, NULL, '0', NULL)", relid);
		bifang_scratch_end(scratch);
	}
	dump.has_tables = true;
	return with_values(query, list_make4("relkind", "relreplident", "foreignserver", "reloptions"),
					   rows.data);
}

/* ---- pg_attribute: the tables that pg_dump wants ---- */

/* Returns the OIDs of the array in the query's FROM. */
static List *
wanted_tables(const Query *query)
{
	bifang_foreach (const RangeTblEntry, rte, query->rtable)
	{
		const FuncExpr *call =
			rte->rtekind == RTE_FUNCTION
				? (const FuncExpr *) linitial_node(RangeTblFunction, rte->functions)->funcexpr
				: NULL;
		const Const *array =
			call != NULL && IsA(call, FuncExpr) && call->args != NIL ? linitial(call->args) : NULL;

		if (array != NULL && IsA(array, Const) && array->consttype == OIDARRAYOID &&
			!array->constisnull)
			return bifang_array_list(array->constvalue, OIDOID);
	}
	refuse_unknown("Its query of columns has no list of tables.");
	return NIL;
}

/* pg_dump locks no foreign table, and config.c needs those locks. */
static void
follow_columns(const Query *query)
{
	const List *wanted = wanted_tables(query);

	if (!dump.has_tables)
		refuse_unknown("It has not asked for the tables.");
	bifang_foreach (const Unreadable, t, dump.unreadable)
		if (list_member_oid(wanted, t->relid))
			ereport(ERROR,
					(errcode(t->code),
					 errmsg("cannot dump table \"%s\": %s", get_rel_name(t->relid), t->message),
					 errhint("Repair the table, or leave it out with --exclude-table.")));
	bifang_foreach_oid (relid, wanted)
		if (bifang_table_is_ours(relid) && !list_member_oid(dump.with_rows, relid))
			LockRelationOid(relid, AccessShareLock);
}

/* pg_upgrade moves the extension's tables as they are. */
Query *
bifang_dump_answer(Query *query)
{
	if (!bifang_dump_rows || IsBinaryUpgrade)
		return query;
	if (!dump.has_survey)
		bifang_dump_follow_pattern(query, &dump.patterns);
	if (!bifang_is_dumping() || query->commandType != CMD_SELECT ||
		!OidIsValid(bifang_rows_find("iceberg_tables")))
		return query;
	if (has_column(query, "extconfig"))
		return answer_extensions(query);
	if (has_column(query, "relkind") && has_column(query, "relispopulated"))
		return answer_tables(query);
	if (has_column(query, "attfdwoptions"))
		follow_columns(query);
	return query;
}
