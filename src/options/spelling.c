/*
 * options/spelling.c: see spelling.h.
 *
 * The server's parser for settings does not serve for amounts: it reads '010' as octal, rounds, and
 * knows neither '1 hour' nor '1gb'.
 */
#include "options/spelling.h"

#include <math.h>
#include <stdlib.h>

#include "base/ascii.h"

#define MEGABYTE (1024.0 * 1024)
/* Letters that differ in a name that was meant. */
#define TYPOS_MAX 3
#define NAME_BYTES_MAX 100
/* Of a name that has only its beginning or end, such as endpoint for s3_endpoint. */
#define PART_BYTES_MIN 4

/* ---- amounts ---- */

static const struct
{
	BfAmountUnit of;
	const char *words; /* each between blanks */
	double factor;
} units[] = {
	{BF_AMOUNT_SECONDS, " ms millisecond milliseconds ", 0.001},
	{BF_AMOUNT_SECONDS, " s sec secs second seconds ", 1},
	{BF_AMOUNT_SECONDS, " m min mins minute minutes ", 60},
	{BF_AMOUNT_SECONDS, " h hr hrs hour hours ", 3600},
	{BF_AMOUNT_SECONDS, " d day days ", 86400},
	{BF_AMOUNT_SECONDS, " w week weeks ", 7 * 86400},
	{BF_AMOUNT_BYTES, " b byte bytes ", 1},
	{BF_AMOUNT_BYTES, " k kb kib ", 1024},
	{BF_AMOUNT_BYTES, " m mb mib ", MEGABYTE},
	{BF_AMOUNT_BYTES, " g gb gib ", 1024 * MEGABYTE},
	{BF_AMOUNT_BYTES, " t tb tib ", 1024 * 1024 * MEGABYTE},
};

static const char *
skip_spaces(const char *text)
{
	while (bf_ascii_space(*text))
		text++;
	return text;
}

static size_t
trimmed_length(const char *text)
{
	size_t n = strlen(text);

	while (n > 0 && bf_ascii_space(text[n - 1]))
		n--;
	return n;
}

/* Returns 0 if the word is no unit of that kind. */
static double
factor_of(const char *word, BfAmountUnit unit)
{
	const size_t n = trimmed_length(word);

	if (unit == BF_AMOUNT_MEGABYTES)
		return factor_of(word, BF_AMOUNT_BYTES) / MEGABYTE;
	for (size_t i = 0; i < sizeof units / sizeof *units; i++)
		for (const char *p = units[i].words + 1; units[i].of == unit && *p != '\0';
			 p = strchr(p, ' ') + 1)
			if (strcspn(p, " ") == n && bf_ascii_same_bytes(p, word, n))
				return units[i].factor;
	return 0;
}

int32_t
bf_spelled_amount(const char *text, BfAmountUnit unit, int32_t max)
{
	const char *number = skip_spaces(text);
	const char *word;
	size_t n;
	char *end;
	double amount;

	number += *number == '+';
	n = strspn(number, "0123456789.");
	word = skip_spaces(number + n);
	/* '1.000' is a thousand to some. */
	if (n == 0 || (*word == '\0' && strchr(number, '.') != NULL))
		return 0;
	amount = strtod(number, &end);
	if (*word != '\0')
		amount *= factor_of(word, unit);
	if (end != number + n || !(rint(amount) <= max) || fabs(amount - rint(amount)) > 1e-6)
		return 0;
	return (int32_t) rint(amount);
}

/* ---- booleans and lists ---- */

bool
bf_spelled_bool(const char *text, bool *out)
{
	static const char *const words[] = {"false", "true", "no", "yes", "off", "on", "0", "1"};
	const size_t n = strlen(text);

	/* Any beginning of a word will do, but for the "o" that two of them have. */
	for (size_t i = 0; i < sizeof words / sizeof *words && n > 0 && !bf_ascii_same(text, "o"); i++)
		if (n <= strlen(words[i]) && bf_ascii_same_bytes(text, words[i], n))
		{
			*out = i % 2 == 1;
			return true;
		}
	return false;
}

BfView
bf_spelled_list(const char *text)
{
	const char *list = skip_spaces(text);
	const uint32_t n = (uint32_t) trimmed_length(list);
	const uint32_t skipped = n >= 2 && list[0] == '(' && list[n - 1] == ')';

	return (BfView){(const uint8_t *) list + skipped, n - 2 * skipped};
}

/* ---- near misses ---- */

static bool
is_separator(char c)
{
	return c == '_' || c == '.' || c == '-';
}

/* Is the part the first or the last words of the name? */
static bool
is_part(const char *part, size_t n, const char *name, size_t length)
{
	return n >= PART_BYTES_MIN && n < length &&
		   ((bf_ascii_same_bytes(name, part, n) && is_separator(name[n])) ||
			(bf_ascii_same_bytes(name + length - n, part, n) &&
			 is_separator(name[length - n - 1])));
}

/* The number of characters to insert, delete or replace. One row of the matrix is kept. */
static int
edit_distance(const char *typed, const char *name, size_t length)
{
	int row[NAME_BYTES_MAX + 1];

	for (size_t j = 0; j <= length; j++)
		row[j] = (int) j;
	for (const char *p = typed; *p != '\0'; p++)
	{
		int diagonal = row[0];

		if ((*p & 0xc0) == 0x80) /* continues a character of UTF-8 */
			continue;
		row[0]++;
		for (size_t j = 1; j <= length; j++)
		{
			const int replaced = diagonal + (bf_ascii_lower(*p) != name[j - 1]);
			const int shifted = (row[j] < row[j - 1] ? row[j] : row[j - 1]) + 1;

			diagonal = row[j];
			row[j] = replaced < shifted ? replaced : shifted;
		}
	}
	return row[length];
}

void
bf_nearest_offer(BfNearest *n, const char *name)
{
	const size_t typed_length = strlen(n->typed);
	const size_t length = strlen(name);
	int distance;

	if (typed_length > NAME_BYTES_MAX || length > NAME_BYTES_MAX)
		return;
	distance = edit_distance(n->typed, name, length);
	if (distance > TYPOS_MAX || 2 * distance > (int) length)
	{
		if (!is_part(n->typed, typed_length, name, length))
			return;
		distance = TYPOS_MAX;
	}
	if (n->name == NULL || distance < n->distance)
		*n = (BfNearest){n->typed, name, distance};
}
