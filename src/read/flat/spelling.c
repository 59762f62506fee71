/*
 * read/flat/spelling.c: numbers, dates and names as people write them; see internal.h.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

#define MINUS_SIGN "\xe2\x88\x92"
#define TIME_BYTES_MAX 100
#define EPOCH_DIGITS_MIN 10 /* of the seconds since 1970, from 2001 on */

/* ---- numbers ---- */

static bool
take(BfCursor *c, const char *word)
{
	size_t n = strlen(word);

	if (bf_cursor_left(c) < n || memcmp(c->pos, word, n) != 0)
		return false;
	c->pos += n;
	return true;
}

static size_t
copy_digits(BfCursor *c, char **to)
{
	size_t n = 0;

	for (; c->pos < c->end && bf_ascii_digit(*c->pos); n++)
		*(*to)++ = (char) *c->pos++;
	return n;
}

/* What stands between groups of thousands; NULL if none does here. */
static const char *
take_group_mark(BfCursor *c, uint8_t separator)
{
	const char *const marks[] = {
		separator == '.' ? "," : ".", " ", "'", "\xc2\xa0", "\xe2\x80\xaf", "\xe2\x80\x99"};

	for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
		if (take(c, marks[i]))
			return marks[i];
	return NULL;
}

bool
bfi_number_respell(BfView text, uint8_t separator, char out[BFI_SCALAR_BYTES])
{
	BfCursor c = bf_cursor(text.ptr, text.len, 0);
	const char *mark;
	size_t digits;

	if (text.len >= BFI_SCALAR_BYTES)
		return false;
	if (take(&c, "-") || take(&c, MINUS_SIGN))
		*out++ = '-';
	else
		(void) take(&c, "+");
	digits = copy_digits(&c, &out);
	mark = take_group_mark(&c, separator);
	if (mark != NULL && (digits == 0 || digits > 3 || *(out - digits) == '0'))
		return false;
	for (bool more = mark != NULL; more; more = take(&c, mark))
		if (copy_digits(&c, &out) != 3)
			return false;
	if (take(&c, separator == '.' ? "." : ","))
	{
		*out++ = '.';
		digits += copy_digits(&c, &out);
	}
	if (take(&c, "e") || take(&c, "E"))
	{
		*out++ = 'e';
		if (!take(&c, "+") && take(&c, "-"))
			*out++ = '-';
		if (copy_digits(&c, &out) == 0)
			return false;
	}
	*out = '\0';
	return digits > 0 && c.pos == c.end;
}

uint8_t
bfi_number_separator(BfView text)
{
	char ignored[BFI_SCALAR_BYTES];
	bool point = bfi_number_respell(text, '.', ignored);

	return point == bfi_number_respell(text, ',', ignored) ? 0 : point ? '.' : ',';
}

static bool
is_separator(uint8_t c)
{
	return c == '.' || c == ',';
}

/* A point behind letters ends a symbol, as in Rs.5. */
BfView
bfi_money_number(BfView text)
{
	const uint8_t *p = text.ptr;
	const uint8_t *end = p + text.len;

	while (p < end && !bf_ascii_digit(*p))
		p++;
	if (p == end)
		return (BfView){p, 0};
	while (!bf_ascii_digit(end[-1]))
		end--;
	p -= p > text.ptr && is_separator(p[-1]) && (p - 1 == text.ptr || !bf_ascii_letter(p[-2]));
	end += end < text.ptr + text.len && is_separator(*end);
	return (BfView){p, (uint32_t) (end - p)};
}

/* ---- dates ---- */

static bool
is_among(uint8_t c, const char *characters)
{
	return c != 0 && strchr(characters, c) != NULL;
}

static bool
take_date_parts(const uint8_t *p, const uint8_t *end, BfiDateParts *d)
{
	d->all.ptr = p;
	for (int i = 0; i < 3; i++)
	{
		BfView *number = &d->numbers[i];

		while (i > 0 && p < end && is_among(*p, "/.- "))
			p++;
		for (*number = (BfView){p, 0}; p < end && bf_ascii_digit(*p); p++)
			number->len++;
		if (number->len == 0 || (i < 2 && number->len > 2))
			return false;
	}
	d->all.len = (uint32_t) (p - d->all.ptr);
	return true;
}

bool
bfi_date_next(BfView text, BfiDateParts *d)
{
	const uint8_t *end = text.ptr + text.len;

	for (const uint8_t *p = d->all.ptr != NULL ? d->all.ptr + d->all.len : text.ptr; p < end; p++)
		if (bf_ascii_digit(*p) && (p == text.ptr || is_among(p[-1], "{[(,\" ")) &&
			take_date_parts(p, end, d))
			return true;
	return false;
}

bool
bfi_date_needs_order(BfView text)
{
	BfiDateParts d = {0};

	return bfi_date_next(text, &d) && d.all.ptr == text.ptr;
}

