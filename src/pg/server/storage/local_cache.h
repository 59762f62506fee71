/*
 * pg/server/storage/local_cache.h: the directory of the log's segment caches.
 *
 *   base/pgsql_tmp/pgsql_tmp.bifang_cache/
 *     <database>-<ledger>-<identity>/  the segment cache of a ledger (catalog/log/segment_cache.h)
 *
 * The server removes the directory when it starts, and backups leave it out. Nothing in it is
 * synced, and anything may be removed at any time. Its names and keys depend on a number that is
 * drawn anew at each start and after each crash, so files that have survived one are never read.
 */
#ifndef BIFANG_PG_SERVER_STORAGE_LOCAL_CACHE_H
#define BIFANG_PG_SERVER_STORAGE_LOCAL_CACHE_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* Stands for some content in this database, until the server stops. */
typedef struct BifangCacheKey
{
	uint64_t words[2];
} BifangCacheKey;

/* False if the setting switches it off, or the library is not preloaded. */
extern bool bifang_local_cache_is_on(void);
extern BifangCacheKey bifang_local_cache_key(const void *name, size_t bytes);
/* Returns the directory's absolute path. It may not exist. */
extern const char *bifang_local_cache_root(void);
/* Makes the directory. False: that failed, or its disk is short of room. */
extern bool bifang_local_cache_prepare(void);
/* True for one caller of this database in every few seconds. */
extern bool bifang_local_cache_sweep_is_due(void);
/* Returns the palloc'd names of its subdirectories. */
extern List *bifang_local_cache_list(void);
/* Removes a subdirectory with its files. False: something has stayed. */
extern bool bifang_local_cache_remove(const char *name);
/* Removes all that the cache has, of any database. Raises if that fails. */
extern void bifang_local_cache_empty(void);

#endif
