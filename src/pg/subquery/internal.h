/*
 * pg/subquery/internal.h: what the files of subquery.h share.
 *
 *   plan.c (the hook) --> aggregates.c, not_in.c --> traits.c
 */
#ifndef BIFANG_PG_SUBQUERY_INTERNAL_H
#define BIFANG_PG_SUBQUERY_INTERNAL_H

#include "postgres.h"

#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "rewrite/rewriteManip.h"

/* traits.c; `context` is for the server's walkers, and may be NULL. */
/* Appends the parts of an AND. */
extern List *bifang_conjuncts(Node *clause, List *list);
extern Node *bifang_conjunction(List *clauses);
extern RangeTblEntry *bifang_subquery_entry(Query *subquery, const char *name);
/* Is one of our tables in its FROM, perhaps through views? */
extern bool bifang_query_reads_ours(const Query *q);
/* Has it no more than SELECT, FROM and WHERE? */
extern bool bifang_query_is_plain(const Query *q);
/* Columns of outer queries count too, since the expression moves to another level. */
extern bool bifang_may_fail(Node *node, void *context);
/* The same for a part of the query's FROM and WHERE. */
extern bool bifang_rows_may_fail(Node *node, const Query *q);
/* Might a second run give other rows? */
extern bool bifang_may_vary(Node *node, void *context);

/* aggregates.c; these add to the query's FROM. */
/* Is the subquery worth a try? */
extern bool bifang_is_correlated_aggregate(const SubLink *link);
/* Returns what takes the place of a condition of WHERE that has only this subquery, or NULL. */
extern Node *bifang_aggregate_as_inner_join(Query *q, Node *clause, const SubLink *link);
/* Returns what takes the place of the subquery, or NULL. */
extern Node *bifang_aggregate_as_left_join(Query *q, const SubLink *link);

/* not_in.c */
extern bool bifang_is_plain_not_in(const Query *q, Node *clause);
/* Returns what takes the place of such a condition of WHERE. */
extern Node *bifang_not_in_as_join(Node *clause);

#endif
