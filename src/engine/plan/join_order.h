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
/*
 * The costs of inserting a row into a hash table and of probing it, in units of an operator call.
 */
#define BF_BUILD_ROW_COST 2.0
#define BF_PROBE_ROW_COST 0.5

/* A set of relations, with a bit for each position. */
typedef uint64_t BfRelSet;

/* One side of an equality. */
typedef struct BfJoinKey
{
	BfRelSet rels;
	double values; /* number of distinct values in the whole table; 0 if unknown */
	double rows;   /* the table's rows after its own conditions */
	double tuples; /* the table's rows before its own conditions */
} BfJoinKey;

/* An equivalence class: join keys that must all be equal. */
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

/* An outer, semi or anti join, with the relations that each of its sides must contain. */
typedef struct BfSpecialJoin
{
	BfSpecialJoinKind kind;
	BfRelSet left;
	BfRelSet right;
} BfSpecialJoin;

/* The relations of a query and the join conditions between them. The arrays are borrowed. */
typedef struct BfJoinGraph
{
	int32_t n_rels;
	double rows[BF_JOIN_RELS_MAX];
	/* For each relation, the relations that it references laterally. */
	BfRelSet lateral[BF_JOIN_RELS_MAX];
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
	int32_t n_crossed; /* number of joins in the tree that have no equality */
	double cost;
	const struct BfJoinTree *sides[2]; /* the join's two inputs; NULL for a single relation */
} BfJoinTree;

/* Chooses a join tree for the graph. *out is NULL if no legal tree was found. */
extern BfStatus
bf_join_order(BfArena *a, const BfJoinGraph *g, const BfJoinTree **out, BfError *err) BF_MUST_CHECK;

#endif
