/*
 * pg/query/vector/planner/leading.c: finds the relation in FROM whose order a query's rows follow;
 * see internal.h.
 */
#include "pg/query/vector/planner/internal.h"

#include "access/transam.h"
#include "miscadmin.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"

#include "pg/query/planner/written_order.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

typedef struct From
{
	PlannerInfo *root;
	List *rels;		   /* RelOptInfo *: the relations that the user wrote and no join can null */
	bool has_our_join; /* a subquery has become a left join */
	bool joins_ours;   /* the user has joined one of our tables */
} From;

/* The server's aggregates that collect their values are named like array_agg. */
static bool
collects_in_order(Node *node, void *context)
{
	const Aggref *call = (const Aggref *) node;

	if (node == NULL || !IsA(node, Aggref))
		return node != NULL && expression_tree_walker(node, collects_in_order, NULL);
	return call->aggorder == NIL && call->aggdistinct == NIL &&
		   (call->aggfnoid >= FirstGenbkiObjectId ||
			strstr(get_func_name(call->aggfnoid), "agg") != NULL);
}

/* Can the order in which FROM gives its rows show in the query's result? */
static bool
shows_order(const PlannerInfo *root)
{
	const Query *q = root->parse;

	if ((q->commandType != CMD_SELECT && q->commandType != CMD_INSERT) || root->rowMarks != NIL)
		return false;
	if (q->hasAggs || q->groupClause != NIL || q->groupingSets != NIL)
		return collects_in_order((Node *) list_make2(root->processed_tlist, q->havingQual), NULL);
	return q->hasWindowFuncs ||
		   (q->hasDistinctOn && list_length(q->sortClause) <= list_length(q->distinctClause)) ||
		   (q->sortClause == NIL && q->distinctClause == NIL);
}

/* The entries that a user writes are all in a FROM clause. */
static bool
is_generated(const PlannerInfo *root, const Node *item)
{
	return IsA(item, RangeTblRef) &&
		   !rt_fetch(((const RangeTblRef *) item)->rtindex, root->parse->rtable)->inFromCl;
}

/* The planner has turned right joins into left ones. */
static void
survey(const Node *item, From *from)
{
	const JoinExpr *join = (const JoinExpr *) item;

	check_stack_depth();
	if (IsA(item, RangeTblRef))
	{
		RelOptInfo *rel = from->root->simple_rel_array[((const RangeTblRef *) item)->rtindex];

		if (rel != NULL && rel->reloptkind == RELOPT_BASEREL && rel->lateral_relids == NULL &&
			!is_generated(from->root, item))
		{
			from->rels = lappend(from->rels, rel);
			from->joins_ours |= bifang_rel_reads_ours(from->root, rel);
		}
	}
	else if (IsA(item, FromExpr))
	{
		bifang_foreach (const Node, part, ((const FromExpr *) item)->fromlist)
			survey(part, from);
	}
	else if (join->jointype != JOIN_FULL)
	{
		From optional = {from->root};

		survey(join->larg, from);
		if (join->jointype == JOIN_INNER)
			survey(join->rarg, from);
		else if (join->jointype == JOIN_LEFT)
			survey(join->rarg, &optional);
		from->joins_ours |= optional.joins_ours;
		from->has_our_join |= join->jointype == JOIN_LEFT && is_generated(from->root, join->rarg);
	}
}

/* A list such as VALUES or a function's rows keeps its order if only subqueries read our tables. So
 * does a heap table beside a subquery for a value, where the server would have made no join. */
static RelOptInfo *
leading_list(const From *from)
{
	RelOptInfo *first = from->rels != NIL && !from->joins_ours ? linitial(from->rels) : NULL;

	if (first == NULL || first->rtekind != RTE_RELATION)
		return first;
	return from->has_our_join && list_length(from->rels) == 1 ? first : NULL;
}

/* Returns the number of rows before any filter, so that no condition changes which order lasts. */
static double
unfiltered_rows(const RelOptInfo *rel)
{
	const PlannerInfo *sub = rel->subroot;
	double rows = rel->tuples;

	check_stack_depth();
	if (sub == NULL || sub->parse->groupClause != NIL || sub->parse->distinctClause != NIL ||
		sub->parse->limitCount != NULL)
		return rows;
	for (int i = 1; i < sub->simple_rel_array_size; i++)
	{
		const double own =
			sub->simple_rel_array[i] != NULL ? unfiltered_rows(sub->simple_rel_array[i]) : 0;

		rows = Max(rows, own);
	}
	return rows;
}

/* A sorted subquery that is joined to a larger lake table is a look-up table, as on the heap. */
RelOptInfo *
bifang_leading_rel(PlannerInfo *root)
{
	From from = {root};
	double rows_before = 0;

	if (!bifang_rel_reads_ours(root, NULL) || !shows_order(root))
		return NULL;
	survey((const Node *) root->parse->jointree, &from);
	bifang_foreach (RelOptInfo, rel, from.rels)
	{
		if (rel->rtekind != RTE_FUNCTION && unfiltered_rows(rel) >= rows_before &&
			bifang_has_written_order(root, planner_rt_fetch(rel->relid, root)))
			return rel;
		if (bifang_rel_reads_ours(root, rel))
			rows_before = Max(rows_before, rel->tuples);
	}
	return leading_list(&from);
}
