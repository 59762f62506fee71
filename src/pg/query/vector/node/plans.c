/*
 * pg/query/vector/node/plans.c: questions about finished plans and their expressions.
 */
#include "pg/query/vector/node/internal.h"

#include "foreign/fdwapi.h"
#include "miscadmin.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/query/fdw.h"
#include "pg/scan/source/copy.h"
#include "pg/server/built_in.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

List *
bifang_plan_inputs(Plan *plan)
{
	List *inputs = bifang_plan_children(plan);

	return bifang_substitute_of(plan) != NULL ? list_delete_ptr(inputs, &plan->lefttree) : inputs;
}

bool
bifang_plan_is_our_scan(const Plan *plan)
{
	const ForeignScan *scan = (const ForeignScan *) plan;

	return IsA(plan, ForeignScan) && OidIsValid(scan->fs_server) &&
		   GetFdwRoutineByServerId(scan->fs_server)->GetForeignPlan == bifangGetForeignPlan;
}

/* A CTE is looked at once, however often the plan reads it. */
static bool
reads_ours(Plan *plan, const List *subplans, Bitmapset **seen)
{
	const int cte = plan != NULL && IsA(plan, CteScan) ? ((const CteScan *) plan)->ctePlanId : 0;

	check_stack_depth();
	if (plan == NULL || bms_is_member(cte, *seen))
		return false;
	if (cte != 0)
	{
		*seen = bms_add_member(*seen, cte);
		return reads_ours(list_nth(subplans, cte - 1), subplans, seen);
	}
	bifang_foreach (Plan *, input, bifang_plan_inputs(plan))
		if (reads_ours(*input, subplans, seen))
			return true;
	return bifang_plan_is_our_scan(plan) || bifang_copy_files_of(plan) != NULL;
}

bool
bifang_plan_reads_ours(Plan *plan, const List *subplans)
{
	return reads_ours(plan, subplans, &(Bitmapset *){NULL});
}

/* A hashed input that reads
 * no setting does not count, because it ends before the rows that look it up. */
bool
bifang_plan_sets_between_rows(const BifangStatement *s, Plan *plan)
{
	const BifangDependence d = bifang_plan_dependence(s->dependences, plan);

	if (!d.may_set_settings || (IsA(plan, Hash) && !d.reads_settings) ||
		!bifang_plan_reads_ours(plan, s->stmt->subplans))
		return false;
	if (IsA(plan, CteScan) || bifang_node_may_set_settings(s->dependences, plan))
		return true;
	bifang_foreach (Plan *, child, bifang_plan_children(plan))
		if (bifang_plan_sets_between_rows(s, *child))
			return true;
	return false;
}

/* Expressions --------------------------------------------------------------------------------- */

typedef struct Check
{
	const BifangStatement *statement; /* NULL: no subplan is allowed */
	const char *refusal;
	int guards; /* the ORs, CASEs and the like around the node */
} Check;

static bool
refuses(Node *node, Check *c)
{
	bool is_guard;
	bool is_refused;

	if (node == NULL)
		return false;
	if (IsA(node, SubPlan) &&
		(c->statement == NULL ||
		 !bifang_subplan_is_mark((SubPlan *) node, c->statement, c->guards > 0)))
		c->refusal = "an expression has a subquery";
	else if ((IsA(node, Var) && ((Var *) node)->varattno <= 0) || IsA(node, CurrentOfExpr))
		c->refusal = "an expression needs whole rows or system columns";
	is_guard = is_orclause(node) || IsA(node, CaseExpr) || IsA(node, CoalesceExpr);
	c->guards += is_guard;
	is_refused = c->refusal != NULL || expression_tree_walker(node, refuses, c);
	c->guards -= is_guard;
	return is_refused;
}

const char *
bifang_expression_refusal(const void *e, const BifangNodeDemands *place, bool marks)
{
	Check c = {marks ? place->statement : NULL};

	if (refuses(unconstify(void *, e), &c))
		return c.refusal;
	if (contain_volatile_functions(unconstify(void *, e)))
		return "an expression is volatile";
	return place->stops_early && !bifang_is_built_in(e)
			   ? "a user-defined function might be called for rows that are not wanted"
			   : NULL;
}

bool
bifang_has_subplan(const void *e)
{
	return contain_subplans(unconstify(void *, e));
}

/* Keys ---------------------------------------------------------------------------------------- */

