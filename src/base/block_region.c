/*
 * base/block_region.c: see block_region.h.
 */
#include "base/block_region.h"

void *
bf_block_region_take(BfBlockRegion *r, uint8_t *memory, size_t size)
{
	void **list = &r->freed[bf_block_size_number(size)];
	void *block = *list;

	BF_ASSERT(size <= BF_REGION_BLOCK_BYTES_MAX);
	if (block != NULL)
		*list = *(void **) block;
	else if (size <= BF_REGION_BYTES - r->cut_bytes)
	{
		block = memory + r->cut_bytes;
		r->cut_bytes += size;
	}
	r->n_used += block != NULL;
	return block;
}

void
bf_block_region_put(BfBlockRegion *r, void *block, size_t size)
{
	void **list = &r->freed[bf_block_size_number(size)];

	BF_ASSERT(r->n_used > 0);
	*(void **) block = *list;
	*list = block;
	r->n_used--;
}
