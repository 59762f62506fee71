/*
 * base/durable_dirs.c: see durable_dirs.h.
 */
#include "base/durable_dirs.h"

void
bf_durable_dirs_add(BfDurableDirs *dirs, BfDurableDir key)
{
	dirs->all[dirs->next++ % BF_DURABLE_DIRS_MAX] = key;
}

bool
bf_durable_dirs_have(const BfDurableDirs *dirs, BfDurableDir key)
{
	for (int i = 0; i < BF_DURABLE_DIRS_MAX; i++)
		if (dirs->all[i].inode == key.inode && dirs->all[i].device == key.device &&
			dirs->all[i].path_hash == key.path_hash)
			return true;
	return false;
}
