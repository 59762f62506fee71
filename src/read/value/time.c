/*
 * read/value/time.c: dates and times from text, in the spellings of PostgreSQL's input that mean
 * the same under every DateStyle.
 *
 *   timestamp  [weekday] date [T] [time] [zone] [BC]  |  [weekday] month day time [zone] year
 *   date       2024-02-29  2024/2/29  20240229  29 Feb 2024  February 29, 2024  29.02.2024
 *   time       12:00  12:00:00.5  120000  12:00 PM
 *   zone       Z  UTC  CET  +01  +0100  +01:00  +01:00[Europe/Paris]  Europe/Paris
 *
 * A date of three numbers with the year last counts only if day and month cannot be swapped, or if
 * their order is given. The server's own parser is not used, because decoders run on threads.
 * Digits beyond microseconds are rounded, as by the server. If a schema has made the text of
 * nanoseconds, they are cut off, as in Parquet.
 */
#include "read/value/internal.h"

#include <math.h>

#include "base/ascii.h"
#include "base/civil.h"

#define MICROS INT64_C(1000000)
#define MICROS_PER_DAY (BF_SECONDS_PER_DAY * MICROS)
#define COUNT(array) ((int) (sizeof(array) / sizeof *(array)))
#define LETTERS "abcdefghijklmnopqrstuvwxyz"

typedef struct Moment
{
	int64_t year, month, day; /* year 0: it is still to come */
	BfDateOrder order;
	bool cuts_digits;
	bool has_time;
	bool has_zone;
	int64_t micros;		 /* since midnight */
	int64_t zone_s;		 /* east of Greenwich */
	const BfiZone *zone; /* if it is named; then the offset depends on the time */
	BfiZones *zones;
} Moment;

static const char *const months[] = {"january",	  "february", "march",	  "april",
									 "may",		  "june",	  "july",	  "august",
									 "september", "october",  "november", "december"};
static const char *const weekdays[] = {"sunday",   "monday", "tuesday", "wednesday",
									   "thursday", "friday", "saturday"};

/* CST, IST and BST each name several zones, and are left out. */
static const struct
{
	const char *name;
	int hours;
} zones[] = {{"z", 0},	   {"zulu", 0},	 {"utc", 0},   {"ut", 0},	 {"gmt", 0},   {"wet", 0},
			 {"cet", 1},   {"cest", 2},	 {"met", 1},   {"mest", 2},	 {"mez", 1},   {"mesz", 2},
			 {"eet", 2},   {"eest", 3},	 {"sast", 2},  {"hkt", 8},	 {"awst", 8},  {"jst", 9},
			 {"kst", 9},   {"aest", 10}, {"aedt", 11}, {"nzst", 12}, {"nzdt", 13}, {"est", -5},
			 {"edt", -4},  {"cdt", -5},	 {"mst", -7},  {"mdt", -6},	 {"pst", -8},  {"pdt", -7},
			 {"akst", -9}, {"akdt", -8}, {"hst", -10}};

/* One of the characters. */
static bool
skip(const char **s, const char *any)
{
	if (**s == '\0' || strchr(any, **s) == NULL)
		return false;
	++*s;
	return true;
}

static void
skip_blanks(const char **s)
{
	while (**s == ' ' || **s == '\t' || **s == ',')
		++*s;
}

static size_t
count_digits(const char *s)
{
	size_t n = 0;

	while (bf_ascii_digit(s[n]))
		n++;
	return n;
}

/* Exactly n digits. */
static bool
take_digits(const char **s, size_t n, int64_t max, int64_t *out)
{
	int64_t number = 0;

	BF_ASSERT(n <= 4);
	for (size_t i = 0; i < n; i++)
	{
		if (!bf_ascii_digit((*s)[i]))
			return false;
		number = number * 10 + ((*s)[i] - '0');
	}
	if (number > max)
		return false;
	*out = number;
	*s += n;
	return true;
}

