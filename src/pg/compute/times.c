/*
 * pg/compute/times.c: date_trunc, extract and casts of dates as operations; see internal.h.
 *
 * A timestamp with a zone is shifted to local time first. That needs one offset for all times, as
 * UTC has. A zone with transitions still has its minutes and, mostly, its hours where UTC has them,
 * from some year on. Whatever else depends on the zone is a call (granule.c).
 */
#include "pg/compute/internal.h"

#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "pgtime.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/timestamp.h"

#include "exec/compute/calendar.h"

#define NONE (-1)
/* Before 1800 no zone has a transition, and after 2100 their rules repeat. */
#define TIME_OF_1800 (-73048 * USECS_PER_DAY)
#define TIME_OF_2100 (36525 * USECS_PER_DAY)
/* Earlier times send their batch to the executor, so they must be rare. */
#define TIME_OF_1960 (-14610 * USECS_PER_DAY)

typedef struct Unit
{
	const char *name;
	int field;	   /* of extract */
	int start;	   /* of date_trunc ... */
	int64 seconds; /* ... or else its step */
} Unit;

static const Unit units[] = {
	{"second", NONE, NONE, 1},
	{"minute", BF_CALENDAR_MINUTE, NONE, SECS_PER_MINUTE},
	{"hour", BF_CALENDAR_HOUR, NONE, SECS_PER_HOUR},
	{"day", BF_CALENDAR_DAY, NONE, SECS_PER_DAY},
	{"dow", BF_CALENDAR_DOW, NONE},
	{"isodow", BF_CALENDAR_ISODOW, NONE},
	{"week", NONE, BF_CALENDAR_WEEK_START},
	{"month", BF_CALENDAR_MONTH, BF_CALENDAR_MONTH_START},
	{"quarter", BF_CALENDAR_QUARTER, BF_CALENDAR_QUARTER_START},
	{"year", BF_CALENDAR_YEAR, BF_CALENDAR_YEAR_START},
};

static const Unit *
unit_of(const Const *k)
{
	const char *name = IsA(k, Const) && !k->constisnull ? TextDatumGetCString(k->constvalue) : "";

	for (size_t i = 0; i < lengthof(units); i++)
		if (pg_strcasecmp(name, units[i].name) == 0)
			return &units[i];
	return NULL;
}

/* ---- zones ---- */

/* From when on all offsets of the session's zone are multiples of so many seconds. */
static TimestampTz
aligned_since(int64 seconds)
{
	pg_time_t at = timestamptz_to_time_t(TIME_OF_1800);
	TimestampTz since = MIN_TIMESTAMP;

	while (seconds > 1 && at < timestamptz_to_time_t(TIME_OF_2100))
	{
		long offset;
		long next_offset;
		pg_time_t next;
		int dst;
		int found =
			pg_next_dst_boundary(&at, &offset, &dst, &next, &next_offset, &dst, session_timezone);

		if (found < 0 || (found > 0 && next <= at))
			return END_TIMESTAMP;
		if (offset % seconds != 0)
			since = found == 0 ? END_TIMESTAMP : time_t_to_timestamptz(next);
		if (found == 0)
			break;
		at = next;
	}
	return since;
}

/* A timestamp plus microseconds, if that is a timestamp from `low` on. */
static int32
shifted(BifangCompiler *c, int32 time, int64 by, int64 low)
{
	if (by == 0 && low == MIN_TIMESTAMP)
		return time;
	return bifang_emit(c, (BfExpr){BF_OP_ADD,
								   BF_LANE_INT,
								   2,
								   {time, bifang_emit_int(c, by)},
								   .low = low,
								   .high = END_TIMESTAMP - 1});
}

/*
 * The argument as local time, which is *offset microseconds ahead. If `seconds` is not 0, the
 * result need only be right modulo so many.
 */
static int32
local_time(BifangCompiler *c, Expr *e, bool zoned, int64 seconds, int64 *offset)
{
	TimestampTz since = MIN_TIMESTAMP;
	long fixed = 0;

	if (zoned && !pg_get_timezone_offset(session_timezone, &fixed))
	{
		since = seconds > 0 && seconds <= SECS_PER_HOUR ? aligned_since(seconds) : END_TIMESTAMP;
		fixed = 0;
	}
	*offset = fixed * USECS_PER_SEC;
	return since > TIME_OF_1960 ? BF_EXPR_NONE
								: shifted(c, bifang_compile(c, e).expr, *offset, since);
}

