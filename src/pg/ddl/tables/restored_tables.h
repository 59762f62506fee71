/*
 * pg/ddl/tables/restored_tables.h: keeps a lake table while a restore drops and creates its foreign
 * table.
 */
#ifndef BIFANG_PG_DDL_TABLES_RESTORED_TABLES_H
#define BIFANG_PG_DDL_TABLES_RESTORED_TABLES_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

/* True if a restore is dropping the foreign table. The lake table is then recorded as kept. */
extern bool
bifang_restored_table_note(const BifangOptions *o, const BifangLakeTable *row, bool managed);
/* Is the foreign table being restored in the place of a managed one, which the current user has
 * dropped in this session? */
extern bool bifang_restored_table_has(Oid relid, const BifangLakeTable *row);
/*
 * True if a dump is being restored, and this session has dropped a managed table but kept this lake
 * table.
 */
extern bool bifang_restored_table_was_managed(const BifangLakeTable *row);
/* Raises if a script binds a new foreign table to the rows of a managed one that it has dropped. */
extern void bifang_restored_table_check(const BifangOptions *o, const BifangLakeTable *row);

/* True if a dump's DROP TABLE in this session has left the lake table, which was not managed. */
extern bool bifang_restored_table_is_replaced(const BifangLakeTable *row);

#endif
