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
 * https://debezium.io/documentation/reference/stable/transformations/event-flattening.html
 * https://debezium.io/documentation/reference/stable/connectors/postgresql.html#postgresql-events
 */
#ifndef BF_READ_VALUE_EVENT_H
#define BF_READ_VALUE_EVENT_H

#include <stdbool.h>
#include <stdint.h>

/* What Debezium writes for a large value that an UPDATE left as it was. */
#define BF_EVENT_PLACEHOLDER "__debezium_unavailable_value"

typedef enum BfEventKind
{
	BF_EVENT_ROW,
	BF_EVENT_DELETE,
	BF_EVENT_TRUNCATE,
	BF_EVENT_OLD_KEY,		   /* of the row that follows with the same entry, unless that is bad */
	BF_EVENT_UNREAD_TOMBSTONE, /* its key has a format that no option names */
	BF_EVENT_NONE			   /* the record changes nothing */
} BfEventKind;

/* What the record's key has to do with the primary key. */
typedef enum BfEventKey
{
	BF_EVENT_KEY_UNKNOWN,
	BF_EVENT_KEY_SAME,	/* a tombstone with it would delete the record's row */
	BF_EVENT_KEY_OTHER, /* it would delete another row */
	BF_EVENT_KEY_USED	/* the delete has no row, so the record's key stands for the primary key */
} BfEventKey;

/* Orders the changes of different partitions. Each part is negative if it is unknown. */
typedef struct BfEventOrder
{
	int64_t timestamp_ms; /* of the record */
	int64_t lsn;		  /* in the source database */
	int64_t event_ns;	  /* when the connector made the event */
} BfEventOrder;

/* The value of a decoder's change field, which need not be aligned. One byte for each field of the
 * schema follows it: 1 if the record has the placeholder instead of a value. */
typedef struct BfEvent
{
	int64_t entry;
	BfEventOrder order;
	BfEventKind kind;
	BfEventKey key;
	uint32_t key_hash; /* of the bytes of the record's key; the same in every release */
} BfEvent;

/* A producer's clock, or a broker's, can put records of different partitions out of order by this
 * much. Beyond it the timestamps decide, so that a source whose LSNs start anew loses nothing. */
#define BF_EVENT_DISORDER_MS 60000

/* Is `a` known to have happened before `b`? */
extern bool bf_event_precedes(const BfEventOrder *a, const BfEventOrder *b);

#define BF_EVENT_DOUBTED_KEYS 8
#define BF_EVENT_EXCESS_MAX 100

/*
 * What the records of one partition have shown of their keys. A tombstone names its row only by the
 * record's key, so it would delete the wrong row where that is not the primary key. It is trusted
 * unless such records prevail of late, or the last record with its own key was one. So a stray
 * record costs a topic few deletes. All zero: there is no doubt.
 */
typedef struct BfEventTrust
{
	int32_t excess; /* of records with another key, over those with the same key since */
	int32_t n_keys;
	uint32_t keys[BF_EVENT_DOUBTED_KEYS]; /* their last hashes, the oldest first */
} BfEventTrust;

extern void bf_event_trust_note(BfEventTrust *t, const BfEvent *change);
/* Can the change be applied? Only one that uses the record's key may not. */
extern bool bf_event_is_trusted(const BfEventTrust *t, const BfEvent *change);

#endif
