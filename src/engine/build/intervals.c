/*
 * engine/build/intervals.c: see intervals.h.
 */
#include "engine/build/intervals.h"

#include "engine/compute/interval.h"

#define MINUTE_US (60 * BF_SECOND_US)
#define HOUR_US (60 * MINUTE_US)
/* In an epoch, a year has 365.25 days. */
#define YEAR_SECONDS (1461 * BF_DAY_SECONDS / 4)
#define MONTH_SECONDS (BF_INTERVAL_MONTH_DAYS * BF_DAY_SECONDS)
/* The calendar keeps the days of a constant number of months in 32 bits. */
#define KEPT_MONTHS_MAX 12000

/* INTs. Where the interval is NULL or has no result, that holds for at least one of them, so a
 * formula has to use all three. */
typedef struct Parts
{
	int32_t months;
	int32_t days;
	int32_t us;
} Parts;

/* ---- integers ---- */

static const BfExpr *
expr_of(const BfBuilder *b, int32_t x, BfOp op)
{
	const BfExpr *e = x == BF_EXPR_NONE ? NULL : bf_program_expr(b->program, x);

	return e != NULL && e->op == op && !e->value.is_null ? e : NULL;
}

static bool
is_constant(const BfBuilder *b, int32_t x, int64_t value)
{
	return expr_of(b, x, BF_OP_CONST) != NULL && expr_of(b, x, BF_OP_CONST)->value.v.i == value;
}

/* BF_OP_ADD to BF_OP_MULTIPLY. Most parts are constants, whose results are constants again. */
static int32_t
folded(BfBuilder *b, BfOp op, int32_t x, int32_t y, int64_t most)
{
	const BfExpr *left = expr_of(b, x, BF_OP_CONST);
	const BfExpr *right = expr_of(b, y, BF_OP_CONST);
	bf_i128 v;

	if (left == NULL || right == NULL)
		return bf_emit_within(b, op, x, y, -most, most);
	v = left->value.v.i;
	v = op == BF_OP_ADD		   ? v + right->value.v.i
		: op == BF_OP_SUBTRACT ? v - right->value.v.i
							   : v * right->value.v.i;
	return v < -most || v > most ? BF_EXPR_NONE : bf_emit_int(b, (int64_t) v);
}

/* sum + x * factor, where no step may leave the range. */
static int32_t
add_multiple(BfBuilder *b, int32_t sum, int32_t x, int64_t factor, int64_t most)
{
	x = folded(b, BF_OP_MULTIPLY, x, bf_emit_int(b, factor), most);
	return is_constant(b, x, 0) ? sum : folded(b, BF_OP_ADD, sum, x, most);
}

static int32_t
divided(BfBuilder *b, BfOp op, int32_t x, int64_t by)
{
	return is_constant(b, x, 0) ? x : bf_emit_arithmetic(b, op, x, bf_emit_int(b, by), INT64_MAX);
}

static int32_t
nearest_product(BfBuilder *b, int32_t x, double factor)
{
	x = bf_emit_floats(b, BF_OP_MULTIPLY, x, bf_emit_float(b, factor), false);
	return bf_emit_math(b, BF_MATH_NEAREST_INT, BF_LANE_INT, x, x);
}

/* ---- parts ---- */

static int32_t
part(BfBuilder *b, int32_t interval, BfIntervalFunction f)
{
	return bf_emit(b, (BfExpr){BF_OP_INTERVAL, BF_LANE_INT, 1, {interval}, .low = f});
}

static Parts
parts_of(BfBuilder *b, int32_t interval)
{
	const BfExpr *made = expr_of(b, interval, BF_OP_INTERVAL);
	const BfExpr *constant = expr_of(b, interval, BF_OP_CONST);
	const BfInterval v =
		constant == NULL ? (BfInterval){0} : bf_interval_of(constant->value.v.view);

	if (made != NULL)
		return (Parts){made->args[0], made->args[1], made->args[2]};
	if (constant == NULL)
		return (Parts){part(b, interval, BF_INTERVAL_MONTHS), part(b, interval, BF_INTERVAL_DAYS),
					   part(b, interval, BF_INTERVAL_US)};
	return (Parts){v.months == INT32_MIN || v.months == INT32_MAX ? BF_EXPR_NONE
																  : bf_emit_int(b, v.months),
				   bf_emit_int(b, v.days), bf_emit_int(b, v.us)};
}

