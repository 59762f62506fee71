/*
 * engine/build/intervals.h: PostgreSQL's arithmetic of intervals, as expressions.
 *
 * An interval stands in a BYTES lane (engine/compute/interval.h), and the formulas work on its
 * three parts. A formula takes the parts of a constant or of another formula directly, so the
 * intervals within `b - a > '5 min'` are never made.
 */
#ifndef BF_ENGINE_BUILD_INTERVALS_H
#define BF_ENGINE_BUILD_INTERVALS_H

#include "engine/build/times.h"

/*
 * Number of arguments of make_interval: years, months, weeks, days, hours, minutes and FLOAT
 * seconds.
 */
#define BF_INTERVAL_FIELDS 7

extern int32_t bf_emit_interval(BfBuilder *b, const int32_t *fields);
/* Emits the interval x - y between two timestamps. */
extern int32_t bf_emit_interval_between(BfBuilder *b, int32_t x, int32_t y);
/* Emits the sum (BF_OP_ADD) or the difference (BF_OP_SUBTRACT) of two intervals. */
extern int32_t bf_emit_interval_sum(BfBuilder *b, BfOp op, int32_t x, int32_t y);
/*
 * Emits an interval multiplied by an INT. The factor may be a FLOAT if the interval is a constant
 * without months and days.
 */
extern int32_t bf_emit_interval_product(BfBuilder *b, int32_t interval, int32_t factor);
/* Emits a timestamp plus or minus an interval. */
extern int32_t bf_emit_plus_interval(BfBuilder *b, BfOp op, int32_t time, const BfZoneRules *zone,
									 int32_t interval);

/* Emits an interval's length in microseconds, by which intervals are compared. */
extern int32_t bf_emit_interval_span(BfBuilder *b, int32_t interval);
/* Emits extract(unit FROM interval). Seconds and the epoch are counted in microseconds. */
extern int32_t bf_emit_interval_field(BfBuilder *b, int32_t interval, const BfDatePart *unit);
/* Emits date_part('epoch', interval), as a FLOAT. */
extern int32_t bf_emit_interval_seconds(BfBuilder *b, int32_t interval);

#endif
