/* Freed blocks are found again by their size, and the stalest make room. */
#include "base/block_cache.h"

#include "unit/lib/runner.h"

static void *given_back;

static void
give_back(void *block, size_t size)
{
	EXPECT(given_back == NULL && size > 0);
	given_back = block;
}

TEST(block_cache)
{
	const size_t kb = 1024;
	const size_t sizes[] = {4 * kb, 8192 * kb, 7168 * kb, 2048 * kb};
	BfBlockCache c = {0};
	void *blocks[4];

	EXPECT(bf_block_size(4 * kb) == 4 * kb && bf_block_size(8 * kb + 1) == 10 * kb);
	EXPECT(!bf_block_cache_accepts(10240 * kb) &&
		   bf_block_cache_take(&c, (size_t) 1 << 40) == NULL);
	given_back = NULL;
	for (int i = 0; i < 4; i++)
	{
		blocks[i] = bf_arena_alloc(test_arena(), 64); /* only a block's start is written */
		bf_block_cache_put(&c, blocks[i], sizes[i], give_back);
	}
	EXPECT(given_back == blocks[1]);
	for (int i = 0; i < 4; i++)
		EXPECT(bf_block_cache_take(&c, sizes[i]) == (i == 1 ? NULL : blocks[i]));
	EXPECT(c.bytes[0] == 0 && c.bytes[1] == 0);
}
