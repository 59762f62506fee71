/*
 * pg/server/storage/cache_file.h: the file of the disk cache for remote objects. store/disk_cache.h
 * defines its content.
 *
 * By default it is in the data directory, under a name that base backups and pg_rewind leave out.
 * It may be removed at any time. Its callbacks run on scan threads too, so they use a plain
 * descriptor and nothing of the server's.
 */
#ifndef BIFANG_PG_SERVER_STORAGE_CACHE_FILE_H
#define BIFANG_PG_SERVER_STORAGE_CACHE_FILE_H

#include "postgres.h"

#include "store/store.h"

/*
 * Returns the disk cache's file in `directory`, or in the data directory if that is "". It is
 * opened at its first use.
 */
extern const BfCacheFile *bifang_cache_file(const char *directory);
/* Empties the file, for all processes. Reports a failure at `elevel`. */
extern void bifang_cache_file_empty(const BfCacheFile *file, int elevel);
/* May a cache grow on the disk of this descriptor? */
extern bool bifang_disk_has_room(int fd);

#endif
