/*
 * pg/expr/json/tests.c: the constants of jsonb's operators as tests of json/test.h.
 *
 * The results are in the current context. NULL means that only the server can make the test.
 */
#include "pg/expr/json/tests.h"

#include "utils/fmgrprotos.h"
#include "utils/jsonb.h"
#include "utils/jsonpath.h"

#include "json/values.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* The pieces of a constant. Each makes at most four levels of a test. */
#define PIECES_MAX (BF_JSON_TEST_DEPTH_MAX / 4)

static const BfJsonTest always = {BF_JSON_TEST_TRUE};

static const BfJsonTest *
kept(BfJsonTest t)
{
	return bifang_copy_bytes(&t, sizeof t);
}

static const BfJsonTest *
around(BfJsonTestKind kind, const BfJsonTest *x)
{
	return x == NULL ? NULL : kept((BfJsonTest){kind, x});
}

static const BfJsonTest *
junction(BfJsonTestKind kind, const BfJsonTest *x, const BfJsonTest *y)
{
	if (x == NULL || y == NULL)
		return NULL;
	if (kind == BF_JSON_TEST_AND && (x == &always || y == &always))
		return x == &always ? y : x;
	return kept((BfJsonTest){kind, x, y});
}

static BfView
text_of(const char *bytes, int len)
{
	return (BfView){(const uint8 *) pnstrdup(bytes, (Size) len), (uint32) len};
}

static const BfJsonTest *
of_member(BfView key, const BfJsonTest *x)
{
	return x == NULL ? NULL : kept((BfJsonTest){BF_JSON_TEST_KEY, x, .text = key});
}

static const BfJsonTest *
comparison(BfPredKind op, const JsonbValue *v)
{
	BfJsonTest t = {BF_JSON_TEST_COMPARE, .type = BF_JSON_NULL, .op = op};

	if (v->type == jbvNumeric)
		t = bf_json_test_number(
			op, DatumGetCString(DirectFunctionCall1(numeric_out, NumericGetDatum(v->val.numeric))));
	else if (v->type == jbvBool)
		t.type = v->val.boolean ? BF_JSON_TRUE : BF_JSON_FALSE;
	else if (v->type == jbvString)
	{
		t.type = BF_JSON_STRING;
		t.text = text_of(v->val.string.val, v->val.string.len);
	}
	return kept(t);
}

static const BfJsonTest *
equality(const JsonbValue *v)
{
	return around(BF_JSON_TEST_IS_TRUE, comparison(BF_PRED_EQ, v));
}

/* ---- operators of jsonb ---- */

/* An array has its strings as keys, and a string has itself. */
const BfJsonTest *
bifang_test_keys(const List *keys, bool all)
{
	const BfJsonTest *t = NULL;

	bifang_foreach (char, name, list_length(keys) > PIECES_MAX ? NIL : keys)
	{
		const JsonbValue key = {jbvString, .val.string = {(int) strlen(name), name}};
		const BfJsonTest *one =
			junction(BF_JSON_TEST_OR, of_member(text_of(name, key.val.string.len), &always),
					 around(BF_JSON_TEST_UNWRAP, equality(&key)));

		t = t == NULL ? one : junction(all ? BF_JSON_TEST_AND : BF_JSON_TEST_OR, t, one);
	}
	return t;
}

static const BfJsonTest *
containment(JsonbContainer *pattern, int *pieces)
{
	const BfJsonKind type = JsonContainerIsObject(pattern) ? BF_JSON_OBJECT : BF_JSON_ARRAY;
	JsonbIterator *it = JsonbIteratorInit(pattern);
	const BfJsonTest *t = &always;
	JsonbIteratorToken token;
	BfView key = {0};
	JsonbValue v;

	if (JsonContainerSize(pattern) == 0)
		return kept((BfJsonTest){BF_JSON_TEST_IS_KIND, .type = type});
	while (t != NULL && (token = JsonbIteratorNext(&it, &v, true)) != WJB_DONE)
	{
		const BfJsonTest *x;

		if (token == WJB_KEY)
			key = text_of(v.val.string.val, v.val.string.len);
		if (token != WJB_VALUE && token != WJB_ELEM)
			continue;
		if (++*pieces > PIECES_MAX)
			return NULL;
		x = v.type == jbvBinary ? containment(v.val.binary.data, pieces) : equality(&v);
		t = junction(BF_JSON_TEST_AND, t,
					 token == WJB_VALUE ? of_member(key, x) : around(BF_JSON_TEST_ELEMENTS, x));
	}
	return t;
}

