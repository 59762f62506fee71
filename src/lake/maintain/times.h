/*
 * lake/maintain/times.h: the times that maintenance works with: commit times, the length of an
 * interval, and the time range of a data file's rows for retention.
 *
 * Times are microseconds since 2000, as in PostgreSQL.
 */
#ifndef BF_LAKE_MAINTAIN_TIMES_H
#define BF_LAKE_MAINTAIN_TIMES_H

#include "iceberg/spec/metadata.h"
#include "iceberg/table/table.h"
#include "lake/policy/retention.h"

/* The year 2000 in Unix time. */
#define BF_SERVER_EPOCH_US INT64_C(946684800000000)

typedef struct BfCommitTimes
{
	const BfIceSnapshot **by_sequence;
	int32_t n;
} BfCommitTimes;

/* Returns a snapshot's commit time, clamped so that the sum of a few times cannot overflow. */
extern int64_t bf_snapshot_time(const BfIceSnapshot *s);
extern BfStatus
bf_commit_times(BfArena *a, const BfIceMetadata *m, BfCommitTimes *out, BfError *err) BF_MUST_CHECK;
/*
 * Returns the time of the commit with this sequence number, or of the next commit if its snapshot
 * has expired. Returns 0 (long ago) if all earlier snapshots have expired too, or if no snapshot is
 * that new.
 */
extern int64_t bf_commit_time(const BfCommitTimes *t, int64_t sequence_number);
/* True if a change made at `made_at` may have been published by a snapshot that has since
 * expired. */
extern bool bf_change_may_be_forgotten(const BfIceMetadata *m, int64_t made_at);
/*
 * True if a delete or update made at `made_at` may have been published before the table entered its
 * catalog, as by a recovery from files. That catalog has the newest `n_known` published changes.
 */
extern bool bf_change_may_precede_catalog(const BfIceMetadata *m, int64_t made_at, int64_t n_known);

/* Returns an interval's length in milliseconds, with months of 30 days. The result is negative on
 * overflow. */
extern int64_t bf_age_ms(int32_t months, int32_t days, int64_t us);

/* Returns the oldest and newest time of a data file's rows, for retention. The file's statistics
 * are those of the retention's column. If that column is declared as a date, a value counts as the
 * last microsecond of its day. */
extern BfRetentionFile bf_file_ages(const BfIceDataFile *f, bool is_date);

#endif