/* Months and days must lie strictly within 32 bits. */
static int32_t
made_of(BfBuilder *b, Parts p)
{
	return bf_emit(
		b,
		(BfExpr){
			BF_OP_INTERVAL, BF_LANE_BYTES, 3, {p.months, p.days, p.us}, .low = BF_INTERVAL_MAKE});
}

static Parts
combined(BfBuilder *b, BfOp op, Parts x, Parts y)
{
	return (Parts){folded(b, op, x.months, y.months, INT32_MAX - 1),
				   folded(b, op, x.days, y.days, INT32_MAX - 1),
				   folded(b, op, x.us, y.us, INT64_MAX)};
}

/* The days and the rest of a difference of timestamps are that difference again. */
static int32_t
us_with_days(BfBuilder *b, Parts p)
{
	const BfExpr *days = expr_of(b, p.days, BF_OP_DIVIDE);
	const BfExpr *rest = expr_of(b, p.us, BF_OP_MODULO);

	if (days != NULL && rest != NULL && days->args[0] == rest->args[0] &&
		is_constant(b, days->args[1], BF_DAY_US) && days->args[1] == rest->args[1])
		return days->args[0];
	return add_multiple(b, p.us, p.days, BF_DAY_US, INT64_MAX);
}

/* ---- new intervals ---- */

int32_t
bf_emit_interval(BfBuilder *b, const int32_t *fields)
{
	const int32_t zero = bf_emit_int(b, 0);
	Parts p = {add_multiple(b, zero, fields[0], 12, INT32_MAX - 1),
			   add_multiple(b, zero, fields[2], 7, INT32_MAX - 1),
			   nearest_product(b, fields[6], BF_SECOND_US)};

	p.months = add_multiple(b, p.months, fields[1], 1, INT32_MAX - 1);
	p.days = add_multiple(b, p.days, fields[3], 1, INT32_MAX - 1);
	p.us = add_multiple(b, p.us, fields[4], HOUR_US, INT64_MAX);
	p.us = add_multiple(b, p.us, fields[5], MINUTE_US, INT64_MAX);
	return made_of(b, p);
}

int32_t
bf_emit_interval_between(BfBuilder *b, int32_t x, int32_t y)
{
	const int32_t us = bf_emit_difference(b, bf_emit_finite(b, x), bf_emit_finite(b, y));

	return made_of(b, (Parts){bf_emit_int(b, 0), divided(b, BF_OP_DIVIDE, us, BF_DAY_US),
							  divided(b, BF_OP_MODULO, us, BF_DAY_US)});
}

int32_t
bf_emit_interval_sum(BfBuilder *b, BfOp op, int32_t x, int32_t y)
{
	return made_of(b, combined(b, op, parts_of(b, x), parts_of(b, y)));
}

/* PostgreSQL multiplies doubles. The microseconds always get the factor, which may be NULL. */
int32_t
bf_emit_interval_product(BfBuilder *b, int32_t interval, int32_t factor)
{
	Parts p = parts_of(b, interval);
	const BfExpr *us = expr_of(b, p.us, BF_OP_CONST);

	if (factor == BF_EXPR_NONE)
		return factor;
	if (bf_program_expr(b->program, factor)->kind == BF_LANE_FLOAT)
	{
		if (!is_constant(b, p.months, 0) || !is_constant(b, p.days, 0) || us == NULL)
			return BF_EXPR_NONE;
		p.us = nearest_product(b, factor, (double) us->value.v.i);
		return made_of(b, p);
	}
	if (!is_constant(b, p.months, 0))
		p.months = folded(b, BF_OP_MULTIPLY, p.months, factor, INT32_MAX - 1);
	if (!is_constant(b, p.days, 0))
		p.days = folded(b, BF_OP_MULTIPLY, p.days, factor, INT32_MAX - 1);
	p.us = folded(b, BF_OP_MULTIPLY, p.us, factor, BF_EXACT_DOUBLE_MAX);
	return made_of(b, p);
}

/* ---- timestamps ---- */

static int32_t
days_of_months(BfBuilder *b, int32_t local, int32_t months)
{
	const BfExpr *constant = expr_of(b, months, BF_OP_CONST);
	BfExpr e = {BF_OP_CALENDAR, BF_LANE_INT, 2, {local, months}, .low = BF_CALENDAR_DAYS_OF_MONTHS};

	if (constant != NULL && constant->value.v.i >= -KEPT_MONTHS_MAX &&
		constant->value.v.i <= KEPT_MONTHS_MAX)
	{
		e.n_args = 1;
		e.value = constant->value;
	}
	return bf_emit(b, e);
}

/* Adds months or days to the local time. Without any, a local time that occurs twice keeps its
 * offset. */
