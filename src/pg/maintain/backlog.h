/*
 * pg/maintain/backlog.h: what of a table is still on its way into the lake.
 */
#ifndef BIFANG_PG_LAKE_BACKLOG_H
#define BIFANG_PG_LAKE_BACKLOG_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/catalog/tables.h"
#include "pg/catalog/feeds.h"
#include "policy/policy.h"

/* As the snapshot shows it; times are TimestampTz. A time that the catalog has not kept is told as
 * the earliest or latest that it can have been, so never as younger than the ledger. Raises when
 * the table's metadata can't be read. */
extern void bifang_backlog_of(const BifangLakeTable *row, Snapshot snap, BfBacklog *out);
/* Adds what no row waits for, and what takes longer to find: files to write again, history to end.
 * Nothing of a table that was never inserted into here. */
extern void
bifang_backlog_add_upkeep(const BifangOptions *o, const BifangLakeTable *row, BfBacklog *b);

/* Counts the feeds of a foreign table of it, without asking brokers or waiting for locks. */
extern void bifang_backlog_add_feeds(Oid relid, const BifangLakeTable *row, BfBacklog *b);

typedef struct BifangFeedBacklog
{
	const BifangOptions *feed;
	BifangFeedLag lag;
	const char *problem; /* why it can't be read; NULL: it can */
} BifangFeedBacklog;

/* Asks the brokers. */
extern BifangFeedBacklog bifang_backlog_of_feed(const BifangOptions *feed);

#endif
