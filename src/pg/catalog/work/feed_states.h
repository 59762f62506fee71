/*
 * pg/catalog/work/feed_states.h: rows of bifang.feed_state: how far a lake table has ingested a
 * topic. They are written in the transaction that inserts the records, under bifang_lock_feeds.
 *
 * A row belongs to the lake table and the topic's name, and outlives the feed's foreign table.
 */
#ifndef BIFANG_PG_CATALOG_WORK_FEED_STATES_H
#define BIFANG_PG_CATALOG_WORK_FEED_STATES_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "nodes/pg_list.h"
#include "storage/itemptr.h"
#include "utils/snapshot.h"

typedef struct BifangFeedState
{
	ItemPointerData row; /* invalid: it is not stored yet */
	int64 table_id;
	const char *topic;
	const char *offsets; /* as in read/value/ingest_offsets.h; NULL: the table's property counts */
	bool is_behind;		 /* the follower has left work, or a failure to report, to the worker */
	List *held;			 /* the partitions that stand before a bad record */
	List *filled;		 /* Strings: the columns that have had a value */
	List *unread;		 /* Strings: the members that were reported because no column reads them */
	/* For pg/ingest/feed/reconcile.c. */
	int64 rows;					  /* the feed's share of the table's rows */
	TimestampTz verified_at;	  /* 0: the share is only a lower bound */
	const char *verified_offsets; /* up to which the topic was counted; may be NULL */
	int64 verified_rows;		  /* the share at those offsets, less the bad records since */
	const char *difference;		  /* what the last comparison has found; NULL: nothing */
} BifangFeedState;

/* Returns the row, or an empty one that is not stored. A NULL snapshot is the latest. */
extern BifangFeedState bifang_feed_state(int64 table_id, const char *topic, Snapshot snap);
/* Returns all BifangFeedState * of a table. */
extern List *bifang_feed_states(int64 table_id, Snapshot snap);
/* The struct's TID is stale afterwards. */
extern void bifang_feed_state_store(const BifangFeedState *s);
extern void bifang_feed_states_copy(int64 from_table_id, int64 to_table_id);
extern void bifang_feed_states_forget(int64 table_id);

#endif
