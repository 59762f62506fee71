/*
 * lake/maintain/sweep_time.h: schedules a table's next garbage collection.
 *
 * pg/maintain/gc/sweep.h describes sweeps and searches. Times count as in times.h, and 0 means now.
 */
#ifndef BF_LAKE_MAINTAIN_SWEEP_TIME_H
#define BF_LAKE_MAINTAIN_SWEEP_TIME_H

#include "lake/policy/policy.h"

typedef struct BfSweepRecord
{
	int64_t table_id;
	const char *swept_metadata; /* the table's metadata location at the last garbage collection */
	int64_t swept_at;
	/* The table's metadata location at the last garbage collection that listed its files. */
	const char *searched_metadata;
	int64_t searched_at;
	/* Start of the earliest grace period that still runs; BF_TIME_NEVER = none. */
	int64_t waiting_since;
} BfSweepRecord;

typedef struct BfSweepRule
{
	int64_t interval_s; /* the shortest time between two garbage collections */
	int64_t grace_s;
	int64_t now;
} BfSweepRule;

/*
 * Returns the time at which the next garbage collection is due. `pointer` is the table's current
 * metadata location.
 */
extern int64_t
bf_sweep_due(const BfSweepRule *rule, const BfSweepRecord *last, const char *pointer);
/* Returns the time at which garbage collection must next list all of the table's files. */
extern int64_t
bf_sweep_search_due(const BfSweepRule *rule, const BfSweepRecord *last, const char *pointer);

#endif
