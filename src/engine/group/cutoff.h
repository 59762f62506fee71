/*
 * engine/group/cutoff.h: leaves out the groups beyond a LIMIT.
 *
 * Each group has a rank, which follows from its keys. With an order, it is that of the order's
 * first key (compute/top.h). Without one, it is a hash of all keys.
 *
 * The groups of one table all differ. So if N of them have a rank of at most r, no group with a
 * greater rank is among the first N, and all workers can drop its rows. The cutoff r only falls.
 * A group within the last cutoff has therefore lost no row, and only such groups are given.
 *
 * A table is ranked each time that it has doubled, so a grouping with few groups pays nothing.
 */
#ifndef BF_ENGINE_GROUP_CUTOFF_H
#define BF_ENGINE_GROUP_CUTOFF_H

#include "engine/compute/aggregate.h"
#include "engine/group/group.h"

/* The worst rank that one of the first groups can have. All workers of a grouping share it. */
typedef struct BfiCutoff
{
	const BfGroupLimit *limit;
	int32_t n_groups; /* OFFSET plus LIMIT; 0: no group is left out */
	_Atomic int64_t rank;
} BfiCutoff;

/* One worker's search for a better cutoff. It starts zeroed. */
typedef struct BfiCutoffSearch
{
	int64_t *heap;
	uint32_t n_ranked; /* groups of the table when they were last ranked; 0 for a new table */
} BfiCutoffSearch;

/* Evaluates the limit, at the start of a run. */
extern BfStatus
bfi_cutoff_start(BfiCutoff *c, const BfGroupLimit *limit, BfError *err) BF_MUST_CHECK;

static inline bool
bfi_cutoff_is_set(const BfiCutoff *c)
{
	return c->n_groups > 0 && c->rank < INT64_MAX;
}

/* Deselects the rows or groups whose keys are beyond the cutoff. */
extern void bfi_cutoff_narrow(const BfiCutoff *c, const BfLane *keys, int32_t n_keys, int32_t n,
							  uint64_t *rows);
/* Lowers the cutoff by the groups of a worker's table, if that has grown enough. No key may be in
 * the table twice. */
extern BfStatus bfi_cutoff_lower(BfiCutoff *c, BfArena *a, BfiCutoffSearch *search,
								 BfAggregate *table, BfError *err) BF_MUST_CHECK;

#endif
