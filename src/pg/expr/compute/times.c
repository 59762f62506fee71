/*
 * pg/expr/compute/times.c: functions, arithmetic and casts of dates as operations; see internal.h.
 *
 * A timestamp with a zone is shifted to local time first (zones.c), and a result is shifted back.
 * Where a function takes a zone, NULL stands for a timestamp without one.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "engine/compute/calendar.h"

#define NONE (-1)
#define DAYS_SINCE_1970 (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE)
#define MICROS_SCALE 6
/* Intervals and distances of up to about 1000 years cannot overflow. */
#define MONTHS_MAX 12000
#define DAYS_MAX 365000
#define MICROS_MAX (DAYS_MAX * USECS_PER_DAY)

typedef struct Unit
{
	const char *name;
	int field;	   /* of extract */
	int start;	   /* of date_trunc ... */
	int64 seconds; /* ... or else its step */
} Unit;

static const Unit units[] = {
	{"epoch", NONE, NONE},
	{"second", BF_CALENDAR_MICROSECOND, NONE, 1},
	{"minute", BF_CALENDAR_MINUTE, NONE, SECS_PER_MINUTE},
	{"hour", BF_CALENDAR_HOUR, NONE, SECS_PER_HOUR},
	{"day", BF_CALENDAR_DAY, NONE, SECS_PER_DAY},
	{"dow", BF_CALENDAR_DOW, NONE},
	{"isodow", BF_CALENDAR_ISODOW, NONE},
	{"doy", BF_CALENDAR_DOY, NONE},
	{"week", BF_CALENDAR_WEEK, BF_CALENDAR_WEEK_START},
	{"month", BF_CALENDAR_MONTH, BF_CALENDAR_MONTH_START},
	{"quarter", BF_CALENDAR_QUARTER, BF_CALENDAR_QUARTER_START},
	{"year", BF_CALENDAR_YEAR, BF_CALENDAR_YEAR_START},
	{"isoyear", BF_CALENDAR_ISOYEAR, NONE},
};
static const Unit *const epoch = &units[0];

/* An interval whose days and time are expressions. */
typedef struct Span
{
	int32 months;
	bool has_days;
	int32 days; /* in microseconds */
	int32 time;
} Span;

static const Unit *
unit_of(const Expr *e)
{
	const Const *k = bifang_constant(e);
	const char *name = k == NULL ? "" : TextDatumGetCString(k->constvalue);

	for (size_t i = 0; i < lengthof(units); i++)
		if (pg_strcasecmp(name, units[i].name) == 0)
			return &units[i];
	return NULL;
}

static Oid
type_of(const Expr *e)
{
	return getBaseType(exprType((const Node *) e));
}

static const pg_tz *
zone_of(const Expr *e)
{
	return type_of(e) == TIMESTAMPTZOID ? session_timezone : NULL;
}

static int32
operand(BifangCompiler *c, Expr *e)
{
	return bifang_compile(c, e).expr;
}

static int32
local_time(BifangCompiler *c, Expr *e)
{
	return bifang_emit_zone(c, operand(c, e), zone_of(e), true);
}

/* With a constant, in 64 bits. */
static int32
with(BifangCompiler *c, BfOp op, int32 x, int64 y)
{
	return bifang_emit_arithmetic(c, op, x, bifang_emit_int(c, y), PG_INT64_MAX);
}

static int32
difference(BifangCompiler *c, int32 x, int32 y)
{
	return bifang_emit_arithmetic(c, BF_OP_SUBTRACT, x, y, PG_INT64_MAX);
}

static int32
calendar(BifangCompiler *c, int32 x, int field, bool of_days)
{
	return bifang_emit(
		c, (BfExpr){BF_OP_CALENDAR, BF_LANE_INT, 1, {x}, .low = field, .single = of_days});
}

/* ---- truncating ---- */

/* Units below a day keep the offset that the time has. */
static int32
truncated(BifangCompiler *c, List *args, const pg_tz *zone)
{
	const Unit *u = unit_of(linitial(args));
	BfExpr down = {BF_OP_FLOOR, BF_LANE_INT, 1, .low = MIN_TIMESTAMP, .high = END_TIMESTAMP - 1};
	int32 time;
	int32 local;

	if (u == NULL || (u->start == NONE && u->seconds == 0))
		return BF_EXPR_NONE;
	time = operand(c, lsecond(args));
	local = bifang_emit_zone(c, time, zone, true);
	if (u->start != NONE)
		return bifang_emit_zone(c, bifang_emit_midnight(c, calendar(c, local, u->start, false)),
								zone, false);
	down.args[0] = local;
	down.value.v.i = u->seconds * USECS_PER_SEC;
	if (u->seconds == SECS_PER_DAY || local == time)
		return bifang_emit_zone(c, bifang_emit(c, down), zone, false);
	return bifang_emit_shift(c, bifang_emit(c, down), difference(c, time, local));
}

