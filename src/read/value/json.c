/* JSON text (RFC 8259) as nodes. Numbers stay text: none passes through a double. */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/json_tokens.h"

#define DEPTH_MAX 128
#define ESCAPES "\"\\/bfnrt"
#define ESCAPED "\"\\/\b\f\n\r\t"

_Static_assert(sizeof ESCAPES == sizeof ESCAPED, "each escape has its character");

#define EXPECT(c, cond, err) \
	BF_DATA(err, cond, -1, "invalid JSON at byte %lld", (long long) bf_cursor_offset(c))

static bool
take(BfCursor *c, const char *word)
{
	size_t n = strlen(word);

	BF_ASSERT(c->pos <= c->end);
	if (bf_cursor_left(c) < n || memcmp(c->pos, word, n) != 0)
		return false;
	c->pos += n;
	return true;
}

static void
skip_blanks(BfCursor *c)
{
	while (c->pos < c->end &&
		   (*c->pos == ' ' || *c->pos == '\n' || *c->pos == '\t' || *c->pos == '\r'))
		c->pos++;
}

static bool
take_digits(BfCursor *c)
{
	const uint8_t *start = c->pos;

	while (c->pos < c->end && bf_ascii_digit(*c->pos))
		c->pos++;
	return c->pos > start;
}

size_t
bfi_json_number(BfView text)
{
	BfCursor c = bf_cursor(text.ptr, text.len, 0);

	take(&c, "-");
	if ((!take(&c, "0") && !take_digits(&c)) || (take(&c, ".") && !take_digits(&c)))
		return 0;
	if (take(&c, "e") || take(&c, "E"))
	{
		const uint8_t *exponent;

		if (!take(&c, "+"))
			take(&c, "-");
		exponent = c.pos;
		/* No type of a column has much more. */
		if (!take_digits(&c) || c.pos - exponent > 4)
			return 0;
	}
	return (size_t) (c.pos - c.start);
}

/* Four hexadecimal digits; -1 = there are none. */
static int32_t
take_unit(BfCursor *c)
{
	int32_t unit = 0;

	for (int i = 0; i < 4; i++)
	{
		if (c->pos == c->end || bf_ascii_hex(*c->pos) < 0)
			return -1;
		unit = unit * 16 + bf_ascii_hex(*c->pos++);
	}
	return unit;
}

/* From behind the opening quote. */
static bool
take_string(BfCursor *c)
{
	while ((c->pos = bf_json_plain_run(c->pos, c->end)) < c->end)
	{
		uint8_t b = *c->pos++;

		if (b == '"' || b < 0x20)
			return b == '"';
		if (take(c, "u")
				? take_unit(c) < 0
				: c->pos == c->end || memchr(ESCAPES, *c->pos++, sizeof ESCAPES - 1) == NULL)
			return false;
	}
	return false;
}

uint8_t *
bfi_utf8_put(uint8_t *to, int32_t code)
{
	static const uint8_t lead[] = {0, 0xc0, 0xe0, 0xf0};
	int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	BF_ASSERT(code > 0 && code <= 0x10ffff);
	*to++ = (uint8_t) (lead[more] | code >> 6 * more);
	while (more-- > 0)
		*to++ = (uint8_t) (0x80 | (code >> 6 * more & 0x3f));
	return to;
}

BfStatus
bfi_json_unescape(BfArena *a, BfView text, BfView *out, BfError *err)
{
	BfCursor c = bf_cursor(text.ptr, text.len, 0);
	uint8_t *to;

	*out = text;
	if (memchr(text.ptr, '\\', text.len) == NULL)
		return BF_OK;
	BF_NEW_RAW(a, to, text.len, err);
	out->ptr = to;
	while (c.pos < c.end)
		if (take(&c, "\\u"))
		{
			int32_t code = take_unit(&c);
			int32_t low = code >> 10 == 0x36 && take(&c, "\\u") ? take_unit(&c) : 0;

			BF_ASSERT(code >= 0 && low >= 0);
			if (low >> 10 == 0x37)
				code = 0x10000 + ((code & 0x3ff) << 10) + (low & 0x3ff);
			BF_DATA(err, code != 0 && code >> 11 != 0x1b, -1,
					"text has U+0000, or half a surrogate pair");
			to = bfi_utf8_put(to, code);
		}
		else if (take(&c, "\\"))
			*to++ = (uint8_t) ESCAPED[strcspn(ESCAPES, (char[]){(char) *c.pos++, 0})];
		else
			*to++ = *c.pos++;
	out->len = (uint32_t) (to - out->ptr);
	BF_ASSERT(out->len < text.len);
	return BF_OK;
}

