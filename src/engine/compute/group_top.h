/*
 * engine/compute/group_top.h: a prefilter for the top N rows of each group; see top.h.
 *
 * When the groups fill their memory they are forgotten, which only lets more rows pass. If they
 * have dropped few rows, many rows pass unseen before the next try.
 */
#ifndef BF_ENGINE_COMPUTE_GROUP_TOP_H
#define BF_ENGINE_COMPUTE_GROUP_TOP_H

#include "engine/compute/groups.h"
#include "engine/compute/top.h"

typedef struct BfGroupTopFilter BfGroupTopFilter;

/* Creates a filter for the first order->limit rows of each group. order->heap need not be set. */
extern BfStatus bf_group_top_new(BfArena *a, const BfTop *order, int32_t n_keys, size_t bytes_max,
								 BfGroupTopFilter **out, BfError *err) BF_MUST_CHECK;
/* Ranks the selected rows by `key`, and deselects rows that cannot be in their group's top N. */
extern BfStatus
bf_group_top_narrow(BfGroupTopFilter *f, const BfLane *const *group_keys, const BfLane *key,
					int32_t n, uint64_t *rows, BfError *err) BF_MUST_CHECK;
extern void bf_group_top_reset(BfGroupTopFilter *f);

#endif
