/*
 * pg/dml/apply/insert.c: see insert.h.
 */
#include "pg/dml/apply/insert.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "parser/analyze.h"
#include "tcop/tcopprot.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/queryenvironment.h"
#include "utils/snapmgr.h"

#include "pg/dml/keys/keys.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

#define STORE_NAME "changed_rows"

/* The columns that are stored, in their order, which the planner expects. */
static char *
column_list(Relation rel)
{
	StringInfoData columns;

	initStringInfo(&columns);
	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BifangColumnOptions options;

		if (att->attisdropped || att->attgenerated != '\0')
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &options);
		if (options.meta == BF_FACT_NONE)
			appendStringInfo(&columns, "%s%s", columns.len > 0 ? ", " : "",
							 quote_identifier(NameStr(att->attname)));
	}
	return columns.data;
}

static char *
insert_text(Relation rel, const char *from)
{
	const char *columns = column_list(rel);

	return psprintf("INSERT INTO %s (%s) SELECT %s FROM %s",
					bifang_qualified_name(RelationGetRelid(rel)), columns, columns, from);
}

/* The query is not rewritten. An ON CONFLICT becomes the form that replaces whole rows
 * (pg/ddl/utility/conflict.c). */
static PlannedStmt *
plan_insert(Relation rel, const char *sql, QueryEnvironment *env)
{
	Query *query =
		parse_analyze_fixedparams(linitial_node(RawStmt, pg_parse_query(sql)), sql, NULL, 0, env);
	PlannedStmt *plan;

	if (query->onConflict != NULL)
	{
		query->onConflict->action = ONCONFLICT_NOTHING;
		query->onConflict->arbiterElems = query->onConflict->onConflictSet = NIL;
	}
	plan = bifang_plan_query(query, sql, 0, NULL);
	bifang_foreach (BifangNeededPrivileges, needed, bifang_needed_privileges(plan))
		if (needed->relid == RelationGetRelid(rel))
			needed->requiredPerms = 0;
	return plan;
}

static int64
run_insert(Relation rel, const char *sql, QueryEnvironment *env)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang insert");
	QueryDesc *query;
	int64 rows;

	PushActiveSnapshot(GetLatestSnapshot());
	query = CreateQueryDesc(plan_insert(rel, sql, env), sql, GetActiveSnapshot(), InvalidSnapshot,
							None_Receiver, NULL, env, 0);
	ExecutorStart(query, 0);
	bifang_foreach (ResultRelInfo, into, query->estate->es_opened_result_relations)
		into->ri_TrigDesc = NULL;
	bifang_executor_run(query);
	rows = (int64) query->estate->es_processed;
	ExecutorFinish(query);
	ExecutorEnd(query);
	FreeQueryDesc(query);
	PopActiveSnapshot();
	CommandCounterIncrement();
	bifang_scratch_end(scratch);
	return rows;
}

int64
bifang_insert_rows_of(Relation rel, Oid source, const char *left_out)
{
	return run_insert(rel,
					  insert_text(rel, psprintf("ONLY %s WHERE (%s) IS NOT TRUE",
												bifang_qualified_name(source), left_out)),
					  NULL);
}

void
bifang_insert_stored_rows(Relation rel, Tuplestorestate *rows)
{
	const List *key = bifang_key_attnums(rel);
	const char *sql = insert_text(rel, STORE_NAME);
	QueryEnvironment *env = create_queryEnv();
	EphemeralNamedRelationData store = {.md = {.name = STORE_NAME,
											   .reliddesc = RelationGetRelid(rel),
											   .enrtype = ENR_NAMED_TUPLESTORE,
											   .enrtuples = (double) tuplestore_tuple_count(rows)},
										.reldata = rows};

	if (key != NIL)
	{
		const char *column = quote_identifier(
			get_attname(RelationGetRelid(rel), (AttrNumber) linitial_int(key), false));

		sql = psprintf("%s ON CONFLICT (%s) DO UPDATE SET %s = DEFAULT", sql, column, column);
	}
	register_ENR(env, &store);
	if (tuplestore_tuple_count(rows) > 0)
		(void) run_insert(rel, sql, env);
	tuplestore_end(rows);
}
