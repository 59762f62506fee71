/*
 * pg/ddl/options/alter_branch.h: commands that change option logical_files
 * (pg/maintain/logical_files.c) change the lake tables at once.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_ALTER_BRANCH_H
#define BIFANG_PG_DDL_OPTIONS_ALTER_BRANCH_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/* Do the options of a command (DefElem *) add, set or drop it? */
extern bool bifang_logical_files_is_among(List *options);
/* After such a command on the foreign table. Dropping the option brings the branch back. */
extern void bifang_logical_files_altered(Oid relid);
/* After any ALTER SERVER: the same for its tables that have no such option themselves. */
extern void bifang_logical_files_server_altered(Oid serverid, List *changes);

#endif
