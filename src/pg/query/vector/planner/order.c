/*
 * pg/query/vector/planner/order.c: the order of joins over our rows.
 *
 * The search works on sets of bits and numbers of rows, and the server makes paths only for the
 * joins that it has chosen. A few relations get the best tree of any shape. Of many, the two are
 * joined again and again whose join is the smallest. A tree with fewer joins that lack an equality
 * always wins, whatever the estimates say.
 */
#include "pg/query/vector/planner/internal.h"

#include "miscadmin.h"
#include "optimizer/pathnode.h"
#include "port/pg_bitutils.h"

#include "pg/query/hooks.h"
#include "pg/server/settings.h"
#include "pg/query/vector/node/node.h"

/* The search of all trees takes 3^n steps. */
#define SEARCHED_RELS_MAX 12
#define RESULT_ROW_COST 1.0

typedef struct Tree
{
	BifangJoined joined; /* without rels: there is no legal tree */
	int n_crossed;		 /* joins without an equality */
	double cost;
	const struct Tree *sides[2];
} Tree;

/* Searching ----------------------------------------------------------------------------------- */

/* `rows`: those of the join if they are known, else 0. */
static Tree
join_of(const BifangJoinGraph *g, const Tree *a, const Tree *b, double rows)
{
	const BifangLink link = bifang_join_link(g, a->joined.rels, b->joined.rels);
	Tree t = {{a->joined.rels | b->joined.rels, rows},
			  a->n_crossed + b->n_crossed + (link == BIFANG_LINK_CROSS),
			  .sides = {a, b}};

	if (link == BIFANG_LINK_ILLEGAL)
		return (Tree){{0}};
	t.joined.rows = rows > 0 ? rows : bifang_join_rows(g, a->joined, b->joined);
	t.cost = a->cost + b->cost + Min(a->joined.rows, b->joined.rows) * BIFANG_BUILD_ROW_COST +
			 t.joined.rows * RESULT_ROW_COST +
			 (link == BIFANG_LINK_CROSS ? a->joined.rows * b->joined.rows
										: a->joined.rows + b->joined.rows) *
				 BIFANG_PROBE_ROW_COST;
	return t;
}

static bool
beats(const Tree *t, const Tree *best)
{
	return t->joined.rels != 0 && (best->joined.rels == 0 || t->n_crossed < best->n_crossed ||
								   (t->n_crossed == best->n_crossed && t->cost < best->cost));
}

/* All trees of a set share one estimate: that of its first with the fewest cross joins. */
static const Tree *
search_all(const BifangJoinGraph *g, const Tree *leaves, int n)
{
	const BifangRels all = ((BifangRels) 1 << n) - 1;
	Tree *best = palloc0((all + 1) * sizeof *best);

	for (int i = 0; i < n; i++)
		best[leaves[i].joined.rels] = leaves[i];
	for (BifangRels set = 1; set <= all; set++)
	{
		CHECK_FOR_INTERRUPTS();
		for (BifangRels part = (set - 1) & set; part > (set ^ part); part = (part - 1) & set)
		{
			const Tree *a = &best[part];
			const Tree *b = &best[set ^ part];
			const Tree bound = {{set}, a->n_crossed + b->n_crossed, a->cost + b->cost};
			Tree t;

			if (a->joined.rels == 0 || b->joined.rels == 0 || !beats(&bound, &best[set]))
				continue;
			t = join_of(g, a, b, bound.n_crossed < best[set].n_crossed ? 0 : best[set].joined.rows);
			best[set] = beats(&t, &best[set]) ? t : best[set];
		}
	}
	return best[all].joined.rels != 0 ? &best[all] : NULL;
}

