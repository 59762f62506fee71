/*
 * exec/group/partial.h: one thread's part of a scan that ends in an aggregate or a spooler.
 *
 * It shares only the tables of joins with the backend. It declines the batches that it can't take
 * as they are or can't compute exactly, and all of them while it has no room.
 */
#ifndef BF_EXEC_GROUP_PARTIAL_H
#define BF_EXEC_GROUP_PARTIAL_H

#include "exec/compute/feed.h"
#include "exec/compute/probe.h"
#include "exec/group/collector.h"
#include "exec/group/spooler.h"
#include "exec/reader.h"

/* What happens to the rows on their way. See bf_program_copy for calls. */
typedef struct BfPartialInput
{
	const BfProgram *program;
	const BfFeedRule *rules;
	int32_t n_rules;
	int32_t condition;
	const BfJoin *joins;
	int32_t n_joins;
} BfPartialInput;

typedef struct BfPartial
{
	BfTaker taker;	/* first: it stands for the whole */
	BfArena *arena; /* borrowed; has all of it */
	BfFeed *feed;
	int32_t condition;
	BfProbe *probe;
	BfCollector *collector; /* one of the two is NULL */
	BfSpooler *spooler;
	BfPartsReader *reader; /* see range.h; NULL until it is needed */
	int64_t rows_taken;
	int64_t rows_passed; /* the condition */
} BfPartial;

extern BfStatus bf_partial_collecting(BfArena *a, const BfPartialInput *in, BfCollecting how,
									  BfPartial **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_partial_spooling(BfArena *a, const BfPartialInput *in, BfSpoolers *side,
									BfPartial **out, BfError *err) BF_MUST_CHECK;

/* Takes n rows of the program's inputs, which have passed the condition. BF_ERR_VALUE: it declines.
 */
extern BfStatus
bf_partial_take_lanes(BfPartial *p, const BfLane *inputs, int32_t n, BfError *err) BF_MUST_CHECK;

#endif
