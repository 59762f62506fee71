/*
 * pg/query/vector/planner/internal.h: makes the planner choose plans that suit vectors.
 *
 * The plan has only the server's own nodes, and runs as it is if vectors decline it. Three things
 * differ, and only in queries that read one of our tables:
 *
 *   scans.c   no parallel workers where threads do the work
 *   joins.c   hash joins, at the cost that they have on vectors, in place of nested loops
 *   order.c   the order of the joins, by the estimates of estimate.c
 */
#ifndef BIFANG_PG_QUERY_VECTOR_PLANNER_INTERNAL_H
#define BIFANG_PG_QUERY_VECTOR_PLANNER_INTERNAL_H

#include "postgres.h"

#include "optimizer/paths.h"

/* relations.c: does a base relation or a join read one of our tables? */
extern bool bifang_rel_reads_ours(PlannerInfo *root, const RelOptInfo *rel);

/* joins.c */

/* What a row costs in the table, and on the other side, in units of cpu_operator_cost. */
#define BIFANG_BUILD_ROW_COST 2.0
#define BIFANG_PROBE_ROW_COST 0.5

/* May the query's joins be changed? */
extern bool bifang_plans_joins(const PlannerInfo *root);

/* order.c */

/* estimate.c */

/* Some of the relations that are being joined, by their positions. */
typedef uint64 BifangRels;

#define BIFANG_RELS_MAX 63

typedef struct BifangJoinGraph BifangJoinGraph;

/* A relation that the planner joins, or a join of such. */
typedef struct BifangJoined
{
	BifangRels rels;
	double rows;
} BifangJoined;

typedef enum BifangLink
{
	BIFANG_LINK_ILLEGAL,
	BIFANG_LINK_CROSS, /* no equality connects the two */
	BIFANG_LINK_EQUAL
} BifangLink;

extern BifangJoinGraph *bifang_join_graph(PlannerInfo *root, const List *rels);
/* Can the two be joined, and how? */
extern BifangLink bifang_join_link(const BifangJoinGraph *g, BifangRels a, BifangRels b);
/* The rows of a join that is legal. */
extern double bifang_join_rows(const BifangJoinGraph *g, BifangJoined a, BifangJoined b);

#endif
