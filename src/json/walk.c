/*
 * json/walk.c: see walk.h.
 */
#include "json/walk.h"

#include "base/json_tokens.h"

#define CHARACTER_BYTES_MAX 4

/* Returns the end of the string that begins at p. */
static inline const uint8_t *
skip_string(const uint8_t *p, const uint8_t *end)
{
	for (p++; (p = bf_json_plain_run(p, end)) < end; p += end - p > 1 && *p == '\\' ? 2 : 1)
		if (*p == '"')
			return p + 1;
	return end;
}

static inline const uint8_t *
skip_value(const uint8_t *p, const uint8_t *end)
{
	int64_t depth = 0;

	if (*p == '"')
		return skip_string(p, end);
	if ((*p | ' ') != '{')
	{
		for (p++; p<end && * p> ' ' && *p != ',' && (*p | ' ') != '}';)
			p++;
		return p;
	}
	/* Square brackets and braces differ in one bit. */
	do
	{
		depth += ((*p | ' ') == '{') - ((*p | ' ') == '}');
		p = *p == '"' ? skip_string(p, end) : p + 1;
	} while (depth > 0 && p < end);
	return p;
}

/* Takes the value at w->at, and the comma or colon behind it. */
static inline bool
take(BfJsonWalk *w, BfView *value)
{
	const uint8_t first = bf_json_peek(&w->at, w->end);

	if (first == 0 || (first | ' ') == '}')
		return false;
	value->ptr = w->at;
	w->at = skip_value(w->at, w->end);
	value->len = (uint32_t) (w->at - value->ptr);
	if (bf_json_peek(&w->at, w->end) == ',' || (w->at < w->end && *w->at == ':'))
		w->at++;
	return true;
}

bool
bf_json_next(BfJsonWalk *w, BfView *key, BfView *value)
{
	return (!w->is_object || take(w, key)) && take(w, value);
}

BfView
bf_json_trim(BfView text)
{
	for (; text.len > 0 && *text.ptr <= ' '; text.len--)
		text.ptr++;
	while (text.len > 0 && text.ptr[text.len - 1] <= ' ')
		text.len--;
	return text;
}

/* ---- strings ---- */

static uint8_t *
put_utf8(uint32_t code, uint8_t *to)
{
	static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
	const int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	*to++ = (uint8_t) (leads[more] | code >> 6 * more);
	for (int i = more - 1; i >= 0; i--)
		*to++ = (uint8_t) (0x80 | (code >> 6 * i & 0x3f));
	return to;
}

/* Moves over one byte or escape, and writes what it stands for. */
static inline uint8_t *
put_next(const uint8_t **p, const uint8_t *end, uint8_t *to)
{
	const uint8_t *behind;
	uint32_t code;

	if (**p != '\\' || end - *p < 2)
		*to = *(*p)++;
	else if ((behind = bf_json_code_point(*p, end, &code)) != NULL)
	{
		*p = behind;
		return put_utf8(code, to);
	}
	else
	{
		*to = bf_json_escapes[(*p)[1]] != 0 ? bf_json_escapes[(*p)[1]] : '?';
		*p += 2;
	}
	return to + 1;
}

BfView
bf_json_string(BfView string, uint8_t *room)
{
	const BfView inside = bf_json_inside(string);
	uint8_t *to = room;

	for (const uint8_t *p = inside.ptr; inside.len > 0 && p < inside.ptr + inside.len;)
		to = put_next(&p, inside.ptr + inside.len, to);
	return (BfView){room, (uint32_t) (to - room)};
}

int
bf_json_string_compare(BfView string, BfView text)
{
	const BfView inside = bf_json_inside(string);
	uint32_t same = 0;

	for (const uint8_t *p = inside.ptr; inside.len > 0 && p < inside.ptr + inside.len;)
	{
		uint8_t bytes[CHARACTER_BYTES_MAX];
		const uint8_t *end = put_next(&p, inside.ptr + inside.len, bytes);

		for (const uint8_t *b = bytes; b < end; b++, same++)
			if (same == text.len || *b != text.ptr[same])
				return same == text.len || *b > text.ptr[same] ? 1 : -1;
	}
	return same == text.len ? 0 : -1;
}

static BfStatus
append_escape(BfBuffer *out, uint8_t c, BfError *err)
{
	for (const char *letter = "\"\\bfnrt"; *letter != '\0'; letter++)
		if (bf_json_escapes[(uint8_t) *letter] == c)
			return bf_buffer_printf(out, err, "\\%c", *letter);
	return bf_buffer_printf(out, err, "\\u%04x", c);
}

BfStatus
bf_json_append_string(BfBuffer *out, BfView text, BfError *err)
{
	BF_TRY(bf_buffer_u8(out, '"', err));
	for (uint32_t done = 0; done < text.len;)
	{
		const uint8_t *from = text.ptr + done;
		const uint32_t plain = (uint32_t) (bf_json_plain_run(from, text.ptr + text.len) - from);

		BF_TRY(plain > 0 ? bf_buffer_append(out, from, plain, err)
						 : append_escape(out, *from, err));
		done += plain > 0 ? plain : 1;
	}
	return bf_buffer_u8(out, '"', err);
}
