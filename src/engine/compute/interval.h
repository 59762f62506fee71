/*
 * engine/compute/interval.h: the functions of BF_OP_INTERVAL.
 *
 * An interval stands in a BYTES lane as PostgreSQL has it in memory. Intervals are compared by
 * their spans, in which a month has 30 days and a day 24 hours.
 */
#ifndef BF_ENGINE_COMPUTE_INTERVAL_H
#define BF_ENGINE_COMPUTE_INTERVAL_H

#include "base/bytes.h"

#define BF_INTERVAL_MONTH_DAYS 30

typedef struct BfInterval
{
	int64_t us;
	int32_t days;
	int32_t months; /* at an end of its range, the interval may be infinite */
} BfInterval;

typedef enum BfIntervalFunction
{
	/* The result is an INT. An interval that may be infinite has none. */
	BF_INTERVAL_MONTHS,
	BF_INTERVAL_DAYS,
	BF_INTERVAL_US,
	/* The result is BYTES. */
	BF_INTERVAL_MAKE, /* of those three INTs, which must fit */
	BF_INTERVAL_KEY	  /* the span, for memcmp */
} BfIntervalFunction;

/* The value of a NULL row may have any length, and then counts as 0. */
static inline BfInterval
bf_interval_of(BfView bytes)
{
	BfInterval v = {0};

	if (bytes.len == sizeof v)
		memcpy(&v, bytes.ptr, sizeof v);
	return v;
}

extern const struct BfCollation bf_interval_order;

#endif
