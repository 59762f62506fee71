/*
 * json/picker.c: finds the members of a tree in documents; see members.h.
 *
 * Each function takes the place where its value begins and returns the place where it ends, or NULL
 * to decline.
 */
#include "json/members.h"

#include "base/json_tokens.h"
#include "json/walk.h"

#define DEPTH_MAX 200
#define ESCAPED_KEY_BYTES_MAX 1024

typedef struct Seen
{
	uint64_t lengths;  /* a bit for the length of each name inside the node, modulo 64 */
	uint64_t document; /* the last one that had the node */
	bool met_others;
} Seen;

struct BfMemberPicker
{
	const BfMemberTree *tree;
	Seen *seen;		/* by node */
	int32_t *slots; /* nodes by the hash of their parent and name; 0: free */
	uint32_t mask;
	uint64_t document;
	const uint8_t *end;
	BfMemberHit *hits;
	int32_t n_hits;
	uint8_t key[ESCAPED_KEY_BYTES_MAX];
};

static inline uint32_t
hash_of(int32_t parent, BfView name)
{
	const uint64_t factor = UINT64_C(0x9e3779b97f4a7c15);
	uint64_t h = ((uint64_t) parent << 32 | name.len) * factor;

	if (name.len >= 8)
	{
		for (uint32_t i = 0; i + 8 < name.len; i += 8)
			h = ((h ^ h >> 32) + bf_load64le(name.ptr + i)) * factor;
		h ^= bf_load64le(name.ptr + name.len - 8);
	}
	else if (name.len >= 4)
		h ^= bf_load32le(name.ptr) | (uint64_t) bf_load32le(name.ptr + name.len - 4) << 32;
	else if (name.len > 0)
		h ^= name.ptr[0] | (uint32_t) name.ptr[name.len / 2] << 8 |
			 (uint32_t) name.ptr[name.len - 1] << 16;
	return (uint32_t) ((h ^ h >> 32) * factor >> 32);
}

BfStatus
bf_member_picker_new(BfArena *a, const BfMemberTree *tree, BfMemberPicker **out, BfError *err)
{
	BfMemberPicker *p;

	BF_NEW(a, p, 1, err);
	p->tree = tree;
	for (p->mask = 15; p->mask < 4 * (uint32_t) tree->n;)
		p->mask = 2 * p->mask + 1;
	BF_NEW(a, p->seen, tree->n, err);
	BF_NEW(a, p->hits, tree->n, err);
	BF_NEW(a, p->slots, p->mask + 1, err);
	for (int32_t i = 1; i < tree->n; i++)
	{
		const BfMemberNode *node = &tree->nodes[i];
		uint32_t at = hash_of(node->parent, node->name);

		while (p->slots[at & p->mask] != 0)
			at++;
		p->slots[at & p->mask] = i;
		p->seen[node->parent].lengths |= UINT64_C(1) << node->name.len % 64;
	}
	*out = p;
	return BF_OK;
}

/* Returns 0 if the tree lacks the name. */
static inline int32_t
find(const BfMemberPicker *p, int32_t parent, BfView name)
{
	if ((p->seen[parent].lengths >> name.len % 64 & 1) == 0)
		return 0;
	for (uint32_t at = hash_of(parent, name);; at++)
	{
		const int32_t i = p->slots[at & p->mask];

		if (i == 0 ||
			(p->tree->nodes[i].parent == parent && bf_view_equal(p->tree->nodes[i].name, name)))
			return i;
	}
}

/* Most documents have one blank after a comma or a colon, or none. */
static BF_JSON_INLINED uint8_t
peek_behind(const uint8_t **at, const uint8_t *end)
{
	*at += 1 + (end - *at > 1 && (*at)[1] == ' ');
	return bf_json_peek(at, end);
}

static const uint8_t *skip_container(const uint8_t *at, const uint8_t *end, int depth);

static BF_JSON_INLINED const uint8_t *
skip_value(uint8_t first, const uint8_t *at, const uint8_t *end, int depth)
{
	BfJsonNode ignored;

	return (first | ' ') == '{' ? skip_container(at, end, depth + 1)
								: bf_json_scalar_token(first, at, end, true, &ignored);
}

