/*
 * base/json_tokens.h: the scalars of a JSON text, for parsers that check it in one pass.
 *
 * Each function takes the place where its token begins, and returns the place where the token ends.
 * It returns NULL to decline, as json_pick.h describes.
 */
#ifndef BF_BASE_JSON_TOKENS_H
#define BF_BASE_JSON_TOKENS_H

#include "base/ascii.h"
#include "base/json_pick.h"

#define BF_JSON_INLINED inline __attribute__((always_inline))
#define BF_JSON_EACH_BYTE(b) (UINT64_C(0x0101010101010101) * (b))

/* The character that a letter after a backslash stands for, or 0. */
extern const uint8_t bf_json_escapes[256];

/* Moves to the next byte that is no blank, and returns that byte. Returns 0 at the end. */
static BF_JSON_INLINED uint8_t
bf_json_peek(const uint8_t **p, const uint8_t *end)
{
	for (; BF_LIKELY(*p < end); ++*p)
		if (BF_LIKELY(**p > ' ') || (**p != ' ' && **p != '\n' && **p != '\t' && **p != '\r'))
			return **p;
	return 0;
}

/*
 * Returns the next quote, backslash or control character, or `end`. Tests eight bytes at once: the
 * first byte that borrows in the subtractions is such a character.
 */
static BF_JSON_INLINED const uint8_t *
bf_json_plain_run(const uint8_t *p, const uint8_t *end)
{
	for (; BF_LIKELY(end - p >= 8); p += 8)
	{
		uint64_t w = bf_load64le(p);
		/* With this bit flipped a quote is a blank, and control characters are below it still. */
		uint64_t found = (((w ^ BF_JSON_EACH_BYTE(2)) - BF_JSON_EACH_BYTE(' ' + 1)) |
						  ((w ^ BF_JSON_EACH_BYTE('\\')) - BF_JSON_EACH_BYTE(1))) &
						 ~w & BF_JSON_EACH_BYTE(0x80);

		if (found != 0)
			return p + (unsigned) __builtin_ctzll(found) / 8;
	}
	while (p < end && *p != '"' && *p != '\\' && *p >= ' ')
		p++;
	return p;
}

/* Returns the UTF-16 code unit of an escape \uXXXX, or -1 if there is none at p. */
static inline int32_t
bf_json_code_unit(const uint8_t *p, const uint8_t *end)
{
	int32_t unit = 0;

	if (end - p < 6 || p[0] != '\\' || p[1] != 'u')
		return -1;
	for (int i = 2; i < 6; i++)
	{
		const int digit = bf_ascii_hex(p[i]);

		if (digit < 0)
			return -1;
		unit = unit << 4 | digit;
	}
	return unit;
}

/*
 * Decodes an escape \uXXXX, or a surrogate pair of them, into *code, and returns its end. Returns
 * NULL for an invalid escape, U+0000 or half a pair.
 */
static inline const uint8_t *
bf_json_code_point(const uint8_t *p, const uint8_t *end, uint32_t *code)
{
	const int32_t first = bf_json_code_unit(p, end);
	int32_t second;

	*code = (uint32_t) first;
	if (first < 0xd800 || first > 0xdfff)
		return first <= 0 ? NULL : p + 6;
	second = bf_json_code_unit(p + 6, end);
	if (first > 0xdbff || second < 0xdc00 || second > 0xdfff)
		return NULL;
	*code = (uint32_t) (0x10000 + ((first - 0xd800) << 10) + second - 0xdc00);
	return p + 12;
}

/*
 * Reads a JSON string, and returns its end, or NULL if it is not accepted. `unicode` says whether
 * escapes \uXXXX are accepted.
 */
static BF_JSON_INLINED const uint8_t *
bf_json_string_token(const uint8_t *p, const uint8_t *end, bool unicode, BfJsonNode *out)
{
	BF_ASSERT(p < end && *p == '"');
	out->kind = BF_JSON_STRING;
	out->text.ptr = ++p;
	for (p = bf_json_plain_run(p, end); BF_UNLIKELY(p == end || *p != '"');
		 p = bf_json_plain_run(p, end))
	{
		uint32_t code;

		if (end - p < 2 || *p != '\\')
			return NULL;
		p = bf_json_escapes[p[1]] != 0 ? p + 2 : unicode ? bf_json_code_point(p, end, &code) : NULL;
		if (p == NULL)
			return NULL;
		out->kind = BF_JSON_ESCAPED;
	}
	out->text.len = (uint32_t) (p - out->text.ptr);
	return p + 1;
}

static BF_JSON_INLINED const uint8_t *
bf_json_digits(const uint8_t *start, const uint8_t *end, int most)
{
	const uint8_t *p = start;

	while (p < end && bf_ascii_digit(*p))
		p++;
	return p == start || p - start > most ? NULL : p;
}

static BF_JSON_INLINED const uint8_t *
bf_json_number_token(const uint8_t *start, const uint8_t *end, BfJsonNode *out)
{
	const uint8_t *p = start + (*start == '-');

	p = p < end && *p == '0' ? p + 1 : bf_json_digits(p, end, BF_JSON_NUMBER_BYTES_MAX);
	if (p != NULL && p < end && *p == '.')
		p = bf_json_digits(p + 1, end, BF_JSON_NUMBER_BYTES_MAX);
	if (p != NULL && end - p > 1 && (*p == 'e' || *p == 'E'))
		p = bf_json_digits(p + 1 + (p[1] == '-' || p[1] == '+'), end, 3);
	if (p == NULL || p - start > BF_JSON_NUMBER_BYTES_MAX)
		return NULL;
	out->kind = BF_JSON_NUMBER;
	out->text = (BfView){start, (uint32_t) (p - start)};
	return p;
}

static BF_JSON_INLINED const uint8_t *
bf_json_word_token(const uint8_t *p, const uint8_t *end, const char *letters, BfJsonKind kind,
				   BfJsonNode *out)
{
	size_t n = strlen(letters);

	out->kind = kind;
	return (size_t) (end - p) >= n && memcmp(p, letters, n) == 0 ? p + n : NULL;
}

/*
 * Reads any JSON scalar, and returns its end, or NULL if it is not accepted. `first` is its first
 * byte, from bf_json_peek().
 */
static BF_JSON_INLINED const uint8_t *
bf_json_scalar_token(uint8_t first, const uint8_t *p, const uint8_t *end, bool unicode,
					 BfJsonNode *out)
{
	if (first == '"')
		return bf_json_string_token(p, end, unicode, out);
	if (first <= '9')
		return first == 0 ? NULL : bf_json_number_token(p, end, out);
	return first == 't'	  ? bf_json_word_token(p, end, "true", BF_JSON_TRUE, out)
		   : first == 'f' ? bf_json_word_token(p, end, "false", BF_JSON_FALSE, out)
						  : bf_json_word_token(p, end, "null", BF_JSON_NULL, out);
}

#endif
