/*
 * vec/server_time.c: see server_time.h.
 */
#include "vec/server_time.h"

#define DAY_US INT64_C(86400000000)
#define JULIAN_DAY_OF_1970 2440588
#define DAYS_FROM_1970_TO_2000 ((bf_i128) 10957)

bf_i128
bf_server_timestamp_us(int64_t timestamp)
{
	if (timestamp == INT64_MIN)
		return -BF_TIME_INFINITY;
	if (timestamp == INT64_MAX)
		return BF_TIME_INFINITY;
	return timestamp + DAYS_FROM_1970_TO_2000 * DAY_US;
}

bf_i128
bf_server_date_us(int32_t date)
{
	if (date == INT32_MIN)
		return -BF_TIME_INFINITY;
	if (date == INT32_MAX)
		return BF_TIME_INFINITY;
	return (date + DAYS_FROM_1970_TO_2000) * DAY_US;
}

bf_i128
bf_int96_us(const uint8_t *bytes)
{
	const int64_t nanos = (int64_t) bf_load64le(bytes);
	const bf_i128 day = (int32_t) bf_load32le(bytes + 8);

	return (day - JULIAN_DAY_OF_1970) * DAY_US + nanos / 1000 - (nanos % 1000 < 0);
}
