/*
 * read/value/zone.c: time zones by name, from the files of the IANA database (RFC 8536).
 *
 *   header   "TZif", version, 15 bytes, and six counts of 4 bytes (Counts below)
 *   block    times of transitions, their types, types (offset east of Greenwich, 2 bytes), others
 *   footer   a POSIX rule for later times between newlines: CET-1CEST,M3.5.0,M10.5.0/3
 *
 * Header and block come twice, with times of 4 and of 8 bytes; the second pair is read. The
 * server's own zones are not used, because decoders run on threads. As in PostgreSQL, a local time
 * that is skipped has the offset from before the transition, and one that repeats has the offset
 * after it.
 */
#include "read/value/internal.h"

#include <stdio.h>

#include "base/ascii.h"
#include "base/civil.h"
#include "io/source.h"

#define FILE_BYTES_MAX ((size_t) 1 << 20)
#define PATH_BYTES 1024
#define HEADER_BYTES 44
#define TYPE_BYTES 6
#define HOUR_S INT64_C(3600)
#define UNKNOWN_NAMES_MAX 100

/* When in a year the clocks change. */
typedef struct Change
{
	int64_t month; /* 0: `day` counts from the first of January */
	int64_t week;  /* 5 = the last */
	int64_t day;
	bool skips_leap_day;
	int64_t time_s; /* on the clock before the change */
} Change;

struct BfiZone
{
	const BfiZone *next;
	const char *name;
	const uint8_t *times; /* NULL: there is no zone of this name */
	const uint8_t *type_numbers;
	const uint8_t *types;
	int64_t n_times;
	bool has_rule;
	int64_t offsets_s[2]; /* standard time, daylight saving time */
	Change changes[2];	  /* to each of them */
};

/* ---- the rule ---- */

static bool
take_char(const char **s, char c)
{
	if (**s != c)
		return false;
	++*s;
	return true;
}

static bool
take_number(const char **s, int64_t max, int64_t *out)
{
	size_t n = bf_ascii_number(*s, strlen(*s), INT32_MAX, out);

	*s += n;
	return n > 0 && *out >= 0 && *out <= max;
}

static bool
take_clock(const char **s, int64_t *out)
{
	bool negative = !take_char(s, '+') && take_char(s, '-');
	int64_t hours, minutes = 0, seconds = 0;

	if (!take_number(s, 167, &hours) || (take_char(s, ':') && !take_number(s, 59, &minutes)) ||
		(take_char(s, ':') && !take_number(s, 59, &seconds)))
		return false;
	*out = (negative ? -1 : 1) * (hours * HOUR_S + minutes * 60 + seconds);
	return true;
}

static void
skip_abbreviation(const char **s)
{
	if (**s == '<')
		*s += strcspn(*s, ">");
	while (bf_ascii_letter(**s) || **s == '>')
		++*s;
}

static bool
take_change(const char **s, Change *c)
{
	*c = (Change){.time_s = 2 * HOUR_S};
	if (!take_char(s, ','))
		return false;
	c->skips_leap_day = take_char(s, 'J');
	if (take_char(s, 'M')
			? !take_number(s, 12, &c->month) || !take_char(s, '.') ||
				  !take_number(s, 5, &c->week) || !take_char(s, '.') || !take_number(s, 6, &c->day)
			: !take_number(s, 365, &c->day))
		return false;
	return !take_char(s, '/') || take_clock(s, &c->time_s);
}

/* Without daylight saving time the last transition holds for ever. POSIX counts offsets westward.
 */
static bool
parse_rule(const char *s, BfiZone *z)
{
	int64_t west, summer_west;

	if (strchr(s, ',') == NULL)
		return true;
	skip_abbreviation(&s);
	if (!take_clock(&s, &west))
		return false;
	skip_abbreviation(&s);
	summer_west = west - HOUR_S;
	if (*s != ',' && !take_clock(&s, &summer_west))
		return false;
	z->has_rule = true;
	z->offsets_s[0] = -west;
	z->offsets_s[1] = -summer_west;
	return take_change(&s, &z->changes[1]) && take_change(&s, &z->changes[0]);
}

