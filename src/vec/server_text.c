/*
 * vec/server_text.c: see server_text.h.
 */
#include "vec/server_text.h"

#include "base/ascii.h"
#include "base/text.h"

/* The code unit of the escape at p, `\uXXXX`; -1: none. */
static int
unicode_escape(const uint8_t *p, const uint8_t *end)
{
	int unit = 0;

	if (end - p < 6 || p[0] != '\\' || p[1] != 'u')
		return -1;
	for (int i = 2; i < 6; i++)
	{
		int digit = bf_ascii_hex(p[i]);

		if (digit < 0)
			return -1;
		unit = unit * 16 + digit;
	}
	return unit;
}

const uint8_t *
bf_json_next_escape(const uint8_t **p, const uint8_t *end, uint32_t *code)
{
	const uint8_t *at;

	while (*p < end && (at = memchr(*p, '\\', (size_t) (end - *p))) != NULL)
	{
		const int unit = unicode_escape(at, end);
		const int next = unit >= 0xd800 && unit < 0xdc00 ? unicode_escape(at + 6, end) : -1;
		const bool is_pair = next >= 0xdc00 && next < 0xe000;

		*p = is_pair ? at + 12 : unit >= 0 ? at + 6 : at + 1 < end ? at + 2 : end;
		if (unit < 0)
			continue;
		*code = (uint32_t) (is_pair ? 0x10000 + ((unit - 0xd800) << 10) + (next - 0xdc00)
							: unit >= 0xd800 && unit < 0xe000 ? 0
															  : unit);
		return at;
	}
	return NULL;
}

size_t
bf_replace_invalid(BfView text, const char *replacement, uint8_t *to)
{
	const BfView other = {(const uint8_t *) replacement, (uint32_t) strlen(replacement)};
	size_t len = 0;

	for (uint32_t i = 0; i < text.len;)
	{
		const uint32_t n = text.ptr[i] == 0 ? 0 : bf_utf8_length(text.ptr + i, text.len - i);
		const BfView piece = n > 0 ? (BfView){text.ptr + i, n} : other;

		memcpy(to + len, piece.ptr, piece.len);
		len += piece.len;
		i += n > 0 ? n : 1;
	}
	return len;
}
