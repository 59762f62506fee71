/*
 * pg/expr/push/monotonic.c: see monotonic.h.
 *
 * The offsets of zones are found by calling the server's functions. scan/period.h has the calendar.
 */
#include "pg/expr/push/monotonic.h"

#include "access/transam.h"
#include "miscadmin.h"
#include "parser/scansup.h"
#include "pgtime.h"
#include "utils/builtins.h"
#include "utils/datetime.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/expr/nodes.h"
#include "pg/server/lists.h"

#define EPOCH_US ((bf_i128) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY)
#define TIME_MIN ((bf_i128) BF_PERIOD_DAY_MIN * USECS_PER_DAY)
#define TIME_MAX ((bf_i128) BF_PERIOD_DAY_MAX * USECS_PER_DAY)
/* A zone in POSIX form can be a week from UTC, and a local time is converted from a day before. */
#define ZONE_REACH (9 * USECS_PER_DAY)
#define STEPS_MAX 3
/* With no greater constants in it, a sum of fields is exact as a double too. */
#define SUM_CONSTANT_MAX (1 << 20)
#define NO_NAME (-1)
#define NO_UNIT (-1)

typedef struct Function
{
	Oid oid;
	int time; /* positions among the arguments */
	int zone;
	BfStepKind steps[STEPS_MAX]; /* a unit is the first argument */
} Function;

static const Function functions[] = {
	{F_DATE_TIMESTAMP, 0, NO_NAME, {BF_STEP_DAY}},
	{F_DATE_TIMESTAMPTZ, 0, NO_NAME, {BF_STEP_DAY, BF_STEP_TO_LOCAL}},
	{F_TIMESTAMP_TIMESTAMPTZ, 0, NO_NAME, {BF_STEP_TO_LOCAL}},
	{F_TIMESTAMPTZ_TIMESTAMP, 0, NO_NAME, {BF_STEP_FROM_LOCAL}},
	{F_TIMESTAMPTZ_DATE, 0, NO_NAME, {BF_STEP_FROM_LOCAL}},
	{F_TIMEZONE_TEXT_TIMESTAMPTZ, 1, 0, {BF_STEP_TO_LOCAL}},
	{F_TIMEZONE_TEXT_TIMESTAMP, 1, 0, {BF_STEP_FROM_LOCAL}},
	{F_DATE_TRUNC_TEXT_TIMESTAMP, 1, NO_NAME, {BF_STEP_TRUNC}},
	{F_DATE_TRUNC_TEXT_TIMESTAMPTZ,
	 1,
	 NO_NAME,
	 {BF_STEP_FROM_LOCAL, BF_STEP_TRUNC, BF_STEP_TO_LOCAL}},
	{F_DATE_TRUNC_TEXT_TIMESTAMPTZ_TEXT,
	 1,
	 2,
	 {BF_STEP_FROM_LOCAL, BF_STEP_TRUNC, BF_STEP_TO_LOCAL}},
	{F_EXTRACT_TEXT_DATE, 1, NO_NAME, {BF_STEP_PART}},
	{F_EXTRACT_TEXT_TIMESTAMP, 1, NO_NAME, {BF_STEP_PART}},
	{F_EXTRACT_TEXT_TIMESTAMPTZ, 1, NO_NAME, {BF_STEP_PART, BF_STEP_TO_LOCAL}},
	{F_DATE_PART_TEXT_DATE, 1, NO_NAME, {BF_STEP_PART}},
	{F_DATE_PART_TEXT_TIMESTAMP, 1, NO_NAME, {BF_STEP_PART}},
	{F_DATE_PART_TEXT_TIMESTAMPTZ, 1, NO_NAME, {BF_STEP_PART, BF_STEP_TO_LOCAL}},
};

/* Functions and casts that make a number whole. */
static const struct
{
	BfNumberFunction function;
	Oid oids[6];
} roundings[] = {
	{BF_NUMBER_FLOOR, {F_FLOOR_NUMERIC, F_FLOOR_FLOAT8}},
	{BF_NUMBER_CEIL, {F_CEIL_NUMERIC, F_CEIL_FLOAT8, F_CEILING_NUMERIC, F_CEILING_FLOAT8}},
	{BF_NUMBER_TRUNC, {F_TRUNC_NUMERIC_INT4, F_TRUNC_FLOAT8}},
	{BF_NUMBER_ROUND,
	 {F_ROUND_NUMERIC_INT4, F_ROUND_FLOAT8, F_INT4_NUMERIC, F_INT8_NUMERIC, F_INT4_FLOAT8,
	  F_INT8_FLOAT8}},
};

