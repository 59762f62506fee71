/*
 * pg/ddl/tables/rename.h: lets a lake table follow the name of its foreign table.
 */
#ifndef BIFANG_PG_DDL_TABLES_RENAME_H
#define BIFANG_PG_DDL_TABLES_RENAME_H

#include "postgres.h"

#include "pg/catalog/tables/aliases.h"

/* After RENAME or SET SCHEMA of a foreign table of this wrapper, or a RENAME of its schema. */
extern void bifang_follow_rename(Oid relid, BifangName old);

#endif
