/*
 * pg/query/subquery/lateral.c: subqueries in the form that a top join runs; see subquery.h.
 */
#include "pg/query/subquery/internal.h"

#include "access/transam.h"
#include "catalog/pg_aggregate.h"
#include "miscadmin.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/tlist.h"
#include "parser/parse_clause.h"
#include "parser/parse_coerce.h"
#include "parser/parsetree.h"
#include "utils/array.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "engine/join/top.h"
#include "pg/expr/compute/form.h"
#include "pg/server/built_in.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

typedef struct Rewrite
{
	BifangLevel *level;
	const Query *written;
	Query *rows;	   /* the candidates */
	Query *top;		   /* their first rows */
	List *comparisons; /* OpExpr *, with the subquery's side first */
	OpExpr *bound;	   /* the one that is no equality; may be NULL */
	OpExpr *far;	   /* a second one; may be NULL */
	bool is_doubtful;
	bool failed;
} Rewrite;

/* Conditions ---------------------------------------------------------------------------------- */

/* The candidates are grouped under their own collation, which need not be the comparison's. */
static bool
lanes_can_compare(Node *e, Oid collation)
{
	const BifangForm form = bifang_field_of(e).form;

	return form.type == NUMERICOID || (bifang_form_is_plain(&form, collation) &&
									   bifang_form_is_plain(&form, exprCollation(e)));
}

/* Returns a copy with the subquery's side first, and with one type on both sides unless they are
 * integers. Returns NULL if the join cannot test the clause. The query's side is NULL where its row
 * fails the `tests`. It must not fail, except by an overflow in a row for which LATERAL would have
 * run. */
static OpExpr *
comparison_of(Node *clause, List *tests, bool is_lateral)
{
	OpExpr *op = copyObject((OpExpr *) clause);
	Expr *inner;
	Expr *outer;
	Oid type;

	if (!is_opclause(op) || op->opno >= FirstGenbkiObjectId ||
		!OidIsValid(get_commutator(op->opno)) ||
		strstr(" = < <= > >= ", psprintf(" %s ", get_opname(op->opno))) == NULL)
		return NULL;
	if (contain_vars_of_level(lsecond(op->args), 0))
		CommuteOpExpr(op);
	inner = linitial(op->args);
	type = select_common_type(NULL, op->args, NULL, NULL);
	outer = lsecond(op->args) =
		bifang_case_when(copyObjectImpl(bifang_conjunction(tests)), lsecond(op->args), NULL);
	if (contain_vars_of_level((Node *) outer, 0) || bifang_may_fail((Node *) inner, NULL) ||
		!bifang_is_built_in((Node *) outer) || !OidIsValid(type) ||
		(is_lateral ? bifang_fails_within_range
					: bifang_may_fail)(bifang_copy_for_sublevel(outer, -1), NULL))
		return NULL;
	if (bifang_type_of(inner) != bifang_type_of(outer) && !bifang_is_integer(type) &&
		!OidIsValid(op->inputcollid))
		op = (OpExpr *) bifang_operation(get_opname(op->opno), bifang_cast(inner, type),
										 bifang_cast(outer, type));
	set_opfuncid(op);
	return bifang_type_of(outer) != NAMEOID && lanes_can_compare(get_leftop(op), op->inputcollid)
			   ? op
			   : NULL;
}

/* The planner puts constants in the place of such an entry's columns. */
static bool
is_one_row(const RangeTblEntry *rte, const BifangScope *scope)
{
	BifangScope inner;

	if (!bifang_entry_scope(rte, scope, &inner))
		return list_length(rte->values_lists) == 1;
	bifang_foreach (RangeTblEntry, entry, inner.query->rtable)
		if (!is_one_row(entry, &inner))
			return false;
	return true;
}

