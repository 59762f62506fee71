/*
 * pg/scan/planner/top.c: see top.h.
 */
#include "pg/scan/planner/top.h"

#include <math.h>

#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/appendinfo.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/selfuncs.h"
#include "utils/typcache.h"

#include "exec/compute/groups.h"
#include "pg/compute/compile.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

/* Their ranks fit the least work_mem. */
#define TOP_ROWS_MAX 8192
#define GROUP_ROWS_MAX 100

/* The rows that a query wants. */
typedef struct Wanted
{
	SortGroupClause *order; /* NULL: all */
	int limit;
	List *groups;  /* SortGroupClause * */
	bool of_table; /* it is ORDER BY with LIMIT */
} Wanted;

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

static Wanted
wanted_by_distinct(const Query *q)
{
	ListCell *lc;

	foreach (lc, q->sortClause)
		if (get_sortgroupref_clause_noerr(lfirst_node(SortGroupClause, lc)->tleSortGroupRef,
										  q->distinctClause) == NULL)
			return (Wanted){lfirst(lc), 1, q->distinctClause};
	return (Wanted){NULL};
}

static int64
integer_of(const Const *k)
{
	if (!IsA(k, Const) || k->constisnull)
		return PG_INT64_MAX;
	return k->consttype == INT8OID	 ? DatumGetInt64(k->constvalue)
		   : k->consttype == INT4OID ? DatumGetInt32(k->constvalue)
									 : PG_INT64_MAX;
}

/* These two functions depend only on the rows before their own. */
static Wanted
wanted_by_window(const PlannerInfo *root)
{
	const WindowClause *window = linitial(root->parse->windowClause);
	int64 limit = PG_INT64_MAX;
	ListCell *lc;
	ListCell *bound;

	if (list_length(root->parse->windowClause) > 1 || window->orderClause == NIL)
		return (Wanted){NULL};
	foreach (lc, find_window_functions((Node *) root->processed_tlist, 1)->windowFuncs[1])
	{
		WindowFunc *f = lfirst(lc);

		if (f->winfnoid != F_ROW_NUMBER && f->winfnoid != F_RANK_)
			return (Wanted){NULL};
		foreach (bound, bifang_window_conditions(window, f))
			limit = Min(limit, Min(integer_of(linitial(lfirst_node(OpExpr, bound)->args)),
								   integer_of(lsecond(lfirst_node(OpExpr, bound)->args))));
	}
	if (limit < 1 || limit > GROUP_ROWS_MAX)
		return (Wanted){NULL};
	return (Wanted){linitial(window->orderClause), (int) limit, window->partitionClause};
}

static Wanted
wanted_rows(const PlannerInfo *root)
{
	const Query *q = root->parse;
	Wanted w = {NULL};

	if (takes_first_rows(root))
		w = (Wanted){linitial(q->sortClause), (int) root->limit_tuples, .of_table = true};
	else if (q->hasAggs || q->groupClause != NIL || q->groupingSets != NIL || root->hasHavingQual ||
			 q->hasTargetSRFs)
		return w;
	else if (q->hasWindowFuncs)
		w = wanted_by_window(root);
	else if (q->hasDistinctOn)
		w = wanted_by_distinct(q);
	return w.order != NULL && q->rowMarks == NIL &&
				   bms_membership(root->all_baserels) == BMS_SINGLETON &&
				   !contain_volatile_functions((Node *) root->processed_tlist)
			   ? w
			   : (Wanted){NULL};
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

static Expr *
key_of(PlannerInfo *root, const RelOptInfo *rel, SortGroupClause *clause)
{
	Node *given = get_sortgroupclause_expr(clause, root->processed_tlist);
	Node *bare = IsA(given, RelabelType) ? (Node *) ((RelabelType *) given)->arg : given;

	return copyObjectImpl(rel == NULL ? bare : of_partition(root, rel->relid, bare));
}

/* With `collation`, also a text that only the server can order. */
static Expr *
order_key(PlannerInfo *root, RelOptInfo *rel, SortGroupClause *order, bool *descending,
		  Oid *collation)
{
	const Oid given = exprCollation(get_sortgroupclause_expr(order, root->processed_tlist));
	Expr *key = key_of(root, rel, order);
	const TypeCacheEntry *type;
	BifangForm form;

	if (!lanes_have(key, &form) || !bifang_form_equates(&form, given))
		return NULL;
	if (!bifang_form_orders(&form, given) && collation == NULL)
		return NULL;
	if (!bifang_form_orders(&form, given))
		*collation = given;
	Assert(rel == NULL || !IsA(key, Var) || ((Var *) key)->varno == (int) rel->relid);
	type = lookup_type_cache(form.type, TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);
	*descending = order->sortop == type->gt_opr;
	return *descending || order->sortop == type->lt_opr ? key : NULL;
}

Expr *
bifang_order_key(PlannerInfo *root, RelOptInfo *rel, bool *descending)
{
	return order_key(root, rel, linitial(root->parse->sortClause), descending, NULL);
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
	const Wanted w = bifang_top_n ? wanted_rows(root) : (Wanted){NULL};
	Oid collation = InvalidOid;
	bool descending;
	Expr *key = w.order == NULL ? NULL
								: order_key(root, rel, w.order, &descending,
											w.groups == NIL ? &collation : NULL);
	List *groups = NIL;
	BifangForm form;
	ListCell *lc;
	bool not_null;
	bool ties;
	bool of_all;

	if (key == NULL || list_length(w.groups) > BF_GROUPS_KEYS_MAX)
		return NIL;
	foreach (lc, w.groups)
	{
		groups = lappend(groups, key_of(root, rel, lfirst(lc)));
		if (!lanes_have(llast(groups), &form))
			return NIL;
	}
	not_null = is_never_null(rel, (Node *) key);
	ties = !w.of_table || list_length(root->parse->sortClause) > 1 ||
		   root->parse->limitOption == LIMIT_OPTION_WITH_TIES;
	of_all = groups == NIL && !OidIsValid(collation) &&
			 list_length(rel->baserestrictinfo) == (not_null ? 1 : 0);
	return list_concat(list_make4(key, makeInteger(descending),
								  makeInteger(w.order->nulls_first && !not_null),
								  makeInteger(w.limit)),
					   list_make5(makeInteger(ties), makeInteger(of_all),
								  makeInteger(w.limit == 1 && !ties && not_null && of_all),
								  makeInteger((int) collation), groups));
}

List *
bifang_top_of_join(PlannerInfo *root)
{
	SortGroupClause *order;
	bool descending;
	Expr *key;

	if (!bifang_top_n || !takes_first_rows(root) ||
		contain_volatile_functions((Node *) root->processed_tlist))
		return NIL;
	order = linitial(root->parse->sortClause);
	key = order_key(root, NULL, order, &descending, NULL);
	return key == NULL ? NIL
					   : list_make4(key, makeInteger(descending), makeInteger(order->nulls_first),
									makeInteger((int) root->limit_tuples));
}

double
bifang_top_rows(PlannerInfo *root, const RelOptInfo *rel, const List *top)
{
	List *groups = top == NIL ? NIL : list_nth(top, BIFANG_TOP_GROUPS);
	double wanted;

	if (groups == NIL)
		return rel->rows;
	wanted = estimate_num_groups(root, groups, rel->rows, NULL, NULL) *
			 intVal(list_nth(top, BIFANG_TOP_LIMIT));
	return wanted >= rel->rows ? rel->rows : clamp_row_est(wanted * (1 + log(rel->rows / wanted)));
}
