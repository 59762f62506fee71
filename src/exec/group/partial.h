/*
 * exec/group/partial.h: one thread's part of an aggregate.
 *
 * It shares only the tables of joins with the aggregation that it is made from. It declines the
 * batches that it can't take as they are or can't compute exactly, and all of them while it is
 * full.
 */
#ifndef BF_EXEC_GROUP_PARTIAL_H
#define BF_EXEC_GROUP_PARTIAL_H

#include "exec/compute/feed.h"
#include "exec/compute/probe.h"
#include "exec/group/collector.h"
#include "exec/reader.h"

typedef struct BfPartial
{
	BfTaker taker;	/* first: it stands for the whole */
	BfArena *arena; /* borrowed; has all of it */
	BfFeed *feed;
	int32_t condition;
	BfProbe *probe;
	BfCollector *collector;
	int64_t rows_taken;
	int64_t rows_passed; /* the condition */
} BfPartial;

/* No expression that is used may be a call. */
extern BfStatus
bf_partial_new(BfArena *a, BfCollecting how, int32_t condition, const BfFeedRule *inputs,
			   int32_t n_inputs, BfPartial **out, BfError *err) BF_MUST_CHECK;

/* Its rows go through these joins. Before the first batch. */
extern BfStatus
bf_partial_join(BfPartial *p, const BfJoin *joins, int32_t n_joins, BfError *err) BF_MUST_CHECK;

#endif