static bool
to_lower(BfView text, char lower[TIME_BYTES_MAX])
{
	if (text.len >= TIME_BYTES_MAX || memchr(text.ptr, 0, text.len) != NULL)
		return false;
	for (uint32_t i = 0; i < text.len; i++)
		lower[i] = (char) bf_ascii_lower(text.ptr[i]);
	lower[text.len] = '\0';
	return true;
}

static BfKind
time_kind(BfView text, BfDateOrder order)
{
	char lower[TIME_BYTES_MAX];

	return to_lower(text, lower) ? bfi_time_kind(lower, order) : BF_KIND_NULL;
}

bool
bfi_has_time_of_day(BfView text, BfiTimeRules rules)
{
	char lower[TIME_BYTES_MAX];
	int64_t micros;

	return memchr(text.ptr, ':', text.len) != NULL && to_lower(text, lower) &&
		   bfi_time_parse(lower, BF_KIND_TIME, rules, &micros) && micros != 0;
}

BfDateOrder
bfi_date_order(BfView text)
{
	bool day_first;

	if (text.len < 8 || (bf_ascii_digit(text.ptr[1]) && bf_ascii_digit(text.ptr[2])))
		return BF_DATES_UNORDERED;
	day_first = time_kind(text, BF_DATES_DMY) != BF_KIND_NULL;
	if (day_first == (time_kind(text, BF_DATES_MDY) != BF_KIND_NULL))
		return BF_DATES_UNORDERED;
	return day_first ? BF_DATES_DMY : BF_DATES_MDY;
}

static uint32_t
readings_of_number(BfView text)
{
	const bool has_point = memchr(text.ptr, '.', text.len) != NULL;
	char ignored[BFI_SCALAR_BYTES];
	bool point, comma;

	if (!has_point && memchr(text.ptr, ',', text.len) == NULL)
		return text.len > 0 && bf_ascii_digit(text.ptr[text.len - 1]) ? BF_READS_WHOLE : 0;
	point = bfi_number_respell(text, '.', ignored);
	comma = bfi_number_respell(text, ',', ignored);
	if (point && comma)
		return has_point ? BF_READS_EITHER_POINT : BF_READS_EITHER_COMMA;
	return point ? BF_READS_POINT : comma ? BF_READS_COMMA : 0;
}

uint32_t
bfi_readings_of(BfView text, bool is_date)
{
	BfDateOrder order;

	if (!is_date)
		return readings_of_number(text);
	if (!bfi_date_needs_order(text))
		return 0;
	order = bfi_date_order(text);
	if (order != BF_DATES_UNORDERED)
		return order == BF_DATES_DMY ? BF_READS_DAY_FIRST : BF_READS_MONTH_FIRST;
	return bfi_date_is_ambiguous(text) ? BF_READS_EITHER_FIRST : 0;
}

bool
bfi_date_is_ambiguous(BfView text)
{
	return time_kind(text, BF_DATES_UNORDERED) == BF_KIND_NULL &&
		   time_kind(text, BF_DATES_DMY) != BF_KIND_NULL;
}

/* ---- types ---- */

static bool
is_word(BfView text, const char *word)
{
	return text.len == strlen(word) && bf_ascii_same_bytes((const char *) text.ptr, word, text.len);
}

static bool
is_uuid(BfView text)
{
	for (uint32_t i = 0; i < text.len && text.len == 36; i++)
		if (i == 8 || i == 13 || i == 18 || i == 23 ? text.ptr[i] != '-'
													: bf_ascii_hex(text.ptr[i]) < 0)
			return false;
	return text.len == 36;
}

/* Postal codes, telephone numbers and hexadecimal ids would lose something as numbers. */
static bool
is_code(BfView text, const char *number)
{
	const char *digits = number + (number[0] == '-');
	const char *e = strchr(number, 'e');

	return text.ptr[0] == '+' || (digits[0] == '0' && bf_ascii_digit(digits[1])) ||
		   (e != NULL && (strlen(e) > 5 || (strchr(number, '.') == NULL && e[1] != '-' &&
											memchr(text.ptr, '+', text.len) == NULL)));
}

bool
bfi_number_is_code(BfView text)
{
	char number[BFI_SCALAR_BYTES];

	return (bfi_number_respell(text, '.', number) || bfi_number_respell(text, ',', number)) &&
		   is_code(text, number);
}

BfKind
bfi_text_kind(BfView text)
{
	char number[BFI_SCALAR_BYTES];
	int64_t ignored;
	BfKind time;

	if (text.len == 0)
		return BF_KIND_NULL;
	if (bfi_number_respell(text, '.', number) || bfi_number_respell(text, ',', number))
	{
		if (is_code(text, number))
			return BF_KIND_STRING;
		return bf_ascii_integer(text.ptr, text.len, &ignored) == text.len ? BF_KIND_INT64
																		  : BF_KIND_DECIMAL;
	}
	if (is_word(text, "true") || is_word(text, "false"))
		return BF_KIND_BOOL;
	if (is_uuid(text))
		return BF_KIND_UUID;
	time = time_kind(text, BF_DATES_DMY);
	time = time != BF_KIND_NULL ? time : time_kind(text, BF_DATES_MDY);
	return time != BF_KIND_NULL ? time : BF_KIND_STRING;
}

