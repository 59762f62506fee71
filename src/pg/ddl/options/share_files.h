/*
 * pg/ddl/options/share_files.h: applies a change of the option file_mode to existing directories.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_SHARE_FILES_H
#define BIFANG_PG_DDL_OPTIONS_SHARE_FILES_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* After ALTER SERVER: if it has set file_mode, the directories that this database made for the
 * server's tables get that mode. A rollback does not take it back. */
extern void bifang_share_files(Oid serverid, List *changes);

#endif
