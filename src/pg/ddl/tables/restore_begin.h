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

#endif