/* Only at the top does an array contain a scalar. */
const BfJsonTest *
bifang_test_contains(Datum pattern)
{
	JsonbContainer *root = &DatumGetJsonbP(pattern)->root;
	JsonbValue v;

	return JsonbExtractScalar(root, &v) ? around(BF_JSON_TEST_UNWRAP, equality(&v))
										: containment(root, &(int){0});
}

const BfJsonTest *
bifang_test_equals(Datum scalar, bool negate)
{
	JsonbValue v;

	if (!JsonbExtractScalar(&DatumGetJsonbP(scalar)->root, &v))
		return NULL;
	return negate ? around(BF_JSON_TEST_NOT, equality(&v)) : equality(&v);
}

/* ---- SQL/JSON paths ---- */

static bool
literal(JsonPathItem *item, JsonbValue *out)
{
	switch (jspHasNext(item) ? jpiRoot : item->type)
	{
		case jpiNull: *out = (JsonbValue){jbvNull}; return true;
		case jpiBool: *out = (JsonbValue){jbvBool, .val.boolean = jspGetBool(item)}; return true;
		case jpiNumeric:
			*out = (JsonbValue){jbvNumeric, .val.numeric = jspGetNumeric(item)};
			return true;
		case jpiString:
			out->type = jbvString;
			out->val.string.val = jspGetString(item, &out->val.string.len);
			return true;
		default: return false;
	}
}

static BfView
key_of(JsonPathItem *item)
{
	int32 len;
	const char *bytes = jspGetString(item, &len);

	return text_of(bytes, len);
}

static const BfJsonTest *predicate(JsonPathItem *item, JsonPathItemType start, int *pieces);

/* Is `last` true of any value that the accessors behind this item give? In lax mode, each of them
 * first unwraps an array. */
static const BfJsonTest *
accessors(JsonPathItem *before, const BfJsonTest *last, int *pieces)
{
	const BfJsonTest *rest;
	JsonPathItem item;
	JsonPathItem filter;

	if (!jspGetNext(before, &item))
		return last;
	if (++*pieces > PIECES_MAX)
		return NULL;
	rest = accessors(&item, last, pieces);
	if (item.type == jpiKey)
		rest = of_member(key_of(&item), rest);
	else if (item.type == jpiFilter)
	{
		jspGetArg(&item, &filter);
		rest = junction(BF_JSON_TEST_AND,
						around(BF_JSON_TEST_IS_TRUE, predicate(&filter, jpiCurrent, pieces)), rest);
	}
	else if (item.type != jpiAnyArray)
		return NULL;
	return around(BF_JSON_TEST_UNWRAP, rest);
}

/* `start` is the item that stands for the tested value: $, or @ inside a filter. */
static const BfJsonTest *
any_of(JsonPathItem *path, JsonPathItemType start, const BfJsonTest *last, int *pieces)
{
	return path->type == start ? accessors(path, last, pieces) : NULL;
}

static BfPredKind
operator_of(JsonPathItemType type, bool swapped)
{
	switch (type)
	{
		case jpiEqual: return BF_PRED_EQ;
		case jpiNotEqual: return BF_PRED_NE;
		case jpiLess: return swapped ? BF_PRED_GT : BF_PRED_LT;
		case jpiLessOrEqual: return swapped ? BF_PRED_GE : BF_PRED_LE;
		case jpiGreater: return swapped ? BF_PRED_LT : BF_PRED_GT;
		default: return swapped ? BF_PRED_LE : BF_PRED_GE;
	}
}