static int64_t
day_of_change(const Change *c, int64_t year)
{
	int64_t first, day;

	if (c->month == 0 && c->skips_leap_day && c->day >= 60)
		return bf_days_from_civil(year, 3, c->day - 59);
	if (c->month == 0)
		return bf_days_from_civil(year, 1, c->day + !c->skips_leap_day);
	first = bf_days_from_civil(year, (int) c->month, 1);
	/* Day 0 was a Thursday. */
	day = first + bf_floor_mod(c->day - first - 4, 7) + 7 * (c->week - 1);
	return bf_civil_from_days(day).month == c->month ? day : day - 7;
}

/* Replaces *offset_s if the rule has a change between `since` (UTC) and the local time. */
static void
apply_rule(const BfiZone *z, int64_t since, int64_t local_s, int64_t *offset_s)
{
	int64_t year = bf_civil_from_days(bf_floor_div(local_s, BF_SECONDS_PER_DAY)).year;

	for (int64_t y = year - 1; y <= year + 1; y++)
		for (int to = 0; to < 2; to++)
		{
			int64_t at = day_of_change(&z->changes[to], y) * BF_SECONDS_PER_DAY +
						 z->changes[to].time_s - z->offsets_s[1 - to];

			if (at >= since && at + z->offsets_s[to] <= local_s)
			{
				since = at;
				*offset_s = z->offsets_s[to];
			}
		}
}

/* ---- the file ---- */

typedef struct Counts
{
	int64_t ut_flags, standard_flags, leap_seconds, times, types, letters;
} Counts;

/* Returns the bytes of the header and its block; 0: the text does not have them. */
static int64_t
read_header(BfView text, int64_t time_bytes, Counts *c)
{
	int64_t bytes;

	if (text.len < HEADER_BYTES || memcmp(text.ptr, "TZif", 4) != 0)
		return 0;
	*c = (Counts){bf_load32be(text.ptr + 20), bf_load32be(text.ptr + 24),
				  bf_load32be(text.ptr + 28), bf_load32be(text.ptr + 32),
				  bf_load32be(text.ptr + 36), bf_load32be(text.ptr + 40)};
	bytes = HEADER_BYTES + c->times * (time_bytes + 1) + c->types * TYPE_BYTES + c->letters +
			c->leap_seconds * (time_bytes + 4) + c->standard_flags + c->ut_flags;
	return bytes < text.len ? bytes : 0;
}

/* The directory has other files too, and zones with leap seconds, which PostgreSQL refuses. */
static void
parse_file(BfView text, BfiZone *z)
{
	Counts c;
	int64_t bytes = read_header(text, 4, &c);
	char rule[128];

	text = (BfView){text.ptr + bytes, text.len - (uint32_t) bytes};
	bytes = bytes > 0 ? read_header(text, 8, &c) : 0;
	if (bytes == 0 || c.leap_seconds > 0 || c.types == 0 || text.len - bytes > (int) sizeof rule)
		return;
	z->n_times = c.times;
	z->type_numbers = text.ptr + HEADER_BYTES + 8 * c.times;
	z->types = z->type_numbers + c.times;
	for (int64_t i = 0; i < c.times; i++)
		if (z->type_numbers[i] >= c.types)
			return;
	memcpy(rule, text.ptr + bytes + 1, (size_t) (text.len - bytes - 1));
	rule[text.len - bytes - 1] = '\0';
	if (parse_rule(rule, z))
		z->times = text.ptr + HEADER_BYTES;
}

static int64_t
time_at(const BfiZone *z, int64_t i)
{
	return (int64_t) bf_load64be(z->times + 8 * i);
}

/* After transition i; -1: before the first. */
static int64_t
offset_after(const BfiZone *z, int64_t i)
{
	return (int32_t) bf_load32be(z->types + (size_t) TYPE_BYTES * (i < 0 ? 0 : z->type_numbers[i]));
}

