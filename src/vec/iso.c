/* Dates and times as ISO 8601 writes them. */
#include "vec/iso.h"

#include <stdio.h>

#include "base/ascii.h"
#include "base/civil.h"
#include "vec/powers.h"

#include <math.h>

#define MICROS_DIGITS 6

/* "2024-02-29", proleptic Gregorian; *bc: the year counts down from 1. */
static void
date_text(int64_t days, char *out, size_t size, bool *bc)
{
	BfCivil c = bf_civil_from_days(days);

	*bc = c.year <= 0;
	snprintf(out, size, "%04lld-%02d-%02d", (long long) (*bc ? 1 - c.year : c.year), c.month,
			 c.day);
}

static void
time_text(int64_t v, int64_t per_second, char *out, size_t size)
{
	int64_t s = v / per_second;
	int64_t part = v % per_second;
	int digits = per_second == 1000000000 ? 9 : 6;
	int n = snprintf(out, size, "%02d:%02d:%02d", (int) (s / 3600), (int) (s / 60 % 60),
					 (int) (s % 60));

	BF_ASSERT(v >= 0 && s <= BF_SECONDS_PER_DAY);
	if (part == 0)
		return;
	for (; part % 10 == 0; part /= 10)
		digits--;
	snprintf(out + n, size - (size_t) n, ".%0*lld", digits, (long long) part);
}

bool
bf_iso_text(BfKind kind, int64_t v, char *out, size_t size)
{
	bool nanos =
		kind == BF_KIND_TIME_NS || kind == BF_KIND_TIMESTAMP_NS || kind == BF_KIND_TIMESTAMPTZ_NS;
	bool utc = kind == BF_KIND_TIMESTAMPTZ || kind == BF_KIND_TIMESTAMPTZ_NS;
	int64_t per_second = nanos ? 1000000000 : 1000000;
	int64_t per_day = per_second * BF_SECONDS_PER_DAY;
	int64_t days = v;
	char date[BF_ISO_BYTES] = "";
	char time[BF_ISO_BYTES] = "";
	bool bc = false;

	BF_ASSERT(kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ_NS);
	BF_ASSERT(size >= BF_ISO_BYTES);
	if (kind == BF_KIND_TIME || kind == BF_KIND_TIME_NS)
	{
		if (v < 0 || v > per_day)
			return false;
		time_text(v, per_second, out, size);
		return true;
	}
	if (kind != BF_KIND_DATE)
	{
		days = bf_floor_div(v, per_day);
		v = bf_floor_mod(v, per_day);
		time_text(v, per_second, time, sizeof time);
	}
	date_text(days, date, sizeof date, &bc);
	snprintf(out, size, "%s%s%s%s%s", date, kind == BF_KIND_DATE ? "" : "T", time,
			 utc ? "+00:00" : "", bc ? " BC" : "");
	return true;
}

/* Takes one of the separators, if there are any, and a number of so many digits up to `most`. */
static inline bool
take_field(BfCursor *c, const char *separators, size_t digits, int64_t most, int64_t *out)
{
	const size_t skip = *separators != '\0';

	if (bf_cursor_left(c) < skip + digits ||
		(skip && *c->pos != separators[0] && (*c->pos != separators[1] || *c->pos == '\0')) ||
		bf_ascii_number(c->pos + skip, digits, INT32_MAX, out) != digits)
		return false;
	c->pos += skip + digits;
	return *out <= most;
}

static inline bool
take_date(BfCursor *c, int64_t *days)
{
	int64_t year;
	int64_t month;
	int64_t day;

	if (!take_field(c, "", 4, 9999, &year) || !take_field(c, "-", 2, 12, &month) ||
		!take_field(c, "-", 2, 31, &day) || year == 0 || month == 0 || day == 0)
		return false;
	*days = bf_days_from_civil(year, (int) month, day);
	return day <= 28 || bf_civil_from_days(*days).day == day;
}

static inline bool
take_time(BfCursor *c, int64_t *micros)
{
	const size_t digits_max = 9;
	int64_t hour;
	int64_t minute;
	int64_t second;
	size_t digits = 0;

	if (!take_field(c, "T ", 2, 23, &hour) || !take_field(c, ":", 2, 59, &minute) ||
		!take_field(c, ":", 2, 59, &second))
		return false;
	*micros = 0;
	if (bf_cursor_left(c) > 0 && *c->pos == '.')
	{
		digits = bf_ascii_number(c->pos + 1, bf_cursor_left(c) - 1, INT32_MAX, micros);
		if (digits == 0 || digits > digits_max)
			return false;
		c->pos += 1 + digits;
	}
	/* The server rounds the fraction as a double. */
	*micros = digits <= MICROS_DIGITS
				  ? *micros * bf_powers_of_ten[MICROS_DIGITS - digits]
				  : (int64_t) rint((double) *micros / (double) bf_powers_of_ten[digits] * 1e6);
	/* It also chooses the offset of a local time before it rounds. */
	if (*micros == bf_powers_of_ten[MICROS_DIGITS])
		return false;
	*micros += ((hour * 60 + minute) * 60 + second) * bf_powers_of_ten[MICROS_DIGITS];
	return true;
}

static inline bool
take_zone(BfCursor *c, int64_t *seconds)
{
	const int64_t sign = *c->pos == '-' ? -1 : 1;
	int64_t hours = 0;
	int64_t minutes = 0;

	if (*c->pos == 'Z')
		c->pos++;
	else if (!take_field(c, "+-", 2, 14, &hours) ||
			 (bf_cursor_left(c) > 0 && !take_field(c, *c->pos == ':' ? ":" : "", 2, 59, &minutes)))
		return false;
	*seconds = sign * (hours * 60 + minutes) * 60;
	return bf_cursor_left(c) == 0;
}

bool
bf_iso_parse(BfKind kind, BfView text, int64_t *out)
{
	BfCursor c = bf_cursor(text.ptr, text.len, 0);
	int64_t micros = 0;
	int64_t zone = 0;
	bool has_zone;

	if (!take_date(&c, out) || (bf_cursor_left(&c) > 0 && !take_time(&c, &micros)))
		return false;
	has_zone = bf_cursor_left(&c) > 0;
	if (has_zone ? !take_zone(&c, &zone) : kind == BF_KIND_TIMESTAMPTZ)
		return false;
	if (kind == BF_KIND_BOOL)
		*out = has_zone;
	else if (kind != BF_KIND_DATE)
		*out = (*out * BF_SECONDS_PER_DAY - (kind == BF_KIND_TIMESTAMPTZ ? zone : 0)) * 1000000 +
			   micros;
	return true;
}
