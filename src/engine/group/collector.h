/*
 * engine/group/collector.h: one thread's groups, in a hash table as long as that pays.
 *
 * A table that is full, or that rarely finds a row's group, is moved to partitions (parts.h). Where
 * it has hardly reduced the rows, the next ones go to the partitions directly. Each partition is
 * later aggregated by itself, in the CPU's cache.
 *
 * With `in_order`, a table is moved only once and all further rows go directly. Each group then
 * folds its rows one by one and in their order, as sums of floats require.
 *
 * For each set of values (sets.h) it has another collector, which sees the same rows.
 */
#ifndef BF_ENGINE_GROUP_COLLECTOR_H
#define BF_ENGINE_GROUP_COLLECTOR_H

#include "engine/compute/aggregate.h"
#include "engine/spill/parts.h"

typedef struct BfCollecting
{
	BfAggregation what;
	BfPartsShape shape; /* without a spool, there is only one group */
	bool in_order;
	bool keeps_rows;				 /* for percentiles: all rows go to the partitions directly */
	bool skips_nulls;				 /* of the last key */
	bool skips_rows;				 /* only the sets take them */
	const struct BfCollecting *sets; /* borrowed; the program and memory are this one's */
	int32_t n_sets;
} BfCollecting;

typedef struct BfCollector
{
	BfCollecting how;
	BfArena *arena; /* owned by the maker's, as is the next */
	BfArena *parts_arena;
	BfAggregate *table;
	BfParts *parts; /* NULL: nothing has been moved */
	int64_t rows_in_table;
	int64_t rows_to_pass; /* that will go to the partitions directly */
	struct BfCollector **sets;
} BfCollector;

extern BfStatus bf_collector_new(BfArena *a, const BfCollecting *how, BfCollector **out,
								 BfError *err) BF_MUST_CHECK;
/* Takes rows of the program's batch. */
extern BfStatus
bf_collector_take(BfCollector *c, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_collector_add(BfCollector *c, const BfStates *s, BfError *err) BF_MUST_CHECK;
/* Takes the table of a collector without partitions. */
extern BfStatus bf_collector_merge(BfCollector *c, BfCollector *from, BfError *err) BF_MUST_CHECK;
/* Is the table too large, and can partitions help? */
extern bool bf_collector_overflows(const BfCollector *c);
/* Afterwards all groups are in the partitions, which can be read. */
extern BfStatus bf_collector_flush(BfCollector *c, BfError *err) BF_MUST_CHECK;
/* Forgets the groups and frees the partitions. */
extern void bf_collector_reset(BfCollector *c);

#endif
