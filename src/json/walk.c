/*
 * json/walk.c: see walk.h.
 */
#include "json/walk.h"

#include "base/json_tokens.h"
#include "base/minmax.h"
#include "kernels/kernels.h"

#define CHARACTER_BYTES_MAX 4

#define EACH_BYTE BF_JSON_EACH_BYTE(1)

typedef uint8_t Bytes __attribute__((vector_size(16)));
typedef uint64_t Words __attribute__((vector_size(16)));

/* Returns the end of the string that begins at p. */
static BF_JSON_INLINED const uint8_t *
skip_string(const uint8_t *p, const uint8_t *end)
{
	for (p++; (p = bf_json_plain_run(p, end)) < end; p += end - p > 1 && *p == '\\' ? 2 : 1)
		if (BF_LIKELY(*p == '"'))
			return p + 1;
	return end;
}

static inline Bytes
bytes_at(const uint8_t *p)
{
	Bytes bytes;

	memcpy(&bytes, p, sizeof bytes);
	return bytes;
}

/* Marks brackets, braces and backslashes. The first two differ in one bit. */
static inline Words
stops_in(Bytes bytes)
{
	return (Words) (((bytes | ' ') == '{') | ((bytes | ' ') == '}') | (bytes == '\\'));
}

/* Moves to the next of those, or near the end, and adds the quotes on the way. */
static inline const uint8_t *
skip_to_bracket(const uint8_t *p, const uint8_t *end, uint64_t *n_quotes)
{
	for (; end - p >= (ptrdiff_t) sizeof(Bytes); p += sizeof(Bytes))
	{
		const Words stops = stops_in(bytes_at(p));
		const Words quotes = (Words) (bytes_at(p) == '"') & EACH_BYTE;

		if ((stops[0] | stops[1]) != 0)
		{
			const bool late = stops[0] == 0;
			const uint64_t first = late ? stops[1] : stops[0];
			const uint64_t before = (first - 1) & ~first;

			*n_quotes +=
				(late ? quotes[0] + (quotes[1] & before) : quotes[0] & before) * EACH_BYTE >> 56;
			return p + (late ? 8 : 0) + __builtin_ctzll(first) / 8;
		}
		*n_quotes += (quotes[0] + quotes[1]) * EACH_BYTE >> 56;
	}
	return p;
}

/* Marks the first bytes from p on. Returns false if there are too few, or the CPU cannot. */
static BF_JSON_INLINED bool
mark(const uint8_t *p, const uint8_t *end, uint8_t wanted, BfJsonMarks *out)
{
	const BfKernels *k = bf_kernels();

	if (k->mark_json == NULL || end - p < BF_MARKED_BYTES_MIN)
		return false;
	k->mark_json(p, (uint32_t) BF_MIN(end - p, BF_MARKED_BYTES_MAX), wanted, out);
	return true;
}

static const uint8_t *
skip_container(const uint8_t *p, const uint8_t *end)
{
	uint64_t n_quotes = 0;
	int64_t depth = 1;
	BfJsonMarks m;

	if (mark(p, end, 0, &m) && m.stops > 1)
	{
		const int stop = __builtin_ctzll(m.stops - 1);

		if ((p[stop] | ' ') == '}' && __builtin_popcountll(m.quotes << (63 - stop)) % 2 == 0)
			return p + stop + 1;
	}
	for (p++; depth > 0 && (p = skip_to_bracket(p, end, &n_quotes)) < end; p++)
	{
		n_quotes += *p == '"';
		if (n_quotes % 2 == 0)
			depth += ((*p | ' ') == '{') - ((*p | ' ') == '}');
		else if (*p == '\\' && end - p > 1)
			p++;
	}
	return p;
}

/* Takes the value at *at, and the comma or colon behind it. */
static BF_JSON_INLINED bool
take(const uint8_t **at, const uint8_t *end, BfView *value)
{
	const uint8_t *p = *at;
	const uint8_t first = bf_json_peek(&p, end);
	const uint8_t *start = p;

	if (first == '"')
		p = skip_string(p, end);
	else if ((first | ' ') == '{')
		p = skip_container(p, end);
	else if (first == 0 || (first | ' ') == '}')
		return false;
	else
		for (p++; p<end && * p> ' ' && *p != ',' && (*p | ' ') != '}';)
			p++;
	*value = (BfView){start, (uint32_t) (p - start)};
	if (bf_json_peek(&p, end) == ',' || (p < end && *p == ':'))
		p += 1 + (end - p > 1 && p[1] == ' ');
	*at = p;
	return true;
}

bool
bf_json_next(BfJsonWalk *w, BfView *key, BfView *value)
{
	return (!w->is_object || take(&w->at, w->end, key)) && take(&w->at, w->end, value);
}

/* A key that is longer than the text may have escapes. */
static inline bool
is_key(BfView key, BfView text)
{
	uint32_t same = 0;

	if (key.len < text.len + 2)
		return false;
	while (same < text.len && key.ptr[same + 1] == text.ptr[same] && text.ptr[same] != '\\' &&
		   text.ptr[same] != '"')
		same++;
	if (key.ptr[same + 1] == '\\')
		return bf_json_string_compare(key, text) == 0;
	return same == text.len && key.len == text.len + 2;
}

