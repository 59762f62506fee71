/*
 * pg/query/binding/replan.c: keeps a query with its plan, and plans it again with the values of a
 * run.
 */
#include "pg/query/hooks.h"

#include "pg/query/binding/internal.h"

#include "access/transam.h"
#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "tcop/tcopprot.h"
#include "utils/snapmgr.h"

#include "pg/query/planner/plan.h"
#include "pg/query/subquery/subquery.h"
#include "pg/query/vector/node/node.h"
#include "pg/server/attempt.h"
#include "pg/server/cursor.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"
#include "pg/server/settings.h"
#include "pg/server/walkers.h"

/* ---- the scan that carries the query ---- */

static List *
nodes_of(const PlannedStmt *stmt)
{
	List *nodes = list_make1(stmt->planTree);

	bifang_foreach (Plan, subplan, stmt->subplans)
		if (subplan != NULL)
			nodes = lappend(nodes, subplan);
	bifang_foreach (Plan, plan, nodes)
		bifang_foreach (Plan *, child, bifang_plan_children(plan))
			nodes = lappend(nodes, *child);
	return nodes;
}

/* Returns a member of the first of our scans in the plan, or NULL if there is no such scan. */
static List **
member_of(const PlannedStmt *stmt, BifangPlanPrivate member)
{
	bool has_foreign_table = false;

	bifang_foreach_node (RangeTblEntry, rte, stmt->rtable)
		has_foreign_table |= rte->relkind == RELKIND_FOREIGN_TABLE;
	bifang_foreach (ForeignScan, scan, has_foreign_table ? nodes_of(stmt) : NIL)
		if (bifang_plan_is_our_scan(&scan->scan.plan))
			return (List **) &lfirst(list_nth_cell(scan->fdw_private, member));
	return NULL;
}

/* ---- planning ---- */

/* Every statement of the session comes here, so no partitions are listed. */
static bool
may_scan_ours(Node *node, void *context)
{
	Query *q = (Query *) node;

	if (node == NULL || !IsA(node, Query))
		return node != NULL && expression_tree_walker(node, may_scan_ours, NULL);
	bifang_foreach_node (RangeTblEntry, rte, q->rtable)
	{
		const Node *call = rte->rtekind == RTE_FUNCTION
							   ? linitial_node(RangeTblFunction, rte->functions)->funcexpr
							   : NULL;

		if (call != NULL && bifang_function_of((const Expr *) call) >= FirstNormalObjectId)
			return true;
		if (rte->rtekind == RTE_RELATION && q->commandType != CMD_INSERT &&
			(rte->relkind == RELKIND_FOREIGN_TABLE || (rte->inh && has_subclass(rte->relid))))
			return true;
	}
	return query_tree_walker(q, may_scan_ours, NULL, QTW_IGNORE_JOINALIASES);
}

Query *
bifang_binding_prepare(Query *q, ParamListInfo params)
{
	if (!bifang_enable_run_constants || !may_scan_ours((Node *) q, NULL))
		return NULL;
	(void) bifang_bind_parameters(q, params, PARAM_FLAG_CONST);
	return copyObjectImpl(q);
}

/* A look-up has the same plan for all values, and planning would take longer than the run. */
static bool
only_looks_up(const PlannedStmt *stmt)
{
	if (stmt->planTree->total_cost >= BIFANG_VECTOR_COST_MIN)
		return false;
	bifang_foreach (const ForeignScan, scan, nodes_of(stmt))
		if (bifang_plan_is_our_scan(&scan->scan.plan) &&
			!boolVal(list_nth(scan->fdw_private, BIFANG_PLAN_LOOKS_UP)))
			return false;
	return true;
}

void
bifang_binding_keep(PlannedStmt *stmt, Query *unplanned, int options)
{
	List **kept = unplanned != NULL ? member_of(stmt, BIFANG_PLAN_QUERY) : NULL;

	if (kept != NULL && (bifang_joins_read_unknown_settings(stmt) ||
						 (!only_looks_up(stmt) && (bifang_has_open_parameters(unplanned) ||
												   bifang_has_open_values(unplanned)))))
		*kept = list_make2(unplanned, makeInteger(options));
}

/* ---- the start of a run ---- */

typedef struct Replanning
{
	BifangRunStart binding;
	const Query *kept;
	PlannedStmt *stmt;
} Replanning;

/* Parallel mode has no subtransactions. A constant must not remove the subquery for which a
 * privilege is missing. */
bool
bifang_binding_is_due(const PlannedStmt *stmt)
{
	List **kept = member_of(stmt, BIFANG_PLAN_QUERY);

	return kept != NULL && *kept != NIL && bifang_enable_run_constants && !IsInParallelMode() &&
		   bifang_may_select_all(stmt);
}

static void
replan(void *arg)
{
	Replanning *r = arg;
	const QueryDesc *run = r->binding.run;
	Query *q = copyObjectImpl(r->kept);
	bool has_parameters;

	PushActiveSnapshot(run->snapshot);
	has_parameters = bifang_bind_parameters(q, run->params, 0);
	if (bifang_bind_values(q, &r->binding) || has_parameters ||
		(r->binding.is_cursor && bifang_joins_read_unknown_settings(run->plannedstmt)))
		r->stmt = bifang_plan_query(q, run->sourceText, r->binding.planner_options, NULL);
	PopActiveSnapshot();
}

/* The planner computes 1 / 0 even where no row would reach it, so its error leaves the old plan. */
PlannedStmt *
bifang_binding_plan(const QueryDesc *run, int eflags)
{
	const List *kept = *member_of(run->plannedstmt, BIFANG_PLAN_QUERY);
	Replanning r = {{run, intVal(lsecond(kept)), (eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0,
					 bifang_starts_cursor()},
					linitial(kept)};
	List **explained;

	bifang_foreach (const Plan, plan, nodes_of(run->plannedstmt))
		r.binding.uses_subqueries |=
			bifang_has_parameter((Node *) bifang_plan_expressions(plan), PARAM_EXEC);
	if ((eflags & EXEC_FLAG_BACKWARD) != 0)
		r.binding.planner_options |= CURSOR_OPT_SCROLL;
	bifang_pins_begin(run->snapshot, CurrentMemoryContext);
	if (bifang_attempt(replan, &r) != NULL || r.stmt == NULL)
		return run->plannedstmt;
	explained = r.binding.explained != NIL ? member_of(r.stmt, BIFANG_PLAN_RUN_FIRST) : NULL;
	if (explained != NULL)
		*explained = r.binding.explained;
	return r.stmt;
}
