/*
 * pg/query/vector/planner/relations.c: which relations of the planner read our tables; see
 * internal.h.
 */
#include "pg/query/vector/planner/internal.h"

#include "miscadmin.h"

#include "pg/query/planner/plan.h"
#include "pg/query/vector/node/node.h"
#include "pg/server/lists.h"

static Plan *
plan_of_cte(PlannerInfo *root, const RangeTblEntry *rte)
{
	for (Index up = 0; up < rte->ctelevelsup; up++)
		root = root->parent_root;
	bifang_foreach_node (CommonTableExpr, cte, root->parse->cteList)
		if (strcmp(cte->ctename, rte->ctename) == 0 &&
			foreach_current_index(cte) < list_length(root->cte_plan_ids) &&
			list_nth_int(root->cte_plan_ids, foreach_current_index(cte)) > 0)
			return list_nth(root->glob->subplans,
							list_nth_int(root->cte_plan_ids, foreach_current_index(cte)) - 1);
	return NULL;
}

/* `relids` NULL: any. */
static bool
any_is_ours(PlannerInfo *root, const Bitmapset *relids)
{
	check_stack_depth();
	for (int i = 1; i < root->simple_rel_array_size; i++)
	{
		const RelOptInfo *rel = root->simple_rel_array[i];

		if (rel == NULL || (relids != NULL && !bms_is_member(i, relids) &&
							!bms_overlap(rel->top_parent_relids, relids)))
			continue;
		if (bifang_plan_is_ours(rel) || (rel->subroot != NULL && any_is_ours(rel->subroot, NULL)) ||
			(rel->rtekind == RTE_CTE &&
			 bifang_plan_reads_ours(plan_of_cte(root, root->simple_rte_array[i]),
									root->glob->subplans)))
			return true;
	}
	return false;
}

bool
bifang_rel_reads_ours(PlannerInfo *root, const RelOptInfo *rel)
{
	return any_is_ours(root, rel != NULL ? rel->relids : NULL);
}
