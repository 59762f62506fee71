/*
 * pg/query/subquery/subquery.h: plans subqueries that the server would run for each row as joins.
 *
 * The query or its subquery reads one of our tables, and the two are correlated by equalities. The
 * subquery is grouped by its side of those, so that each row of the query meets at most one group:
 *
 *   SELECT ... FROM p, l WHERE p.size = 5 AND l.q < (SELECT 0.2 * avg(q) FROM t WHERE t.k = p.k)
 *
 *   SELECT ... FROM p, l, (SELECT avg(q), k FROM t
 *                          WHERE EXISTS (SELECT FROM p WHERE p.size = 5 AND p.k = t.k)
 *                          GROUP BY k) g
 *   WHERE p.size = 5 AND l.q < 0.2 * g.avg AND g.k = p.k
 *
 * The join is an inner one if the condition fails where the subquery has no row, and cannot raise
 * an error. Otherwise, and for a subquery among the results, it is a left join.
 *
 * An EXISTS that the server cannot pull up is a left join too, and becomes g.k IS NOT NULL.
 *
 * The server hashes the list of x IN (SELECT y ...) only if it is not correlated and is estimated
 * to fit in memory. So IN is expressed by EXISTS:
 *
 *   EXISTS (SELECT FROM list WHERE y = x) OR
 *   NULL AND CASE WHEN x IS NULL THEN EXISTS (SELECT FROM list)
 *                 ELSE EXISTS (SELECT FROM list WHERE y IS NULL) END
 *
 * The first line is enough where NULL counts as false. For NOT IN as a condition of WHERE, the
 * server makes that line an anti join.
 *
 * A join costs at most a few runs of the subquery over all keys, whatever was estimated, so usually
 * only the rewritten query is planned. Where the subquery may be much cheaper, because it runs for
 * few rows or looks up a key, both forms are planned and their costs decide. A subquery is left as
 * it is where the join could compute a failing expression for a row that it would not have met.
 *
 * Subqueries with ORDER BY and LIMIT, with a bound, or under LATERAL become top joins
 * (../README.md).
 */
#ifndef BIFANG_PG_QUERY_SUBQUERY_SUBQUERY_H
#define BIFANG_PG_QUERY_SUBQUERY_SUBQUERY_H

#include "postgres.h"

#include "nodes/parsenodes.h"
#include "nodes/plannodes.h"

/* Can an expression raise an error for some rows only? Columns of outer queries count too. */
extern bool bifang_may_fail(Node *node, void *context);
/*
 * Can the expression fail for ordinary values, as a division, a cast of text or a user's function
 * can? Users guard such expressions with conditions, but not a sum that might overflow.
 */
extern bool bifang_wants_guard(Node *node, void *context);
/* Can the expression fail other than by an overflow? */
extern bool bifang_fails_within_range(Node *node, void *context);
/* Does the expression convert a parameter or a constant, or divide by one, which can fail for all
 * rows? */
extern bool bifang_fails_by_parameter(Node *node, void *context);
/*
 * Returns a copy of a planned expression of an UPDATE or DELETE, without the subqueries that run
 * only to recheck concurrently updated rows.
 */
extern Node *bifang_without_rechecks(Node *node, void *context);
/* True if the entry is the generated subquery that supplies the candidate rows of a top-N join. */
extern bool bifang_entry_has_candidates(const RangeTblEntry *rte);
/* Replaces the unread results of the subqueries in FROM with NULL. See unused.c. */
extern void bifang_drop_unused_results(Query *q);
/* True if the privileges suffice for all columns that the plan reads. See plan.c. */
extern bool bifang_may_select_all(const PlannedStmt *stmt);
/* True if a cursor needs another plan, because this one's joins read settings of unknown names. */
extern bool bifang_joins_read_unknown_settings(const PlannedStmt *stmt);
/*
 * Returns the value of a LIMIT or OFFSET: 0 without the clause, and PG_INT32_MAX if it is unknown,
 * NULL, negative or greater than that.
 */
extern int64 bifang_row_count(Node *clause);

#endif
