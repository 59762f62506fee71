/*
 * read/flat/literal.c: the parts of arrays and composite values in a cell; see internal.h.
 *
 *   array   [ bounds "=" ] "{" [ ( array | part ) { "," ( array | part ) } ] "}"
 *   record  "(" part { "," part } ")"
 *
 * This is PostgreSQL's syntax. Quotes and backslashes protect characters in a part, and in a record
 * a quote can be doubled. A range is a record with other brackets. What breaks the syntax is left
 * for the server to refuse.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

typedef struct Part
{
	BfView raw;	 /* in the literal */
	BfView text; /* without quotes and escapes */
	const BfFlatLiteral *shape;
} Part;

/* From p to its end, with the text at `to`. false: a quote is not closed. */
static bool
take_part(const uint8_t *p, const uint8_t *end, bool in_array, uint8_t *to, Part *part)
{
	bool in_quotes = false;

	*part = (Part){.raw.ptr = p, .text.ptr = to};
	for (; p < end && (in_quotes || (*p != ',' && !(in_array && *p == '}'))); p++)
		if (p + 1 < end && (*p == '\\' || (in_quotes && !in_array && *p == '"' && p[1] == '"')))
			to[part->text.len++] = *++p;
		else if (*p == '"')
			in_quotes = !in_quotes;
		else
			to[part->text.len++] = *p;
	part->raw.len = (uint32_t) (p - part->raw.ptr);
	return !in_quotes;
}

static BfView
trimmed(BfView text)
{
	return bfi_cell_trimmed(&(BfiCell){.ptr = text.ptr, .len = text.len});
}

static bool
is_null(const Part *part, bool in_array)
{
	const BfView word = trimmed(part->raw);

	return in_array ? word.len == 4 && bf_ascii_same_bytes((const char *) word.ptr, "null", 4)
					: part->raw.len == 0;
}

/* Returns the number of parts that have something to respell. `room` is as long as the text. */
static size_t
find_parts(const BfFlatLiteral *shape, BfView text, uint8_t *room, Part *parts)
{
	const bool in_array = shape->content == BF_FLAT_ARRAY;
	const uint8_t *p = in_array ? memchr(text.ptr, '{', text.len) : text.ptr;
	const uint8_t *end = text.ptr + text.len - 1;
	size_t n = 0;

	for (int32_t i = 0; p != NULL && ++p < end && i < shape->n_parts; i += !in_array)
	{
		Part *part = &parts[n];

		if (in_array && (*p == '{' || *p == '}' || *p == ',' || bf_ascii_space(*p)))
			continue;
		if (!take_part(p, end, in_array, room + (p - text.ptr), part))
			return 0;
		p += part->raw.len;
		part->shape = &shape->parts[i];
		n += part->shape->content != BF_FLAT_AS_TYPED && !is_null(part, in_array);
	}
	return n;
}

static uint8_t *
put_quoted(uint8_t *to, BfView text)
{
	*to++ = '"';
	for (const uint8_t *p = text.ptr; p < text.ptr + text.len; *to++ = *p++)
		if (*p == '"' || *p == '\\')
			*to++ = '\\';
	*to++ = '"';
	return to;
}

static BfStatus
join_parts(BfArena *a, const Part *parts, size_t n, BfView *text, BfError *err)
{
	const uint8_t *from = text->ptr;
	const uint8_t *end = from + text->len;
	size_t bytes = text->len;
	uint8_t *to;

	for (const Part *part = parts; part < parts + n; part++)
		bytes += 2 * (size_t) part->text.len + 2;
	BF_NEW_RAW(a, to, bytes, err);
	text->ptr = to;
	for (const Part *part = parts; part < parts + n; part++)
	{
		memcpy(to, from, (size_t) (part->raw.ptr - from));
		to = put_quoted(to + (part->raw.ptr - from), part->text);
		from = part->raw.ptr + part->raw.len;
	}
	memcpy(to, from, (size_t) (end - from));
	text->len = (uint32_t) (to + (end - from) - text->ptr);
	return BF_OK;
}

BfStatus
bfi_literal_visit(BfiFlatColumn *c, const BfFlatLiteral *shape, BfiVisitor visit, BfView *text,
				  BfError *err)
{
	BfArena *a = c->put.source->of_batch;
	size_t n = 1;
	uint8_t *room;
	Part *parts;

	*text = trimmed(*text);
	if (shape->n_parts == 0)
		return visit(c, shape->content, text, err);
	if (text->len < 2)
		return BF_OK;
	for (const uint8_t *p = text->ptr; p < text->ptr + text->len; p++)
		n += *p == ',' || *p == '}';
	BF_NEW_RAW(a, parts, n, err);
	BF_NEW_RAW(a, room, text->len, err);
	n = find_parts(shape, *text, room, parts);
	for (Part *part = parts; part < parts + n; part++)
		BF_TRY(bfi_literal_visit(c, part->shape, visit, &part->text, err));
	return join_parts(a, parts, n, text, err);
}
