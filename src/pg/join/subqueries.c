/*
 * pg/join/subqueries.c: see subqueries.h.
 */
#include "pg/join/subqueries.h"

#include "postgres.h"

#include "access/transam.h"
#include "catalog/pg_class.h"
#include "catalog/pg_type.h"
#include "foreign/fdwapi.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/planner.h"
#include "parser/parse_oper.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "rewrite/rewriteManip.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/scan/planner/plan.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

/* The number of a subquery's runs is often estimated far too low, and the join hardly depends on
 * it.
 */
#define DOUBT_FACTOR 10.0

static planner_hook_type next_hook;

/* One condition of a query, on its way to a join. */
typedef struct Rewrite
{
	Query *query;
	Query *grouped; /* a copy of the subquery */
	int rtindex;	/* that it will have */
	Node *result;	/* its expression of aggregates */
	List *links;	/* OpExpr *: its equalities with the query's columns */
} Rewrite;

/* What can be rewritten ----------------------------------------------------------------------- */

static List *
conjuncts(Node *clause, List *list)
{
	ListCell *lc;

	if (!is_andclause(clause))
		return clause == NULL ? list : lappend(list, clause);
	foreach (lc, ((BoolExpr *) clause)->args)
		list = conjuncts(lfirst(lc), list);
	return list;
}

static Node *
conjunction(List *clauses)
{
	return clauses == NIL ? NULL : (Node *) make_ands_explicit(clauses);
}

static bool
is_ours(const RangeTblEntry *rte)
{
	return rte->rtekind == RTE_RELATION && rte->relkind == RELKIND_FOREIGN_TABLE &&
		   GetFdwRoutineByRelId(rte->relid)->GetForeignPlan == bifangGetForeignPlan;
}

static bool
reads_ours(const Query *q)
{
	ListCell *lc;

	check_stack_depth();
	foreach (lc, q->rtable)
	{
		const RangeTblEntry *rte = lfirst(lc);

		if (rte->rtekind == RTE_SUBQUERY ? reads_ours(rte->subquery) : is_ours(rte))
			return true;
	}
	return false;
}

/* Has it no more than SELECT, FROM and WHERE? */
static bool
is_plain(const Query *q)
{
	return q->groupClause == NIL && q->groupingSets == NIL && q->havingQual == NULL &&
		   !q->hasWindowFuncs && !q->hasTargetSRFs && q->cteList == NIL &&
		   q->distinctClause == NIL && q->sortClause == NIL && q->limitCount == NULL &&
		   q->limitOffset == NULL && q->setOperations == NULL && q->rowMarks == NIL;
}

static bool
is_plain_aggregate(const Query *q)
{
	return q->hasAggs && is_plain(q) && list_length(q->targetList) == 1 && reads_ours(q);
}

static bool
find_sublinks(Node *node, List **found)
{
	if (node != NULL && IsA(node, SubLink))
		*found = lappend(*found, node);
	return node != NULL && expression_tree_walker(node, find_sublinks, found);
}

/* Returns the subquery of a condition that has just one, of the right kind. */
static Query *
subquery_of(Node *clause)
{
	List *found = NIL;
	const SubLink *link;

	find_sublinks(clause, &found);
	link = list_length(found) == 1 ? linitial(found) : NULL;
	return link != NULL && link->subLinkType == EXPR_SUBLINK &&
				   is_plain_aggregate((Query *) link->subselect) &&
				   contain_vars_of_level(link->subselect, 1)
			   ? (Query *) link->subselect
			   : NULL;
}

/* Numerics do not overflow in practice. */
static bool
function_may_fail(Oid function, void *context)
{
	static const Oid safe[] = {F_NUMERIC_ADD, F_NUMERIC_SUB,  F_NUMERIC_MUL,  F_NUMERIC_EQ,
							   F_NUMERIC_NE,  F_NUMERIC_LT,	  F_NUMERIC_LE,	  F_NUMERIC_GT,
							   F_NUMERIC_GE,  F_NUMERIC_INT2, F_NUMERIC_INT4, F_NUMERIC_INT8};

	for (size_t i = 0; i < lengthof(safe); i++)
		if (function == safe[i])
			return false;
	return function >= FirstGenbkiObjectId || !get_func_leakproof(function);
}

