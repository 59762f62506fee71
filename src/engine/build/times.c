/*
 * engine/build/times.c: see times.h.
 */
#include "engine/build/times.h"

#include "base/ascii.h"
#include "engine/build/texts.h"
#include "engine/compute/interval.h"

#define NONE (-1)
#define MINUTE_SECONDS 60
#define HOUR_SECONDS 3600
/* The first and the last of PostgreSQL's dates. */
#define DATE_MIN INT64_C(-2451545)
#define DATE_MAX INT64_C(2145031948)
/* Strides of up to about 1000 years cannot overflow. */
#define DAYS_MAX 365000
#define MICROS_MAX (DAYS_MAX * BF_DAY_US)

static const BfDatePart units[] = {
	{"epoch", NONE, NONE, 0},
	{"second", BF_CALENDAR_MICROSECOND, NONE, 1},
	{"minute", BF_CALENDAR_MINUTE, NONE, MINUTE_SECONDS},
	{"hour", BF_CALENDAR_HOUR, NONE, HOUR_SECONDS},
	{"day", BF_CALENDAR_DAY, NONE, BF_DAY_SECONDS},
	{"dow", BF_CALENDAR_DOW, NONE, 0},
	{"isodow", BF_CALENDAR_ISODOW, NONE, 0},
	{"doy", BF_CALENDAR_DOY, NONE, 0},
	{"week", BF_CALENDAR_WEEK, BF_CALENDAR_WEEK_START, 0},
	{"month", BF_CALENDAR_MONTH, BF_CALENDAR_MONTH_START, 0},
	{"quarter", BF_CALENDAR_QUARTER, BF_CALENDAR_QUARTER_START, 0},
	{"year", BF_CALENDAR_YEAR, BF_CALENDAR_YEAR_START, 0},
	{"isoyear", BF_CALENDAR_ISOYEAR, NONE, 0},
};

const BfDatePart *
bf_date_part_named(const char *name)
{
	for (size_t i = 0; i < sizeof units / sizeof *units; i++)
		if (bf_ascii_same(name, units[i].name))
			return &units[i];
	return NULL;
}

/* Arithmetic with a constant, in 64 bits. */
static int32_t
with(BfBuilder *b, BfOp op, int32_t x, int64_t y)
{
	return bf_emit_arithmetic(b, op, x, bf_emit_int(b, y), INT64_MAX);
}

int32_t
bf_emit_difference(BfBuilder *b, int32_t x, int32_t y)
{
	return bf_emit_arithmetic(b, BF_OP_SUBTRACT, x, y, INT64_MAX);
}

int32_t
bf_emit_finite(BfBuilder *b, int32_t time)
{
	return bf_emit_shift(b, time, bf_emit_int(b, 0));
}

int32_t
bf_emit_date_plus(BfBuilder *b, BfOp op, int32_t date, int32_t days)
{
	return bf_emit_within(b, op, date, days, DATE_MIN, DATE_MAX);
}

int32_t
bf_emit_finite_date(BfBuilder *b, int32_t date)
{
	return bf_emit_date_plus(b, BF_OP_ADD, date, bf_emit_int(b, 0));
}

int32_t
bf_emit_midnight(BfBuilder *b, int32_t date)
{
	return bf_emit_within(b, BF_OP_MULTIPLY, date, bf_emit_int(b, BF_DAY_US), BF_TIMESTAMP_MIN,
						  BF_TIMESTAMP_END - 1);
}

int32_t
bf_emit_calendar(BfBuilder *b, int32_t x, int field, bool of_date)
{
	return bf_emit(b,
				   (BfExpr){BF_OP_CALENDAR, BF_LANE_INT, 1, {x}, .low = field, .single = of_date});
}

/* ---- truncating ---- */

/* Units below a day keep the offset that the time has. */
int32_t
bf_emit_truncated(BfBuilder *b, const BfDatePart *unit, int32_t time, const BfZoneRules *zone)
{
	const int32_t local = bf_emit_zone(b, time, zone, true);
	int32_t start;

	if (unit->start != NONE)
		start = bf_emit_midnight(b, bf_emit_calendar(b, local, unit->start, false));
	else
		start = bf_emit(b, (BfExpr){BF_OP_FLOOR,
									BF_LANE_INT,
									1,
									{local},
									.value.v.i = unit->seconds * BF_SECOND_US,
									.low = BF_TIMESTAMP_MIN,
									.high = BF_TIMESTAMP_END - 1});
	if (unit->start != NONE || unit->seconds == BF_DAY_SECONDS || local == time)
		return bf_emit_zone(b, start, zone, false);
	return bf_emit_shift(b, start, bf_emit_difference(b, time, local));
}

/* Returns 0 unless the interval is a moderate constant without months. */
static int64_t
fixed_length(const BfBuilder *b, int32_t interval)
{
	const BfExpr *e = interval == BF_EXPR_NONE ? NULL : bf_program_expr(b->program, interval);
	BfInterval v;

	if (e == NULL || e->op != BF_OP_CONST || e->value.is_null)
		return 0;
	v = bf_interval_of(e->value.v.view);
	if (v.months != 0 || v.days < -DAYS_MAX || v.days > DAYS_MAX || v.us < -MICROS_MAX ||
		v.us > MICROS_MAX)
		return 0;
	return v.days * BF_DAY_US + v.us;
}

