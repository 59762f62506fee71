/*
 * pg/scan/read/members.h: of which members of a jsonb or composite column a query can take notice.
 *
 * Where every mention of a column is below ->, ->>, #>, #>>, ?, @> or a subscript with constants,
 * or the selection of an attribute, a value with those members alone gives the same results. The
 * plan stays as it is: the scan makes smaller values, and of structs it reads less.
 */
#ifndef BIFANG_PG_SCAN_MEMBERS_H
#define BIFANG_PG_SCAN_MEMBERS_H

#include "postgres.h"

#include "nodes/pathnodes.h"

#include "base/json_pick.h"
#include "vec/type.h"

/* For each of the attributes a List of paths, which are Lists of String; NIL: all of it. */
extern List *bifang_members_plan(PlannerInfo *root, RelOptInfo *rel, List *attrs, List *clauses);
/* One attribute's paths as a tree, which borrows their names. */
extern BfMembers bifang_members_of(List *paths);
/* Appends them as `column.member.member`, for EXPLAIN. */
extern List *bifang_members_shown(List *shown, const char *column, const BfMembers *m);
/* Gives a copy of a struct's field fewer children. */
extern void bifang_members_narrow(BfField *f, const BfMembers *wanted);

#endif
