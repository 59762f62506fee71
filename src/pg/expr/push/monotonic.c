/*
 * pg/expr/push/monotonic.c: see monotonic.h.
 *
 * The calendar and the zones are the server's: thresholds are found by calling its functions.
 */
#include "pg/expr/push/monotonic.h"

#include "parser/scansup.h"
#include "pgtime.h"
#include "utils/builtins.h"
#include "utils/datetime.h"
#include "utils/fmgroids.h"
#include "utils/timestamp.h"

#define EPOCH_US ((bf_i128) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY)
/* Farther from the epoch than any time. */
#define ENDLESS (((bf_i128) 1) << 90)
/* Days since 2000 between which the server's functions do not overflow. */
#define DAY_MIN ((int64) -1800000)
#define DAY_MAX ((int64) 100000000)
/* A zone in POSIX form can be a week from UTC, and a local time is converted from a day before. */
#define ZONE_REACH (9 * USECS_PER_DAY)
#define STEPS_MAX 3
#define NO_NAME (-1)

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

typedef struct Unit
{
	int token;
	bool truncates;	 /* date_trunc takes it */
	bool counts;	 /* as a field it never starts again */
	int64 length_us; /* 0: it is made of whole days, by the calendar */
} Unit;

static const Unit units[] = {
	{DTK_MICROSEC, true, false, 1},
	{DTK_MILLISEC, true, false, 1000},
	{DTK_SECOND, true, false, USECS_PER_SEC},
	{DTK_MINUTE, true, false, USECS_PER_MINUTE},
	{DTK_HOUR, true, false, USECS_PER_HOUR},
	{DTK_DAY, true, false, USECS_PER_DAY},
	{DTK_WEEK, true, false, 0},
	{DTK_MONTH, true, false, 0},
	{DTK_QUARTER, true, false, 0},
	{DTK_YEAR, true, true, 0},
	{DTK_ISOYEAR, false, true, 0},
	{DTK_DECADE, true, true, 0},
	{DTK_CENTURY, true, true, 0},
	{DTK_MILLENNIUM, true, true, 0},
};

/* ---- steps ---- */

static bool
has_unit(BifangStepKind kind)
{
	return kind == BIFANG_STEP_TRUNC || kind == BIFANG_STEP_PART;
}

/* NULL: the step is not monotonic with the unit of that name. */
static const Unit *
find_unit(BifangStepKind kind, Datum name)
{
	const char *given = TextDatumGetCString(name);
	char *lower = downcase_truncate_identifier(given, (int) strlen(given), false);
	int token;
	int type = DecodeUnits(0, lower, &token);

	if (type == UNKNOWN_FIELD && kind == BIFANG_STEP_PART)
		type = DecodeSpecial(0, lower, &token);
	for (size_t i = 0; i < lengthof(units) && type == UNITS; i++)
		if (units[i].token == token &&
			(kind == BIFANG_STEP_TRUNC ? units[i].truncates : units[i].counts))
			return &units[i];
	return NULL;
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

	return IsA(name, Const) && (c->constisnull || find_unit(kind, c->constvalue) == NULL);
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
		if (s->name != NULL && has_unit(s->kind) && find_unit(s->kind, s->name->datum) == NULL)
			return false;
	}
	return true;
}

/* ---- units ---- */

static bf_i128
round_up(bf_i128 time, int64 length)
{
	return (time / length + (time % length > 0)) * length;
}

static bf_i128
midnight(int64 day)
{
	return (bf_i128) day * USECS_PER_DAY + EPOCH_US;
}

static bf_i128
result_on(const BifangMonotonicStep *s, int64 day)
{
	const Datum time = TimestampGetDatum(day * USECS_PER_DAY);

	if (s->kind == BIFANG_STEP_PART)
		return (int64) DatumGetFloat8(DirectFunctionCall2(timestamp_part, s->name->datum, time));
	return DatumGetTimestamp(DirectFunctionCall2(timestamp_trunc, s->name->datum, time)) + EPOCH_US;
}

/* A binary search for the first day. */
static bf_i128
calendar_threshold(const BifangMonotonicStep *s, bf_i128 result, bool latest)
{
	int64 low = DAY_MIN;
	int64 high = DAY_MAX;

	while (low < high)
	{
		const int64 middle = low + (high - low) / 2;

		if (result_on(s, middle) < result)
			low = middle + 1;
		else
			high = middle;
	}
	if (low == (latest ? DAY_MAX : DAY_MIN))
		return latest ? ENDLESS : -ENDLESS;
	return midnight(low);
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

	if (latest ? result > midnight(DAY_MAX) : result < midnight(DAY_MIN))
		return latest ? ENDLESS : -ENDLESS;
	result = Max(midnight(DAY_MIN), Min(result, midnight(DAY_MAX)));
	o = offsets_near(s, (TimestampTz) (result - EPOCH_US));
	if (s->kind == BIFANG_STEP_TO_LOCAL)
		return result - (latest ? o.least : o.most);
	return result + (latest ? o.most : o.least);
}

/* ---- all steps ---- */

static bf_i128
step_threshold(const BifangMonotonicStep *s, bf_i128 result, bool latest)
{
	int64 length_us;

	if (s->kind == BIFANG_STEP_DAY)
		return round_up(result, USECS_PER_DAY);
	if (!has_unit(s->kind))
		return zone_threshold(s, result, latest);
	length_us = find_unit(s->kind, s->name->datum)->length_us;
	return length_us > 0 ? round_up(result, length_us) : calendar_threshold(s, result, latest);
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
