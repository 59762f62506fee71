/*
 * pg/query/planner/members.h: the members of jsonb and composite columns that a query needs.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_MEMBERS_H
#define BIFANG_PG_QUERY_PLANNER_MEMBERS_H

#include "postgres.h"

#include "nodes/pathnodes.h"

#include "pg/scan/read/scan.h"

/*
 * Returns, for each attribute, a List of the member paths that the query needs, or NIL if it needs
 * the whole value. The paths are those of pg/expr/json/use.h.
 */
extern List *bifang_members_plan(PlannerInfo *root, RelOptInfo *rel, List *attrs, List *clauses);

/*
 * Returns the members of a scan's column that suffice to evaluate these conditions of the scan, or
 * NULL if the whole value is needed.
 */
extern const BfMemberTree *bifang_members_tested(const BifangColumn *c, List *conditions);

/* Does the expression need only members of that column, or nothing of it? */
extern bool bifang_members_suffice(Node *e, const Var *column);

#endif