/* These are NULL where there is no row. */
static bool
is_wanted_aggregate(const Aggref *a)
{
	const char *name = get_func_name(a->aggfnoid);

	return a->aggfnoid < FirstGenbkiObjectId && a->agglevelsup == 0 && a->aggorder == NIL &&
		   a->aggdistinct == NIL &&
		   (strcmp(name, "sum") == 0 || strcmp(name, "avg") == 0 || strcmp(name, "min") == 0 ||
			strcmp(name, "max") == 0);
}

/* Columns of outer queries count too, since the expression moves to another level. */
static bool
may_fail(Node *node, void *context)
{
	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_Const:
		case T_Param: return false;
		case T_Var: return ((const Var *) node)->varlevelsup > 0;
		case T_Aggref:
			return !is_wanted_aggregate((Aggref *) node) ||
				   expression_tree_walker(node, may_fail, NULL);
		case T_List:
		case T_TargetEntry:
		case T_RelabelType:
		case T_BoolExpr:
		case T_OpExpr:
		case T_FuncExpr:
			return check_functions_in_node(node, function_may_fail, NULL) ||
				   expression_tree_walker(node, may_fail, NULL);
		default: return true;
	}
}

/* The grouped subquery tests the rows of all keys, which the correlated one need not have met. */
static bool
rows_may_fail(Node *node, const Query *q)
{
	const JoinExpr *join = (const JoinExpr *) node;

	switch (node == NULL ? T_Const : nodeTag(node))
	{
		case T_RangeTblRef:
		{
			const RangeTblEntry *rte = rt_fetch(((RangeTblRef *) node)->rtindex, q->rtable);
			const Query *view = rte->subquery;

			if (rte->rtekind != RTE_SUBQUERY)
				return rte->rtekind != RTE_RELATION;
			return rte->lateral || view->hasAggs || !is_plain(view) ||
				   may_fail((Node *) view->targetList, NULL) ||
				   rows_may_fail((Node *) view->jointree, view);
		}
		case T_JoinExpr:
			return rows_may_fail(join->larg, q) || rows_may_fail(join->rarg, q) ||
				   rows_may_fail(join->quals, q);
		case T_FromExpr:
		case T_List:
		case T_BoolExpr:
		case T_NullTest: return expression_tree_walker(node, rows_may_fail, (void *) q);
		case T_OpExpr:
		case T_ScalarArrayOpExpr:
			return contain_var_clause(node) &&
				   (check_functions_in_node(node, function_may_fail, NULL) ||
					expression_tree_walker(node, rows_may_fail, (void *) q));
		default:
			return contain_subplans(node) || (contain_var_clause(node) && may_fail(node, NULL));
	}
}

/* The grouped subquery ------------------------------------------------------------------------ */

static Var *
column_of(Node *node)
{
	while (IsA(node, RelabelType))
		node = (Node *) ((RelabelType *) node)->arg;
	return IsA(node, Var) && ((Var *) node)->varattno > 0 ? (Var *) node : NULL;
}

/* Which argument is the subquery's own column, if the other is the query's? Else -1. */
static int
inner_side(const Node *clause)
{
	const OpExpr *e = (const OpExpr *) clause;
	const Var *left =
		IsA(e, OpExpr) && list_length(e->args) == 2 ? column_of(linitial(e->args)) : NULL;
	const Var *right = left != NULL ? column_of(lsecond(e->args)) : NULL;

	if (right == NULL || left->varlevelsup + right->varlevelsup != 1 ||
		e->opno >= FirstGenbkiObjectId || !op_hashjoinable(e->opno, exprType(linitial(e->args))))
		return -1;
	return right->varlevelsup == 0;
}

static Var *
add_output(Rewrite *r, Node *e)
{
	List **outputs = &r->grouped->targetList;
	const int number = list_length(*outputs) + 1;

	*outputs = lappend(*outputs, makeTargetEntry(copyObject((Expr *) e), (AttrNumber) number,
												 psprintf("column%d", number), false));
	return makeVarFromTargetEntry(r->rtindex, llast(*outputs));
}

