/*
 * read/value/doubts.h: collects the assumptions that one scan's decoders had to make, on any
 * thread.
 */
#ifndef BF_READ_VALUE_DOUBTS_H
#define BF_READ_VALUE_DOUBTS_H

#include <stdatomic.h>

#include "read/value/decode.h"

#include "base/notices.h"

typedef struct BfValueDoubts
{
	BfValueSeen calls; /* the callbacks that decoders get; must be first */
	/* The first two schema ids for which a schema was assumed, for values and for keys; -1 = none
	 * yet. */
	_Atomic int64_t ids[2][2];
	/* For each assumption that may have misread values, the first column it affected. */
	const char *_Atomic doubted[BF_DOUBTS];
} BfValueDoubts;

extern void bf_value_doubts_init(BfValueDoubts *d);
/*
 * Carries assumed schema ids over from earlier scans. `last` has their ids for values and for keys,
 * or -1. If this scan assumed a schema too, the earlier id counts as seen, and `last` gets this
 * scan's id.
 */
extern void bf_value_doubts_continue(BfValueDoubts *d, int64_t last[2]);

/* Adds the warning that a column's values may have been misread. */
extern void bf_value_tell_doubt(BfValueDoubt doubt, const char *column, BfNotices *out);
/* Adds the warnings about schema ids for which a schema was assumed. `failure` is NULL, or says why
 * the registry at `object` could not be asked. */
extern void bf_value_tell_of_ids(BfValueDoubts *seen, bool of_key, const char *object,
								 const char *failure, BfNotices *out);

#endif
