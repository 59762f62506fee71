/*
 * pg/ingest/capture/shape.c: reads a shape (mirror/shape.h) from the jsonb that describe.h gives,
 * and that a mirror stores.
 */
#include "pg/ingest/capture/shape.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "mirror/shape_json.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* ---- JSON ---- */

static char *
text_of(const JsonbValue *v)
{
	if (v == NULL || v->type == jbvNull || v->type == jbvBinary)
		return NULL;
	if (v->type == jbvBool)
		return pstrdup(v->val.boolean ? "1" : "0");
	if (v->type == jbvNumeric)
		return DatumGetCString(DirectFunctionCall1(numeric_out, NumericGetDatum(v->val.numeric)));
	return pnstrdup(v->val.string.val, (Size) v->val.string.len);
}

char *
bifang_shape_member(Jsonb *json, const char *key)
{
	if (!JB_ROOT_IS_OBJECT(json))
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("the description of a mirror's source is no object")));
	return text_of(getKeyJsonValueFromContainer(&json->root, key, (int) strlen(key), NULL));
}

Datum
bifang_shape_with(Datum stored, int position, const char *key, const char *value)
{
	const Datum path =
		OidInputFunctionCall(F_ARRAY_IN, psprintf("{columns,%d,%s}", position, key), TEXTOID, -1);

	return DirectFunctionCall4(jsonb_set, stored, path,
							   DirectFunctionCall1(jsonb_in, CStringGetDatum(value)),
							   BoolGetDatum(true));
}

bool
bifang_json_equal(const Jsonb *a, const Jsonb *b)
{
	if (a == NULL || b == NULL)
		return a == b;
	return VARSIZE(a) == VARSIZE(b) && memcmp(a, b, VARSIZE(a)) == 0;
}

/* ---- shapes ---- */

BfSourceShape *
bifang_shape_parse(Jsonb *json)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "shape", BIFANG_ARENA_MAX_METADATA);
	BfSourceShape *s = palloc(sizeof *s);
	char *text = JsonbToCString(NULL, &json->root, (int) VARSIZE(json));

	bf_arena_dense(a);
	BIFANG_CALL(bf_shape_read, a, text, s);
	pfree(text);
	s->json = json;
	for (int i = 0; i < s->n_leaves; i++)
		s->leaves[i].name = quote_qualified_identifier(s->leaves[i].schema, s->leaves[i].name);
	return s;
}

List *
bifang_shape_leaf_oids(const BfSourceShape *shape)
{
	List *oids = NIL;

	for (int i = 0; i < shape->n_leaves; i++)
		oids = lappend_oid(oids, shape->leaves[i].relid);
	return oids;
}

BfSourceIds
bifang_source_ids(const List *list)
{
	const BfSourceIds ids = {list_length(list), palloc((Size) list_length(list) * sizeof(uint32))};

	for (int i = 0; i < ids.n; i++)
		ids.all[i] = IsA(list, OidList) ? list_nth_oid(list, i) : (uint32) list_nth_int(list, i);
	return ids;
}

void
bifang_shape_check(const BfSourceShape *shape)
{
	if (shape->problem != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("cannot mirror \"%s\"", shape->name),
				 errdetail_internal("%s", shape->problem)));
}
