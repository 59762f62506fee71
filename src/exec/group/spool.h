/*
 * exec/group/spool.h: room for blocks of bytes that threads share: memory, and then a file.
 *
 * Only the owner can create the file. Until it has, blocks stay in memory whatever the limit says,
 * so a thread that sees bf_spool_needs_file should leave its work to the owner.
 *
 * The file is handed out in extents. Those that are given back are used again, since the system
 * still has their pages.
 */
#ifndef BF_EXEC_GROUP_SPOOL_H
#define BF_EXEC_GROUP_SPOOL_H

#include <stdatomic.h>

#include "base/status.h"

#define BF_SPOOL_FREE_MAX 1024

/* Any thread may call these at any time. */
typedef struct BfSpoolFile
{
	BfStatus (*write)(struct BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err);
	BfStatus (*read)(struct BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err);
} BfSpoolFile;

typedef struct BfSpool
{
	size_t bytes_max; /* of memory */
	atomic_size_t bytes;
	BfSpoolFile *_Atomic file; /* borrowed; NULL: there is none yet */
	_Atomic int64_t file_bytes;
	uint32_t generation; /* of the file */
	atomic_bool locked;	 /* guards the next two */
	int32_t n_free;
	int64_t free[BF_SPOOL_FREE_MAX];
} BfSpool;

static inline bool
bf_spool_needs_file(BfSpool *s)
{
	return s->file == NULL && s->bytes > s->bytes_max;
}

/* Returns whether so much more memory may be used. */
static inline bool
bf_spool_take_memory(BfSpool *s, size_t bytes)
{
	if (s->file != NULL && s->bytes + bytes > s->bytes_max)
		return false;
	s->bytes += bytes;
	return true;
}

/* Returns the position of so many bytes of the file that nobody else will use. */
static inline int64_t
bf_spool_take_range(BfSpool *s, size_t bytes)
{
	return atomic_fetch_add(&s->file_bytes, (int64_t) bytes);
}

extern size_t bf_spool_extent_bytes(const BfSpool *s);
extern int64_t bf_spool_take_extent(BfSpool *s);
/* An extent of an earlier generation is ignored. */
extern void bf_spool_give_extent(BfSpool *s, int64_t position, uint32_t generation);
/* For the owner, while no thread uses the spool. */
extern void bf_spool_forget_file(BfSpool *s);

#endif
