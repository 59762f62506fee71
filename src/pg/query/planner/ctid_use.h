/*
 * pg/query/planner/ctid_use.h: where a query may mention ctid.
 *
 * Rows have a ctid only inside one UPDATE or DELETE of a lake table (scan/read/ctid.h). Wherever a
 * ctid could leave that statement or come from outside, it would name another row, so it is
 * refused. A query may still count ctids, number rows in their order, and read a range of them
 * (facade/ctid_ranges.h).
 */
#ifndef BIFANG_PG_QUERY_PLANNER_CTID_USE_H
#define BIFANG_PG_QUERY_PLANNER_CTID_USE_H

#include "postgres.h"

#include "nodes/pathnodes.h"

#include "pg/catalog/option/options.h"

struct ResultRelInfo;

/*
 * Raises 0A000 if the query uses the scan's ctid in a way that could identify the wrong row.
 * `clauses` are the scan's conditions.
 */
extern void
bifang_check_ctid_use(PlannerInfo *root, RelOptInfo *rel, const BifangOptions *o, List *clauses);
/* Raises an error if a statement that changes the foreign table has ctid in its RETURNING list. */
extern void bifang_check_ctid_returned(PlannerInfo *root, Index result_relation);
/* Refuses system columns for a row that is written with RETURNING. The executor would take xmin,
 * xmax and the like from a tuple header that nobody has filled. A parent's statement may still
 * return them for heap rows. */
extern void bifang_check_header_returned(const struct ResultRelInfo *rri);
/*
 * True if a planned RETURNING list refers to a system column of the target, other than tableoid and
 * `except`.
 */
extern bool bifang_reads_header(Node *returning, AttrNumber except);

#endif