/* Some minor versions before 15.7 and 16.3 put the start of a bin before the origin into the bin
 * before it. */
static bool
bins_are_right(void)
{
	Interval tick = {.time = 2};

	return DatumGetTimestamp(DirectFunctionCall3(timestamp_bin, IntervalPGetDatum(&tick),
												 TimestampGetDatum(0), TimestampGetDatum(2))) == 0;
}

static const Interval *
constant_interval(const Expr *e)
{
	const Const *k = bifang_constant(e);
	const Interval *v = k == NULL ? NULL : DatumGetIntervalP(k->constvalue);

	if (v == NULL || v->month < -MONTHS_MAX || v->month > MONTHS_MAX || v->day < -DAYS_MAX ||
		v->day > DAYS_MAX || v->time < -MICROS_MAX || v->time > MICROS_MAX)
		return NULL;
	return v;
}

static int32
binned(BifangCompiler *c, List *args)
{
	const Interval *v = constant_interval(linitial(args));
	const int64 stride = v == NULL || v->month != 0 ? 0 : v->day * USECS_PER_DAY + v->time;
	BfExpr bins = {BF_OP_QUOTIENT, BF_LANE_INT, 2, .low = BF_MATH_FLOOR};
	int32 origin;

	if (stride <= 0 || !bins_are_right())
		return BF_EXPR_NONE;
	origin = bifang_emit_finite(c, operand(c, lthird(args)));
	bins.args[0] = difference(c, bifang_emit_finite(c, operand(c, lsecond(args))), origin);
	bins.args[1] = bifang_emit_int(c, stride);
	return bifang_emit_shift(c, origin, with(c, BF_OP_MULTIPLY, bifang_emit(c, bins), stride));
}

/* ---- arithmetic ---- */

/* A date plus or minus days, if that is a date. */
static int32
date_plus(BifangCompiler *c, BfOp op, int32 date, int32 days)
{
	return bifang_emit_within(c, op, date, days, DATETIME_MIN_JULIAN - POSTGRES_EPOCH_JDATE,
							  DATE_END_JULIAN - POSTGRES_EPOCH_JDATE - 1);
}

static int32
finite_date(BifangCompiler *c, Expr *date)
{
	return date_plus(c, BF_OP_ADD, operand(c, date), bifang_emit_int(c, 0));
}

/* The whole number that a double was cast from. */
static int32
whole_factor(BifangCompiler *c, Expr *e)
{
	const Oid cast = bifang_function_of(e);
	BifangTerm t;

	if (cast != F_FLOAT8_INT2 && cast != F_FLOAT8_INT4 && cast != F_FLOAT8_INT8 &&
		cast != F_FLOAT8_NUMERIC)
		return BF_EXPR_NONE;
	t = bifang_compile(c, linitial(bifang_arguments_of(e)));
	return bifang_term_is_exact(t) && t.form.scale == 0 ? t.expr : BF_EXPR_NONE;
}

/* A constant, or a whole multiple of a constant without months. */
static bool
span_of(BifangCompiler *c, Expr *e, int sign, Span *out)
{
	const Oid funcid = bifang_function_of(e);
	const bool multiple = funcid == F_INTERVAL_MUL || funcid == F_MUL_D_INTERVAL;
	const int at = funcid == F_MUL_D_INTERVAL;
	const Interval *v = constant_interval(multiple ? list_nth(bifang_arguments_of(e), at) : e);
	int32 factor;

	if (v == NULL || (multiple && v->month != 0))
		return false;
	*out = (Span){v->month * sign, v->day != 0, bifang_emit_int(c, v->day * USECS_PER_DAY * sign),
				  bifang_emit_int(c, v->time * sign)};
	if (!multiple)
		return true;
	factor = whole_factor(c, list_nth(bifang_arguments_of(e), 1 - at));
	out->days = bifang_emit_arithmetic(c, BF_OP_MULTIPLY, out->days, factor, MICROS_MAX);
	/* The server multiplies doubles. */
	out->time =
		bifang_emit_arithmetic(c, BF_OP_MULTIPLY, out->time, factor, BIFANG_EXACT_DOUBLE_MAX);
	return true;
}

