/*
 * pg/ddl/tables/restore.h: what a session does differently while it restores a dump.
 *
 * With --clean, a dump drops each foreign table and creates it again, usually without rows. So such
 * a DROP leaves the lake table alone, also of a managed table.
 *
 * A dump of pg_dump --include-foreign-data has the rows of each foreign table, and a dump of the
 * whole database also has the catalog, which names the same rows in files. A session that restores
 * a dump therefore decides for each table where its rows come from:
 *
 *   the catalog came with the dump, and the files are there   the files; the dump's rows are
 *                                                             counted and left out
 *   the catalog came with the dump, and the files are missing the dump, into a new lake table
 *   the catalog is still to come                              the files, with a WARNING
 *   the dump has the table but no catalog (-t, -n)            the dump, into a new lake table
 *   the lake table is this database's own (--data-only)       the dump; rows are appended
 *   --clean has kept a managed table of the built-in catalog  the dump, into a new lake table
 *   --clean has kept any other table, or in another session   the files, as in the first case
 */
#ifndef BIFANG_PG_DDL_TABLES_RESTORE_H
#define BIFANG_PG_DDL_TABLES_RESTORE_H

#include "postgres.h"

#include "utils/rel.h"

#include "pg/catalog/option/formats.h"

/* Is asked before each INSERT or COPY into a lake table. Returns a sink that takes the rows
 * instead, or NULL. `whole_table` is true for COPY. */
extern BifangSink *bifang_restore_sink(Relation rel, bool whole_table);
/* Called when the session creates a server, and at the end of CREATE FOREIGN TABLE. Only a dump of
 * the whole database creates servers, and that dump also has the catalog. */
extern void bifang_restore_note_server(Oid serverid);
extern void bifang_restore_note_tables(void);

#endif
