/*
 * read/value/json_schema.c: the columns that a JSON Schema declares; see internal.h.
 *
 * The schema validates nothing here. A property is typed if all of its alternatives but null agree,
 * and is JSON otherwise. References are followed within the schema. Confluent's converter for Kafka
 * Connect keeps the logical type in "title", and the width of a number in "connect.type".
 *
 * https://json-schema.org/draft-07/draft-handrews-json-schema-validation-01
 */
#include "read/value/internal.h"

/* References can form circles. */
#define DEPTH_MAX 16
#define STEPS_MAX 1000000

typedef struct Walk
{
	BfArena *arena;
	const BfJsonNode *root;
	BfValueColumns *out;
	int32_t steps;
} Walk;

/* NULL: it leads to another document, or nowhere. */
static const BfJsonNode *
follow(const Walk *w, const BfJsonNode *reference)
{
	const BfJsonNode *n = w->root;
	const char *text, *step;
	BfiPath path;
	BfView target;
	BfError err;

	if (reference->kind != BF_JSON_STRING ||
		bfi_json_string(w->arena, reference, &target, &err) != BF_OK ||
		(text = bf_arena_strndup(w->arena, (const char *) target.ptr, target.len)) == NULL ||
		text[0] != '#' || bfi_path_parse(w->arena, text + 1, &path, &err) != BF_OK)
		return NULL;
	step = path.steps;
	for (int32_t i = 0; i < path.n_steps; i++, step += strlen(step) + 1)
		n = bfi_json_member(n, step);
	return n;
}

/* The one element of the array that is not null, as a type's name or as a schema; else NULL. */
static const BfJsonNode *
only_choice(const BfJsonNode *list)
{
	const BfJsonNode *only = NULL;

	for (const BfJsonNode *e = list + 1; e < list + list->n_nodes; e += e->n_nodes)
	{
		if (bfi_json_is_string(e, "null") || bfi_json_is_string(bfi_json_member(e, "type"), "null"))
			continue;
		if (only != NULL)
			return NULL;
		only = e;
	}
	return only;
}

/* Without references and the alternative null. */
static const BfJsonNode *
plain(const Walk *w, const BfJsonNode *s)
{
	for (int depth = 0; s != NULL && depth < DEPTH_MAX; depth++)
	{
		const BfJsonNode *reference = bfi_json_member(s, "$ref");
		const BfJsonNode *choices =
			bfi_json_member(s, bfi_json_member(s, "oneOf") != NULL ? "oneOf" : "anyOf");

		if (reference != NULL)
			s = follow(w, reference);
		else if (choices != NULL && bfi_json_member(s, "type") == NULL &&
				 only_choice(choices) != NULL)
			s = only_choice(choices);
		else
			return s;
	}
	return NULL;
}

static bool
has_type(const BfJsonNode *s, const char *name)
{
	const BfJsonNode *type = bfi_json_member(s, "type");

	return bfi_json_is_string(
		type != NULL && type->kind == BF_JSON_ARRAY ? only_choice(type) : type, name);
}

static BfKind
kind_of(const BfJsonNode *s)
{
	static const struct
	{
		const char *type, *keyword, *word;
		BfKind kind;
	} kinds[] = {{"string", "format", "date-time", BF_KIND_TIMESTAMPTZ},
				 {"string", "format", "date", BF_KIND_DATE},
				 {"string", "format", "uuid", BF_KIND_UUID},
				 {"string", "connect.type", "bytes", BF_KIND_BINARY},
				 {"string", "contentEncoding", "base64", BF_KIND_BINARY},
				 {"string", NULL, NULL, BF_KIND_STRING},
				 {"integer", "connect.type", "int32", BF_KIND_INT32},
				 {"integer", NULL, NULL, BF_KIND_INT64},
				 {"number", "connect.type", "float32", BF_KIND_FLOAT32},
				 {"number", "connect.type", "float64", BF_KIND_FLOAT64},
				 {"number", NULL, NULL, BF_KIND_DECIMAL},
				 {"boolean", NULL, NULL, BF_KIND_BOOL}};

	for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
		if (has_type(s, kinds[i].type) &&
			(kinds[i].keyword == NULL ||
			 bfi_json_is_string(bfi_json_member(s, kinds[i].keyword), kinds[i].word)))
			return kinds[i].kind;
	return BF_KIND_JSON;
}

