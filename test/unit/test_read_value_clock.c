/*
 * A time zone as a list of offsets.
 */
#include "read/value/clock.h"

#include "base/civil.h"

#include "unit/lib/runner.h"

#define MICROS INT64_C(1000000)
#define HOUR_S 3600

static int64_t
time_s(int year, int month, int day, int minutes)
{
	return bf_days_from_civil(year, month, day) * BF_SECONDS_PER_DAY + minutes * 60;
}

TEST(value_clock_follows_daylight_saving_time)
{
	/* New York, if it had changed its clocks only in two years. */
	const int64_t changes_s[] = {time_s(2026, 3, 8, 7 * 60), time_s(2026, 11, 1, 6 * 60),
								 time_s(2426, 3, 8, 7 * 60), time_s(2426, 11, 1, 6 * 60)};
	const int32_t offsets_s[] = {-5 * HOUR_S, -4 * HOUR_S, -5 * HOUR_S, -4 * HOUR_S, -5 * HOUR_S};
	const BfClock clock = {4, changes_s, offsets_s};
	const struct
	{
		int64_t local_s;
		int hours_behind;
		bool is_skipped;
	} cases[] = {{time_s(1900, 7, 1, 0), 5, false},	  {time_s(2026, 3, 8, 119), 5, false},
				 {time_s(2026, 3, 8, 120), 5, true},  {time_s(2026, 3, 8, 179), 5, true},
				 {time_s(2026, 3, 8, 180), 4, false}, {time_s(2026, 11, 1, 59), 4, false},
				 {time_s(2026, 11, 1, 60), 5, false}, {time_s(2026, 11, 1, 120), 5, false},
				 {time_s(2826, 7, 1, 0), 4, false},	  {time_s(2827, 7, 1, 0), 5, false}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const int64_t local_us = cases[i].local_s * MICROS + 1;
		const int64_t utc_us = local_us + cases[i].hours_behind * HOUR_S * MICROS;

		EXPECT_EQ(bf_clock_to_utc(&clock, local_us), utc_us);
		EXPECT_EQ(bf_clock_to_local(&clock, utc_us),
				  local_us + cases[i].is_skipped * HOUR_S * MICROS);
		EXPECT_EQ(bf_clock_to_utc(NULL, local_us), local_us);
	}
}
