/*
 * pg/query/subquery/aggregates.c: a correlated aggregate as a join with its groups; see subquery.h.
 */
#include "pg/query/subquery/internal.h"

#include "optimizer/clauses.h"
#include "utils/fmgroids.h"

#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* One subquery, on its way to a join. */
typedef struct Rewrite
{
	Query *query;
	JoinType type;
	BifangUncorrelated split;
	Node *result;	  /* the subquery's expression of aggregates */
	List *aggregates; /* Aggref *: those of the expression */
} Rewrite;

static bool
is_count(const Aggref *a)
{
	return a->aggfnoid == F_COUNT_ || a->aggfnoid == F_COUNT_ANY;
}

/* The planner cannot see through COALESCE, so it tests no condition on groups that no row meets. */
Node *
bifang_aggregate_of_no_rows(const Aggref *a, Var *column)
{
	return (Node *) bifang_coalesce((Expr *) column, is_count(a) ? bifang_number(INT8OID, 0)
																 : copyObject((Expr *) column));
}

/* Makes the aggregates columns of the grouped subquery. */
static Node *
over_grouped(Node *node, Rewrite *r)
{
	Var *column;

	if (node == NULL || !IsA(node, Aggref))
		return expression_tree_mutator(node, over_grouped, r);
	column = bifang_joined_output(r->query, r->split.rows, node, r->type);
	return r->type == JOIN_LEFT ? bifang_aggregate_of_no_rows((Aggref *) node, column)
								: (Node *) column;
}

/* The condition's own aggregates belong to an outer query, and stay. */
static Node *
with_result(Node *node, Rewrite *r)
{
	if (node != NULL && IsA(node, SubLink))
		return over_grouped(r->result, r);
	if (node != NULL && IsA(node, Aggref))
		return node;
	return expression_tree_mutator(node, with_result, r);
}

/* Returns true if the expression has more than those and constants, so that it cannot move. */
static bool
find_aggregates(Node *node, List **found)
{
	if (node == NULL || IsA(node, Var) || IsA(node, SubLink) || IsA(node, GroupingFunc))
		return node != NULL;
	if (!IsA(node, Aggref))
		return expression_tree_walker(node, find_aggregates, found);
	*found = lappend(*found, node);
	return contain_subplans(node);
}

/* The grouped subquery reads the rows of all keys, which the correlated one need not have met, so
 * its aggregates must raise no error. */
static bool
begin_rewrite(Rewrite *r, const BifangLevel *level, const SubLink *link, JoinType type)
{
	const Query *q = (const Query *) link->subselect;

	if (link->subLinkType != EXPR_SUBLINK || !q->hasAggs || !bifang_query_is_plain(q) ||
		list_length(q->targetList) != 1 || !contain_vars_of_level(link->subselect, 1))
		return false;
	*r = (Rewrite){level->scope.query, type,
				   .result = (Node *) linitial_node(TargetEntry, q->targetList)->expr};
	return !find_aggregates(r->result, &r->aggregates) && !contain_volatile_functions(r->result) &&
		   !bifang_may_fail((Node *) r->aggregates, NULL) &&
		   bifang_split_subquery(level, copyObjectImpl(q), &r->split);
}

Node *
bifang_aggregate_as_inner_join(BifangLevel *level, Node *clause, const SubLink *link)
{
	const int rtindex = list_length(level->scope.query->rtable) + 1;
	Rewrite r;

	if (!begin_rewrite(&r, level, link, JOIN_INNER))
		return NULL;
	bifang_foreach (Aggref, aggregate, r.aggregates)
		if (is_count(aggregate))
			return NULL;
	clause = with_result(clause, &r);
	if (bifang_may_fail(clause, NULL) || !bms_is_member(rtindex, find_nonnullable_rels(clause)) ||
		!bifang_split_is_chosen(level, &r.split))
		return NULL;
	return make_and_qual(clause, bifang_split_join(r.query, &r.split, JOIN_INNER));
}

Node *
bifang_aggregate_as_left_join(BifangLevel *level, const SubLink *link)
{
	Node *result;
	Rewrite r;

	if (!begin_rewrite(&r, level, link, JOIN_LEFT) || !bifang_split_is_chosen(level, &r.split))
		return NULL;
	result = over_grouped(r.result, &r);
	(void) bifang_split_join(r.query, &r.split, JOIN_LEFT);
	return result;
}
