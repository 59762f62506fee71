/*
 * read/value/doubts.c: values that fit their column, but may not be what their producer means; see
 * internal.h.
 *
 * A number says neither its unit nor its scale. A feed's column is also meant to hold all that its
 * source's column holds, so a value that would be rounded, or lose its time zone, shows that the
 * source was altered.
 */
#include <math.h>

#include "base/ascii.h"
#include "base/civil.h"
#include "read/value/internal.h"

/* As seconds, these are the years 1973 to 2286. */
#define LIKE_SECONDS_DIGITS_MIN 9
#define LIKE_SECONDS_DIGITS_MAX 10
/* The years 1653 and 2286, and the years 1 and 9999, which stand for "always" and "never". */
#define NEAR_DAYS 115740
#define YEAR_2_DAY (-718797)
#define YEAR_9999_DAY 2932532
#define YEAR_10000_DAY 2932897
#define MICROS_PER_DAY (BF_SECONDS_PER_DAY * INT64_C(1000000))
#define SOURCE_TYPE_HINT "Give the column its source's type with ALTER TABLE."
#define UNIT_HINT "Set the column option \"unit\" to 's', 'ms', 'us' or 'ns'."

static BfStatus
doubt(const BfiMemberColumn *c, const BfiScalar *s, const char *what, const char *hint,
	  BfError *err)
{
	char value[BFI_QUOTE_BYTES] = "";

	if (c->quotes)
		bfi_quote(s->shown, value);
	bf_error(err, BF_ERR_CORRUPT, "the value%s %s", value, what);
	return bfi_hinted(err, hint);
}

/* MongoDB's documents have no columns, and their numbers have one unit. */
static bool
is_of_source_column(const BfiMemberColumn *c, BfiPlace p)
{
	return c->spec != NULL && c->spec->envelope != BF_ENVELOPE_NONE && p.node != NULL &&
		   p.document == &c->source->document;
}

/* ---- units and scales ---- */

static BfStatus
check_unit(const BfiMemberColumn *c, BfiPlace p, const BfiScalar *s, const BfVector *v, int32_t row,
		   BfError *err)
{
	const BfKind kind = v->type.kind;
	const int64_t day = kind == BF_KIND_DATE ? v->data.i32[row] : v->data.i64[row] / MICROS_PER_DAY;
	int64_t ignored;
	const size_t digits = bf_ascii_number(s->text.ptr, s->text.len, INT64_MAX, &ignored);

	if (s->unit != BF_UNIT_NONE)
		return day > YEAR_10000_DAY && is_of_source_column(c, p) && bfi_type_of(p) == NULL
				   ? doubt(c, s, "is a time after the year 9999 in the column's unit", UNIT_HINT,
						   err)
				   : BF_OK;
	if (kind != BF_KIND_DATE && c->member->in_row && is_of_source_column(c, p) &&
		bfi_member_of_row(c->source, p))
		return doubt(c, s, "is a number whose unit the change event does not tell",
					 "Set the column option \"unit\" to 'ms' or 'us', or let the connector send "
					 "schemas.",
					 err);
	if ((kind != BF_KIND_DATE && kind != BF_KIND_TIME && digits >= LIKE_SECONDS_DIGITS_MIN &&
		 digits <= LIKE_SECONDS_DIGITS_MAX) ||
		(day > NEAR_DAYS && day < YEAR_9999_DAY) || (day < -NEAR_DAYS && day >= YEAR_2_DAY))
		return doubt(c, s,
					 kind == BF_KIND_DATE ? "is a number that is unlikely to count days"
										  : "is a number that is unlikely to count milliseconds",
					 UNIT_HINT, err);
	return BF_OK;
}

BfStatus
bfi_doubt_scale(const BfiMemberColumn *c, BfError *err)
{
	if (c->spec == NULL || !c->spec->is_feed || c->spec->has_fixed_scales)
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "the record does not tell the scale of its decimal");
	return bfi_misfit(c->source,
					  "Set the connector's decimal.handling.mode to string. Or set option "
					  "\"fixed_scales\" if the source's scales never change.",
					  err);
}

/* ---- time zones ---- */

/* Only a schema tells, because Debezium's ISO strings end with Z also if they have no zone. */
static BfStatus
check_zone(const BfiMemberColumn *c, BfiPlace p, const BfiScalar *s, BfKind kind, BfError *err)
{
	if (kind == BF_KIND_TIMESTAMPTZ || c->member->converts_offsets || !is_of_source_column(c, p) ||
		!c->spec->is_feed || !bfi_connect_has_zone(p))
		return BF_OK;
	(void) doubt(c, s, "has a time zone, which the column's type lacks", NULL, err);
	return bfi_misfit(c->source,
					  SOURCE_TYPE_HINT " Or set option \"convert_offsets\" to store such values "
									   "without their zone.",
					  err);
}

