/*
 * scan/period.c: see period.h.
 */
#include "scan/period.h"

#include "base/civil.h"

#define DAY_US INT64_C(86400000000)
/* 1970 began on a Thursday. */
#define DAYS_SINCE_MONDAY 3
/* Within so many microseconds of 1970, a double of seconds tells them all apart. */
#define EXACT_EPOCH_MAX ((INT64_C(1) << 32) * BF_MILLIONTHS)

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
static bf_i128
number_on(const void *how, int64_t day)
{
	const BfPeriod period = *(const BfPeriod *) how;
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

static bf_i128
start_on(const void *how, int64_t day)
{
	return (bf_i128) first_day(*(const BfPeriod *) how, day) * DAY_US;
}

static bf_i128
sum_on(const void *how, int64_t day)
{
	const BfCalendarSum *sum = how;
	const BfCivil c = bf_civil_from_days(day);

	return (bf_i128) sum->year * (c.year - (c.year <= 0)) + sum->quarter * ((c.month + 2) / 3) +
		   sum->month * c.month + sum->day * c.day;
}

static bf_i128
quotient_upward(bf_i128 x, int64_t by)
{
	return x / by + (x % by > 0);
}

typedef bf_i128 (*OfDay)(const void *how, int64_t day);

static bf_i128
search_days(OfDay result_on, const void *how, bf_i128 result, bool latest)
{
	int64_t low = BF_PERIOD_DAY_MIN;
	int64_t high = BF_PERIOD_DAY_MAX;

	while (low < high)
	{
		const int64_t middle = low + (high - low) / 2;

		if (result_on(how, middle) < result)
			low = middle + 1;
		else
			high = middle;
	}
	if (low == (latest ? BF_PERIOD_DAY_MAX : BF_PERIOD_DAY_MIN))
		return latest ? BF_TIME_ENDLESS : -BF_TIME_ENDLESS;
	return (bf_i128) low * DAY_US;
}

bf_i128
bf_period_threshold(BfPeriod period, bool extracts, bf_i128 result, bool latest)
{
	const int64_t length = periods[period].length_us;

	BF_ASSERT(bf_period_is_monotonic(period, extracts));
	if (length > 0)
		return quotient_upward(result, length) * length;
	return search_days(extracts ? number_on : start_on, &period, result, latest);
}

bool
bf_calendar_sum_is_monotonic(const BfCalendarSum *sum)
{
	return sum->day >= 0 && sum->quarter >= 0 && sum->month >= 30 * sum->day &&
		   sum->year >= 3 * sum->quarter + 11 * sum->month + 30 * sum->day;
}

bf_i128
bf_calendar_sum_threshold(const BfCalendarSum *sum, bf_i128 result, bool latest)
{
	BF_ASSERT(bf_calendar_sum_is_monotonic(sum));
	return search_days(sum_on, sum, result, latest);
}

bf_i128
bf_epoch_threshold(bf_i128 result, bool latest)
{
	if (result >= -EXACT_EPOCH_MAX && result <= EXACT_EPOCH_MAX)
		return result;
	return result + (latest ? BF_MILLIONTHS : -BF_MILLIONTHS);
}

/* ---- numbers ---- */

bf_i128
bf_whole_threshold(bf_i128 result)
{
	return quotient_upward(result, BF_MILLIONTHS);
}

bf_i128
bf_number_threshold(BfNumberFunction f, int64_t operand, bf_i128 result, bool latest)
{
	bf_i128 whole;

	BF_ASSERT(operand >= -BF_NUMBER_OPERAND_MAX && operand <= BF_NUMBER_OPERAND_MAX);
	BF_ASSERT(operand > 0 || f < BF_NUMBER_MULTIPLY);
	if (latest ? result >= BF_TIME_ENDLESS : result <= -BF_TIME_ENDLESS)
		return latest ? BF_TIME_ENDLESS : -BF_TIME_ENDLESS;
	result = result > BF_TIME_ENDLESS	 ? BF_TIME_ENDLESS
			 : result < -BF_TIME_ENDLESS ? -BF_TIME_ENDLESS
										 : result;
	whole = bf_whole_threshold(result) * BF_MILLIONTHS;
	operand = f == BF_NUMBER_TRUNC ? 1 : operand;
	switch (f)
	{
		case BF_NUMBER_FLOOR: return whole;
		case BF_NUMBER_CEIL: return whole - BF_MILLIONTHS + 1;
		case BF_NUMBER_ROUND: return whole - BF_MILLIONTHS / 2 + latest;
		case BF_NUMBER_ADD: return result - (bf_i128) operand * BF_MILLIONTHS;
		case BF_NUMBER_MULTIPLY: return quotient_upward(result, operand);
		default: return whole > 0 ? whole * operand : (whole - BF_MILLIONTHS) * operand + 1;
	}
}

/* ---- steps ---- */

bf_i128
bf_step_threshold(const BfMonotonicStep *s, BfPeriod unit, bf_i128 result, bool latest)
{
	if (s->kind == BF_STEP_DAY)
		return bf_period_threshold(BF_PERIOD_DAY, false, result, latest);
	if (s->kind == BF_STEP_NUMBER)
		return bf_number_threshold(s->function, s->operand, result, latest);
	if (s->kind == BF_STEP_EPOCH)
		return bf_epoch_threshold(result, latest);
	if (s->kind == BF_STEP_SUM)
		return bf_calendar_sum_threshold(&s->sum, bf_whole_threshold(result), latest);
	BF_ASSERT(bf_step_has_unit(s->kind));
	return bf_period_threshold(unit, s->kind == BF_STEP_PART,
							   s->kind == BF_STEP_PART ? bf_whole_threshold(result) : result,
							   latest);
}

bf_i128
bf_step_zone_threshold(BfStepKind kind, BfZoneOffsets o, bf_i128 result, bool latest)
{
	if (kind == BF_STEP_TO_LOCAL)
		return result - (latest ? o.least : o.most);
	return result + (latest ? o.most : o.least);
}
