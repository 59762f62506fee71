/*
 * lake/maintain/sweep_time.h: when a table's garbage is looked for again.
 *
 * pg/maintain/gc/sweep.h describes sweeps and searches. Times count as in times.h, and 0 means now.
 */
#ifndef BF_LAKE_MAINTAIN_SWEEP_TIME_H
#define BF_LAKE_MAINTAIN_SWEEP_TIME_H

#include "lake/policy/policy.h"

typedef struct BfSweepRecord
{
	int64_t table_id;
	const char *swept_metadata; /* the table's pointer at the last sweep */
	int64_t swept_at;
	const char *searched_metadata; /* at the last sweep that listed its files */
	int64_t searched_at;
	int64_t waiting_since; /* the earliest grace period that still runs; BF_TIME_NEVER = none */
} BfSweepRecord;

typedef struct BfSweepRule
{
	int64_t interval_s; /* the shortest time between two sweeps */
	int64_t grace_s;
	int64_t now;
} BfSweepRule;

/* `pointer` is the table's current metadata location. */
extern int64_t
bf_sweep_due(const BfSweepRule *rule, const BfSweepRecord *last, const char *pointer);
/* When a sweep has to list all files. */
extern int64_t
bf_sweep_search_due(const BfSweepRule *rule, const BfSweepRecord *last, const char *pointer);

#endif
