/*
 * pg/query/planner/written_order.c: see written_order.h.
 */
#include "pg/query/planner/written_order.h"

#include "miscadmin.h"

#include "pg/server/built_in.h"
#include "pg/server/lists.h"

static bool query_has_order(List *queries, List **seen_ctes);

/* `queries` are the entry's query and those around it, from the inside. A user's function may have
 * an ORDER BY. */
static bool
entry_has_order(const RangeTblEntry *rte, const List *queries, List **seen_ctes)
{
	List *around = list_copy_tail(queries, rte->rtekind == RTE_CTE ? (int) rte->ctelevelsup : 0);

	if (rte->rtekind == RTE_SUBQUERY && rte->subquery != NULL)
		return query_has_order(lcons(rte->subquery, around), seen_ctes);
	if (rte->rtekind != RTE_CTE || around == NIL)
		return rte->rtekind == RTE_FUNCTION && !bifang_is_built_in((const Node *) rte->functions);
	bifang_foreach_node (CommonTableExpr, cte, linitial_node(Query, around)->cteList)
		if (strcmp(cte->ctename, rte->ctename) == 0 && !list_member_ptr(*seen_ctes, cte))
		{
			*seen_ctes = lappend(*seen_ctes, cte);
			return query_has_order(lcons(cte->ctequery, around), seen_ctes);
		}
	return false;
}

static bool
query_has_order(List *queries, List **seen_ctes)
{
	const Query *q = linitial(queries);

	check_stack_depth();
	if (q->sortClause != NIL)
		return true;
	bifang_foreach (const RangeTblEntry, rte, q->rtable)
		if (entry_has_order(rte, queries, seen_ctes))
			return true;
	return false;
}

bool
bifang_has_written_order(const PlannerInfo *root, const RangeTblEntry *rte)
{
	List *queries = NIL;
	List *seen_ctes = NIL;

	for (; root != NULL; root = root->parent_root)
		queries = lappend(queries, root->parse);
	return rte != NULL ? entry_has_order(rte, queries, &seen_ctes)
					   : query_has_order(queries, &seen_ctes);
}
