/*
 * pg/expr/compute/numbers.c: built-in functions and casts of numbers as operations; see internal.h.
 *
 * A quotient of numerics and a float that is cast to numeric have no fixed scale. Together with a
 * function that rounds them, as in round(a / b, 2), they are still computed in 64 bits.
 */
#include "pg/expr/compute/internal.h"

#include "catalog/pg_type.h"
#include "utils/float.h"
#include "utils/fmgroids.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"

/* The server rounds a quotient to no fewer significant digits. */
#define QUOTIENT_DIGITS 16
#define FUNCIDS_MAX 12
/* The server is asked about 60 times for each bucket. */
#define BUCKETS_MAX 200

static const struct
{
	BfMath function;
	Oid funcids[FUNCIDS_MAX];
} functions[] = {
	{BF_MATH_TRUNC, {F_TRUNC_FLOAT8, F_TRUNC_NUMERIC_INT4}},
	{BF_MATH_FLOOR, {F_FLOOR_FLOAT8, F_FLOOR_NUMERIC}},
	{BF_MATH_CEIL, {F_CEIL_FLOAT8, F_CEILING_FLOAT8, F_CEIL_NUMERIC, F_CEILING_NUMERIC}},
	{BF_MATH_ROUND, {F_ROUND_FLOAT8, F_ROUND_NUMERIC_INT4}},
	{BF_MATH_NEGATE, {F_INT2UM, F_INT4UM, F_INT8UM, F_FLOAT4UM, F_FLOAT8UM, F_NUMERIC_UMINUS}},
	{BF_MATH_ABS,
	 {F_ABS_INT2, F_ABS_INT4, F_ABS_INT8, F_ABS_FLOAT4, F_ABS_FLOAT8, F_ABS_NUMERIC, F_INT2ABS,
	  F_INT4ABS, F_INT8ABS, F_FLOAT4ABS, F_FLOAT8ABS, F_NUMERIC_ABS}},
	{BF_MATH_SIGN, {F_SIGN_FLOAT8, F_SIGN_NUMERIC}},
	{BF_MATH_SQRT, {F_SQRT_FLOAT8, F_DSQRT}},
	{BF_MATH_LN, {F_LN_FLOAT8}},
	{BF_MATH_LOG10, {F_LOG_FLOAT8, F_LOG10_FLOAT8}},
	{BF_MATH_EXP, {F_EXP_FLOAT8}},
	{BF_MATH_POWER, {F_POWER_FLOAT8_FLOAT8, F_POW_FLOAT8_FLOAT8, F_DPOW}},
	{BF_MATH_SIN, {F_SIN}},
	{BF_MATH_COS, {F_COS}},
	{BF_MATH_TAN, {F_TAN}},
	{BF_MATH_ASIN, {F_ASIN}},
	{BF_MATH_ACOS, {F_ACOS}},
	{BF_MATH_ATAN, {F_ATAN}},
	{BF_MATH_ATAN2, {F_ATAN2}},
};

/* ---- rounding ---- */

/* x / y with so many digits behind the point, unscaled. The dividend has at most `precision`. */
static int32
quotient(BifangCompiler *c, BfMath way, BifangTerm x, BifangTerm y, int digits, int precision)
{
	if (!bifang_term_is_exact(x) || !bifang_term_is_exact(y))
		return BF_EXPR_NONE;
	return bf_emit_quotient(c->builder, way, x.expr, y.expr, digits + y.form.scale - x.form.scale,
							precision);
}

static int32
rounded_term(BifangCompiler *c, BfMath way, BifangTerm x, int digits)
{
	return bf_emit_rounded(c->builder, way, bifang_scaled(x), digits);
}

/*
 * A numeric with so many digits behind the point, unscaled.
 *
 * The server rounds a quotient twice. An exact quotient that is no multiple of half the last digit
 * is at least 1 / (2 * dividend) of its size away from one. So the first rounding does not matter
 * while the dividend has at most QUOTIENT_DIGITS.
 */
