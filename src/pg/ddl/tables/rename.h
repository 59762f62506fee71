/*
 * pg/ddl/tables/rename.h: lets a lake table follow the name of its foreign table.
 */
#ifndef BIFANG_PG_DDL_TABLES_RENAME_H
#define BIFANG_PG_DDL_TABLES_RENAME_H

#include "postgres.h"

#include "pg/catalog/tables/ownership.h"

/*
 * Renames a lake table after its managed foreign table was renamed or moved, or the
 * table's schema was renamed. `old` is the former name.
 */
extern void bifang_follow_rename(Oid relid, BifangName old);

#endif
