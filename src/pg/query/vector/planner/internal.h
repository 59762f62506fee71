/*
 * pg/query/vector/planner/internal.h: makes the planner choose plans that suit vectors.
 *
 * The plan has only the server's own nodes, and runs as it is if vectors decline it. Four things
 * differ, and only in queries that read one of our tables:
 *
 *   scans.c        no parallel workers where threads do the work
 *   joins.c        hash joins, at the cost that they have on vectors, in place of nested loops
 *   order.c        the order of the joins
 *   keep_order.c   the rows keep the order of a sorted view
 */
#ifndef BIFANG_PG_QUERY_VECTOR_PLANNER_INTERNAL_H
#define BIFANG_PG_QUERY_VECTOR_PLANNER_INTERNAL_H

#include "postgres.h"

#include "optimizer/paths.h"

#include "engine/plan/join_order.h"

/* Does a base relation or a join read one of our tables? NULL: any. See relations.c. */
extern bool bifang_rel_reads_ours(PlannerInfo *root, const RelOptInfo *rel);

/* True if the extension may change the query's join methods and order. See joins.c. */
extern bool bifang_plans_joins(const PlannerInfo *root);
/* Makes a hash clause of an equality that holds for all pairs. See joins.c. */
extern RestrictInfo *bifang_true_hash_clause(Expr *equality);
/*
 * If two conditions bound one expression from below and from above, by the same other relations,
 * sets the relations of the expression and those of its bounds. See joins.c.
 */
extern bool bifang_make_range(const RestrictInfo *from, const RestrictInfo *to, Relids *points,
							  Relids *intervals);

/* Keeps a base relation, and so all joins with it, out of parallel workers. See scans.c. */
extern void bifang_forbid_workers(RelOptInfo *rel);

/*
 * Returns the relation in FROM whose order the query's rows must follow: the first with a written
 * order. NULL if there is none, or if the result cannot show the order. See leading.c.
 */
extern RelOptInfo *bifang_leading_rel(PlannerInfo *root);

#endif
