/*
 * engine/compute/top.h: which rows may be among the first N of an order.
 *
 * A row can't be once N rows with a better first key have been seen. Rows that tie with the N-th
 * stay, so the further keys are left to whoever sorts what remains.
 */
#ifndef BF_ENGINE_COMPUTE_TOP_H
#define BF_ENGINE_COMPUTE_TOP_H

#include "engine/compute/lane.h"

typedef struct BfTop
{
	bool descending;
	bool nulls_first;
	int32_t limit;
	int32_t n;	   /* of the heap; 0 starts over */
	int64_t *heap; /* borrowed, room for `limit`: ranks of the best rows, the worst on top */
} BfTop;

/* A number that orders bytes by their first eight. */
static inline int64_t
bf_top_bytes_rank(BfView text)
{
	uint64_t head = 0;

	if (text.len >= 4)
	{
		const uint32_t behind = text.len < 8 ? text.len - 4 : 4; /* the two loads may overlap */

		head = (uint64_t) bf_load32be(text.ptr) << 32 | (uint64_t) bf_load32be(text.ptr + behind)
															<< (32 - 8 * behind);
	}
	else
		for (uint32_t i = 0; i < text.len; i++)
			head |= (uint64_t) text.ptr[i] << (56 - 8 * i);
	return (int64_t) head ^ INT64_MIN;
}

/* Sees the rows whose bits are set, and clears those that are out. `key`: INT, FLOAT, or BYTES in
 * the order of memcmp. */
extern void bf_top_narrow(BfTop *t, const BfLane *key, int32_t n, uint64_t *rows);
/* The worst INT that can still be in; false: any can. */
extern bool bf_top_bound(const BfTop *t, int64_t *bound);

/* The steps of that: the ranks of all n rows, of which less is better; and a better one in place of
 * the worst of a full heap. */
extern void bf_top_ranks(const BfTop *t, const BfLane *key, int32_t n, int64_t *ranks);
extern void bf_top_replace_worst(BfTop *t, int64_t rank);

#endif
