/*
 * mirror/shape_json.c: see shape_json.h.
 */
#include "mirror/shape_json.h"

#include "base/ascii.h"
#include "base/json_tokens.h"

#include <string.h>

#define DEPTH_MAX 16

typedef struct Value
{
	const char *key; /* in its object */
	char *text;		 /* of a scalar; "1" or "0" of a boolean; NULL of null */
	bool is_object;
	int32_t n;			 /* members or elements */
	struct Value *first; /* of those */
	struct Value *next;
} Value;

/* After a failure, reading goes on with empty values. */
typedef struct Reader
{
	BfArena *arena;
	BfError *err;
	BfStatus status;
	const uint8_t *at;
	const uint8_t *end;
} Reader;

/* Returns zeroed room for n + 1 elements, or NULL. */
static void *
allocate(Reader *r, size_t n, size_t size)
{
	void *memory = bf_arena_alloc_array(r->arena, n + 1, size);

	if (memory == NULL)
		r->status = bf_arena_fail(r->arena, n * size, r->err);
	return memory != NULL ? memset(memory, 0, (n + 1) * size) : NULL;
}

/* ---- JSON ---- */

/* The token has been checked. The server writes \u only for control characters. */
static char *
unescape(Reader *r, BfView token)
{
	char *text = allocate(r, token.len, 1);
	const uint8_t *end = token.ptr + token.len;
	char *to = text;

	for (const uint8_t *p = token.ptr; text != NULL && p < end; to++)
	{
		const int32_t unit = bf_json_code_unit(p, end);

		*to = (char) (unit >= 0 ? unit : *p == '\\' ? bf_json_escapes[p[1]] : *p);
		p += unit >= 0 ? sizeof "\\u0000" - 1 : *p == '\\' ? 2 : 1;
	}
	return text;
}

static Value *
refuse(Reader *r)
{
	if (r->status == BF_OK)
		r->status =
			bf_error(r->err, BF_ERR_CORRUPT, "the description of a mirror's source is malformed");
	return NULL;
}

/* Moves past the character if it comes next. */
static bool
takes(Reader *r, uint8_t character)
{
	const bool found = bf_json_peek(&r->at, r->end) == character;

	r->at += found;
	return found;
}

static Value *
read_scalar(Reader *r, Value *v)
{
	const uint8_t first = bf_json_peek(&r->at, r->end);
	BfJsonNode token = {0};
	const uint8_t *end = bf_json_scalar_token(first, r->at, r->end, true, &token);

	if (end == NULL)
		return refuse(r);
	r->at = end;
	if (token.kind == BF_JSON_TRUE || token.kind == BF_JSON_FALSE)
		token.text = (BfView){(const uint8_t *) (token.kind == BF_JSON_TRUE ? "1" : "0"), 1};
	v->text = token.kind != BF_JSON_NULL ? unescape(r, token.text) : NULL;
	return v;
}

/* Returns NULL after a failure. */
static Value *
read_value(Reader *r, int depth)
{
	Value *v = depth < DEPTH_MAX ? allocate(r, 0, sizeof *v) : NULL;
	Value **last;

	if (v == NULL)
		return refuse(r);
	v->is_object = takes(r, '{');
	if (!v->is_object && !takes(r, '['))
		return read_scalar(r, v);
	for (last = &v->first; !takes(r, v->is_object ? '}' : ']'); last = &(*last)->next, v->n++)
	{
		Value key = {0};

		if ((v->n > 0 && !takes(r, ',')) ||
			(v->is_object &&
			 (read_scalar(r, &key) == NULL || key.text == NULL || !takes(r, ':'))) ||
			(*last = read_value(r, depth + 1)) == NULL)
			return refuse(r);
		(*last)->key = key.text;
	}
	return v;
}

static const Value *
read_document(Reader *r, const char *json)
{
	r->at = (const uint8_t *) json;
	r->end = r->at + strlen(json);
	return read_value(r, 0);
}

