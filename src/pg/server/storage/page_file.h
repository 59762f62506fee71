/*
 * pg/server/storage/page_file.h: the file of the page cache (io/page_cache.h).
 *
 * The postmaster makes it anew at each start and after each crash, and all processes inherit its
 * mapping. It is in the data directory, under a name that base backups and pg_rewind leave out.
 *
 * The cache takes at most a quarter of the room that the disk would have without it. Whoever finds
 * it larger gives the rest back.
 */
#ifndef BIFANG_PG_SERVER_STORAGE_PAGE_FILE_H
#define BIFANG_PG_SERVER_STORAGE_PAGE_FILE_H

#include "postgres.h"

#include "io/page_cache.h"

/* Called when the server makes its shared memory. After a failure it runs without the cache. */
extern void bifang_page_file_create(void);
/* Returns the access of the current statement. It has no cache if the setting switches it off. */
extern BfPageAccess bifang_page_access(void);
/* Makes later accesses count as another scan. */
extern void bifang_page_access_renew(void);
/* Shrinks the cache to what the disk and the server's configuration allow. */
extern void bifang_page_file_trim(void);
/* Makes misses of all entries. False: try again. */
extern bool bifang_page_file_forget(void);
/* Removes the forgotten entries from the disk. False: a query still reads some. */
extern bool bifang_page_file_discard(void);

#endif
