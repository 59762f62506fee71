/*
 * pg/ddl/tables/rename.h: renaming lake tables, and following foreign tables that are renamed.
 */
#ifndef BIFANG_PG_DDL_TABLES_RENAME_H
#define BIFANG_PG_DDL_TABLES_RENAME_H

#include "postgres.h"

#include "pg/catalog/tables/aliases.h"

/* After RENAME or SET SCHEMA of a foreign table of this wrapper, or a RENAME of its schema. */
extern void bifang_follow_rename(Oid relid, BifangName old);

#endif
