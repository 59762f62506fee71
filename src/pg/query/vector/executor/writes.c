/*
 * pg/query/vector/executor/writes.c: puts the input of a statement that writes a lake table, or of
 * an export, on vectors, below one more node; see sink.h.
 */
#include "pg/query/vector/executor/internal.h"

#include "miscadmin.h"
#include "parser/parsetree.h"

#include "pg/catalog/option/options.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/built_in.h"
#include "pg/server/custom.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* A single table's scan already tests its conditions on vectors, and may delete whole files. */
static bool
gains(const PlannedStmt *stmt, const ModifyTable *modify)
{
	const Plan *input = outerPlan(modify);
	const Oid first = rt_fetch(linitial_int(modify->resultRelations), stmt->rtable)->relid;

	if (modify->operation == CMD_INSERT)
		return modify->returningLists == NIL &&
			   (bifang_table_is_ours(first) || bifang_has_our_partition(first));
	bifang_foreach_int (index, modify->resultRelations)
		if (!bifang_table_is_ours(rt_fetch(index, stmt->rtable)->relid))
			return false;
	while (IsA(input, Result) && input->lefttree != NULL)
		input = input->lefttree;
	return IsA(input, HashJoin) || bifang_is_top_join(input, stmt->rtable);
}

/* The server's own plan rechecks changed rows, so the copy needs no subquery for them. */
static void
drop_rechecks(Plan *plan)
{
	check_stack_depth();
	plan->targetlist = (List *) bifang_without_rechecks((Node *) plan->targetlist, NULL);
	plan->qual = (List *) bifang_without_rechecks((Node *) plan->qual, NULL);
	if (IsA(plan, HashJoin) || IsA(plan, NestLoop))
		((Join *) plan)->joinqual =
			(List *) bifang_without_rechecks((Node *) ((Join *) plan)->joinqual, NULL);
	bifang_foreach (Plan *, input, bifang_plan_inputs(plan))
		drop_rechecks(*input);
}

/* Is it a call such as nextval() or gen_random_uuid(), perhaps with casts? */
static bool
is_generator(const Expr *e)
{
	const FuncExpr *call = (const FuncExpr *) bifang_strip_relabel(e);

	if (IsA(call, CoerceViaIO))
		return is_generator(((const CoerceViaIO *) call)->arg);
	if (!IsA(call, FuncExpr))
		return IsA(call, NextValueExpr);
	if (call->funcformat == COERCE_IMPLICIT_CAST || call->funcformat == COERCE_EXPLICIT_CAST)
		return call->funcid < FirstGenbkiObjectId && is_generator(linitial(call->args));
	return bifang_is_generator(call->funcid) &&
		   (call->args == NIL || bifang_constant(linitial(call->args)) != NULL);
}

static Plan *
result_over(Plan *input)
{
	Result *node = makeNode(Result);

	node->plan = *input;
	node->plan.type = T_Result;
	node->plan.targetlist = node->plan.qual = node->plan.initPlan = NIL;
	node->plan.lefttree = input;
	node->plan.righttree = NULL;
	bifang_foreach (TargetEntry, from, input->targetlist)
	{
		TargetEntry *to = flatCopyTargetEntry(from);

		to->expr = bifang_custom_column(OUTER_VAR, from);
		node->plan.targetlist = lappend(node->plan.targetlist, to);
	}
	return &node->plan;
}

Plan *
bifang_write_input(const BifangStatement *s, const ModifyTable *modify, List **defaults)
{
	Plan *input;
	Plan *result;

	if (!bifang_enable_batch_load || outerPlan(modify)->total_cost < BIFANG_VECTOR_COST_MIN ||
		!gains(s->stmt, modify))
		return NULL;
	input = copyObjectImpl(outerPlan(modify));
	drop_rechecks(input);
	result = result_over(input);
	bifang_foreach (TargetEntry, from, input->targetlist)
	{
		*defaults = lappend(*defaults, is_generator(from->expr) ? from->expr : NULL);
		if (llast(*defaults) != NULL)
			from->expr = bifang_null_like(from->expr);
	}
	return bifang_plan_has_effects(s, input) ? NULL : result;
}

/* Values are printed ahead, so no function of the query may change how they are printed. */
Plan *
bifang_export_input(const BifangStatement *s, Plan *top)
{
	const PlannedStmt *stmt = s->stmt;

	if (!bifang_enable_batch_load || stmt->commandType != CMD_SELECT || stmt->rowMarks != NIL ||
		stmt->hasModifyingCTE || stmt->parallelModeNeeded || s->whole.is_volatile ||
		s->whole.has_volatile_init_plan || s->whole.may_set_settings || s->whole.sets_settings ||
		top->targetlist == NIL)
		return NULL;
	return result_over(top);
}