/* Months are added to the local time, then days to the local time, then the rest. */
static int32
plus_interval(BifangCompiler *c, List *args, int sign)
{
	const pg_tz *zone = zone_of(linitial(args));
	BfExpr months = {BF_OP_CALENDAR, BF_LANE_INT, 1, .low = BF_CALENDAR_DAYS_OF_MONTHS};
	int32 time;
	int32 later;
	Span span;

	if (!span_of(c, lsecond(args), sign, &span))
		return BF_EXPR_NONE;
	time = operand(c, linitial(args));
	time = type_of(linitial(args)) == DATEOID ? bifang_emit_midnight(c, time)
											  : bifang_emit_finite(c, time);
	if (span.months != 0)
	{
		months.args[0] = bifang_emit_zone(c, time, zone, true);
		months.value.v.i = span.months;
		later = bifang_emit_shift(c, months.args[0],
								  with(c, BF_OP_MULTIPLY, bifang_emit(c, months), USECS_PER_DAY));
		time = bifang_emit_zone(c, later, zone, false);
	}
	if (span.has_days)
	{
		later = bifang_emit_shift(c, bifang_emit_zone(c, time, zone, true), span.days);
		later = bifang_emit_zone(c, later, zone, false);
		/* Without days to add, a local time that occurs twice keeps its offset. */
		if (zone != NULL && !IsA(lsecond(args), Const))
			later = bifang_emit_if(
				c, BF_LANE_INT,
				bifang_emit_relation(c, BF_OP_EQUAL, span.days, bifang_emit_int(c, 0)), time,
				later);
		time = later;
	}
	return bifang_emit_shift(c, time, span.time);
}

/* ---- fields ---- */

static BifangTerm
epoch_of(BifangCompiler *c, Expr *e)
{
	const Oid funcid = bifang_function_of(e);
	List *args = bifang_arguments_of(e);
	int32 x;

	if (type_of(e) == DATEOID)
	{
		x = with(c, BF_OP_ADD, finite_date(c, e), DAYS_SINCE_1970);
		return (BifangTerm){with(c, BF_OP_MULTIPLY, x, SECS_PER_DAY), bifang_form_numeric(0)};
	}
	if (type_of(e) != INTERVALOID)
		x = bifang_emit_within(c, BF_OP_ADD, operand(c, e),
							   bifang_emit_int(c, DAYS_SINCE_1970 * USECS_PER_DAY), MIN_TIMESTAMP,
							   PG_INT64_MAX - 1);
	else if (funcid == F_TIMESTAMP_MI || funcid == F_TIMESTAMPTZ_MI)
	{
		x = bifang_emit_finite(c, operand(c, linitial(args)));
		x = difference(c, x, bifang_emit_finite(c, operand(c, lsecond(args))));
	}
	else
		return BIFANG_NO_TERM;
	return (BifangTerm){x, bifang_form_numeric(MICROS_SCALE)};
}

static BifangTerm
extracted(BifangCompiler *c, List *args)
{
	const Unit *u = unit_of(linitial(args));
	const Oid type = type_of(lsecond(args));

	if (u == epoch)
		return epoch_of(c, lsecond(args));
	if (u == NULL || type == INTERVALOID || (type == DATEOID && u->field >= BF_CALENDAR_HOUR))
		return BIFANG_NO_TERM;
	return (BifangTerm){
		calendar(c, local_time(c, lsecond(args)), u->field, type == DATEOID),
		bifang_form_numeric(u->field == BF_CALENDAR_MICROSECOND ? MICROS_SCALE : 0)};
}

static int32
as_double(BifangCompiler *c, int32 x)
{
	return bifang_emit(c, (BfExpr){BF_OP_CONVERT, BF_LANE_FLOAT, 1, {x}});
}

static int32
of_doubles(BifangCompiler *c, BfOp op, int32 x, int32 y)
{
	return bifang_emit(c, (BfExpr){op, BF_LANE_FLOAT, 2, {x, y}});
}

/* The server adds the fraction to the seconds of a minute, but divides an epoch as a whole. */
static int32
date_part(BifangCompiler *c, List *args)
{
	const BifangTerm t = extracted(c, args);
	int32 million;

	if (t.form.scale == 0)
		return as_double(c, t.expr);
	million = bifang_emit_float(c, USECS_PER_SEC);
	if (unit_of(linitial(args)) == epoch)
		return of_doubles(c, BF_OP_DIVIDE, as_double(c, t.expr), million);
	return of_doubles(c, BF_OP_ADD, as_double(c, with(c, BF_OP_DIVIDE, t.expr, USECS_PER_SEC)),
					  of_doubles(c, BF_OP_DIVIDE,
								 as_double(c, with(c, BF_OP_MODULO, t.expr, USECS_PER_SEC)),
								 million));
}

