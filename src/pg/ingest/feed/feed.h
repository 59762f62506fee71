/*
 * pg/ingest/feed/feed.h: ingests of topics that feed a lake table (catalog/feeds.h).
 */
#ifndef BIFANG_PG_INGEST_FEED_FEED_H
#define BIFANG_PG_INGEST_FEED_FEED_H

#include "postgres.h"

#include "pg/catalog/feeds.h"

typedef enum BifangIngester
{
	BIFANG_BY_SESSION, /* a bad record is an error */
	BIFANG_BY_JOB, /* a bad record holds back its partition, or all those of a table with a key */
	BIFANG_BY_FOLLOWER /* likewise, and a large backlog is left to the job */
} BifangIngester;

/* One ingest of one feed. */
typedef struct BifangAdvance
{
	Oid relid; /* the lake table's foreign table */
	int64 table_id;
	const BifangOptions *feed;
	BifangIngester by;
	BifangTaking taking; /* its `held` is filled in */

	/* The results. */
	int64 rows;			   /* rows or changes */
	bool has_moved;		   /* the mark has */
	bool is_left;		   /* nothing was done, because too much waits */
	BifangFeedMark mark;   /* afterwards, in the caller's memory */
	bool was_held;		   /* a partition was, before */
	const ErrorData *stop; /* why a partition is held back; NULL: none was tried and failed */
} BifangAdvance;

/*
 * Turns waiting records into rows, and moves the mark behind them. The caller is the table's owner,
 * has it with RowExclusiveLock, and holds bifang_lock_feeds.
 */
extern void bifang_feed_advance(BifangAdvance *a);
extern bool bifang_fed_table_has_key(Oid relid);
/* Records an ingest in bifang.jobs. */
extern void bifang_feed_log_job(Oid relid, const char *kind, TimestampTz started_at, int64 rows);
/* Asks the worker's job to ingest the feed, so that it meets and reports a follower's failure. */
extern void bifang_feed_leave_to_job(int64 table_id, const char *topic);

/* reconcile.c */

/* When the option verify_interval asks for the next comparison; BF_TIME_NEVER if it does not. */
extern int64 bifang_feeds_check_due(const BifangOptions *table, int64 table_id);
/* The worker's job. False: the table is locked or gone, or its brokers are down. */
extern bool bifang_feeds_check_job(Oid relid, int64 table_id);
/* Takes the table's present rows for right, under bifang_lock_feeds. Returns the number of
 * differences that this ends. */
extern int bifang_feeds_acknowledge(int64 table_id);
/* Likewise takes the feeds' marks for right, although they are outdated, follow bad records or lie
 * within a snapshot. */
extern int bifang_feeds_accept_marks(int64 table_id);

/* reads.c */

/* Raises if the ingested rows of the foreign table are half a snapshot of its source. */
extern void bifang_feeds_check_load(Oid relid);

#endif
