/*
 * pg/ddl/tables/restore_begin.h: a dump's CREATE FOREIGN TABLE, which begins a table's restore.
 */
#ifndef BIFANG_PG_DDL_TABLES_RESTORE_BEGIN_H
#define BIFANG_PG_DDL_TABLES_RESTORE_BEGIN_H

#include "postgres.h"

/* True if the running CREATE FOREIGN TABLE of this table comes from a dump. */
extern bool bifang_restore_creates(Oid relid);
/*
 * Records the restore state of a dump's new foreign table that names a lake table of this database.
 */
extern void bifang_restore_begin(Oid relid);

/*
 * True if the rows of a dump's catalog can follow this new table: the catalog has no lake tables
 * but those that the same restore has made.
 */
extern bool bifang_restore_takes_catalog(Oid relid);

#endif
