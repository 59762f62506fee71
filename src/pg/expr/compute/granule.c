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

#include "utils/fmgroids.h"
#include "utils/timestamp.h"

#include "pg/server/walkers.h"

typedef struct Uses
{
	const Var *column;
	int64 seconds; /* that divide what all uses so far need; 0: none yet */
} Uses;

int64
bifang_unit_seconds(const Node *unit)
{
	const char *name = bifang_constant_text((const Expr *) unit);

	return name == NULL ? 0 : bf_unit_granule(name);
}

static int64
in_session_zone(int64 seconds)
{
	return bf_zone_granule(bifang_zone_rules(session_timezone), seconds);
}

static int64
format_seconds(const Expr *format)
{
	const char *given = bifang_constant_text(format);

	return given == NULL ? 0 : bf_format_granule(given);
}

/* Months and days move a timestamp by whole days. */
static int64
before_shift(const Expr *interval, int64 seconds)
{
	const Const *k = bifang_constant(interval);
	const int64 time = k == NULL ? 1 : DatumGetIntervalP(k->constvalue)->time;

	return seconds == 0 || time % USECS_PER_SEC != 0
			   ? 0
			   : bf_common_granule(seconds, time / USECS_PER_SEC);
}

/* The granule of the argument number *at, if the result is needed to so many seconds. 0: all of it
 * is needed. */
static int64
seconds_needed(const Expr *e, int64 seconds, int *at)
{
	List *args = bifang_arguments_of(e);
	const BfZoneRules *zone;

	*at = 0;
	switch (bifang_function_of(e))
	{
		case F_DATE_TIMESTAMP: return SECS_PER_DAY;
		case F_DATE_TIMESTAMPTZ: return in_session_zone(SECS_PER_DAY);
		case F_TIMESTAMP_TIMESTAMPTZ: return in_session_zone(seconds);
		case F_TO_CHAR_TIMESTAMP_TEXT: return format_seconds(lsecond(args));
		case F_TO_CHAR_TIMESTAMPTZ_TEXT: return in_session_zone(format_seconds(lsecond(args)));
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
			return in_session_zone(bifang_unit_seconds(linitial(args)));
		case F_TIMEZONE_TEXT_TIMESTAMPTZ:
			zone = seconds == 0 ? NULL : bifang_named_zone(linitial(args));
			return zone == NULL ? 0 : bf_zone_granule(zone, seconds);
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
		u->seconds = bf_common_granule(u->seconds, seconds);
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
	return (BfExpr){BF_OP_FLOOR,
					BF_LANE_INT,
					1,
					.value.v.i = step,
					.low = BF_GRANULE_FIRST_US,
					.high = BF_GRANULE_LAST_US};
}
