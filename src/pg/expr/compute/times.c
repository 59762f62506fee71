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

StaticAssertDecl(sizeof(Interval) == sizeof(BfInterval) &&
					 offsetof(Interval, day) == offsetof(BfInterval, days),
				 "the core has the server's intervals");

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

static int32
binned(BifangCompiler *c, List *args)
{
	if (!bins_are_right())
		return BF_EXPR_NONE;
	return bf_emit_binned(c->builder, operand(c, linitial(args)), operand(c, lsecond(args)),
						  operand(c, lthird(args)));
}

static int32
rounded(BifangCompiler *c, List *args)
{
	int64 digits;

	if (!bifang_integer_of(lsecond(args), &digits))
		return BF_EXPR_NONE;
	return bf_emit_rounded_time(c->builder, operand(c, linitial(args)), (int) digits);
}

/* ---- arithmetic ---- */

static int32
finite_date(BifangCompiler *c, Expr *date)
{
	return bf_emit_finite_date(c->builder, operand(c, date));
}

/* A factor of an interval: the whole number that a double was cast from, or else the double. */
static int32
factor(BifangCompiler *c, Expr *e)
{
	const Oid cast = bifang_function_of(e);
	const double constant =
		bifang_constant(e) == NULL ? 0.5 : DatumGetFloat8(((Const *) e)->constvalue);
	BifangTerm t = BIFANG_NO_TERM;

	if (constant >= PG_INT32_MIN && constant <= PG_INT32_MAX && constant == (int32) constant)
		return bf_emit_int(c->builder, (int32) constant);
	if (cast == F_FLOAT8_INT2 || cast == F_FLOAT8_INT4 || cast == F_FLOAT8_INT8 ||
		cast == F_FLOAT8_NUMERIC)
		t = bifang_compile(c, linitial(bifang_arguments_of(e)));
	return t.expr != BF_EXPR_NONE && bifang_term_is_exact(t) && t.form.scale == 0 ? t.expr
																				  : operand(c, e);
}

static int32
plus_interval(BifangCompiler *c, List *args, BfOp op)
{
	int32 time = operand(c, linitial(args));

	if (type_of(linitial(args)) == DATEOID)
		time = bf_emit_midnight(c->builder, time);
	return bf_emit_plus_interval(c->builder, op, time, zone_of(linitial(args)),
								 operand(c, lsecond(args)));
}

static int32
new_interval(BifangCompiler *c, Oid funcid, List *args)
{
	BfBuilder *b = c->builder;
	int32 x[BF_INTERVAL_FIELDS];

	if (funcid == F_INTERVAL_MUL || funcid == F_MUL_D_INTERVAL)
		return bf_emit_interval_product(b, operand(c, list_nth(args, funcid != F_INTERVAL_MUL)),
										factor(c, list_nth(args, funcid == F_INTERVAL_MUL)));
	for (int i = 0; i < list_length(args); i++)
		x[i] = operand(c, list_nth(args, i));
	switch (funcid)
	{
		case F_MAKE_INTERVAL: return bf_emit_interval(b, x);
		case F_INTERVAL_UM: return bf_emit_interval_product(b, x[0], bf_emit_int(b, -1));
		case F_INTERVAL_PL: return bf_emit_interval_sum(b, BF_OP_ADD, x[0], x[1]);
		case F_INTERVAL_MI: return bf_emit_interval_sum(b, BF_OP_SUBTRACT, x[0], x[1]);
		default: return bf_emit_interval_between(b, x[0], x[1]);
	}
}

/* ---- fields ---- */

static BifangTerm
extracted(BifangCompiler *c, List *args)
{
	const BfDatePart *u = unit_of(linitial(args));
	Expr *e = lsecond(args);
	const bool of_date = type_of(e) == DATEOID;
	int32 x;

	if (u == NULL || (of_date && u->field >= BF_CALENDAR_HOUR))
		return BIFANG_NO_TERM;
	if (type_of(e) == INTERVALOID)
		x = bf_emit_interval_field(c->builder, operand(c, e), u);
	else if (u->field >= 0)
		x = bf_emit_calendar(c->builder, local_time(c, e), u->field, of_date);
	else
		x = (of_date ? bf_emit_epoch_of_date : bf_emit_epoch_of_time)(c->builder, operand(c, e));
	return (BifangTerm){
		x, bifang_form_numeric(!of_date && (u->field < 0 || u->field == BF_CALENDAR_MICROSECOND)
								   ? BF_MICROS_SCALE
								   : 0)};
}

static int32
date_part(BifangCompiler *c, List *args)
{
	const BifangTerm t = extracted(c, args);
	const bool is_epoch = t.form.scale > 0 && unit_of(linitial(args))->field < 0;

	if (t.form.scale == 0)
		return bf_emit_as_float(c->builder, t.expr, false);
	if (is_epoch && type_of(lsecond(args)) == INTERVALOID)
		return bf_emit_interval_seconds(c->builder, operand(c, lsecond(args)));
	return bf_emit_seconds(c->builder, t.expr, is_epoch);
}

static int32
formatted(BifangCompiler *c, List *args)
{
	const char *format = bifang_constant_text(lsecond(args));

	return format == NULL
			   ? BF_EXPR_NONE
			   : bf_emit_formatted_time(c->builder, local_time(c, linitial(args)), format);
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
		case F_TIMESTAMP_TIMESTAMP_INT4:
		case F_TIMESTAMPTZ_TIMESTAMPTZ_INT4: return rounded(c, args);
		case F_TO_CHAR_TIMESTAMP_TEXT:
		case F_TO_CHAR_TIMESTAMPTZ_TEXT: return formatted(c, args);
		case F_DATE_PART_TEXT_INTERVAL:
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
		case F_TIMESTAMPTZ_PL_INTERVAL: return plus_interval(c, args, BF_OP_ADD);
		case F_DATE_MI_INTERVAL:
		case F_TIMESTAMP_MI_INTERVAL:
		case F_TIMESTAMPTZ_MI_INTERVAL: return plus_interval(c, args, BF_OP_SUBTRACT);
		case F_TIMESTAMP_MI:
		case F_TIMESTAMPTZ_MI:
		case F_INTERVAL_PL:
		case F_INTERVAL_MI:
		case F_INTERVAL_UM:
		case F_INTERVAL_MUL:
		case F_MUL_D_INTERVAL:
		case F_MAKE_INTERVAL: return new_interval(c, funcid, args);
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
	t.expr = e->resulttype == DATEOID
				 ? bf_emit_parsed_time(c->builder, text, BF_KIND_DATE, days)
				 : bf_emit_parsed_time(c->builder, text, BF_KIND_TIMESTAMP, days * USECS_PER_DAY);
	if (e->resulttype != TIMESTAMPTZOID)
		return t;
	return (BifangTerm){
		bf_emit_if(
			c->builder, BF_LANE_INT,
			bf_emit_truth(c->builder, bf_emit_parsed_time(c->builder, text, BF_KIND_BOOL, 0)),
			bf_emit_parsed_time(c->builder, text, BF_KIND_TIMESTAMPTZ, days * USECS_PER_DAY),
			bifang_term_as_time(c, t, TIMESTAMPTZOID)),
		bifang_form(TIMESTAMPTZOID, -1)};
}