int32_t
bf_emit_binned(BfBuilder *b, int32_t stride, int32_t time, int32_t origin)
{
	const int64_t stride_us = fixed_length(b, stride);
	BfExpr bins = {BF_OP_QUOTIENT, BF_LANE_INT, 2, .low = BF_MATH_FLOOR};

	if (stride_us <= 0)
		return BF_EXPR_NONE;
	origin = bf_emit_finite(b, origin);
	bins.args[0] = bf_emit_difference(b, bf_emit_finite(b, time), origin);
	bins.args[1] = bf_emit_int(b, stride_us);
	return bf_emit_shift(b, origin, with(b, BF_OP_MULTIPLY, bf_emit(b, bins), stride_us));
}

/* A tie goes away from the year 2000. */
int32_t
bf_emit_rounded_time(BfBuilder *b, int32_t time, int digits)
{
	const int dropped = BF_MICROS_SCALE - digits;

	if (digits < 0 || dropped <= 0)
		return digits < 0 || dropped == 0 ? time : BF_EXPR_NONE;
	time = bf_emit_quotient(b, BF_MATH_ROUND, bf_emit_finite(b, time), bf_emit_int(b, 1), -dropped,
							BF_LANE_DIGITS_MAX);
	return bf_emit_scaled(b, time, dropped);
}

/* ---- epochs ---- */

int32_t
bf_emit_epoch_of_date(BfBuilder *b, int32_t date)
{
	const int32_t days = with(b, BF_OP_ADD, bf_emit_finite_date(b, date), BF_DAYS_1970_TO_2000);

	return with(b, BF_OP_MULTIPLY, days, BF_DAY_SECONDS);
}

int32_t
bf_emit_epoch_of_time(BfBuilder *b, int32_t time)
{
	return bf_emit_within(b, BF_OP_ADD, time, bf_emit_int(b, BF_DAYS_1970_TO_2000 * BF_DAY_US),
						  BF_TIMESTAMP_MIN, INT64_MAX - 1);
}

static int32_t
in_seconds(BfBuilder *b, int32_t us)
{
	return bf_emit_floats(b, BF_OP_DIVIDE, bf_emit_as_float(b, us, false),
						  bf_emit_float(b, BF_SECOND_US), false);
}

/* PostgreSQL adds the fraction to the seconds of a minute, but divides an epoch as a whole. */
int32_t
bf_emit_seconds(BfBuilder *b, int32_t us, bool is_epoch)
{
	if (is_epoch)
		return in_seconds(b, us);
	return bf_emit_floats(b, BF_OP_ADD,
						  bf_emit_as_float(b, with(b, BF_OP_DIVIDE, us, BF_SECOND_US), false),
						  in_seconds(b, with(b, BF_OP_MODULO, us, BF_SECOND_US)), false);
}

/* PostgreSQL tests the range before it rounds, so the range here is a little narrower. */
int32_t
bf_emit_time_of_epoch(BfBuilder *b, int32_t seconds)
{
	int32_t x = bf_emit_floats(b, BF_OP_SUBTRACT, seconds,
							   bf_emit_float(b, BF_DAYS_1970_TO_2000 * BF_DAY_SECONDS), false);

	x = bf_emit_floats(b, BF_OP_MULTIPLY, x, bf_emit_float(b, BF_SECOND_US), false);
	return bf_emit_within(b, BF_OP_ADD, bf_emit_math(b, BF_MATH_NEAREST_INT, BF_LANE_INT, x, x),
						  bf_emit_int(b, 0), BF_TIMESTAMP_MIN + BF_DAY_US,
						  BF_TIMESTAMP_END - BF_DAY_US);
}

/* ---- granules ---- */

int64_t
bf_unit_granule(const char *unit)
{
	const BfDatePart *u = bf_date_part_named(unit);

	if (u == NULL)
		return bf_ascii_same(unit, "decade") || bf_ascii_same(unit, "century") ? BF_DAY_SECONDS : 0;
	if (u->field == NONE || u->field == BF_CALENDAR_MICROSECOND)
		return 0;
	return u->seconds > 0 ? u->seconds : BF_DAY_SECONDS;
}

/* In any case of letters. */
static bool
contains(const char *format, const char *part)
{
	const size_t n = strlen(part);

	for (size_t at = 0, end = strlen(format); at + n <= end; at++)
		if (bf_ascii_same_bytes(format + at, part, n))
			return true;
	return false;
}

/* Letters that only look like a field make the granule finer. */
int64_t
bf_format_granule(const char *format)
{
	if (contains(format, "ss") || contains(format, "ms") || contains(format, "us") ||
		contains(format, "ff"))
		return 0;
	if (contains(format, "mi"))
		return MINUTE_SECONDS;
	if (contains(format, "hh") || contains(format, "am") || contains(format, "pm") ||
		contains(format, "a.m.") || contains(format, "p.m."))
		return HOUR_SECONDS;
	return BF_DAY_SECONDS;
}

int32_t
bf_emit_parsed_time(BfBuilder *b, int32_t text, BfKind kind, int64_t since)
{
	const int32_t args[] = {text, bf_emit_int(b, kind)};
	const int32_t value = bf_emit_text(b, BF_TEXT_TIME, args, 2);

	return since == 0 ? value : bf_emit_difference(b, value, bf_emit_int(b, since));
}
