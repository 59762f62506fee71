/*
 * pg/aggregate/aggregate.h: GROUP BY, aggregates and DISTINCT on vectors.
 *
 *   Finalize Aggregate                  the server's: merges, spills to disk, tests HAVING
 *     [Gather] [Append]
 *       Custom Scan (Vector Aggregate)  conditions, keys and folds over whole batches
 *         Foreign Scan                  gives batches instead of rows
 *
 * Our node gives partial states, as a parallel worker's aggregate does, and may give several for a
 * group. That one freedom does the hard work: when memory is full it gives what it has and starts
 * over; keys are told apart by their bytes, whatever their type calls equal; and of a batch that
 * can't be computed exactly, each row goes through the server's own expressions, with their errors,
 * and becomes a state of its own.
 *
 * Where it can, the node completes its groups, in temporary files if need be. It then drops those
 * that HAVING or LIMIT would drop, and the server's node needs no hash table. Its input can also be
 * a pipeline of joins (join/choose.h).
 *
 * An aggregate over a subquery that has such a node takes that node's complete groups directly.
 *
 * For DISTINCT there are only keys: most duplicates are gone before the server's node sees them.
 *
 * For DISTINCT ON, and for row_number() = 1, each state is the best row of its group so far. The
 * states of a group come in the query's order, and the server's node takes the first.
 *
 * The server combines no states for grouping sets, or beside an aggregate with DISTINCT. There our
 * node gives finished aggregates of finer groups, and the server's node aggregates those again.
 */
#ifndef BIFANG_PG_AGGREGATE_AGGREGATE_H
#define BIFANG_PG_AGGREGATE_AGGREGATE_H

/* Once, when the library is loaded. */
extern void bifang_aggregate_init(void);

#endif
