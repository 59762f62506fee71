/*
 * pg/facade/calls.c: see calls.h.
 */
#include "pg/facade/calls.h"

#include "miscadmin.h"

#include "pg/facade/internal.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

static bool
find_calls(Node *node, List **calls)
{
	if (node == NULL || IsA(node, Var))
		return false;
	if (IsA(node, FuncExpr) && (bifang_is_size_function(((FuncExpr *) node)->funcid) ||
								bifang_is_setval(((FuncExpr *) node)->funcid)))
		*calls = list_append_unique_ptr(*calls, node);
	return expression_tree_walker(node, find_calls, calls);
}

static void
find_calls_in_plan(Plan *plan, List **calls)
{
	const ModifyTable *modify = (const ModifyTable *) plan;

	check_stack_depth();
	if (plan == NULL)
		return;
	(void) find_calls((Node *) bifang_plan_expressions(plan), calls);
	if (IsA(plan, ModifyTable))
		(void) find_calls((Node *) list_make4(modify->onConflictSet, modify->onConflictWhere,
											  modify->mergeActionLists,
											  modify->withCheckOptionLists),
						  calls);
	bifang_foreach (Plan *, child, bifang_plan_children(plan))
		find_calls_in_plan(*child, calls);
}

static void
replace_calls(const List *calls)
{
	bifang_foreach (FuncExpr, call, calls)
		if (bifang_is_setval(call->funcid))
			bifang_replace_setval(call);
		else
			bifang_replace_size_call(call);
}

/* The plan needs no dependency on the replacement: dropping the wrapper resets all cached plans. */
void
bifang_replace_calls(PlannedStmt *stmt)
{
	List *calls = NIL;

	find_calls_in_plan(stmt->planTree, &calls);
	bifang_foreach (Plan, subplan, stmt->subplans)
		find_calls_in_plan(subplan, &calls);
	if (calls == NIL)
		return;
	replace_calls(calls);
	stmt->dependsOnRole = true;
}

static List *
calls_in_arguments(const PlannedStmt *call)
{
	List *calls = NIL;

	(void) find_calls((Node *) castNode(CallStmt, call->utilityStmt)->funcexpr, &calls);
	return calls;
}

PlannedStmt *
bifang_replace_arguments(PlannedStmt *call)
{
	if (calls_in_arguments(call) == NIL)
		return call;
	call = copyObjectImpl(call);
	replace_calls(calls_in_arguments(call));
	return call;
}
