/*
 * base/block_cache.h: freed blocks of memory that a host keeps for reuse.
 *
 * Sizes are rounded up, so that scans of one table find their blocks again. The least recently used
 * sizes are evicted first. Otherwise the blocks of a session's first queries would keep out those
 * of all later ones. Small and large blocks have a limit each, so that the large ones do not take
 * the room of the small. The caller provides the locking.
 */
#ifndef BF_BASE_BLOCK_CACHE_H
#define BF_BASE_BLOCK_CACHE_H

#include "base/status.h"

#define BF_BLOCK_BYTES_MIN ((size_t) 4 * 1024)
#define BF_BLOCK_LARGE_BYTES_MIN ((size_t) 128 * 1024)
#define BF_BLOCK_SIZES 64

/* A cache of freed memory blocks. A zeroed struct is empty. */
typedef struct BfBlockCache
{
	/* A free list for each size, with four sizes to a power of two. */
	struct BfKeptBlock *kept[BF_BLOCK_SIZES];
	size_t bytes[2]; /* cached bytes of small and of large blocks */
	uint64_t n_freed;
} BfBlockCache;

/* Rounds a size of at least BF_BLOCK_BYTES_MIN up to a multiple of a quarter of the power of two
 * below. The other functions take such sizes. */
extern size_t bf_block_size(size_t size);
/* Numbers such sizes from 0, for lists by size. */
extern int bf_block_size_number(size_t size);

/* Removes a block of this size from the cache and returns it; NULL if there is none. */
extern void *bf_block_cache_take(BfBlockCache *c, size_t size);
/* Is a block of that size small enough to be kept? */
extern bool bf_block_cache_accepts(size_t size);
/* Caches a block whose size bf_block_cache_accepts(), and passes evicted blocks to `give_back`. */
extern void bf_block_cache_put(BfBlockCache *c, void *block, size_t size,
							   void (*give_back)(void *block, size_t size));

#endif
