/*
 * pg/query/vector/planner/estimate.c: which joins are legal, and how many rows they have.
 *
 * The server takes the conditions of a join for independent, and a filtered key for a sample of all
 * keys. On star schemas both make estimates far too low. Here the keys between two sides together
 * have no more values than a table has rows, and a filter is taken to keep the keys in use as much
 * as it keeps any.
 */
#include "pg/query/vector/planner/internal.h"

#include <math.h>

#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "port/pg_bitutils.h"
#include "utils/selfuncs.h"

/* Of a condition that is no equality. */
#define CONDITION_PART 0.3
#define ANTI_PART 0.5

/* One side of an equality. */
typedef struct Member
{
	BifangRels rels;
	double values; /* different ones in the whole table; 0: unknown */
	double rows;   /* after the table's own conditions */
	double tuples; /* before them */
} Member;

typedef struct Equality
{
	BifangRels all;
	int n;
	Member members[FLEXIBLE_ARRAY_MEMBER];
} Equality;

/* An outer, semi or anti join. */
typedef struct Special
{
	JoinType type;
	BifangRels left;
	BifangRels right;
} Special;

struct BifangJoinGraph
{
	PlannerInfo *root;
	const List *rels;
	List *equalities;
	List *conditions; /* BifangRels *, of the others */
	List *specials;
	BifangRels neighbours[BIFANG_RELS_MAX]; /* by equalities */
	BifangRels lateral[BIFANG_RELS_MAX];	/* what each needs before it */
	BifangRels with_lateral;
};

/* The graph ----------------------------------------------------------------------------------- */

static BifangRels
rels_of(const BifangJoinGraph *g, const Bitmapset *relids)
{
	BifangRels rels = 0;

	for (int i = 0; i < list_length(g->rels); i++)
		rels |= (BifangRels) bms_overlap(relids, list_nth_node(RelOptInfo, g->rels, i)->relids)
				<< i;
	return rels;
}

static Member
member_of(const BifangJoinGraph *g, Node *e, const Bitmapset *relids)
{
	Member m = {rels_of(g, relids)};
	VariableStatData data;
	bool is_guess;

	if (m.rels == 0)
		return m;
	examine_variable(g->root, e, 0, &data);
	m.values = get_variable_numdistinct(&data, &is_guess);
	m.values = is_guess ? 0 : m.values;
	m.rows = list_nth_node(RelOptInfo, g->rels, pg_rightmost_one_pos64(m.rels))->rows;
	m.tuples = Max(data.rel != NULL ? data.rel->tuples : 0, m.rows);
	ReleaseVariableStats(data);
	return m;
}

static Equality *
new_equality(BifangJoinGraph *g, int n_max)
{
	g->equalities =
		lappend(g->equalities, palloc0(offsetof(Equality, members) + n_max * sizeof(Member)));
	return llast(g->equalities);
}

static void
add_member(Equality *e, Member m)
{
	e->members[e->n] = m;
	e->n += m.rels != 0;
	e->all |= m.rels;
}

static void
add_class(BifangJoinGraph *g, const EquivalenceClass *class)
{
	Equality *e = new_equality(g, list_length(class->ec_members));
	ListCell *lc;

	foreach (lc, class->ec_members)
	{
		const EquivalenceMember *m = lfirst(lc);

		if (!m->em_is_child)
			add_member(e, member_of(g, (Node *) m->em_expr, m->em_relids));
	}
}

static void
add_clause(BifangJoinGraph *g, const RestrictInfo *r)
{
	Equality *e;

	if (!r->can_join || !OidIsValid(r->hashjoinoperator))
	{
		g->conditions = lappend(g->conditions, palloc(sizeof(BifangRels)));
		*(BifangRels *) llast(g->conditions) = rels_of(g, r->required_relids);
		return;
	}
	e = new_equality(g, 2);
	add_member(e, member_of(g, get_leftop(r->clause), r->left_relids));
	add_member(e, member_of(g, get_rightop(r->clause), r->right_relids));
}

/* Those that lie within one relation, or reach beyond all, have no say in the order. */
static void
add_specials(BifangJoinGraph *g)
{
	ListCell *lc;

	foreach (lc, g->root->join_info_list)
	{
		const SpecialJoinInfo *info = lfirst(lc);
		const Special s = {info->jointype, rels_of(g, info->min_lefthand),
						   rels_of(g, info->min_righthand)};

		if (s.left != 0 && s.right != 0 && (s.left & s.right) == 0)
			g->specials = lappend(g->specials, memcpy(palloc(sizeof s), &s, sizeof s));
	}
}

