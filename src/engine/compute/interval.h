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
	int32_t months; /* number of months; INT32_MIN or INT32_MAX may mean an infinite interval */
} BfInterval;

typedef enum BfIntervalFunction
{
	/* These extract one part as an INT. An interval that may be infinite gives BF_ERR_VALUE. */
	BF_INTERVAL_MONTHS,
	BF_INTERVAL_DAYS,
	BF_INTERVAL_US,
	/* These functions return BYTES. */
	BF_INTERVAL_MAKE, /* builds an interval from months, days and microseconds, which must fit */
	BF_INTERVAL_KEY	  /* the interval's total length, as a sort key for memcmp */
} BfIntervalFunction;

/*
 * Decodes an interval from its stored bytes. Bytes of another length, as a NULL row may have, give
 * zero.
 */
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
