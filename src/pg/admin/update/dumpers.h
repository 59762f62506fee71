/*
 * pg/admin/update/dumpers.h: lets the roles that could dump an earlier release dump this one.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_DUMPERS_H
#define BIFANG_PG_ADMIN_UPDATE_DUMPERS_H

#include "postgres.h"

/*
 * Grants SELECT on the extension's newer dumped tables to each role that may read all dumped tables
 * of an earlier release. A role that was denied one of them gets nothing. With `updating`, messages
 * name the roles that got the grant, and the roles that did not. The caller is a superuser.
 */
extern void bifang_dumpers_extend(bool updating);

#endif
