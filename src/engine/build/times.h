/*
 * engine/build/times.h: PostgreSQL's functions and arithmetic of dates and timestamps, as
 * expressions.
 *
 * A date has days since 2000. A timestamp with a zone is shifted to local time first (zone.h), and
 * a result is shifted back. Where a function takes a zone, NULL stands for a timestamp without one.
 */
#ifndef BF_ENGINE_BUILD_TIMES_H
#define BF_ENGINE_BUILD_TIMES_H

#include "engine/build/zone.h"
#include "engine/compute/calendar.h"

/* The scale of a decimal that has seconds and their fraction. */
#define BF_MICROS_SCALE 6

/* A unit of date_trunc and extract. */
typedef struct BfDatePart
{
	const char *name;
	int field;		 /* the BfCalendarField of extract; negative for the epoch */
	int start;		 /* the BfCalendarField of date_trunc; negative: `seconds` applies */
	int64_t seconds; /* fixed length to truncate to if start < 0; 0: date_trunc lacks the unit */
} BfDatePart;

/* Looks up a unit by name, ignoring case. Returns NULL if the engine does not support the unit. */
extern const BfDatePart *bf_date_part_named(const char *name);

/* These emit a timestamp or a date with a check that it is finite. */
extern int32_t bf_emit_finite(BfBuilder *b, int32_t time);
extern int32_t bf_emit_finite_date(BfBuilder *b, int32_t date);
/* Converts a date to the timestamp of its midnight. */
extern int32_t bf_emit_midnight(BfBuilder *b, int32_t date);
/* Emits a BfCalendarField of a local timestamp, or with `of_date` of a date. */
extern int32_t bf_emit_calendar(BfBuilder *b, int32_t x, int field, bool of_date);
/* Emits date_trunc(unit, time). The unit must be valid for date_trunc. */
extern int32_t
bf_emit_truncated(BfBuilder *b, const BfDatePart *unit, int32_t time, const BfZoneRules *zone);
/* Emits date_bin. Returns BF_EXPR_NONE unless the stride is a positive constant without months. */
extern int32_t bf_emit_binned(BfBuilder *b, int32_t stride, int32_t time, int32_t origin);
/* Emits a timestamp rounded to `digits` fractional digits of a second. */
extern int32_t bf_emit_rounded_time(BfBuilder *b, int32_t time, int digits);

/* Emits a finite date plus or minus a number of days, with a check of the result's range. */
extern int32_t bf_emit_date_plus(BfBuilder *b, BfOp op, int32_t date, int32_t days);
/* Emits x - y, with a check for overflow of 64 bits. */
extern int32_t bf_emit_difference(BfBuilder *b, int32_t x, int32_t y);

/* These emit the time since 1970: in seconds for a date, in microseconds for a timestamp. */
extern int32_t bf_emit_epoch_of_date(BfBuilder *b, int32_t date);
extern int32_t bf_emit_epoch_of_time(BfBuilder *b, int32_t time);
/* Converts microseconds, within a minute or since the epoch, to date_part's FLOAT seconds. */
extern int32_t bf_emit_seconds(BfBuilder *b, int32_t us, bool is_epoch);
/* Emits to_timestamp of FLOAT seconds since 1970. */
extern int32_t bf_emit_time_of_epoch(BfBuilder *b, int32_t seconds);

/*
 * These return the granule of a date unit and of a to_char format: the seconds of local time within
 * which the result stays the same, such as 3600 for "hour". They return 0 if the granule is unknown
 * or shorter than a minute.
 */
extern int64_t bf_unit_granule(const char *unit);
extern int64_t bf_format_granule(const char *format);

/*
 * Emits the parsing of an ISO text as a date or time of type `kind`. `since` is subtracted from the
 * result: it is the distance from 1970 to 2000 in the type's unit.
 */
extern int32_t bf_emit_parsed_time(BfBuilder *b, int32_t text, BfKind kind, int64_t since);

#endif
