/*
 * pg/catalog/feeds.h: topics that feed a lake table, and how far it has ingested them.
 *
 * A feed is a table of a topic that inherits from a lake table and has option feeds_parent. The
 * server reads both for a query of the parent, and the feed has what the parent lacks:
 *
 *   partition 0   0 ............. mark ............. end
 *                 rows of the parent | rows of the feed
 *
 * The mark is a property of the Iceberg table, and moves in the transaction that inserts the
 * records (ingest/job/ingest.c). Every snapshot therefore has each record on exactly one side.
 * read/value/ingest_offsets.h has its text.
 */
#ifndef BIFANG_PG_CATALOG_FEEDS_H
#define BIFANG_PG_CATALOG_FEEDS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "read/value/ingest_offsets.h"
#include "iceberg/table/table.h"
#include "pg/catalog/option/options.h"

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
/* Of a feed, as the snapshot has its parent. false: the parent is read as it was, or for its
 * changes, to which nothing of the topic belongs yet. Raises when the table can be no feed. */
extern bool bifang_feed_mark(const BifangOptions *feed, Snapshot snap, BifangFeedMark *out);

/* Raises when the server would read the table without its feeds. */
extern void bifang_feeds_check_parent(Oid relid);
/* Raises when a feed would take the column for another part of its records under another name. */
extern void bifang_feeds_check_rename(Oid relid, const char *column);

extern char *bifang_feed_property(const BifangOptions *feed);
extern BifangFeedMark bifang_feed_mark_in(const BfIceTable *t, const BifangOptions *feed);
/* A copy that can be changed. */
extern BifangFeedPast bifang_feed_past_copy(const BifangFeedPast *past);
/* Valid until the next call. */
extern BfEventTrust *bifang_feed_trust(BifangFeedPast *past, int32 partition);
/* NULL for a mark that is none. */
extern char *bifang_feed_mark_text(const BifangFeedMark *mark);

#endif
