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
#include "engine/operator/scan.h"

/* The most keys of a grouping. It leaves room for the number of a grouping set, and for the values
 * of a distinct count. */
#define BF_GROUPING_KEYS_MAX (BF_GROUPS_KEYS_MAX - 1 - BF_CALL_LANES_MAX)

/* The keys and calls of a grouping. All arrays are borrowed. */
typedef struct BfGrouping
{
	int32_t n_keys;
	const int32_t *keys; /* lanes */
	int32_t n_calls;
	const BfCall *calls;
	int32_t n_sets;		  /* grouping sets; 0: all keys make the one */
	const uint32_t *sets; /* a bit for each key that the set has */
	bool in_order;		  /* each group takes its rows in their order, as sums of floats need */
	BfUnseen *unseen;	  /* its NULLs are by lane; may be NULL */
	BfGroupCache *cache;  /* may be NULL; it is not used where groups cannot be merged */
} BfGrouping;

/* The operator's lanes are the keys, with grouping sets the set's number, and the results of the
 * calls. A set without keys has a group even without rows. */
extern BfStatus bf_group_new(BfOperator *input, const BfGrouping *how, BfOperator **out,
							 BfError *err) BF_MUST_CHECK;

#endif