static bool
take_one_or_two(const char **s, int64_t max, int64_t *out)
{
	size_t n = count_digits(*s);

	return (n == 1 || n == 2) && take_digits(s, n, max, out);
}

static bool
take_year(const char **s, Moment *m)
{
	return count_digits(*s) == 4 && take_digits(s, 4, 9999, &m->year) && m->year > 0;
}

static bool
take_word(const char **s, const char *word)
{
	size_t n = strlen(word);

	if (strncmp(*s, word, n) != 0 || bf_ascii_letter((*s)[n]))
		return false;
	*s += n;
	return true;
}

/* A name or at least three letters of it; returns its number from 1, or 0. */
static int
take_name(const char **s, const char *const *names, int n_names)
{
	size_t n = bf_ascii_letter(**s) ? strspn(*s, LETTERS) : 0;

	for (int i = 0; n >= 3 && i < n_names; i++)
		if (strncmp(*s, names[i], n) == 0)
		{
			*s += n;
			return i + 1;
		}
	return 0;
}

static bool
take_month_name(const char **s, Moment *m)
{
	m->month = take_name(s, months, COUNT(months));
	return m->month > 0;
}

static bool
take_separator(const char **s)
{
	const char *start = *s;

	skip(s, "-/.");
	skip_blanks(s);
	return *s > start;
}

static bool
take_day_first(const char **s, Moment *m)
{
	int64_t first, second;

	if (!take_one_or_two(s, 31, &first) || !take_separator(s))
		return false;
	if (take_month_name(s, m))
		m->day = first;
	else if (take_one_or_two(s, 31, &second) &&
			 (m->order != BF_DATES_UNORDERED || first == second || first > 12 || second > 12))
	{
		bool day_first = m->order == BF_DATES_UNORDERED ? first > second : m->order == BF_DATES_DMY;

		m->day = day_first ? first : second;
		m->month = day_first ? second : first;
	}
	else
		return false;
	return take_separator(s) && take_year(s, m);
}

static bool
take_date(const char **s, Moment *m)
{
	size_t n;

	if (take_name(s, weekdays, COUNT(weekdays)) > 0)
		skip_blanks(s);
	n = count_digits(*s);
	if (n == 8 || n == 14)
		return take_digits(s, 4, 9999, &m->year) && m->year > 0 &&
			   take_digits(s, 2, 12, &m->month) && take_digits(s, 2, 31, &m->day);
	if (n == 4)
		return take_year(s, m) && take_separator(s) &&
			   (take_one_or_two(s, 12, &m->month) || take_month_name(s, m)) && take_separator(s) &&
			   take_one_or_two(s, 31, &m->day);
	if (n > 0)
		return take_day_first(s, m);
	return take_month_name(s, m) && take_separator(s) && take_one_or_two(s, 31, &m->day) &&
		   take_separator(s) && (count_digits(*s) != 4 || take_year(s, m));
}

/* In microseconds. A tie goes as it does in the server, which rounds a double. */
static int64_t
take_fraction(const char **s, const Moment *m)
{
	const int64_t unit_max = m->cuts_digits ? MICROS : MICROS * 1000000000;
	int64_t digits = 0, unit = 1;

	for (; bf_ascii_digit(**s); ++*s)
		if (unit < unit_max)
		{
			digits = digits * 10 + (**s - '0');
			unit *= 10;
		}
	return (int64_t) rint((double) digits / (double) unit * (double) MICROS);
}

/* The end of the day, 24:00, and leap seconds are taken. */
static bool
take_time(const char **s, Moment *m)
{
	size_t n = count_digits(*s);
	int64_t h, minutes, seconds = 0, fraction = 0;
	bool pm;

	if (n == 4 || n == 6
			? !take_digits(s, 2, 24, &h) || !take_digits(s, 2, 59, &minutes) ||
				  (n == 6 && !take_digits(s, 2, 60, &seconds))
			: !take_one_or_two(s, 24, &h) || !skip(s, ":") || !take_one_or_two(s, 59, &minutes) ||
				  (skip(s, ":") && !take_one_or_two(s, 60, &seconds)))
		return false;
	if (skip(s, ".") || (**s == ',' && bf_ascii_digit((*s)[1]) && skip(s, ",")))
		fraction = take_fraction(s, m);
	skip_blanks(s);
	pm = take_word(s, "pm");
	if (pm || take_word(s, "am"))
	{
		if (h > 12)
			return false;
		h = h % 12 + (pm ? 12 : 0);
	}
	m->has_time = true;
	m->micros = (h * 3600 + minutes * 60 + seconds) * MICROS + fraction;
	return m->micros <= MICROS_PER_DAY;
}