/* Runtime filters look up integers as well as the subquery would, but only in our tables. */
static bool
begin_rewrite(Rewrite *r, BifangLevel *level, const Query *q, bool is_lateral)
{
	const BifangScope scope = {copyObjectImpl(q), &level->scope};
	const bool ours = bifang_sources_of(&scope, false).ours;
	bool runs_once = true;
	List *tests = NIL;
	List *clauses;

	*r = (Rewrite){level, q, scope.query, bifang_query_over(NULL),
				   .is_doubtful = level->runs_rarely};
	r->rows->sortClause = NIL;
	r->rows->limitCount = r->rows->limitOffset = NULL;
	if (level->pass->keeps_loops || !enable_hashjoin || !(ours || level->from.ours) ||
		!bifang_query_is_plain(q->hasAggs ? q : r->rows) ||
		q->limitOption == LIMIT_OPTION_WITH_TIES || q->hasAggs == (q->sortClause != NIL) ||
		contain_volatile_functions((Node *) q) ||
		!bifang_take_correlation(level, r->rows, &clauses) ||
		contain_subplans((Node *) list_make2(clauses, q->targetList)))
		return false;
	bifang_foreach (Node, clause, clauses)
		if (!contain_vars_of_level(clause, 0))
			tests = lappend(tests, clause);
	clauses = list_difference_ptr(clauses, tests);
	bifang_foreach_node (Var, column, pull_vars_of_level((Node *) clauses, 1))
		runs_once &= is_one_row(rt_fetch(column->varno, level->scope.query->rtable), &level->scope);
	bifang_foreach (Node, clause, clauses)
	{
		OpExpr *op = comparison_of(clause, tests, is_lateral);
		const bool equates = op != NULL && strcmp(get_opname(op->opno), "=") == 0;

		if (op == NULL || (!equates && (r->far != NULL || OidIsValid(op->inputcollid))))
			return false;
		if (ours ? equates && bifang_field_of(linitial(op->args)).form.kind != BF_LANE_INT
				 : bifang_may_look_up(&scope, linitial(op->args)))
			r->is_doubtful = true;
		r->comparisons = lappend(r->comparisons, op);
		r->far = equates ? r->far : r->bound;
		r->bound = equates ? r->bound : op;
	}
	return !runs_once && list_length(clauses) <= BF_JOIN_KEYS_MAX;
}

/* The candidates ------------------------------------------------------------------------------ */

/* Makes a result of the query a key of its ORDER BY, its GROUP BY or a window. */
static List *
add_key(List *keys, Query *q, Node *key, bool descending, bool nulls_first)
{
	SortBy how = {T_SortBy, key, descending ? SORTBY_DESC : SORTBY_ASC,
				  nulls_first ? SORTBY_NULLS_FIRST : SORTBY_NULLS_LAST};
	const Var *column = bifang_output_of(q, 1, key, true);

	return addTargetToSortList(make_parsestate(NULL), list_nth(q->targetList, column->varattno - 1),
							   keys, q->targetList, &how);
}

static void
order_by(Rewrite *r, Node *key, bool descending, bool nulls_first)
{
	Node *column = (Node *) bifang_output_of(r->rows, 1, key, true);

	r->top->sortClause = add_key(r->top->sortClause, r->top, column, descending, nulls_first);
}

/* Returns the argument of min() or max(), if that is all that a subquery with a bound computes. */
static Node *
extreme_of(const Rewrite *r, bool *is_max)
{
	const Aggref *a = (const Aggref *) linitial_node(TargetEntry, r->written->targetList)->expr;
	const char *name = IsA(a, Aggref) && a->aggfilter == NULL ? get_func_name(a->aggfnoid) : "";
	Node *e;

	*is_max = strcmp(name, "max") == 0;
	if (r->bound == NULL || list_length(r->written->targetList) > 1 ||
		(!*is_max && strcmp(name, "min") != 0))
		return NULL;
	e = (Node *) linitial_node(TargetEntry, a->args)->expr;
	return lanes_can_compare(e, exprCollation(e)) && exprType(e) == a->aggtype ? e : NULL;
}

/* Under a bound, each candidate gets the aggregates of its key's rows up to itself, and the join
 * takes the nearest. Without one, the candidates are the groups. */
static void
aggregate_candidates(Rewrite *r)
{
	const bool from_below = r->bound != NULL && get_opname(r->bound->opno)[0] == '>';
	WindowClause *w = makeNode(WindowClause);
	List **keys = r->bound != NULL ? &w->partitionClause : &r->rows->groupClause;
	bool is_max;
	Node *extreme = extreme_of(r, &is_max);

	r->rows->hasAggs = r->bound == NULL;
	if (extreme != NULL)
	{
		order_by(r, extreme, is_max, false);
		return;
	}
	bifang_foreach (OpExpr, comparison, list_delete_ptr(list_copy(r->comparisons), r->bound))
		*keys = add_key(*keys, r->rows, get_leftop(comparison), false, false);
	if (r->bound == NULL)
		return;
	w->orderClause = add_key(NIL, r->rows, get_leftop(r->bound), from_below, false);
	w->frameOptions = FRAMEOPTION_DEFAULTS;
	w->winref = 1;
	r->rows->windowClause = list_make1(w);
	r->rows->hasWindowFuncs = true;
	order_by(r, get_leftop(r->bound), !from_below, false);
}

