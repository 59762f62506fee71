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
	int start;		 /* the BfCalendarField of date_trunc, or negative ... */
	int64_t seconds; /* ... and then its step; 0: date_trunc does not take the unit */
} BfDatePart;

/* In any case of letters. Returns NULL if programs have no such unit. */
extern const BfDatePart *bf_date_part_named(const char *name);

/* A timestamp or a date that must be finite. */
extern int32_t bf_emit_finite(BfBuilder *b, int32_t time);
extern int32_t bf_emit_finite_date(BfBuilder *b, int32_t date);
extern int32_t bf_emit_midnight(BfBuilder *b, int32_t date);
/* A field of a local timestamp, or of a date. */
extern int32_t bf_emit_calendar(BfBuilder *b, int32_t x, int field, bool of_date);
/* date_trunc, with a unit that it takes. */
extern int32_t
bf_emit_truncated(BfBuilder *b, const BfDatePart *unit, int32_t time, const BfZoneRules *zone);
/* date_bin, if the stride is a positive constant without months. */
extern int32_t bf_emit_binned(BfBuilder *b, int32_t stride, int32_t time, int32_t origin);
/* A timestamp that is rounded to so many digits of a second. */
extern int32_t bf_emit_rounded_time(BfBuilder *b, int32_t time, int digits);

/* A finite date plus or minus days, if that is a date. */
extern int32_t bf_emit_date_plus(BfBuilder *b, BfOp op, int32_t date, int32_t days);
/* x - y in 64 bits. */
extern int32_t bf_emit_difference(BfBuilder *b, int32_t x, int32_t y);

/* The seconds since 1970 of a date, and the microseconds of a timestamp. */
extern int32_t bf_emit_epoch_of_date(BfBuilder *b, int32_t date);
extern int32_t bf_emit_epoch_of_time(BfBuilder *b, int32_t time);
/* The microseconds of a minute or of an epoch, as the FLOAT seconds of date_part. */
extern int32_t bf_emit_seconds(BfBuilder *b, int32_t us, bool is_epoch);
/* to_timestamp of a FLOAT. */
extern int32_t bf_emit_time_of_epoch(BfBuilder *b, int32_t seconds);

/* A granule is a number of seconds within which a result stays the same, in local time. These give
 * the granule of a unit, and of a format of to_char. 0: it is shorter than a minute, or unknown. */
extern int64_t bf_unit_granule(const char *unit);
extern int64_t bf_format_granule(const char *format);

/* Reads a text as a time of that kind. `since` is 2000, counted from 1970 in the kind's unit. */
extern int32_t bf_emit_parsed_time(BfBuilder *b, int32_t text, BfKind kind, int64_t since);

#endif
