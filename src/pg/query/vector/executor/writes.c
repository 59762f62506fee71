/*
 * pg/query/vector/executor/writes.c: puts the input of a statement that writes a lake table on
 * vectors, below one more node; see sink.h.
 */
#include "pg/query/vector/executor/internal.h"

#include "parser/parsetree.h"

#include "pg/catalog/option/options.h"
#include "pg/server/built_in.h"
#include "pg/server/custom.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* A single table's scan already tests its conditions on vectors, and may delete whole files. */
static bool
gains(const PlannedStmt *stmt, const ModifyTable *modify)
{
	const Oid first = rt_fetch(linitial_int(modify->resultRelations), stmt->rtable)->relid;
	ListCell *lc;

	if (modify->operation == CMD_INSERT)
		return modify->returningLists == NIL &&
			   (bifang_table_is_ours(first) || bifang_has_our_partition(first));
	foreach (lc, modify->resultRelations)
		if (!bifang_table_is_ours(rt_fetch(lfirst_int(lc), stmt->rtable)->relid))
			return false;
	return IsA(outerPlan(modify), HashJoin);
}

/* Is it a call such as nextval() or gen_random_uuid(), perhaps with casts? */
static bool
is_generator(const Expr *e)
{
	const FuncExpr *call = (const FuncExpr *) bifang_bare(e);

	if (IsA(call, CoerceViaIO))
		return is_generator(((const CoerceViaIO *) call)->arg);
	if (!IsA(call, FuncExpr))
		return IsA(call, NextValueExpr);
	if (call->funcformat == COERCE_IMPLICIT_CAST || call->funcformat == COERCE_EXPLICIT_CAST)
		return call->funcid < FirstGenbkiObjectId && is_generator(linitial(call->args));
	return bifang_is_generator(call->funcid) &&
		   (call->args == NIL || bifang_constant(linitial(call->args)) != NULL);
}

Plan *
bifang_write_input(const BifangStatement *s, const ModifyTable *modify, List **defaults)
{
	Plan *input;
	Result *node;

	if (!bifang_enable_batch_load || outerPlan(modify)->total_cost < BIFANG_VECTOR_COST_MIN ||
		!gains(s->stmt, modify))
		return NULL;
	input = copyObjectImpl(outerPlan(modify));
	node = makeNode(Result);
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
		*defaults = lappend(*defaults, is_generator(from->expr) ? from->expr : NULL);
		if (llast(*defaults) != NULL)
			from->expr = bifang_null_like(from->expr);
	}
	return bifang_plan_has_effects(s, input) ? NULL : &node->plan;
}
