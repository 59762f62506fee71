/*
 * engine/build/prints.c: see prints.h.
 */
#include "engine/build/prints.h"

#include "base/ascii.h"
#include "engine/build/texts.h"
#include "engine/build/times.h"
#include "engine/compute/print.h"

#define ITEMS_MAX 128
#define NO_ITEM (-1)

static int32_t
print(BfBuilder *b, BfPrint f, int32_t x, int64_t high, bool single)
{
	return bf_emit(
		b, (BfExpr){BF_OP_PRINT, BF_LANE_BYTES, 1, {x}, .low = f, .high = high, .single = single});
}

/* ---- numbers and others ---- */

int32_t
bf_emit_decimal_text(BfBuilder *b, BfScaled x)
{
	if (x.kind == BF_LANE_INT && !x.ragged)
		return print(b, BF_PRINT_DECIMAL, x.expr, x.scale, false);
	return print(b, BF_PRINT_NUMERIC, bf_emit_as_numeric(b, x).expr, 0, false);
}

int32_t
bf_emit_float_text(BfBuilder *b, int32_t x, bool single)
{
	return print(b, BF_PRINT_FLOAT, x, 0, single);
}

int32_t
bf_emit_uuid_text(BfBuilder *b, int32_t x)
{
	return print(b, BF_PRINT_UUID, x, 0, false);
}

int32_t
bf_emit_boolean_text(BfBuilder *b, int32_t x, bool is_short)
{
	const int32_t truth = bf_emit_truth(b, x);
	const int32_t yes = bf_emit_bytes(b, (BfView){(const uint8_t *) "true", is_short ? 1 : 4});
	const int32_t no = bf_emit_bytes(b, (BfView){(const uint8_t *) "false", is_short ? 1 : 5});

	return bf_emit_if(b, BF_LANE_BYTES, truth, yes,
					  bf_emit_if(b, BF_LANE_BYTES, bf_emit_test(b, BF_OP_NOT, truth), no,
								 bf_emit_null(b, BF_LANE_BYTES)));
}

/* ---- patterns of times ---- */

typedef struct Pattern
{
	uint32_t len;
	uint8_t bytes[2 * ITEMS_MAX];
} Pattern;

typedef struct Keyword
{
	const char *name; /* in upper case */
	int item;
	uint8_t how;
} Keyword;

/* A keyword stands before those that it begins with. */
static const Keyword keywords[] = {
	{"YYYY", BF_ITEM_YEAR, 4},
	{"YY", BF_ITEM_YEAR_OF_CENTURY, 2},
	{"IYYY", BF_ITEM_ISOYEAR, 4},
	{"IW", BF_ITEM_ISOWEEK, 2},
	{"IDDD", NO_ITEM, 0},
	{"ID", BF_ITEM_ISODOW, 1},
	{"Q", BF_ITEM_QUARTER, 1},
	{"MONTH", BF_ITEM_MONTH_NAME, BF_NAME_PADDED},
	{"MON", BF_ITEM_MONTH_NAME, BF_NAME_SHORT},
	{"MM", BF_ITEM_MONTH, 2},
	{"WW", BF_ITEM_WEEK, 2},
	{"DAY", BF_ITEM_DAY_NAME, BF_NAME_PADDED},
	{"DY", BF_ITEM_DAY_NAME, BF_NAME_SHORT},
	{"DDD", BF_ITEM_DOY, 3},
	{"DD", BF_ITEM_DAY, 2},
	{"D", BF_ITEM_DOW, 1},
	{"HH24", BF_ITEM_HOUR, 2},
	{"HH12", BF_ITEM_HOUR_OF_CLOCK, 2},
	{"HH", BF_ITEM_HOUR_OF_CLOCK, 2},
	{"AM", BF_ITEM_MERIDIEM, 0},
	{"PM", BF_ITEM_MERIDIEM, 0},
	{"MI", BF_ITEM_MINUTE, 2},
	{"SSSS", NO_ITEM, 0},
	{"SS", BF_ITEM_SECOND, 2},
	{"MS", BF_ITEM_MILLISECOND, 3},
	{"US", BF_ITEM_MICROSECOND, 6},
};

static bool
add_item(Pattern *p, int item, uint8_t how)
{
	if (item == NO_ITEM || p->len == sizeof p->bytes)
		return false;
	p->bytes[p->len++] = (uint8_t) item;
	p->bytes[p->len++] = how;
	return true;
}

/* Does the text begin with the keyword, of which so many letters are capitals? */
static bool
begins_with(const char *text, const char *keyword, size_t capitals)
{
	for (size_t i = 0; keyword[i] != '\0'; i++)
		if (text[i] != (i < capitals ? keyword[i] : bf_ascii_lower(keyword[i])))
			return false;
	return true;
}

/* Returns the bytes of the keyword that the text begins with, or 0 if it has no item. The case of a
 * keyword is that of its name, and FM leaves out the padding of all but fractions. */
static size_t
add_keyword(Pattern *p, const char *text, bool fill_mode)
{
	for (const Keyword *k = keywords; k < keywords + sizeof keywords / sizeof *k; k++)
	{
		const bool has_capital = k->item == BF_ITEM_MONTH_NAME || k->item == BF_ITEM_DAY_NAME;
		const bool upper = begins_with(text, k->name, SIZE_MAX);
		const bool lower = begins_with(text, k->name, 0);
		int how = fill_mode && k->item < BF_ITEM_MILLISECOND ? 0 : k->how;

		if (!upper && !lower && !(has_capital && begins_with(text, k->name, 1)))
			continue;
		if (has_capital || k->item == BF_ITEM_MERIDIEM)
			how |= (k->how & BF_NAME_SHORT) | (upper ? BF_NAME_UPPER : lower ? BF_NAME_LOWER : 0);
		return add_item(p, k->item, (uint8_t) how) ? strlen(k->name) : 0;
	}
	return 0;
}

