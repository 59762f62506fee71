/*
 * read/value/event_pass.h: which changes count in one pass over the records of a topic; see
 * event.h.
 */
#ifndef BF_READ_VALUE_EVENT_PASS_H
#define BF_READ_VALUE_EVENT_PASS_H

#include "read/value/format.h"
#include "read/value/ingest_offsets.h"

/* The state of one pass over a topic's change events. The caller keeps it up to date. */
typedef struct BfEventPass
{
	/* Offset of the last truncate event in its partition; -1 if this pass has seen none. */
	int64_t truncate_offset;
	int32_t last_partition; /* the partition of the previous change; -1: there is none */
	BfEvent last;
} BfEventPass;

extern bool bf_event_has_key(BfEventKind kind);

/* What a change means after the earlier records of its partition. */
typedef enum BfEventVerdict
{
	BF_VERDICT_APPLY,
	BF_VERDICT_SKIP,		  /* it changes nothing, as the tombstone behind a delete */
	BF_VERDICT_BAD_TOMBSTONE, /* its key may not be the primary key */
	BF_VERDICT_NEW_SNAPSHOT	  /* it is the partition's first row of a snapshot after other events */
} BfEventVerdict;

/* Also notes the change in its partition's `trust`. */
extern BfEventVerdict
bf_event_judge(BfEventTrust *trust, BfEnvelope envelope, const BfEvent *change);
/* Did the change happen before the last truncate? */
extern bool bf_event_is_truncated(const BfEventPass *p, const BfIngestTruncate *last,
								  int32_t partition, const BfEvent *change);
/* True if the previous event carried the old primary key of the row that `change` updates. */
extern bool
bf_event_follows_old_key(const BfEventPass *p, int32_t partition, const BfEvent *change);

/*
 * Follows the snapshots of a topic through one pass. Partitions are read one after the other, so
 * only the events' times tell where a snapshot ends.
 *
 * A snapshot of one row has no mark "first", and may follow one that was given up. But Debezium
 * gives all rows of a snapshot one position in the source's log. Other producers may give each row
 * its own. So a new position counts only after two rows have shared the old one, or if Debezium's
 * own last row follows a first one.
 */
typedef struct BfSnapshotPass
{
	BfIngestSnapshot before;
	BfIngestSnapshot now;
	int64_t previous_end_ns; /* of the snapshot before the one that ends at now.end_ns */
	int64_t first_change_ns; /* the earliest in this pass; 0: there was none */
	int32_t end_partition;
	BfEvent end; /* the event of now.end_ns, if this pass has read it */
} BfSnapshotPass;

/* True for a row of a snapshot whose last row was read: it is late, or a producer has repeated it.
 */
extern bool bf_snapshot_has_ended(const BfIngestSnapshot *s, const BfEvent *row);
/* If the topic has one partition, the events `are_in_order` whatever their times say. Returns
 * true at the row whose position shows that there is another snapshot. */
extern bool
bf_snapshot_note(BfSnapshotPass *p, int32_t partition, bool are_in_order, const BfEvent *change);
/* Is p->end a snapshot of one row that follows other events? Such a row has no mark "first". */
extern bool bf_snapshot_has_one_row(const BfSnapshotPass *p);
/* Has the pass read a row of a snapshot that follows other events, but not its first row? */
extern bool bf_snapshot_lacks_first_row(const BfSnapshotPass *p);
/* Was the last truncate that of a snapshot of one row? Its first row may then still arrive. */
extern bool bf_snapshot_had_one_row(const BfIngestPast *past);

#endif
