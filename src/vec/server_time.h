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

extern bf_i128 bf_server_timestamp_us(int64_t timestamp);
extern bf_i128 bf_server_date_us(int32_t date);
/*
 * Converts an INT96 timestamp to microseconds since 1970, rounding down. An INT96 has 8 bytes of
 * nanoseconds of the day, then 4 of the Julian day.
 */
extern bf_i128 bf_int96_us(const uint8_t *bytes);

#endif
