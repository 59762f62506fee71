/*
 * pg/query/vector/planner/scans.c: keeps parallel workers away from scans that threads will read.
 *
 * Nothing below a Gather runs on vectors, and the planner does not know how much that costs.
 */
#include "pg/query/hooks.h"

#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"

#include "pg/query/planner/plan.h"
#include "pg/query/planner/top.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/query/vector/node/node.h"
#include "pg/query/vector/planner/internal.h"

/* A table of another kind with so many times as many rows needs the workers more. */
#define OTHER_ROWS_FACTOR 4

static bool
has_work_for_vectors(const PlannerInfo *root)
{
	const Query *q = root->parse;

	if (q->rowMarks != NIL || (q->commandType != CMD_SELECT && q->commandType != CMD_INSERT))
		return false;
	if (q->hasAggs || q->groupClause != NIL || q->distinctClause != NIL || q->hasWindowFuncs ||
		q->sortClause != NIL || q->setOperations != NULL ||
		(bifang_vector_joins && bms_membership(root->all_baserels) == BMS_MULTIPLE))
		return true;
	return root->parent_root != NULL && has_work_for_vectors(root->parent_root);
}

static bool
is_dwarfed(const PlannerInfo *root, const RelOptInfo *own)
{
	double ours = own->tuples;
	double others = 0;

	for (int i = 1; i < root->simple_rel_array_size; i++)
	{
		const RelOptInfo *rel = root->simple_rel_array[i];

		if (rel == NULL || rel->rtekind != RTE_RELATION || root->simple_rte_array[i]->inh)
			continue;
		*(bifang_plan_is_ours(rel) ? &ours : &others) += rel == own ? 0 : rel->tuples;
	}
	return others > ours * OTHER_ROWS_FACTOR;
}

/* The expressions that are computed for each row. Returns false if one needs the executor. */
static bool
find_row_work(PlannerInfo *root, List **exprs)
{
	const Query *q = root->parse;
	List *parts = pull_var_clause((Node *) list_make2(root->processed_tlist, q->havingQual),
								  PVC_INCLUDE_AGGREGATES | PVC_RECURSE_WINDOWFUNCS |
									  PVC_RECURSE_PLACEHOLDERS);

	*exprs = get_sortgrouplist_exprs(q->groupClause, root->processed_tlist);
	bifang_foreach (Expr, expr, *exprs)
		if (!bifang_row_key_equates(
				bifang_row_key_new(expr, InvalidOid, exprCollation((Node *) expr), false)))
			return false;
	bifang_foreach (Aggref, call, parts)
	{
		if (!IsA(call, Aggref))
			continue;
		if (!bifang_aggregate_is_supported(call))
			return false;
		bifang_foreach_node (TargetEntry, argument, call->args)
			*exprs = lappend(*exprs, argument->expr);
	}
	return true;
}

/* Only the backend can call the server's functions, but each worker could. A search for the first
 * rows skips most calls, which workers would not. */
static bool
threads_do_the_work(PlannerInfo *root, RelOptInfo *rel)
{
	BifangCompiler *c;
	List *exprs;
	Cost cost;

	if (!has_work_for_vectors(root) || !find_row_work(root, &exprs) || is_dwarfed(root, rel))
		return false;
	if (bifang_top_plan(root, rel) != NIL)
		return true;
	c = bifang_compiler_new(NULL, true);
	bifang_foreach (Expr, clause, extract_actual_clauses(rel->baserestrictinfo, false))
		(void) bifang_compile(c, clause);
	cost = bifang_calls_cost(root, c, rel->tuples);
	c->calls = NIL;
	bifang_foreach (Expr, expr,
					bms_membership(root->all_baserels) == BMS_SINGLETON &&
							rel->reloptkind == RELOPT_BASEREL
						? exprs
						: NIL)
		if (!IsA(expr, Var))
			(void) bifang_compile(c, expr);
	cost += bifang_calls_cost(root, c, rel->rows);
	bifang_arena_free(c->builder->arena);
	return cost < rel->tuples * cpu_tuple_cost;
}

void
bifang_prefer_threads(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte)
{
	/* A top join learns its order from the Sort above its candidates. */
	bifang_foreach (Path, path, bifang_entry_has_candidates(rte) ? rel->pathlist : NIL)
		path->pathkeys = NIL;
	if (!bifang_vector_aggregates || !rel->consider_parallel || rte->inh || IS_DUMMY_REL(rel) ||
		!bifang_plan_is_ours(rel) || !bifang_plan_has_threads(rel) ||
		!threads_do_the_work(root, rel))
		return;
	bifang_forbid_workers(rel);
}

void
bifang_forbid_workers(RelOptInfo *rel)
{
	rel->consider_parallel = false;
	rel->partial_pathlist = NIL;
	bifang_foreach (Path, path, rel->pathlist)
		path->parallel_safe = false;
}