/* The server's token for each period. */
static const int tokens[BF_PERIOD_COUNT] = {[BF_PERIOD_MICROSECOND] = DTK_MICROSEC,
											[BF_PERIOD_MILLISECOND] = DTK_MILLISEC,
											[BF_PERIOD_SECOND] = DTK_SECOND,
											[BF_PERIOD_MINUTE] = DTK_MINUTE,
											[BF_PERIOD_HOUR] = DTK_HOUR,
											[BF_PERIOD_DAY] = DTK_DAY,
											[BF_PERIOD_WEEK] = DTK_WEEK,
											[BF_PERIOD_MONTH] = DTK_MONTH,
											[BF_PERIOD_QUARTER] = DTK_QUARTER,
											[BF_PERIOD_YEAR] = DTK_YEAR,
											[BF_PERIOD_ISOYEAR] = DTK_ISOYEAR,
											[BF_PERIOD_DECADE] = DTK_DECADE,
											[BF_PERIOD_CENTURY] = DTK_CENTURY,
											[BF_PERIOD_MILLENNIUM] = DTK_MILLENNIUM};

/* ---- steps ---- */

/* Returns the BfPeriod of that name, or NO_UNIT if the step is not monotonic with it. */
static int
find_unit(BfStepKind kind, Datum name)
{
	const char *given = TextDatumGetCString(name);
	char *lower = downcase_truncate_identifier(given, (int) strlen(given), false);
	int token;
	int type = DecodeUnits(0, lower, &token);

	if (type == UNKNOWN_FIELD && kind == BF_STEP_PART)
		type = DecodeSpecial(0, lower, &token);
	for (int i = 0; i < BF_PERIOD_COUNT && type == UNITS; i++)
		if (tokens[i] == token && bf_period_is_monotonic(i, kind == BF_STEP_PART))
			return i;
	return NO_UNIT;
}

BifangMonotonicStep *
bifang_step_new(BfStepKind kind, Expr *name)
{
	BifangMonotonicStep *s = palloc0(sizeof *s);

	s->is.kind = kind;
	if (name != NULL)
	{
		s->name = palloc0(sizeof *s->name);
		s->name->expr = name;
	}
	return s;
}

static bool
is_useless_unit(BfStepKind kind, const Expr *name)
{
	const Const *c = (const Const *) name;

	return IsA(name, Const) && (c->constisnull || find_unit(kind, c->constvalue) == NO_UNIT);
}

static const Function *
find_function(const Expr *e)
{
	for (const Function *f = functions; f < functions + lengthof(functions); f++)
		if (f->oid == bifang_function_of(e))
			return f;
	return NULL;
}

static bool
extracts(const Expr *e, const char *unit)
{
	const Function *f = find_function(e);
	const char *name = f != NULL && f->steps[0] == BF_STEP_PART
						   ? bifang_constant_text(linitial(bifang_arguments_of(e)))
						   : NULL;

	return name != NULL && pg_strcasecmp(name, unit) == 0;
}

static bool
is_whole_constant(const Expr *e, int64 most, int64 *out)
{
	const Const *k = bifang_constant(e);
	const BfFloor v = k != NULL && bifang_push_is_number(k->consttype)
						  ? bifang_push_floor(k->consttype, k->constvalue, 0)
						  : (BfFloor){0};

	*out = (int64) v.floor;
	return v.exact && v.floor >= -most && v.floor <= most;
}

static bool
is_rounding(const Expr *e, BfNumberFunction *out)
{
	List *args = bifang_arguments_of(e);
	int64 digits;

	if (args == NIL || (list_length(args) == 2 && !is_whole_constant(lsecond(args), 0, &digits)))
		return false;
	for (size_t i = 0; i < lengthof(roundings); i++)
		for (size_t k = 0; k < lengthof(roundings[i].oids); k++)
			if (roundings[i].oids[k] == bifang_function_of(e))
			{
				*out = roundings[i].function;
				return true;
			}
	return false;
}

/* The name of a built-in operator of two numbers, if that has one character. Else 0. */
static char
arithmetic_of(const Expr *e)
{
	const OpExpr *op = (const OpExpr *) e;

	if (!IsA(e, OpExpr) || op->opno >= FirstGenbkiObjectId || list_length(op->args) != 2 ||
		op->opresulttype == FLOAT4OID || !bifang_push_is_number(op->opresulttype))
		return 0;
	return (char) (strlen(get_opname(op->opno)) == 1 ? *get_opname(op->opno) : 0);
}

/* Adds factor * e to the sum, whose constant is the step's operand. All fields must be of one time.
 */
