/*
 * pg/convert/jsonb_out.c: see jsonb_out.h.
 */
#include "pg/convert/jsonb_out.h"

#include "utils/fmgrprotos.h"
#include "utils/jsonb.h"

#include "json/stored_order.h"
#include "vec/server_numeric.h"

/* Beside its text: two entries, padding, and a numeric or a container's header. */
#define NODE_BYTES (3 * sizeof(JEntry) + BF_SERVER_NUMERIC_BYTES)

static char *
put_padding(char *to)
{
	memset(to, 0, sizeof(int32));
	return (char *) INTALIGN(to);
}

static char *
put_any_number(BfView text, char *to)
{
	char digits[BF_JSON_NUMBER_BYTES_MAX + 1] = "";
	Numeric n;

	Assert(text.len < sizeof digits);
	memcpy(digits, text.ptr, text.len);
	n = DatumGetNumeric(DirectFunctionCall3(numeric_in, CStringGetDatum(digits),
											ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1)));
	to = (char *) memcpy(to, n, VARSIZE(n)) + VARSIZE(n);
	pfree(n);
	return to;
}

static char *
put_number(BfView text, char *to)
{
	const size_t bytes = bf_server_numeric_of_short(to, text);

	return bytes > 0 ? to + bytes : put_any_number(text, to);
}

/* `parts` has room for a pointer to each node in it. */
static char *
put_container(const BfJsonNode *node, const BfJsonNode **parts, char *to)
{
	static const JEntry types[] = {
		[BF_JSON_NULL] = JENTRY_ISNULL,		  [BF_JSON_FALSE] = JENTRY_ISBOOL_FALSE,
		[BF_JSON_TRUE] = JENTRY_ISBOOL_TRUE,  [BF_JSON_NUMBER] = JENTRY_ISNUMERIC,
		[BF_JSON_STRING] = JENTRY_ISSTRING,	  [BF_JSON_ESCAPED] = JENTRY_ISSTRING,
		[BF_JSON_ARRAY] = JENTRY_ISCONTAINER, [BF_JSON_OBJECT] = JENTRY_ISCONTAINER,
	};
	JsonbContainer *c = (JsonbContainer *) to;
	uint32 n = bf_json_stored_parts(node, parts);
	uint32 n_names = node->kind == BF_JSON_OBJECT ? n : 0;
	char *data = to = (char *) (c->children + n_names + n);

	c->header = n | (node->kind == BF_JSON_OBJECT ? JB_FOBJECT : JB_FARRAY);
	for (uint32 i = 0; i < n_names + n; i++)
	{
		const BfJsonNode *p = parts[i < n_names ? i : i - n_names];
		BfJsonKind kind = i < n_names ? BF_JSON_STRING : p->kind;
		const BfView *text = i < n_names ? &p->name : &p->text;
		char *start = to;

		if (kind == BF_JSON_STRING)
			to = (char *) memcpy(to, text->ptr, text->len) + text->len;
		else if (kind == BF_JSON_ESCAPED)
			to = (char *) bf_json_unescape(*text, (uint8 *) to);
		else if (kind == BF_JSON_NUMBER)
			to = put_number(*text, put_padding(to));
		else if (types[kind] == JENTRY_ISCONTAINER)
			to = put_container(p, parts + n, put_padding(to));
		c->children[i] =
			types[kind] |
			(JEntry) (i % JB_OFFSET_STRIDE == 0 ? (to - data) | JENTRY_HAS_OFF : to - start);
	}
	return to;
}

size_t
bifang_jsonb_room(const BfJsonNode *nodes, BfView text)
{
	return MAXALIGN(text.len + (size_t) nodes->n_nodes * NODE_BYTES);
}

size_t
bifang_jsonb_write(char *to, const BfJsonNode *nodes)
{
	const BfJsonNode *parts[BF_JSON_NODES_MAX];

	Assert(to == (char *) INTALIGN(to) && nodes->kind >= BF_JSON_ARRAY);
	SET_VARSIZE(to, put_container(nodes, parts, to + VARHDRSZ) - to);
	return VARSIZE(to);
}

Datum
bifang_jsonb_of_text(BfView text)
{
	static BfJsonNode nodes[BF_JSON_NODES_MAX];
	char *made;

	if (!bf_json_pick(text, &(BfMembers){.n = 0}, nodes) || nodes->kind < BF_JSON_ARRAY)
		return DirectFunctionCall1(
			jsonb_in,
			CStringGetDatum(pnstrdup(text.len == 0 ? "" : (const char *) text.ptr, text.len)));
	made = palloc(bifang_jsonb_room(nodes, text));
	(void) bifang_jsonb_write(made, nodes);
	return PointerGetDatum(made);
}