/* ---- functions ---- */

static int32
calendar(BifangCompiler *c, int32 x, int field, bool of_days)
{
	return bifang_emit(
		c, (BfExpr){BF_OP_CALENDAR, BF_LANE_INT, 1, {x}, .low = field, .single = of_days});
}

static int32
midnight_of(BifangCompiler *c, int32 days)
{
	return bifang_emit(c, (BfExpr){BF_OP_MULTIPLY,
								   BF_LANE_INT,
								   2,
								   {days, bifang_emit_int(c, USECS_PER_DAY)},
								   .low = MIN_TIMESTAMP,
								   .high = END_TIMESTAMP - 1});
}

static int32
truncated(BifangCompiler *c, List *args, bool zoned)
{
	const Unit *u = unit_of(linitial(args));
	int64 offset;
	int32 time;

	if (u == NULL || (u->start == NONE && u->seconds == 0))
		return BF_EXPR_NONE;
	time = local_time(c, lsecond(args), zoned, u->seconds, &offset);
	if (u->start != NONE)
		time = midnight_of(c, calendar(c, time, u->start, false));
	else
		time = bifang_emit(c, (BfExpr){BF_OP_FLOOR,
									   BF_LANE_INT,
									   1,
									   {time},
									   .value.v.i = u->seconds * USECS_PER_SEC,
									   .low = MIN_TIMESTAMP,
									   .high = END_TIMESTAMP - 1});
	return shifted(c, time, -offset, MIN_TIMESTAMP);
}

static int32
extracted(BifangCompiler *c, List *args)
{
	const Unit *u = unit_of(linitial(args));
	Oid type = bifang_form(exprType(lsecond(args)), -1).type;
	int64 offset;

	if (u == NULL || u->field == NONE || (type == DATEOID && u->field >= BF_CALENDAR_HOUR))
		return BF_EXPR_NONE;
	return calendar(c,
					local_time(c, lsecond(args), type == TIMESTAMPTZOID,
							   u->field == BF_CALENDAR_MINUTE ? SECS_PER_HOUR : 0, &offset),
					u->field, type == DATEOID);
}

static int32
timestamp_of_date(BifangCompiler *c, Expr *date, bool zoned)
{
	long fixed = 0;

	if (zoned && !pg_get_timezone_offset(session_timezone, &fixed))
		return BF_EXPR_NONE;
	return shifted(c, midnight_of(c, bifang_compile(c, date).expr), -fixed * USECS_PER_SEC,
				   MIN_TIMESTAMP);
}

BifangTerm
bifang_term_time_function(BifangCompiler *c, const FuncExpr *e)
{
	int64 offset;
	int32 x;

	switch (e->funcid)
	{
		case F_DATE_TRUNC_TEXT_TIMESTAMP:
		case F_DATE_TRUNC_TEXT_TIMESTAMPTZ:
			x = truncated(c, e->args, e->funcid == F_DATE_TRUNC_TEXT_TIMESTAMPTZ);
			break;
		case F_EXTRACT_TEXT_DATE:
		case F_EXTRACT_TEXT_TIMESTAMP:
		case F_EXTRACT_TEXT_TIMESTAMPTZ:
			return (BifangTerm){extracted(c, e->args), bifang_form_numeric(0)};
		case F_DATE_PART_TEXT_TIMESTAMP:
		case F_DATE_PART_TEXT_TIMESTAMPTZ:
			x = bifang_emit(c, (BfExpr){BF_OP_CONVERT, BF_LANE_FLOAT, 1, {extracted(c, e->args)}});
			break;
		case F_DATE_TIMESTAMP:
		case F_DATE_TIMESTAMPTZ:
			x = calendar(
				c, local_time(c, linitial(e->args), e->funcid == F_DATE_TIMESTAMPTZ, 0, &offset),
				BF_CALENDAR_DAY_START, false);
			break;
		case F_TIMESTAMP_DATE:
		case F_TIMESTAMPTZ_DATE:
			x = timestamp_of_date(c, linitial(e->args), e->funcid == F_TIMESTAMPTZ_DATE);
			break;
		default: return BIFANG_NO_TERM;
	}
	return (BifangTerm){x, bifang_form(e->funcresulttype, -1)};
}
