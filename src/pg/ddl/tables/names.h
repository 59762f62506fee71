/*
 * pg/ddl/tables/names.h: looks up the lake tables of foreign tables, and finds names for new ones.
 */
#ifndef BIFANG_PG_DDL_TABLES_NAMES_H
#define BIFANG_PG_DDL_TABLES_NAMES_H

#include "postgres.h"

#include "pg/catalog/tables/ownership.h"

/* Looks up the table's row in the catalog, under the latest snapshot. */
extern bool bifang_lookup_now(const BifangOptions *o, BifangLakeTable *row);
/* Returns the wanted name if no lake table has it, or else adds the first free number: orders_2. */
extern const char *bifang_name_unused(const char *catalog, BifangName wanted);
/* Looks up the lake table of a foreign table of this wrapper, and fills in its options. Returns
 * false where a query would raise an error, so that DROP and RENAME of a broken table work. */
extern bool bifang_find_bound(Oid relid, BifangOptions *o, BifangLakeTable *row);

#endif