/* Returns NULL if the member or the object is missing. */
static const Value *
member(Reader *r, const Value *object, const char *key)
{
	if (object != NULL && object->first != NULL && !object->is_object)
		return refuse(r);
	for (const Value *v = object != NULL ? object->first : NULL; v != NULL; v = v->next)
		if (strcmp(v->key, key) == 0)
			return v;
	return NULL;
}

static char *
text_of(const Value *v)
{
	return v != NULL ? v->text : NULL;
}

static const char *
text_or_empty(const Value *v)
{
	return text_of(v) != NULL ? v->text : "";
}

static const char *
text_at(Reader *r, const Value *object, const char *key)
{
	return text_or_empty(member(r, object, key));
}

/* The server writes an OID as a string. */
static int64_t
number_of(const Value *v)
{
	const char *text = text_or_empty(v);
	const char *digits = text + (*text == '-');
	int64_t number = 0;

	(void) bf_ascii_number(digits, strlen(digits), UINT32_MAX, &number);
	return digits != text ? -number : number;
}

static int64_t
number_at(Reader *r, const Value *object, const char *key)
{
	return number_of(member(r, object, key));
}

/* Returns an array of *n elements of that size. Null counts as an empty array. */
static void *
array_at(Reader *r, const Value *object, const char *key,
		 void (*read)(Reader *r, const Value *v, void *out), size_t size, int32_t *n)
{
	const Value *array = member(r, object, key);
	const Value *v = array != NULL && !array->is_object ? array->first : NULL;
	char *all = allocate(r, v != NULL ? (size_t) array->n : 0, size);

	for (*n = 0; all != NULL && v != NULL; v = v->next, ++*n)
		read(r, v, all + size * (size_t) *n);
	return all;
}

static void
read_text(Reader *r, const Value *value, void *out)
{
	(void) r;
	*(const char **) out = text_or_empty(value);
}

static BfSourceTexts
texts_at(Reader *r, const Value *object, const char *key)
{
	BfSourceTexts texts;

	texts.all = array_at(r, object, key, read_text, sizeof *texts.all, &texts.n);
	return texts;
}

static void
read_id(Reader *r, const Value *value, void *out)
{
	(void) r;
	*(uint32_t *) out = (uint32_t) number_of(value);
}

static BfSourceIds
ids_at(Reader *r, const Value *object, const char *key)
{
	BfSourceIds ids;

	ids.all = array_at(r, object, key, read_id, sizeof *ids.all, &ids.n);
	return ids;
}

/* ---- shapes ---- */

static BfSourceCollation
read_collation(Reader *r, const Value *o)
{
	return (BfSourceCollation){text_at(r, o, "name"),
							   number_at(r, o, "builtin") != 0,
							   text_at(r, o, "provider")[0],
							   text_at(r, o, "locale"),
							   text_at(r, o, "ctype"),
							   text_at(r, o, "rules"),
							   number_at(r, o, "deterministic") != 0};
}

static void
read_column(Reader *r, const Value *o, void *out)
{
	const Value *type = member(r, o, "own_type");

	*(BfSourceColumn *) out =
		(BfSourceColumn){.attnum = (int16_t) number_at(r, o, "attnum"),
						 .name = text_at(r, o, "name"),
						 .typid = (uint32_t) number_at(r, o, "type"),
						 .typmod = (int32_t) number_at(r, o, "typmod"),
						 .collation = (uint32_t) number_at(r, o, "collation"),
						 .base = (uint32_t) number_at(r, o, "base"),
						 .base_typmod = (int32_t) number_at(r, o, "base_typmod"),
						 .n_dims = (int32_t) number_at(r, o, "dimensions"),
						 .type_parts = texts_at(r, o, "facts"),
						 .row_parts = texts_at(r, o, "row_facts"),
						 .own_type = {text_at(r, type, "name"), text_at(r, type, "extension"),
									  number_at(r, type, "enum") != 0, texts_at(r, type, "labels"),
									  texts_at(r, type, "changed")},
						 .collated = read_collation(r, member(r, o, "collated")),
						 .initial = {number_at(r, o, "has_default") != 0,
									 text_of(member(r, o, "default")), ids_at(r, o, "lacking")}};
}

