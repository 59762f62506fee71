/*
 * pg/convert/jsonb_out.c: see jsonb_out.h.
 */
#include "pg/convert/jsonb_out.h"

#include "utils/fmgrprotos.h"
#include "utils/jsonb.h"

#include "pg/server/error.h"

StaticAssertDecl(BF_JSONB_OBJECT == JB_FOBJECT && BF_JSONB_ARRAY == JB_FARRAY &&
					 BF_JSONB_STRING == JENTRY_ISSTRING && BF_JSONB_NUMERIC == JENTRY_ISNUMERIC &&
					 BF_JSONB_FALSE == JENTRY_ISBOOL_FALSE && BF_JSONB_TRUE == JENTRY_ISBOOL_TRUE &&
					 BF_JSONB_NULL == JENTRY_ISNULL && BF_JSONB_CONTAINER == JENTRY_ISCONTAINER &&
					 BF_JSONB_HAS_END == JENTRY_HAS_OFF && BF_JSONB_STRIDE == JB_OFFSET_STRIDE,
				 "the core has the server's form of jsonb");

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

static BfStatus
put_number(BfView text, char **to, BfError *err)
{
	return BIFANG_GUARD(*to = put_any_number(text, *to), err);
}

size_t
bifang_jsonb_write(char *to, const BfJsonNode *nodes)
{
	char *end = to + VARHDRSZ;

	BIFANG_CALL(bf_jsonb_write, nodes, put_number, &end);
	SET_VARSIZE(to, end - to);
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
	made = palloc(bf_jsonb_room(nodes, text));
	(void) bifang_jsonb_write(made, nodes);
	return PointerGetDatum(made);
}
