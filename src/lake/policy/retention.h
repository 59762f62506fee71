/*
 * lake/policy/retention.h: when old rows are deleted, and up to which time.
 *
 * Dropping a whole file costs next to nothing, and cutting one costs a delete file and later a
 * rewrite. So a row may outlive its retention by a slack, to wait for the other rows of its file:
 *
 *   files     [--a--]  [--b--]  [--c--]
 *   limit                  |                  rows before it are old
 *   cutoff             |                      a is dropped, and b waits
 *
 * A run deletes the rows before the cutoff. That is the latest time up to the limit that divides no
 * file, or the limit itself if there is no such time within the slack.
 *
 * Times are microseconds on the column's own axis, within BF_RETENTION_FAR of 0.
 */
#ifndef BF_LAKE_POLICY_RETENTION_H
#define BF_LAKE_POLICY_RETENTION_H

#include "lake/policy/policy.h"

#define BF_RETENTION_FAR ((int64_t) 1 << 61)

typedef struct BfRetentionFile
{
	int64_t oldest; /* lower bound of the rows' times; -BF_RETENTION_FAR: unknown */
	int64_t newest; /* upper bound of the rows' times; BF_RETENTION_FAR: unknown */
	bool exact;		/* the bounds are known, and the file is a data file without deletes */
} BfRetentionFile;

/* A table's retention rule and its files. bf_retention_cutoff() and bf_retention_wait() sort the
 * files. */
typedef struct BfRetention
{
	int64_t age;   /* how long rows are kept */
	int64_t limit; /* rows before this time are currently too old */
	BfRetentionFile *files;
	int32_t n_files;
} BfRetention;

/*
 * Returns the time before which the retention job deletes rows. It is r->limit, or slightly earlier
 * if that avoids deleting part of a file.
 */
extern int64_t bf_retention_cutoff(const BfRetention *r);
/*
 * Returns the time until the next run of the retention job, or BF_TIME_NEVER without files.
 * `last_run_ago` is the time since the last successful run began, or BF_TIME_NEVER.
 */
extern int64_t bf_retention_wait(const BfRetention *r, int64_t last_run_ago);

/* True if a valid interval text is easily misread, such as '6M' (minutes) or '90' (seconds). */
extern bool bf_retention_age_is_ambiguous(const char *age);

#endif
