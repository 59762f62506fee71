/*
 * scan/prefetch.h: which files of a store a scan announces before it opens them.
 *
 * A reader announces the ranges of its own file. That alone would cost two round trips for each
 * file, one after the other. So the scan announces the footers and delete files of the next units,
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

/* A file of the list. */
typedef struct BfPrefetchFile
{
	int32_t first; /* unit */
	int32_t last;
	BfArena *arena; /* owned: holds the handles that keep its announcements alive */
	bool needs_footer;
	bool is_first_of_scan;
	int64_t bytes; /* of its row groups; -1 = they are not announced */
} BfPrefetchFile;

extern const BfScanUnit *bf_prefetch_unit(BfUnitOrder order, int32_t number);
extern bool bf_prefetch_is_remote(BfUnitOrder order, int32_t number);

/* Begins at unit `next`. The files' arenas end with `a` at the latest. */
extern BfStatus
bf_prefetch_new(BfArena *a, int32_t next, BfPrefetch **out, BfError *err) BF_MUST_CHECK;
/* For a scan that reads all units itself: forgets the files before unit `first_open`, and adds
 * later ones. */
extern BfStatus bf_prefetch_advance(BfPrefetch *p, BfUnitOrder order, int32_t first_open,
									BfError *err) BF_MUST_CHECK;
/* For a parallel scan: forgets the unit that was read, and returns the next one that was taken
 * early, or -1. */
extern int32_t bf_prefetch_pop(BfPrefetch *p);
/* For a parallel scan that is about to read unit `number`: takes some more. */
extern BfStatus bf_prefetch_take_early(BfPrefetch *p, BfUnitOrder order, int32_t number,
									   BfScanNext *next, BfError *err) BF_MUST_CHECK;

/* The next file whose footer the caller is to announce, or NULL. */
extern BfPrefetchFile *bf_prefetch_next_footer(BfPrefetch *p);
/* The same for row groups, behind unit `opened`. The caller sets the file's `bytes`. */
extern BfPrefetchFile *
bf_prefetch_next_row_groups(BfPrefetch *p, BfUnitOrder order, int32_t opened);

#endif
