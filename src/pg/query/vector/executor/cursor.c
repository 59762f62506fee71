/*
 * pg/query/vector/executor/cursor.c: gives a cursor the plan that its query has when it is typed.
 *
 * Drivers declare cursors to fetch all rows in batches, and seldom say NO SCROLL. PostgreSQL lets
 * such a cursor go back if its plan can, as one with a Sort on top does. Vectors only go forward,
 * so one Material on top keeps the rows that have been fetched.
 */
#include "pg/query/hooks.h"

#include "pg/query/vector/executor/internal.h"

#include "executor/executor.h"

#include "pg/query/subquery/sources.h"

static bool
may_go_back(const PlannedStmt *stmt)
{
	return stmt->rowMarks == NIL && ExecSupportsBackwardScan(stmt->planTree);
}

/* WHERE CURRENT OF finds no row below a sort. */
static bool
ends_in_sort(const Plan *plan)
{
	if (IsA(plan, SubqueryScan))
		return ends_in_sort(((const SubqueryScan *) plan)->subplan);
	return IsA(plan, Sort) || IsA(plan, MergeAppend) ||
		   (plan->lefttree != NULL && ends_in_sort(plan->lefttree));
}

/* A cursor that says neither SCROLL nor NO SCROLL can go back if the server's own plan could. */
static bool
scrolls(Query *q, const BifangPlanner *planner, const PlannedStmt *stmt, bool has_joined)
{
	if ((planner->options & (CURSOR_OPT_SCROLL | CURSOR_OPT_NO_SCROLL)) != 0)
		return (planner->options & CURSOR_OPT_SCROLL) != 0;
	return may_go_back(stmt) || (has_joined && may_go_back(bifang_plan_with_nulls(planner, q)));
}

/* The Material stands in the cursor's own plan, so that EXPLAIN DECLARE shows it. A cursor keeps
 * the server's plan if only that serves WHERE CURRENT OF. */
static PlannedStmt *
plan_cursor(Query *q, const BifangPlanner *planner)
{
	const bool may_be_updated = bifang_query_may_be_updated(q);
	Query *copy = copyObjectImpl(q);
	const Oid table = may_be_updated ? bifang_current_row_add_column(copy) : InvalidOid;
	BifangPlanner typed = *planner;
	bool has_joined;
	PlannedStmt *stmt;

	if (may_be_updated && !OidIsValid(table))
	{
		stmt = bifang_plan_with_nulls(planner, copyObjectImpl(q));
		if (!ends_in_sort(stmt->planTree))
			return stmt;
	}
	typed.options &= ~(CURSOR_OPT_SCROLL | CURSOR_OPT_FAST_PLAN);
	stmt = bifang_plan_subqueries(copy, &typed, bifang_vectors_leave_candidates, &has_joined);
	if (scrolls(q, planner, stmt, has_joined) &&
		(bifang_vectors_may_gain(stmt) || !may_go_back(stmt)))
		stmt->planTree = bifang_material_over(stmt->planTree);
	if (OidIsValid(table))
		bifang_current_row_add_node(stmt, table);
	return stmt;
}

PlannedStmt *
bifang_plan_statement(Query *q, const BifangPlanner *planner)
{
	if ((planner->options & CURSOR_OPT_FAST_PLAN) != 0 &&
		bifang_sources_of(&(BifangScope){q}, true).ours)
		return plan_cursor(q, planner);
	return bifang_plan_subqueries(q, planner, bifang_vectors_leave_candidates, &(bool){false});
}
