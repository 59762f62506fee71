/*
 * pg/query/vector/node/order.c: decides whether a join or a window keeps the order of its input.
 *
 * The planner has stated each written order in the plan (../planner/keep_order.c): as the keys of a
 * sort, or by a marker on a join. A sort is deleted only if no node above asks for its order.
 */
#include "pg/query/vector/node/internal.h"

#include "miscadmin.h"

#include "pg/server/lists.h"

Expr *
bifang_ordered_join_marker(void)
{
	return bifang_operation("=", bifang_number(INT8OID, 1), bifang_number(INT8OID, 1));
}

static bool
is_among(const BifangRowKey *key, const AttrNumber *columns, int n)
{
	for (int i = 0; key != NULL && i < n; i++)
		if (((const Var *) key->expr)->varattno == columns[i])
			return true;
	return false;
}

/* Is the input sorted by the window's own keys and no others? Windows that stand on each other
 * share the sort of the lowest. */
static bool
has_own_sort(const WindowAgg *w)
{
	const List *keys;

	while (IsA(w->plan.lefttree, WindowAgg))
		w = (const WindowAgg *) w->plan.lefttree;
	keys = bifang_order_of_plan(w->plan.lefttree);
	bifang_foreach (const BifangRowKey, key, keys)
		if (!is_among(key, w->partColIdx, w->partNumCols) &&
			!is_among(key, w->ordColIdx, w->ordNumCols))
			return false;
	return keys != NIL;
}

bool
bifang_keeps_input_order(const BifangSubstitute *s)
{
	const Plan *plan = bifang_replaced_node(s);

	if (IsA(plan, WindowAgg))
		return bifang_needs_sorted_rows(&s->place) || !has_own_sort((const WindowAgg *) plan);
	return s->place.ordered &&
		   (s->top != NULL ||
			list_member(((const HashJoin *) plan)->hashclauses, bifang_ordered_join_marker()));
}