/* Returns the equality as a condition of the query, or NULL if groups would mean another one. */
static Node *
add_key(Rewrite *r, const OpExpr *link)
{
	const int side = inner_side((const Node *) link);
	Node *key = list_nth(link->args, side);
	SortGroupClause *group = makeNode(SortGroupClause);
	OpExpr *joined = copyObjectImpl(link);

	get_sort_group_operators(exprType(key), false, false, false, &group->sortop, &group->eqop, NULL,
							 &group->hashable);
	if (!OidIsValid(group->eqop) || !equality_ops_are_compatible(group->eqop, link->opno) ||
		exprCollation(key) != link->inputcollid)
		return NULL;
	column_of(list_nth(joined->args, !side))->varlevelsup = 0;
	lfirst(list_nth_cell(joined->args, side)) = add_output(r, key);
	group->tleSortGroupRef = llast_node(TargetEntry, r->grouped->targetList)->ressortgroupref =
		(Index) list_length(r->grouped->targetList);
	r->grouped->groupClause = lappend(r->grouped->groupClause, group);
	return (Node *) joined;
}

/* Makes the aggregates columns of the grouped subquery. */
static Node *
over_grouped(Node *node, Rewrite *r)
{
	if (node == NULL)
		return NULL;
	if (IsA(node, SubLink))
		return over_grouped(r->result, r);
	if (IsA(node, Aggref))
		return (Node *) add_output(r, node);
	return expression_tree_mutator(node, over_grouped, r);
}

/* Only the keys that are needed --------------------------------------------------------------- */

/* Might a second run give other rows? */
static bool
may_vary(Node *node, void *context)
{
	const RangeTblEntry *rte = (const RangeTblEntry *) node;
	const Query *q = (const Query *) node;

	if (node == NULL)
		return false;
	if (IsA(node, RangeTblEntry))
		return rte->rtekind != RTE_JOIN &&
			   (rte->rtekind != RTE_RELATION || rte->tablesample != NULL ||
				rte->securityQuals != NIL || (rte->relkind != RELKIND_RELATION && !is_ours(rte)));
	if (!IsA(node, Query))
		return expression_tree_walker(node, may_vary, NULL);
	return q->limitCount != NULL || q->limitOffset != NULL || q->hasDistinctOn || q->hasAggs ||
		   q->hasWindowFuncs || q->rowMarks != NIL ||
		   query_tree_walker((Query *) node, may_vary, NULL, QTW_EXAMINE_RTES_BEFORE);
}

/* The conditions of the query that have no other table. */
static List *
conditions_of_table(const Query *q, int rtindex)
{
	List *found = NIL;
	ListCell *lc;

	foreach (lc, q->rtable)
		if (lfirst_node(RangeTblEntry, lc)->rtekind == RTE_JOIN &&
			lfirst_node(RangeTblEntry, lc)->jointype != JOIN_INNER)
			return NIL;
	foreach (lc, conjuncts(q->jointree->quals, NIL))
		if (!may_vary(lfirst(lc), NULL) &&
			bms_equal(pull_varnos(NULL, lfirst(lc)), bms_make_singleton(rtindex)))
			found = lappend(found, copyObjectImpl(lfirst(lc)));
	return found;
}

static void
restrict_keys(Rewrite *r)
{
	const OpExpr *first = linitial(r->links);
	const int table = column_of(list_nth(first->args, !inner_side((const Node *) first)))->varno;
	RangeTblEntry *rte = rt_fetch(table, r->query->rtable);
	List *clauses = conditions_of_table(r->query, table);
	RangeTblRef *from = makeNode(RangeTblRef);
	SubLink *exists = makeNode(SubLink);
	Query *keys = makeNode(Query);
	ListCell *lc;

	if (clauses == NIL || rte->rtekind != RTE_RELATION || may_vary((Node *) rte, NULL))
		return;
	keys->hasSubLinks = checkExprHasSubLink((Node *) clauses);
	IncrementVarSublevelsUp((Node *) clauses, 2, 1);
	ChangeVarNodes((Node *) clauses, table, from->rtindex = 1, 0);
	foreach (lc, copyObject(r->links))
	{
		const int side = inner_side(lfirst(lc));
		Var *outer = column_of(list_nth(lfirst_node(OpExpr, lc)->args, !side));

		if (outer->varno != table)
			continue;
		column_of(list_nth(lfirst_node(OpExpr, lc)->args, side))->varlevelsup = 1;
		outer->varlevelsup = 0;
		outer->varno = from->rtindex;
		outer->varnosyn = (Index) from->rtindex;
		clauses = lappend(clauses, lfirst(lc));
	}
	keys->commandType = CMD_SELECT;
	keys->canSetTag = true;
	bifang_copy_table_entry(keys, r->query, rte);
	keys->jointree = makeFromExpr(list_make1(from), conjunction(clauses));
	*exists = (SubLink){{T_SubLink}, EXISTS_SUBLINK, .subselect = (Node *) keys, .location = -1};
	r->grouped->jointree->quals = make_and_qual(r->grouped->jointree->quals, (Node *) exists);
	r->grouped->hasSubLinks = true;
}

