/*
 * pg/query/planner/written_order.h: decides which rows have an order that the statement wrote.
 *
 * SQL promises an order only for the outermost ORDER BY. On heap tables, the order of a view, a CTE
 * or a function also lasts through the filters around it, and people rely on that:
 *
 *   SELECT * FROM newest_first WHERE customer IN (SELECT id FROM vips) LIMIT 10
 *
 * A finished plan cannot tell such an order from a sort that the planner added, so the question is
 * answered here, from the query. vector/planner/keep_order.c puts the answer into the plan.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_WRITTEN_ORDER_H
#define BIFANG_PG_QUERY_PLANNER_WRITTEN_ORDER_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/*
 * True if the rows of `rte`, an entry of the query that `root` plans, have a written order. Without
 * `rte`, it answers for the result of that query.
 */
extern bool bifang_has_written_order(const PlannerInfo *root, const RangeTblEntry *rte);

#endif
