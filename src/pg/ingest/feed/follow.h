/*
 * pg/ingest/feed/follow.h: the work of the process that follows the feeds of one foreign server.
 *
 * Several times a second it asks each broker for the ends of all topics, and ingests the feeds
 * whose ends have moved. It only makes ingests prompt. A failure and a large backlog are left to
 * the worker's job, which also ingests when there is no follower.
 */
#ifndef BIFANG_PG_INGEST_FEED_FOLLOW_H
#define BIFANG_PG_INGEST_FEED_FOLLOW_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* A feed that needs a follower. */
typedef struct BifangFollowedFeed
{
	Oid serverid;
	Oid feed;
	Oid relid; /* the lake table's foreign table */
	int64 table_id;
	int32 pace_s; /* the least time between two ingests */
} BifangFollowedFeed;

/* In a transaction. Returns the BifangFollowedFeed * of a server, or with InvalidOid of all. */
extern List *bifang_feeds_to_follow(Oid serverid);

typedef struct BifangFeedFollower BifangFeedFollower;

/* `transaction` runs work in a transaction of its own, and logs and returns its error. */
extern BifangFeedFollower *
bifang_feed_follower_new(Oid serverid, ErrorData *(*transaction)(void (*work)(void *arg), void *arg,
																 const char *activity));
/* Between transactions. Does a round, and waits for the next. False: no feed is left. */
extern bool bifang_feed_follower_step(BifangFeedFollower *f);

#endif
