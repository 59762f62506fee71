/*
 * engine/plan/join_order.c: see join_order.h.
 */
#include "engine/plan/join_order.h"

#include <math.h>

/* The part of the pairs that a condition keeps which is no equality. */
#define CONDITION_PART 0.3
/* An anti join keeps at least this part of its rows. */
#define ANTI_PART 0.5
/* Fractions of a row still tell a join that drops rows from one that multiplies them. */
#define ROWS_MIN 1e-9
#define ROWS_MAX 1e100
/* The search of all trees takes 3^n steps. */
#define SEARCHED_RELS_MAX 12
#define RESULT_ROW_COST 1.0

typedef struct Search
{
	const BfJoinGraph *g;
	BfArena *arena;
	BfRelSet neighbours[BF_JOIN_RELS_MAX]; /* by equalities */
	BfRelSet with_lateral;
	BfJoinTree *leaves;
} Search;

typedef enum Link
{
	LINK_ILLEGAL,
	LINK_CROSS, /* no equality connects the two sides */
	LINK_EQUAL
} Link;

/* Legality ------------------------------------------------------------------------------------ */

static bool
is_within(BfRelSet part, BfRelSet whole)
{
	return (part & ~whole) == 0;
}

/* Sets *found to the special join that joining the two performs, if any. Returns false if the join
 * is illegal. The rules are stricter than PostgreSQL's: a right side is complete before anything
 * else joins it. */
static bool
find_special(const BfJoinGraph *g, BfRelSet a, BfRelSet b, const BfSpecialJoin **found)
{
	*found = NULL;
	for (int32_t i = 0; i < g->n_specials; i++)
	{
		const BfSpecialJoin *s = &g->specials[i];
		const BfRelSet both = s->left | s->right;
		const bool touches_left =
			s->kind == BF_SPECIAL_FULL && ((a | b) & s->left) != 0 && !is_within(a | b, s->left);

		if ((!touches_left && (((a | b) & s->right) == 0 || is_within(a | b, s->right))) ||
			is_within(both, a) || is_within(both, b))
			continue;
		if (*found != NULL || !((is_within(s->left, a) && is_within(s->right, b)) ||
								(is_within(s->left, b) && is_within(s->right, a))))
			return false;
		*found = s;
	}
	return true;
}

static BfRelSet
union_over(const BfRelSet *sets, BfRelSet rels)
{
	BfRelSet all = 0;

	for (; rels != 0; rels &= rels - 1)
		all |= sets[__builtin_ctzll(rels)];
	return all;
}

/* Finds the key of each side that has the fewest values. Returns false unless both have a key. */
static bool
find_keys(const BfJoinEquality *e, BfRelSet a, BfRelSet b, const BfJoinKey **found)
{
	found[0] = found[1] = NULL;
	for (const BfJoinKey *k = e->keys; k < e->keys + e->n; k++)
	{
		const int side = is_within(k->rels, a) ? 0 : is_within(k->rels, b) ? 1 : -1;

		if (side >= 0 &&
			(found[side] == NULL ||
			 (k->values > 0 && (found[side]->values == 0 || k->values < found[side]->values))))
			found[side] = k;
	}
	return found[0] != NULL && found[1] != NULL;
}

static Link
link_of(const Search *s, BfRelSet a, BfRelSet b)
{
	const BfJoinGraph *g = s->g;
	const BfRelSet needed = union_over(g->lateral, (a | b) & s->with_lateral);
	const BfSpecialJoin *special;
	const BfJoinKey *keys[2];

	if (!is_within(needed, a | b) || !find_special(g, a, b, &special))
		return LINK_ILLEGAL;
	if ((union_over(s->neighbours, a) & b) == 0)
		return LINK_CROSS;
	for (int32_t i = 0; i < g->n_equalities; i++)
		if ((g->equalities[i].all & a) != 0 && find_keys(&g->equalities[i], a, b, keys))
			return LINK_EQUAL;
	return LINK_CROSS;
}