/* The records carry no schema, so the column needs options for a logical type. */
static BfStatus
add_property(Walk *w, const BfJsonNode *s, const char *name, BfError *err)
{
	bool is_list = has_type(s, "array");
	const BfJsonNode *leaf = is_list ? plain(w, bfi_json_member(s, "items")) : s;
	BfiConnectType logical = bfi_connect_logical_of_json_schema(leaf);
	bool has_option = logical.kind >= BF_KIND_DECIMAL && logical.kind <= BF_KIND_TIMESTAMPTZ;
	BfField f = bfi_columns_leaf(has_option ? logical.kind : kind_of(leaf));
	BfValueMember options = {.unit = has_option && logical.unit != BF_UNIT_DAYS ? logical.unit
																				: BF_UNIT_NONE,
							 .in_base64 = logical.kind == BF_KIND_DECIMAL,
							 .scale = logical.scale};

	if (is_list)
		BF_TRY(bfi_columns_list(w->arena, &f, err));
	return bfi_columns_add(w->out, f, name, options, err);
}

/* Of the row of a change event, a property that the event hides is named by its path. */
static BfStatus
add_properties(Walk *w, const BfJsonNode *properties, const BfJsonNode *of_event, BfError *err)
{
	if (properties == NULL || properties->kind != BF_JSON_OBJECT)
		return BF_OK;
	for (const BfJsonNode *p = properties + 1; p < properties + properties->n_nodes;
		 p += p->n_nodes)
	{
		const char *name;

		BF_DATA(err, ++w->steps < STEPS_MAX, -1, "the JSON Schema is too large");
		BF_TRY_PTR(w->arena, name,
				   bf_arena_strndup(w->arena, (const char *) p->name.ptr, p->name.len), err);
		if (bfi_json_member(of_event, name) != NULL)
			BF_TRY_PTR(w->arena, name, bf_arena_printf(w->arena, "after.%s", name), err);
		if (name[0] != '\0')
			BF_TRY(add_property(w, plain(w, p), name, err));
	}
	return BF_OK;
}

static BfStatus
add_object(Walk *w, const BfJsonNode *s, int depth, BfError *err)
{
	static const char *const lists[] = {"allOf", "oneOf", "anyOf"};
	const BfJsonNode *properties = bfi_json_member(s, "properties");

	BF_DATA(err, ++w->steps < STEPS_MAX && depth < DEPTH_MAX, -1, "the JSON Schema is too deep");
	if (bfi_json_member(properties, "op") != NULL)
		BF_TRY(add_properties(
			w, bfi_json_member(plain(w, bfi_json_member(properties, "after")), "properties"),
			properties, err));
	BF_TRY(add_properties(w, properties, NULL, err));
	for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
	{
		const BfJsonNode *list = bfi_json_member(s, lists[i]);

		for (int32_t k = 1; list != NULL && k < list->n_nodes; k += list[k].n_nodes)
			BF_TRY(add_object(w, plain(w, &list[k]), depth + 1, err));
	}
	return BF_OK;
}

BfStatus
bfi_json_schema_columns(BfArena *a, BfView text, BfValueColumns *out, BfError *err)
{
	Walk w = {.arena = a, .out = out};
	BfBuffer *nodes;

	BF_TRY(bf_buffer_new(a, BFI_RECORD_BYTES_MAX, &nodes, err));
	if (bfi_json_parse(a, text, nodes, &w.root, err) == BF_OK &&
		add_object(&w, plain(&w, w.root), 0, err) == BF_OK)
		return BF_OK;
	err->code = err->code == BF_ERR_CORRUPT ? BF_ERR_VALUE : err->code;
	return bf_error_object(err, "JSON Schema");
}
