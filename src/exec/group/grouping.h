/*
 * exec/group/grouping.h: an aggregate from its first row to its last group.
 *
 *   rows -> a collector for each thread -> partitions -> aggregated on threads -> pruned -> states
 *
 * Few groups skip the partitions: the threads' tables are merged into the owner's. Without a spool
 * there are no partitions, and the owner takes the groups whenever its table is full.
 *
 * count(DISTINCT x) and the mode of x each have a set of values (sets.h), which is a grouping of
 * its own. Its complete groups are rolled up into this one's.
 *
 * All functions are for the owner. They start and join the threads that they need.
 */
#ifndef BF_EXEC_GROUP_GROUPING_H
#define BF_EXEC_GROUP_GROUPING_H

#include "exec/group/collector.h"
#include "exec/group/prune.h"
#include "exec/group/sets.h"
#include "exec/group/spooler.h"

/* All of it is borrowed. */
typedef struct BfGroupingPlan
{
	BfAggregation what;
	BfSpool *spool; /* may be NULL */
	bool in_order;	/* see collector.h */
	const BfValueSet *sets;
	int32_t n_sets;
	const BfPruning *pruning; /* of complete groups; may be NULL */
} BfGroupingPlan;

typedef struct BfGroupingCounters
{
	int64_t partitioned; /* rows and groups that were written to partitions */
	int64_t pruned;
} BfGroupingCounters;

/* Another aggregate or the side of a join, whose program has no calls and takes results of complete
 * groups. All of it is borrowed. */
typedef struct BfFeeding
{
	BfAggregation what; /* for a join, only the program */
	const BfResult *inputs;
	int32_t n_inputs;
	int32_t condition;
	BfAggregate *table; /* NULL for a join */
	BfSpoolers *side;	/* NULL: the join takes no groups in this run */
	int64_t fed;
} BfFeeding;

typedef struct BfGrouping BfGrouping;

extern BfStatus bf_grouping_new(BfArena *a, const BfGroupingPlan *plan, BfGroupingCounters *count,
								BfGrouping **out, BfError *err) BF_MUST_CHECK;
/* Complete groups go there instead of coming out, unless it is full or cannot compute them. */
extern void bf_grouping_feed(BfGrouping *g, BfFeeding *feeding);
/* NULL: there is none. */
extern const BfFeeding *bf_grouping_feeding(const BfGrouping *g);
/* For the owner's rows. */
extern BfCollector *bf_grouping_collector(const BfGrouping *g);
/* How one of n threads collects. */
extern BfCollecting bf_grouping_share(const BfGrouping *g, int32_t n);
/* Takes the groups of a thread that has ended. A collector that has partitions afterwards must stay
 * until the reset. */
extern BfStatus bf_grouping_absorb(BfGrouping *g, BfCollector *c, BfError *err) BF_MUST_CHECK;
/* `complete`: no group has any other rows, so they can be rolled up and pruned. */
extern BfStatus bf_grouping_finish(BfGrouping *g, bool complete, BfError *err) BF_MUST_CHECK;
/* The next batch of groups, which stays until the next call. Each group comes once. But if groups
 * are not complete, each row of one with percentiles comes as a group, and the groups of the sets
 * follow. *set is the number of the batch's set, or -1. */
extern BfStatus
bf_grouping_next(BfGrouping *g, BfStates *out, int32_t *set, BfError *err) BF_MUST_CHECK;
/* Forgets all groups. */
extern void bf_grouping_reset(BfGrouping *g);

#endif
