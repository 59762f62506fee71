/*
 * pg/dml/apply/event_columns.h: stops a feed whose change events do not agree with the columns of
 * its lake table (read/value/source_columns.h).
 *
 * The table may have rows that the feed has not seen, such as loaded ones. Their values then stand
 * for the earlier events: the first event that lacks a member is compared with them.
 */
#ifndef BIFANG_PG_DML_APPLY_EVENT_COLUMNS_H
#define BIFANG_PG_DML_APPLY_EVENT_COLUMNS_H

#include "postgres.h"

#include "read/value/member_order.h"
#include "pg/catalog/feeds.h"
#include "pg/scan/read/scan.h"

/* The state of one pass. */
typedef struct BifangEventColumns
{
	/* The caller sets these, as in BifangEvents. */
	const BifangOptions *feed;
	Relation table;
	Snapshot snap;
	const AttrNumber *attnums;
	BifangFeedPast *past;

	BifangScan *scan;
	BfColumnWatch watch;
	BfMemberOrder order;
	int32 n_watched;	  /* number of the watch's columns that have notes */
	Bitmapset *unseen;	  /* the watch's columns of which no ingested event has told anything */
	Bitmapset *compared;  /* those of them that were compared with the stored rows */
	bool has_guessed;	  /* BfColumnWatch.has_guessed of any scan so far */
	BfEventPlace emptied; /* the last truncate */
} BifangEventColumns;

/* Lets a new scan of the feed decode its records with what `past` knows. */
extern void bifang_event_columns_watch(BifangEventColumns *c, BifangScan *scan);
/* Call it before the first pass over the records, when its scan is watched. */
extern void bifang_event_columns_begin(BifangEventColumns *c);
/* Takes the change that the scan has just read, and raises if it shows a dropped column. */
extern void bifang_event_columns_note(BifangEventColumns *c, int32 partition, const BfEvent *change,
									  const uint8 *states);
/* Takes it again if no truncate has removed its row. */
extern void bifang_event_columns_note_order(BifangEventColumns *c, int32 partition,
											const BfEvent *change, const uint8 *states);
/* True if the change has members, and no ingested event has had any. */
extern bool bifang_event_columns_are_new(const BifangEventColumns *c, const uint8 *states);
/* Has the table any stored row? */
extern bool bifang_event_columns_has_rows(const BifangEventColumns *c);
/* The table is emptied at this change. */
extern void
bifang_event_columns_truncate(BifangEventColumns *c, int32 partition, const BfEvent *change);
/* Copies the notes to `past`. */
extern void bifang_event_columns_keep(BifangEventColumns *c);
/* Keeps the notes after the first pass. Returns an error if a member's column is in doubt. */
extern ErrorData *bifang_event_columns_end(BifangEventColumns *c);

#endif