/* Rows ---------------------------------------------------------------------------------------- */

static double
least(double x, double y)
{
	return x < y ? x : y;
}

static double
greatest(double x, double y)
{
	return x > y ? x : y;
}

/* One of so many pairs has equal keys. If a filtered side has more values than the other uses, the
 * filter may keep a sample of all values or just those in use. The result is the geometric mean. */
static double
values_of(const BfJoinKey *x, const BfJoinKey *y)
{
	const BfJoinKey *more = x->values < y->values ? y : x;
	const BfJoinKey *fewer = x->values < y->values ? x : y;

	if (fewer->values == 0)
		return more->values > 0 ? more->values : least(x->tuples, y->tuples);
	return sqrt(more->values * greatest(fewer->values, least(more->values, more->rows)));
}

static double
part_of_pairs(const BfJoinGraph *g, BfRelSet a, BfRelSet b)
{
	const BfJoinKey *keys[2];
	double values = 1;
	double values_max = 1;
	double part = 1;

	for (int32_t i = 0; i < g->n_equalities; i++)
		if (find_keys(&g->equalities[i], a, b, keys))
		{
			const double own = greatest(values_of(keys[0], keys[1]), 1);

			values *= own;
			values_max =
				greatest(greatest(values_max, own), greatest(keys[0]->tuples, keys[1]->tuples));
		}
	for (int32_t i = 0; i < g->n_conditions; i++)
		if (is_within(g->conditions[i], a | b) && !is_within(g->conditions[i], a) &&
			!is_within(g->conditions[i], b))
			part *= CONDITION_PART;
	return part / least(values, values_max);
}

/* For a legal join. */
static double
exact_rows(const BfJoinGraph *g, const BfJoinTree *a, const BfJoinTree *b)
{
	const double pairs = a->rows * b->rows * part_of_pairs(g, a->rels, b->rels);
	const BfSpecialJoin *special;
	double left;

	(void) find_special(g, a->rels, b->rels, &special);
	if (special == NULL)
		return pairs;
	left = is_within(special->left, a->rels) ? a->rows : b->rows;
	if (special->kind == BF_SPECIAL_SEMI)
		return least(left, pairs);
	if (special->kind == BF_SPECIAL_ANTI)
		return greatest(left - pairs, left * ANTI_PART);
	return greatest(pairs, special->kind == BF_SPECIAL_FULL ? a->rows + b->rows : left);
}

/* Searching ----------------------------------------------------------------------------------- */

/* `rows` are those of the join if they are known, else 0. An illegal join has no relations. */
static BfJoinTree
join_of(const Search *s, const BfJoinTree *a, const BfJoinTree *b, double rows)
{
	const Link link = link_of(s, a->rels, b->rels);
	BfJoinTree t = {a->rels | b->rels, rows, a->n_crossed + b->n_crossed + (link == LINK_CROSS),
					.sides = {a, b}};

	if (link == LINK_ILLEGAL)
		return (BfJoinTree){0};
	if (rows <= 0)
		t.rows = greatest(least(exact_rows(s->g, a, b), ROWS_MAX), ROWS_MIN);
	t.cost = a->cost + b->cost + least(a->rows, b->rows) * BF_BUILD_ROW_COST +
			 t.rows * RESULT_ROW_COST +
			 (link == LINK_CROSS ? a->rows * b->rows : a->rows + b->rows) * BF_PROBE_ROW_COST;
	return t;
}

static bool
beats(const BfJoinTree *t, const BfJoinTree *best)
{
	return t->rels != 0 && (best->rels == 0 || t->n_crossed < best->n_crossed ||
							(t->n_crossed == best->n_crossed && t->cost < best->cost));
}

