/*
 * pg/dml/constraints/query_checks.c: see query_checks.h.
 */
#include "pg/dml/constraints/query_checks.h"

#include "access/relation.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "parser/analyze.h"
#include "parser/parse_relation.h"
#include "tcop/tcopprot.h"
#include "utils/snapmgr.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"

#define QUERY_TEXT "SELECT LIMIT 1"

/* The query names nothing, so neither the search path nor a schema's privileges matter. */
static PlannedStmt *
plan_search(Oid relid, const Expr *condition)
{
	Relation rel = relation_open(relid, NoLock);
	ParseState *parser = make_parsestate(NULL);
	const List *columns = pull_var_clause((Node *) condition, 0);
	PlannedStmt *plan;
	Query *query;

	addNSItemToQuery(parser,
					 addRangeTableEntryForRelation(parser, rel, AccessShareLock, NULL, false, true),
					 true, false, false);
	relation_close(rel, NoLock);
	bifang_foreach (Var, column, columns)
		markVarForSelectPriv(parser, column);
	query = transformStmt(parser, linitial_node(RawStmt, pg_parse_query(QUERY_TEXT))->stmt);
	query->jointree->quals = copyObjectImpl(condition);
	plan = bifang_plan_query(query, QUERY_TEXT, 0, NULL);
	bifang_foreach (BifangNeededPrivileges, needed, bifang_needed_privileges(plan))
		if (needed->relid == relid)
			needed->requiredPerms = 0;
	return plan;
}

static bool
has_row(Oid relid, const Expr *condition)
{
	QueryDesc *query =
		CreateQueryDesc(plan_search(relid, condition), QUERY_TEXT, GetActiveSnapshot(),
						InvalidSnapshot, None_Receiver, NULL, NULL, 0);
	bool has;

	ExecutorStart(query, 0);
	bifang_executor_run(query);
	has = query->estate->es_processed > 0;
	ExecutorFinish(query);
	ExecutorEnd(query);
	FreeQueryDesc(query);
	return has;
}

/* One scan serves all rules, unless it finds a row. */
void
bifang_check_shown_rows(Oid relid, const BfSchema *schema, Snapshot snap)
{
	const List *breaches = bifang_breaches_of(relid, schema);
	BifangIdentitySwitch caller;
	List *any = NIL;

	if (breaches == NIL)
		return;
	bifang_foreach (const BifangBreach, b, breaches)
		any = lappend(any, b->condition);
	caller = bifang_become_checker(relid);
	PushCopiedSnapshot(snap);
	if (list_length(any) == 1 || has_row(relid, make_orclause(any)))
		bifang_foreach (const BifangBreach, b, breaches)
			if (has_row(relid, b->condition))
				bifang_refuse_breach(relid, b);
	PopActiveSnapshot();
	bifang_become_again(caller);
}
