/*
 * pg/query/planner/ctid_use.h: where a query may mention ctid.
 *
 * Rows have a ctid only inside one UPDATE or DELETE of a lake table (scan/read/ctid.h). Wherever a
 * ctid could leave that statement or come from outside, it would name another row, so it is
 * refused. A query may still count ctids, and number rows in their order.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_CTID_USE_H
#define BIFANG_PG_QUERY_PLANNER_CTID_USE_H

#include "postgres.h"

#include "nodes/pathnodes.h"

#include "pg/catalog/option/options.h"

struct ResultRelInfo;

/* Checks the query of a scan that has these clauses. Raises 0A000. */
extern void
bifang_check_ctid_use(PlannerInfo *root, RelOptInfo *rel, const BifangOptions *o, List *clauses);
/* Checks the RETURNING list of a statement that changes the foreign table. */
extern void bifang_check_ctid_returned(PlannerInfo *root, Index result_relation);
/* Refuses system columns for a row that is written with RETURNING. The executor would take xmin,
 * xmax and the like from a tuple header that nobody has filled. A parent's statement may still
 * return them for heap rows. */
extern void bifang_check_header_returned(const struct ResultRelInfo *rri);
/* Has a finished RETURNING list a system column of the target, other than tableoid and `except`? */
extern bool bifang_reads_header(Node *returning, AttrNumber except);

#endif
