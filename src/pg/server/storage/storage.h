/*
 * pg/server/storage/storage.h: the stores of a backend (store/store.h).
 *
 * pg/catalog/store/access.h chooses the server and the user mapping. This folder needs neither.
 */
#ifndef BIFANG_PG_SERVER_STORAGE_STORAGE_H
#define BIFANG_PG_SERVER_STORAGE_STORAGE_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "store/store.h"

/*
 * Returns the callbacks and limits that all stores share, with the current values of the settings.
 * It lives as long as the backend.
 */
extern BfStoreHost *bifang_store_host(void);
/* Returns the text's SHA-256 in hex, palloc'd, as a fingerprint of a store's credentials. */
extern char *bifang_store_principal(const char *text, size_t n);
/*
 * Returns a copy of the store with request counters of its own, in `cxt`. It borrows the original's
 * configuration.
 */
extern BfStore *bifang_store_copy(MemoryContext cxt, const BfStore *store);

/*
 * Look up a file's status, and remove files. Both raise the store's errors. `store` may be NULL for
 * local paths.
 */
extern BfStoreInfo bifang_store_stat(BfStore *store, const char *path);
extern void bifang_store_remove(BfStore *store, const List *paths);
/* Writes the text as a whole file. Returns false if the file exists and `how` forbids that. */
extern bool bifang_store_put(BfStore *store, const char *path, const char *text, BfStoreCreate how);

/*
 * True if the file begins or ends with Parquet's magic bytes. A file that cannot be read is
 * reported at `elevel`.
 */
extern bool bifang_has_parquet_magic(BfFileRef file, int elevel);

#endif
