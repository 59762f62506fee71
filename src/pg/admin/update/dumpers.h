/*
 * pg/admin/update/dumpers.h: a role that could run pg_dump in one release can in the next.
 *
 * pg_dump fails unless its role may read every table and sequence that the extension has dumped.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_DUMPERS_H
#define BIFANG_PG_ADMIN_UPDATE_DUMPERS_H

#include "postgres.h"

/* Grants SELECT on the remaining ones to each role that may read all of an earlier release. A role
 * from which one of them was withheld gets nothing. An update names both kinds of roles.
 * The caller is a superuser. */
extern void bifang_dumpers_extend(bool updating);

#endif
