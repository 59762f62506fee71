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
plan_cursor(Query *q, const BifangPlanner *planner)
{
	BifangPlanner typed = *planner;
	bool scrolls = (planner->options & CURSOR_OPT_SCROLL) != 0;
	bool has_joined = false;
	PlannedStmt *stmt;

	typed.options &= ~(CURSOR_OPT_FAST_PLAN | CURSOR_OPT_SCROLL);
	/* WHERE CURRENT OF cannot find its row below a join. */
	stmt = bifang_query_may_be_updated(q)
			   ? bifang_plan_with_nulls(planner, q)
			   : bifang_plan_subqueries(copyObjectImpl(q), &typed, bifang_vectors_leave_candidates,
										&has_joined);
	/* A join that stands for a subquery must not take away the way back. */
	if (!scrolls && (planner->options & CURSOR_OPT_NO_SCROLL) == 0)
		scrolls =
			may_go_back(stmt) || (has_joined && may_go_back(bifang_plan_with_nulls(planner, q)));
	if (scrolls && !goes_back_on_vectors(stmt))
		stmt->planTree = bifang_material_over(stmt->planTree);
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
