/*
 * base/json_pick.c: see json_pick.h. Each function takes where its piece begins and returns where
 * it ends, or NULL to decline.
 */
#include "base/json_pick.h"

#include "base/ascii.h"

#define INLINED inline __attribute__((always_inline))
#define EACH_BYTE(b) (UINT64_C(0x0101010101010101) * (b))

typedef struct Picker
{
	const uint8_t *end;
	BfJsonNode *next;
	BfJsonNode *limit;
	int depth;
} Picker;

static const BfMembers all;
static const uint8_t escapes[256] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',	['b'] = '\b',
									 ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};

static INLINED const BfMembers *
find_member(const BfMembers *of, BfView name)
{
	for (int32_t i = 0; i < of->n; i++)
	{
		const BfMembers *m = &of->list[i];
		uint32_t same = 0;

		if (m->name.len != name.len)
			continue;
		while (same < name.len && m->name.ptr[same] == name.ptr[same])
			same++;
		if (same == name.len)
			return m;
	}
	return of->n == 0 ? &all : NULL;
}

const BfMembers *
bf_members_find(const BfMembers *of, BfView name)
{
	BF_ASSERT(of->n == 0 || of->list != NULL);
	return find_member(of, name);
}

/* Moves to the next byte that is no blank and tells it; 0 at the end. */
static INLINED uint8_t
peek(const uint8_t **p, const uint8_t *end)
{
	for (; BF_LIKELY(*p < end); ++*p)
		if (BF_LIKELY(**p > ' ') || (**p != ' ' && **p != '\n' && **p != '\t' && **p != '\r'))
			return **p;
	return 0;
}

/* The next quote, backslash or control character. Of the bytes that borrow, the first is one. */
static INLINED const uint8_t *
plain_run(const uint8_t *p, const uint8_t *end)
{
	for (; BF_LIKELY(end - p >= 8); p += 8)
	{
		uint64_t w = bf_load64le(p);
		/* With this bit flipped a quote is a blank, and control characters are below it still. */
		uint64_t found =
			(((w ^ EACH_BYTE(2)) - EACH_BYTE(' ' + 1)) | ((w ^ EACH_BYTE('\\')) - EACH_BYTE(1))) &
			~w & EACH_BYTE(0x80);

		if (found != 0)
			return p + (unsigned) __builtin_ctzll(found) / 8;
	}
	while (p < end && *p != '"' && *p != '\\' && *p >= ' ')
		p++;
	return p;
}

static INLINED const uint8_t *
string(const uint8_t *p, const uint8_t *end, BfJsonNode *out)
{
	BF_ASSERT(p < end && *p == '"');
	out->kind = BF_JSON_STRING;
	out->text.ptr = ++p;
	for (p = plain_run(p, end); BF_UNLIKELY(p == end || *p != '"'); p = plain_run(p + 2, end))
	{
		if (end - p < 2 || *p != '\\' || escapes[p[1]] == 0)
			return NULL;
		out->kind = BF_JSON_ESCAPED;
	}
	out->text.len = (uint32_t) (p - out->text.ptr);
	return p + 1;
}

static INLINED const uint8_t *
digits(const uint8_t *start, const uint8_t *end, int most)
{
	const uint8_t *p = start;

	while (p < end && bf_ascii_digit(*p))
		p++;
	return p == start || p - start > most ? NULL : p;
}

static INLINED const uint8_t *
number(const uint8_t *start, const uint8_t *end, BfJsonNode *out)
{
	const uint8_t *p = start + (*start == '-');

	p = p < end && *p == '0' ? p + 1 : digits(p, end, BF_JSON_NUMBER_BYTES_MAX);
	if (p != NULL && p < end && *p == '.')
		p = digits(p + 1, end, BF_JSON_NUMBER_BYTES_MAX);
	if (p != NULL && end - p > 1 && (*p == 'e' || *p == 'E'))
		p = digits(p + 1 + (p[1] == '-' || p[1] == '+'), end, 3);
	if (p == NULL || p - start > BF_JSON_NUMBER_BYTES_MAX)
		return NULL;
	out->kind = BF_JSON_NUMBER;
	out->text = (BfView){start, (uint32_t) (p - start)};
	return p;
}

