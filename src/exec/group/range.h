/*
 * exec/group/range.h: reads a range of the partitions of several writers, once, on several threads.
 *
 * An item is one writer's rows of one partition. Threads take items, batch by batch, until their
 * partial declines one. The owner reads what they have left.
 */
#ifndef BF_EXEC_GROUP_RANGE_H
#define BF_EXEC_GROUP_RANGE_H

#include "exec/group/partial.h"

typedef struct BfRangeReader BfRangeReader;

/* The shape and the list are borrowed. */
extern BfStatus bf_range_new(BfArena *a, const BfPartsShape *shape, BfParts *const *writers,
							 int32_t n_writers, BfRangeReader **out, BfError *err) BF_MUST_CHECK;
extern void bf_range_seek(BfRangeReader *r, int32_t first_part, int32_t end_part);
/* Hands the items that the owner has not begun to n partials, each on a thread. The lanes are their
 * inputs, and then the columns of the `n_joined` joins that the rows have passed. A partial must
 * read no other shape. */
extern BfStatus bf_range_share(BfRangeReader *r, BfPartial *const *partials, int32_t n,
							   int32_t n_joined, BfError *err) BF_MUST_CHECK;
/* The next rows that are left, which stay until the next call. *n = 0: there are no more. */
extern BfStatus
bf_range_read(BfRangeReader *r, const BfLane **lanes, int32_t *n, BfError *err) BF_MUST_CHECK;

#endif
