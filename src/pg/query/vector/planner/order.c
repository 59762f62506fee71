/*
 * pg/query/vector/planner/order.c: the order of joins over our rows.
 *
 * The core searches a graph of the relations (engine/plan/join_order.h), and the server makes paths
 * only for the joins that the core has chosen.
 */
#include "pg/query/vector/planner/internal.h"

#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "port/pg_bitutils.h"
#include "utils/selfuncs.h"

#include "pg/query/hooks.h"
#include "pg/query/vector/node/node.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

typedef struct Graph
{
	BfJoinGraph core;
	PlannerInfo *root;
	const List *rels;
} Graph;

/* The graph ----------------------------------------------------------------------------------- */

static BfRelSet
rels_of(const Graph *g, const Bitmapset *relids)
{
	BfRelSet rels = 0;

	for (int i = 0; i < list_length(g->rels); i++)
		rels |= (BfRelSet) bms_overlap(relids, list_nth_node(RelOptInfo, g->rels, i)->relids) << i;
	return rels;
}

static BfJoinEquality *
new_equality(Graph *g, int n_keys_max)
{
	BfJoinEquality *e = &g->core.equalities[g->core.n_equalities++];

	*e = (BfJoinEquality){.keys = palloc(n_keys_max * sizeof *e->keys)};
	return e;
}

static void
add_key(const Graph *g, BfJoinEquality *e, Node *expr, const Bitmapset *relids)
{
	BfJoinKey key = {rels_of(g, relids)};
	VariableStatData data;
	bool is_guess;

	if (key.rels == 0)
		return;
	examine_variable(g->root, expr, 0, &data);
	key.values = get_variable_numdistinct(&data, &is_guess);
	key.values = is_guess ? 0 : key.values;
	key.rows = g->core.rows[pg_rightmost_one_pos64(key.rels)];
	key.tuples = Max(data.rel != NULL ? data.rel->tuples : 0, key.rows);
	ReleaseVariableStats(data);
	e->keys[e->n++] = key;
	e->all |= key.rels;
}

static void
add_class(Graph *g, const EquivalenceClass *class)
{
	BfJoinEquality *e;

	if (class->ec_has_const || pg_popcount64(rels_of(g, class->ec_relids)) < 2)
		return;
	e = new_equality(g, list_length(class->ec_members));
	bifang_foreach (const EquivalenceMember, m, class->ec_members)
		if (!m->em_is_child)
			add_key(g, e, (Node *) m->em_expr, m->em_relids);
}

static void
add_clause(Graph *g, const RestrictInfo *r)
{
	BfJoinEquality *e;

	if (!r->can_join || !OidIsValid(r->hashjoinoperator))
	{
		g->core.conditions[g->core.n_conditions++] = rels_of(g, r->required_relids);
		return;
	}
	e = new_equality(g, 2);
	add_key(g, e, get_leftop(r->clause), r->left_relids);
	add_key(g, e, get_rightop(r->clause), r->right_relids);
}

/* A range counts as an equality with a unique key, as if its intervals did not overlap. */
static bool
add_range(Graph *g, const RestrictInfo *from, const RestrictInfo *to)
{
	Relids sides[2];
	BfJoinEquality *e;

	if (!bifang_make_range(from, to, &sides[0], &sides[1]) || rels_of(g, sides[0]) == 0 ||
		rels_of(g, sides[1]) == 0)
		return false;
	e = new_equality(g, 2);
	for (; e->n < 2; e->n++)
	{
		const BfRelSet rels = rels_of(g, sides[e->n]);
		const RelOptInfo *rel = list_nth(g->rels, pg_rightmost_one_pos64(rels));
		const double tuples = Max(rel->tuples, rel->rows);

		e->keys[e->n] = (BfJoinKey){rels, e->n == 0 ? 0 : tuples, rel->rows, tuples};
		e->all |= rels;
	}
	return true;
}