Expr *
bifang_column_of(const Plan *input, AttrNumber column)
{
	return (Expr *) makeVarFromTargetEntry(OUTER_VAR, get_tle_by_resno(input->targetlist, column));
}

static Expr *
origin_of(const Plan *plan, AttrNumber column)
{
	Expr *e = get_tle_by_resno(plan->targetlist, column)->expr;
	const List *inputs = bifang_plan_inputs(unconstify(Plan *, plan));

	if (bifang_substitute_of(plan) != NULL)
		return origin_of(plan->lefttree, column);
	return IsA(e, Var) && ((Var *) e)->varno == OUTER_VAR && inputs != NIL
			   ? origin_of(*(Plan **) linitial(inputs), ((Var *) e)->varattno)
			   : e;
}

List *
bifang_keys_of(const Plan *input, int n, const AttrNumber *columns, const Oid *ops,
			   const Oid *collations)
{
	List *keys = NIL;

	for (int i = 0; i < n; i++)
	{
		BifangRowKey *key =
			bifang_row_key_new(bifang_column_of(input, columns[i]),
							   ops == NULL ? InvalidOid : ops[i], collations[i], false);

		key->origin = bifang_type_of(key->expr) == JSONBOID ? origin_of(input, columns[i]) : NULL;
		keys = lappend(keys, key);
	}
	return keys;
}

static List *
with_nulls(List *keys, const bool *nulls_first)
{
	for (int i = 0; i < list_length(keys); i++)
		((BifangRowKey *) list_nth(keys, i))->nulls_first = nulls_first[i];
	return keys;
}

static BifangRowKey *
passed_on(const Plan *plan, const BifangRowKey *key)
{
	bifang_foreach (const TargetEntry, target, key == NULL ? NIL : plan->targetlist)
	{
		const Var *var = (const Var *) bifang_strip_relabel(target->expr);

		if (IsA(var, Var) && var->varattno == ((const Var *) key->expr)->varattno &&
			exprCollation((Node *) target->expr) == key->collation)
			return bifang_row_key_new(bifang_column_of(plan, target->resno), key->op,
									  key->collation, key->nulls_first);
	}
	return NULL;
}

static bool
passes_order_on(const Plan *plan)
{
	if (IsA(plan, Agg))
		return ((const Agg *) plan)->aggstrategy == AGG_SORTED &&
			   ((const Agg *) plan)->chain == NIL;
	return IsA(plan, SubqueryScan) || IsA(plan, WindowAgg) || IsA(plan, Unique) ||
		   IsA(plan, Group) || IsA(plan, Limit) || (IsA(plan, Result) && plan->lefttree != NULL);
}

List *
bifang_order_of_plan(const Plan *plan)
{
	const Sort *sort = (const Sort *) plan;
	const MergeAppend *merge = (const MergeAppend *) plan;
	List *keys;
	ListCell *lc;

	if (IsA(plan, Sort) || IsA(plan, IncrementalSort))
		return with_nulls(bifang_keys_of(plan, sort->numCols, sort->sortColIdx, sort->sortOperators,
										 sort->collations),
						  sort->nullsFirst);
	if (IsA(plan, MergeAppend))
		return with_nulls(bifang_keys_of(plan, merge->numCols, merge->sortColIdx,
										 merge->sortOperators, merge->collations),
						  merge->nullsFirst);
	if (!passes_order_on(plan))
		return NIL;
	keys = bifang_order_of_plan(IsA(plan, SubqueryScan) ? ((const SubqueryScan *) plan)->subplan
														: plan->lefttree);
	foreach (lc, keys)
		lfirst(lc) = passed_on(plan, lfirst(lc));
	return keys;
}

static const char *
refusal_of(const char *what, const BifangRowKey *key)
{
	return psprintf("only the server can %s this key of type %s", what,
					format_type_be(bifang_type_of(key->expr)));
}

const char *
bifang_equality_refusal(const List *keys, int lanes_max)
{
	bifang_foreach (const BifangRowKey, key, keys)
	{
		if (!bifang_row_key_equates(key))
			return refusal_of("compare", key);
		lanes_max -=
			getBaseType(bifang_type_of(key->expr)) == NUMERICOID ? BIFANG_KEY_LANES_MAX : 1;
	}
	return lanes_max < 0 ? "there are too many keys" : NULL;
}

const char *
bifang_order_refusal(const List *keys)
{
	bifang_foreach (const BifangRowKey, key, keys)
		if (!bifang_row_key_orders(key))
			return refusal_of("order", key);
	return NULL;
}
