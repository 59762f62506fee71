/*
 * pg/expr/push/monotonic.c: see monotonic.h.
 *
 * The offsets of zones are found by calling the server's functions. scan/period.h has the calendar.
 */
#include "pg/expr/push/monotonic.h"

#include "parser/scansup.h"
#include "pgtime.h"
#include "utils/builtins.h"
#include "utils/datetime.h"
#include "utils/fmgroids.h"
#include "utils/timestamp.h"

#include "scan/period.h"

#define EPOCH_US ((bf_i128) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY)
#define TIME_MIN ((bf_i128) BF_PERIOD_DAY_MIN * USECS_PER_DAY)
#define TIME_MAX ((bf_i128) BF_PERIOD_DAY_MAX * USECS_PER_DAY)
/* A zone in POSIX form can be a week from UTC, and a local time is converted from a day before. */
#define ZONE_REACH (9 * USECS_PER_DAY)
#define STEPS_MAX 3
#define NO_NAME (-1)
#define NO_UNIT (-1)

typedef struct Function
{
	Oid oid;
	int time; /* positions among the arguments */
	int zone;
	BifangStepKind steps[STEPS_MAX]; /* a unit is the first argument */
} Function;

static const Function functions[] = {
	{F_DATE_TIMESTAMP, 0, NO_NAME, {BIFANG_STEP_DAY}},
	{F_DATE_TIMESTAMPTZ, 0, NO_NAME, {BIFANG_STEP_DAY, BIFANG_STEP_TO_LOCAL}},
	{F_TIMESTAMP_TIMESTAMPTZ, 0, NO_NAME, {BIFANG_STEP_TO_LOCAL}},
	{F_TIMESTAMPTZ_TIMESTAMP, 0, NO_NAME, {BIFANG_STEP_FROM_LOCAL}},
	{F_TIMESTAMPTZ_DATE, 0, NO_NAME, {BIFANG_STEP_FROM_LOCAL}},
	{F_TIMEZONE_TEXT_TIMESTAMPTZ, 1, 0, {BIFANG_STEP_TO_LOCAL}},
	{F_TIMEZONE_TEXT_TIMESTAMP, 1, 0, {BIFANG_STEP_FROM_LOCAL}},
	{F_DATE_TRUNC_TEXT_TIMESTAMP, 1, NO_NAME, {BIFANG_STEP_TRUNC}},
	{F_DATE_TRUNC_TEXT_TIMESTAMPTZ,
	 1,
	 NO_NAME,
	 {BIFANG_STEP_FROM_LOCAL, BIFANG_STEP_TRUNC, BIFANG_STEP_TO_LOCAL}},
	{F_DATE_TRUNC_TEXT_TIMESTAMPTZ_TEXT,
	 1,
	 2,
	 {BIFANG_STEP_FROM_LOCAL, BIFANG_STEP_TRUNC, BIFANG_STEP_TO_LOCAL}},
	{F_EXTRACT_TEXT_DATE, 1, NO_NAME, {BIFANG_STEP_PART}},
	{F_EXTRACT_TEXT_TIMESTAMP, 1, NO_NAME, {BIFANG_STEP_PART}},
	{F_EXTRACT_TEXT_TIMESTAMPTZ, 1, NO_NAME, {BIFANG_STEP_PART, BIFANG_STEP_TO_LOCAL}},
	{F_DATE_PART_TEXT_DATE, 1, NO_NAME, {BIFANG_STEP_PART}},
	{F_DATE_PART_TEXT_TIMESTAMP, 1, NO_NAME, {BIFANG_STEP_PART}},
	{F_DATE_PART_TEXT_TIMESTAMPTZ, 1, NO_NAME, {BIFANG_STEP_PART, BIFANG_STEP_TO_LOCAL}},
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

static bool
has_unit(BifangStepKind kind)
{
	return kind == BIFANG_STEP_TRUNC || kind == BIFANG_STEP_PART;
}

/* Returns the BfPeriod of that name, or NO_UNIT if the step is not monotonic with it. */
static int
find_unit(BifangStepKind kind, Datum name)
{
	const char *given = TextDatumGetCString(name);
	char *lower = downcase_truncate_identifier(given, (int) strlen(given), false);
	int token;
	int type = DecodeUnits(0, lower, &token);

	if (type == UNKNOWN_FIELD && kind == BIFANG_STEP_PART)
		type = DecodeSpecial(0, lower, &token);
	for (int i = 0; i < BF_PERIOD_COUNT && type == UNITS; i++)
		if (tokens[i] == token && bf_period_is_monotonic(i, kind == BIFANG_STEP_PART))
			return i;
	return NO_UNIT;
}

BifangMonotonicStep *
bifang_step_new(BifangStepKind kind, Expr *name)
{
	BifangMonotonicStep *s = palloc0(sizeof *s);

	s->kind = kind;
	if (name != NULL)
	{
		s->name = palloc0(sizeof *s->name);
		s->name->expr = name;
	}
	return s;
}

static bool
is_useless_unit(BifangStepKind kind, const Expr *name)
{
	const Const *c = (const Const *) name;

	return IsA(name, Const) && (c->constisnull || find_unit(kind, c->constvalue) == NO_UNIT);
}

Node *
bifang_steps_add(List **steps, const FuncExpr *call)
{
	const Function *f = functions;

	while (f < functions + lengthof(functions) && f->oid != call->funcid)
		f++;
	if (f == functions + lengthof(functions))
		return NULL;
	for (int i = 0; i < STEPS_MAX && f->steps[i] != BIFANG_STEP_NONE; i++)
	{
		const BifangStepKind kind = f->steps[i];
		const int position = has_unit(kind) ? 0 : f->zone;
		Expr *name = position == NO_NAME ? NULL : list_nth(call->args, position);

		if (has_unit(kind) && is_useless_unit(kind, name))
			return NULL;
		*steps = lappend(*steps, bifang_step_new(kind, name));
	}
	return list_nth(call->args, f->time);
}

bool
bifang_steps_are_usable(const List *steps)
{
	ListCell *lc;

	foreach (lc, steps)
	{
		const BifangMonotonicStep *s = lfirst(lc);

		if (s->name != NULL && (!s->name->known || s->name->isnull))
			return false;
		if (s->name != NULL && has_unit(s->kind) && find_unit(s->kind, s->name->datum) == NO_UNIT)
			return false;
	}
	return true;
}

/* ---- zones ---- */

/* Local time less UTC. */
typedef struct Offsets
{
	int64 least;
	int64 most;
} Offsets;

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
add_offset(Offsets *o, const BifangMonotonicStep *s, TimestampTz at)
{
	const Datum time = TimestampTzGetDatum(at);
	const Datum local = s->name == NULL
							? DirectFunctionCall1(timestamptz_timestamp, time)
							: DirectFunctionCall2(timestamptz_zone, s->name->datum, time);

	o->least = Min(o->least, DatumGetTimestamp(local) - at);
	o->most = Max(o->most, DatumGetTimestamp(local) - at);
}

static Offsets
offsets_near(const BifangMonotonicStep *s, TimestampTz center)
{
	const pg_tz *zone = find_zone(s);
	Offsets o = {PG_INT64_MAX, PG_INT64_MIN};
	pg_time_t at = timestamptz_to_time_t(center - ZONE_REACH);
	const pg_time_t end = timestamptz_to_time_t(center + ZONE_REACH);

	if (zone == NULL)
		return (Offsets){-USECS_PER_DAY, USECS_PER_DAY};
	while (at <= end)
	{
		pg_time_t change;
		long offset[2];
		int is_dst[2];
		const int found = pg_next_dst_boundary(&at, &offset[0], &is_dst[0], &change, &offset[1],
											   &is_dst[1], zone);

		if (found < 0 || (found > 0 && change <= at))
			return (Offsets){-ZONE_REACH, ZONE_REACH};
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
	Offsets o;

	if (latest ? result > TIME_MAX : result < TIME_MIN)
		return latest ? BF_TIME_ENDLESS : -BF_TIME_ENDLESS;
	result = Max(TIME_MIN, Min(result, TIME_MAX));
	o = offsets_near(s, (TimestampTz) (result - EPOCH_US));
	if (s->kind == BIFANG_STEP_TO_LOCAL)
		return result - (latest ? o.least : o.most);
	return result + (latest ? o.most : o.least);
}

/* ---- all steps ---- */

static bf_i128
step_threshold(const BifangMonotonicStep *s, bf_i128 result, bool latest)
{
	if (s->kind == BIFANG_STEP_DAY)
		return bf_period_threshold(BF_PERIOD_DAY, false, result, latest);
	if (!has_unit(s->kind))
		return zone_threshold(s, result, latest);
	return bf_period_threshold(find_unit(s->kind, s->name->datum), s->kind == BIFANG_STEP_PART,
							   result, latest);
}

bf_i128
bifang_steps_threshold(const List *steps, bf_i128 result, bool latest)
{
	ListCell *lc;

	Assert(bifang_steps_are_usable(steps));
	foreach (lc, steps)
		result = step_threshold(lfirst(lc), result, latest);
	return result;
}
