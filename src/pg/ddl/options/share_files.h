/*
 * pg/ddl/options/share_files.h: existing files follow a change of the server option file_mode.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_SHARE_FILES_H
#define BIFANG_PG_DDL_OPTIONS_SHARE_FILES_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/* After ALTER SERVER: if it has set file_mode, the directories that this database made for the
 * server's tables get that mode. A rollback does not take it back. */
extern void bifang_share_files(Oid serverid, List *changes);

#endif
