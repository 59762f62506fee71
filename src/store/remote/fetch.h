/*
 * store/remote/fetch.h: the read callbacks of BfStoreDriver for HTTP stores, which hide latency.
 *
 * A read is served from the first of these that has the bytes:
 *
 *   1. the first bytes of the object, which came with its size;
 *   2. a chunk that was prefetched, and is in memory or on its way (schedule.c);
 *   3. the cache on disk (cache.h);
 *   4. a request of its own. A small file is fetched whole, and reads that follow each other
 *      prefetch a growing range ahead of them.
 */
#ifndef BF_STORE_REMOTE_FETCH_H
#define BF_STORE_REMOTE_FETCH_H

#include "store/remote/request.h"

extern BfStatus bf_fetch_open(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file,
							  int64_t *size, BfError *err) BF_MUST_CHECK;
extern void bf_fetch_prefetch(void *file, const BfStoreRange *ranges, int32_t n);
extern BfStatus
bf_fetch_read(void *file, int64_t pos, void *buf, size_t len, BfError *err) BF_MUST_CHECK;
/* Returns the object's actual size, after a read failed because a manifest gave a wrong size. */
extern BfStatus bf_fetch_size(void *file, int64_t *size, BfError *err) BF_MUST_CHECK;
extern void bf_fetch_close(void *file);

#define BF_FETCH_MEMBERS                                                              \
	.open = bf_fetch_open, .prefetch = bf_fetch_prefetch, .read = bf_fetch_read,      \
	.size = bf_fetch_size, .close = bf_fetch_close, .gap_bytes = BF_REMOTE_GAP_BYTES, \
	.requests_max = BF_REMOTE_REQUESTS_MAX

#endif
