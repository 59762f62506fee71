/*
 * engine/build/zone.h: time zones, as expressions between UTC and local time.
 *
 * Threads cannot ask the host about a zone. So a zone with one offset becomes an addition, and any
 * other a step function of its offsets in the years 1800 to 2099. A timestamp has microseconds
 * since 2000, and the range of PostgreSQL's.
 */
#ifndef BF_ENGINE_BUILD_ZONE_H
#define BF_ENGINE_BUILD_ZONE_H

#include "engine/build/builder.h"

#define BF_SECOND_US INT64_C(1000000)
#define BF_DAY_SECONDS INT64_C(86400)
#define BF_DAY_US (BF_DAY_SECONDS * BF_SECOND_US)
#define BF_DAYS_1970_TO_2000 INT64_C(10957)
/* The range of PostgreSQL's finite timestamps. The end is exclusive. */
#define BF_TIMESTAMP_MIN INT64_C(-211813488000000000)
#define BF_TIMESTAMP_END INT64_C(9223371331200000000)
/*
 * The range in which a time zone's offsets and transitions are examined for their common divisor:
 * the years 1980 to 2099.
 */
#define BF_GRANULE_FIRST_US (-7305 * BF_DAY_US)
#define BF_GRANULE_LAST_US (36525 * BF_DAY_US - 1)

/* A stretch of time with one offset. Times are seconds since 1970, and offsets are local time less
 * UTC. */
typedef struct BfZonePeriod
{
	int64_t offset;
	bool ends;
	int64_t end;
	int64_t next_offset;
} BfZonePeriod;

/*
 * Callbacks that look up a time zone's UTC offsets in PostgreSQL. They return false if they cannot
 * tell.
 */
typedef struct BfZoneRules
{
	bool (*period_at)(const struct BfZoneRules *z, int64_t time, BfZonePeriod *out);
	bool (*offset_at)(const struct BfZoneRules *z, int64_t time, int64_t *out);
	bool is_fixed;
	int64_t fixed_offset;
} BfZoneRules;

/* Emits a timestamp plus `by` microseconds, with a check that the result is a finite timestamp. */
extern int32_t bf_emit_shift(BfBuilder *b, int32_t time, int32_t by);
/* Emits the conversion from UTC to local time, or the reverse. A NULL zone changes nothing. */
extern int32_t bf_emit_zone(BfBuilder *b, int32_t time, const BfZoneRules *zone, bool to_local);

/*
 * Returns the greatest divisor of `seconds` that also divides each offset of the zone, and each
 * moment at which the offset changes in the years 1980 to 2099: an hour for Berlin, half an hour
 * for Kolkata. Returns 0 if the zone's rules cannot be read.
 */
extern int64_t bf_zone_granule(const BfZoneRules *zone, int64_t seconds);
/* Returns the greatest common divisor of two lengths of time. An argument of 0 is ignored. */
extern int64_t bf_common_granule(int64_t a, int64_t b);

#endif
