/*
 * pg/query/planner/top.c: see top.h.
 */
#include "pg/query/planner/top.h"

#include "optimizer/appendinfo.h"
#include "optimizer/optimizer.h"
#include "utils/typcache.h"

#include "pg/expr/compute/compile.h"
#include "pg/server/settings.h"

/* Their ranks fit the least work_mem. */
#define TOP_ROWS_MAX 8192

/* An expression of the query in terms of a partition. */
static Node *
of_partition(PlannerInfo *root, Index relid, Node *e)
{
	AppendRelInfo *info = root->append_rel_array == NULL ? NULL : root->append_rel_array[relid];

	return info == NULL
			   ? e
			   : adjust_appendrel_attrs(root, of_partition(root, info->parent_relid, e), 1, &info);
}

/* The planner's limit is none where rows are grouped, and a guess where it is a parameter. */
static bool
takes_first_rows(const PlannerInfo *root)
{
	const Query *q = root->parse;

	return root->limit_tuples >= 1 && root->limit_tuples <= TOP_ROWS_MAX && q->sortClause != NIL &&
		   q->limitCount != NULL && IsA(q->limitCount, Const) &&
		   (q->limitOffset == NULL || IsA(q->limitOffset, Const));
}

static bool
is_never_null(const RelOptInfo *rel, const Node *key)
{
	ListCell *lc;

	foreach (lc, rel->baserestrictinfo)
	{
		const NullTest *test = (NullTest *) lfirst_node(RestrictInfo, lc)->clause;

		if (IsA(test, NullTest) && test->nulltesttype == IS_NOT_NULL && equal(test->arg, key))
			return true;
	}
	return false;
}

Var *
bifang_order_column(PlannerInfo *root, RelOptInfo *rel, bool *descending)
{
	SortGroupClause *order = linitial(root->parse->sortClause);
	Var *key = (Var *) of_partition(root, rel->relid,
									get_sortgroupclause_expr(order, root->processed_tlist));
	const TypeCacheEntry *type;
	BifangForm form;

	if (!IsA(key, Var) || key->varattno <= 0)
		return NULL;
	form = bifang_form(key->vartype, key->vartypmod);
	if (form.kind != BF_LANE_INT || !bifang_form_orders(&form, InvalidOid))
		return NULL;
	type = lookup_type_cache(form.type, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	*descending = order->sortop == type->gt_opr;
	return *descending || order->sortop == type->lt_opr ? copyObject(key) : NULL;
}

List *
bifang_top_plan(PlannerInfo *root, RelOptInfo *rel)
{
	const Query *q = root->parse;
	const int limit = (int) Min(root->limit_tuples, TOP_ROWS_MAX);
	const bool ties = list_length(q->sortClause) > 1 || q->limitOption == LIMIT_OPTION_WITH_TIES;
	bool descending;
	bool not_null;
	bool of_all;
	Var *key;

	if (!bifang_top_n || !takes_first_rows(root) || q->rowMarks != NIL ||
		bms_membership(root->all_baserels) != BMS_SINGLETON ||
		contain_volatile_functions((Node *) root->processed_tlist))
		return NIL;
	key = bifang_order_column(root, rel, &descending);
	if (key == NULL)
		return NIL;
	not_null = is_never_null(rel, (Node *) key);
	of_all = list_length(rel->baserestrictinfo) == (not_null ? 1 : 0);
	return list_make5(key, makeInteger(limit), makeInteger(ties), makeInteger(of_all),
					  makeInteger(not_null));
}
