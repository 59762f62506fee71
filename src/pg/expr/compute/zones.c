/*
 * pg/expr/compute/zones.c: the server's time zones, for engine/build/zone.h; see internal.h.
 */
#include "pg/expr/compute/internal.h"

#include "utils/builtins.h"
#include "utils/timestamp.h"

StaticAssertDecl(BF_TIMESTAMP_MIN == MIN_TIMESTAMP && BF_TIMESTAMP_END == END_TIMESTAMP,
				 "the core has the server's range of timestamps");

typedef struct Zone
{
	BfZoneRules rules; /* first: it stands for the whole */
	const pg_tz *tz;
} Zone;

static bool
period_at(const BfZoneRules *z, int64 time, BfZonePeriod *out)
{
	const pg_time_t at = time;
	pg_time_t end = 0;
	long offsets[2] = {0, 0};
	int dst;
	const int found = pg_next_dst_boundary(&at, &offsets[0], &dst, &end, &offsets[1], &dst,
										   ((const Zone *) z)->tz);

	*out = (BfZonePeriod){offsets[0], found > 0, end, offsets[1]};
	return found >= 0;
}

static bool
offset_at(const BfZoneRules *z, int64 time, int64 *out)
{
	const struct pg_tm *local = pg_localtime(&(pg_time_t){time}, ((const Zone *) z)->tz);

	*out = local != NULL ? local->tm_gmtoff : 0;
	return local != NULL;
}

const BfZoneRules *
bifang_zone_rules(const pg_tz *tz)
{
	Zone *z = palloc(sizeof *z);
	long offset = 0;
	const bool is_fixed = pg_get_timezone_offset(tz, &offset);

	*z = (Zone){{period_at, offset_at, is_fixed, offset}, tz};
	return &z->rules;
}

/* The server tries abbreviations first, which a setting defines. Names with a slash are none, and
 * UTC is taken only if it means UTC. */
const BfZoneRules *
bifang_named_zone(const Expr *name)
{
	const Const *k = bifang_constant(name);
	const char *given = k == NULL ? "" : TextDatumGetCString(k->constvalue);
	const pg_tz *zone;

	if (k == NULL || (strchr(given, '/') == NULL && pg_strcasecmp(given, "UTC") != 0))
		return NULL;
	zone = pg_tzset(given);
	if (zone == NULL || !pg_tz_acceptable((pg_tz *) zone))
		return NULL;
	if (strchr(given, '/') == NULL &&
		DatumGetTimestamp(
			DirectFunctionCall2(timestamptz_zone, k->constvalue, TimestampTzGetDatum(0))) != 0)
		return NULL;
	return bifang_zone_rules(zone);
}

int32
bifang_term_as_time(BifangCompiler *c, BifangTerm t, Oid type)
{
	const int32 time = t.form.type == DATEOID ? bf_emit_midnight(c->builder, t.expr) : t.expr;

	Assert(t.form.type != TIMESTAMPTZOID);
	return bf_emit_zone(c->builder, time,
						type == TIMESTAMPTZOID ? bifang_zone_rules(session_timezone) : NULL, false);
}