/* Queries ------------------------------------------------------------------------------------- */

static void
add_table(Query *q, Query *grouped)
{
	RangeTblRef *ref = makeNode(RangeTblRef);

	q->rtable =
		lappend(q->rtable, addRangeTableEntryForSubquery(make_parsestate(NULL), grouped,
														 makeAlias("grouped", NIL), false, false)
							   ->p_rte);
	ref->rtindex = list_length(q->rtable);
	q->jointree->fromlist = lappend(q->jointree->fromlist, ref);
}

/* Returns what takes the condition's place, or NULL. */
static Node *
as_join(Query *q, Node *clause, Query *subquery)
{
	Rewrite r = {q, copyObject(subquery), list_length(q->rtable) + 1};
	List *own = NIL;
	List *clauses;
	ListCell *lc;

	foreach (lc, conjuncts(r.grouped->jointree->quals, NIL))
		if (inner_side(lfirst(lc)) >= 0)
			r.links = lappend(r.links, lfirst(lc));
		else
			own = lappend(own, lfirst(lc));
	r.grouped->jointree->quals = conjunction(own);
	r.result = (Node *) linitial_node(TargetEntry, r.grouped->targetList)->expr;
	if (r.links == NIL || contain_vars_of_level((Node *) r.grouped, 1) ||
		may_fail(r.result, NULL) || rows_may_fail((Node *) r.grouped->jointree, r.grouped))
		return NULL;
	r.grouped->targetList = NIL;
	clauses = list_make1(over_grouped(clause, &r));
	if (may_fail(linitial(clauses), NULL) ||
		!bms_is_member(r.rtindex, find_nonnullable_rels(linitial(clauses))))
		return NULL;
	foreach (lc, r.links)
		clauses = lappend(clauses, add_key(&r, lfirst(lc)));
	if (list_member_ptr(clauses, NULL))
		return NULL;
	restrict_keys(&r);
	add_table(q, r.grouped);
	return conjunction(clauses);
}

/* Without `rewritten` it only looks for a condition that is worth a try. */
static bool
visit(Node *node, bool *rewritten)
{
	Query *q = (Query *) node;
	List *clauses;
	ListCell *lc;

	if (node == NULL || !IsA(node, Query))
		return node != NULL && expression_tree_walker(node, visit, rewritten);
	if (query_tree_walker(q, visit, rewritten, 0))
		return true;
	if (!q->hasSubLinks || q->commandType != CMD_SELECT || q->rowMarks != NIL)
		return false;
	clauses = conjuncts(q->jointree->quals, NIL);
	foreach (lc, clauses)
	{
		Query *subquery = subquery_of(lfirst(lc));
		Node *joined;

		if (subquery == NULL || contain_volatile_functions((Node *) q->jointree))
			continue;
		if (rewritten == NULL)
			return true;
		joined = as_join(q, lfirst(lc), subquery);
		if (joined == NULL)
			continue;
		lfirst(lc) = joined;
		q->jointree->quals = conjunction(clauses);
		*rewritten = true;
	}
	return false;
}

static PlannedStmt *
plan(Query *q, const char *text, int options, ParamListInfo params)
{
	const planner_hook_type planner = next_hook != NULL ? next_hook : standard_planner;
	bool rewritten = false;
	PlannedStmt *joined;
	PlannedStmt *plain;
	Query *copy;

	if (!bifang_subquery_joins || !visit((Node *) q, NULL))
		return planner(q, text, options, params);
	copy = copyObject(q);
	visit((Node *) copy, &rewritten);
	plain = planner(q, text, options, params);
	joined = rewritten ? planner(copy, text, options, params) : plain;
	return joined->planTree->total_cost < plain->planTree->total_cost * DOUBT_FACTOR ? joined
																					 : plain;
}

void
bifang_subqueries_init(void)
{
	next_hook = planner_hook;
	planner_hook = plan;
}
