/*
 * lake/maintain/backlog.h: the parts of a table's backlog (lake/policy/policy.h) that follow from
 * its metadata.
 *
 * All times count as in times.h.
 */
#ifndef BF_LAKE_MAINTAIN_BACKLOG_H
#define BF_LAKE_MAINTAIN_BACKLOG_H

#include "iceberg/commit/commit.h"
#include "log/ledger/row.h"
#include "lake/maintain/inputs.h"
#include "lake/policy/task.h"

/* Adds the plan's logical files to b->log. *oldest is the file with the earliest entry, or NULL. */
extern BfStatus
bf_backlog_add_logical(BfBacklog *b, BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
					   const BfLogicalFile **oldest, BfError *err) BF_MUST_CHECK;
/*
 * Sets b->unpublished to the rows that are not in Parquet yet: b->uncommitted, which must be
 * complete, plus the rows of logical files.
 */
extern void bf_backlog_add_waiting(BfBacklog *b, const BfLakeDigest *d);
/*
 * Records in the metadata summary which entries of a ledger are committed to the lake. Clears
 * d->is_whole instead if they are not one range from 0, or the summary is full.
 */
extern void bf_digest_add_coverage(BfLakeDigest *d, int64_t ledger_id, const BfRangeSet *covered);

/*
 * Adds to b->history the snapshots that are old enough to expire; without `maintained`, only those
 * of the branch bifang. Refs may still keep them, which is known only when the job runs.
 */
extern void bf_backlog_add_snapshots(BfBacklog *b, const BfIceMetadata *m, const BfIceExpiry *rule,
									 bool maintained, int64_t now);

/* Returns the time until which compaction should wait for other engines, or 0. An engine's DELETE
 * or MERGE fails if a compaction commits between its load of the table and its commit. That load's
 * flush, or the engine's previous statement, often makes a compaction due. So the worker waits,
 * unless PostgreSQL or the engines write steadily. */
extern int64_t bf_engines_work_until(const BfBacklog *b, const BfIceMetadata *m, int64_t now);
/*
 * Adds to b->files the files whose compaction is due, unless compaction must wait for other
 * engines. Schedules another check after that wait, or after `quiet_us` without a commit, when more
 * files can become due.
 */
extern void bf_backlog_add_files(BfBacklog *b, const BfIceMetadata *m, const BfInputs *due,
								 int64_t quiet_us, int64_t now);

/* Returns a snapshot's row count according to its summary, less its position deletes. */
extern double bf_snapshot_rows(const BfIceSnapshot *s);
/* Counts the rows of the plan's files that were committed after `time`. */
extern BfStatus bf_rows_newer_than(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
								   int64_t time, double *out, BfError *err) BF_MUST_CHECK;

/* Adds a ledger to the backlog's totals of open or closed ledgers. */
extern void bf_backlog_add_ledger(BfBacklog *b, const BfLedgerRow *l);
/* Adds to the backlog a ledger's rows that are not yet committed to the lake. */
extern void
bf_backlog_add_uncommitted(BfBacklog *b, const BfLedgerRow *l, int64_t rows, int64_t since);
/*
 * Returns the ledger's entries that are committed to the lake, according to the metadata summary.
 * The range's `last` is -1 if there are none.
 */
extern BfRange bf_digest_coverage(const BfLakeDigest *d, int64_t ledger_id);

#endif
