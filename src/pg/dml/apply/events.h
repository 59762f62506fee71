/*
 * pg/dml/apply/events.h: reads the records of a feed (catalog/feeds.h) into a delta.
 *
 * The records of a feed are changes (read/value/event.h) if its lake table has a primary key, or if
 * it has the option "envelope". Kafka keeps the records of one key in one partition, so reading
 * each partition in its order keeps the order of each key.
 *
 * A truncate event has no key, and concerns all partitions. In a topic with several, it is ordered
 * against their records by bf_event_precedes:
 *
 *   - Records that follow it may have been read or ingested before it. So the table is emptied, and
 *     all partitions are read again from the time of the event.
 *   - Records that precede it may arrive after it. The mark remembers it, and they are left out.
 *
 * The mark also remembers each partition's BfEventTrust. A tombstone that is not trusted is
 * ignored, with a warning.
 */
#ifndef BIFANG_PG_DML_APPLY_EVENTS_H
#define BIFANG_PG_DML_APPLY_EVENTS_H

#include "postgres.h"

#include "pg/dml/apply/delta.h"
#include "pg/catalog/feeds.h"

typedef struct BifangEvents
{
	const BifangOptions *feed;
	Relation table; /* the table that the topic feeds */
	Snapshot snap;
	BifangDelta *delta;
	TupleDesc desc; /* describes the delta's rows */
	int32 origin;
	/* By attribute number of the feed, from 1 on: that of its column in `desc`; 0: it is not read.
	 */
	const AttrNumber *attnums;
	BifangFeedPast past; /* stored with the ingest offsets, and kept up to date */

	/* Results. */
	bool *has_value; /* NULL, or by column of `desc`: set where a row had a value */
	int64 n_changes;
	int64 n_rows;	/* changes that are no deletes or truncates */
	bool rereading; /* the records that are being read are also read at another time */
} BifangEvents;

extern bool bifang_feed_has_changes(const BifangOptions *feed, Relation table);
/* For BifangEvents.attnums: the feed's columns that are columns of the table, by name. */
extern AttrNumber *bifang_events_columns(Relation feed, Relation table);
/* Reads what a scan of the feed reads under the snapshot, which must have pins (server/pins.h). */
extern void bifang_events_read(BifangEvents *e);
/* For an ingest that has left records in the topic, after bifang_events_read. Does one of those
 * have a key that the delta has from another partition? The table keeps no times, so the two could
 * not be ordered later. */
extern bool bifang_events_rest_has_moved_key(BifangEvents *e);
/* Is it an error if the table lacks the row that a change takes its unchanged columns from? */
extern bool bifang_events_need_rows(const BifangOptions *feed);
/* For BifangDeltaSpec.row_is_missing. */
extern void bifang_events_lack_row(const BifangOptions *feed, const char *key);

#endif
