/* A directory is known by device, inode and path together, until newer ones replace it. */
#include "base/durable_dirs.h"

#include "unit/lib/runner.h"

TEST(durable_dirs)
{
	const BfDurableDir first = {1, 2, 3};
	BfDurableDirs dirs = {0};

	EXPECT(!bf_durable_dirs_have(&dirs, first));
	bf_durable_dirs_add(&dirs, first);
	EXPECT(!bf_durable_dirs_have(&dirs, (BfDurableDir){9, 2, 3}));
	EXPECT(!bf_durable_dirs_have(&dirs, (BfDurableDir){1, 9, 3}));
	EXPECT(!bf_durable_dirs_have(&dirs, (BfDurableDir){1, 2, 9}));
	for (uint64_t i = 0; i < BF_DURABLE_DIRS_MAX; i++)
	{
		EXPECT(bf_durable_dirs_have(&dirs, first));
		bf_durable_dirs_add(&dirs, (BfDurableDir){7, i, 0});
	}
	EXPECT(!bf_durable_dirs_have(&dirs, first));
	EXPECT(bf_durable_dirs_have(&dirs, (BfDurableDir){7, 0, 0}));
}
