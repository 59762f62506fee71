/*
 * pg/catalog/feeds.h: topics that feed a lake table, and how far it has ingested them.
 *
 * A feed is a table of a topic, in one of two forms. One has a statement that inserts its records
 * (work/feed_statements.h). The other inherits from a lake table and has option feeds_parent. The
 * server reads both for a query of the parent, and the feed has what the parent lacks:
 *
 *   partition 0   0 ............. mark ............. end
 *                 rows of the parent | rows of the feed
 *
 * The mark is in bifang.feed_state, and moves in the transaction that inserts the records
 * (ingest/feed/). Every snapshot therefore has each record on exactly one side. Each commit to the
 * lake, and a drop, copies the mark into a property of the Iceberg table, which counts if there is
 * no such row. read/value/ingest_offsets.h has its text.
 */
#ifndef BIFANG_PG_CATALOG_FEEDS_H
#define BIFANG_PG_CATALOG_FEEDS_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "utils/snapshot.h"

#include "read/value/ingest_offsets.h"
#include "iceberg/table/table.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/work/feed_states.h"

typedef BfIngestTruncate BifangFeedTruncate;
typedef BfIngestPast BifangFeedPast;
typedef BfIngestOffsets BifangFeedMark;

/* What a feed has beyond its mark. */
typedef struct BifangFeedLag
{
	int64 offsets;
	bool near_loss;	  /* retention will take some of them soon */
	const char *loss; /* what it has taken already, in words; NULL: nothing */
} BifangFeedLag;

/* Where a feed is to go on. */
typedef struct BifangFeedSeek
{
	int32 partition; /* -1: all */
	int64 offset;	 /* -1: the time says */
	int64 time_ms;	 /* since 1970; the greatest int64 is the end */
} BifangFeedSeek;

/* What an ingest asks of a topic. */
typedef struct BifangTaking
{
	int64 at_most; /* offsets, roughly */
	bool accept_loss;
	bool thorough;	  /* partitions in which nothing waits are checked too */
	const List *held; /* partitions of which nothing is taken ... */
	bool retries;	  /* ... but their next offset */
} BifangTaking;

/* The records that an ingest has taken. It may narrow the ranges for each of its statements. */
typedef struct BifangIntake
{
	int32 n; /* partitions */
	int64_t *starts;
	int64_t *ends;
	int64 waiting; /* the offsets that there were, whatever `at_most` said */
} BifangIntake;

/* A follower's question about one feed. */
typedef struct BifangFeedEnds
{
	const BifangOptions *feed;
	int32 n; /* partitions */
	const int64_t *ends;
} BifangFeedEnds;

/* Is the table fed by a mirror (pg/ingest/), of one table or of a schema? */
extern bool bifang_is_mirror(Oid relid);
extern bool bifang_is_single_mirror(Oid relid);
/* Does the table collect a mirror's unfinished copy? No snapshot may show a part of that copy. */
extern bool bifang_is_staging_table(Oid relid);
/* Of a table of this wrapper. */
extern bool bifang_is_feed(Oid relid);
/* The lake table of a feed, locked. Raises when the table can be no feed. */
extern BifangOptions *bifang_feed_parent(const BifangOptions *feed);
/* BifangOptions * of the table's feeds, which are locked; without `wait` those that can be. */
extern List *bifang_feeds_of(Oid relid, bool wait);
/* The same with the feeds that have a statement, which come last. */
extern List *bifang_all_feeds_of(Oid relid, bool wait);
/* Quick tests without a lock: can the table be a feed, and which table would it feed? */
extern bool bifang_may_be_feed(Oid relid);
extern Oid bifang_feed_target_oid(const BifangOptions *feed);
/* The lake table of a feed of either form, locked; NULL: the table is no feed. */
extern BifangOptions *bifang_feed_target(const BifangOptions *feed);
/* Raises if another feed of the lake table has a topic of the same name, and so the same mark. */
extern void bifang_feeds_check_topic(const BifangOptions *feed, Oid target);
/* Of a feed, as the snapshot has its parent. false: the parent is read as it was, or for its
 * changes, to which nothing of the topic belongs yet. Raises when the table can be no feed. */
extern bool bifang_feed_mark(const BifangOptions *feed, Snapshot snap, BifangFeedMark *out);

/* Raises when the server would read the table without its feeds. */
extern void bifang_feeds_check_parent(Oid relid);
/* Raises if the table has a trigger or an option that a feed which inherits would pass over. */
extern void bifang_feeds_check_rules(Oid relid);

/* The rows that a table's retention has deleted, and that its feeds therefore leave out. */
typedef struct BifangExpiry
{
	AttrNumber attnum; /* of the table; 0: there are none */
	Oid type;		   /* date, timestamp or timestamptz */
	Datum before;
} BifangExpiry;

/* Notes in the marks of the table's feeds that its retention deletes the rows before that time. The
 * caller holds bifang_lock_feeds. */
extern void bifang_feeds_note_expiry(const BifangOptions *table, int64 table_id, Timestamp before);
/* A retention that has become longer since takes back a part of what was noted. */
extern BifangExpiry bifang_feed_expiry(Oid relid, const BifangFeedPast *past);
/* The condition in SQL that these rows meet. */
extern char *bifang_expiry_condition(Oid relid, const BifangFeedPast *past);

/* So many skipped records without a row between them are an alert. */
#define BIFANG_SKIPPED_ALERT 10
/* Raises if the feed would store rows twice from this mark on. */
extern void bifang_feed_check_mark(const BifangOptions *feed, const BifangFeedMark *mark);
/* Raises if the table's rows are only a part of a snapshot, unless the feed merges snapshots. */
extern void bifang_feed_check_snapshot(const BifangOptions *feed, const BifangFeedPast *past);

extern char *bifang_feed_property(const char *topic);
/* Returns the mark of a state, or else that of the table's property; `t` may be NULL. */
extern BifangFeedMark bifang_feed_mark_in(const BifangFeedState *state, const BfIceTable *t);
extern BifangFeedMark bifang_feed_mark_parse(const char *text, const char *topic);
/* A copy that can be changed. */
extern BifangFeedPast bifang_feed_past_copy(const BifangFeedPast *past);
/* Valid until the next call. */
extern BfEventTrust *bifang_feed_trust(BifangFeedPast *past, int32 partition);
/* NULL for a mark that is none. */
extern char *bifang_feed_mark_text(const BifangFeedMark *mark);

#endif
