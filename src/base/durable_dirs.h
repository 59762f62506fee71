/*
 * base/durable_dirs.h: directories whose name a process knows to be durable.
 *
 * That a directory is there says nothing: whoever made it may have failed to sync its parent, or be
 * about to. Rather too few than too many: one more sync does no harm.
 */
#ifndef BF_BASE_DURABLE_DIRS_H
#define BF_BASE_DURABLE_DIRS_H

#include <stdbool.h>
#include <stdint.h>

#define BF_DURABLE_DIRS_MAX 256

typedef struct BfDurableDir
{
	uint64_t device;
	uint64_t inode;
	uint32_t path_hash; /* inodes are used again */
} BfDurableDir;

/* Zeroed, it is empty. */
typedef struct BfDurableDirs
{
	BfDurableDir all[BF_DURABLE_DIRS_MAX];
	uint32_t next;
} BfDurableDirs;

/* In a full set, the directory replaces the oldest one. */
extern void bf_durable_dirs_add(BfDurableDirs *dirs, BfDurableDir key);
extern bool bf_durable_dirs_have(const BfDurableDirs *dirs, BfDurableDir key);

#endif
