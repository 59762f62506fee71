/*
 * pg/ddl/tables/names.h: which lake table a CREATE FOREIGN TABLE without option "table" is bound
 * to.
 *
 * A lake table has at most one SQL name, and a SQL name belongs to at most one lake table of a
 * catalog. At first it is the table's name in the catalog. RENAME and SET SCHEMA of the foreign
 * table move it, while the name in the catalog, which other engines use, stays. DROP leaves it.
 *
 *   command                      foreign table   lake table   SQL name
 *   CREATE orders                orders          orders       orders
 *   RENAME orders TO old         old             orders       old
 *   CREATE orders                orders          orders_2     orders
 *   DROP orders, CREATE orders   orders          orders_2     orders
 */
#ifndef BIFANG_PG_DDL_TABLES_NAMES_H
#define BIFANG_PG_DDL_TABLES_NAMES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/tables/aliases.h"

static inline bool
bifang_name_equal(BifangName a, BifangName b)
{
	return a.name != NULL && b.name != NULL && strcmp(a.ns, b.ns) == 0 &&
		   strcmp(a.name, b.name) == 0;
}

/* Looks up the table's row in the catalog, under the latest snapshot. */
extern bool bifang_lookup_now(const BifangOptions *o, BifangLakeTable *row);

extern BifangName bifang_name_of_relation(Oid relid);
/* Finds the lake table that a new foreign table of this name would be bound to. */
extern bool bifang_name_find(const char *catalog, BifangName name, BifangLakeTable *row);
/* Makes `name` the lake table's SQL name (its alias). A table that had the name loses it. */
extern void bifang_name_give(const BifangLakeTable *row, BifangName name);
/* Removes this SQL name (alias) from whichever lake table has it. */
extern void bifang_name_give_up(const char *catalog, BifangName name);
/* Returns the wanted name if no lake table has it, or else adds the first free number: orders_2. */
extern const char *bifang_name_unused(const char *catalog, BifangName wanted);

/* Looks up the lake table of a foreign table of this wrapper, and fills in its options. Returns
 * false where a query would raise an error, so that DROP and RENAME of a broken table work. */
extern bool bifang_find_bound(Oid relid, BifangOptions *o, BifangLakeTable *row);
/* Returns the OIDs of the foreign tables, of any server, whose options name the lake table. */
extern List *bifang_bound_tables(const BifangLakeTable *row);

#endif