static bool
take_abbreviation(const char **s, int64_t *zone_s)
{
	const char *end = *s;

	while (bf_ascii_letter(*end))
		end++;
	/* A zone's name like EST5EDT begins with one. */
	if (end == *s || bf_ascii_digit(*end))
		return false;
	for (int i = 0; i < COUNT(zones); i++)
		if (take_word(s, zones[i].name))
		{
			*zone_s = zones[i].hours * 3600;
			return true;
		}
	return false;
}

static bool
take_offset(const char **s, int64_t *zone_s)
{
	bool west = *(*s)++ == '-';
	size_t n = count_digits(*s);
	int64_t h, minutes = 0, seconds = 0;

	if (n == 0 || n > 4 || !take_digits(s, 2 - n % 2, 23, &h) ||
		((n > 2 || skip(s, ":")) && !take_digits(s, 2, 59, &minutes)) ||
		(skip(s, ":") && !take_digits(s, 2, 59, &seconds)))
		return false;
	*zone_s = (west ? -1 : 1) * (h * 3600 + minutes * 60 + seconds);
	return true;
}

static bool
take_zone_name(const char **s, Moment *m)
{
	bool bracket = **s == '[';
	const char *start = *s + bracket;
	size_t n = bf_ascii_letter(*start) ? strspn(start, LETTERS "0123456789/_+-") : 0;
	char name[BFI_ZONE_NAME_BYTES];

	if (n == 0 || n >= sizeof name || (bracket && start[n] != ']'))
		return false;
	memcpy(name, start, n);
	name[n] = '\0';
	m->zone = bfi_zone_find(m->zones, name);
	if (m->zone != NULL)
		*s = start + n + bracket;
	return m->zone != NULL;
}

/* It may be absent. Java and Go write the zone's name behind the offset, which decides. */
static bool
take_zone(const char **s, Moment *m)
{
	int64_t ignored;

	skip_blanks(s);
	if (**s == '+' || **s == '-')
	{
		if (!take_offset(s, &m->zone_s))
			return false;
		skip_blanks(s);
		take_abbreviation(s, &ignored);
	}
	else if (!take_abbreviation(s, &m->zone_s) && !take_zone_name(s, m))
		return true;
	m->has_zone = true;
	if (**s == '[' && strchr(*s, ']') != NULL)
		*s = strchr(*s, ']') + 1;
	skip_blanks(s);
	return true;
}

static bool
take_timestamp(const char *s, Moment *m, int64_t *days)
{
	if (!take_date(&s, m))
		return false;
	skip_blanks(&s);
	if ((skip(&s, "t:") || bf_ascii_digit(*s)) && !take_time(&s, m))
		return false;
	if (!take_zone(&s, m) || (m->year == 0 && (!take_year(&s, m) || !take_zone(&s, m))))
		return false;
	if (take_word(&s, "bc"))
		m->year = 1 - m->year;
	else
		take_word(&s, "ad");
	if (*s != '\0' || m->month < 1 || m->month > 12 || m->year < -4712)
		return false;
	*days = bf_days_from_civil(m->year, (int) m->month, m->day);
	return bf_civil_from_days(*days).day == m->day;
}

