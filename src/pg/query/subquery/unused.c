/*
 * pg/query/subquery/unused.c: drops the results of a view that its query does not read.
 *
 * The planner does the same, but only after a subquery among them has become a join. That join
 * would be computed. The rule is the planner's own.
 */
#include "pg/query/subquery/internal.h"

#include "parser/parsetree.h"

#include "pg/server/lists.h"
#include "pg/server/walkers.h"

typedef struct Reading
{
	const Query *query;
	Index depth;
	Bitmapset **columns; /* by the query's entries; 0 stands for all of an entry */
	bool reads_join;	 /* by a column that stands for those of its sides */
} Reading;

static bool
note_columns(Node *node, Reading *r)
{
	const Var *var = (const Var *) node;

	if (node != NULL && IsA(node, Var) && var->varlevelsup == r->depth && var->varattno >= 0)
	{
		r->columns[var->varno] = bms_add_member(r->columns[var->varno], var->varattno);
		r->reads_join |= rt_fetch(var->varno, r->query->rtable)->rtekind == RTE_JOIN;
	}
	if (node == NULL || !IsA(node, Query))
		return expression_tree_walker(node, note_columns, r);
	r->depth++;
	query_tree_walker((Query *) node, note_columns, r, 0);
	r->depth--;
	return false;
}

void
bifang_drop_unused_results(Query *q)
{
	Reading r = {q, 0, palloc0((list_length(q->rtable) + 1) * sizeof *r.columns)};

	query_tree_walker(q, note_columns, &r, QTW_IGNORE_JOINALIASES);
	if (r.reads_join)
		query_tree_walker(q, note_columns, &r, 0);
	bifang_foreach (RangeTblEntry, rte, q->setOperations == NULL ? q->rtable : NIL)
	{
		const Bitmapset *read = r.columns[foreach_current_index(rte) + 1];

		if (rte->rtekind != RTE_SUBQUERY || rte->subquery->setOperations != NULL ||
			bms_is_member(0, read))
			continue;
		bifang_foreach (TargetEntry, result, rte->subquery->targetList)
			if (!bms_is_member(result->resno, read) && result->ressortgroupref == 0 &&
				!expression_returns_set((Node *) result->expr) &&
				!contain_volatile_functions((Node *) result->expr))
				result->expr = bifang_null_like(result->expr);
	}
}
