/*
 * mirror/copy_pace.h: chooses the size of the chunks in which a source table is copied.
 *
 * A chunk holds its table's lock, so its size follows the time and the bytes that the last one
 * took. A page of large values is read in parts.
 */
#ifndef BF_MIRROR_COPY_PACE_H
#define BF_MIRROR_COPY_PACE_H

#include "base/status.h"

/* A tuple position (ctid) in a heap table. Items count from 1, so item 0 is the start of a page. */
typedef struct BfHeapTid
{
	uint32_t page;
	uint16_t item;
} BfHeapTid;

/* The position and the chunk size of a table's copy. */
typedef struct BfCopyPace
{
	/* The current chunk: the tuples from `first` up to, but not including, `end`. */
	BfHeapTid first;
	BfHeapTid end;
	int64_t bytes; /* the chunk's estimated share of the table's size */
	/* Private to copy_pace.c: the table's size, and the current and largest chunk size in items. */
	int64_t pages;
	int64_t page_bytes;
	int64_t items;
	int64_t items_max;
} BfCopyPace;

/* Returns the state for copying a table from `first_page` on. `bytes` includes its TOAST table. */
extern BfCopyPace
bf_copy_pace(uint32_t first_page, int64_t pages, int64_t bytes, int32_t block_bytes);
/* Advances to the next chunk. Returns false when the whole table has been read. */
extern bool bf_copy_pace_next(BfCopyPace *p);
/* Adapts the size of the next chunk to the bytes and the time that the last chunk took. */
extern void bf_copy_pace_adjust(BfCopyPace *p, int64_t bytes, int64_t ms);

/*
 * Limits of one step (transaction) of a large copy. A step reads at least `bytes_min`, and then
 * continues until it has run for `ms` or has read `bytes_max`.
 */
typedef struct BfCopyStep
{
	int64_t bytes_min;
	int64_t ms;
	int64_t bytes_max;
} BfCopyStep;

extern BfCopyStep bf_copy_step(int64_t table_bytes, int64_t least_bytes);

#define BF_TRANSIENT_DOUBLINGS_MAX 4

/*
 * Returns the backoff before a mirror's next attempt, given the number of earlier failures.
 * `passes` is true for a transient cause, such as a lock.
 */
extern int64_t bf_retry_pause_ms(int32_t failures, bool passes, int64_t attempt_ms);

#endif
