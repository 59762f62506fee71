/*
 * pg/ddl/tables/managed.h: option "managed": a foreign table that owns its lake table.
 *
 * Only the option of the foreign table counts. The server's option is the default that CREATE
 * FOREIGN TABLE copies to a table whose lake table it makes, so that neither ALTER SERVER nor
 * IMPORT FOREIGN SCHEMA turns a table into an owner.
 */
#ifndef BIFANG_PG_DDL_TABLES_MANAGED_H
#define BIFANG_PG_DDL_TABLES_MANAGED_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

extern bool bifang_owns_lake_table(Oid relid);
/* Raises 42501 if the catalog is shared with the server, and not the current user's. */
extern void bifang_check_catalog_owner(const BifangOptions *o);
/* For a foreign table that claims a lake table which it did not make. Raises unless the current
 * user could call bifang.drop_table() or is restoring its own table, or if another foreign table
 * owns the lake table. */
extern void bifang_check_new_owner(Oid relid);

#endif
