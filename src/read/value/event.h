/*
 * read/value/event.h: records as changes of a table with a primary key.
 *
 *   a row         is the key's new row, and a tombstone deletes the key. Debezium's transform
 *                 ExtractNewRecordState writes rows too, and marks deletes by "__deleted" or "__op"
 *   an event      needs Debezium's envelope. Member "op" decides: c, r and u have the new row in
 *                 "after", d has the key in "before", t truncates the table, and m is a message
 *
 * A delete has only the columns of the primary key. They come from the deleted row, or else from
 * the record's key: from its members of the same names, or from all of it for a key of one column.
 *
 * Debezium sends an update of the primary key in two halves: a delete with the header
 * __debezium.newkey, and a create with the header __debezium.oldkey.
 *
 * https://debezium.io/documentation/reference/stable/transformations/event-flattening.html
 * https://debezium.io/documentation/reference/stable/connectors/postgresql.html#postgresql-events
 */
#ifndef BF_READ_VALUE_EVENT_H
#define BF_READ_VALUE_EVENT_H

#include <stdbool.h>
#include <stdint.h>

/* The placeholder that Debezium writes for a large value that an UPDATE left as it was. */
#define BF_EVENT_PLACEHOLDER "__debezium_unavailable_value"

typedef enum BfEventKind
{
	BF_EVENT_ROW,
	BF_EVENT_DELETE,
	BF_EVENT_TRUNCATE,
	/*
	 * The old primary key of an updated row. The new row follows with the same entry, unless it
	 * cannot be decoded.
	 */
	BF_EVENT_OLD_KEY,
	BF_EVENT_UNREAD_TOMBSTONE, /* a tombstone whose key has a format that no option names */
	BF_EVENT_NONE			   /* the record changes nothing */
} BfEventKind;

/* How a Kafka record's key relates to the table's primary key. */
typedef enum BfEventKey
{
	BF_EVENT_KEY_UNKNOWN,
	BF_EVENT_KEY_SAME,	/* a tombstone with this key would delete the record's row */
	BF_EVENT_KEY_OTHER, /* a tombstone with this key would delete another row */
	BF_EVENT_KEY_USED	/* the delete has no row, so the record's key stands for the primary key */
} BfEventKey;

typedef enum BfEventHalf
{
	BF_EVENT_WHOLE,
	BF_EVENT_FIRST_HALF, /* the delete of a key change */
	BF_EVENT_SECOND_HALF /* its create, which comes as BF_EVENT_OLD_KEY and BF_EVENT_ROW */
} BfEventHalf;

/* The place of an event in a snapshot of its whole table. An incremental snapshot is none. */
typedef enum BfEventSnapshot
{
	BF_SNAPSHOT_NONE,
	BF_SNAPSHOT_FIRST,
	BF_SNAPSHOT_MIDDLE,
	BF_SNAPSHOT_LAST /* also of a table with one row */
} BfEventSnapshot;

/*
 * The times and positions that order change events of different partitions. Each member is negative
 * if it is unknown.
 */
typedef struct BfEventOrder
{
	int64_t timestamp_ms; /* timestamp of the record */
	int64_t lsn;		  /* log position in the source database */
	int64_t event_ns;	  /* when the connector made the event */
} BfEventOrder;

/* What an event's new row tells of a member, as flags. A document without columns tells nothing. */
typedef enum BfEventMember
{
	BF_MEMBER_PRESENT = 1,
	BF_MEMBER_ABSENT = 2,
	BF_MEMBER_UNCHANGED = 4, /* the row has BF_EVENT_PLACEHOLDER instead of the value */
	BF_MEMBER_LOST_NAME =
		8, /* if present: its column has since been dropped, or passed the name on */
	BF_MEMBER_DEFAULTED = 8 /* if absent: the event's own members lack it too */
} BfEventMember;

/* The upper bits of such a byte have the column's stage (member_names.h). */
#define BF_MEMBER_STAGE_SHIFT 4
#define BF_MEMBER_STAGE_MAX 15
/* Of a column's state and rank. */
#define BF_MEMBER_BYTES 3

/*
 * Describes one change event. It is the value of a decoder's change field, where it need not be
 * aligned. A byte with a BfEventMember follows it for each field of the schema, and then for each
 * dropped column. Then each has a uint16_t with its rank (member_order.h). The record's key comes
 * last, if it has no row.
 */
typedef struct BfEvent
{
	int64_t entry;
	BfEventOrder order;
	BfEventKind kind;
	BfEventKey key;
	uint32_t key_hash;	/* hash of the bytes of the record's key; the same in every release */
	uint32_t key_bytes; /* of the key at the end */
	BfEventHalf half;
	BfEventSnapshot snapshot;
	bool has_version;  /* its source names the connector's version, as Debezium's own events do */
	int64_t source_ms; /* the change's time in its source, or else the record's timestamp */
	int64_t position;  /* in the source's log; -1: unknown */
} BfEvent;

/*
 * Maximum time by which the clocks of producers or brokers may misorder records of different
 * partitions. Beyond it the timestamps decide, so that a source whose LSNs start anew loses
 * nothing.
 */
#define BF_EVENT_DISORDER_MS 60000

/* Is `a` known to have happened before `b`? */
extern bool bf_event_precedes(const BfEventOrder *a, const BfEventOrder *b);

/* What a partition's latest record was. The letters are stored. */
typedef enum BfEventLast
{
	BF_LAST_UNKNOWN = 0,
	BF_LAST_CHANGE = 'c',
	BF_LAST_DELETE = 'd',  /* with a row, so that a tombstone behind it says nothing new */
	BF_LAST_SNAPSHOT = 'r' /* a row of a snapshot that goes on */
} BfEventLast;

#define BF_EVENT_DOUBTED_KEYS 8
#define BF_EVENT_EXCESS_MAX 100

/*
 * Tracks whether the record keys of one partition match the primary key. A tombstone names its row
 * only by the record's key, so a mismatch would delete the wrong row. A tombstone is trusted unless
 * mismatches have recently prevailed, or the last record with its key was a mismatch. So a stray
 * record costs a topic few deletes. A zeroed struct trusts all tombstones.
 */
typedef struct BfEventTrust
{
	int32_t excess; /* number of records with a mismatched key, less the matching records since */
	int32_t n_keys;
	uint32_t keys[BF_EVENT_DOUBTED_KEYS]; /* hashes of the latest mismatched keys, oldest first */
	BfEventLast last;
} BfEventTrust;

/* Records whether a change's record key matched the primary key. */
extern void bf_event_trust_note(BfEventTrust *t, const BfEvent *change);
/* True if the change can be applied. Only a delete that relies on the record's key can be
 * refused. */
extern bool bf_event_is_trusted(const BfEventTrust *t, const BfEvent *change);

#endif