BfStatus
bfi_json_string(BfArena *a, const BfJsonNode *n, BfView *out, BfError *err)
{
	BF_ASSERT(n->kind == BF_JSON_STRING && n->text.len >= 2);
	return bfi_json_unescape(a, (BfView){n->text.ptr + 1, n->text.len - 2}, out, err);
}

static BfStatus
parse_name(BfArena *a, BfCursor *c, BfView *name, BfError *err)
{
	const uint8_t *start;

	skip_blanks(c);
	start = c->pos;
	EXPECT(c, take(c, "\"") && take_string(c), err);
	BF_TRY(bfi_json_unescape(a, (BfView){start + 1, (uint32_t) (c->pos - start - 2)}, name, err));
	skip_blanks(c);
	EXPECT(c, take(c, ":"), err);
	return BF_OK;
}

/* A scalar, or the bracket of a container. */
static bool
take_token(BfCursor *c, BfJsonKind *kind)
{
	size_t n;

	switch (c->pos < c->end ? *c->pos : 0)
	{
		case '{': *kind = BF_JSON_OBJECT; return take(c, "{");
		case '[': *kind = BF_JSON_ARRAY; return take(c, "[");
		case '"': *kind = BF_JSON_STRING; return take(c, "\"") && take_string(c);
		case 'n': *kind = BF_JSON_NULL; return take(c, "null");
		case 't': *kind = BF_JSON_TRUE; return take(c, "true");
		case 'f': *kind = BF_JSON_FALSE; return take(c, "false");
		default: *kind = BF_JSON_NUMBER;
	}
	n = bfi_json_number((BfView){c->pos, (uint32_t) bf_cursor_left(c)});
	c->pos += n;
	return n > 0 || take(c, "NaN") || take(c, "Infinity") || take(c, "-Infinity");
}

/*
 * A shortcut for members whose names have no escape and whose values are scalars. It takes as many
 * as there are and the buffer has room for, and stops before the comma or brace behind the last.
 * Returns false if it has taken none.
 */
static bool
take_plain_members(BfCursor *c, BfBuffer *nodes)
{
	const uint8_t *const end = c->end;
	const uint8_t *p = c->pos;
	const uint8_t *taken = NULL;
	size_t len = nodes->len;

	for (uint8_t next = ','; next == ',' && nodes->cap - len >= sizeof(BfJsonNode); p++)
	{
		BfJsonNode *n = (BfJsonNode *) (void *) (nodes->data + len);
		const uint8_t *start;
		BfJsonNode token;

		if (bf_json_peek(&p, end) != '"' ||
			(p = bf_json_string_token(p, end, false, &token)) == NULL ||
			token.kind != BF_JSON_STRING || bf_json_peek(&p, end) != ':')
			break;
		n->name = token.text;
		p++;
		next = bf_json_peek(&p, end);
		if ((p = bf_json_scalar_token(next, start = p, end, false, &token)) == NULL)
			break;
		n->text = (BfView){start, (uint32_t) (p - start)};
		n->kind = token.kind == BF_JSON_ESCAPED ? BF_JSON_STRING : token.kind;
		n->n_nodes = 1;
		next = bf_json_peek(&p, end);
		if (next != ',' && next != '}')
			break;
		taken = p;
		len += sizeof *n;
	}
	nodes->len = len;
	c->pos = taken != NULL ? taken : c->pos;
	return taken != NULL;
}

