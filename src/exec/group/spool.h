/*
 * exec/group/spool.h: room for blocks of bytes that threads share: memory, and then a file.
 *
 * Only the owner can create the file. Until it has, blocks stay in memory whatever the limit says,
 * so a thread that sees bf_spool_needs_file should leave its work to the owner.
 */
#ifndef BF_EXEC_GROUP_SPOOL_H
#define BF_EXEC_GROUP_SPOOL_H

#include <stdatomic.h>

#include "base/status.h"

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

#endif
