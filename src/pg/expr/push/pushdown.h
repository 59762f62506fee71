/*
 * pg/expr/push/pushdown.h: from SQL predicates to those of the core.
 *
 * The plan carries the clauses themselves (ForeignScan.fdw_exprs), so that it can be copied,
 * cached, printed and sent to workers, and parameters are replaced and tracked by the server. When
 * a scan starts, a clause is taken apart into columns, operators and values; values are evaluated
 * then and again at every rescan, and become a BfPred once the types of the lake's columns are
 * known. What an OR guards (`$1 = '' OR column = $1::integer`) is not evaluated where the executor
 * would not come to it, and a value that fails counts as unknown, unless every row would reach it.
 * All clauses are tested by the executor as well, so a BfPred may match more than they do, never
 * less.
 *
 *   understood                                      becomes
 *   column = <> < <= > >= value, either way round    comparison, in the column's own type
 *   column = ANY (array), <> ALL (array), others     IN, NOT IN, OR and AND of comparisons
 *   (column = ANY (array)) IS NOT FALSE, others      the same OR IS NULL, if no element is NULL
 *   column IS [NOT] NULL, [NOT] DISTINCT FROM        the same
 *   boolean column, IS [NOT] TRUE/FALSE/UNKNOWN      comparison
 *   column LIKE pattern, ^@, starts_with             prefix, or = without wildcards
 *   (column, ...) < (value, ...)                     comparison of the first column
 *   text = ANY (column), column @> or && texts       UNKNOWN, with the texts for an index
 *   AND OR NOT                                       the same; NOT is pushed down to the leaves
 *   no column of the table at all                    TRUE or FALSE
 *
 * A use of a jsonb column (pg/expr/json/use.h) may stand in place of a column. Such conditions are
 * UNKNOWN in the BfPred, and make a second predicate, over the columns of members (members.c).
 *
 * A column may stand in a cast that keeps order and value (integer to numeric, date to timestamp,
 * varchar to text ...). A date or timestamp may also stand in ::date, date_trunc, extract(year) and
 * AT TIME ZONE (monotonic.h); the session's time zone is read when the scan starts. Numbers are
 * compared as numbers whatever their types: int_column < 1.5 is int_column <= 1, and what the
 * column cannot hold makes a comparison true or false for all. Order on text is taken over only for
 * the C collation, equality for every deterministic one. char(n) is left alone.
 */
#ifndef BIFANG_PG_EXPR_PUSH_PUSHDOWN_H
#define BIFANG_PG_EXPR_PUSH_PUSHDOWN_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/pathnodes.h"

#include "read/filter/filter.h"
#include "vec/pred_make.h"

/* What a foreign table's column is in the lake. */
typedef BfPredColumn BifangPushColumn;

/* false: the column has no field, nothing is known of it. */
typedef bool (*BifangPushColumnOf)(void *arg, AttrNumber attnum, BifangPushColumn *out);

typedef struct BifangPushdown BifangPushdown;

/* Is there anything in the clause that could leave out rows of this relation? For the planner.
 * `lists`: the table has an index on the elements of a list. */
extern bool bifang_push_clause(RelOptInfo *rel, RestrictInfo *rinfo, bool lists);

/* The same for data files that have members of documents as columns. */
extern bool bifang_push_member_clause(RelOptInfo *rel, RestrictInfo *rinfo);

/* Clauses over range table entry `varno`, lives in the current context. node NULL: only constants
 * have values. */
extern BifangPushdown *bifang_pushdown_new(List *clauses, Index varno, PlanState *node);
/* Takes the values anew; false when all are as they were. `explain`: only those that are known
 * without running anything. */
extern bool bifang_pushdown_eval(BifangPushdown *p, bool explain);
/* False if a stable function or the session's time zone would give another predicate now. Changes
 * no value. */
extern bool bifang_pushdown_is_current(BifangPushdown *p);
/* From the next evaluation on, the clauses that depend on one of those match every row. With
 * `only_time`, only those do that call statement_timestamp(). */
extern void bifang_pushdown_drop_changing(BifangPushdown *p, bool only_time);
/* NULL: every row may match. Values are copied into the arena. */
extern const BfPred *
bifang_pushdown_pred(const BifangPushdown *p, BfArena *a, BifangPushColumnOf column_of, void *arg);
/* A longer list of values makes no predicate on a member. */
#define BIFANG_MEMBER_VALUES_MAX 128
/* Do the clauses make a predicate on members? `p` may be NULL. */
extern bool bifang_pushdown_has_members(const BifangPushdown *p);
/* Sets the filter's predicate on members, if the clauses have one. `p` may be NULL. */
extern void bifang_pushdown_members(const BifangPushdown *p, BfArena *a,
									BifangPushColumnOf column_of, void *arg, BfRowFilter *filter);
/* The opposite of bifang_pushdown_pred: it may match each row for which a clause is FALSE or NULL.
 * `p` may be NULL. */
extern const BfPred *bifang_pushdown_misses(const BifangPushdown *p, BfArena *a,
											BifangPushColumnOf column_of, void *arg);
/* The same for one clause. NULL: it has fewer. */
extern const BfPred *bifang_pushdown_misses_of(const BifangPushdown *p, int clause, BfArena *a,
											   BifangPushColumnOf column_of, void *arg);
/* Where that clause compares a member with a number, sets the filter's predicate on members to the
 * same opposite. */
extern void
bifang_pushdown_member_misses(const BifangPushdown *p, int clause, BfArena *a,
							  BifangPushColumnOf column_of, void *arg, BfRowFilter *filter);

#endif