static BfStatus
parse_value(BfArena *a, BfCursor *c, BfView name, int depth, BfBuffer *nodes, BfError *err)
{
	BfJsonNode node = {.name = name};
	size_t at = nodes->len;

	BF_ASSERT(at % sizeof node == 0);
	BF_DATA(err, depth <= DEPTH_MAX, -1, "JSON is nested deeper than %d levels", DEPTH_MAX);
	BF_TRY(bf_buffer_append(nodes, &node, sizeof node, err));
	skip_blanks(c);
	node.text.ptr = c->pos;
	EXPECT(c, take_token(c, &node.kind), err);
	if (node.kind == BF_JSON_ARRAY || node.kind == BF_JSON_OBJECT)
	{
		skip_blanks(c);
		for (bool first = true; !(node.kind == BF_JSON_ARRAY ? take(c, "]") : take(c, "}"));
			 first = false)
		{
			EXPECT(c, first || take(c, ","), err);
			if (node.kind == BF_JSON_OBJECT && depth < DEPTH_MAX && take_plain_members(c, nodes))
				continue;
			if (node.kind == BF_JSON_OBJECT)
				BF_TRY(parse_name(a, c, &name, err));
			BF_TRY(parse_value(a, c, name, depth + 1, nodes, err));
		}
	}
	node.text.len = (uint32_t) (c->pos - node.text.ptr);
	node.n_nodes = (int32_t) ((nodes->len - at) / sizeof node);
	memcpy(nodes->data + at, &node, sizeof node);
	skip_blanks(c);
	return BF_OK;
}

BfStatus
bfi_json_parse_at(BfArena *a, BfCursor *c, BfBuffer *nodes, const BfJsonNode **root, BfError *err)
{
	nodes->len = 0;
	BF_TRY(parse_value(a, c, (BfView){NULL, 0}, 0, nodes, err));
	*root = (const BfJsonNode *) (const void *) nodes->data;
	BF_ASSERT((size_t) (*root)->n_nodes * sizeof **root == nodes->len);
	return BF_OK;
}

BfStatus
bfi_json_parse_first(BfArena *a, BfView *text, BfBuffer *nodes, const BfJsonNode **root,
					 BfError *err)
{
	BfCursor c = bf_cursor(text->ptr, text->len, 0);

	take(&c, "\xef\xbb\xbf");
	BF_TRY(bfi_json_parse_at(a, &c, nodes, root, err));
	*text = (BfView){c.pos, (uint32_t) bf_cursor_left(&c)};
	return BF_OK;
}

BfStatus
bfi_json_parse(BfArena *a, BfView text, BfBuffer *nodes, const BfJsonNode **root, BfError *err)
{
	BfView rest = text;

	BF_TRY(bfi_json_parse_first(a, &rest, nodes, root, err));
	BF_DATA(err, rest.len == 0, -1, "invalid JSON at byte %u", text.len - rest.len);
	return BF_OK;
}

const BfJsonNode *
bfi_json_member(const BfJsonNode *object, const char *name)
{
	const BfJsonNode *exact = NULL, *alike = NULL;
	size_t n = strlen(name);

	if (object == NULL || object->kind != BF_JSON_OBJECT)
		return NULL;
	for (const BfJsonNode *m = object + 1; m < object + object->n_nodes; m += m->n_nodes)
		if (m->name.len == n && memcmp(m->name.ptr, name, n) == 0)
			exact = m;
		else if (m->name.len == n && exact == NULL &&
				 bf_ascii_same_bytes((const char *) m->name.ptr, name, n))
			alike = m;
	return exact != NULL ? exact : alike;
}

const BfJsonNode *
bfi_json_spelled(const BfJsonNode *object, const char *name, bool is_exact)
{
	const BfJsonNode *m = bfi_json_member(object, name);

	return m != NULL && is_exact && bfi_differs_in_case(name, m->name) ? NULL : m;
}

bool
bfi_json_is_string(const BfJsonNode *n, const char *text)
{
	return n != NULL && n->kind == BF_JSON_STRING && n->text.len == strlen(text) + 2 &&
		   memcmp(n->text.ptr + 1, text, n->text.len - 2) == 0;
}