static const uint8_t *
skip_container(const uint8_t *at, const uint8_t *end, int depth)
{
	const uint8_t close = *at == '{' ? '}' : ']';
	uint8_t c = peek_behind(&at, end);

	if (c == close || depth > DEPTH_MAX)
		return c == close ? at + 1 : NULL;
	for (;; c = peek_behind(&at, end))
	{
		BfJsonNode key;

		if (close == '}')
		{
			if (c != '"' || (at = bf_json_string_token(at, end, true, &key)) == NULL ||
				bf_json_peek(&at, end) != ':')
				return NULL;
			c = peek_behind(&at, end);
		}
		if ((at = skip_value(c, at, end, depth)) == NULL)
			return NULL;
		if ((c = bf_json_peek(&at, end)) != ',')
			return c == close ? at + 1 : NULL;
	}
}

static const uint8_t *pick_object(BfMemberPicker *p, int32_t node, const uint8_t *at, int depth);

static BF_JSON_INLINED const uint8_t *
pick_value(BfMemberPicker *p, int32_t node, uint8_t first, const uint8_t *at, int depth)
{
	BfMemberHit *hit;
	const uint8_t *behind;

	if (p->seen[node].document == p->document)
		return NULL;
	p->seen[node].document = p->document;
	hit = &p->hits[p->n_hits++];
	*hit = (BfMemberHit){node, bf_member_object};
	if (first == '{' && !p->tree->nodes[node].whole)
		return pick_object(p, node, at, depth + 1);
	behind = skip_value(first, at, p->end, depth);
	hit->text = (BfView){at, behind == NULL ? 0 : (uint32_t) (behind - at)};
	return behind;
}

static const uint8_t *
pick_object(BfMemberPicker *p, int32_t node, const uint8_t *at, int depth)
{
	const uint8_t *end = p->end;
	uint8_t c = peek_behind(&at, end);

	if (c == '}' || depth > DEPTH_MAX)
		return c == '}' ? at + 1 : NULL;
	for (;; c = peek_behind(&at, end))
	{
		BfJsonNode key;
		int32_t inner;

		if (c != '"' || (at = bf_json_string_token(at, end, true, &key)) == NULL ||
			bf_json_peek(&at, end) != ':')
			return NULL;
		if (BF_UNLIKELY(key.kind == BF_JSON_ESCAPED))
		{
			if (key.text.len + 2 > sizeof p->key)
				return NULL;
			key.text = bf_json_string((BfView){key.text.ptr - 1, key.text.len + 2}, p->key);
		}
		inner = find(p, node, key.text);
		p->seen[node].met_others |= inner == 0;
		c = peek_behind(&at, end);
		at = inner == 0 ? skip_value(c, at, end, depth) : pick_value(p, inner, c, at, depth);
		if (at == NULL)
			return NULL;
		if ((c = bf_json_peek(&at, end)) != ',')
			return c == '}' ? at + 1 : NULL;
	}
}

int32_t
bf_member_pick(BfMemberPicker *p, BfView text, const BfMemberHit **hits)
{
	const uint8_t *at = text.ptr;
	uint8_t first;

	*hits = p->hits;
	if (text.len == 0)
		return 0;
	p->document++;
	p->n_hits = 0;
	p->end = text.ptr + text.len;
	first = bf_json_peek(&at, p->end);
	at = pick_value(p, 0, first, at, 0);
	return at != NULL && bf_json_peek(&at, p->end) == 0 && at == p->end ? p->n_hits : 0;
}

bool
bf_json_is_supported(BfView text)
{
	const uint8_t *at = text.ptr;
	uint8_t first;

	if (text.len == 0)
		return false;
	first = bf_json_peek(&at, text.ptr + text.len);
	at = skip_value(first, at, text.ptr + text.len, 0);
	return at != NULL && bf_json_peek(&at, text.ptr + text.len) == 0 && at == text.ptr + text.len;
}

bool
bf_member_picker_saw_other_keys(const BfMemberPicker *p, int32_t node)
{
	return p->seen[node].met_others;
}
