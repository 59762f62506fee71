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
 * With snapshots 'replace', the first row of a snapshot is such a truncate too. Until its last row,
 * the table has a state that its source never had, and must not be read
 * (bifang_feed_check_snapshot).
 *
 * The mark (the stored ingest position) also remembers each partition's BfEventTrust. A tombstone
 * that is not trusted is a bad record. So is a row that shows a dropped column
 * (event_columns.h). A row that the table's retention has passed is a delete.
 */
#ifndef BIFANG_PG_DML_APPLY_EVENTS_H
#define BIFANG_PG_DML_APPLY_EVENTS_H

#include "postgres.h"

#include "read/value/decode.h"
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
	/*
	 * Maps each attribute number of the feed, from 1, to its column in `desc`; 0: the column is not
	 * read.
	 */
	const AttrNumber *attnums;
	/* State from earlier records; stored with the ingest offsets, and kept up to date. */
	BifangFeedPast past;
	bool is_new;		/* the feed has no offsets, and begins at the topic's oldest records */
	bool was_caught_up; /* the last ingest took all records that there were */
	/* Gets the bad tombstones that are skipped; may be NULL. */
	void (*keep_bad)(void *arg, int32 partition, const BfBadRecord *record);
	void *arg;

	/* The members below are the results of bifang_events_read. */
	int64 n_changes;
	int64 n_rows;	   /* number of changes other than deletes and truncates */
	List *lone_halves; /* BifangLoneHalf * (key_changes.h) */
	bool has_guessed;  /* records of other partitions may give a member to another column */
	/* Errors that more records may end, for bifang_events_refuse; NULL: there is none. */
	ErrorData *snapshot_doubt; /* a snapshot or the topic lacks its beginning */
	ErrorData *column_doubt;   /* a member may be in the wrong column */
	/* The records are also read in another pass, so this pass does not count them. */
	bool rereading;
} BifangEvents;

extern bool bifang_feed_has_changes(const BifangOptions *feed, Relation table);
/* Maps the feed's columns to the table's columns of the same name, for BifangEvents.attnums. */
extern AttrNumber *bifang_events_columns(Relation feed, Relation table);
/*
 * Reads the topic's change events into e->delta, as a scan under e->snap would see them. The
 * topic's offsets must be pinned for the snapshot (server/pins.h).
 */
extern void bifang_events_read(BifangEvents *e);
/* Raises the error, if there is one. */
extern void bifang_events_refuse(const ErrorData *doubt);
/*
 * True if a record that the ingest has left in the topic has a key that the delta has from another
 * partition. The table keeps no times, so the two changes could not be ordered later. Call it after
 * bifang_events_read.
 */
extern bool bifang_events_rest_has_moved_key(BifangEvents *e);
/* The SQLSTATE of bifang_events_lack_row. An ingest skips its record like any other bad one. */
#define BIFANG_ERRCODE_LACKS_VALUE ERRCODE_NULL_VALUE_NOT_ALLOWED
/* Is it an error if the table lacks the row that a change takes its unchanged columns from? */
extern bool bifang_events_need_rows(const BifangOptions *feed);
/*
 * Reports that the table has no row to supply a change's unchanged columns, as an error or a
 * warning by the feed's options. For BifangDeltaSpec.row_is_missing.
 */
extern void bifang_events_lack_row(const BifangOptions *feed, const char *key);

#endif
