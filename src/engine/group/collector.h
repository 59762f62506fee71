/*
 * engine/group/collector.h: one thread's groups, in a hash table as long as that pays.
 *
 * A table that is full, or that rarely finds a row's group, is moved to partitions (parts.h). Where
 * it has hardly reduced the rows, the next ones go to the partitions directly, with one state for
 * each run of equal keys. Each partition is later aggregated by itself, in the CPU's cache.
 *
 * With `in_order`, a table is moved only once and all further rows go directly. Each group then
 * folds its rows one by one and in their order, as sums of floats require.
 *
 * For each set of values (sets.h) it has another collector, which sees the same rows.
 */
#ifndef BF_ENGINE_GROUP_COLLECTOR_H
#define BF_ENGINE_GROUP_COLLECTOR_H

#include "engine/compute/aggregate.h"
#include "engine/group/cutoff.h"
#include "engine/spill/parts.h"

/* The settings of one thread's hash aggregation, which can spill to partitions. */
typedef struct BfCollecting
{
	BfAggregation what;
	/* Layout of the partitions; `spool` is NULL if there are neither keys nor percentiles. */
	BfPartsShape shape;
	bool in_order;
	bool keeps_rows;  /* true to bypass the hash table, because percentiles need every row */
	bool skips_nulls; /* true to ignore rows whose last key is NULL */
	bool skips_rows;  /* true if rows go only to the tables of distinct values, `sets` */
	/*
	 * The settings for collecting the distinct values of each count(DISTINCT) or mode; borrowed.
	 * The program and the memory budget come from this struct.
	 */
	const struct BfCollecting *sets;
	int32_t n_sets;
	BfiCutoff *cutoff; /* which the table's groups lower; borrowed; may be NULL */
} BfCollecting;

typedef struct BfCollector
{
	BfCollecting how;
	BfArena *arena; /* holds the hash table; like parts_arena, a child of the creator's arena */
	BfArena *parts_arena;
	BfAggregate *table;
	BfParts *parts;	   /* the partitions; NULL until groups or rows are moved there */
	int64_t n_lookups; /* in the table, since it was last moved */
	/* Number of further rows that bypass the table and go to the partitions. */
	int64_t rows_to_pass;
	struct BfCollector **sets;
	BfiCutoffSearch search;
} BfCollector;

extern BfStatus bf_collector_new(BfArena *a, const BfCollecting *how, BfCollector **out,
								 BfError *err) BF_MUST_CHECK;
/* Aggregates the selected rows of the program's current batch. */
extern BfStatus
bf_collector_take(BfCollector *c, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_collector_add(BfCollector *c, const BfStates *s, BfError *err) BF_MUST_CHECK;
/* Merges the hash table of `from`, which must have no partitions, into c. */
extern BfStatus bf_collector_merge(BfCollector *c, BfCollector *from, BfError *err) BF_MUST_CHECK;
/* True if the hash table exceeds its memory, and has enough groups for partitioning to help. */
extern bool bf_collector_overflows(const BfCollector *c);
/* Moves all groups from the hash table to the partitions, which can then be read. */
extern BfStatus bf_collector_flush(BfCollector *c, BfError *err) BF_MUST_CHECK;
/* Forgets the groups and frees the partitions. */
extern void bf_collector_reset(BfCollector *c);

#endif
