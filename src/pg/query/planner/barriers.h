/*
 * pg/query/planner/barriers.h: pruning behind row-level security and security_barrier views.
 *
 * PostgreSQL tests a clause that is not leakproof only after the policy or the view's conditions.
 * That includes most filters on dates, such as ts >= current_date - 7. Such a clause stays in its
 * place, and the scan gets a copy to prune by. The scan calls none of the copy's functions for a
 * row: it derives a range of the column, which the role could have written with leakproof
 * operators.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_BARRIERS_H
#define BIFANG_PG_QUERY_PLANNER_BARRIERS_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* Rewrites the commonest policy, text_column = current_user, as an equality of texts. Neither
 * predicates nor programs know the type "name". */
extern void bifang_compare_names_as_texts(RestrictInfo *rinfo);

/* May the scan prune by the clause before the table's policies have been tested? */
extern bool bifang_may_prune_early(RelOptInfo *rel, RestrictInfo *rinfo);

/* Receives a table, and a clause in terms of its columns. */
typedef void (*BifangClauseVisit)(RelOptInfo *table, Expr *clause);

/* Calls `visit` for each clause above a planned view, and each table in it that the clause may
 * prune. */
extern void
bifang_visit_barrier_clauses(PlannerInfo *root, RelOptInfo *view, BifangClauseVisit visit);

#endif
