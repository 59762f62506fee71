/*
 * pg/catalog/store/access.h: whose user mapping opens a store.
 *
 *   a query                         that of the querying user, or of the view's owner
 *   writes to a foreign table       that of its owner
 *   work on a catalog row           that of the owner of a foreign table that is bound to the row,
 *                                   else that of the server's owner, else the current user's
 *
 * A user without a mapping gets a store without credentials. The stores live as long as the
 * backend, and none is NULL unless said so.
 */
#ifndef BIFANG_PG_CATALOG_STORE_ACCESS_H
#define BIFANG_PG_CATALOG_STORE_ACCESS_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"
#include "pg/server/storage/storage.h"

/* The foreign tables of that server which name the row, oldest first; palloc'd. */
extern List *bifang_tables_bound_to(const BifangLakeTable *row, Oid serverid);
/* The user for work on a catalog row of that server. */
extern Oid bifang_user_of_row(const BifangLakeTable *row, Oid serverid);

/* The store of o->userid, or o->store if that is set. */
extern BfStore *bifang_store_of(const BifangOptions *o);
/* The store of the owner of o->relid, or of o->userid if the options are those of a server. */
extern BfStore *bifang_store_of_owner(const BifangOptions *o);
/* The store for work on a catalog row. Returns NULL if the row's catalog has no server. */
extern BfStore *bifang_store_of_row(const BifangLakeTable *row);
/* The store for a path below some server's warehouse or offload_location, whose table may be gone.
 * Returns NULL for a local path, and if no server has the path. */
extern BfStore *bifang_store_of_place(const char *path);
extern Oid bifang_server_of_place(const char *path);
/* A server with that warehouse, if possible one with a user mapping; InvalidOid if none has it. */
extern Oid bifang_server_of_warehouse(const char *warehouse);
/* The store for the files of a warehouse that belong to no table. The mapping is that of the
 * server's owner, or else that of the oldest table's owner who has one. */
extern BfStore *bifang_store_of_warehouse(Oid serverid);
/* The store for a path that the current user passes to a function. The server is the one whose
 * warehouse or allowed_locations cover the path, or else the only one on which the user has a
 * store's credentials. Returns NULL for a local path. Raises if there is no such server. */
extern BfStore *bifang_store_of_argument(const char *path);

#endif
