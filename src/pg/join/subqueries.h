/*
 * pg/join/subqueries.h: plans a correlated aggregate of one of our tables as a join.
 *
 *   SELECT ... FROM p, l WHERE p.size = 5 AND l.q < (SELECT 0.2 * avg(q) FROM t WHERE t.k = p.k)
 *
 *   SELECT ... FROM p, l, (SELECT avg(q), k FROM t
 *                          WHERE EXISTS (SELECT FROM p WHERE p.size = 5 AND p.k = t.k)
 *                          GROUP BY k) g
 *   WHERE p.size = 5 AND l.q < 0.2 * g.avg AND g.k = p.k
 *
 * The server runs such a subquery once for each row, which needs an index. Both forms are planned,
 * and their costs decide.
 *
 * The join is an inner one, so the condition must fail where the subquery has no row. It computes
 * the aggregates and the condition for rows that the query would not, so those must raise no error.
 */
#ifndef BIFANG_PG_JOIN_SUBQUERIES_H
#define BIFANG_PG_JOIN_SUBQUERIES_H

/* Once, when the library is loaded. */
extern void bifang_subqueries_init(void);

#endif
