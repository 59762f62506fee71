/*
 * scan/period.c: see period.h.
 */
#include "scan/period.h"

#include "base/civil.h"

#define DAY_US INT64_C(86400000000)
/* 1970 began on a Thursday. */
#define DAYS_SINCE_MONDAY 3

static const struct
{
	int64_t length_us; /* 0: the period has whole days, by the calendar */
	int64_t years;	   /* 0: it is shorter than a year */
} periods[BF_PERIOD_COUNT] = {
	[BF_PERIOD_MICROSECOND] = {.length_us = 1},
	[BF_PERIOD_MILLISECOND] = {.length_us = 1000},
	[BF_PERIOD_SECOND] = {.length_us = 1000000},
	[BF_PERIOD_MINUTE] = {.length_us = DAY_US / 1440},
	[BF_PERIOD_HOUR] = {.length_us = DAY_US / 24},
	[BF_PERIOD_DAY] = {.length_us = DAY_US},
	[BF_PERIOD_YEAR] = {.years = 1},
	[BF_PERIOD_ISOYEAR] = {.years = 1},
	[BF_PERIOD_DECADE] = {.years = 10},
	[BF_PERIOD_CENTURY] = {.years = 100},
	[BF_PERIOD_MILLENNIUM] = {.years = 1000},
};

bool
bf_period_is_monotonic(BfPeriod period, bool extracts)
{
	return extracts ? periods[period].years > 0 : period != BF_PERIOD_ISOYEAR;
}

static int64_t
monday_of(int64_t day)
{
	return day - bf_floor_mod(day + DAYS_SINCE_MONDAY, 7);
}

/* A decade begins with a year that ends in 0. All other periods are counted from the year 1. */
static int64_t
first_year(BfPeriod period, int64_t year)
{
	return year - bf_floor_mod(year - (period != BF_PERIOD_DECADE), periods[period].years);
}

/* A week belongs to the ISO year of its Thursday. */
static int64_t
number_on(BfPeriod period, int64_t day)
{
	const int64_t year =
		bf_civil_from_days(period == BF_PERIOD_ISOYEAR ? monday_of(day) + 3 : day).year;
	const int64_t before = bf_floor_div(year - (period != BF_PERIOD_DECADE), periods[period].years);

	return period == BF_PERIOD_DECADE || before < 0 ? before : before + 1;
}

static int64_t
first_day(BfPeriod period, int64_t day)
{
	const BfCivil c = bf_civil_from_days(day);

	switch (period)
	{
		case BF_PERIOD_WEEK: return monday_of(day);
		case BF_PERIOD_MONTH: return day - c.day + 1;
		case BF_PERIOD_QUARTER: return bf_days_from_civil(c.year, (c.month - 1) / 3 * 3 + 1, 1);
		default: return bf_days_from_civil(first_year(period, c.year), 1, 1);
	}
}

bf_i128
bf_period_threshold(BfPeriod period, bool extracts, bf_i128 result, bool latest)
{
	const int64_t length = periods[period].length_us;
	int64_t low = BF_PERIOD_DAY_MIN;
	int64_t high = BF_PERIOD_DAY_MAX;

	BF_ASSERT(bf_period_is_monotonic(period, extracts));
	if (length > 0)
		return (result / length + (result % length > 0)) * length;
	while (low < high)
	{
		const int64_t middle = low + (high - low) / 2;

		if ((extracts ? number_on(period, middle) : (bf_i128) first_day(period, middle) * DAY_US) <
			result)
			low = middle + 1;
		else
			high = middle;
	}
	if (low == (latest ? BF_PERIOD_DAY_MAX : BF_PERIOD_DAY_MIN))
		return latest ? BF_TIME_ENDLESS : -BF_TIME_ENDLESS;
	return (bf_i128) low * DAY_US;
}
