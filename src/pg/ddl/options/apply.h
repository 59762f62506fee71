/*
 * pg/ddl/options/apply.h: options whose change is applied to existing lake tables at once.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_APPLY_H
#define BIFANG_PG_DDL_OPTIONS_APPLY_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/* ---- alter_branch.c ---- */

/* Do the options of a command (DefElem *) add, set or drop logical_files? */
extern bool bifang_logical_files_is_among(List *options);
/* Applies that option after such a command on the foreign table. Dropping the option brings the
 * branch back. */
extern void bifang_logical_files_altered(Oid relid);
/* After any ALTER SERVER: the same for its tables that have no such option themselves. */
extern void bifang_logical_files_server_altered(Oid serverid, List *changes);

/* ---- share_files.c ---- */

/* After ALTER SERVER: if it has set file_mode, the directories that this database made for the
 * server's tables get that mode. A rollback does not take it back. */
extern void bifang_share_files(Oid serverid, List *changes);

#endif
