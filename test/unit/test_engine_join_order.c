/*
 * The order of joins: legal, without needless cross joins, and with the small joins first.
 */
#include "engine/plan/join_order.h"

#include "unit/lib/runner.h"

#define REL(i) ((BfRelSet) 1 << (i))

typedef struct Query
{
	BfJoinGraph g;
	BfJoinEquality equalities[BF_JOIN_RELS_MAX];
	BfJoinKey keys[BF_JOIN_RELS_MAX][2];
} Query;

/* A table of facts, and n - 1 dimensions of 1000 rows. A filter leaves 10 rows of the last one. */
static void
star(Query *q, int32_t n)
{
	*q = (Query){.g = {.n_rels = n, .rows = {1e6}, .n_equalities = n - 1}};
	q->g.equalities = q->equalities;
	for (int32_t i = 1; i < n; i++)
	{
		q->g.rows[i] = i == n - 1 ? 10 : 1000;
		q->keys[i][0] = (BfJoinKey){REL(0), 1000, 1e6, 1e6};
		q->keys[i][1] = (BfJoinKey){REL(i), 1000, q->g.rows[i], 1000};
		q->equalities[i - 1] = (BfJoinEquality){REL(0) | REL(i), 2, q->keys[i]};
	}
}

/* The smallest join in the tree that has the relation. */
static const BfJoinTree *
first_join_of(const BfJoinTree *t, int32_t rel)
{
	for (;;)
	{
		const BfJoinTree *side = t->sides[(t->sides[1]->rels & REL(rel)) != 0];

		if (side->sides[0] == NULL)
			return t;
		t = side;
	}
}

TEST(engine_join_order_takes_the_filtered_dimension_first)
{
	static const int32_t sizes[] = {2, 5, 12, 13, BF_JOIN_RELS_MAX};

	for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++)
	{
		const BfJoinTree *t;
		Query q;

		star(&q, sizes[i]);
		REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
		REQUIRE(t != NULL);
		EXPECT(t->rels == REL(sizes[i]) - 1 && t->n_crossed == 0 && t->rows == 10000);
		EXPECT(first_join_of(t, 0)->rels == (REL(0) | REL(sizes[i] - 1)));
	}
}

/* Less than one row is expected from the start, but that may be far too low. */
TEST(engine_join_order_multiplies_rows_last)
{
	for (int32_t many = 1; many <= 2; many++)
	{
		const BfJoinTree *t;
		Query q;

		star(&q, 4);
		q.g.rows[0] = q.g.rows[3] = q.keys[3][1].rows = 1;
		q.g.rows[many] = q.keys[many][1].rows = q.keys[many][1].tuples = 1400;
		q.g.rows[3 - many] = q.keys[3 - many][1].rows = 100;
		REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
		EXPECT(first_join_of(t, many) == t);
	}
}

TEST(engine_join_order_respects_special_joins)
{
	BfSpecialJoin special = {BF_SPECIAL_LEFT, REL(0) | REL(1), REL(2)};
	const BfJoinTree *t;
	Query q;

	star(&q, 3);
	q.g.n_specials = 1;
	q.g.specials = &special;
	REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
	EXPECT(first_join_of(t, 2) == t && t->rows == 1e6);
	special.kind = BF_SPECIAL_SEMI;
	REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
	EXPECT(t->rows == 10000);
	special.kind = BF_SPECIAL_ANTI;
	REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
	EXPECT(t->rows == 990000);
}

TEST(engine_join_order_crosses_only_what_nothing_connects)
{
	const BfJoinTree *t;
	Query q;

	star(&q, 4);
	q.g.n_equalities--;
	REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
	EXPECT_EQ(t->n_crossed, 1);
	/* No first pair has all that its members refer to. */
	for (int32_t i = 0; i < 4; i++)
		q.g.lateral[i] = REL((i + 1) % 4);
	REQUIRE_OK(bf_join_order(test_arena(), &q.g, &t, &test_err));
	EXPECT(t == NULL);
}
