/*
 * engine/spill/spool.h: the memory budget of one query, and its temporary file.
 *
 * Two kinds of memory count. Tables need random access, and their operator must change its method
 * when it gets no more. Stored bytes are read in sequence, and go to the file when they get no
 * more. Any thread may use a spool.
 *
 * The file is handed out in extents. Those that are given back are used again, since the system
 * still has their pages.
 */
#ifndef BF_ENGINE_SPILL_SPOOL_H
#define BF_ENGINE_SPILL_SPOOL_H

#include <stdatomic.h>

#include "base/arena.h"

#define BF_SPOOL_FREE_MAX 4096
/* Stored bytes may be read up to so far beyond their end. */
#define BF_SPOOL_SPARE_BYTES 8

typedef struct BfSpoolFile
{
	/* Runs on the owner's thread, before the first write. It may be called again. */
	BfStatus (*create)(void *file, BfError *err);
	BfStatus (*write)(struct BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err);
	BfStatus (*read)(struct BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err);
} BfSpoolFile;

typedef struct BfSpool
{
	/* Set by the owner. */
	BfSpoolFile *file; /* borrowed */
	size_t node_bytes; /* what one operator adds to the budget */
	size_t bytes_max;
	/* The spool's own. */
	atomic_size_t bytes;
	atomic_size_t stored_bytes; /* of those */
	atomic_bool has_file;
	_Atomic int64_t file_bytes;
	atomic_bool locked; /* guards the next two */
	int32_t n_free;
	int64_t free[BF_SPOOL_FREE_MAX];
} BfSpool;

/* The memory that an operator may use while it reads its input, or works on its partitions. */
extern size_t bf_spool_working_bytes(const BfSpool *s);

/* Lets a table that has *held bytes grow to `wanted`. Returns false if the budget forbids that. */
extern bool bf_spool_resize(BfSpool *s, size_t *held, size_t wanted);

extern size_t bf_spool_extent_bytes(const BfSpool *s);
/* Returns the position of an extent of the file that nobody else uses. */
extern int64_t bf_spool_take_extent(BfSpool *s);
extern void bf_spool_give_extent(BfSpool *s, int64_t position);

/* The place of stored bytes, in memory or in the file. */
typedef struct BfPlace
{
	const uint8_t *memory; /* NULL: they are in the file */
	int64_t position;
	size_t bytes;
} BfPlace;

/* Stores bytes for one thread. Its memory and extents are given back with its arena. */
typedef struct BfSpoolWriter BfSpoolWriter;

/* The writer may use `own_bytes` outside the budget. *spilled counts the bytes that go to the
 * file. */
extern BfStatus
bf_spool_writer_new(BfArena *a, BfSpool *s, size_t own_bytes, _Atomic int64_t *spilled,
					BfSpoolWriter **out, BfError *err) BF_MUST_CHECK;
/* The writer takes no more of the budget than that. */
extern void bf_spool_writer_limit(BfSpoolWriter *w, size_t bytes_max);
extern BfStatus bf_spool_put(BfSpoolWriter *w, const uint8_t *bytes, size_t n, BfPlace *out,
							 BfError *err) BF_MUST_CHECK;
/* Afterwards all that was put can be read. */
extern BfStatus bf_spool_flush(BfSpoolWriter *w, BfError *err) BF_MUST_CHECK;

#endif
