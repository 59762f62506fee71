/*
 * json/jsonb.c: see jsonb.h.
 */
#include "json/jsonb.h"

#include <string.h>

#include "json/stored_order.h"
#include "vec/server_numeric.h"

/* Beside its text: two entries, padding, and a numeric or a container's header. */
#define NODE_BYTES (3 * sizeof(uint32_t) + BF_SERVER_NUMERIC_BYTES)

static void
put_padding(char **to)
{
	memset(*to, 0, sizeof(uint32_t));
	*to += -(uintptr_t) *to % sizeof(uint32_t);
}

static void
put_word(char *words, uint32_t i, uint32_t word)
{
	memcpy(words + i * sizeof word, &word, sizeof word);
}

static BfStatus
put_number(BfView text, BfJsonbNumber any_number, char **to, BfError *err)
{
	const size_t bytes = bf_server_numeric_of_short(*to, text);

	*to += bytes;
	return bytes > 0 ? BF_OK : any_number(text, to, err);
}

/* `parts` has room for a pointer to each node in it. */
static BfStatus
put_container(const BfJsonNode *node, const BfJsonNode **parts, BfJsonbNumber any_number,
			  char **end, BfError *err)
{
	static const uint32_t types[] = {
		[BF_JSON_NULL] = BF_JSONB_NULL,		  [BF_JSON_FALSE] = BF_JSONB_FALSE,
		[BF_JSON_TRUE] = BF_JSONB_TRUE,		  [BF_JSON_NUMBER] = BF_JSONB_NUMERIC,
		[BF_JSON_STRING] = BF_JSONB_STRING,	  [BF_JSON_ESCAPED] = BF_JSONB_STRING,
		[BF_JSON_ARRAY] = BF_JSONB_CONTAINER, [BF_JSON_OBJECT] = BF_JSONB_CONTAINER,
	};
	const uint32_t n = bf_json_stored_parts(node, parts);
	const uint32_t n_names = node->kind == BF_JSON_OBJECT ? n : 0;
	char *const header = *end;
	char *const entries = header + sizeof(uint32_t);
	char *const data = entries + (n_names + n) * sizeof(uint32_t);
	char *to = data;

	put_word(header, 0, n | (node->kind == BF_JSON_OBJECT ? BF_JSONB_OBJECT : BF_JSONB_ARRAY));
	for (uint32_t i = 0; i < n_names + n; i++)
	{
		const BfJsonNode *p = parts[i < n_names ? i : i - n_names];
		const BfJsonKind kind = i < n_names ? BF_JSON_STRING : p->kind;
		const BfView *text = i < n_names ? &p->name : &p->text;
		const char *start = to;

		if (kind == BF_JSON_STRING)
			to = (char *) memcpy(to, text->ptr, text->len) + text->len;
		else if (kind == BF_JSON_ESCAPED)
			to = (char *) bf_json_unescape(*text, (uint8_t *) to);
		else if (kind == BF_JSON_NUMBER)
		{
			put_padding(&to);
			BF_TRY(put_number(*text, any_number, &to, err));
		}
		else if (types[kind] == BF_JSONB_CONTAINER)
		{
			put_padding(&to);
			BF_TRY(put_container(p, parts + n, any_number, &to, err));
		}
		put_word(entries, i,
				 types[kind] | (i % BF_JSONB_STRIDE == 0 ? (uint32_t) (to - data) | BF_JSONB_HAS_END
														 : (uint32_t) (to - start)));
	}
	*end = to;
	return BF_OK;
}

size_t
bf_jsonb_room(const BfJsonNode *nodes, BfView text)
{
	return (text.len + (size_t) nodes->n_nodes * NODE_BYTES + 7) / 8 * 8;
}

BfStatus
bf_jsonb_write(const BfJsonNode *nodes, BfJsonbNumber any_number, char **to, BfError *err)
{
	const BfJsonNode *parts[BF_JSON_NODES_MAX];

	BF_ASSERT((uintptr_t) *to % sizeof(uint32_t) == 0 && nodes->kind >= BF_JSON_ARRAY);
	return put_container(nodes, parts, any_number, to, err);
}