/* Returns the conditions that are no part of a range. */
static List *
add_ranges(Graph *g, const List *clauses)
{
	List *rest = list_copy(clauses);

	bifang_foreach (RestrictInfo, from, clauses)
		bifang_foreach (RestrictInfo, to, clauses)
			if (from->can_join && to->can_join && list_member_ptr(rest, from) &&
				list_member_ptr(rest, to) && add_range(g, from, to))
				rest = list_delete_ptr(list_delete_ptr(rest, from), to);
	return rest;
}

/* A join that lies within one relation, or reaches beyond all, has no say in the order. */
static void
add_special(Graph *g, const SpecialJoinInfo *info)
{
	const BfSpecialJoin s = {info->jointype == JOIN_FULL   ? BF_SPECIAL_FULL
							 : info->jointype == JOIN_SEMI ? BF_SPECIAL_SEMI
							 : info->jointype == JOIN_ANTI ? BF_SPECIAL_ANTI
														   : BF_SPECIAL_LEFT,
							 rels_of(g, info->min_lefthand), rels_of(g, info->min_righthand)};

	if (s.left != 0 && s.right != 0 && (s.left & s.right) == 0)
		g->core.specials[g->core.n_specials++] = s;
}

static void
describe(Graph *g)
{
	BfJoinGraph *core = &g->core;
	List *clauses = NIL;

	bifang_foreach_node (RelOptInfo, rel, g->rels)
	{
		clauses = list_concat_unique_ptr(clauses, rel->joininfo);
		core->rows[core->n_rels] = rel->rows;
		core->lateral[core->n_rels++] = rels_of(g, rel->lateral_relids);
	}
	core->equalities =
		palloc((list_length(g->root->eq_classes) + list_length(clauses)) * sizeof(BfJoinEquality));
	core->conditions = palloc(list_length(clauses) * sizeof(BfRelSet));
	core->specials = palloc(list_length(g->root->join_info_list) * sizeof(BfSpecialJoin));
	bifang_foreach (EquivalenceClass, class, g->root->eq_classes)
		add_class(g, class);
	clauses = add_ranges(g, clauses);
	bifang_foreach (RestrictInfo, clause, clauses)
		add_clause(g, clause);
	bifang_foreach (SpecialJoinInfo, join, g->root->join_info_list)
		add_special(g, join);
}

/* Paths --------------------------------------------------------------------------------------- */

/* Returns NULL if the server does not allow one of the joins. */
static RelOptInfo *
make_joins(PlannerInfo *root, const List *rels, const BfJoinTree *t, bool is_last)
{
	RelOptInfo *a;
	RelOptInfo *b;
	RelOptInfo *join;

	if (t->sides[0] == NULL)
		return list_nth(rels, pg_rightmost_one_pos64(t->rels));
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
		join->rows = clamp_row_est(t->rows);
		bifang_foreach (Path, path, join->pathlist)
			path->rows = path->param_info == NULL ? join->rows : Min(path->rows, join->rows);
	}
	set_cheapest(join);
	return join;
}

static RelOptInfo *
search(PlannerInfo *root, const List *rels)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "join order", SIZE_MAX);
	const int n_known = list_length(root->join_rel_list);
	Graph g = {.root = root, .rels = rels};
	const BfJoinTree *best;
	RelOptInfo *join;

	describe(&g);
	BIFANG_CALL(bf_join_order, a, &g.core, &best);
	join = best == NULL ? NULL : make_joins(root, rels, best, true);
	bifang_arena_free(a);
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

	if (!bifang_vector_aggregates || !bifang_vector_joins || !bifang_plans_joins(root) ||
		list_length(rels) > BF_JOIN_RELS_MAX)
		return false;
	bifang_foreach_node (RelOptInfo, rel, rels)
	{
		cost += rel->cheapest_total_path->total_cost;
		reads_ours = reads_ours || bifang_rel_reads_ours(root, rel);
	}
	return reads_ours && cost >= BIFANG_VECTOR_COST_MIN;
}

RelOptInfo *
bifang_search_joins(PlannerInfo *root, List *rels)
{
	if (!is_for_vectors(root, rels))
		return NULL;
	/* A partial aggregate would leave itself and the joins above it to the executor. */
	bifang_forbid_eager_aggregation(root);
	return search(root, rels);
}
