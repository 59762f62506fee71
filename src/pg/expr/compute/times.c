/*
 * pg/expr/compute/times.c: functions, arithmetic and casts of dates as operations; see internal.h.
 *
 * This file picks the arguments apart, and engine/build/times.h has the formulas.
 */
#include "pg/expr/compute/internal.h"

#include "pg/expr/json/use.h"

#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

static const BfDatePart *
unit_of(const Expr *e)
{
	const char *name = bifang_constant_text(e);

	return name == NULL ? NULL : bf_date_part_named(name);
}

static Oid
type_of(const Expr *e)
{
	return getBaseType(exprType((const Node *) e));
}

static const BfZoneRules *
zone_of(const Expr *e)
{
	return type_of(e) == TIMESTAMPTZOID ? bifang_zone_rules(session_timezone) : NULL;
}

static int32
operand(BifangCompiler *c, Expr *e)
{
	return bifang_compile(c, e).expr;
}

static int32
local_time(BifangCompiler *c, Expr *e)
{
	return bf_emit_zone(c->builder, operand(c, e), zone_of(e), true);
}

/* ---- truncating ---- */

static int32
truncated(BifangCompiler *c, List *args, const BfZoneRules *zone)
{
	const BfDatePart *u = unit_of(linitial(args));

	if (u == NULL || (u->start < 0 && u->seconds == 0))
		return BF_EXPR_NONE;
	return bf_emit_truncated(c->builder, u, operand(c, lsecond(args)), zone);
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

static bool
constant_interval(const Expr *e, BfTimeInterval *out)
{
	const Const *k = bifang_constant(e);
	const Interval *v = k == NULL ? NULL : DatumGetIntervalP(k->constvalue);

	if (v != NULL)
		*out = (BfTimeInterval){v->month, v->day, v->time};
	return v != NULL && bf_interval_is_moderate(*out);
}

static int32
binned(BifangCompiler *c, List *args)
{
	BfTimeInterval v;
	const int64 stride =
		constant_interval(linitial(args), &v) && v.months == 0 ? v.days * USECS_PER_DAY + v.us : 0;

	if (stride <= 0 || !bins_are_right())
		return BF_EXPR_NONE;
	return bf_emit_binned(c->builder, stride, operand(c, lsecond(args)), operand(c, lthird(args)));
}

/* ---- arithmetic ---- */

static int32
finite_date(BifangCompiler *c, Expr *date)
{
	return bf_emit_finite_date(c->builder, operand(c, date));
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

/* The interval is a constant, or a whole multiple of a constant without months. */
static int32
plus_interval(BifangCompiler *c, List *args, int sign)
{
	const Oid funcid = bifang_function_of(lsecond(args));
	List *factors = bifang_arguments_of(lsecond(args));
	const bool multiple = funcid == F_INTERVAL_MUL || funcid == F_MUL_D_INTERVAL;
	const int at = funcid == F_MUL_D_INTERVAL;
	BfTimeInterval v;
	int32 factor;
	int32 time;

	if (!constant_interval(multiple ? list_nth(factors, at) : lsecond(args), &v) ||
		(multiple && v.months != 0))
		return BF_EXPR_NONE;
	factor = multiple ? whole_factor(c, list_nth(factors, 1 - at)) : BF_EXPR_NONE;
	time = operand(c, linitial(args));
	time = type_of(linitial(args)) == DATEOID ? bf_emit_midnight(c->builder, time)
											  : bf_emit_finite(c->builder, time);
	return bf_emit_plus_interval(c->builder, time, zone_of(linitial(args)),
								 (BfTimeInterval){v.months * sign, v.days * sign, v.us * sign},
								 multiple ? &factor : NULL);
}

/* ---- fields ---- */

static BifangTerm
epoch_of(BifangCompiler *c, Expr *e)
{
	const Oid funcid = bifang_function_of(e);
	List *args = bifang_arguments_of(e);
	int32 x;

	if (type_of(e) == DATEOID)
		return (BifangTerm){bf_emit_epoch_of_date(c->builder, operand(c, e)),
							bifang_form_numeric(0)};
	if (type_of(e) != INTERVALOID)
		x = bf_emit_epoch_of_time(c->builder, operand(c, e));
	else if (funcid == F_TIMESTAMP_MI || funcid == F_TIMESTAMPTZ_MI)
	{
		x = bf_emit_finite(c->builder, operand(c, linitial(args)));
		x = bf_emit_difference(c->builder, x,
							   bf_emit_finite(c->builder, operand(c, lsecond(args))));
	}
	else
		return BIFANG_NO_TERM;
	return (BifangTerm){x, bifang_form_numeric(BF_MICROS_SCALE)};
}

static BifangTerm
extracted(BifangCompiler *c, List *args)
{
	const BfDatePart *u = unit_of(linitial(args));
	const Oid type = type_of(lsecond(args));

	if (u != NULL && u->field < 0)
		return epoch_of(c, lsecond(args));
	if (u == NULL || type == INTERVALOID || (type == DATEOID && u->field >= BF_CALENDAR_HOUR))
		return BIFANG_NO_TERM;
	return (BifangTerm){
		bf_emit_calendar(c->builder, local_time(c, lsecond(args)), u->field, type == DATEOID),
		bifang_form_numeric(u->field == BF_CALENDAR_MICROSECOND ? BF_MICROS_SCALE : 0)};
}

static int32
date_part(BifangCompiler *c, List *args)
{
	const BifangTerm t = extracted(c, args);

	if (t.form.scale == 0)
		return bf_emit_as_float(c->builder, t.expr, false);
	return bf_emit_seconds(c->builder, t.expr, unit_of(linitial(args))->field < 0);
}

/* ---- functions ---- */

static int32
in_named_zone(BifangCompiler *c, Oid funcid, List *args)
{
	const bool truncates = funcid == F_DATE_TRUNC_TEXT_TIMESTAMPTZ_TEXT;
	const BfZoneRules *zone = bifang_named_zone(truncates ? lthird(args) : linitial(args));

	if (zone == NULL)
		return BF_EXPR_NONE;
	if (truncates)
		return truncated(c, args, zone);
	return bf_emit_zone(c->builder, operand(c, lsecond(args)), zone,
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
		case F_TO_TIMESTAMP_FLOAT8:
			return bf_emit_time_of_epoch(c->builder, operand(c, linitial(args)));
		case F_DATE_TIMESTAMP:
		case F_DATE_TIMESTAMPTZ:
			return bf_emit_calendar(c->builder, local_time(c, linitial(args)),
									BF_CALENDAR_DAY_START, false);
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
			return bf_emit_date_plus(c->builder, funcid == F_DATE_PLI ? BF_OP_ADD : BF_OP_SUBTRACT,
									 x, operand(c, lsecond(args)));
		case F_DATE_MI:
			x = finite_date(c, linitial(args));
			return bf_emit_difference(c->builder, x, finite_date(c, lsecond(args)));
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

/* `since` is 2000, counted from 1970 in the kind's unit. */
static int32
parsed_as(BifangCompiler *c, int32 text, BfKind kind, int64 since)
{
	const int32 args[] = {text, bf_emit_int(c->builder, kind)};
	const int32 value = bf_emit_text(c->builder, BF_TEXT_TIME, args, lengthof(args));

	return since == 0 ? value
					  : bf_emit_difference(c->builder, value, bf_emit_int(c->builder, since));
}

/* A text that has another form is left to the server, row by row. */
BifangTerm
bifang_term_parsed_time(BifangCompiler *c, const CoerceViaIO *e)
{
	const int64 days = POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE;
	BifangTerm t = {.form = bifang_form(e->resulttype == DATEOID ? DATEOID : TIMESTAMPOID, -1)};
	int32 text;

	if (!bifang_json_is_time((const Node *) e))
		return BIFANG_NO_TERM;
	text = bifang_compile(c, e->arg).expr;
	t.expr = e->resulttype == DATEOID ? parsed_as(c, text, BF_KIND_DATE, days)
									  : parsed_as(c, text, BF_KIND_TIMESTAMP, days * USECS_PER_DAY);
	if (e->resulttype != TIMESTAMPTZOID)
		return t;
	return (BifangTerm){bf_emit_if(c->builder, BF_LANE_INT,
								   bf_emit_truth(c->builder, parsed_as(c, text, BF_KIND_BOOL, 0)),
								   parsed_as(c, text, BF_KIND_TIMESTAMPTZ, days * USECS_PER_DAY),
								   bifang_term_as_time(c, t, TIMESTAMPTZOID)),
						bifang_form(TIMESTAMPTZOID, -1)};
}
