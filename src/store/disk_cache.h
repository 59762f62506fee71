/*
 * store/disk_cache.h: ranges of objects on local disk, shared by all processes.
 *
 * The cache is one file that never outgrows its limit. New records overwrite the oldest ones.
 *
 *   OFFSET   SIZE       DESCRIPTION
 *   0        24         the limit, the head of the ring, and a checksum of both
 *   4096     4096 * n   buckets of 128 slots, 1/256 of the limit
 *   ...      the rest   the ring of records
 *
 *   slot     tag (8), size of the object (8), place in the ring (8), start in the region (4),
 *            length (4)
 *   record   a checksum (8) for each block of 8 KiB, then the bytes
 *
 * An object is divided into regions of 1 MiB, and a record holds a range of one region. Its slot is
 * in the bucket of its tag, a hash of the object's key and the region. Ring positions only
 * increase, so a record is valid while the head is less than one lap ahead of it.
 *
 * Nothing is synced, and readers take no lock. Each block is verified when it is read, with a
 * checksum that depends on the object's key and size and on the block's position. So bytes that are
 * damaged, half written, overwritten or another object's are a miss. Only memory can fail here.
 */
#ifndef BF_STORE_DISK_CACHE_H
#define BF_STORE_DISK_CACHE_H

#include "store/store.h"

/*
 * Identifies one object in the disk cache. A remote file's key is taken from a SHA-256 of the
 * credentials' fingerprint, the URI and the version.
 */
typedef struct BfCached
{
	const BfCacheFile *file; /* the cache file; NULL if this object is not cached */
	int64_t bytes_max;
	uint64_t key[2];
	int64_t size;
} BfCached;

/* Computes a file's identity in the disk cache. A mutable file is cached only if `ref` has a
 * version from the store. */
extern BfStatus
bf_cache_of(BfArena *a, const BfFileRef *ref, BfCached *out, BfError *err) BF_MUST_CHECK;
/* True if the cache's index covers every byte of the range. The data itself is not verified. */
extern bool bf_cache_has(const BfCached *c, BfStoreRange range);
/* Reads cached bytes at `pos` into `buf`, and returns their number. The rest of `buf` may be
 * overwritten. */
extern size_t bf_cache_read(const BfCached *c, int64_t pos, uint8_t *buf, size_t len);
/* Returns the size of an object whose first byte is cached, or BF_STORE_SIZE_UNKNOWN. */
extern int64_t bf_cache_size(const BfCached *c);
extern void bf_cache_put(const BfCached *c, int64_t pos, BfView bytes);

#endif
