/*
 * pg/ddl/restore.h: the rows in a dump of pg_dump --include-foreign-data.
 *
 * Such a dump has the rows of each foreign table, and a dump of the whole database also has the
 * catalog, which names the same rows in files. A session that restores a dump therefore decides
 * for each table where its rows come from:
 *
 *   the catalog came with the dump, and the files are there   the files; the dump's rows are
 *                                                             counted and left out
 *   the catalog came with the dump, and the files are missing the dump, into a new lake table
 *   the catalog is still to come                              the files, with a WARNING
 *   the dump has the table but no catalog (-t, -n)            the dump, into a new lake table
 *   the lake table is this database's own (--data-only)       the dump; rows are appended
 */
#ifndef BIFANG_PG_DDL_RESTORE_H
#define BIFANG_PG_DDL_RESTORE_H

#include "postgres.h"

extern void bifang_restore_init(void);
/* Called when the session creates a server, and at the end of CREATE FOREIGN TABLE. Only a dump of
 * the whole database creates servers, and that dump also has the catalog. */
extern void bifang_restore_note_server(Oid serverid);
extern void bifang_restore_note_tables(void);

#endif
