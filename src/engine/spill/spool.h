/*
 * engine/spill/spool.h: the memory budget of one query, and its temporary file.
 *
 * Two kinds of memory count. Tables need random access, and their operator must change its method
 * when it gets no more. Stored bytes are read in sequence, and go to the file when they get no
 * more. Any thread may use a spool.
 *
 * As in PostgreSQL's parallel queries, each worker brings a budget of its own.
 *
 * The file is handed out in extents. Those that are given back are used again, since the system
 * still has their pages.
 */
#ifndef BF_ENGINE_SPILL_SPOOL_H
#define BF_ENGINE_SPILL_SPOOL_H

#include <pthread.h>
#include <stdatomic.h>

#include "base/arena.h"

#define BF_SPOOL_FREE_MAX 4096
/* Padding behind stored data: a reader may load this many bytes past the end. */
#define BF_SPOOL_SPARE_BYTES 8

typedef struct BfSpoolFile
{
	/*
	 * Creates the temporary file, on the main thread, before the first write. It may be called more
	 * than once.
	 */
	BfStatus (*create)(void *file, BfError *err);
	BfStatus (*write)(struct BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err);
	BfStatus (*read)(struct BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err);
} BfSpoolFile;

typedef struct BfSpool
{
	/* The spool's creator sets the following members. */
	BfSpoolFile *file; /* the host's callbacks for the temporary file; borrowed */
	size_t node_bytes; /* one operator's contribution to the budget `bytes_max` */
	size_t bytes_max;  /* the budget for each worker */
	/* The most threads that have worked beside the owner. Each adds `bytes_max` to the budget. */
	atomic_int n_threads;
	/* The following members are the spool's private state. */
	atomic_size_t bytes;
	atomic_size_t stored_bytes; /* the part of `bytes` that holds sequentially stored rows */
	atomic_bool has_file;
	_Atomic int64_t file_bytes;
	pthread_mutex_t lock; /* protects the list of free extents, `n_free` and `free` */
	int32_t n_free;
	int64_t free[BF_SPOOL_FREE_MAX];
} BfSpool;

/*
 * Returns the memory that each worker of an operator may use while it reads the input, or works on
 * a partition.
 */
extern size_t bf_spool_working_bytes(const BfSpool *s);

/*
 * Changes a table's memory reservation from *held bytes to `wanted`. Returns false if the budget
 * does not allow the growth.
 */
extern bool bf_spool_resize(BfSpool *s, size_t *held, size_t wanted);

extern size_t bf_spool_extent_bytes(const BfSpool *s);
/* Allocates an extent of the temporary file, and returns its offset. */
extern int64_t bf_spool_take_extent(BfSpool *s);
extern void bf_spool_give_extent(BfSpool *s, int64_t position);

/* The place of stored bytes, in memory or in the file. */
typedef struct BfSpoolAddress
{
	const uint8_t *memory; /* address of the bytes; NULL if they are in the temporary file */
	int64_t position;
	size_t bytes;
} BfSpoolAddress;

/*
 * One thread's writer, which stores bytes in memory or, beyond the budget, in the temporary file.
 * Its memory and file space are released with its arena.
 */
typedef struct BfSpoolWriter BfSpoolWriter;

/*
 * Creates a writer, which may use `own_bytes` of memory outside the budget. *spilled counts the
 * bytes that go to the file.
 */
extern BfStatus
bf_spool_writer_new(BfArena *a, BfSpool *s, size_t own_bytes, _Atomic int64_t *spilled,
					BfSpoolWriter **out, BfError *err) BF_MUST_CHECK;
/* Limits the writer's share of the memory budget to `bytes_max`. */
extern void bf_spool_writer_limit(BfSpoolWriter *w, size_t bytes_max);
extern BfStatus bf_spool_put(BfSpoolWriter *w, const uint8_t *bytes, size_t n, BfSpoolAddress *out,
							 BfError *err) BF_MUST_CHECK;
/* Writes buffered bytes to the temporary file, so that all stored bytes can be read. */
extern BfStatus bf_spool_flush(BfSpoolWriter *w, BfError *err) BF_MUST_CHECK;

#endif
