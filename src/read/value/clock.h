/*
 * read/value/clock.h: a table's time zone, as a list of offsets that any thread can read.
 */
#ifndef BF_READ_VALUE_CLOCK_H
#define BF_READ_VALUE_CLOCK_H

#include <stdint.h>

/* A clock lists its changes up to the year 2500. Later years repeat those of 400 years before. */
#define BF_CLOCK_END_S INT64_C(16725225600)

typedef struct BfClock
{
	int32_t n_changes;
	const int64_t *changes_s; /* since 1970 in UTC, ascending */
	const int32_t *offsets_s; /* east of Greenwich: before each change, and after the last */
} BfClock;

/* These take and return microseconds since 1970. A NULL clock shows UTC. As in PostgreSQL, a local
 * time that is skipped has the offset from before the change, and one that repeats has the offset
 * after it. */
extern int64_t bf_clock_to_utc(const BfClock *clock, int64_t local_us);
extern int64_t bf_clock_to_local(const BfClock *clock, int64_t utc_us);

#endif
