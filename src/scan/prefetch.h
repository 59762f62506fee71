/*
 * scan/prefetch.h: which files of a store a scan prefetches before it opens them.
 *
 * A reader prefetches the ranges of its own file. That alone would cost two round trips for each
 * file, one after the other. So the scan prefetches the footers and delete files of the next units,
 * and then their first row groups. It looks further ahead the more units it has finished, which
 * keeps the cost of a LIMIT small.
 *
 * A process of a parallel scan cannot know which units will be its own, so it takes a few early.
 * Units are numbered in the order in which they are opened.
 */
#ifndef BF_SCAN_PREFETCH_H
#define BF_SCAN_PREFETCH_H

#include "scan/next.h"
#include "manifest/work.h"

typedef struct BfPrefetch BfPrefetch;

typedef struct BfUnitOrder
{
	const BfScanList *list;
	bool last_first;
} BfUnitOrder;

/* Prefetch state of one file of the scan's task list. */
typedef struct BfPrefetchFile
{
	int32_t first; /* number of the file's first task */
	int32_t last;
	BfArena *arena; /* owned: holds the handles that keep its prefetches alive */
	bool needs_footer;
	bool is_first_of_scan;
	int64_t bytes; /* prefetched bytes of the file's row groups; -1 = not requested yet */
} BfPrefetchFile;

extern const BfScanUnit *bf_prefetch_unit(BfUnitOrder order, int32_t number);
extern bool bf_prefetch_is_remote(BfUnitOrder order, int32_t number);

/*
 * Creates a scan's prefetch state, beginning at task number `next`. The files' arenas end with `a`
 * at the latest.
 */
extern BfStatus
bf_prefetch_new(BfArena *a, int32_t next, BfPrefetch **out, BfError *err) BF_MUST_CHECK;
/*
 * Advances the prefetch window of a non-parallel scan: drops the files before task `first_open`,
 * and adds later files.
 */
extern BfStatus bf_prefetch_advance(BfPrefetch *p, BfUnitOrder order, int32_t first_open,
									BfError *err) BF_MUST_CHECK;
/*
 * Drops a parallel scan's finished task, and returns the next task that was claimed in advance, or
 * -1.
 */
extern int32_t bf_prefetch_pop(BfPrefetch *p);
/* Claims a few more tasks in advance, for a parallel scan that is about to read task `number`. */
extern BfStatus bf_prefetch_take_early(BfPrefetch *p, BfUnitOrder order, int32_t number,
									   BfScanNext *next, BfError *err) BF_MUST_CHECK;

/* Returns the next file whose footer the caller should prefetch, or NULL. */
extern BfPrefetchFile *bf_prefetch_next_footer(BfPrefetch *p);
/*
 * Returns the next file after task `opened` whose row groups the caller should prefetch, or NULL.
 * The caller sets the file's `bytes`.
 */
extern BfPrefetchFile *
bf_prefetch_next_row_groups(BfPrefetch *p, BfUnitOrder order, int32_t opened);

#endif
