/*
 * read/value/doubts.h: collects what the decoders of one scan have had to assume, on any thread.
 */
#ifndef BF_READ_VALUE_DOUBTS_H
#define BF_READ_VALUE_DOUBTS_H

#include <stdatomic.h>

#include "read/value/decode.h"

#include "base/notices.h"

typedef struct BfValueDoubts
{
	BfValueSeen calls; /* first: what the decoders have */
	/* Of values and of keys, the first two ids that were assumed; -1 = none yet. */
	_Atomic int64_t ids[2][2];
	const char *_Atomic doubted[BF_DOUBTS]; /* the first such column */
} BfValueDoubts;

extern void bf_value_doubts_init(BfValueDoubts *d);
/* For a scan that continues earlier ones: `last` has the ids of values and of keys for which they
 * assumed a schema, or -1. They count as met, and are replaced by this scan's. */
extern void bf_value_doubts_continue(BfValueDoubts *d, int64_t last[2]);

/* The warning of a doubt. */
extern void bf_value_tell_doubt(BfValueDoubt doubt, const char *column, BfNotices *out);
/* The warnings of assumed ids. `failure` is NULL, or says why the registry at `object` could not be
 * asked. */
extern void bf_value_tell_of_ids(BfValueDoubts *seen, bool of_key, const char *object,
								 const char *failure, BfNotices *out);

#endif
