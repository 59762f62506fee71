/*
 * pg/ddl/options/alter_branch.h: applies a change of the option logical_files to existing tables.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_ALTER_BRANCH_H
#define BIFANG_PG_DDL_OPTIONS_ALTER_BRANCH_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* Do the options of a command (DefElem *) add, set or drop logical_files? */
extern bool bifang_logical_files_is_among(List *options);
/*
 * Applies a changed option logical_files to the foreign table's lake table. Dropping the option
 * brings the branch of logical files back.
 */
extern void bifang_logical_files_altered(Oid relid);
/* Applies an ALTER SERVER's change of logical_files, if any, to the tables without that option. */
extern void bifang_logical_files_server_altered(Oid serverid, List *changes);

#endif
