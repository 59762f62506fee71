/*
 * pg/expr/compute/zones.c: between UTC and local time, as operations; see internal.h.
 *
 * Threads cannot ask the server about a zone. A zone with one offset is an addition. Of any other,
 * the program gets the offsets as a step function for the years 1800 to 2099.
 */
#include "pg/expr/compute/internal.h"

#include "utils/builtins.h"
#include "utils/timestamp.h"

#define TIME_OF_1800 (-73048 * USECS_PER_DAY)
#define TIME_OF_2100 (36525 * USECS_PER_DAY)
/* To resolve a local time, the server looks at the first transition from a day before it on. That
 * is the right one unless transitions follow each other faster than this. */
#define TRANSITIONS_APART (3 * USECS_PER_DAY)

int32
bifang_emit_shift(BifangCompiler *c, int32 time, int32 by)
{
	return bifang_emit_within(c, BF_OP_ADD, time, by, MIN_TIMESTAMP, END_TIMESTAMP - 1);
}

int32
bifang_emit_finite(BifangCompiler *c, int32 time)
{
	return bifang_emit_shift(c, time, bifang_emit_int(c, 0));
}

/* A zone that has daylight saving time all year ends and begins it at one moment. The server gives
 * the local times of the next day the offset between those two transitions. */
static bool
is_undone_at_once(const pg_tz *zone, pg_time_t transition, long next_offset)
{
	const struct pg_tm *local = pg_localtime(&transition, zone);

	return local == NULL || local->tm_gmtoff != next_offset;
}

/* A local time that is skipped has the offset before the transition, and one that occurs twice has
 * the offset after it. Either way, the new offset applies from the new local time on. */
static bool
zone_table(const pg_tz *zone, bool to_local, StringInfo table)
{
	const int64 sign = to_local ? USECS_PER_SEC : -USECS_PER_SEC;
	TimestampTz start = TIME_OF_1800;

	while (start < TIME_OF_2100)
	{
		const pg_time_t at = timestamptz_to_time_t(start);
		long offset;
		long next_offset;
		pg_time_t next;
		int dst;
		const int found = pg_next_dst_boundary(&at, &offset, &dst, &next, &next_offset, &dst, zone);
		const TimestampTz end = found > 0 ? time_t_to_timestamptz(next) : TIME_OF_2100;

		if (found < 0 || end <= start || labs(offset) >= SECS_PER_DAY)
			return false;
		if (!to_local && (end - start < TRANSITIONS_APART ||
						  (found > 0 && is_undone_at_once(zone, next, next_offset))))
		{
			start = end + TRANSITIONS_APART;
			resetStringInfo(table);
			continue;
		}
		bifang_append_step(table, to_local ? start : start + offset * USECS_PER_SEC, offset * sign);
		start = end;
	}
	bifang_append_step(table, to_local ? start : start - USECS_PER_DAY, 0);
	return table->len > (int) sizeof(BfStep);
}

int32
bifang_emit_zone(BifangCompiler *c, int32 time, const pg_tz *zone, bool to_local)
{
	StringInfoData table;
	long fixed = 0;

	if (zone == NULL || time == BF_EXPR_NONE)
		return time;
	if (pg_get_timezone_offset(zone, &fixed))
		return fixed == 0
				   ? time
				   : bifang_emit_shift(
						 c, time, bifang_emit_int(c, (to_local ? fixed : -fixed) * USECS_PER_SEC));
	initStringInfo(&table);
	if (!zone_table(zone, to_local, &table))
		return BF_EXPR_NONE;
	return bifang_emit_shift(c, time, bifang_emit_step(c, time, &table));
}

/* The server tries abbreviations first, which a setting defines. Names with a slash are none, and
 * UTC is taken only if it means UTC. */
const pg_tz *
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
	return zone;
}

int32
bifang_emit_midnight(BifangCompiler *c, int32 days)
{
	return bifang_emit_within(c, BF_OP_MULTIPLY, days, bifang_emit_int(c, USECS_PER_DAY),
							  MIN_TIMESTAMP, END_TIMESTAMP - 1);
}

int32
bifang_term_as_time(BifangCompiler *c, BifangTerm t, Oid type)
{
	const int32 time = t.form.type == DATEOID ? bifang_emit_midnight(c, t.expr) : t.expr;

	Assert(t.form.type != TIMESTAMPTZOID);
	return bifang_emit_zone(c, time, type == TIMESTAMPTZOID ? session_timezone : NULL, false);
}
