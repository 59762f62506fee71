/*
 * vec/server_time.h: stored dates and times as microseconds since 1970, without overflow.
 *
 * PostgreSQL counts days and microseconds from 2000 on. The least and the greatest integer stand
 * for its infinities.
 */
#ifndef BF_VEC_SERVER_TIME_H
#define BF_VEC_SERVER_TIME_H

#include "base/bytes.h"

/* Stands for infinity: more microseconds than any finite date or timestamp has. */
#define BF_TIME_INFINITY (((bf_i128) 1) << 90)

/*
 * Plain files and records have infinities too: the greatest number of a date's 32 bits or of a
 * timestamp's 64, and its negative or less, as DuckDB writes them. These return the sign of such an
 * infinity, or 0.
 */
static inline int
bf_file_date_infinity(int32_t days)
{
	return (days == INT32_MAX) - (days <= -INT32_MAX);
}

static inline int
bf_file_timestamp_infinity(int64_t ticks)
{
	return (ticks == INT64_MAX) - (ticks <= -INT64_MAX);
}

extern bf_i128 bf_server_timestamp_us(int64_t timestamp);
extern bf_i128 bf_server_date_us(int32_t date);
/*
 * Converts an INT96 timestamp to microseconds since 1970, rounding down. An INT96 has 8 bytes of
 * nanoseconds of the day, then 4 of the Julian day.
 */
extern bf_i128 bf_int96_us(const uint8_t *bytes);

#endif
