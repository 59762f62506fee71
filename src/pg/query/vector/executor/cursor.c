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
#include "pg/server/lists.h"

Plan *
bifang_material_over(Plan *plan)
{
	Plan *material = &makeNode(Material)->plan;

	material->lefttree = plan;
	material->startup_cost = plan->startup_cost;
	material->total_cost = plan->total_cost;
	material->plan_rows = plan->plan_rows;
	material->plan_width = plan->plan_width;
	bifang_foreach_node (TargetEntry, below, plan->targetlist)
	{
		TargetEntry *column = flatCopyTargetEntry(below);

		column->expr = (Expr *) makeVarFromTargetEntry(OUTER_VAR, below);
		material->targetlist = lappend(material->targetlist, column);
	}
	return material;
}

static bool
may_go_back(const PlannedStmt *stmt)
{
	return stmt->rowMarks == NIL && ExecSupportsBackwardScan(stmt->planTree);
}

static bool
goes_back_on_vectors(const PlannedStmt *stmt)
{
	return may_go_back(bifang_vectors_may_gain(stmt) ? bifang_vectors_rewrite(stmt, 0) : stmt);
}

/* The Material stands in the cursor's own plan, so that EXPLAIN DECLARE shows it. */
static PlannedStmt *
with_way_back(PlannedStmt *stmt, int options, bool could_go_back)
{
	const bool scrolls =
		(options & CURSOR_OPT_SCROLL) != 0 ||
		((options & CURSOR_OPT_NO_SCROLL) == 0 && (could_go_back || may_go_back(stmt)));

	if (scrolls && !goes_back_on_vectors(stmt))
		stmt->planTree = bifang_material_over(stmt->planTree);
	return stmt;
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

/* The joins that stand for subqueries must take away neither the way back nor the current row, if
 * the server's own plan has those. */
static PlannedStmt *
plan_cursor(Query *q, const BifangPlanner *planner)
{
	const bool may_be_updated = bifang_query_may_be_updated(q);
	Query *copy = copyObjectImpl(q);
	const int table = may_be_updated ? bifang_current_row_add_column(copy) : 0;
	BifangPlanner typed = *planner;
	bool has_joined;
	PlannedStmt *stmt;
	PlannedStmt *plain;

	typed.options &= ~(CURSOR_OPT_SCROLL | (may_be_updated ? 0 : CURSOR_OPT_FAST_PLAN));
	stmt = bifang_plan_subqueries(copy, &typed, bifang_vectors_leave_candidates, &has_joined);
	plain = has_joined ? bifang_plan_with_nulls(planner, q) : stmt;
	if (!has_joined || (may_be_updated && table == 0 && !ends_in_sort(plain->planTree)))
		return with_way_back(plain, planner->options, false);
	stmt = with_way_back(stmt, planner->options, may_go_back(plain));
	if (table != 0)
		stmt->planTree = bifang_current_row_over(stmt->planTree, table);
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