static bool
add_to_sum(BifangMonotonicStep *s, Expr **time, const Expr *e, int64 factor)
{
	int64 *field = extracts(e, "year")		? &s->is.sum.year
				   : extracts(e, "quarter") ? &s->is.sum.quarter
				   : extracts(e, "month")	? &s->is.sum.month
				   : extracts(e, "day")		? &s->is.sum.day
											: NULL;
	List *args = bifang_arguments_of(e);
	const char op = arithmetic_of(e);
	int64 k = 1;

	check_stack_depth();
	if (field != NULL || is_whole_constant(e, SUM_CONSTANT_MAX, &k))
	{
		*(field != NULL ? field : &s->is.operand) += factor * k;
		*time = *time == NULL && field != NULL ? lsecond(args) : *time;
		return field == NULL || equal(*time, lsecond(args));
	}
	if (is_rounding(e, &s->is.function) || bifang_push_is_exact_cast(bifang_function_of(e)))
		return add_to_sum(s, time, linitial(args), factor);
	if (op == '+' || op == '-')
		return add_to_sum(s, time, linitial(args), factor) &&
			   add_to_sum(s, time, lsecond(args), op == '+' ? factor : -factor);
	for (int i = 0; i < 2 && op == '*' && factor != 0; i++)
		if (is_whole_constant(list_nth(args, i), SUM_CONSTANT_MAX / Max(factor, -factor), &k))
			return add_to_sum(s, time, list_nth(args, 1 - i), factor * k);
	return false;
}

static void
add_number_step(List **steps, BfNumberFunction f, int64 operand)
{
	BifangMonotonicStep *s = bifang_step_new(BF_STEP_NUMBER, NULL);

	s->is.function = f;
	s->is.operand = operand;
	*steps = lappend(*steps, s);
}

/* Floats would round, and so would a quotient of numerics. */
static Node *
add_arithmetic(List **steps, const Expr *e, char op)
{
	BifangMonotonicStep *s = bifang_step_new(BF_STEP_SUM, NULL);
	List *args = bifang_arguments_of(e);
	const int at = IsA(lsecond(args), Const) || op == '-' || op == '/';
	Expr *time = NULL;
	int64 k;

	if (add_to_sum(s, &time, e, 1) && time != NULL && bf_calendar_sum_is_monotonic(&s->is.sum) &&
		Max(s->is.operand, -s->is.operand) <= BF_NUMBER_OPERAND_MAX)
	{
		add_number_step(steps, BF_NUMBER_ADD, s->is.operand);
		*steps = lappend(*steps, s);
		if (getBaseType(bifang_type_of(time)) == TIMESTAMPTZOID)
			*steps = lappend(*steps, bifang_step_new(BF_STEP_TO_LOCAL, NULL));
		return (Node *) time;
	}
	if (bifang_type_of(e) == FLOAT8OID ||
		!is_whole_constant(list_nth(args, at), BF_NUMBER_OPERAND_MAX, &k))
		return NULL;
	if (op == '+' || op == '-')
		add_number_step(steps, BF_NUMBER_ADD, op == '+' ? k : -k);
	else if (k > 0 && (op == '*' || (op == '/' && bifang_type_of(e) != NUMERICOID)))
		add_number_step(steps, op == '*' ? BF_NUMBER_MULTIPLY : BF_NUMBER_DIVIDE, k);
	else
		return NULL;
	return list_nth(args, 1 - at);
}

bool
bifang_steps_have(const List *steps, BfStepKind kind)
{
	for (int i = 0; i < list_length(steps); i++)
		if (((const BifangMonotonicStep *) list_nth(steps, i))->is.kind == kind)
			return true;
	return false;
}

Node *
bifang_steps_add(List **steps, const Expr *e)
{
	const Function *f = find_function(e);
	List *args = bifang_arguments_of(e);
	BfNumberFunction rounding;

	if (arithmetic_of(e) != 0)
		return add_arithmetic(steps, e, arithmetic_of(e));
	if (is_rounding(e, &rounding))
	{
		add_number_step(steps, rounding, 0);
		return linitial(args);
	}
	/* A double has every year exactly, and the step of an epoch allows for one. */
	if (bifang_function_of(e) == F_FLOAT8_NUMERIC && find_function(linitial(args)) != NULL)
		return linitial(args);
	if (extracts(e, "epoch"))
	{
		*steps = lappend(*steps, bifang_step_new(BF_STEP_EPOCH, NULL));
		return lsecond(args);
	}
	if (f == NULL)
		return NULL;
	for (int i = 0; i < STEPS_MAX && f->steps[i] != BF_STEP_NONE; i++)
	{
		const BfStepKind kind = f->steps[i];
		const int position = bf_step_has_unit(kind) ? 0 : f->zone;
		Expr *name = position == NO_NAME ? NULL : list_nth(args, position);

		if (bf_step_has_unit(kind) && is_useless_unit(kind, name))
			return NULL;
		*steps = lappend(*steps, bifang_step_new(kind, name));
	}
	return list_nth(args, f->time);
}

