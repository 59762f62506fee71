/*
 * pg/query/vector/planner/internal.h: makes the planner choose plans that suit vectors.
 *
 * The plan has only the server's own nodes, and runs as it is if vectors decline it. Three things
 * differ, and only in queries that read one of our tables:
 *
 *   scans.c   no parallel workers where threads do the work
 *   joins.c   hash joins, at the cost that they have on vectors, in place of nested loops
 *   order.c   the order of the joins
 */
#ifndef BIFANG_PG_QUERY_VECTOR_PLANNER_INTERNAL_H
#define BIFANG_PG_QUERY_VECTOR_PLANNER_INTERNAL_H

#include "postgres.h"

#include "optimizer/paths.h"

#include "engine/plan/join_order.h"

/* Does a base relation or a join read one of our tables? See relations.c. */
extern bool bifang_rel_reads_ours(PlannerInfo *root, const RelOptInfo *rel);

/* True if the extension may change the query's join methods and order. See joins.c. */
extern bool bifang_plans_joins(const PlannerInfo *root);

#endif
