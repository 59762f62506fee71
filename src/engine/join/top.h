/*
 * engine/join/top.h: the join that gives each probe row only its first matches in an order.
 *
 *   probe, LATERAL (SELECT ... FROM build WHERE key = probe.key AND bounded <= probe.bound
 *                   ORDER BY ... LIMIT count OFFSET offset)
 *
 * Without a bound, these are the top rows of each key. If the order begins with the bounded lane,
 * it is an as-of join. It is the hash join of join.h, whose table has each key's rows in the order.
 * The join's test sees only the pairs that are left, so it acts like the condition after ON.
 *
 *   probe --> store -------------------------------------> join --> [sort by the rows' numbers]
 *                '--> slots --> runtime filters             ^
 *   build ----------------------> reducer (top_reducer.c) --'
 *
 * The probe side is read first, so the work follows the rows that really come. If their keys
 * fit in memory, the build side is read only where it can matter, and few of its rows reach
 * the table. If the table outgrows the budget all the same, both sides are divided into partitions.
 * A partition that is still too large is sorted and merged (top_merge.c), so no input takes
 * quadratic time.
 */
#ifndef BF_ENGINE_JOIN_TOP_H
#define BF_ENGINE_JOIN_TOP_H

#include "engine/join/join.h"
#include "engine/sort/order.h"

/* Greatest OFFSET plus LIMIT that a top-N join supports. */
#define BF_JOIN_TOP_MAX BF_BATCH_ROWS

struct BfJoinTop
{
	BfOrder order; /* order of the matches, over the build side's columns; ties come in any order */
	int32_t offset;
	int32_t count; /* most matches for each probe row (LIMIT); at least 1 */
	/*
	 * The build side's column and the probe side's column of the join's inequality, or
	 * BF_JOIN_NO_LANE twice. Both have one kind, and BYTES are ordered by memcmp. A row with NULL
	 * there has no match.
	 */
	int32_t bounded;
	int32_t bound;
	bool from_below; /* true if the condition is bounded >= bound; false for bounded <= bound */
	bool strict;	 /* true if the inequality is < or >, so that equal values do not match */
	/* True to output the probe rows in their order, each with its matches in order. */
	bool keeps_order;
	/* True if the build side is estimated so small that the probe side need not be read first. */
	bool build_is_small;
};

/*
 * Creates a top-N or as-of join. `how->top` must be set; `build_rows`, `keeps_table` and `range`
 * must not.
 */
extern BfStatus bf_top_join_new(BfOperator *probe, BfOperator *build, const BfJoining *how,
								BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