static void
read_bound(Reader *r, const Value *o, void *out)
{
	*(BfSourceBound *) out = (BfSourceBound){texts_at(r, o, "key"), text_at(r, o, "values")};
}

static void
read_leaf(Reader *r, const Value *o, void *out)
{
	BfSourceLeaf *leaf = out;

	*leaf = (BfSourceLeaf){.relid = (uint32_t) number_at(r, o, "oid"),
						   .schema = text_at(r, o, "schema"),
						   .name = text_at(r, o, "name"),
						   .filenode = (uint32_t) number_at(r, o, "filenode"),
						   .toast_filenode = (uint32_t) number_at(r, o, "toast"),
						   .attached = text_at(r, o, "attached"),
						   .published = text_of(member(r, o, "published")),
						   .identity = text_at(r, o, "identity")[0],
						   .logged = ids_at(r, o, "logged"),
						   .attnums = ids_at(r, o, "attnums")};
	leaf->bounds = array_at(r, o, "bounds", read_bound, sizeof *leaf->bounds, &leaf->n_bounds);
}

static void
read_unique(Reader *r, const Value *o, void *out)
{
	*(BfSourceUnique *) out = (BfSourceUnique){.id = (uint32_t) number_at(r, o, "id"),
											   .attnums = ids_at(r, o, "attnums"),
											   .is_primary = number_at(r, o, "primary") != 0,
											   .is_identity = number_at(r, o, "identity") != 0,
											   .has_no_nulls = number_at(r, o, "not_null") != 0};
}

BfStatus
bf_shape_read(BfArena *a, const char *json, BfSourceShape *out, BfError *err)
{
	Reader reader = {.arena = a, .err = err};
	Reader *r = &reader;
	const Value *o = read_document(r, json);

	*out = (BfSourceShape){.relid = (uint32_t) number_at(r, o, "oid"),
						   .schema = text_at(r, o, "schema"),
						   .name = text_at(r, o, "name"),
						   .cluster = (uint32_t) number_at(r, o, "cluster"),
						   .natts = (int32_t) number_at(r, o, "natts"),
						   .via_root = number_at(r, o, "via_root") != 0,
						   .has_heirs = number_at(r, o, "has_heirs") != 0,
						   .problem = text_of(member(r, o, "problem"))};
	out->names = (uint32_t) number_at(r, o, "names");
	out->hides_truncate = out->via_root || number_at(r, o, "hides_truncate") != 0;
	out->columns = array_at(r, o, "columns", read_column, sizeof *out->columns, &out->n_columns);
	out->leaves = array_at(r, o, "leaves", read_leaf, sizeof *out->leaves, &out->n_leaves);
	out->branches = ids_at(r, o, "branches");
	out->uniques = array_at(r, o, "uniques", read_unique, sizeof *out->uniques, &out->n_uniques);
	out->attnums =
		(BfSourceIds){out->n_columns, allocate(r, (size_t) out->n_columns, sizeof(uint32_t))};
	BF_TRY(r->status);
	for (int32_t i = 0; i < out->n_columns; i++)
		out->attnums.all[i] = (uint32_t) out->columns[i].attnum;
	for (BfSourceLeaf *leaf = out->leaves; leaf < out->leaves + out->n_leaves; leaf++)
	{
		uint32_t *room = allocate(r, (size_t) leaf->attnums.n, sizeof *room);

		BF_TRY(r->status);
		bf_shape_order_leaf(out, leaf, room);
	}
	return BF_OK;
}

BfStatus
bf_collation_read(BfArena *a, const char *json, BfSourceCollation *out, BfError *err)
{
	Reader reader = {.arena = a, .err = err};

	*out = read_collation(&reader, read_document(&reader, json));
	return reader.status;
}
