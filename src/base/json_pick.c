/*
 * base/json_pick.c: see json_pick.h. Each function takes where its piece begins and returns where
 * it ends, or NULL to decline.
 */
#include "base/json_pick.h"

#include "base/json_tokens.h"

typedef struct Picker
{
	const uint8_t *end;
	BfJsonNode *next;
	BfJsonNode *limit;
	int depth;
} Picker;

static const BfMembers all;
const uint8_t bf_json_escapes[256] = {['"'] = '"',	['\\'] = '\\', ['/'] = '/',	 ['b'] = '\b',
									  ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};

static BF_JSON_INLINED const BfMembers *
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

static const uint8_t *container(Picker *k, const uint8_t *p, const BfMembers *wanted);

static BF_JSON_INLINED const uint8_t *
value(Picker *k, const uint8_t *p, const uint8_t *end, const BfMembers *wanted, BfJsonNode *out)
{
	uint8_t c = bf_json_peek(&p, end);

	if (c == '{' || c == '[')
	{
		out->kind = c == '{' ? BF_JSON_OBJECT : BF_JSON_ARRAY;
		return container(k, p, wanted);
	}
	return bf_json_scalar_token(c, p, end, false, out);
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

	if (bf_json_peek(&p, end) == close)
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
			if (bf_json_peek(&p, end) != '"' ||
				(p = bf_json_string_token(p, end, false, &name)) == NULL ||
				bf_json_peek(&p, end) != ':' || (wanted != NULL && name.kind == BF_JSON_ESCAPED))
				return NULL;
			part = wanted == NULL ? NULL : find_member(wanted, name.text);
			p++;
		}
		p = part == NULL ? value(k, p, end, NULL, &ignored) : wanted_value(k, p, name.text, part);
		if (p == NULL || bf_json_peek(&p, end) != ',')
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
	return p != NULL && bf_json_peek(&p, k.end) == 0 && p == k.end;
}

uint8_t *
bf_json_unescape(BfView text, uint8_t *to)
{
	for (uint32_t i = 0; i < text.len; i++)
	{
		BF_ASSERT(text.ptr[i] != '\\' || i + 1 < text.len);
		*to++ = text.ptr[i] == '\\' ? bf_json_escapes[text.ptr[++i]] : text.ptr[i];
	}
	return to;
}
