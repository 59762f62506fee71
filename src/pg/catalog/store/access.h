/*
 * pg/catalog/store/access.h: opens object stores. The kind of access decides whose user mapping
 * gives the credentials:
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

/* Returns the role whose user mapping on the server is used for work on this lake table. */
extern Oid bifang_user_of_row(const BifangLakeTable *row, Oid serverid);

/* Returns the object store with the credentials of o->userid, or o->store if that is set. */
extern BfStore *bifang_store_of(const BifangOptions *o);
/*
 * Returns the object store with the credentials of the table's owner. If `o` has only a server's
 * options, the credentials are those of o->userid.
 */
extern BfStore *bifang_store_of_owner(const BifangOptions *o);
/* Returns the object store for work on a lake table, or NULL if its catalog has no server. */
extern BfStore *bifang_store_of_row(const BifangLakeTable *row);
/*
 * Returns the object store for a path below some server's warehouse or offload_location, even if
 * its table is gone. Returns NULL for a local path, and if no server has the path.
 */
extern BfStore *bifang_store_of_place(const char *path);
extern Oid bifang_server_of_place(const char *path);
/* Returns a server with this warehouse, preferably one with a user mapping, or InvalidOid. */
extern Oid bifang_server_of_warehouse(const char *warehouse);
/*
 * Returns the object store for a warehouse's files that belong to no table. It uses the user
 * mapping of the server's owner, or else of the owner of the oldest table whose owner has a
 * mapping.
 */
extern BfStore *bifang_store_of_warehouse(Oid serverid);
/*
 * Returns the object store for a path that the current user passes to a function. The server is the
 * one whose warehouse or allowed_locations cover the path, or else the only one on which the user
 * has a store's credentials. Returns NULL for a local path. Raises if the user has USAGE on no such
 * server.
 */
extern BfStore *bifang_store_of_argument(const char *path);

#endif
