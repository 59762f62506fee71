/*
 * pg/query/vector/planner/planner.h: makes the planner choose plans that suit vectors.
 *
 * The plan has only the server's own nodes, and runs as it is if vectors decline it. Three things
 * differ, and only in queries that read one of our tables:
 *
 *   scans.c   no parallel workers where threads do the work
 *   joins.c   hash joins, at the cost that they have on vectors, in place of nested loops
 *   order.c   the order of the joins, by the estimates of estimate.c
 */
#ifndef BIFANG_PG_QUERY_VECTOR_PLANNER_PLANNER_H
#define BIFANG_PG_QUERY_VECTOR_PLANNER_PLANNER_H

/* Once, when the library is loaded. */
extern void bifang_vector_planner_init(void);

#endif
