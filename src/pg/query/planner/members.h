/*
 * pg/query/planner/members.h: the members of columns that a query needs.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_MEMBERS_H
#define BIFANG_PG_QUERY_PLANNER_MEMBERS_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* Returns a List of paths for each attribute, or NIL if all of its value is needed. A path is a
 * List of String. */
extern List *bifang_members_plan(PlannerInfo *root, RelOptInfo *rel, List *attrs, List *clauses);

#endif