/* Returns a column of the candidates for a column or an aggregate of the subquery. */
static Node *
candidates_column(Rewrite *r, Node *e)
{
	const Aggref *a = (const Aggref *) e;

	r->failed |= IsA(e, Var) ? ((Var *) e)->varattno < 0 : bifang_may_fail(e, NULL);
	if (IsA(e, Aggref) && extreme_of(r, &(bool){false}) != NULL)
		e = extreme_of(r, &(bool){false});
	else if (IsA(e, Aggref) && r->bound != NULL)
	{
		WindowFunc running = {{T_WindowFunc}, a->aggfnoid,	  a->aggtype,
							  a->aggcollid,	  a->inputcollid, get_tlist_exprs(a->args, false),
							  a->aggfilter,	  .winref = 1,	  .winstar = a->aggstar,
							  .winagg = true, .location = -1};

		r->failed |= a->aggdistinct != NIL;
		return (Node *) bifang_output_of(r->rows, 1, (Node *) &running, true);
	}
	return (Node *) bifang_output_of(r->rows, 1, e, true);
}

/* A second bound can only cut off the end of the order. The join tests it last, as IS TRUE. */
static bool
place_far_bound(Rewrite *r)
{
	const SortGroupClause *how = r->written->hasAggs ? NULL : linitial(r->written->sortClause);
	Node *key = how == NULL
					? NULL
					: get_sortgroupclause_expr((SortGroupClause *) how, r->written->targetList);
	OpExpr *both[] = {r->bound, r->far};
	const char first = get_opname(both[0]->opno)[0];

	if (!equal(key, get_leftop(both[0])) || !equal(key, get_leftop(both[1])) ||
		first == get_opname(both[1]->opno)[0])
		return false;
	r->far = both[first != get_opname(how->sortop)[0]];
	r->bound = both[first == get_opname(how->sortop)[0]];
	return true;
}

/* Returns false if the rewrite is not made. Each equality gets a column of its own, because the
 * planner derives further conditions from a shared one. */
static bool
end_rewrite(Rewrite *r)
{
	const Query *q = r->written;
	const int64 offset = bifang_row_count(q->limitOffset);
	const int64 count = q->hasAggs ? 1 : bifang_row_count(q->limitCount);

	if (q->hasAggs)
		aggregate_candidates(r);
	bifang_foreach (SortGroupClause, how, q->sortClause)
	{
		Node *key = get_sortgroupclause_expr(how, q->targetList);
		const TypeCacheEntry *type =
			lookup_type_cache(exprType(key), TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);

		if (bifang_may_fail(key, NULL) || !lanes_can_compare(key, exprCollation(key)) ||
			(how->sortop != type->lt_opr && how->sortop != type->gt_opr))
			return false;
		order_by(r, key, how->sortop == type->gt_opr, how->nulls_first);
	}
	if (r->failed || (r->far != NULL && !place_far_bound(r)) || count < 1 ||
		offset + count > BF_JOIN_TOP_MAX ||
		!bifang_pass_allows_rewrite(r->level->pass, r->is_doubtful ? BIFANG_DOUBT_FACTOR : 0))
		return false;
	bifang_foreach (OpExpr, op, r->comparisons)
	{
		linitial(op->args) =
			bifang_output_of(r->rows, 1, get_leftop(op), op == r->bound || op == r->far);
		if (op == r->far)
			lfirst(bifang_foreach_cell(op)) = bifang_truth_check((Expr *) op, IS_TRUE);
	}
	r->top->jointree->quals = bifang_conjunction(r->comparisons);
	r->top->limitOffset = (Node *) bifang_number(INT8OID, offset);
	r->top->limitCount = (Node *) bifang_number(INT8OID, count);
	r->rows->limitOffset = (Node *) bifang_number(INT8OID, 0);
	IncrementVarSublevelsUp((Node *) r->rows, 1, 1);
	r->top->rtable = list_make1(bifang_subquery_entry(r->rows, BIFANG_CANDIDATES_NAME));
	r->level->pass->has_candidates = true;
	return true;
}