/*
 * Without nested values and escapes, a name in quotes before a colon is a key of the object, since
 * no letter follows the end of a string. Returns -1 if the object has those, or is too short.
 */
static inline int32_t
find_in_flat(BfView object, BfView key, BfView *value)
{
	const uint8_t *end = object.ptr + object.len;
	const uint32_t span = key.len + 1; /* from quote to quote */
	const uint8_t *done = object.ptr;
	const uint8_t *last;
	int32_t n = 0;

	if (key.len == 0 || span > sizeof(Bytes) || object.len < 2 + span + sizeof(Bytes) ||
		!bf_ascii_letter(*key.ptr))
		return -1;
	last = end - 1 - span - sizeof(Bytes);
	for (const uint8_t *p = object.ptr + 1;; p = last - p > 16 ? p + sizeof(Bytes) : last)
	{
		const Words stops = stops_in(bytes_at(p)) | stops_in(bytes_at(p + span));
		const Words places = (Words) ((bytes_at(p) == '"') & (bytes_at(p + 1) == *key.ptr) &
									  (bytes_at(p + span) == '"')) &
							 EACH_BYTE;

		if ((stops[0] | stops[1]) != 0)
			return -1;
		for (uint64_t left = places[0] | places[1] << 1; left != 0; left &= left - 1)
		{
			const int bit = __builtin_ctzll(left);
			const uint8_t *quote = p + bit / 8 + bit % 2 * 8;
			const uint8_t *at = quote + span + 1;

			if (quote <= done || !is_key((BfView){quote, span + 1}, key) ||
				bf_json_peek(&at, end) != ':')
				continue;
			if (n++ > 0)
				return -1;
			at++;
			if (!take(&at, end, value))
				return -1;
		}
		if (p == last)
			return n;
		done = p + sizeof(Bytes) - 1;
	}
}

/* The same by the marks of a short object. It takes one blank at most after a colon, and none
 * before a colon or a comma. */
static BF_JSON_INLINED int32_t
find_in_short(BfView object, BfView key, BfView *value)
{
	const uint8_t *text = object.ptr;
	const uint32_t span = key.len + 1;
	const uint32_t last = object.len - 1;
	uint64_t places;
	uint64_t ends;
	uint32_t at;
	BfJsonMarks m;

	if (object.len > BF_MARKED_BYTES_MAX || key.len == 0 || span >= object.len ||
		!bf_ascii_letter(*key.ptr) || !mark(text, text + object.len, *key.ptr, &m) ||
		m.stops != (UINT64_C(1) << last | 1))
		return -1;
	places = m.quotes & m.wanted >> 1 & m.quotes >> span;
	for (at = 0; places != 0; places &= places - 1)
	{
		const uint32_t first = (uint32_t) __builtin_ctzll(places) + 1;
		uint32_t same = 1;

		while (same < key.len && text[first + same] == key.ptr[same])
			same++;
		if (same < key.len || (uint32_t) __builtin_ctzll(m.quotes >> first) != key.len)
			continue;
		if (at > 0 || text[first + span] != ':')
			return -1;
		at = first + span + 1;
	}
	if (at == 0 || at >= last)
		return at == 0 ? 0 : -1;
	at += text[at] == ' ';
	ends = text[at] == '"' ? m.quotes >> at << 1 & ~UINT64_C(3) : (m.commas | m.stops) >> at;
	value->ptr = text + at;
	value->len = ends == 0 ? 0 : (uint32_t) __builtin_ctzll(ends);
	return value->len > 0 && text[at] > ' ' && text[at + value->len - 1] > ' ' ? 1 : -1;
}

static __attribute__((noinline)) int32_t
find_in_any(BfView object, BfView key, BfView *value)
{
	const uint8_t *at = object.ptr + 1;
	BfView name;
	BfView inner;
	int32_t n = find_in_flat(object, key, value);

	if (n >= 0)
		return n;
	n = 0;
	while (take(&at, object.ptr + object.len, &name) && take(&at, object.ptr + object.len, &inner))
		if (is_key(name, key))
		{
			*value = inner;
			n++;
		}
	return n;
}

int32_t
bf_json_find(BfView object, BfView key, BfView *value)
{
	const int32_t n = find_in_short(object, key, value);

	return n >= 0 ? n : find_in_any(object, key, value);
}

int64_t
bf_json_count(BfView array)
{
	const uint8_t *at = array.ptr + 1;
	BfView ignored;
	int64_t n = 0;

	while (take(&at, array.ptr + array.len, &ignored))
		n++;
	return n;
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

	while (same < inside.len && same < text.len && inside.ptr[same] == text.ptr[same] &&
		   text.ptr[same] != '\\')
		same++;
	for (const uint8_t *p = inside.ptr + same; inside.len > 0 && p < inside.ptr + inside.len;)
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
