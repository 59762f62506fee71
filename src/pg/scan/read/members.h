/*
 * pg/scan/read/members.h: the members of a jsonb or composite column that a scan reads.
 */
#ifndef BIFANG_PG_SCAN_MEMBERS_H
#define BIFANG_PG_SCAN_MEMBERS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "base/json_pick.h"
#include "pg/scan/read/scan.h"

/* One attribute's paths as a tree, which borrows their names. */
extern BfMembers bifang_members_of(List *paths);
/* Appends them as `column.member.member`, for EXPLAIN. */
extern List *bifang_members_shown(List *shown, const char *column, const BfMembers *m);
/* Gives a copy of a struct's field fewer children. */
extern void bifang_members_narrow(BfField *f, const BfMembers *wanted);

#endif
