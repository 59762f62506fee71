/*
 * vec/server_text.h: fast tests of whether bytes can be a text, or a jsonb, of the server.
 */
#ifndef BF_VEC_SERVER_TEXT_H
#define BF_VEC_SERVER_TEXT_H

#include "base/bytes.h"

/* Bytes that are neither NUL nor above 0x7f, the common case, are text in every encoding. These
 * helpers gather a bit per byte that is something else; they may do so for a 0x01 too. */
#define BF_ASCII_HIGH UINT64_C(0x8080808080808080)
#define BF_ASCII_ONES UINT64_C(0x0101010101010101)

static inline uint64_t
bf_not_ascii(uint64_t w)
{
	return w | (w - BF_ASCII_ONES);
}

static inline bool
bf_plain_ascii(const uint8_t *p, uint32_t len)
{
	uint64_t bad = 0;

	if (len >= 8)
	{
		const uint8_t *last = p + len - 8;

		for (; p < last; p += 8)
			bad |= bf_not_ascii(bf_load64le(p));
		bad |= bf_not_ascii(bf_load64le(last));
	}
	else
		for (; len > 0; len--, p++)
			bad |= (uint64_t) *p | ((uint64_t) *p - 1);
	return (bad & BF_ASCII_HIGH) == 0;
}

/* memcpy of a short run in pieces that overlap, and bf_plain_ascii of it at once: a call, or the
 * string instruction that the compiler likes, costs more than most values do. */
static inline bool
bf_copy_ascii(char *to, const uint8_t *from, uint32_t len)
{
	uint64_t bad = 0;
	uint64_t w;

	if (len >= 8)
	{
		uint32_t i = 0;

		for (; i + 8 < len; i += 8)
		{
			w = bf_load64le(from + i);
			bf_store64le(to + i, w);
			bad |= bf_not_ascii(w);
		}
		w = bf_load64le(from + len - 8);
		bf_store64le(to + len - 8, w);
		bad |= bf_not_ascii(w);
	}
	else if (len >= 4)
	{
		uint32_t a = bf_load32le(from);
		uint32_t b = bf_load32le(from + len - 4);

		bf_store32le(to, a);
		bf_store32le(to + len - 4, b);
		bad = bf_not_ascii((uint64_t) a << 32 | b);
	}
	else
		for (uint32_t i = 0; i < len; i++)
		{
			to[i] = (char) from[i];
			bad |= (uint64_t) from[i] | ((uint64_t) from[i] - 1);
		}
	return (bad & BF_ASCII_HIGH) == 0;
}

/* Finds the next escape \uXXXX of a JSON text, from *p on, and moves *p behind it. Two escapes of a
 * surrogate pair count as one. *code is the character, or 0 for half a pair. Returns NULL if there
 * is no more. */
extern const uint8_t *bf_json_next_escape(const uint8_t **p, const uint8_t *end, uint32_t *code);
/* Copies a text, with `replacement` for each byte that is zero or belongs to no character of UTF-8.
 * `to` has room for as many replacements as the text has bytes. Returns the bytes written. */
extern size_t bf_replace_invalid(BfView text, const char *replacement, uint8_t *to);

#endif