/* All trees of a set share one estimate, which is that of its first with the fewest cross joins. */
static BfStatus
search_all(const Search *s, const BfJoinTree **out, BfError *err)
{
	const BfRelSet all = ((BfRelSet) 1 << s->g->n_rels) - 1;
	BfJoinTree *best;

	BF_NEW(s->arena, best, all + 1, err);
	for (int32_t i = 0; i < s->g->n_rels; i++)
		best[s->leaves[i].rels] = s->leaves[i];
	for (BfRelSet set = 1; set <= all; set++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(s->arena), err));
		for (BfRelSet part = (set - 1) & set; part > (set ^ part); part = (part - 1) & set)
		{
			const BfJoinTree *a = &best[part];
			const BfJoinTree *b = &best[set ^ part];
			const BfJoinTree bound = {set, .n_crossed = a->n_crossed + b->n_crossed,
									  .cost = a->cost + b->cost};
			BfJoinTree t;

			if (a->rels == 0 || b->rels == 0 || !beats(&bound, &best[set]))
				continue;
			t = join_of(s, a, b, bound.n_crossed < best[set].n_crossed ? 0 : best[set].rows);
			best[set] = beats(&t, &best[set]) ? t : best[set];
		}
	}
	*out = best[all].rels != 0 ? &best[all] : NULL;
	return BF_OK;
}

/* The join of two of the trees that adds no cross join if it can, and has the fewest rows. */
static BfJoinTree
smallest_join(const Search *s, const BfJoinTree *const *trees, int32_t n)
{
	BfJoinTree best = {0};
	BfJoinTree best_step = {0};

	for (int32_t i = 0; i < n; i++)
		for (int32_t k = 0; k < i; k++)
		{
			const BfJoinTree t = join_of(s, trees[i], trees[k], 0);
			const BfJoinTree step = {
				t.rels, .n_crossed = t.n_crossed - trees[i]->n_crossed - trees[k]->n_crossed,
				.cost = t.rows};

			if (!beats(&step, &best_step))
				continue;
			best = t;
			best_step = step;
		}
	return best;
}

static BfStatus
search_greedily(const Search *s, const BfJoinTree **out, BfError *err)
{
	const BfJoinTree *trees[BF_JOIN_RELS_MAX] = {0};

	for (int32_t i = 0; i < s->g->n_rels; i++)
		trees[i] = &s->leaves[i];
	for (int32_t n = s->g->n_rels; n > 1; n--)
	{
		int32_t n_others = 0;
		BfJoinTree *best;

		BF_TRY(bf_check_cancel(bf_arena_host(s->arena), err));
		BF_NEW_RAW(s->arena, best, 1, err);
		*best = smallest_join(s, trees, n);
		if (best->rels == 0)
			return BF_OK;
		for (int32_t i = 0; i < n; i++)
			if (!is_within(trees[i]->rels, best->rels))
				trees[n_others++] = trees[i];
		trees[n_others] = best;
	}
	*out = trees[0];
	return BF_OK;
}

BfStatus
bf_join_order(BfArena *a, const BfJoinGraph *g, const BfJoinTree **out, BfError *err)
{
	Search s = {.g = g, .arena = a};

	BF_ASSERT(g->n_rels > 0 && g->n_rels <= BF_JOIN_RELS_MAX);
	BF_NEW(a, s.leaves, g->n_rels, err);
	for (int32_t i = 0; i < g->n_rels; i++)
	{
		s.leaves[i] = (BfJoinTree){.rels = (BfRelSet) 1 << i, .rows = greatest(g->rows[i], 1)};
		s.with_lateral |= (BfRelSet) (g->lateral[i] != 0) << i;
		for (int32_t k = 0; k < g->n_equalities; k++)
			s.neighbours[i] |= (g->equalities[k].all >> i & 1) != 0 ? g->equalities[k].all : 0;
	}
	*out = NULL;
	return (g->n_rels <= SEARCHED_RELS_MAX ? search_all : search_greedily)(&s, out, err);
}
