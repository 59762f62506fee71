/*
 * base/block_cache.h: freed blocks of memory that a host keeps for reuse.
 *
 * Sizes are rounded up, so that scans of one table find their blocks again. Sizes that nobody has
 * used for the longest time make room, or the blocks of a session's first queries would keep out
 * those of all later ones. Small and large blocks have a limit each, so that the large ones do not
 * take the room of the small. The caller provides the locking.
 */
#ifndef BF_BASE_BLOCK_CACHE_H
#define BF_BASE_BLOCK_CACHE_H

#include "base/status.h"

#define BF_BLOCK_BYTES_MIN ((size_t) 4 * 1024)
#define BF_BLOCK_LARGE_BYTES_MIN ((size_t) 128 * 1024)
#define BF_BLOCK_SIZES 64

/* Zeroed, it is empty. */
typedef struct BfBlockCache
{
	struct BfKeptBlock *kept[BF_BLOCK_SIZES]; /* by size, four to a power of two */
	size_t bytes[2];						  /* of small and of large blocks */
	uint64_t n_freed;
} BfBlockCache;

/* Rounds a size of at least BF_BLOCK_BYTES_MIN up to a quarter of the power of two below. The other
 * functions take such sizes. */
extern size_t bf_block_size(size_t size);
/* NULL: no block of that size is kept. */
extern void *bf_block_cache_take(BfBlockCache *c, size_t size);
/* Is a block of that size small enough to be kept? */
extern bool bf_block_cache_accepts(size_t size);
/* Keeps such a block, and passes those that have to make room to `give_back`. */
extern void bf_block_cache_put(BfBlockCache *c, void *block, size_t size,
							   void (*give_back)(void *block, size_t size));

#endif
