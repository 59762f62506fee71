/*
 * pg/scan/planner/top.c: see top.h.
 */
#include "pg/scan/planner/top.h"

#include "nodes/nodeFuncs.h"
#include "optimizer/appendinfo.h"
#include "optimizer/optimizer.h"
#include "utils/typcache.h"

#include "pg/compute/compile.h"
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

/* Calls would be made twice for the best rows, and cost more than they save where values differ. */
static bool
lanes_have(Expr *key, BifangForm *form)
{
	BifangCompiler *c;
	BifangTerm t;

	if (IsA(key, Var))
	{
		*form = bifang_form(exprType((Node *) key), exprTypmod((Node *) key));
		return ((Var *) key)->varattno > 0;
	}
	c = bifang_compiler_new(NULL, false);
	t = bifang_compile(c, key);
	*form = t.form;
	return t.expr != BF_EXPR_NONE && c->inputs != NIL;
}

Expr *
bifang_order_key(PlannerInfo *root, RelOptInfo *rel, bool *descending)
{
	SortGroupClause *order = linitial(root->parse->sortClause);
	Node *given = get_sortgroupclause_expr(order, root->processed_tlist);
	Node *bare = IsA(given, RelabelType) ? (Node *) ((RelabelType *) given)->arg : given;
	Expr *key = (Expr *) of_partition(root, rel->relid, bare);
	const TypeCacheEntry *type;
	BifangForm form;

	if (!lanes_have(key, &form) || !bifang_form_orders(&form, exprCollation(given)))
		return NULL;
	Assert(!IsA(key, Var) || ((Var *) key)->varno == (int) rel->relid);
	type = lookup_type_cache(form.type, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	*descending = order->sortop == type->gt_opr;
	return *descending || order->sortop == type->lt_opr ? copyObjectImpl(key) : NULL;
}

Var *
bifang_order_integers(Expr *key)
{
	Var *column = key != NULL && IsA(key, Var) ? (Var *) key : NULL;

	return column != NULL && bifang_form(column->vartype, column->vartypmod).kind == BF_LANE_INT
			   ? column
			   : NULL;
}

List *
bifang_top_plan(PlannerInfo *root, RelOptInfo *rel)
{
	bool descending;
	Expr *key =
		bifang_top_n && takes_first_rows(root) ? bifang_order_key(root, rel, &descending) : NULL;
	const SortGroupClause *order;
	bool not_null;
	bool ties;
	bool of_all;

	if (key == NULL)
		return NIL;
	order = linitial(root->parse->sortClause);
	not_null = is_never_null(rel, (Node *) key);
	ties = list_length(root->parse->sortClause) > 1 ||
		   root->parse->limitOption == LIMIT_OPTION_WITH_TIES;
	of_all = list_length(rel->baserestrictinfo) == (not_null ? 1 : 0);
	return list_concat(
		list_make4(key, makeInteger(descending), makeInteger(order->nulls_first && !not_null),
				   makeInteger((int) root->limit_tuples)),
		list_make3(makeInteger(ties), makeInteger(of_all),
				   makeInteger(root->limit_tuples == 1 && !ties && not_null && of_all)));
}