BifangJoinGraph *
bifang_join_graph(PlannerInfo *root, const List *rels)
{
	BifangJoinGraph *g = palloc0(sizeof *g);
	List *clauses = NIL;
	ListCell *lc;

	g->root = root;
	g->rels = rels;
	foreach (lc, root->eq_classes)
		if (!lfirst_node(EquivalenceClass, lc)->ec_has_const &&
			pg_popcount64(rels_of(g, lfirst_node(EquivalenceClass, lc)->ec_relids)) > 1)
			add_class(g, lfirst(lc));
	foreach (lc, rels)
	{
		const int i = foreach_current_index(lc);

		clauses = list_concat_unique_ptr(clauses, lfirst_node(RelOptInfo, lc)->joininfo);
		g->lateral[i] = rels_of(g, lfirst_node(RelOptInfo, lc)->lateral_relids);
		g->with_lateral |= (BifangRels) (g->lateral[i] != 0) << i;
	}
	foreach (lc, clauses)
		add_clause(g, lfirst(lc));
	foreach (lc, g->equalities)
		for (int i = 0; i < list_length(rels); i++)
			g->neighbours[i] |=
				(((Equality *) lfirst(lc))->all >> i & 1) != 0 ? ((Equality *) lfirst(lc))->all : 0;
	add_specials(g);
	return g;
}

/* Legality ------------------------------------------------------------------------------------ */

static bool
is_within(BifangRels part, BifangRels whole)
{
	return (part & ~whole) == 0;
}

/* Sets *found to the special join that joining the two performs. The rules are stricter than the
 * server's: a right side is complete before anything else joins it. */
static bool
find_special(const BifangJoinGraph *g, BifangRels a, BifangRels b, const Special **found)
{
	ListCell *lc;

	*found = NULL;
	foreach (lc, g->specials)
	{
		const Special *s = lfirst(lc);
		const BifangRels both = s->left | s->right;
		const bool touches_left =
			s->type == JOIN_FULL && ((a | b) & s->left) != 0 && !is_within(a | b, s->left);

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

static BifangRels
union_over(const BifangRels *sets, BifangRels rels)
{
	BifangRels all = 0;

	for (; rels != 0; rels &= rels - 1)
		all |= sets[pg_rightmost_one_pos64(rels)];
	return all;
}

/* Sets the member of each side with the fewest values. Returns false unless both have one. */
static bool
find_members(const Equality *e, BifangRels a, BifangRels b, const Member **found)
{
	found[0] = found[1] = NULL;
	for (const Member *m = e->members; m < e->members + e->n; m++)
	{
		const int side = is_within(m->rels, a) ? 0 : is_within(m->rels, b) ? 1 : -1;

		if (side >= 0 &&
			(found[side] == NULL ||
			 (m->values > 0 && (found[side]->values == 0 || m->values < found[side]->values))))
			found[side] = m;
	}
	return found[0] != NULL && found[1] != NULL;
}

BifangLink
bifang_join_link(const BifangJoinGraph *g, BifangRels a, BifangRels b)
{
	const BifangRels needed = union_over(g->lateral, (a | b) & g->with_lateral);
	const Member *members[2];
	const Special *special;
	ListCell *lc;

	if (!is_within(needed, a | b) || !find_special(g, a, b, &special))
		return BIFANG_LINK_ILLEGAL;
	foreach (lc, (union_over(g->neighbours, a) & b) != 0 ? g->equalities : NIL)
		if ((((Equality *) lfirst(lc))->all & a) != 0 && find_members(lfirst(lc), a, b, members))
			return BIFANG_LINK_EQUAL;
	return BIFANG_LINK_CROSS;
}

/* Rows ---------------------------------------------------------------------------------------- */

/* One of so many pairs has equal keys. Where a filtered side has more values than the other uses,
 * the filter may keep a sample of all values or just those in use. This is the geometric mean. */
static double
values_of(const Member *x, const Member *y)
{
	if (x->values == 0 || y->values == 0)
		return x->values + y->values > 0 ? x->values + y->values : Min(x->tuples, y->tuples);
	if (x->values < y->values)
		return values_of(y, x);
	return sqrt(x->values * Max(y->values, Min(x->values, x->rows)));
}

static double
part_of_pairs(const BifangJoinGraph *g, BifangRels a, BifangRels b)
{
	const Member *members[2];
	double values = 1;
	double values_max = 1;
	double part = 1;
	ListCell *lc;

	foreach (lc, g->equalities)
		if (find_members(lfirst(lc), a, b, members))
		{
			const double own = Max(values_of(members[0], members[1]), 1);

			values *= own;
			values_max = Max(Max(values_max, own), Max(members[0]->tuples, members[1]->tuples));
		}
	foreach (lc, g->conditions)
	{
		const BifangRels rels = *(BifangRels *) lfirst(lc);

		part *= is_within(rels, a | b) && !is_within(rels, a) && !is_within(rels, b)
					? CONDITION_PART
					: 1;
	}
	return part / Min(values, values_max);
}

double
bifang_join_rows(const BifangJoinGraph *g, BifangJoined a, BifangJoined b)
{
	const double pairs = a.rows * b.rows * part_of_pairs(g, a.rels, b.rels);
	const Special *special;
	double left;

	(void) find_special(g, a.rels, b.rels, &special);
	if (special == NULL)
		return clamp_row_est(pairs);
	left = is_within(special->left, a.rels) ? a.rows : b.rows;
	if (special->type == JOIN_SEMI || special->type == JOIN_ANTI)
		return clamp_row_est(special->type == JOIN_SEMI ? Min(left, pairs)
														: Max(left - pairs, left * ANTI_PART));
	return clamp_row_est(Max(pairs, special->type == JOIN_FULL ? a.rows + b.rows : left));
}
