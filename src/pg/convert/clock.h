/*
 * pg/convert/clock.h: the server's time zones, for decoders that run on threads.
 */
#ifndef BIFANG_PG_CONVERT_CLOCK_H
#define BIFANG_PG_CONVERT_CLOCK_H

#include "postgres.h"

#include "pgtime.h"

#include "read/value/clock.h"

extern bool bifang_zone_is_utc(const pg_tz *zone);
/* The session keeps the result. Returns NULL for UTC. */
extern const BfClock *bifang_clock_of(const pg_tz *zone);

#endif