/* The server tests the range before it rounds, so the range here is a little narrower. */
static int32
time_of_epoch(BifangCompiler *c, Expr *seconds)
{
	int32 x = operand(c, seconds);

	x = of_doubles(c, BF_OP_SUBTRACT, x, bifang_emit_float(c, DAYS_SINCE_1970 * SECS_PER_DAY));
	x = of_doubles(c, BF_OP_MULTIPLY, x, bifang_emit_float(c, USECS_PER_SEC));
	return bifang_emit_within(
		c, BF_OP_ADD, bifang_emit_math(c, BF_MATH_NEAREST_INT, BF_LANE_INT, x, x),
		bifang_emit_int(c, 0), MIN_TIMESTAMP + USECS_PER_DAY, END_TIMESTAMP - USECS_PER_DAY);
}

/* ---- functions ---- */

static int32
in_named_zone(BifangCompiler *c, Oid funcid, List *args)
{
	const bool truncates = funcid == F_DATE_TRUNC_TEXT_TIMESTAMPTZ_TEXT;
	const pg_tz *zone = bifang_named_zone(truncates ? lthird(args) : linitial(args));

	if (zone == NULL)
		return BF_EXPR_NONE;
	if (truncates)
		return truncated(c, args, zone);
	return bifang_emit_zone(c, operand(c, lsecond(args)), zone,
							funcid == F_TIMEZONE_TEXT_TIMESTAMPTZ);
}

static int32
time_function(BifangCompiler *c, Oid funcid, List *args)
{
	int32 x;

	switch (funcid)
	{
		case F_DATE_TRUNC_TEXT_TIMESTAMP:
		case F_DATE_TRUNC_TEXT_TIMESTAMPTZ: return truncated(c, args, zone_of(lsecond(args)));
		case F_DATE_TRUNC_TEXT_TIMESTAMPTZ_TEXT:
		case F_TIMEZONE_TEXT_TIMESTAMP:
		case F_TIMEZONE_TEXT_TIMESTAMPTZ: return in_named_zone(c, funcid, args);
		case F_DATE_BIN_INTERVAL_TIMESTAMP_TIMESTAMP:
		case F_DATE_BIN_INTERVAL_TIMESTAMPTZ_TIMESTAMPTZ: return binned(c, args);
		case F_DATE_PART_TEXT_TIMESTAMP:
		case F_DATE_PART_TEXT_TIMESTAMPTZ: return date_part(c, args);
		case F_TO_TIMESTAMP_FLOAT8: return time_of_epoch(c, linitial(args));
		case F_DATE_TIMESTAMP:
		case F_DATE_TIMESTAMPTZ:
			return calendar(c, local_time(c, linitial(args)), BF_CALENDAR_DAY_START, false);
		case F_TIMESTAMP_TIMESTAMPTZ: return local_time(c, linitial(args));
		case F_TIMESTAMP_DATE:
		case F_TIMESTAMPTZ_DATE:
		case F_TIMESTAMPTZ_TIMESTAMP:
			return bifang_term_as_time(c, bifang_compile(c, linitial(args)),
									   get_func_rettype(funcid));
		case F_DATE_PL_INTERVAL:
		case F_TIMESTAMP_PL_INTERVAL:
		case F_TIMESTAMPTZ_PL_INTERVAL: return plus_interval(c, args, 1);
		case F_DATE_MI_INTERVAL:
		case F_TIMESTAMP_MI_INTERVAL:
		case F_TIMESTAMPTZ_MI_INTERVAL: return plus_interval(c, args, -1);
		case F_DATE_PLI:
		case F_DATE_MII:
			x = finite_date(c, linitial(args));
			return date_plus(c, funcid == F_DATE_PLI ? BF_OP_ADD : BF_OP_SUBTRACT, x,
							 operand(c, lsecond(args)));
		case F_DATE_MI:
			x = finite_date(c, linitial(args));
			return difference(c, x, finite_date(c, lsecond(args)));
		default: return BF_EXPR_NONE;
	}
}

BifangTerm
bifang_term_time_function(BifangCompiler *c, Oid funcid, List *args)
{
	int32 x;

	/* now() - interval '1 day' is better called once than computed for each row. */
	if (c->may_call && !contain_var_clause((Node *) args))
		return BIFANG_NO_TERM;
	if (funcid == F_EXTRACT_TEXT_DATE || funcid == F_EXTRACT_TEXT_TIMESTAMP ||
		funcid == F_EXTRACT_TEXT_TIMESTAMPTZ || funcid == F_EXTRACT_TEXT_INTERVAL)
		return extracted(c, args);
	x = time_function(c, funcid, args);
	return x == BF_EXPR_NONE ? BIFANG_NO_TERM
							 : (BifangTerm){x, bifang_form(get_func_rettype(funcid), -1)};
}