static const Tree *
search_greedily(const BifangJoinGraph *g, const Tree *leaves, int n)
{
	List *trees = NIL;

	for (int i = 0; i < n; i++)
		trees = lappend(trees, unconstify(Tree *, &leaves[i]));
	while (list_length(trees) > 1)
	{
		Tree *best = palloc0(sizeof *best);
		Tree least = {{0}};

		CHECK_FOR_INTERRUPTS();
		for (int i = 0; i < list_length(trees); i++)
			for (int k = 0; k < i; k++)
			{
				const Tree t = join_of(g, list_nth(trees, i), list_nth(trees, k), 0);
				const Tree step = {t.joined,
								   t.joined.rels == 0 ? 0
													  : t.n_crossed - t.sides[0]->n_crossed -
															t.sides[1]->n_crossed,
								   t.joined.rows};

				*best = beats(&step, &least) ? t : *best;
				least = beats(&step, &least) ? step : least;
			}
		if (best->joined.rels == 0)
			return NULL;
		for (int side = 0; side < 2; side++)
			trees = list_delete_ptr(trees, unconstify(Tree *, best->sides[side]));
		trees = lappend(trees, best);
	}
	return linitial(trees);
}

/* Paths --------------------------------------------------------------------------------------- */

/* Returns NULL if the server does not allow one of the joins. */
static RelOptInfo *
make_joins(PlannerInfo *root, const List *rels, const Tree *t, bool is_last)
{
	RelOptInfo *a;
	RelOptInfo *b;
	RelOptInfo *join;
	ListCell *lc;

	if (t->sides[0] == NULL)
		return list_nth(rels, pg_rightmost_one_pos64(t->joined.rels));
	a = make_joins(root, rels, t->sides[0], false);
	b = a == NULL ? NULL : make_joins(root, rels, t->sides[1], false);
	join = b == NULL ? NULL : make_join_rel(root, a, b);
	if (join == NULL)
		return NULL;
	generate_partitionwise_join_paths(root, join);
	if (!is_last)
		generate_useful_gather_paths(root, join, false);
	if (join->pathlist == NIL)
		return NULL;
	if (!IS_DUMMY_REL(join) && !root->hasLateralRTEs)
	{
		join->rows = t->joined.rows;
		foreach (lc, join->pathlist)
			((Path *) lfirst(lc))->rows = ((Path *) lfirst(lc))->param_info == NULL
											  ? join->rows
											  : Min(((Path *) lfirst(lc))->rows, join->rows);
	}
	set_cheapest(join);
	return join;
}

static RelOptInfo *
search(PlannerInfo *root, const List *rels)
{
	const BifangJoinGraph *g = bifang_join_graph(root, rels);
	const int n = list_length(rels);
	const int n_known = list_length(root->join_rel_list);
	Tree *leaves = palloc0(n * sizeof *leaves);
	const Tree *best;
	RelOptInfo *join;

	for (int i = 0; i < n; i++)
		leaves[i].joined =
			(BifangJoined){(BifangRels) 1 << i, Max(list_nth_node(RelOptInfo, rels, i)->rows, 1)};
	best = n <= SEARCHED_RELS_MAX ? search_all(g, leaves, n) : search_greedily(g, leaves, n);
	join = best == NULL ? NULL : make_joins(root, rels, best, true);
	if (join != NULL)
		return join;
	/* The server's search must not find the joins that have been made. */
	root->join_rel_list = list_truncate(root->join_rel_list, n_known);
	root->join_rel_hash = NULL;
	return NULL;
}

static bool
is_for_vectors(PlannerInfo *root, const List *rels)
{
	bool reads_ours = false;
	Cost cost = 0;
	ListCell *lc;

	if (!bifang_vector_aggregates || !bifang_vector_joins || !bifang_plans_joins(root) ||
		list_length(rels) > BIFANG_RELS_MAX)
		return false;
	foreach (lc, rels)
	{
		cost += lfirst_node(RelOptInfo, lc)->cheapest_total_path->total_cost;
		reads_ours = reads_ours || bifang_rel_reads_ours(root, lfirst(lc));
	}
	return reads_ours && cost >= BIFANG_VECTOR_COST_MIN;
}

RelOptInfo *
bifang_search_joins(PlannerInfo *root, List *rels)
{
	return is_for_vectors(root, rels) ? search(root, rels) : NULL;
}