static int32
rounded(BifangCompiler *c, BfMath way, Expr *e, int digits)
{
	const Oid funcid = bifang_function_of(e);
	List *args = bifang_arguments_of(e);
	BfExpr decimal = {BF_OP_DECIMAL, BF_LANE_INT, 1, .low = way, .high = digits};
	BifangTerm x;

	if (funcid != F_NUMERIC_DIV && funcid != F_NUMERIC_FLOAT4 && funcid != F_NUMERIC_FLOAT8)
		return rounded_term(c, way, bifang_compile(c, e), digits);
	x = bifang_compile(c, linitial(args));
	if (funcid == F_NUMERIC_DIV)
	{
		const int32 result =
			quotient(c, way, x, bifang_compile(c, lsecond(args)), digits, QUOTIENT_DIGITS);

		return result != BF_EXPR_NONE ? result : rounded_term(c, way, bifang_compile(c, e), digits);
	}
	decimal.args[0] = x.expr;
	decimal.single = funcid == F_NUMERIC_FLOAT4;
	return digits < 0 ? BF_EXPR_NONE : bf_emit(c->builder, decimal);
}

static BifangTerm
rounding_function(BifangCompiler *c, BfMath way, List *args)
{
	const Const *k = list_length(args) == 2 ? bifang_constant(lsecond(args)) : NULL;
	const int digits = k == NULL ? 0 : DatumGetInt32(k->constvalue);

	if ((k == NULL && list_length(args) == 2) || digits > BIFANG_FORM_SCALE_MAX ||
		digits < -BF_LANE_DIGITS_MAX)
		return BIFANG_NO_TERM;
	return (BifangTerm){
		bf_emit_scaled(c->builder, rounded(c, way, linitial(args), digits), Max(-digits, 0)),
		bifang_form_numeric(Max(digits, 0))};
}

/* ---- casts ---- */

/* A cast to numeric(p,s). */
static BifangTerm
declared(BifangCompiler *c, List *args)
{
	const Const *k = bifang_constant(lsecond(args));
	const int32 typmod = k == NULL ? -1 : DatumGetInt32(k->constvalue);
	BifangTerm t = {.form = bifang_form(NUMERICOID, typmod)};

	if (t.form.kind != BF_LANE_INT)
		return BIFANG_NO_TERM;
	t.expr =
		bf_emit_precision_check(c->builder, rounded(c, BF_MATH_ROUND, linitial(args), t.form.scale),
								(typmod - VARHDRSZ) >> 16);
	return t;
}

static int32
cast_to_float(BifangCompiler *c, BifangTerm x, bool single)
{
	BfBuilder *b = c->builder;

	if (x.form.kind == BF_LANE_FLOAT)
		return single ? bf_emit_floats(b, BF_OP_MULTIPLY, x.expr, bf_emit_float(b, 1), true)
					  : x.expr;
	if (x.form.kind == BF_LANE_BYTES && x.form.type == NUMERICOID && !single)
		return bifang_term_numeric(c, BF_NUMERIC_TO_FLOAT, x, x).expr;
	if (!bifang_term_is_exact(x))
		return BF_EXPR_NONE;
	return x.form.type == NUMERICOID ? bf_emit_decimal_as_float(b, x.expr, x.form.scale, single)
									 : bf_emit_as_float(b, x.expr, single);
}

static int32
cast_to_integer(BifangCompiler *c, BifangTerm x, int64 most)
{
	if (x.form.kind == BF_LANE_FLOAT)
		return bf_emit_range_check(
			c->builder, bf_emit_math(c->builder, BF_MATH_NEAREST_INT, BF_LANE_INT, x.expr, x.expr),
			most);
	if (x.form.type == BOOLOID)
		return x.expr;
	if (!bifang_term_is_exact(x))
		return BF_EXPR_NONE;
	return bifang_greatest_of(x.form.type) <= most ? x.expr
												   : bf_emit_range_check(c->builder, x.expr, most);
}

