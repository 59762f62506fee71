/*
 * read/value/clock.c: see clock.h.
 */
#include "read/value/clock.h"

#include "base/civil.h"

#define MICROS INT64_C(1000000)
#define CYCLE_S (146097 * BF_SECONDS_PER_DAY)

static int64_t
offset_us(const BfClock *clock, int64_t time_us, bool is_local)
{
	int64_t time_s = bf_floor_div(time_us, MICROS);
	int32_t passed = 0;

	if (clock == NULL)
		return 0;
	if (time_s >= BF_CLOCK_END_S)
		time_s = BF_CLOCK_END_S - CYCLE_S + (time_s - BF_CLOCK_END_S) % CYCLE_S;
	for (int32_t end = clock->n_changes; passed < end;)
	{
		const int32_t middle = passed + (end - passed) / 2;

		if (clock->changes_s[middle] <= time_s - (is_local ? clock->offsets_s[middle + 1] : 0))
			passed = middle + 1;
		else
			end = middle;
	}
	return clock->offsets_s[passed] * MICROS;
}

int64_t
bf_clock_to_utc(const BfClock *clock, int64_t local_us)
{
	return local_us - offset_us(clock, local_us, true);
}

int64_t
bf_clock_to_local(const BfClock *clock, int64_t utc_us)
{
	return utc_us + offset_us(clock, utc_us, false);
}
