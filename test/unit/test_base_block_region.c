/* Blocks of a region do not overlap, and a freed one serves the next request of its size. */
#include "base/block_region.h"

#include "unit/lib/runner.h"

TEST(block_region)
{
	const size_t large = BF_REGION_BLOCK_BYTES_MAX;
	uint8_t *memory = bf_arena_alloc(test_arena(), BF_REGION_BYTES);
	BfBlockRegion r = {0};
	uint8_t *small = bf_block_region_take(&r, memory, 4096);
	uint8_t *last = small;
	uint8_t *next;

	while ((next = bf_block_region_take(&r, memory, large)) != NULL)
	{
		EXPECT(next >= last + (last == small ? 4096 : large));
		EXPECT(next + large <= memory + BF_REGION_BYTES);
		last = next;
	}
	EXPECT_EQ(r.n_used, (int32_t) (BF_REGION_BYTES / large));
	bf_block_region_put(&r, small, 4096);
	EXPECT(bf_block_region_take(&r, memory, large) == NULL);
	EXPECT(bf_block_region_take(&r, memory, 4096) == small);
}