BifangTerm
bifang_term_cast(BifangCompiler *c, const FuncExpr *e)
{
	const Oid to = e->funcresulttype;
	BifangTerm t = {BF_EXPR_NONE, to == NUMERICOID ? bifang_form_numeric(0) : bifang_form(to, -1)};
	BifangTerm x;

	if (e->funcid == F_INT2_NUMERIC || e->funcid == F_INT4_NUMERIC || e->funcid == F_INT8_NUMERIC)
	{
		t.expr = bf_emit_range_check(c->builder, rounded(c, BF_MATH_ROUND, linitial(e->args), 0),
									 bifang_greatest_of(to));
		return t;
	}
	if (to != NUMERICOID && t.form.kind != BF_LANE_FLOAT && bifang_greatest_of(to) == 0)
		return BIFANG_NO_TERM;
	x = bifang_compile(c, linitial(e->args));
	if (t.form.kind == BF_LANE_FLOAT)
		t.expr = cast_to_float(c, x, to == FLOAT4OID);
	else if (to != NUMERICOID)
		t.expr = cast_to_integer(c, x, bifang_greatest_of(to));
	else if (bifang_greatest_of(x.form.type) > 0)
		t.expr = x.expr;
	return t;
}

/* ---- buckets ---- */

/* A bound of width_bucket as the start of a step (engine/compute/numbers.h). Within the limits
 * here, the server's bucket never falls as the number rises. */
static bool
bucket_bound(BifangCompiler *c, Expr *e, const BifangForm *form, int64 *out)
{
	const BifangTerm t = bifang_constant(e) == NULL ? BIFANG_NO_TERM : bifang_compile(c, e);
	const int64 most = (int64) bf_power_of_ten(QUOTIENT_DIGITS) / (2 * BUCKETS_MAX);

	if (t.expr == BF_EXPR_NONE || t.form.kind != form->kind || t.form.scale > form->scale)
		return false;
	return bf_step_start(c->builder, bf_emit_scaled(c->builder, t.expr, form->scale - t.form.scale),
						 form->kind == BF_LANE_FLOAT, most, out);
}

static int32
bucket_at(const BifangForm *form, List *args, int64 at)
{
	/* The bits of a float are its rank, with a sign instead of a complement. */
	const BfCell cell = {.v.i = form->kind == BF_LANE_FLOAT && at < 0 ? -at | PG_INT64_MIN : at};

	return DatumGetInt32(DirectFunctionCall4(
		form->kind == BF_LANE_FLOAT ? width_bucket_float8 : width_bucket_numeric,
		bifang_form_datum(form, cell).value, lsecond_node(Const, args)->constvalue,
		lthird_node(Const, args)->constvalue, lfourth_node(Const, args)->constvalue));
}

/* Versions of the server round differently, so it is asked where each bucket starts. */
static BifangTerm
width_bucket(BifangCompiler *c, List *args)
{
	const Const *k = bifang_constant(lfourth(args));
	const int32 count = k == NULL ? 0 : DatumGetInt32(k->constvalue);
	const BifangTerm x = bifang_compile(c, linitial(args));
	BfStep steps[BUCKETS_MAX + 3] = {{PG_INT64_MIN, 0}};
	int64 start;
	int64 end;

	if (x.expr == BF_EXPR_NONE || x.form.kind == BF_LANE_BYTES || count < 1 ||
		count > BUCKETS_MAX || !bucket_bound(c, lsecond(args), &x.form, &start) ||
		!bucket_bound(c, lthird(args), &x.form, &end) || start >= end)
		return BIFANG_NO_TERM;
	for (int32 bucket = 1; bucket <= count + 1; bucket++)
	{
		for (int64 last = end; start < last;)
		{
			const int64 middle = (int64) (((bf_i128) start + last) >> 1);

			if (bucket_at(&x.form, args, middle) >= bucket)
				last = middle;
			else
				start = middle + 1;
		}
		steps[bucket] = (BfStep){start, bucket};
	}
	steps[count + 2] = (BfStep){PG_INT64_MAX, 0}; /* the rank of NaN, which is an error */
	return (BifangTerm){bf_emit_step(c->builder, x.expr, steps, count + 3),
						bifang_form(INT4OID, -1)};
}