int64_t
bfi_zone_offset(const BfiZone *z, int64_t local_s)
{
	int64_t passed = 0;
	int64_t offset_s;

	for (int64_t end = z->n_times; passed < end;)
	{
		int64_t middle = passed + (end - passed) / 2;

		if (time_at(z, middle) <= local_s - offset_after(z, middle))
			passed = middle + 1;
		else
			end = middle;
	}
	offset_s = offset_after(z, passed - 1);
	if (passed == z->n_times && z->has_rule)
		apply_rule(z, passed > 0 ? time_at(z, passed - 1) : INT64_MIN, local_s, &offset_s);
	return offset_s;
}

/* ---- names ---- */

typedef struct Search
{
	char wanted[BFI_ZONE_NAME_BYTES];
	char found[BFI_ZONE_NAME_BYTES];
} Search;

static BfStatus
compare_entry(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	Search *s = arg;

	(void) kind;
	(void) err;
	if (bf_ascii_same(name, s->wanted))
		memcpy(s->found, name, strlen(name) + 1);
	return BF_OK;
}

/* Each part of the name is matched against a listing, in any case. A record's text thus never
 * becomes part of a path. `path` is the directory at first, and "" if there is no such file. */
static BfStatus
find_file(const BfHost *h, const char *name, char path[PATH_BYTES], BfError *err)
{
	BfPathInfo info;

	BF_TRY(h->stat(h, path, &info, err));
	while (*name != '\0' && info.kind == BF_PATH_DIR)
	{
		size_t n = strcspn(name, "/");
		size_t used = strlen(path);
		Search s = {0};

		BF_ASSERT(n < sizeof s.wanted);
		memcpy(s.wanted, name, n);
		BF_TRY(h->list(h, path, compare_entry, &s, err));
		if (s.found[0] == '\0')
			break;
		snprintf(path + used, PATH_BYTES - used, "/%s", s.found);
		BF_TRY(h->stat(h, path, &info, err));
		name += n + (name[n] == '/' && info.kind == BF_PATH_DIR);
	}
	if (*name != '\0' || info.kind != BF_PATH_FILE)
		path[0] = '\0';
	return BF_OK;
}

static BfStatus
load(BfiZones *zones, const char *name, const BfiZone **out, BfError *err)
{
	char path[PATH_BYTES];
	BfiZone *z;
	BfView text;

	snprintf(path, sizeof path, "%s", zones->dir);
	BF_TRY(find_file(bf_arena_host(zones->arena), name, path, err));
	if (path[0] == '\0' && zones->n_unknown == UNKNOWN_NAMES_MAX)
		return BF_OK;
	zones->n_unknown += path[0] == '\0';
	BF_NEW(zones->arena, z, 1, err);
	BF_TRY_PTR(zones->arena, z->name, bf_arena_strdup(zones->arena, name), err);
	if (path[0] != '\0')
	{
		BF_TRY(bf_source_read_all(zones->arena, path, FILE_BYTES_MAX, NULL, &text, err));
		parse_file(text, z);
	}
	z->next = zones->first;
	*out = zones->first = z;
	return BF_OK;
}

const BfiZone *
bfi_zone_find(BfiZones *zones, const char *name)
{
	const BfiZone *z = zones->first;

	/* These two are whatever the machine is set to. */
	if (zones->dir == NULL || strcmp(name, "localtime") == 0 || strcmp(name, "posixrules") == 0)
		return NULL;
	while (z != NULL && strcmp(z->name, name) != 0)
		z = z->next;
	if (z == NULL && load(zones, name, &z, &zones->failure) != BF_OK)
	{
		if (zones->failure.code == BF_ERR_CORRUPT)
			zones->failure.code = BF_ERR_IO;
		return NULL;
	}
	return z != NULL && z->times != NULL ? z : NULL;
}