static INLINED const uint8_t *
word(const uint8_t *p, const uint8_t *end, const char *letters, BfJsonKind kind, BfJsonNode *out)
{
	size_t n = strlen(letters);

	out->kind = kind;
	return (size_t) (end - p) >= n && memcmp(p, letters, n) == 0 ? p + n : NULL;
}

static const uint8_t *container(Picker *k, const uint8_t *p, const BfMembers *wanted);

static INLINED const uint8_t *
value(Picker *k, const uint8_t *p, const uint8_t *end, const BfMembers *wanted, BfJsonNode *out)
{
	uint8_t c = peek(&p, end);

	if (c == '"')
		return string(p, end, out);
	if (c <= '9')
		return c == 0 ? NULL : number(p, end, out);
	if (c == '{' || c == '[')
	{
		out->kind = c == '{' ? BF_JSON_OBJECT : BF_JSON_ARRAY;
		return container(k, p, wanted);
	}
	return c == 't'	  ? word(p, end, "true", BF_JSON_TRUE, out)
		   : c == 'f' ? word(p, end, "false", BF_JSON_FALSE, out)
					  : word(p, end, "null", BF_JSON_NULL, out);
}

static const uint8_t *
wanted_value(Picker *k, const uint8_t *p, BfView name, const BfMembers *wanted)
{
	BfJsonNode *node = k->next;

	BF_ASSERT(node <= k->limit && wanted != NULL);
	if (node == k->limit)
		return NULL;
	k->next++;
	p = value(k, p, k->end, wanted, node);
	node->name = name;
	node->n_nodes = (int32_t) (k->next - node);
	return p;
}

/* wanted = NULL: it is only checked. */
static const uint8_t *
container(Picker *k, const uint8_t *p, const BfMembers *wanted)
{
	const uint8_t *end = k->end;
	const uint8_t close = *p++ == '{' ? '}' : ']';

	if (peek(&p, end) == close)
		return p + 1;
	if (++k->depth > BF_JSON_DEPTH_MAX)
		return NULL;
	for (;; p++)
	{
		const BfMembers *part = wanted == NULL ? NULL : &all;
		BfJsonNode name = {0};
		BfJsonNode ignored;

		if (close == '}')
		{
			if (peek(&p, end) != '"' || (p = string(p, end, &name)) == NULL ||
				peek(&p, end) != ':' || (wanted != NULL && name.kind == BF_JSON_ESCAPED))
				return NULL;
			part = wanted == NULL ? NULL : find_member(wanted, name.text);
			p++;
		}
		p = part == NULL ? value(k, p, end, NULL, &ignored) : wanted_value(k, p, name.text, part);
		if (p == NULL || peek(&p, end) != ',')
			break;
	}
	k->depth--;
	return p != NULL && p < end && *p == close ? p + 1 : NULL;
}

bool
bf_json_pick(BfView text, const BfMembers *wanted, BfJsonNode *nodes)
{
	Picker k = {.next = nodes, .limit = nodes + BF_JSON_NODES_MAX};
	const uint8_t *p;

	if (text.len == 0 || text.len > BF_JSON_BYTES_MAX)
		return false;
	k.end = text.ptr + text.len;
	p = wanted_value(&k, text.ptr, (BfView){NULL, 0}, wanted);
	BF_ASSERT(p == NULL || (p <= k.end && k.depth == 0));
	return p != NULL && peek(&p, k.end) == 0 && p == k.end;
}

uint8_t *
bf_json_unescape(BfView text, uint8_t *to)
{
	for (uint32_t i = 0; i < text.len; i++)
	{
		BF_ASSERT(text.ptr[i] != '\\' || i + 1 < text.len);
		*to++ = text.ptr[i] == '\\' ? escapes[text.ptr[++i]] : text.ptr[i];
	}
	return to;
}
