/*
 * base/block_region.h: one thread's blocks of memory, cut from a large region.
 *
 * Many threads that map each block by itself spend a third of their time in page faults, and wait
 * for each other in the kernel. A region can have huge pages, and is unmapped with one call. A
 * freed block serves the next request of its size. The caller maps the region and provides the
 * locking.
 */
#ifndef BF_BASE_BLOCK_REGION_H
#define BF_BASE_BLOCK_REGION_H

#include "base/block_cache.h"

#define BF_REGION_BYTES ((size_t) 32 << 20)
#define BF_REGION_BLOCK_BYTES_MAX ((size_t) 4 << 20)

/* A zeroed struct stands for a region from which nothing is cut. */
typedef struct BfBlockRegion
{
	size_t cut_bytes;
	int32_t n_used; /* blocks that have been taken and not put back */
	void *freed[BF_BLOCK_SIZES];
} BfBlockRegion;

/*
 * Returns a block of the region at `memory`, or NULL if it has no room. The size comes from
 * bf_block_size, and is at most BF_REGION_BLOCK_BYTES_MAX.
 */
extern void *bf_block_region_take(BfBlockRegion *r, uint8_t *memory, size_t size);

extern void bf_block_region_put(BfBlockRegion *r, void *block, size_t size);

#endif
