/*
 * pg/server/storage/cache_file.h: the files of the disk caches, one for remote objects and one for
 * columns of ledgers. store/disk_cache.h defines their content.
 *
 * By default they are in the data directory, under names that base backups and pg_rewind leave out.
 * They may be removed at any time. Their callbacks run on scan threads too, so they use a plain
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
/* The same for the column cache (local_cache.h). */
extern const BfCacheFile *bifang_column_cache_file(const char *path);
/* Empties one of these files, for all processes. Reports a failure at `elevel`. */
extern void bifang_cache_file_empty(const BfCacheFile *file, int elevel);
/* May a cache grow on the disk of this descriptor? */
extern bool bifang_disk_has_room(int fd);

#endif
