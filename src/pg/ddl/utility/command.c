/*
 * pg/ddl/utility/command.c: what the translations of statements have in common; see internal.h.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "catalog/namespace.h"
#include "executor/executor.h"
#include "parser/parser.h"
#include "rewrite/rewriteHandler.h"
#include "utils/lsyscache.h"

#include "pg/ddl/export/query.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/catalog/option/options.h"
#include "pg/server/version.h"

/* Event triggers make and drop the lake table, and none fires for a subcommand. */
void
bifang_utility_pass(const BifangUtility *u, void *stmt)
{
	PlannedStmt *planned = memcpy(palloc(sizeof *planned), u->planned, sizeof *planned);
	const bool needs_triggers =
		u->context == PROCESS_UTILITY_SUBCOMMAND && IsA(stmt, CreateForeignTableStmt);

	planned->utilityStmt = stmt;
	u->next(planned, u->text, false, needs_triggers ? PROCESS_UTILITY_QUERY : u->context, u->params,
			u->env, u->dest, u->completion);
}

void
bifang_utility_pass_part(const BifangUtility *u, void *stmt)
{
	PlannedStmt *planned = memcpy(palloc(sizeof *planned), u->planned, sizeof *planned);

	planned->utilityStmt = stmt;
	planned->queryId = 0;
	u->next(planned, u->text, false, PROCESS_UTILITY_SUBCOMMAND, u->params, u->env, None_Receiver,
			NULL);
}

void
bifang_utility_add_hint(void *hint)
{
	const BifangHint *h = hint;

	if (h->text != NULL && geterrcode() == h->code)
		errhint("%s", h->text);
}

void
bifang_utility_pass_hinted(const BifangUtility *u, void *stmt, BifangHint hint)
{
	ErrorContextCallback context = {error_context_stack, bifang_utility_add_hint, &hint};

	error_context_stack = &context;
	bifang_utility_pass(u, stmt);
	error_context_stack = context.previous;
}

uint64
bifang_utility_execute(const BifangUtility *u, PlannedStmt *plan, DestReceiver *dest)
{
	return bifang_plan_run(plan, u->text, dest, u->params, u->env);
}

uint64
bifang_utility_run(const BifangUtility *u, Query *query, DestReceiver *dest)
{
	uint64 rows = 0;

	bifang_foreach (Query, rewritten, QueryRewrite(query))
		rows +=
			bifang_utility_execute(u, bifang_plan_query(rewritten, u->text, 0, u->params), dest);
	return rows;
}

void
bifang_utility_complete(const BifangUtility *u, CommandTag tag, uint64 rows)
{
	if (u->completion != NULL)
		SetQueryCompletion(u->completion, tag, rows);
}

Oid
bifang_utility_table(const RangeVar *name)
{
	const Oid relid = name != NULL ? RangeVarGetRelid(name, NoLock, true) : InvalidOid;

	return OidIsValid(relid) && bifang_table_is_ours(relid) ? relid : InvalidOid;
}

Node *
bifang_utility_parse(const char *sql)
{
	return linitial_node(RawStmt, raw_parser(sql, RAW_PARSE_DEFAULT))->stmt;
}

char *
bifang_utility_names(const List *names)
{
	List *texts = NIL;

	bifang_foreach (String, name, names)
		texts = lappend(texts, strVal(name));
	return bifang_quoted_names(texts);
}

List *
bifang_utility_key_columns(Oid relid)
{
	Relation rel = table_open(relid, AccessShareLock);
	List *names = NIL;

	bifang_foreach_int (attnum, bifang_key_attnums(rel))
		names = lappend(names, makeString(get_attname(relid, (AttrNumber) attnum, false)));
	table_close(rel, NoLock);
	return names;
}

List *
bifang_utility_require(const List *columns)
{
	List *cmds = NIL;

	bifang_foreach (String, column, columns)
		cmds = lappend(cmds,
					   BIFANG_NEW(AlterTableCmd, T_AlterTableCmd, AT_SetNotNull, strVal(column)));
	return cmds;
}
