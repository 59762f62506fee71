/*
 * pg/maintain/backlog.h: what of a table is still on its way into the lake.
 */
#ifndef BIFANG_PG_LAKE_BACKLOG_H
#define BIFANG_PG_LAKE_BACKLOG_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/catalog/tables/tables.h"
#include "pg/catalog/feeds.h"
#include "lake/policy/task.h"

/* schedule.c: the schedule that the table's options and the settings ask of maintenance. With NULL,
 * that of the settings alone. */
extern void bifang_limits_of(const BifangOptions *o, BfPolicyLimits *l);

extern uint64 bifang_pointer_hash(const BifangLakeTable *row);

/* As the snapshot shows it; times are TimestampTz. A time that the catalog has not kept is told as
 * the earliest or latest that it can have been, so never as younger than the ledger. Raises when
 * the table's metadata can't be read. */
extern void bifang_backlog_of(const BifangLakeTable *row, Snapshot snap, BfBacklog *out);
/* The same, with the digest of the metadata. */
extern void
bifang_backlog_digest(const BifangLakeTable *row, Snapshot snap, BfBacklog *out, BfLakeDigest *d);
/* Brings the rows and deletes of such a backlog up to date from catalog rows alone. False: the
 * digest is not good for the table's metadata any more. */
extern bool bifang_backlog_renew(const BifangLakeTable *row, Snapshot snap, const BfLakeDigest *d,
								 BfBacklog *b);
/* Adds what no row waits for, and what takes longer to find: files to write again, history to end.
 * Nothing of a table that was never inserted into here. Sets look_at to when time alone adds more.
 */
extern void
bifang_backlog_add_upkeep(const BifangOptions *o, const BifangLakeTable *row, BfBacklog *b);

/* Is the job `compact` due for the index of the primary key, while rewriting files has to wait for
 * another engine? `m` is the table's metadata. */
extern bool bifang_compaction_only_indexes(const BifangOptions *o, const BifangLakeTable *row,
										   const BfIceMetadata *m);

/* The jobs that the worker would run on a table, if it did not wait for their time. */
typedef struct BifangUpkeep
{
	bool compacts;
	bool expires;
} BifangUpkeep;

extern BifangUpkeep bifang_upkeep_of(const BifangOptions *o, const BifangLakeTable *row);

/* Has the table's feed never been ingested, or has its last ingest left work? Asks no broker. */
extern bool
bifang_feed_is_behind(const BifangOptions *feed, const BifangLakeTable *row, Snapshot snap);

typedef struct BifangFeedBacklog
{
	const BifangOptions *feed;
	BifangFeedLag lag;
	const char *problem; /* why it can't be read; NULL: it can */
} BifangFeedBacklog;

/* Asks the brokers. */
extern BifangFeedBacklog bifang_backlog_of_feed(const BifangOptions *feed);

#endif
