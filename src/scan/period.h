/*
 * scan/period.h: the times at which date_trunc and extract reach a value.
 *
 * These functions never decrease, so their result reaches a given value from one time on: the
 * threshold. A comparison of the result thus becomes a range of the column. Times are microseconds
 * since 1970 without a zone, and the calendar is PostgreSQL's, in which no year has the number 0.
 */
#ifndef BF_SCAN_PERIOD_H
#define BF_SCAN_PERIOD_H

#include "vec/type.h"

/* A value that stands for infinity: farther from 1970 than any time. */
#define BF_TIME_ENDLESS (((bf_i128) 1) << 90)
/*
 * The range of days since 1970 that is searched for a threshold: the first time at which a function
 * such as date_trunc reaches a given result. PostgreSQL's functions of times do not overflow there.
 */
#define BF_PERIOD_DAY_MIN INT64_C(-1789043)
#define BF_PERIOD_DAY_MAX INT64_C(100010957)

typedef enum BfPeriod
{
	BF_PERIOD_MICROSECOND,
	BF_PERIOD_MILLISECOND,
	BF_PERIOD_SECOND,
	BF_PERIOD_MINUTE,
	BF_PERIOD_HOUR,
	BF_PERIOD_DAY,
	BF_PERIOD_WEEK,
	BF_PERIOD_MONTH,
	BF_PERIOD_QUARTER,
	BF_PERIOD_YEAR,
	BF_PERIOD_ISOYEAR,
	BF_PERIOD_DECADE,
	BF_PERIOD_CENTURY,
	BF_PERIOD_MILLENNIUM,
	BF_PERIOD_COUNT
} BfPeriod;

/*
 * True if date_trunc for the period, or with `extracts` extract, never decreases with time. For
 * example, the extracted month starts again each year.
 */
extern bool bf_period_is_monotonic(BfPeriod period, bool extracts);
/*
 * Returns the first time at which date_trunc, or with `extracts` extract, gives at least `result`.
 * Beyond the searched days, the answer errs to the late side with `latest`, and else to the early
 * side.
 */
extern bf_i128 bf_period_threshold(BfPeriod period, bool extracts, bf_i128 result, bool latest);

/* The factors of a sum of fields, such as year * 100 + month. */
typedef struct BfCalendarSum
{
	int64_t year;
	int64_t quarter;
	int64_t month;
	int64_t day;
} BfCalendarSum;

/*
 * True if the sum never decreases with time. Each field must outweigh all smaller fields that start
 * again when it changes.
 */
extern bool bf_calendar_sum_is_monotonic(const BfCalendarSum *sum);
extern bf_i128 bf_calendar_sum_threshold(const BfCalendarSum *sum, bf_i128 result, bool latest);
/*
 * Returns the first time at which extract(epoch) reaches `result`, in microseconds since 1970.
 * Where a double would round the seconds, the answer errs by a second: to the late side with
 * `latest`, and else to the early side.
 */
extern bf_i128 bf_epoch_threshold(bf_i128 result, bool latest);

/* ---- functions of extracted numbers, which count in millionths ---- */

#define BF_MILLIONTHS 1000000
#define BF_MILLIONTHS_SCALE 6
#define BF_NUMBER_OPERAND_MAX (INT64_C(1) << 36)

typedef enum BfNumberFunction
{
	BF_NUMBER_FLOOR,
	BF_NUMBER_CEIL,
	BF_NUMBER_TRUNC,
	BF_NUMBER_ROUND, /* rounds to the nearest integer; a tie may go either way */
	/*
	 * The functions below take an integer operand, which must be positive for MULTIPLY and DIVIDE.
	 */
	BF_NUMBER_ADD,
	BF_NUMBER_MULTIPLY,
	BF_NUMBER_DIVIDE /* integer division */
} BfNumberFunction;

/*
 * Returns the least argument for which `f` gives at least `result`. If that is uncertain, it errs
 * high with `latest`, and else low.
 */
extern bf_i128
bf_number_threshold(BfNumberFunction f, int64_t operand, bf_i128 result, bool latest);
/* Converts millionths to a whole number, rounding up. */
extern bf_i128 bf_whole_threshold(bf_i128 result);

/* ---- steps, of which pg/expr/push/monotonic.h makes whole expressions ---- */

typedef enum BfStepKind
{
	BF_STEP_NONE,
	BF_STEP_DAY,   /* midnight of a timestamp's day */
	BF_STEP_TRUNC, /* date_trunc of a timestamp */
	BF_STEP_PART,  /* a field of a timestamp that never starts again, such as the year */
	BF_STEP_SUM,   /* a sum of fields of a timestamp */
	BF_STEP_EPOCH,
	BF_STEP_NUMBER,	   /* a numeric function of the result of PART, SUM or EPOCH */
	BF_STEP_TO_LOCAL,  /* timestamptz to timestamp */
	BF_STEP_FROM_LOCAL /* timestamp to timestamptz */
} BfStepKind;

typedef struct BfMonotonicStep
{
	BfStepKind kind;
	BfCalendarSum sum;
	BfNumberFunction function;
	int64_t operand;
} BfMonotonicStep;

/* The least and the greatest UTC offset (local time minus UTC) of a time zone near some time. */
typedef struct BfZoneOffsets
{
	int64_t least;
	int64_t most;
} BfZoneOffsets;

static inline bool
bf_step_has_unit(BfStepKind kind)
{
	return kind == BF_STEP_TRUNC || kind == BF_STEP_PART;
}

/*
 * Returns the least argument at which a step without a time zone reaches `result`. `unit` counts
 * only if the step has one.
 */
extern bf_i128
bf_step_threshold(const BfMonotonicStep *s, BfPeriod unit, bf_i128 result, bool latest);
/*
 * Returns the least argument at which a conversion to or from local time reaches `result`, by the
 * zone's offsets near that time. If they differ, the answer errs high with `latest`, and else low.
 */
extern bf_i128
bf_step_zone_threshold(BfStepKind kind, BfZoneOffsets o, bf_i128 result, bool latest);

#endif
