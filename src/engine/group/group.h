/*
 * engine/group/group.h: the operator for GROUP BY, aggregates and DISTINCT.
 *
 *   rows -> a collector for each worker -> partitions -> a task for each -> results
 *
 * Few groups skip the partitions: the workers' tables are merged into one. Keys are equal when
 * their bits are, and NULL equals NULL.
 */
#ifndef BF_ENGINE_GROUP_GROUP_H
#define BF_ENGINE_GROUP_GROUP_H

#include "engine/group/aggregate_cache.h"
#include "engine/operator/call.h"
#include "engine/operator/limit.h"
#include "engine/operator/scan.h"

/* The most keys of a grouping. It leaves room for the number of a grouping set, and for the values
 * of a distinct count. */
#define BF_GROUPING_KEYS_MAX (BF_GROUPS_KEYS_MAX - 1 - BF_CALL_LANES_MAX)

/*
 * A LIMIT above a grouping, which then may leave out groups that cannot be among the first. It can
 * still give more groups than the limit, and in any order. Each group that it gives is complete.
 */
typedef struct BfGroupLimit
{
	BfRowRange *range; /* borrowed; NULL: all groups are read */
	int32_t key; /* the key that starts the order, by memcmp for BYTES; -1: any groups will do */
	bool descending;
	bool nulls_first;
} BfGroupLimit;

/* The keys and aggregate calls of a GROUP BY. All arrays are borrowed. */
typedef struct BfGrouping
{
	int32_t n_keys;
	const int32_t *keys; /* the input column of each grouping key */
	int32_t n_calls;
	const BfCall *calls;
	int32_t n_sets;		  /* number of grouping sets; 0 for a plain GROUP BY of all keys */
	const uint32_t *sets; /* for each grouping set, a bitmask of its keys */
	bool in_order; /* true to aggregate each group's rows in input order, as float sums need */
	BfCountedRows
		*unseen; /* rows that scans counted without reading, with NULL counts; may be NULL */
	/* Cache of each file's groups; may be NULL, and is unused where groups cannot be merged. */
	BfGroupCache *cache;
	BfGroupLimit limit; /* only with keys, and without grouping sets */
} BfGrouping;

/*
 * Creates the grouping operator. Its output columns are the keys, with grouping sets the set's
 * number, and the results of the calls. A set without keys has a group even without rows.
 */
extern BfStatus bf_group_new(BfOperator *input, const BfGrouping *how, BfOperator **out,
							 BfError *err) BF_MUST_CHECK;

#endif
