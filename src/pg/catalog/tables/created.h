/*
 * pg/catalog/tables/created.h: rows of bifang.created_table: the lake tables that this database has
 * created since version 0.6. A table that was registered or undropped has no row.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_CREATED_H
#define BIFANG_PG_CATALOG_TABLES_CREATED_H

#include "postgres.h"

extern void bifang_created_record(int64 table_id);
extern bool bifang_created_here(int64 table_id);
extern void bifang_created_forget(int64 table_id);

#endif
