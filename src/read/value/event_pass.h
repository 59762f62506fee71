/*
 * read/value/event_pass.h: which changes count in one pass over the records of a topic; see
 * event.h.
 */
#ifndef BF_READ_VALUE_EVENT_PASS_H
#define BF_READ_VALUE_EVENT_PASS_H

#include "read/value/ingest_offsets.h"

/* The state of one pass over a topic's change events. The caller keeps all but `n_ignored` up to
 * date. */
typedef struct BfEventPass
{
	/* Offset of the last truncate event in its partition; -1 if this pass has seen none. */
	int64_t truncate_offset;
	int32_t last_partition; /* the partition of the previous change; -1: there is none */
	BfEvent last;
	/* Number of ignored tombstones, except those right after a delete event with its own row. */
	int64_t n_ignored;
} BfEventPass;

extern bool bf_event_has_key(BfEventKind kind);
/*
 * Is the change a tombstone that must not be applied? Also records in the partition's `trust`
 * whether the change's record key matched the primary key.
 */
extern bool bf_event_ignores_tombstone(BfEventPass *p, BfEventTrust *trust, int32_t partition,
									   const BfEvent *change);
/* Did the change happen before the last truncate? */
extern bool bf_event_is_truncated(const BfEventPass *p, const BfIngestTruncate *last,
								  int32_t partition, const BfEvent *change);
/* True if the previous event carried the old primary key of the row that `change` updates. */
extern bool
bf_event_follows_old_key(const BfEventPass *p, int32_t partition, const BfEvent *change);

#endif
