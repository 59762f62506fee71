/*
 * exec/value/event.h: records as changes of a table with a primary key.
 *
 *   without an envelope   a value is the key's new row, and a tombstone deletes the key
 *   Debezium's envelope   member "op" decides: c, r and u have the new row in "after", d has the
 * key in "before", t truncates the table, and m is a message
 *
 * A delete has only the columns of the primary key. They come from "before", or else from the
 * record's key: from its members of the same names, or from all of it for a key of one column.
 *
 * https://debezium.io/documentation/reference/stable/connectors/postgresql.html#postgresql-events
 */
#ifndef BF_EXEC_VALUE_EVENT_H
#define BF_EXEC_VALUE_EVENT_H

#include <stdbool.h>
#include <stdint.h>

/* What Debezium writes for a large value that an UPDATE left as it was. */
#define BF_EVENT_PLACEHOLDER "__debezium_unavailable_value"

typedef enum BfEventKind
{
	BF_EVENT_ROW,
	BF_EVENT_DELETE,
	BF_EVENT_TRUNCATE,
	BF_EVENT_NONE /* the record changes nothing */
} BfEventKind;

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
} BfEvent;

/* A producer's clock, or a broker's, can put records of different partitions out of order by this
 * much. Beyond it the timestamps decide, so that a source whose LSNs start anew loses nothing. */
#define BF_EVENT_DISORDER_MS 60000

/* Is `a` known to have happened before `b`? */
extern bool bf_event_precedes(const BfEventOrder *a, const BfEventOrder *b);

#endif