/* ---- functions ---- */

static BifangTerm
math(BifangCompiler *c, BfMath f, Oid type, List *args)
{
	BifangTerm t;
	int32 y;

	if (f <= BF_MATH_ROUND && type == NUMERICOID)
		return rounding_function(c, f, args);
	t = bifang_compile(c, linitial(args));
	if (t.form.kind == BF_LANE_BYTES && f == BF_MATH_NEGATE)
		return bifang_term_numeric(c, BF_NUMERIC_SUBTRACT,
								   (BifangTerm){bf_emit_int(c->builder, 0), bifang_form_numeric(0)},
								   t);
	if (t.form.kind == BF_LANE_BYTES)
		return f == BF_MATH_ABS ? bifang_term_numeric(c, BF_NUMERIC_ABS, t, t) : BIFANG_NO_TERM;
	y = list_length(args) == 2 ? bifang_compile(c, lsecond(args)).expr : t.expr;
	t.expr = bf_emit_math(c->builder, f, t.form.kind, t.expr, y);
	if (f == BF_MATH_SIGN && type == NUMERICOID)
		return (BifangTerm){t.expr, bifang_form_numeric(0)};
	if (bifang_greatest_of(type) > 0)
		t.expr = bf_emit_range_check(c->builder, t.expr, bifang_greatest_of(type));
	return t;
}

BifangTerm
bifang_term_number_function(BifangCompiler *c, Oid funcid, List *args)
{
	BifangTerm x;

	for (size_t i = 0; i < lengthof(functions) * FUNCIDS_MAX && OidIsValid(funcid); i++)
		if (functions[i / FUNCIDS_MAX].funcids[i % FUNCIDS_MAX] == funcid)
			return math(c, functions[i / FUNCIDS_MAX].function, get_func_rettype(funcid), args);
	switch (funcid)
	{
		case F_NUMERIC_UPLUS: return bifang_term_general(c, bifang_compile(c, linitial(args)));
		case F_NUMERIC_NUMERIC_INT4: return declared(c, args);
		case F_WIDTH_BUCKET_FLOAT8_FLOAT8_FLOAT8_INT4:
		case F_WIDTH_BUCKET_NUMERIC_NUMERIC_NUMERIC_INT4: return width_bucket(c, args);
		case F_RADIANS:
		case F_DEGREES:
			x = bifang_compile(c, linitial(args));
			x.expr = bf_emit_floats(c->builder, funcid == F_RADIANS ? BF_OP_MULTIPLY : BF_OP_DIVIDE,
									x.expr, bf_emit_float(c->builder, RADIANS_PER_DEGREE), false);
			return x;
		case F_DIV:
			x = bifang_compile(c, linitial(args));
			return (BifangTerm){quotient(c, BF_MATH_TRUNC, x, bifang_compile(c, lsecond(args)), 0,
										 BF_LANE_DIGITS_MAX + 1),
								bifang_form_numeric(0)};
		case F_MOD_INT2_INT2:
		case F_MOD_INT4_INT4:
		case F_MOD_INT8_INT8:
		case F_MOD_NUMERIC_NUMERIC:
			x = bifang_compile(c, linitial(args));
			return bifang_term_arithmetic(c, BF_OP_MODULO, get_func_rettype(funcid), x,
										  bifang_compile(c, lsecond(args)));
		default: return BIFANG_NO_TERM;
	}
}
