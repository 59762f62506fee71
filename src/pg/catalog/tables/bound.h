/*
 * pg/catalog/tables/bound.h: finds the foreign tables whose options name a lake table.
 *
 * Any role can put any name into its table's options, so this says nothing about rights
 * (ownership.h).
 */
#ifndef BIFANG_PG_CATALOG_TABLES_BOUND_H
#define BIFANG_PG_CATALOG_TABLES_BOUND_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/tables/tables.h"

/*
 * Reads a foreign table's options without checking them against each other, so that a broken table
 * raises no error. Returns false unless they name a table of this database's catalogs.
 */
extern bool bifang_binding_options(Oid relid, BifangOptions *o);
/* True if the relation is a foreign table that names the lake table, which need not exist. */
extern bool bifang_names_lake_table(Oid relid, const BifangLakeTable *row);
/* Returns the OIDs of all such foreign tables, of any server, oldest first. */
extern List *bifang_tables_naming(const BifangLakeTable *row);
/* Looks up the lake table that the options name, as of now. It checks no right. */
extern bool bifang_find_named(const BifangOptions *o, BifangLakeTable *row);

#endif
