/*
 * pg/facade/calls.c: see calls.h.
 */
#include "pg/facade/calls.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/parse_collate.h"
#include "parser/parse_expr.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/facade/internal.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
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

/* True if a call has the name of a size function. EXECUTE refuses subqueries. */
static bool
names_size(Node *node, void *context)
{
	const char *name;

	if (node == NULL || IsA(node, SubLink))
		return false;
	name = IsA(node, FuncCall) ? strVal(llast(((FuncCall *) node)->funcname)) : "";
	return strcmp(name, "pg_relation_size") == 0 || strcmp(name, "pg_table_size") == 0 ||
		   strcmp(name, "pg_total_relation_size") == 0 ||
		   raw_expression_tree_walker(node, names_size, context);
}

/* Returns the value of an unparsed argument as a cast, such as '8192'::bigint. A call of the
 * replacement would not parse for a role that lacks USAGE on the extension's schema. */
static Node *
compute_argument(Node *argument, const char *text)
{
	ParseState *parse = make_parsestate(NULL);
	A_Const *result = makeNode(A_Const);
	TypeCast *cast = makeNode(TypeCast);
	EState *estate = CreateExecutorState();
	List *calls = NIL;
	bool is_varlena;
	Datum value;
	Oid output;
	int level;
	Node *e;

	parse->p_sourcetext = text;
	e = transformExpr(parse, argument, EXPR_KIND_EXECUTE_PARAMETER);
	assign_expr_collations(parse, e);
	(void) find_calls(e, &calls);
	replace_calls(calls);
	value = ExecEvalExprSwitchContext(ExecPrepareExpr((Expr *) e, estate),
									  GetPerTupleExprContext(estate), &result->isnull);
	getTypeOutputInfo(exprType(e), &output, &is_varlena);
	level = NewGUCNestLevel();
	bifang_capture_set("DateStyle", "ISO");
	bifang_capture_set("extra_float_digits", "1");
	if (!result->isnull)
		result->val.sval = *makeString(OidOutputFunctionCall(output, value));
	AtEOXact_GUC(true, level);
	FreeExecutorState(estate);
	cast->arg = (Node *) result;
	cast->typeName = makeTypeNameFromOid(exprType(e), exprTypmod(e));
	cast->location = result->location = exprLocation(e);
	return (Node *) cast;
}

/* A row has no type that a text could be cast to. */
static void
compute_arguments(List *arguments, const char *text)
{
	ListCell *argument;

	foreach (argument, arguments)
		if (IsA(lfirst(argument), RowExpr))
			compute_arguments(lfirst_node(RowExpr, argument)->args, text);
		else if (names_size(lfirst(argument), NULL))
			lfirst(argument) = compute_argument(lfirst(argument), text);
}

PlannedStmt *
bifang_replace_arguments(PlannedStmt *stmt, const char *text)
{
	if (calls_in_arguments(stmt) == NIL &&
		!names_size((Node *) arguments_of_execute(stmt->utilityStmt), NULL))
		return stmt;
	stmt = copyObjectImpl(stmt);
	replace_calls(calls_in_arguments(stmt));
	compute_arguments(arguments_of_execute(stmt->utilityStmt), text);
	return stmt;
}
