/*
 * lake/maintain/times.h: the times of a table's commits and of a file's rows, in microseconds since
 * 2000 as PostgreSQL counts.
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

/* Clamped, so that sums of a few don't overflow. */
extern int64_t bf_snapshot_time(const BfIceSnapshot *s);
extern BfStatus
bf_commit_times(BfArena *a, const BfIceMetadata *m, BfCommitTimes *out, BfError *err) BF_MUST_CHECK;
/* Of the commit with that sequence number, or of the next one where its snapshot is gone; long ago
 * when all earlier ones are gone, too. */
extern int64_t bf_commit_time(const BfCommitTimes *t, int64_t sequence_number);
/* Can a change of that time have been forgotten, with the expired snapshot that published it? */
extern bool bf_change_may_be_forgotten(const BfIceMetadata *m, int64_t made_at);
/* Can it have been published before the table came into a catalog, as by a recovery from files?
 * That catalog has the newest `n_known` published changes. */
extern bool bf_change_may_precede_catalog(const BfIceMetadata *m, int64_t made_at, int64_t n_known);

/* The length of an interval, with months of 30 days. It is negative if it overflows. */
extern int64_t bf_age_ms(int32_t months, int32_t days, int64_t us);

/* The file's statistics are those of the retention's column. If that column is declared as a date,
 * a value counts as the last microsecond of its day. */
extern BfRetentionFile bf_file_ages(const BfIceDataFile *f, bool is_date);

#endif
