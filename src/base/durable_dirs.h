/*
 * base/durable_dirs.h: directories whose name a process knows to be durable.
 *
 * An existing directory need not be durable: its creator may have failed to sync its parent, or be
 * about to. The set may forget directories, because an extra sync does no harm.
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
	uint32_t path_hash; /* hash of the path, because inodes are reused */
} BfDurableDir;

/* A set of directories that are known to be durable. A zeroed struct is empty. */
typedef struct BfDurableDirs
{
	BfDurableDir all[BF_DURABLE_DIRS_MAX];
	uint32_t next;
} BfDurableDirs;

/* Adds a directory to the set. In a full set, the directory replaces the oldest one. */
extern void bf_durable_dirs_add(BfDurableDirs *dirs, BfDurableDir key);
extern bool bf_durable_dirs_have(const BfDurableDirs *dirs, BfDurableDir key);

#endif
