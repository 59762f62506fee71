/*
 * pg/compute/granule.c: how exactly an expression needs to know a timestamp; see internal.h.
 *
 * Nearly every row has its own timestamp, but date_trunc('month', ts) is the same for a whole day
 * of them. Rounded down first, they need one call a day, and the calendar stays the server's. With
 * a time zone the granule also has to divide every offset and every moment at which that changes:
 * an hour for Berlin, half an hour for Kolkata. Zones are asked about the years 1980 to 2099; other
 * times are not rounded.
 */
#include "pg/compute/internal.h"

#include "nodes/nodeFuncs.h"
#include "pgtime.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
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
in_session_zone(int64 seconds)
{
	pg_time_t at = timestamptz_to_time_t(FIRST_TIME);

	while (seconds > 0 && at <= timestamptz_to_time_t(LAST_TIME))
	{
		long offset;
		long next_offset;
		pg_time_t next;
		int dst;
		int found =
			pg_next_dst_boundary(&at, &offset, &dst, &next, &next_offset, &dst, session_timezone);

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

/* Of the function's last argument; 0: it needs all of it. */
static int64
seconds_needed(const FuncExpr *e)
{
	switch (e->funcid)
	{
		case F_DATE_TIMESTAMP: return SECS_PER_DAY;
		case F_DATE_TIMESTAMPTZ: return in_session_zone(SECS_PER_DAY);
		case F_DATE_TRUNC_TEXT_TIMESTAMP:
		case F_DATE_PART_TEXT_TIMESTAMP:
		case F_EXTRACT_TEXT_TIMESTAMP: return bifang_unit_seconds(linitial(e->args));
		case F_DATE_TRUNC_TEXT_TIMESTAMPTZ:
		case F_DATE_PART_TEXT_TIMESTAMPTZ:
		case F_EXTRACT_TEXT_TIMESTAMPTZ:
			return in_session_zone(bifang_unit_seconds(linitial(e->args)));
		default: return 0;
	}
}

static bool
needs_all(Node *node, Uses *u)
{
	const FuncExpr *e = (const FuncExpr *) node;

	if (node == NULL)
		return false;
	if (IsA(node, FuncExpr) && e->args != NIL && equal(llast(e->args), u->column))
	{
		int64 seconds = seconds_needed(e);

		u->seconds = common_divisor(u->seconds, seconds);
		return seconds == 0;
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
