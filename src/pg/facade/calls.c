/*
 * pg/facade/calls.c: see calls.h.
 */
#include "pg/facade/calls.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "parser/parse_collate.h"
#include "parser/parse_expr.h"
#include "parser/parser.h"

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
calls_in_arguments(const PlannedStmt *stmt)
{
	List *calls = NIL;

	if (IsA(stmt->utilityStmt, CallStmt))
		(void) find_calls((Node *) ((CallStmt *) stmt->utilityStmt)->funcexpr, &calls);
	return calls;
}

/* Returns the unparsed arguments of an EXECUTE, also of one in EXPLAIN or CREATE TABLE AS. */
static List *
arguments_of_execute(const Node *stmt)
{
	switch (stmt == NULL ? T_Invalid : nodeTag(stmt))
	{
		case T_ExecuteStmt: return ((const ExecuteStmt *) stmt)->params;
		case T_ExplainStmt: return arguments_of_execute(((const ExplainStmt *) stmt)->query);
		case T_CreateTableAsStmt:
			return arguments_of_execute(((const CreateTableAsStmt *) stmt)->query);
		case T_Query: return arguments_of_execute(((const Query *) stmt)->utilityStmt);
		default: return NIL;
	}
}

/* Finds the outermost calls that have the name of a size function. EXECUTE refuses subqueries. */
static bool
find_named_calls(Node *node, List **calls)
{
	const char *name;

	if (node == NULL || IsA(node, SubLink))
		return false;
	name = IsA(node, FuncCall) ? strVal(llast(((FuncCall *) node)->funcname)) : "";
	if (strcmp(name, "pg_relation_size") != 0 && strcmp(name, "pg_table_size") != 0 &&
		strcmp(name, "pg_total_relation_size") != 0)
		return raw_expression_tree_walker(node, find_named_calls, calls);
	*calls = lappend(*calls, node);
	return false;
}

static List *
named_calls(const PlannedStmt *stmt)
{
	List *calls = NIL;

	(void) find_named_calls((Node *) arguments_of_execute(stmt->utilityStmt), &calls);
	return calls;
}

/* Turns the call of a size function into the cast of its result, int8('8192'). A call of the
 * replacement would not parse for a role that lacks USAGE on the extension's schema. */
static void
compute_size(FuncCall *named, const char *text)
{
	ParseState *parse = make_parsestate(NULL);
	A_Const *result = makeNode(A_Const);
	List *calls = NIL;
	EState *estate;
	Datum size;
	Node *call;

	parse->p_sourcetext = text;
	call = transformExpr(parse, copyObjectImpl(named), EXPR_KIND_EXECUTE_PARAMETER);
	assign_expr_collations(parse, call);
	if (!IsA(call, FuncExpr) || !bifang_is_size_function(((FuncExpr *) call)->funcid))
		return;
	(void) find_calls(call, &calls);
	replace_calls(calls);
	estate = CreateExecutorState();
	size = ExecEvalExprSwitchContext(ExecPrepareExpr((Expr *) call, estate),
									 GetPerTupleExprContext(estate), &result->isnull);
	if (!result->isnull)
		result->val.sval = *makeString(psprintf(INT64_FORMAT, DatumGetInt64(size)));
	FreeExecutorState(estate);
	result->location = named->location;
	*named = *makeFuncCall(SystemFuncName("int8"), list_make1(result), COERCE_EXPLICIT_CALL,
						   named->location);
}

PlannedStmt *
bifang_replace_arguments(PlannedStmt *stmt, const char *text)
{
	if (calls_in_arguments(stmt) == NIL && named_calls(stmt) == NIL)
		return stmt;
	stmt = copyObjectImpl(stmt);
	replace_calls(calls_in_arguments(stmt));
	bifang_foreach (FuncCall, call, named_calls(stmt))
		compute_size(call, text);
	return stmt;
}
