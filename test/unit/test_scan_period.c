/*
 * The thresholds of date_trunc and extract, also before the year 1.
 */
#include "scan/period.h"

#include "base/civil.h"
#include "unit/lib/runner.h"

#define DAY_US INT64_C(86400000000)

/* The year 0 is 1 BC. */
static bf_i128
midnight(int64_t year, int month, int day)
{
	return (bf_i128) bf_days_from_civil(year, month, day) * DAY_US;
}

TEST(scan_period_of_a_truncated_time)
{
	const bf_i128 time = midnight(2021, 5, 12) + 1;

	EXPECT(bf_period_threshold(BF_PERIOD_SECOND, false, -1500000, false) == -1000000);
	EXPECT(bf_period_threshold(BF_PERIOD_DAY, false, time, false) == midnight(2021, 5, 13));
	EXPECT(bf_period_threshold(BF_PERIOD_WEEK, false, time, false) == midnight(2021, 5, 17));
	EXPECT(bf_period_threshold(BF_PERIOD_MONTH, false, time, false) == midnight(2021, 6, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_QUARTER, false, time, false) == midnight(2021, 7, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_DECADE, false, time, false) == midnight(2030, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_CENTURY, false, time, false) == midnight(2101, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_CENTURY, false, midnight(-150, 1, 1), false) ==
		   midnight(-99, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_YEAR, false, BF_TIME_ENDLESS, true) == BF_TIME_ENDLESS);
}

TEST(scan_period_of_an_extracted_number)
{
	EXPECT(!bf_period_is_monotonic(BF_PERIOD_MONTH, true));
	EXPECT(bf_period_threshold(BF_PERIOD_YEAR, true, 2021, false) == midnight(2021, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_YEAR, true, -1, false) == midnight(0, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_YEAR, true, 0, false) == midnight(1, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_ISOYEAR, true, 2021, false) == midnight(2021, 1, 4));
	EXPECT(bf_period_threshold(BF_PERIOD_DECADE, true, -1, false) == midnight(-10, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_CENTURY, true, 21, false) == midnight(2001, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_MILLENNIUM, true, -1, false) == midnight(-999, 1, 1));
	EXPECT(bf_period_threshold(BF_PERIOD_YEAR, true, -5000, false) == -BF_TIME_ENDLESS);
}

TEST(scan_period_of_a_sum_of_fields)
{
	const BfCalendarSum day_number = {.year = 10000, .month = 100, .day = 1};

	EXPECT(bf_calendar_sum_is_monotonic(&(BfCalendarSum){.year = 11, .month = 1}));
	EXPECT(!bf_calendar_sum_is_monotonic(&(BfCalendarSum){.year = 10, .month = 1}));
	EXPECT(!bf_calendar_sum_is_monotonic(&(BfCalendarSum){.year = 10000, .day = 1}));
	EXPECT(bf_calendar_sum_threshold(&day_number, 20210229, false) == midnight(2021, 3, 1));
	EXPECT(bf_calendar_sum_threshold(&day_number, -9899, false) == midnight(0, 1, 1));
}

TEST(scan_period_of_a_function_of_a_number)
{
	EXPECT(bf_number_threshold(BF_NUMBER_FLOOR, 0, -1500000, false) == -1000000);
	EXPECT(bf_number_threshold(BF_NUMBER_CEIL, 0, 2000000, false) == 1000001);
	EXPECT(bf_number_threshold(BF_NUMBER_TRUNC, 0, 0, false) == -999999);
	EXPECT(bf_number_threshold(BF_NUMBER_ROUND, 0, 3000000, false) == 2500000);
	EXPECT(bf_number_threshold(BF_NUMBER_ROUND, 0, 3000000, true) == 2500001);
	EXPECT(bf_number_threshold(BF_NUMBER_MULTIPLY, 3, 10, false) == 4);
	EXPECT(bf_number_threshold(BF_NUMBER_DIVIDE, 10, 2000000, false) == 20000000);
	EXPECT(bf_number_threshold(BF_NUMBER_DIVIDE, 10, -2000000, false) == -29999999);
	EXPECT(bf_number_threshold(BF_NUMBER_MULTIPLY, 9, 2 * BF_TIME_ENDLESS, true) ==
		   BF_TIME_ENDLESS);
}

TEST(period_steps)
{
	const bf_i128 day = INT64_C(86400000000);
	const BfMonotonicStep add = {.kind = BF_STEP_NUMBER, .function = BF_NUMBER_ADD, .operand = 2};
	const BfZoneOffsets o = {1, 2};

	EXPECT(bf_step_threshold(&(BfMonotonicStep){.kind = BF_STEP_DAY}, BF_PERIOD_YEAR, 1, false) ==
		   day);
	EXPECT(bf_step_threshold(&(BfMonotonicStep){.kind = BF_STEP_TRUNC}, BF_PERIOD_MONTH, 1,
							 false) == 31 * day);
	EXPECT(bf_step_threshold(&(BfMonotonicStep){.kind = BF_STEP_PART}, BF_PERIOD_YEAR,
							 INT64_C(1970500000), false) == 365 * day);
	EXPECT(bf_step_threshold(&add, BF_PERIOD_DAY, 5000000, false) == 3000000);
	EXPECT(bf_step_zone_threshold(BF_STEP_TO_LOCAL, o, 10, false) == 8);
	EXPECT(bf_step_zone_threshold(BF_STEP_TO_LOCAL, o, 10, true) == 9);
	EXPECT(bf_step_zone_threshold(BF_STEP_FROM_LOCAL, o, 10, false) == 11);
	EXPECT(bf_step_zone_threshold(BF_STEP_FROM_LOCAL, o, 10, true) == 12);
}
