/*
 * lake/maintain/backlog.h: the parts of a table's backlog (lake/policy/policy.h) that its metadata
 * tells.
 *
 * All times count as in times.h.
 */
#ifndef BF_LAKE_MAINTAIN_BACKLOG_H
#define BF_LAKE_MAINTAIN_BACKLOG_H

#include "iceberg/commit/commit.h"
#include "log/ledger/row.h"
#include "lake/maintain/inputs.h"
#include "lake/policy/task.h"

/* Adds the logical files to b->log. *oldest has the first of their entries; NULL = there is none.
 */
extern BfStatus
bf_backlog_add_logical(BfBacklog *b, BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
					   const BfLogicalFile **oldest, BfError *err) BF_MUST_CHECK;
/* Sets b->unpublished, once the uncommitted rows are known. */
extern void bf_backlog_add_waiting(BfBacklog *b, const BfLakeDigest *d);
/* Notes which entries of a ledger the lake has. */
extern void bf_digest_add_coverage(BfLakeDigest *d, int64_t ledger_id, const BfRangeSet *covered);

/* Adds the snapshots that might expire; without `maintained`, only those of our private branch.
 * Refs may still keep them, which is known only when the job runs. */
extern void bf_backlog_add_snapshots(BfBacklog *b, const BfIceMetadata *m, const BfIceExpiry *rule,
									 bool maintained, int64_t now);

/* An engine's DELETE or MERGE fails if a compaction comes between its load and its commit. That
 * load's flush, or the engine's previous statement, is just what makes a compaction due. So the
 * worker waits, unless PostgreSQL or the engines write steadily. Returns the end of that wait. */
extern int64_t bf_engines_work_until(const BfBacklog *b, const BfIceMetadata *m, int64_t now);
/* Adds the files whose compaction is due. After `quiet_us` without a commit, more can be. */
extern void bf_backlog_add_files(BfBacklog *b, const BfIceMetadata *m, const BfInputs *due,
								 int64_t quiet_us, int64_t now);

/* The rows of a snapshot, by its summary. */
extern double bf_snapshot_rows(const BfIceSnapshot *s);
/* The rows of the plan's files that were committed after that time. */
extern BfStatus bf_rows_newer_than(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
								   int64_t time, double *out, BfError *err) BF_MUST_CHECK;

/* Adds a ledger to the open or the closed ones. */
extern void bf_backlog_add_ledger(BfBacklog *b, const BfLedgerRow *l);
/* Adds those rows of a ledger that the lake does not name. */
extern void
bf_backlog_add_uncommitted(BfBacklog *b, const BfLedgerRow *l, int64_t rows, int64_t since);
/* The entries that bf_digest_add_coverage() has noted. The last is -1 if there are none. */
extern BfRange bf_digest_coverage(const BfLakeDigest *d, int64_t ledger_id);

#endif
