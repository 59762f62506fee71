/*
 * engine/plan/join_order.h: chooses the order of a query's joins.
 *
 * The host describes the relations and their conditions as a graph, and makes its own paths only
 * for the tree that comes back. A few relations get the best tree of any shape. Of many, the two
 * whose join is the smallest are joined again and again. A tree with fewer joins that lack an
 * equality always wins, whatever the estimates say.
 *
 * PostgreSQL takes the conditions of a join for independent, and a filtered key for a sample of all
 * keys. On star schemas both make estimates far too low. Here the keys between two sides together
 * have no more values than a table has rows, and a filter is taken to keep the keys in use as much
 * as it keeps any.
 */
#ifndef BF_ENGINE_PLAN_JOIN_ORDER_H
#define BF_ENGINE_PLAN_JOIN_ORDER_H

#include "base/arena.h"

#define BF_JOIN_RELS_MAX 63
/* The cost of a row in the hash table, and of one that probes it, in calls of an operator. */
#define BF_BUILD_ROW_COST 2.0
#define BF_PROBE_ROW_COST 0.5

/* A set of relations, with a bit for each position. */
typedef uint64_t BfRelSet;

/* One side of an equality. */
typedef struct BfJoinKey
{
	BfRelSet rels;
	double values; /* different ones in the whole table; 0: unknown */
	double rows;   /* after the table's own conditions */
	double tuples; /* before them */
} BfJoinKey;

/* Keys that are all equal. */
typedef struct BfJoinEquality
{
	BfRelSet all;
	int32_t n;
	BfJoinKey *keys;
} BfJoinEquality;

typedef enum BfSpecialJoinKind
{
	BF_SPECIAL_LEFT,
	BF_SPECIAL_FULL,
	BF_SPECIAL_SEMI,
	BF_SPECIAL_ANTI
} BfSpecialJoinKind;

/* A join that is no inner one, with the relations that each of its sides must have. */
typedef struct BfSpecialJoin
{
	BfSpecialJoinKind kind;
	BfRelSet left;
	BfRelSet right;
} BfSpecialJoin;

/* The arrays are borrowed. */
typedef struct BfJoinGraph
{
	int32_t n_rels;
	double rows[BF_JOIN_RELS_MAX];
	BfRelSet lateral[BF_JOIN_RELS_MAX]; /* the relations that each one refers to */
	int32_t n_equalities;
	BfJoinEquality *equalities;
	int32_t n_conditions;
	BfRelSet *conditions; /* the relations of each condition that is no equality */
	int32_t n_specials;
	BfSpecialJoin *specials;
} BfJoinGraph;

typedef struct BfJoinTree
{
	BfRelSet rels;
	double rows;
	int32_t n_crossed; /* joins without an equality */
	double cost;
	const struct BfJoinTree *sides[2]; /* NULL: it is one relation */
} BfJoinTree;

/* *out is NULL if no legal tree was found. */
extern BfStatus
bf_join_order(BfArena *a, const BfJoinGraph *g, const BfJoinTree **out, BfError *err) BF_MUST_CHECK;

#endif
