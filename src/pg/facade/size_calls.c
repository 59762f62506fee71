/*
 * pg/facade/size_calls.c: see size_calls.h.
 */
#include "pg/facade/size_calls.h"

#include "access/relation.h"
#include "catalog/pg_proc.h"
#include "nodes/nodeFuncs.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/facade/internal.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_relation_size);

static bool
is_size_function(Oid function)
{
	return function == F_PG_RELATION_SIZE_REGCLASS ||
		   function == F_PG_RELATION_SIZE_REGCLASS_TEXT || function == F_PG_TABLE_SIZE ||
		   function == F_PG_TOTAL_RELATION_SIZE;
}

/* ---- the replacement ---- */

/* The original returns NULL only for a missing relation, which the lock rules out. */
Datum
bifang_relation_size(PG_FUNCTION_ARGS)
{
	const Oid original = PG_GETARG_OID(0);
	const Datum relid = PG_GETARG_DATUM(1);
	const Datum fork = PG_GETARG_DATUM(2);
	Relation rel;
	Datum size;

	if (!is_size_function(original))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("bifang.relation_size() stands only for the server's size functions"),
				 errhint("Call pg_table_size() instead.")));
	if (!bifang_may_execute(original))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FUNCTION, get_func_name(original));
	rel = try_relation_open(DatumGetObjectId(relid), AccessShareLock);
	if (rel == NULL)
		PG_RETURN_NULL();
	if (bifang_table_is_ours(RelationGetRelid(rel)) &&
		forkname_to_number(TextDatumGetCString(fork)) == MAIN_FORKNUM)
		size = Int64GetDatum(bifang_facade_bytes(rel));
	else if (original == F_PG_TABLE_SIZE || original == F_PG_TOTAL_RELATION_SIZE)
		size = OidFunctionCall1(original, relid);
	else
		size = DirectFunctionCall2(pg_relation_size, relid, fork);
	relation_close(rel, AccessShareLock);
	return size;
}

/* ---- the calls ---- */

static bool
find_calls(Node *node, List **calls)
{
	if (node == NULL || IsA(node, Var))
		return false;
	if (IsA(node, FuncExpr) && is_size_function(((FuncExpr *) node)->funcid))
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
	const Oid replacement = bifang_facade_function("relation_size");

	bifang_foreach (FuncExpr, call, OidIsValid(replacement) ? calls : NIL)
	{
		Const *original = makeConst(REGPROCEDUREOID, -1, InvalidOid, sizeof(Oid),
									ObjectIdGetDatum(call->funcid), false, true);
		Const *main_fork =
			makeConst(TEXTOID, -1, InvalidOid, -1, CStringGetTextDatum("main"), false, false);

		call->args = list_make3(original, linitial(call->args),
								list_length(call->args) > 1 ? lsecond(call->args) : main_fork);
		call->funcid = replacement;
	}
}

/* The plan needs no dependency on the replacement: dropping the wrapper resets all cached plans. */
void
bifang_replace_size_calls(PlannedStmt *stmt)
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
bifang_replace_size_arguments(PlannedStmt *call)
{
	if (calls_in_arguments(call) == NIL)
		return call;
	call = copyObjectImpl(call);
	replace_calls(calls_in_arguments(call));
	return call;
}
