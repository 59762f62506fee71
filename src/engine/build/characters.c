/*
 * engine/build/characters.c: see characters.h.
 */
#include "engine/build/characters.h"

#include "base/ascii.h"

#define CAPITAL_SIGMA 0x3a3
#define CHARACTER_BYTES_MAX 4
#define PAGE_CODES 256

static char *
put_character(char *to, uint32_t code)
{
	const int n_more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	*to++ = (char) (n_more == 0 ? code : (0xff80U >> n_more & 0xff) | code >> 6 * n_more);
	for (int i = n_more - 1; i >= 0; i--)
		*to++ = (char) (0x80 | (code >> 6 * i & 0x3f));
	return to;
}

static uint32_t
take_character(const char **text)
{
	const uint8_t *p = (const uint8_t *) *text;
	const int n_more = (p[0] >= 0xc0) + (p[0] >= 0xe0) + (p[0] >= 0xf0);
	uint32_t code = n_more == 0 ? p[0] : p[0] & 0x3fU >> n_more;

	for (int i = 1; i <= n_more; i++)
		code = code << 6 | (p[i] & 0x3fU);
	*text += 1 + n_more;
	return code;
}

/* ---- cases ---- */

/* Blanks and controls, ideographs, Hangul, surrogates and private use have no case. */
static bool
may_have_case(uint32_t code)
{
	return code > ' ' && !(code >= 0x3400 && code < 0xa000) && !(code >= 0xac00 && code < 0xf900);
}

BfStatus
bf_case_sample(BfArena *a, const char **out, BfError *err)
{
	char *end;

	BF_NEW_RAW(a, end, BF_CASE_CODE_END * (CHARACTER_BYTES_MAX + 1) + 1, err);
	*out = end;
	for (uint32_t code = 0; code < BF_CASE_CODE_END; code++)
		if (may_have_case(code))
		{
			end = put_character(end, code);
			*end++ = ' ';
		}
	*end = '\0';
	return BF_OK;
}

/* A conversion that is too long for an entry leaves the character unknown. */
static BfStatus
set_entry(BfBuffer *table, uint32_t code, const char *to, size_t len, BfError *err)
{
	const size_t page_at = 1 + code / PAGE_CODES;
	uint8_t *entry;

	if (table->data[page_at] == 0)
	{
		const size_t pages = (table->len - BF_CASE_HEAD_BYTES) / BF_CASE_PAGE_BYTES;

		if (pages == UINT8_MAX)
			BF_FAIL(err, BF_ERR_UNSUPPORTED,
					"the collation changes the case of too many characters");
		table->data[page_at] = (uint8_t) (pages + 1);
		BF_TRY(bf_buffer_grow(table, table->len + BF_CASE_PAGE_BYTES, err));
	}
	entry = table->data + BF_CASE_HEAD_BYTES +
			((size_t) (table->data[page_at] - 1) * PAGE_CODES + code % PAGE_CODES) *
				BF_CASE_ENTRY_BYTES;
	entry[0] = len < BF_CASE_ENTRY_BYTES ? (uint8_t) len : BF_CASE_UNKNOWN;
	if (len < BF_CASE_ENTRY_BYTES)
		memcpy(entry + 1, to, len);
	return BF_OK;
}

BfStatus
bf_case_table(BfArena *a, const char *sample, const char *converted, bool to_upper, bool open_sigma,
			  BfView *out, BfError *err)
{
	bool ascii_as_in_c = true;
	BfBuffer *table;

	BF_TRY(bf_buffer_new(a, UINT32_MAX, &table, err));
	BF_TRY(bf_buffer_grow(table, BF_CASE_HEAD_BYTES, err));
	for (const char *to = converted; *sample != '\0'; sample++)
	{
		const char *from = sample;
		const uint32_t code = take_character(&sample);
		const size_t len = strcspn(to, " ");

		if (to[len] != ' ' || len == 0)
			BF_FAIL(err, BF_ERR_UNSUPPORTED,
					"the collation does not convert characters one by one");
		if (code < 0x80)
			ascii_as_in_c &=
				len == 1 && *to == (to_upper ? bf_ascii_upper(*from) : bf_ascii_lower(*from));
		if (len != (size_t) (sample - from) || memcmp(from, to, len) != 0)
			BF_TRY(set_entry(table, code, to, len, err));
		to += len + 1;
	}
	if (ascii_as_in_c)
		table->data[0] = to_upper ? BF_CASE_ASCII_UPPER : BF_CASE_ASCII_LOWER;
	if (open_sigma)
		BF_TRY(set_entry(table, CAPITAL_SIGMA, NULL, SIZE_MAX, err));
	*out = (BfView){table->data, (uint32_t) table->len};
	return BF_OK;
}

/* ---- classes ---- */

BfStatus
bf_class_sample(BfArena *a, const char **out, BfError *err)
{
	char *end;

	BF_NEW_RAW(a, end, BF_REGEX_CODE_END * CHARACTER_BYTES_MAX + 1, err);
	*out = end;
	for (uint32_t code = 1; code < BF_REGEX_CODE_END; code++)
		if (code < 0xd800 || code > 0xdfff)
			end = put_character(end, code);
	*end = '\0';
	return BF_OK;
}

void
bf_class_members(const char *text, uint8_t *members)
{
	while (*text != '\0')
	{
		const uint32_t code = take_character(&text);

		BF_ASSERT(code < BF_REGEX_CODE_END);
		members[code / 8] |= (uint8_t) (1U << code % 8);
	}
}
