/*
 * pg/expr/compute/granule.c: how exactly an expression needs to know a timestamp; see internal.h.
 *
 * Nearly every row has its own timestamp, but to_char(ts, 'YYYY-MM') is the same for a whole day
 * of them. Rounded down first, they need one call a day, and the calendar stays the server's. With
 * a time zone the granule also has to divide every offset and every moment at which that changes:
 * an hour for Berlin, half an hour for Kolkata. Zones are asked about the years 1980 to 2099; other
 * times are not rounded.
 */
#include "pg/expr/compute/internal.h"

#include "nodes/nodeFuncs.h"
#include "pgtime.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/formatting.h"
#include "utils/timestamp.h"

#define FIRST_TIME (-7305 * USECS_PER_DAY)
#define LAST_TIME (36525 * USECS_PER_DAY - 1)

typedef struct Uses
{
	const Var *column;
	int64 seconds; /* that divide what all uses so far need; 0: none yet */
} Uses;

static int64
common_divisor(int64 a, int64 b)
{
	return b == 0 ? (a < 0 ? -a : a) : common_divisor(b, a % b);
}

int64
bifang_unit_seconds(const Node *unit)
{
	static const char *const of_days[] = {"day",	 "dow",	 "isodow",	"doy",	  "week",	"month",
										  "quarter", "year", "isoyear", "decade", "century"};
	const Const *k = (const Const *) unit;
	const char *name;

	if (!IsA(k, Const) || k->constisnull)
		return 0;
	name = TextDatumGetCString(k->constvalue);
	for (size_t i = 0; i < lengthof(of_days); i++)
		if (pg_strcasecmp(name, of_days[i]) == 0)
			return SECS_PER_DAY;
	return pg_strcasecmp(name, "hour") == 0		? SECS_PER_HOUR
		   : pg_strcasecmp(name, "minute") == 0 ? SECS_PER_MINUTE
												: 0;
}

static int64
in_zone(const pg_tz *zone, int64 seconds)
{
	pg_time_t at = timestamptz_to_time_t(FIRST_TIME);

	while (seconds > 0 && at <= timestamptz_to_time_t(LAST_TIME))
	{
		long offset;
		long next_offset;
		pg_time_t next;
		int dst;
		int found = pg_next_dst_boundary(&at, &offset, &dst, &next, &next_offset, &dst, zone);

		if (found < 0 || (found > 0 && next <= at))
			return 0;
		seconds = common_divisor(seconds, offset);
		if (found == 0)
			break;
		seconds = common_divisor(seconds, next);
		at = next;
	}
	return seconds;
}

static bool
contains_any(const char *format, const char *const *parts)
{
	for (; *parts != NULL; parts++)
		if (strstr(format, *parts) != NULL)
			return true;
	return false;
}

/* Like bifang_unit_seconds. Letters that only look like a field make the granule finer. */
static int64
format_seconds(const Expr *format)
{
	const Const *k = bifang_constant(format);
	const char *given = k == NULL ? NULL : TextDatumGetCString(k->constvalue);
	const char *letters = given == NULL ? NULL : asc_tolower(given, strlen(given));

	if (letters == NULL || contains_any(letters, (const char *[]){"ss", "ms", "us", "ff", NULL}))
		return 0;
	if (strstr(letters, "mi") != NULL)
		return SECS_PER_MINUTE;
	return contains_any(letters, (const char *[]){"hh", "am", "pm", "a.m.", "p.m.", NULL})
			   ? SECS_PER_HOUR
			   : SECS_PER_DAY;
}

/* Months and days move a timestamp by whole days. */
static int64
before_shift(const Expr *interval, int64 seconds)
{
	const Const *k = bifang_constant(interval);
	const int64 time = k == NULL ? 1 : DatumGetIntervalP(k->constvalue)->time;

	return seconds == 0 || time % USECS_PER_SEC != 0
			   ? 0
			   : common_divisor(seconds, time / USECS_PER_SEC);
}

/* The granule of the argument number *at, if the result is needed to so many seconds. 0: all of it
 * is needed. */
static int64
seconds_needed(const Expr *e, int64 seconds, int *at)
{
	List *args = bifang_arguments_of(e);
	const pg_tz *zone;

	*at = 0;
	switch (bifang_function_of(e))
	{
		case F_DATE_TIMESTAMP: return SECS_PER_DAY;
		case F_DATE_TIMESTAMPTZ: return in_zone(session_timezone, SECS_PER_DAY);
		case F_TIMESTAMP_TIMESTAMPTZ: return in_zone(session_timezone, seconds);
		case F_TO_CHAR_TIMESTAMP_TEXT: return format_seconds(lsecond(args));
		case F_TO_CHAR_TIMESTAMPTZ_TEXT:
			return in_zone(session_timezone, format_seconds(lsecond(args)));
		case F_TIMESTAMP_PL_INTERVAL:
		case F_TIMESTAMP_MI_INTERVAL: return before_shift(lsecond(args), seconds);
		default: break;
	}
	*at = 1;
	switch (bifang_function_of(e))
	{
		case F_DATE_TRUNC_TEXT_TIMESTAMP:
		case F_DATE_PART_TEXT_TIMESTAMP:
		case F_EXTRACT_TEXT_TIMESTAMP: return bifang_unit_seconds(linitial(args));
		case F_DATE_TRUNC_TEXT_TIMESTAMPTZ:
		case F_DATE_PART_TEXT_TIMESTAMPTZ:
		case F_EXTRACT_TEXT_TIMESTAMPTZ:
			return in_zone(session_timezone, bifang_unit_seconds(linitial(args)));
		case F_TIMEZONE_TEXT_TIMESTAMPTZ:
			zone = seconds == 0 ? NULL : bifang_named_zone(linitial(args));
			return zone == NULL ? 0 : in_zone(zone, seconds);
		default: return 0;
	}
}

/* The other arguments of a function that needs a granule are constants. */
static bool
needs_all(Node *node, Uses *u)
{
	int64 seconds = 0;
	int64 of_argument;
	int at;

	if (node == NULL)
		return false;
	while ((of_argument = seconds_needed((Expr *) node, seconds, &at)) > 0)
	{
		seconds = of_argument;
		node = list_nth(bifang_arguments_of((Expr *) node), at);
	}
	if (seconds > 0 && equal(node, u->column))
	{
		u->seconds = common_divisor(u->seconds, seconds);
		return false;
	}
	if (IsA(node, Var))
		return ((Var *) node)->varattno == u->column->varattno;
	return expression_tree_walker(node, needs_all, u);
}

BfExpr
bifang_granule(Expr *e, const Var *column)
{
	Uses u = {column, 0};
	int64 step = needs_all((Node *) e, &u) ? 1 : u.seconds * USECS_PER_SEC;

	Assert(step > 0 && USECS_PER_DAY % step == 0);
	return (BfExpr){BF_OP_FLOOR,	   BF_LANE_INT,		  1,
					.value.v.i = step, .low = FIRST_TIME, .high = LAST_TIME};
}
