/*
 * engine/join/range_internal.h: private declarations of the range join (BfJoinRange in join.h).
 *
 * Each key's rows are sorted by the column of the upper bound. A probe row's upper bound then
 * admits the first rows of its key, and the ranks of the lower bound (ranks.h) find those of them
 * that reach far enough. A search takes logarithmic time for each candidate, whether the table has
 * points or intervals of any lengths. A join with only a lower bound sorts by that one's column.
 */
#ifndef BF_ENGINE_JOIN_RANGE_INTERNAL_H
#define BF_ENGINE_JOIN_RANGE_INTERNAL_H

#include "engine/join/ranks.h"
#include "engine/sort/order.h"
#include "engine/spill/parts.h"

/* Bytes that a range join needs for each row while it indexes the table, beside the hash index. */
#define BFI_RANGE_BYTES_PER_ROW 24

static inline bool
bfi_range_has(const BfJoinBound *bound)
{
	return bound->build.lane != BF_JOIN_NO_LANE;
}

/* Returns the key that orders the table's rows. */
static inline BfSortKey
bfi_range_order(const BfJoinRange *range)
{
	const BfJoinBound *bound = bfi_range_has(&range->upper) ? &range->upper : &range->lower;

	return (BfSortKey){bound->build.lane, .nulls_first = true, .collation = bound->collation};
}

/* True if only the owner's thread may sort by the bounds. */
static inline bool
bfi_range_needs_owner(const BfJoinRange *range)
{
	const BfSortKey keys[] = {{.collation = range->upper.collation},
							  {.collation = range->lower.collation}};

	return bf_order_needs_owner((BfOrder){2, keys});
}

/* ---- the table (range.c) ---- */

/* Sets the head of each row to 0 if a NULL keeps the row from having a match. */
extern void bfi_range_drop_nulls(const BfJoinTable *t, uint32_t *heads);
/* Ranks the members of the table, once each key's rows are sorted. */
extern BfStatus bfi_range_index(BfJoinTable *t, BfError *err) BF_MUST_CHECK;
/*
 * Narrows the span of each selected probe row to its first candidate and the end that its upper
 * bound sets, and deselects the rows without a candidate. Sets `limits` to those of t->ranks, which
 * the rest of a span need not be within.
 */
extern BfStatus bfi_range_find(const BfJoinTable *t, const BfChunk *chunk, uint64_t *rows,
							   BfJoinSpan *spans, int64_t *limits, BfError *err) BF_MUST_CHECK;

/* Where a chunk of probe rows lies, relative to all rows of a table. */
typedef struct BfiRangePlace
{
	bool ends_before; /* no row's upper bound admits the last row in the table's order */
	bool has_beyond;  /* some row's lower bound admits no row of the table */
} BfiRangePlace;

extern BfStatus bfi_range_place(const BfJoinTable *t, const BfChunk *chunk, BfiRangePlace *out,
								BfError *err) BF_MUST_CHECK;

/* ---- runtime filters for the probe side (range.c) ---- */

/* The extremes of the build side's values. A filter that is of no use has a NULL `maker`. */
typedef struct BfiRangeFilters
{
	BfRuntimeFilter upper; /* for both bounds, if they have the same column of the probe side */
	BfRuntimeFilter lower;
} BfiRangeFilters;

/* Makes filters that no build row has widened yet. `shape` is the build side's. */
extern void bfi_range_filters_init(BfiRangeFilters *f, const BfJoinRange *range, BfShape shape,
								   const BfOperator *maker);
/* Lets the probe rows pass that may match a row of the chunk. Any thread may call it. */
extern void bfi_range_filters_widen(BfiRangeFilters *f, const BfJoinRange *range, const BfChunk *c);
/* Adds the wide gaps between the intervals of a table, if the probe side has points. */
extern BfStatus bfi_range_filters_add_gaps(BfArena *a, BfiRangeFilters *f, const BfJoinTable *t,
										   BfError *err) BF_MUST_CHECK;

/* ---- a partition that is far larger than its table (sweep.c) ---- */

/*
 * Both sides of a partition, sorted. The table takes one piece of the build side after another.
 * Each piece is probed only by the blocks of the probe side that lie beside it.
 */
typedef struct BfiSweep BfiSweep;

/* Sorts the rest of the readers' rows. readers[0] has the probe side. */
extern BfStatus
bfi_sweep_new(BfArena *a, BfOperator *join, const BfJoining *how, BfPartsReader *const *readers,
			  BfiSweep **out, BfError *err) BF_MUST_CHECK;
/* Returns the next rows of the build side, and begins a new pass over the probe side. */
extern BfStatus bfi_sweep_read_build(BfiSweep *s, BfChunk *out, BfError *err) BF_MUST_CHECK;
/*
 * Returns the next block of the probe side that must probe the table, and its number. At the end of
 * the pass, out->n is 0. *is_last says whether the table has the last piece, and is also set if no
 * later pass returns the block.
 */
extern BfStatus bfi_sweep_read_probe(BfiSweep *s, const BfJoinTable *t, BfChunk *out,
									 size_t *number, bool *is_last, BfError *err) BF_MUST_CHECK;
/* Leaves a block out of all later passes. */
extern void bfi_sweep_finish(BfiSweep *s, size_t number);

#endif