static const BfJsonTest *
binary_predicate(JsonPathItem *item, JsonPathItemType start, int *pieces)
{
	const BfJsonTest *last = NULL;
	JsonPathItem left;
	JsonPathItem right;
	JsonbValue v;

	jspGetLeftArg(item, &left);
	jspGetRightArg(item, &right);
	if (item->type == jpiAnd || item->type == jpiOr)
		return junction(item->type == jpiAnd ? BF_JSON_TEST_AND : BF_JSON_TEST_OR,
						predicate(&left, start, pieces), predicate(&right, start, pieces));
	if (item->type == jpiStartsWith)
		last = right.type != jpiString
				   ? NULL
				   : kept((BfJsonTest){BF_JSON_TEST_STARTS_WITH, .text = key_of(&right)});
	else if (literal(&right, &v))
		last = comparison(operator_of(item->type, false), &v);
	else if (literal(&left, &v))
	{
		last = comparison(operator_of(item->type, true), &v);
		left = right;
	}
	return any_of(&left, start, around(BF_JSON_TEST_UNWRAP, last), pieces);
}

static const BfJsonTest *
predicate(JsonPathItem *item, JsonPathItemType start, int *pieces)
{
	JsonPathItem inner;

	if (++*pieces > PIECES_MAX || jspHasNext(item))
		return NULL;
	switch (item->type)
	{
		case jpiAnd:
		case jpiOr:
		case jpiEqual:
		case jpiNotEqual:
		case jpiLess:
		case jpiLessOrEqual:
		case jpiGreater:
		case jpiGreaterOrEqual:
		case jpiStartsWith: return binary_predicate(item, start, pieces);
		case jpiNot:
			jspGetArg(item, &inner);
			return around(BF_JSON_TEST_NOT, predicate(&inner, start, pieces));
		case jpiExists: jspGetArg(item, &inner); return any_of(&inner, start, &always, pieces);
		default: return NULL;
	}
}

/* Returns false for a strict path, whose errors have rules of their own. */
static bool
begin_lax(Datum path, JsonPathItem *first)
{
	JsonPath *p = DatumGetJsonPathP(path);

	jspInit(first, p);
	return (p->header & JSONPATH_LAX) != 0;
}

const BfJsonTest *
bifang_test_path(Datum path, bool is_predicate)
{
	JsonPathItem first;
	int pieces = 0;

	if (!begin_lax(path, &first))
		return NULL;
	return is_predicate ? predicate(&first, jpiRoot, &pieces)
						: any_of(&first, jpiRoot, &always, &pieces);
}

static bool
position_of(JsonPathItem *item, int32 *out)
{
	JsonPathItem from;
	JsonPathItem to;
	BfJsonStep step;
	JsonbValue v;

	if (item->type != jpiIndexArray || item->content.array.nelems != 1 ||
		jspGetArraySubscript(item, &from, &to, 0) || !literal(&from, &v) || v.type != jbvNumeric ||
		!bf_json_step_of_name((const char *) comparison(BF_PRED_EQ, &v)->text.ptr, &step))
		return false;
	*out = step.position;
	return step.has_position;
}

bool
bifang_steps_of_path(Datum path, List **steps)
{
	JsonPathItem item;
	JsonPathItem next;

	if (!begin_lax(path, &item) || item.type != jpiRoot)
		return false;
	for (; jspGetNext(&item, &next); item = next)
	{
		BfJsonStep *step = palloc0(sizeof *step);

		step->has_key = next.type == jpiKey;
		step->has_position = position_of(&next, &step->position);
		if (!step->has_key && !step->has_position)
			return false;
		step->key = step->has_key ? key_of(&next) : step->key;
		*steps = lappend(*steps, step);
	}
	return true;
}

/* The path must name the document only at its start. The method keyvalue() shows the places of
 * objects in their document. */
List *
bifang_prefix_of_path(Datum path)
{
	const char *printed = DatumGetCString(DirectFunctionCall1(jsonpath_out, path));
	List *steps = NIL;
	JsonPathItem item;
	JsonPathItem next;

	(void) begin_lax(path, &item);
	if (item.type != jpiRoot || strchr(printed, '$') != strrchr(printed, '$') ||
		strstr(printed, "keyvalue") != NULL)
		return NIL;
	for (; jspGetNext(&item, &next) && next.type == jpiKey; item = next)
		steps = lappend(steps, BIFANG_NEW(BfJsonStep, .has_key = true, .key = key_of(&next)));
	return steps;
}