/* 12:30 could as well be minutes and seconds. */
BfKind
bfi_time_kind(const char *text, BfDateOrder order)
{
	BfiZones none = {0};
	Moment m = {.zones = &none, .order = order};
	const char *s = text;
	int64_t days;

	if (strchr(text, ':') != strrchr(text, ':') && take_time(&s, &m) && *s == '\0')
		return BF_KIND_TIME;
	m.has_time = false;
	if (!take_timestamp(text, &m, &days) || (m.has_zone && !m.has_time))
		return BF_KIND_NULL;
	return m.has_zone ? BF_KIND_TIMESTAMPTZ : m.has_time ? BF_KIND_TIMESTAMP : BF_KIND_DATE;
}

int
bfi_time_infinity(BfView text)
{
	/* Debezium takes the numbers over from PostgreSQL's JDBC driver. */
	static const struct
	{
		const char *text;
		int sign;
	} spellings[] = {{"infinity", 1},	 {"+infinity", 1},
					 {"-infinity", -1},	 {"9223372036825200000", 1},
					 {"-2147472692", 1}, {"-9223372036832400000", -1},
					 {"-2147472691", -1}};

	for (; text.len > 0 && bf_ascii_space(*text.ptr); text.len--)
		text.ptr++;
	while (text.len > 0 && bf_ascii_space(text.ptr[text.len - 1]))
		text.len--;
	for (int i = 0; i < COUNT(spellings); i++)
		if (text.len == strlen(spellings[i].text) &&
			bf_ascii_same_bytes((const char *) text.ptr, spellings[i].text, text.len))
			return spellings[i].sign;
	return 0;
}

int64_t
bfi_time_convert(int64_t micros, BfKind kind, BfiTimeRules rules)
{
	if (kind == BF_KIND_TIMESTAMPTZ)
		return rules.source == BF_KIND_DATE || rules.source == BF_KIND_TIMESTAMP
				   ? bf_clock_to_utc(rules.clock, micros)
				   : micros;
	if (rules.source == BF_KIND_TIMESTAMPTZ)
		micros = bf_clock_to_local(rules.clock, micros);
	return kind == BF_KIND_DATE	  ? bf_floor_div(micros, MICROS_PER_DAY)
		   : kind == BF_KIND_TIME ? bf_floor_mod(micros, MICROS_PER_DAY)
								  : micros;
}

/* As in PostgreSQL, a column ignores the parts of a text that its type lacks, also the zone. */
bool
bfi_time_parse(const char *text, BfKind kind, BfiTimeRules rules, int64_t *out)
{
	const Moment empty = {
		.zones = rules.zones, .order = rules.order, .cuts_digits = rules.source != BF_KIND_NULL};
	const bool is_instant = rules.source == BF_KIND_TIMESTAMPTZ;
	Moment m = empty;
	int64_t days = 0;

	if (kind == BF_KIND_TIME && !is_instant)
	{
		const char *s = text + (*text == 't');

		if (!take_time(&s, &m) || !take_zone(&s, &m) || *s != '\0')
		{
			m = empty;
			if (!take_timestamp(text, &m, &days))
				return false;
		}
		*out = m.micros;
		return m.has_time;
	}
	if (strcmp(text, "epoch") == 0)
		m.has_zone = true;
	else if (!take_timestamp(text, &m, &days))
		return false;
	*out = kind == BF_KIND_DATE && !is_instant ? days : days * MICROS_PER_DAY + m.micros;
	if (kind != BF_KIND_TIMESTAMPTZ && !is_instant &&
		!(kind == BF_KIND_TIMESTAMP && rules.converts_offsets))
		return true;
	if (m.zone != NULL)
		m.zone_s = bfi_zone_offset(m.zone, days * BF_SECONDS_PER_DAY + m.micros / MICROS);
	/* Debezium's ISO strings end with Z also if their schema says that they have no zone. */
	m.has_zone &= rules.source != BF_KIND_DATE && rules.source != BF_KIND_TIMESTAMP;
	rules.source = m.has_zone ? BF_KIND_TIMESTAMPTZ : BF_KIND_TIMESTAMP;
	*out = bfi_time_convert(*out - m.zone_s * MICROS, kind, rules);
	return true;
}
