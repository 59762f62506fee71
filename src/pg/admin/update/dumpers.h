/*
 * pg/admin/update/dumpers.h: lets the roles that could dump an earlier release dump this one.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_DUMPERS_H
#define BIFANG_PG_ADMIN_UPDATE_DUMPERS_H

#include "postgres.h"

/* Grants SELECT on the newer dumped tables to each role that may read all those of an earlier
 * release. A role from which one of those was withheld gets nothing. An update names both kinds of
 * roles. The caller is a superuser. */
extern void bifang_dumpers_extend(bool updating);

#endif
