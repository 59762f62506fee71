/*
 * pg/ddl/tables/managed.h: checks who may make a foreign table the owner of a lake table.
 */
#ifndef BIFANG_PG_DDL_TABLES_MANAGED_H
#define BIFANG_PG_DDL_TABLES_MANAGED_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/tables.h"

/*
 * Raises 42501 if the server uses another server's catalog, and the user does not own that other
 * server.
 */
extern void bifang_check_catalog_owner(const BifangOptions *o);
/*
 * True if the user owns the lake table, in the server's own catalog. Any other table is for the
 * server's owner to drop, to bring back or to make managed.
 */
extern bool bifang_owner_may_remove(const BifangOptions *o, const BifangLakeTable *row);
/*
 * Checks a foreign table that claims a lake table which it did not make. The current user must be
 * allowed to call bifang.drop_table(), or be restoring its own table. Raises otherwise.
 */
extern void bifang_check_new_owner(Oid relid);

#endif
