/*
 * lake/maintain/sweep_time.c: see sweep_time.h.
 */
#include "lake/maintain/sweep_time.h"

#include <string.h>

#include "base/minmax.h"

#define SECOND_US INT64_C(1000000)
#define SEARCHES_PER_GRACE 3
#define SEARCH_AGE_MAX (SECOND_US * 7 * 24 * 3600)

/* The end of a pause that began at `time`. A beginning in the future means that the clock was set
 * back, and is not waited for. */
static int64_t
after(const BfSweepRule *rule, int64_t time, int64_t pause_s)
{
	return time > rule->now ? 0 : time + pause_s * SECOND_US;
}

int64_t
bf_sweep_search_due(const BfSweepRule *rule, const BfSweepRecord *last, const char *pointer)
{
	const int64_t allowed = after(rule, last->searched_at,
								  BF_MAX(rule->interval_s, rule->grace_s / SEARCHES_PER_GRACE));
	int64_t wanted;

	if (allowed == 0 || strcmp(last->searched_metadata, pointer) != 0)
		return allowed;
	wanted = last->searched_at + SEARCH_AGE_MAX;
	if (last->waiting_since != BF_TIME_NEVER)
		wanted = BF_MIN(wanted, last->waiting_since + rule->grace_s * SECOND_US);
	return BF_MAX(wanted, allowed);
}

int64_t
bf_sweep_due(const BfSweepRule *rule, const BfSweepRecord *last, const char *pointer)
{
	int64_t due = bf_sweep_search_due(rule, last, pointer);

	if (strcmp(last->swept_metadata, pointer) != 0)
		due = BF_MIN(due, after(rule, last->swept_at, rule->interval_s));
	return due;
}
