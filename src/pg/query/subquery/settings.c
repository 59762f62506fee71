/*
 * pg/query/subquery/settings.c: subqueries that read a setting which can change between two rows.
 *
 * The server runs a subquery for each row, with the settings of that moment. A join computes it
 * once. Without the join, a query such as `... AND ts > now() - interval '1 day'` would read its
 * table again for each row, so a query keeps its joins, and fails if a function or a cursor's
 * client does change such a setting. The subqueries stay as they are only if those settings are
 * unknown, or if the statement itself can change them. The planner does not know a cursor, so
 * binding/ plans it again when it starts.
 *
 * A plan lists the settings as the columns of one more range table entry, which no node reads.
 */
#include "pg/query/subquery/internal.h"

#include "pg/query/hooks.h"

#include "nodes/makefuncs.h"
#include "rewrite/rewriteManip.h"
#include "utils/guc.h"

#include "pg/query/executor/run.h"
#include "pg/server/cursor.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/walkers.h"

#define KNOWN_NAME "settings of joins"
#define UNKNOWN_NAME "unknown settings of joins"

/* What the server's stable functions read, apart from bifang_printing_settings. */
static const char *const session_settings[] = {"role", "session_authorization", "search_path",
											   "default_text_search_config"};

/* ---- planning ---- */

static bool
add_sublinks(Node *node, BifangDependence *found)
{
	if (node == NULL || !IsA(node, SubLink))
		return node != NULL && expression_tree_walker(node, add_sublinks, found);
	bifang_dependence_add(found, bifang_expression_dependence(NULL, node));
	return false;
}

/* A grouping may read all its input before its first row. The FROM and WHERE of a query count
 * beside its subqueries, because a join copies them to find the keys that it needs. It copies no
 * condition whose settings are unknown. */
static bool
add_late_work(Node *node, BifangDependence *found)
{
	Query *q = (Query *) node;

	if (node == NULL || !IsA(node, Query))
		return node != NULL && expression_tree_walker(node, add_late_work, found);
	if (!bifang_query_streams(q))
		return false;
	if (q->hasSubLinks || bifang_has_lateral_subquery(q))
	{
		Query rows = *q;
		List *conditions = NIL;

		bifang_foreach (Node, clause, bifang_conjuncts(q->jointree->quals, NIL))
			if (checkExprHasSubLink(clause) ||
				!bifang_expression_dependence(NULL, clause).reads_unknown_settings)
				conditions = lappend(conditions, clause);
		rows.jointree = makeFromExpr(q->jointree->fromlist, (Node *) conditions);
		rows.targetList = rows.returningList = NIL;
		bifang_dependence_add(found, bifang_expression_dependence(NULL, &rows));
		(void) add_sublinks((Node *) q->targetList, found);
	}
	return query_tree_walker(q, add_late_work, found, QTW_IGNORE_JOINALIASES);
}

BifangDependence
bifang_late_subquery_work(Query *q)
{
	BifangDependence found = {0};

	(void) add_late_work((Node *) q, &found);
	return found;
}

/* A trigger or a user's function often sets an application's own setting, but hardly TimeZone. */
bool
bifang_joins_outlive_settings(Query *q, BifangDependence late)
{
	BifangDependence whole;

	if (!late.reads_settings)
		return false;
	if (late.reads_unknown_settings && bifang_starts_cursor())
		return true;
	whole = bifang_expression_dependence(NULL, q);
	return whole.sets_settings ||
		   (whole.may_set_settings && (late.reads_unknown_settings || late.named_settings != NIL));
}

void
bifang_note_joined_settings(PlannedStmt *stmt, BifangDependence late)
{
	List *names = list_copy(late.named_settings);
	RangeTblEntry *rte;

	if (!late.reads_settings || stmt->commandType != CMD_SELECT)
		return;
	for (const char *const *name = bifang_printing_settings; *name != NULL; name++)
		names = lappend(names, makeString(pstrdup(*name)));
	for (size_t i = 0; i < lengthof(session_settings); i++)
		names = lappend(names, makeString(pstrdup(session_settings[i])));
	rte = makeNode(RangeTblEntry);
	rte->rtekind = RTE_RESULT;
	rte->eref = makeAlias(late.reads_unknown_settings ? UNKNOWN_NAME : KNOWN_NAME, names);
	stmt->rtable = lappend(stmt->rtable, rte);
}

/* A user's alias would also stand in `alias`. */
static const List *
noted_settings(const PlannedStmt *stmt, const char *name)
{
	bifang_foreach_node (RangeTblEntry, rte, stmt->rtable)
		if (rte->rtekind == RTE_RESULT && rte->alias == NULL &&
			strcmp(rte->eref->aliasname, name) == 0)
			return rte->eref->colnames;
	return NIL;
}

bool
bifang_joins_read_unknown_settings(const PlannedStmt *stmt)
{
	return noted_settings(stmt, UNKNOWN_NAME) != NIL;
}

/* ---- fetches ---- */

void
bifang_watch_joined_settings(const QueryDesc *run)
{
	const List *names = noted_settings(run->plannedstmt, KNOWN_NAME);

	if (names != NIL && (bifang_starts_cursor() || bifang_run_of(run->estate)->sets_settings))
		bifang_run_of(run->estate)->joined_names = names;
}

static void
remember(BifangWatchedRun *run)
{
	MemoryContext old = MemoryContextSwitchTo(run->estate->es_query_cxt);

	bifang_foreach (String, name, run->joined_names)
	{
		const char *value = GetConfigOption(strVal(name), true, false);

		run->joined_values = lappend(run->joined_values, value != NULL ? pstrdup(value) : NULL);
	}
	MemoryContextSwitchTo(old);
}

static void
compare(const BifangWatchedRun *run)
{
	bifang_foreach (String, name, run->joined_names)
	{
		const char *before = list_nth(run->joined_values, foreach_current_index(name));
		const char *now = GetConfigOption(strVal(name), true, false);

		if (before == NULL || now == NULL ? before != now : strcmp(before, now) != 0)
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("setting \"%s\" has changed while a query was running", strVal(name)),
					 errdetail("The query has computed a subquery for all rows at once."),
					 errhint("Change the setting before the first row is read, or turn "
							 "bifang.subquery_joins off before the query begins.")));
	}
}

void
bifang_begin_fetch(const QueryDesc *query, ScanDirection direction)
{
	BifangWatchedRun *run = bifang_run_begin_fetch(query->estate);

	if (run == NULL || !ScanDirectionIsForward(direction))
		return;
	if (run->joined_values == NIL)
		remember(run);
	else
		compare(run);
}

void
bifang_end_fetch(const QueryDesc *query)
{
	const BifangWatchedRun *run = bifang_run_if_watched(query->estate);

	if (run != NULL && run->sets_settings && run->joined_values != NIL)
		compare(run);
}
