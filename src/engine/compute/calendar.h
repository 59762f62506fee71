/*
 * engine/compute/calendar.h: the fields of BF_OP_CALENDAR.
 *
 * A field is taken from days or microseconds since 2000, in the proleptic Gregorian calendar.
 * Outside the years 1 to 9999 there is BF_ERR_VALUE.
 */
#ifndef BF_ENGINE_COMPUTE_CALENDAR_H
#define BF_ENGINE_COMPUTE_CALENDAR_H

typedef enum BfCalendarField
{
	BF_CALENDAR_YEAR,
	BF_CALENDAR_QUARTER,
	BF_CALENDAR_MONTH,
	BF_CALENDAR_DAY,
	BF_CALENDAR_DOW,	/* day of the week; Sunday is 0 */
	BF_CALENDAR_ISODOW, /* day of the week; Sunday is 7 */
	BF_CALENDAR_DOY,
	BF_CALENDAR_WEEK, /* week number of ISO 8601 */
	BF_CALENDAR_ISOYEAR,
	/*
	 * Number of days that adding value.v.i months adds to a date; a day beyond the target month
	 * becomes its last day. A second argument, of 32 bits, replaces value.v.i.
	 */
	BF_CALENDAR_DAYS_OF_MONTHS,
	/* The first day of a period, in days since 2000. */
	BF_CALENDAR_YEAR_START,
	BF_CALENDAR_QUARTER_START,
	BF_CALENDAR_MONTH_START,
	BF_CALENDAR_WEEK_START,
	BF_CALENDAR_DAY_START,
	/* These fields need microseconds as their input. */
	BF_CALENDAR_HOUR,
	BF_CALENDAR_MINUTE,
	BF_CALENDAR_MICROSECOND /* microseconds since the start of the minute */
} BfCalendarField;

#endif