/* Results ------------------------------------------------------------------------------------- */

static Node *
over_candidates(Node *node, Rewrite *r)
{
	if (node != NULL && IsA(node, Var) && ((Var *) node)->varlevelsup == 0)
		return candidates_column(r, node);
	return expression_tree_mutator(node, over_candidates, r);
}

/* Turns results of the subquery into expressions of the query. GROUPING is an outer query's. */
static Node *
over_left_join(Node *node, Rewrite *r)
{
	Var *column;

	if (node != NULL &&
		(IsA(node, Var) ? ((Var *) node)->varlevelsup > 0 : IsA(node, GroupingFunc)))
		return bifang_copy_for_sublevel(node, -1);
	if (node == NULL || (!IsA(node, Var) && !IsA(node, Aggref)))
		return expression_tree_mutator(node, over_left_join, r);
	column =
		bifang_joined_output(r->level->scope.query, r->top, candidates_column(r, node), JOIN_LEFT);
	return IsA(node, Aggref) ? bifang_aggregate_of_no_rows((Aggref *) node, column)
							 : (Node *) column;
}

/* Returns the results as expressions of the query, or NULL if the rewrite is not made. */
static Node *
as_left_join(Rewrite *r, Node *results, List **left)
{
	results = over_left_join(results, r);
	if (!end_rewrite(r))
		return NULL;
	bifang_add_left_join(r->level->scope.query, left, bifang_subquery_entry(r->top, "top"), NULL);
	return results;
}

Node *
bifang_value_as_top_join(BifangLevel *level, const SubLink *link)
{
	const Query *q = (const Query *) link->subselect;
	Node *result = (Node *) linitial_node(TargetEntry, q->targetList)->expr;
	Var *found = NULL;
	Rewrite r;

	if ((!q->hasAggs && bifang_row_count(q->limitCount) != 1) ||
		!begin_rewrite(&r, level, q, false))
		return NULL;
	/* Without a row, only a plain column is NULL by itself. */
	if (!q->hasAggs && (!IsA(result, Var) || ((Var *) result)->varlevelsup > 0))
		found =
			bifang_joined_output(level->scope.query, r.top, makeBoolConst(true, false), JOIN_LEFT);
	result = as_left_join(&r, result, &level->scope.query->jointree->fromlist);
	return result == NULL ? NULL : (Node *) bifang_case_when((Expr *) found, (Expr *) result, NULL);
}

/* array_agg() of the first result of a query's second entry, in that entry's order. */
static Node *
array_of(const Query *top, Oid type)
{
	const Node *element = (Node *) linitial_node(TargetEntry, top->targetList)->expr;
	Aggref *a = makeNode(Aggref);

	*a = (Aggref){a->xpr,
				  F_ARRAY_AGG_ANYNONARRAY,
				  type,
				  exprCollation(element),
				  exprCollation(element),
				  .aggargtypes = list_make1_oid(exprType(element)),
				  .args = copyObjectImpl(top->targetList),
				  .aggorder = copyObjectImpl(top->sortClause),
				  .aggkind = AGGKIND_NORMAL,
				  .aggno = -1,
				  .aggtransno = -1,
				  .location = -1};
	bifang_foreach_node (TargetEntry, argument, a->args)
	{
		argument->expr = (Expr *) makeVarFromTargetEntry(2, argument);
		argument->resjunk = foreach_current_index(argument) > 0;
	}
	return (Node *) a;
}

