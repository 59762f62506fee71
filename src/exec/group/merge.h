/*
 * exec/group/merge.h: aggregates partitions, each by itself, on several threads.
 *
 * A partition whose groups do not fit in memory is divided again, with another seed.
 */
#ifndef BF_EXEC_GROUP_MERGE_H
#define BF_EXEC_GROUP_MERGE_H

#include "exec/group/collector.h"

/* Takes batches of groups on one thread. It may clear their rows. */
typedef struct BfStatesSink
{
	BfStatus (*take)(struct BfStatesSink *sink, BfStates *s, BfError *err);
} BfStatesSink;

/* All of it is borrowed. */
typedef struct BfMerge
{
	const BfCollecting *how; /* by which the inputs were written */
	BfParts *const *inputs;
	int32_t n_inputs;
	BfStatesSink *const *sinks; /* one for each thread, of which the caller is the first */
	int32_t n_sinks;
} BfMerge;

extern BfStatus bf_merge_run(BfArena *a, const BfMerge *merge, BfError *err) BF_MUST_CHECK;
/* Hands all groups of a table to the sink. */
extern BfStatus bf_merge_table(BfAggregate *table, BfStatesSink *sink, BfError *err) BF_MUST_CHECK;

#endif
