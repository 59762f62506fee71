/*
 * pg/ddl/options/share_files.h: applies a change of the option file_mode to existing directories.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_SHARE_FILES_H
#define BIFANG_PG_DDL_OPTIONS_SHARE_FILES_H

#include "postgres.h"

#include "nodes/pg_list.h"

/*
 * Applies the file_mode that an ALTER SERVER has set, if any, to the directories that this database
 * made for the server's tables. A rollback does not undo that.
 */
extern void bifang_share_files(Oid serverid, List *changes);

#endif
