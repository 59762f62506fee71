/*
 * mirror/copy_pace.h: how much of a source's table each chunk of a copy reads.
 *
 * A chunk holds its table's lock, so its size follows the time and the bytes that the last one
 * took. A page of large values is read in parts.
 */
#ifndef BF_MIRROR_COPY_PACE_H
#define BF_MIRROR_COPY_PACE_H

#include "base/status.h"

/* A place in a heap table. Items count from 1, so 0 begins a page. */
typedef struct BfHeapPlace
{
	uint32_t page;
	uint16_t item;
} BfHeapPlace;

typedef struct BfCopyPace
{
	/* The current chunk. */
	BfHeapPlace first;
	BfHeapPlace end;
	int64_t bytes; /* its share of the table's size */
	/* Private. */
	int64_t pages;
	int64_t page_bytes;
	int64_t items;
	int64_t items_max;
} BfCopyPace;

/* `bytes` include the table's TOAST table. */
extern BfCopyPace
bf_copy_pace(uint32_t first_page, int64_t pages, int64_t bytes, int32_t block_bytes);
/* Sets the next chunk. False: the table has been read. */
extern bool bf_copy_pace_next(BfCopyPace *p);
/* Says how many bytes the chunk had, and how long it took. */
extern void bf_copy_pace_adjust(BfCopyPace *p, int64_t bytes, int64_t ms);

/* A step of a large copy reads at least `bytes_min`. It goes on for `ms`, up to `bytes_max`. */
typedef struct BfCopyStep
{
	int64_t bytes_min;
	int64_t ms;
	int64_t bytes_max;
} BfCopyStep;

extern BfCopyStep bf_copy_step(int64_t table_bytes, int64_t least_bytes);

#define BF_PASSING_DOUBLINGS_MAX 4

/* The pause before a mirror's next attempt, after so many earlier failures. `passes`: the cause
 * ends by itself, as a lock does. */
extern int64_t bf_retry_pause_ms(int32_t failures, bool passes, int64_t attempt_ms);

#endif
