/*
 * read/flat/date_format.c: dates and timestamps by the option date_format; see internal.h.
 *
 *   format   pattern { "|" pattern }
 *   pattern  { field | '"' any characters '"' | "T" | any character but a letter or a digit }
 *
 * The fields are those of PostgreSQL's to_timestamp(), which threads cannot call. A text may end
 * before the fields of the time. It may also go on behind the pattern with a time or a zone, which
 * the decoder of values then reads.
 */
#include "read/flat/internal.h"

#include <stdio.h>

#include "base/ascii.h"

/* As in PostgreSQL, a year of two digits is one of 1970 to 2069. */
#define FIRST_SHORT_YEAR 70
#define TEXT_BYTES_MAX 100
#define MICROS_DIGITS 6

typedef enum Part
{
	YEAR,
	MONTH,
	DAY,
	WEEKDAY,
	HOUR, /* from here on: of the time */
	MINUTE,
	SECOND,
	FRACTION,
	HALF_DAY,
	N_PARTS
} Part;

typedef struct Field
{
	const char *word;
	Part part;
	size_t digits; /* at most; 0: it is a name */
	int64_t max;
} Field;

/* A word comes before those that it begins with. */
static const Field fields[] = {
	{"yyyy", YEAR, 4, 9999}, {"yy", YEAR, 2, 99},		  {"month", MONTH, 0, 0},
	{"mon", MONTH, 0, 0},	 {"mm", MONTH, 2, 12},		  {"dd", DAY, 2, 31},
	{"day", WEEKDAY, 0, 0},	 {"dy", WEEKDAY, 0, 0},		  {"hh24", HOUR, 2, 24},
	{"hh12", HOUR, 2, 12},	 {"hh", HOUR, 2, 24},		  {"mi", MINUTE, 2, 59},
	{"ss", SECOND, 2, 60},	 {"ms", FRACTION, 6, 999999}, {"us", FRACTION, 6, 999999},
	{"am", HALF_DAY, 0, 0},	 {"pm", HALF_DAY, 0, 0}};

static const char *const months[] = {"january",	 "february", "march",  "april",		"may",
									 "june",	 "july",	 "august", "september", "october",
									 "november", "december", NULL};
static const char *const weekdays[] = {"sunday",   "monday", "tuesday",	 "wednesday",
									   "thursday", "friday", "saturday", NULL};
static const char *const half_days[] = {"am", "pm", NULL};

typedef struct Moment
{
	int64_t parts[N_PARTS]; /* names count from 1 */
	bool has[N_PARTS];
} Moment;

/* NULL: the pattern does not go on with one. */
static const Field *
field_at(const char *p)
{
	for (const Field *f = fields; bf_ascii_letter(*p) && f < fields + sizeof fields / sizeof *f;
		 f++)
	{
		size_t n = 0;

		while (f->word[n] != '\0' && bf_ascii_lower(p[n]) == f->word[n])
			n++;
		if (f->word[n] == '\0')
			return f;
	}
	return NULL;
}

bool
bf_flat_is_date_format(const char *format)
{
	Moment m = {0};
	bool in_quotes = false;

	for (const char *p = format;; p++)
	{
		const Field *f = in_quotes ? NULL : field_at(p);

		if (*p == '\0' || *p == '|')
		{
			if (in_quotes || !m.has[YEAR] || !m.has[MONTH] || (m.has[MINUTE] && !m.has[HOUR]))
				return false;
			if (*p == '\0')
				return true;
			m = (Moment){0};
		}
		else if (f != NULL)
		{
			if (m.has[f->part])
				return false;
			m.has[f->part] = true;
			p += strlen(f->word) - 1;
		}
		else if (*p == '"')
			in_quotes = !in_quotes;
		else if (!in_quotes && *p != 'T' && (bf_ascii_letter(*p) || bf_ascii_digit(*p)))
			return false;
	}
}

/* A whole name, or three or more of its letters. */
static bool
take_name(BfCursor *c, const char *const *names, int64_t *out)
{
	size_t n = 0;

	while (n < bf_cursor_left(c) && bf_ascii_letter(c->pos[n]))
		n++;
	for (*out = 1; *names != NULL; names++, ++*out)
		if ((n == strlen(*names) || (n >= 3 && n < strlen(*names))) &&
			bf_ascii_same_bytes((const char *) c->pos, *names, n))
		{
			c->pos += n;
			return true;
		}
	return false;
}