bool
bfi_may_be_number(BfView text)
{
	const uint32_t sign = text.len > 0 && (text.ptr[0] == '-' || text.ptr[0] == '+');

	return bfi_number_is_code(text) ||
		   is_word((BfView){text.ptr + sign, text.len - sign}, "infinity");
}

bool
bfi_may_be_time(BfView text, bool of_day)
{
	BfView clock = text;
	int64_t number;

	while (clock.len > 0 && clock.ptr[clock.len - 1] != ' ')
		clock.len--;
	clock.len -= clock.len > 0;
	return time_kind(text, BF_DATES_DMY) != BF_KIND_NULL ||
		   time_kind(text, BF_DATES_MDY) != BF_KIND_NULL || is_word(text, "infinity") ||
		   is_word(text, "-infinity") || time_kind(clock, BF_DATES_DMY) == BF_KIND_TIMESTAMP ||
		   time_kind(clock, BF_DATES_MDY) == BF_KIND_TIMESTAMP ||
		   (of_day && text.len >= EPOCH_DIGITS_MIN &&
			bf_ascii_integer(text.ptr, text.len, &number) == text.len);
}

bool
bfi_is_null_word(BfView text)
{
	static const char *const words[] = {"na",  "n/a", "#n/a", "n.a.", "<na>", "null", "none", "nil",
										"nan", "inf", "-inf", "\\n",  "-",	  "?",	  "."};

	for (size_t i = 0; i < sizeof words / sizeof *words; i++)
		if (is_word(text, words[i]))
			return true;
	return false;
}

bool
bfi_is_figure(BfView text)
{
	bool has_digit = false;

	for (const uint8_t *p = text.ptr; p < text.ptr + text.len; p++)
	{
		if (bf_ascii_letter(*p))
			return false;
		has_digit |= bf_ascii_digit(*p);
	}
	return has_digit;
}

/* -1 at the end. */
static int
next_symbol(BfCursor *c)
{
	while (c->pos < c->end && is_among(*c->pos, "0123456789.,+- "))
		c->pos++;
	return c->pos < c->end ? *c->pos++ : -1;
}

bool
bfi_figures_are_alike(BfView a, BfView b)
{
	BfCursor one = bf_cursor(a.ptr, a.len, 0);
	BfCursor other = bf_cursor(b.ptr, b.len, 0);
	int symbol = 0;

	while (symbol >= 0)
	{
		symbol = next_symbol(&one);
		if (symbol != next_symbol(&other))
			return false;
	}
	return true;
}

/* ---- names ---- */

/* Of a character with two bytes: the capitals of Latin-1, Greek and Cyrillic become small. */
static uint32_t
folded(uint32_t code)
{
	if ((code >= 0xc0 && code <= 0xde && code != 0xd7) || (code >= 0x391 && code <= 0x3a9) ||
		(code >= 0x410 && code <= 0x42f))
		return code + 0x20;
	return code == 0xa0 ? ' ' : code;
}

/* FNV-1a. Quotes and backslashes do not count either, so that a cell needs no unescaping. */
int64_t
bfi_name_hash(BfView name)
{
	uint64_t hash = UINT64_C(0xcbf29ce484222325);

	for (uint32_t i = 0; i < name.len; i++)
	{
		uint32_t c = (uint32_t) bf_ascii_lower(name.ptr[i]);

		if (c >> 5 == 6 && i + 1 < name.len)
			c = folded((c & 0x1f) << 6 | (name.ptr[++i] & 0x3f));
		if (c > ' ' && c != '_' && c != '-' && c != '.' && c != '"' && c != '\\')
			hash = (hash ^ c) * UINT64_C(0x100000001b3);
	}
	return (int64_t) hash;
}

/* ---- inferred types ---- */

static bool
are(BfType a, BfType b, BfKind one, BfKind other)
{
	return (a.kind == one && b.kind == other) || (a.kind == other && b.kind == one);
}

BfType
bf_flat_wider(BfType a, BfType b)
{
	if (a.kind == b.kind || b.kind == BF_KIND_NULL || a.kind == BF_KIND_JSON)
		return a;
	if (a.kind == BF_KIND_NULL || b.kind == BF_KIND_JSON)
		return b;
	if (are(a, b, BF_KIND_INT64, BF_KIND_DECIMAL))
		return BF_TYPE(DECIMAL);
	return are(a, b, BF_KIND_DATE, BF_KIND_TIMESTAMP) ? BF_TYPE(TIMESTAMP) : BF_TYPE(STRING);
}