static int32_t
plus_local(BfBuilder *b, int32_t time, const BfZoneRules *zone, int32_t count, bool of_months)
{
	int32_t local;
	int32_t days;
	int32_t later;

	if (is_constant(b, count, 0))
		return time;
	local = bf_emit_zone(b, time, zone, true);
	days = of_months ? days_of_months(b, local, count) : count;
	later = bf_emit_shift(b, local,
						  folded(b, BF_OP_MULTIPLY, days, bf_emit_int(b, BF_DAY_US), INT64_MAX));
	later = bf_emit_zone(b, later, zone, false);
	if (expr_of(b, count, BF_OP_CONST) != NULL || (local == time && !of_months))
		return later;
	return bf_emit_if(b, BF_LANE_INT, bf_emit_relation(b, BF_OP_EQUAL, count, bf_emit_int(b, 0)),
					  time, later);
}

int32_t
bf_emit_plus_interval(BfBuilder *b, BfOp op, int32_t time, const BfZoneRules *zone,
					  int32_t interval)
{
	const int32_t zero = bf_emit_int(b, 0);
	Parts p = parts_of(b, interval);

	if (op == BF_OP_SUBTRACT)
		p = combined(b, op, (Parts){zero, zero, zero}, p);
	time = plus_local(b, bf_emit_finite(b, time), zone, p.months, true);
	return bf_emit_shift(b, plus_local(b, time, zone, p.days, false), p.us);
}

/* ---- numbers of intervals ---- */

int32_t
bf_emit_interval_span(BfBuilder *b, int32_t interval)
{
	const Parts p = parts_of(b, interval);

	return add_multiple(b, us_with_days(b, p), p.months, MONTH_SECONDS * BF_SECOND_US, INT64_MAX);
}

static int32_t
epoch_of(BfBuilder *b, Parts p)
{
	const int32_t us = add_multiple(b, us_with_days(b, p), divided(b, BF_OP_DIVIDE, p.months, 12),
									YEAR_SECONDS * BF_SECOND_US, INT64_MAX);

	return add_multiple(b, us, divided(b, BF_OP_MODULO, p.months, 12), MONTH_SECONDS * BF_SECOND_US,
						INT64_MAX);
}

/* One part is taken from the whole interval, which is NULL or fails with any of the three. */
int32_t
bf_emit_interval_field(BfBuilder *b, int32_t interval, const BfDatePart *unit)
{
	switch (unit->field)
	{
		case BF_CALENDAR_YEAR:
			return divided(b, BF_OP_DIVIDE, part(b, interval, BF_INTERVAL_MONTHS), 12);
		case BF_CALENDAR_MONTH:
			return divided(b, BF_OP_MODULO, part(b, interval, BF_INTERVAL_MONTHS), 12);
		case BF_CALENDAR_DAY: return part(b, interval, BF_INTERVAL_DAYS);
		case BF_CALENDAR_HOUR:
			return divided(b, BF_OP_DIVIDE, part(b, interval, BF_INTERVAL_US), HOUR_US);
		case BF_CALENDAR_MINUTE:
			return divided(b, BF_OP_MODULO,
						   divided(b, BF_OP_DIVIDE, part(b, interval, BF_INTERVAL_US), MINUTE_US),
						   60);
		case BF_CALENDAR_MICROSECOND:
			return divided(b, BF_OP_MODULO, part(b, interval, BF_INTERVAL_US), MINUTE_US);
		default: return unit->field < 0 ? epoch_of(b, parts_of(b, interval)) : BF_EXPR_NONE;
	}
}

/* PostgreSQL rounds after each of these terms. */
int32_t
bf_emit_interval_seconds(BfBuilder *b, int32_t interval)
{
	const Parts p = parts_of(b, interval);
	const int32_t counts[] = {divided(b, BF_OP_DIVIDE, p.months, 12),
							  divided(b, BF_OP_MODULO, p.months, 12), p.days};
	const int64_t seconds[] = {YEAR_SECONDS, MONTH_SECONDS, BF_DAY_SECONDS};
	int32_t sum = bf_emit_seconds(b, p.us, true);

	for (size_t i = 0; i < sizeof counts / sizeof *counts; i++)
	{
		const int32_t term =
			folded(b, BF_OP_MULTIPLY, counts[i], bf_emit_int(b, seconds[i]), BF_EXACT_DOUBLE_MAX);

		if (!is_constant(b, term, 0))
			sum = bf_emit_floats(b, BF_OP_ADD, sum, bf_emit_as_float(b, term, false), false);
	}
	return sum;
}