/* The candidates are the arrays of all keys, which a top join of the distinct keys fills. */
Node *
bifang_array_as_top_join(BifangLevel *level, const SubLink *link)
{
	const Query *q = (const Query *) link->subselect;
	Node *element = (Node *) linitial_node(TargetEntry, q->targetList)->expr;
	Rewrite arrays = {level, &(Query){.hasAggs = true, .targetList = q->targetList},
					  .top = bifang_query_over(NULL)};
	Query *keys;
	Var *column;
	Rewrite r;
	ListCell *lc;

	if (q->hasAggs || type_is_array(exprType(element)) || bifang_may_fail(element, NULL) ||
		!bifang_is_built_in(element) || !begin_rewrite(&r, level, q, false) || r.bound != NULL ||
		bifang_may_vary((Node *) r.rows, &level->scope))
		return NULL;
	IncrementVarSublevelsUp((Node *) r.rows, 1, 1);
	keys = copyObject(r.rows);
	foreach (lc, r.comparisons)
	{
		OpExpr *outer = copyObject(lfirst_node(OpExpr, lc));
		Expr *key = (Expr *) get_leftop(outer);
		OpExpr *inner;

		keys->groupClause = add_key(keys->groupClause, keys, get_leftop(outer), false, false);
		linitial(outer->args) = bifang_output_of(keys, 1, get_leftop(outer), true);
		inner = (OpExpr *) bifang_operation(
			"=", key, (Expr *) bifang_copy_for_sublevel(get_leftop(outer), 1));
		inner->inputcollid = outer->inputcollid;
		lfirst(lc) = inner;
		arrays.comparisons = lappend(arrays.comparisons, outer);
	}
	(void) bifang_output_of(r.top, 1, over_candidates(element, &r), false);
	if (!end_rewrite(&r))
		return NULL;
	arrays.rows = bifang_query_over(bifang_subquery_entry(keys, "keys"));
	arrays.rows->jointree->fromlist =
		lappend(arrays.rows->jointree->fromlist,
				bifang_add_entry(arrays.rows, bifang_subquery_entry(r.top, "top")));
	element =
		(Node *) bifang_output_of(arrays.rows, 1, array_of(r.top, exprType((Node *) link)), false);
	column = bifang_joined_output(level->scope.query, arrays.top, element, JOIN_LEFT);
	(void) as_left_join(&arrays, NULL, &level->scope.query->jointree->fromlist);
	return (Node *) bifang_coalesce((Expr *) column,
									(Expr *) makeConst(column->vartype, -1, column->varcollid, -1,
													   PointerGetDatum(construct_empty_array(
														   get_element_type(column->vartype))),
													   false, false));
}

/* Aggregates are joined to the items on the `left`, and the subquery keeps only its results. Top
 * rows stay in place, without the keys of their order. */
static void
rewrite_entry(Rewrite *r, RangeTblEntry *rte, List **left)
{
	List *results = NIL;

	bifang_foreach_node (TargetEntry, target, r->written->targetList)
		if (!target->resjunk)
		{
			results = lappend(results, flatCopyTargetEntry(target));
			llast_node(TargetEntry, results)->ressortgroupref = 0;
		}
	if (!r->written->hasAggs)
	{
		r->top->targetList = (List *) over_candidates((Node *) results, r);
		if (bifang_is_built_in((Node *) results) && end_rewrite(r))
			rte->subquery = r->top;
		bifang_foreach_node (TargetEntry, target,
							 list_copy_tail(r->top->targetList, list_length(results)))
			target->resjunk = true;
	}
	else if (*left != NIL && (results = (List *) as_left_join(r, (Node *) results, left)) != NIL)
	{
		rte->subquery = bifang_query_over(NULL);
		rte->subquery->rtable = rte->subquery->jointree->fromlist = NIL;
		rte->subquery->targetList = (List *) bifang_copy_for_sublevel(results, 1);
	}
}

void
bifang_rewrite_laterals(BifangLevel *level, Node *tree)
{
	JoinExpr *join = IsA(tree, JoinExpr) ? (JoinExpr *) tree : NULL;
	const Query *q = level->scope.query;
	List *left = NIL;
	Rewrite r;

	check_stack_depth();
	bifang_foreach (RangeTblRef, ref,
					join != NULL ? list_make2(join->larg, join->rarg)
								 : ((FromExpr *) tree)->fromlist)
	{
		RangeTblEntry *rte = IsA(ref, RangeTblRef) ? rt_fetch(ref->rtindex, q->rtable) : NULL;

		if (rte == NULL)
			bifang_rewrite_laterals(level, (Node *) ref);
		else if (rte->lateral && rte->subquery != NULL &&
				 (join == NULL || join->jointype <= JOIN_LEFT) &&
				 begin_rewrite(&r, level, rte->subquery, true))
			rewrite_entry(&r, rte, &left);
		left = lappend(left, ref);
	}
	if (join != NULL)
		join->larg = linitial(left);
	else
		((FromExpr *) tree)->fromlist = left;
}
