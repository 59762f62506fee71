/*
 * pg/scan/top.c: see top.h.
 */
#include "pg/scan/top.h"

#include "nodes/nodeFuncs.h"
#include "optimizer/appendinfo.h"
#include "optimizer/optimizer.h"
#include "utils/typcache.h"

#include "pg/compute/form.h"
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
		   (q->limitOffset == NULL || IsA(q->limitOffset, Const)) && q->rowMarks == NIL &&
		   bms_membership(root->all_baserels) == BMS_SINGLETON &&
		   !contain_volatile_functions((Node *) root->processed_tlist);
}

static bool
is_never_null(const RelOptInfo *rel, const Node *column)
{
	ListCell *lc;

	foreach (lc, rel->baserestrictinfo)
	{
		const NullTest *test = (NullTest *) lfirst_node(RestrictInfo, lc)->clause;

		if (IsA(test, NullTest) && test->nulltesttype == IS_NOT_NULL && equal(test->arg, column))
			return true;
	}
	return false;
}

Var *
bifang_order_column(PlannerInfo *root, RelOptInfo *rel, bool *descending)
{
	SortGroupClause *order = linitial(root->parse->sortClause);
	Node *key = get_sortgroupclause_expr(order, root->processed_tlist);
	Node *column = IsA(key, RelabelType) ? (Node *) ((RelabelType *) key)->arg : key;
	const TypeCacheEntry *type;
	BifangForm form;

	if (IsA(column, Var))
		column = of_partition(root, rel->relid, column);
	if (!IsA(column, Var) || ((Var *) column)->varattno <= 0)
		return NULL;
	Assert(((Var *) column)->varno == (int) rel->relid);
	form = bifang_form(exprType(column), exprTypmod(column));
	type = lookup_type_cache(form.type, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	*descending = order->sortop == type->gt_opr;
	return bifang_form_orders(&form, exprCollation(key)) &&
				   (*descending || order->sortop == type->lt_opr)
			   ? copyObjectImpl(column)
			   : NULL;
}

List *
bifang_top_plan(PlannerInfo *root, RelOptInfo *rel)
{
	bool descending;
	Var *column =
		bifang_top_n && takes_first_rows(root) ? bifang_order_column(root, rel, &descending) : NULL;
	const SortGroupClause *order;
	bool not_null;
	bool ties;
	bool of_all;

	if (column == NULL)
		return NIL;
	order = linitial(root->parse->sortClause);
	not_null = is_never_null(rel, (Node *) column);
	ties = list_length(root->parse->sortClause) > 1 ||
		   root->parse->limitOption == LIMIT_OPTION_WITH_TIES;
	of_all = list_length(rel->baserestrictinfo) == (not_null ? 1 : 0);
	return list_concat(
		list_make4(column, makeInteger(descending), makeInteger(order->nulls_first && !not_null),
				   makeInteger((int) root->limit_tuples)),
		list_make3(makeInteger(ties), makeInteger(of_all),
				   makeInteger(root->limit_tuples == 1 && !ties && not_null && of_all)));
}
