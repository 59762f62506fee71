/*
 * pg/convert/clock.c: see clock.h.
 */
#include "pg/convert/clock.h"

#include "utils/memutils.h"
#include "utils/timestamp.h"

typedef struct KnownClock
{
	const pg_tz *zone; /* the server keeps it for the session */
	BfClock clock;
	struct KnownClock *next;
} KnownClock;

static KnownClock *known;

bool
bifang_zone_is_utc(const pg_tz *zone)
{
	long offset;

	return pg_get_timezone_offset(zone, &offset) && offset == 0;
}

/* Returns the number of changes. The arrays are filled unless they are NULL. */
static int32
list_changes(const pg_tz *zone, int64 *changes_s, int32 *offsets_s)
{
	pg_time_t at = timestamptz_to_time_t(MIN_TIMESTAMP);

	for (int32 n = 0;; n++)
	{
		pg_time_t change;
		long offsets[2];
		int is_dst;
		const int found =
			pg_next_dst_boundary(&at, &offsets[0], &is_dst, &change, &offsets[1], &is_dst, zone);

		if (found < 0 || (found > 0 && change <= at))
			elog(ERROR, "could not read time zone \"%s\"", pg_get_timezone_name((pg_tz *) zone));
		if (offsets_s != NULL)
			offsets_s[n] = (int32) offsets[0];
		if (found == 0 || change >= BF_CLOCK_END_S)
			return n;
		if (changes_s != NULL)
			changes_s[n] = change;
		at = change;
	}
}

const BfClock *
bifang_clock_of(const pg_tz *zone)
{
	KnownClock *k = known;
	int64 *changes_s;
	int32 *offsets_s;
	int32 n;

	if (bifang_zone_is_utc(zone))
		return NULL;
	while (k != NULL && k->zone != zone)
		k = k->next;
	if (k != NULL)
		return &k->clock;
	n = list_changes(zone, NULL, NULL);
	changes_s = MemoryContextAlloc(TopMemoryContext, (Size) (n + 1) * sizeof *changes_s);
	offsets_s = MemoryContextAlloc(TopMemoryContext, (Size) (n + 1) * sizeof *offsets_s);
	k = MemoryContextAlloc(TopMemoryContext, sizeof *k);
	*k =
		(KnownClock){zone, {list_changes(zone, changes_s, offsets_s), changes_s, offsets_s}, known};
	known = k;
	return &k->clock;
}
