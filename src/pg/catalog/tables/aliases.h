/*
 * pg/catalog/tables/aliases.h: rows of bifang.table_alias: the SQL name of a lake table, where it
 * differs from the name in the catalog. pg/ddl/tables/names.h has the rules.
 *
 * All functions see the newest rows.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_ALIASES_H
#define BIFANG_PG_CATALOG_TABLES_ALIASES_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

typedef struct BifangName
{
	const char *ns;
	const char *name; /* the table's name; NULL if a lake table has no SQL name */
} BifangName;

/* Returns the lake table's alias, or else its name in the catalog. */
extern BifangName bifang_alias_of(const BifangLakeTable *t);
/* Returns the id of the lake table that has this alias, or 0. */
extern int64 bifang_alias_holder(const char *catalog, BifangName alias);
extern void bifang_alias_set(int64 table_id, const char *catalog, BifangName alias);
extern void bifang_alias_delete(int64 table_id);

#endif
