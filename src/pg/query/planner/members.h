/*
 * pg/query/planner/members.h: the members of columns that a query needs.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_MEMBERS_H
#define BIFANG_PG_QUERY_PLANNER_MEMBERS_H

#include "postgres.h"

#include "nodes/pathnodes.h"

/* For each of the attributes a List of paths, which are Lists of String; NIL: all of it. */
extern List *bifang_members_plan(PlannerInfo *root, RelOptInfo *rel, List *attrs, List *clauses);

#endif