/* `is_packed`: the digits of another field adjoin, so that a leading zero cannot be left out. */
static bool
take_field(BfCursor *c, const Field *f, bool is_packed, Moment *m)
{
	int64_t *value = &m->parts[f->part];
	size_t n = 0;

	m->has[f->part] = true;
	if (f->digits == 0)
		return take_name(c,
						 f->part == MONTH	  ? months
						 : f->part == WEEKDAY ? weekdays
											  : half_days,
						 value);
	for (*value = 0; n < f->digits && c->pos < c->end && bf_ascii_digit(*c->pos); n++)
		*value = *value * 10 + (*c->pos++ - '0');
	if (n == 0 || *value > f->max || (n < f->digits && (is_packed || f->part == YEAR)))
		return false;
	for (; f->part == FRACTION && n < MICROS_DIGITS; n++)
		*value *= 10;
	if (f->part == YEAR && n == 2)
		*value += *value < FIRST_SHORT_YEAR ? 2000 : 1900;
	return true;
}

static bool
take_character(BfCursor *c, char wanted)
{
	if (c->pos == c->end || bf_ascii_lower(*c->pos) != bf_ascii_lower((uint8_t) wanted))
		return false;
	for (c->pos++; wanted == ' ' && c->pos < c->end && *c->pos == ' ';)
		c->pos++;
	return true;
}

static bool
is_digits(const Field *f)
{
	return f != NULL && f->digits > 0 && f->part != FRACTION;
}

/* May the rest of the text be a time, a fraction or a zone? `mark` is the pattern's last separator:
 * after a hyphen, another one begins a field that the pattern lacks. */
static bool
may_follow(const Moment *m, char mark, uint8_t next)
{
	if (!m->has[HOUR])
		return next == ' ' || next == 'T';
	if (next == '.')
		return m->has[SECOND] && !m->has[FRACTION];
	return next == ' ' || next == 'Z' || next == '+' || (next == '-' && mark != '-');
}

static bool
match(const char *p, BfCursor *c, Moment *m)
{
	bool in_quotes = false, follows_digits = false;
	char mark = 0;

	*m = (Moment){.parts[DAY] = 1};
	while (*p != '\0' && *p != '|')
	{
		const Field *f = in_quotes ? NULL : field_at(p);
		const char *next = p + (f != NULL ? strlen(f->word) : 1);
		bool fits = true;

		if (*p == '"')
			in_quotes = !in_quotes;
		else if (c->pos == c->end)
			fits = f == NULL || (f->part >= HOUR && !(f->part == HALF_DAY && m->has[HOUR]));
		else if (f == NULL)
			fits = take_character(c, *p);
		else
			fits =
				take_field(c, f, is_digits(f) && (follows_digits || is_digits(field_at(next))), m);
		if (!fits)
			return false;
		follows_digits = is_digits(f);
		if (f == NULL && field_at(next) != NULL)
			mark = *p;
		p = next;
	}
	return (!m->has[HALF_DAY] || m->parts[HOUR] <= 12) &&
		   (c->pos == c->end || may_follow(m, mark, *c->pos));
}

static BfView
write_iso(const Moment *m, const BfCursor *rest, char room[BFI_SCALAR_BYTES])
{
	const int64_t *v = m->parts;
	const int64_t hour = m->has[HALF_DAY] ? v[HOUR] % 12 + 12 * (v[HALF_DAY] - 1) : v[HOUR];
	int n = snprintf(room, TEXT_BYTES_MAX, "%04d-%02d-%02d", (int) v[YEAR], (int) v[MONTH],
					 (int) v[DAY]);

	if (m->has[HOUR])
		n += snprintf(room + n, TEXT_BYTES_MAX, " %02d:%02d:%02d", (int) hour, (int) v[MINUTE],
					  (int) v[SECOND]);
	if (m->has[FRACTION])
		n += snprintf(room + n, TEXT_BYTES_MAX, ".%06d", (int) v[FRACTION]);
	memcpy(room + n, rest->pos, bf_cursor_left(rest));
	return (BfView){(const uint8_t *) room, (uint32_t) n + (uint32_t) bf_cursor_left(rest)};
}

/* The pattern that takes most of the text wins, and of several the first. */
BfView
bfi_date_reformat(const char *format, BfView text, char room[BFI_SCALAR_BYTES])
{
	BfView iso = {NULL, 0};
	const uint8_t *taken = text.ptr;

	while (format != NULL && text.len <= TEXT_BYTES_MAX && taken < text.ptr + text.len)
	{
		BfCursor c = bf_cursor(text.ptr, text.len, 0);
		Moment m;

		if (match(format + strspn(format, " "), &c, &m) && c.pos > taken)
		{
			iso = write_iso(&m, &c, room);
			taken = c.pos;
		}
		format = strchr(format, '|');
		format = format != NULL ? format + 1 : NULL;
	}
	return iso;
}