/* ---- precision ---- */

/* The power of ten of a number's last digit that is not zero. false: there is no such digit. */
static bool
last_digit(BfView text, int64_t *power)
{
	char number[BFI_SCALAR_BYTES];
	size_t end, point;

	if (!bfi_number_text(text, number) || !bf_ascii_digit(number[*number == '-']))
		return false;
	end = strcspn(number, "eE");
	point = strcspn(number, ".eE");
	*power = 0;
	if (number[end] != '\0')
	{
		const char *exponent = number + end + 1 + (number[end + 1] == '+');

		(void) bf_ascii_integer(exponent, strlen(exponent), power);
	}
	while (end > 0 && (number[end - 1] < '1' || number[end - 1] > '9'))
		end--;
	*power += (int64_t) point - (int64_t) end + (end > point);
	return end > 0;
}

static bool
rounds_decimal(const BfiScalar *s, const BfField *f)
{
	const char *comma = f->doc != NULL ? strchr(f->doc, ',') : NULL;
	int64_t scale = f->type.scale;
	int64_t power;

	if (comma != NULL)
		(void) bf_ascii_integer(comma + 1, strlen(comma + 1), &scale);
	return (comma != NULL || f->type.kind == BF_KIND_DECIMAL) && last_digit(s->text, &power) &&
		   power < -scale;
}

/* Producers print a float with more or fewer digits, so it only has to agree with the last one. */
static bool
rounds_float(const BfiScalar *s, float stored)
{
	double exact = 0;
	BfVector wide = {
		.type = BF_TYPE(FLOAT64), .storage = BF_STORE_F64, .capacity = 1, .data.f64 = &exact};
	int64_t power;

	return last_digit(s->text, &power) &&
		   bfi_value_scalar(s->text, s->quoted, (BfiTimeRules){0}, NULL, &wide, 0) &&
		   fabs(exact - (double) stored) >= pow(10, (double) power);
}

static bool
rounds_time(const BfiMemberColumn *c, const BfiScalar *s, const BfField *f)
{
	const bool is_date = f->type.kind == BF_KIND_DATE;
	const BfiTimeRules rules = {.unit = s->unit, .zones = c->zones, .decimals = 6};
	int64_t micros = 0;
	BfVector wide = {.type = is_date ? BF_TYPE(TIMESTAMP) : f->type,
					 .storage = BF_STORE_I64,
					 .capacity = 1,
					 .data.i64 = &micros};
	int64_t step = is_date ? MICROS_PER_DAY : 1;

	if (is_date ? !s->quoted && s->unit <= BF_UNIT_DAYS : f->doc == NULL)
		return false;
	for (int decimals = is_date ? 6 : *f->doc - '0'; decimals < 6; decimals++)
		step *= 10;
	return bfi_value_scalar(s->text, s->quoted, rules, NULL, &wide, 0) && micros % step != 0;
}

static bool
is_declared_decimal(BfiPlace p)
{
	const BfAvroSchema *avro = p.node != NULL && p.document->is_avro ? bfi_type_of(p) : NULL;
	int32_t scale;

	return (avro != NULL && avro->logical_type != NULL &&
			strcmp(avro->logical_type, "decimal") == 0) ||
		   (p.node != NULL && bfi_logical_decimal(p, &scale) != NULL);
}

static bool
is_rounded(const BfiMemberColumn *c, BfiPlace p, const BfiScalar *s, const BfField *f,
		   const BfVector *v, int32_t row)
{
	if (c->spec == NULL || !c->spec->is_feed)
		return false;
	if (!is_of_source_column(c, p))
		return bf_value_wants_number(f) && is_declared_decimal(p) && rounds_decimal(s, f);
	if (f->type.kind == BF_KIND_FLOAT32)
		return rounds_float(s, v->data.f32[row]);
	return bf_value_wants_number(f) ? rounds_decimal(s, f)
									: bfi_wants_time(f) && rounds_time(c, s, f);
}

BfStatus
bfi_doubt_scalar(const BfiMemberColumn *c, BfiPlace p, const BfiScalar *s, const BfField *f,
				 const BfVector *v, int32_t row, BfError *err)
{
	if (!bf_valid(v->validity, row))
		return BF_OK;
	if (bfi_wants_time(f))
		BF_TRY(s->quoted ? check_zone(c, p, s, f->type.kind, err)
						 : check_unit(c, p, s, v, row, err));
	if (!is_rounded(c, p, s, f, v, row))
		return BF_OK;
	(void) doubt(c, s, "is more precise than the column's type", NULL, err);
	return bfi_misfit(c->source, SOURCE_TYPE_HINT, err);
}
