/*
 * pg/ingest/feed/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_INGEST_FEED_INTERNAL_H
#define BIFANG_PG_INGEST_FEED_INTERNAL_H

#include "postgres.h"

#include "pg/catalog/work/feed_statements.h"
#include "pg/ingest/feed/feed.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/roles.h"

/* What a successful write of some records adds to, and a failed one leaves as it was. */
typedef struct BifangFeedTally
{
	int64 rows;	  /* rows or changes */
	int64 n_rows; /* those that are no deletes */
	int64 n_bad;  /* bad records that were kept */
	BifangFeedPast past;
} BifangFeedTally;

/* An ingest of a feed, while it has an intake. */
typedef struct BifangFeedRun
{
	BifangAdvance *a;
	const BifangFeedCalls *calls;
	const BifangFeedStatement *statement; /* NULL: the feed inherits from its table */
	BifangFeedState state;
	BifangIntake *intake;
	BifangRecordsWatcher *watcher;
	bool is_partial; /* records are left that could change what the intake's mean */
	bool needs_all;	 /* set with an error: they would */
	bool is_cut;	 /* set with an error: the intake was narrowed, and is to be written again */
	bool is_new;	 /* the feed has no offsets yet */
	bool is_split;	 /* it is written in parts */
	bool is_joint;	 /* its records depend on each other, so a bad one holds back all of them */
	BifangFeedTally tally;
	int64 *last_bad; /* by partition: the last bad record of this write that was kept */
	const bool *is_rereading;
} BifangFeedRun;

/* state.c */

/* Under the newest snapshot. Raises while a setting asks for another state than the newest. */
extern BifangFeedMark bifang_feed_current_mark(const BifangOptions *feed);

/* records.c */

/*
 * Writes the intake's present ranges into the table, in a subtransaction. An error that a write in
 * parts can get past is returned with its code and texts. Other errors are raised, but for those
 * of r->needs_all and r->is_cut.
 */
extern ErrorData *bifang_feed_try_write(BifangFeedRun *r);
/* BifangRecordsWatcher.put for a BifangFeedRun. */
extern void bifang_feed_keep_bad_record(void *run, int32 partition, const BfBadRecord *record);
/* Does each row or change of the feed add one row to its table? */
extern bool bifang_feed_only_appends(const BifangOptions *feed, Oid relid);

/* split.c */

/*
 * After a write of the whole intake has failed for a record: writes it in parts, and lowers
 * `ends` to where each partition has stopped. Returns false if the time was up before the end.
 */
extern bool bifang_feed_write_in_parts(BifangFeedRun *r, int64_t *ends);

/* notices.c */

/* Warns of bad records, of unread members and of empty columns, and notes them in the state. */
extern void bifang_feed_tell(BifangFeedRun *r);

/* statement.c */

/* The role that ingests a feed of either form. */
extern Oid bifang_feed_role(const BifangOptions *feed, Oid target);
/* Becomes the role that the statement runs as, with its author's settings. */
extern BifangIdentitySwitch bifang_feed_become_author(const BifangFeedStatement *s);
/* Runs it, as that role, and returns the number of rows that it has inserted or updated. */
extern int64 bifang_feed_run_statement(const BifangFeedStatement *s);

/* reconcile.c */

/* The rows of ONLY the table, under the newest snapshot. */
extern int64 bifang_fed_table_rows(Oid relid);

#endif