bool
bifang_steps_are_usable(const List *steps)
{
	bifang_foreach (const BifangMonotonicStep, s, steps)
	{
		if (s->name != NULL && (!s->name->known || s->name->isnull))
			return false;
		if (s->name != NULL && bf_step_has_unit(s->is.kind) &&
			find_unit(s->is.kind, s->name->datum) == NO_UNIT)
			return false;
	}
	return true;
}

/* ---- zones ---- */

static bool
has_zone(const BifangMonotonicStep *s)
{
	return s->is.kind == BF_STEP_TO_LOCAL || s->is.kind == BF_STEP_FROM_LOCAL;
}

bool
bifang_steps_read_zone(const List *steps)
{
	bifang_foreach (const BifangMonotonicStep, s, steps)
		if (has_zone(s) && s->name == NULL)
			return true;
	return false;
}

/* NULL: the name is wrong or may be an abbreviation. The server prefers those to the zones of the
 * same name, and reads them in more than one way. */
static const pg_tz *
find_zone(const BifangMonotonicStep *s)
{
	const char *name;
	size_t letters = 0;

	if (s->name == NULL)
		return session_timezone;
	name = TextDatumGetCString(s->name->datum);
	while (isalpha((unsigned char) name[letters]))
		letters++;
	return name[letters] == '\0' && pg_strcasecmp(name, "UTC") != 0 ? NULL : pg_tzset(name);
}

static void
add_offset(BfZoneOffsets *o, const BifangMonotonicStep *s, TimestampTz at)
{
	const Datum time = TimestampTzGetDatum(at);
	const Datum local = s->name == NULL
							? DirectFunctionCall1(timestamptz_timestamp, time)
							: DirectFunctionCall2(timestamptz_zone, s->name->datum, time);

	o->least = Min(o->least, DatumGetTimestamp(local) - at);
	o->most = Max(o->most, DatumGetTimestamp(local) - at);
}

static BfZoneOffsets
offsets_near(const BifangMonotonicStep *s, TimestampTz center)
{
	const pg_tz *zone = find_zone(s);
	BfZoneOffsets o = {PG_INT64_MAX, PG_INT64_MIN};
	pg_time_t at = timestamptz_to_time_t(center - ZONE_REACH);
	const pg_time_t end = timestamptz_to_time_t(center + ZONE_REACH);

	if (zone == NULL)
		return (BfZoneOffsets){-USECS_PER_DAY, USECS_PER_DAY};
	while (at <= end)
	{
		pg_time_t change;
		long offset[2];
		int is_dst[2];
		const int found = pg_next_dst_boundary(&at, &offset[0], &is_dst[0], &change, &offset[1],
											   &is_dst[1], zone);

		if (found < 0 || (found > 0 && change <= at))
			return (BfZoneOffsets){-ZONE_REACH, ZONE_REACH};
		add_offset(&o, s, time_t_to_timestamptz(at));
		if (found == 0)
			break;
		at = change;
	}
	return o;
}

static bf_i128
zone_threshold(const BifangMonotonicStep *s, bf_i128 result, bool latest)
{
	BfZoneOffsets o;

	if (latest ? result > TIME_MAX : result < TIME_MIN)
		return latest ? BF_TIME_ENDLESS : -BF_TIME_ENDLESS;
	result = Max(TIME_MIN, Min(result, TIME_MAX));
	o = offsets_near(s, (TimestampTz) (result - EPOCH_US));
	return bf_step_zone_threshold(s->is.kind, o, result, latest);
}

/* ---- all steps ---- */

static bf_i128
step_threshold(const BifangMonotonicStep *s, bf_i128 result, bool latest)
{
	if (has_zone(s))
		return zone_threshold(s, result, latest);
	return bf_step_threshold(&s->is,
							 bf_step_has_unit(s->is.kind) ? find_unit(s->is.kind, s->name->datum)
														  : BF_PERIOD_DAY,
							 result, latest);
}

bf_i128
bifang_steps_threshold(const List *steps, bf_i128 result, bool latest)
{
	Assert(bifang_steps_are_usable(steps));
	bifang_foreach (const BifangMonotonicStep, step, steps)
	{
		result = step_threshold(step, result, latest);
		result = Max(-BF_TIME_ENDLESS, Min(result, BF_TIME_ENDLESS));
	}
	return result;
}