static bool
parse_format(Pattern *p, const char *format)
{
	bool quoted = false;

	for (size_t taken; *format != '\0'; format += taken)
	{
		const bool fill_mode = begins_with(format, "FM", 2) || begins_with(format, "FM", 0);

		taken = 1;
		if (*format == '"')
			quoted = !quoted;
		else if (!quoted && bf_ascii_letter(*format) && *format != 'Z')
		{
			format += fill_mode ? 2 : 0;
			taken = add_keyword(p, format, fill_mode);
		}
		else if (*format == '\\' || !add_item(p, BF_ITEM_LITERAL, (uint8_t) *format))
			return false;
		if (taken == 0)
			return false;
	}
	return p->len > 0;
}

static int32_t
print_time(BfBuilder *b, int32_t time, const Pattern *p)
{
	BfExpr e = {BF_OP_PRINT,		 BF_LANE_BYTES, 1, {time}, .value.v.view = {p->bytes, p->len},
				.low = BF_PRINT_TIME};
	uint8_t finest = BF_ITEM_LITERAL;

	for (uint32_t i = 0; i < p->len; i += 2)
		finest = p->bytes[i] > finest ? p->bytes[i] : finest;
	e.high = finest < BF_ITEM_HOUR		? BF_DAY_US
			 : finest < BF_ITEM_MINUTE	? 3600 * BF_SECOND_US
			 : finest == BF_ITEM_MINUTE ? 60 * BF_SECOND_US
			 : finest == BF_ITEM_SECOND ? BF_SECOND_US
										: 1;
	return bf_emit(b, e);
}

int32_t
bf_emit_formatted_time(BfBuilder *b, int32_t time, const char *format)
{
	Pattern p = {0};

	return parse_format(&p, format) ? print_time(b, time, &p) : BF_EXPR_NONE;
}

int32_t
bf_emit_date_text(BfBuilder *b, int32_t date)
{
	return bf_emit_formatted_time(b, bf_emit_midnight(b, date), "YYYY-MM-DD");
}

static int32_t
print_timestamp(BfBuilder *b, int32_t time, const BfZoneRules *zone, bool for_json)
{
	const int32_t local = bf_emit_zone(b, time, zone, true);
	Pattern p = {0};
	int32_t parts[2];

	if (!parse_format(&p, for_json ? "YYYY-MM-DD\"T\"HH24:MI:SS" : "YYYY-MM-DD HH24:MI:SS") ||
		!add_item(&p, BF_ITEM_FRACTION, 0))
		return BF_EXPR_NONE;
	if (zone != NULL && local == time && !parse_format(&p, for_json ? "+00:00" : "+00"))
		return BF_EXPR_NONE;
	parts[0] = print_time(b, local, &p);
	if (local == time)
		return parts[0];
	parts[1] = print(b, BF_PRINT_OFFSET, bf_emit_difference(b, local, time), 0, for_json);
	return bf_emit_text(b, BF_TEXT_CONCAT, parts, 2);
}

int32_t
bf_emit_timestamp_text(BfBuilder *b, int32_t time, const BfZoneRules *zone)
{
	return print_timestamp(b, time, zone, false);
}

/* ---- JSON ---- */

static int32_t
literal(BfBuilder *b, const char *text)
{
	return bf_emit_bytes(b, (BfView){(const uint8_t *) text, (uint32_t) strlen(text)});
}

int32_t
bf_emit_json_string(BfBuilder *b, int32_t text)
{
	return bf_emit_text(b, BF_TEXT_JSON_STRING, &text, 1);
}

int32_t
bf_emit_json_timestamp(BfBuilder *b, int32_t time, const BfZoneRules *zone)
{
	return bf_emit_json_string(b, print_timestamp(b, time, zone, true));
}

/* Names and values stand at the odd places, between their punctuation. */
static int32_t
part_of_object(BfBuilder *b, const int32_t *texts, int32_t n, int32_t at)
{
	if (at % 2 == 0)
		return literal(b, at == 0 ? "{" : at == 2 * n ? "}" : at % 4 == 0 ? ", " : " : ");
	if (at % 4 == 1)
		return texts[at / 2];
	return bf_emit_if(b, BF_LANE_BYTES, bf_emit_test(b, BF_OP_IS_NULL, texts[at / 2]),
					  literal(b, "null"), texts[at / 2]);
}

/* The parts are joined in a tree, since a chain would copy the first ones again for each member. */
static int32_t
join_parts(BfBuilder *b, const int32_t *texts, int32_t n, int32_t first, int32_t end)
{
	int32_t args[BF_EXPR_ARGS_MAX];
	int32_t n_args = 0;
	int32_t step = 1;

	if (end - first == 1)
		return part_of_object(b, texts, n, first);
	while (step * BF_EXPR_ARGS_MAX < end - first)
		step *= BF_EXPR_ARGS_MAX;
	for (int32_t at = first; at < end; at += step)
		args[n_args++] = join_parts(b, texts, n, at, at + step < end ? at + step : end);
	return bf_emit_text(b, BF_TEXT_CONCAT, args, n_args);
}

int32_t
bf_emit_json_object(BfBuilder *b, const int32_t *texts, int32_t n)
{
	return n > 0 && n % 2 == 0 ? join_parts(b, texts, n, 0, 2 * n + 1) : BF_EXPR_NONE;
}
