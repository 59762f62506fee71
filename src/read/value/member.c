/*
 * read/value/member.c: paths, and the members that they find; see internal.h.
 *
 * A name that an object lacks is looked for in this order:
 *
 *   1. In Avro, among the aliases of the record's fields, and then by the specification's schema
 *      resolution with each newer schema as the reader's: by the field's aliases, else its default.
 *   2. At the top of Kafka Connect's envelope, in the payload.
 *   3. At the top of Debezium's change event, in the changed row. The connector for MongoDB writes
 *      rows as strings of JSON, which are parsed when a path leads into them.
 *
 * With the option "envelope", a column's own name is looked for in the changed row first.
 *
 * https://avro.apache.org/docs/1.12.0/specification/#schema-resolution
 */
#include "read/value/internal.h"

#include "base/ascii.h"

/* ---- paths ---- */

static void
parse_pointer(const char *p, BfiPath *out)
{
	/* The first slash makes no byte, and each other one ends a step. */
	char *to = out->steps;

	out->n_steps = *p != '\0';
	for (p += *p == '/'; *p != '\0'; p++, to++)
		if (*p == '/')
			out->n_steps++;
		else if (*p == '~' && (p[1] == '0' || p[1] == '1'))
			*to = *++p == '0' ? '~' : '/';
		else
			*to = *p;
}

/* Bytes of 0, -1 or last. */
static size_t
index_length(const char *p)
{
	size_t digits = strspn(p + (*p == '-'), "0123456789");

	return strncmp(p, "last", 4) == 0 ? 4 : digits > 0 ? digits + (*p == '-') : 0;
}

/* One of name, ."name", .name, [0], [-1], [last] and ['name']. Returns what follows, or NULL. */
static const char *
take_step(const char *p, BfView *step)
{
	bool bracket = *p == '[';
	bool quoted;
	size_t n;

	p += bracket || *p == '.';
	quoted = *p == '\'' || *p == '"';
	n = quoted ? strcspn(p + 1, (char[]){*p, '\0'}) : bracket ? index_length(p) : strcspn(p, ".[*");
	if (quoted ? p[1 + n] != *p : n == 0)
		return NULL;
	*step = (BfView){(const uint8_t *) p + quoted, (uint32_t) n};
	if (bracket && !quoted && *p == 'l')
		*step = (BfView){(const uint8_t *) "-1", 2};
	p += n + (quoted ? 2 : 0);
	if (bracket && *p++ != ']')
		return NULL;
	return *p == '\0' || *p == '.' || *p == '[' ? p : NULL;
}

static bool
parse_dotted(const char *p, BfiPath *out)
{
	char *to = out->steps;

	for (; *p != '\0'; out->n_steps++)
	{
		BfView step;

		p = take_step(p, &step);
		if (p == NULL)
			return false;
		memcpy(to, step.ptr, step.len);
		to += step.len + 1;
	}
	return true;
}

BfStatus
bfi_path_parse(BfArena *a, const char *text, BfiPath *out, BfError *err)
{
	bool rooted = text[0] == '$' && (text[1] == '\0' || text[1] == '.' || text[1] == '[');

	*out = (BfiPath){.name = text[0] == '\0' || text[0] == '/' ? NULL : text};
	BF_NEW(a, out->steps, strlen(text) + 1, err);
	if (out->name == NULL || (!rooted && strchr(text, '/') != NULL))
		parse_pointer(text, out);
	else if (!parse_dotted(text + rooted, out))
	{
		if (rooted || strstr(text, "[*]") != NULL || strstr(text, "[?(") != NULL)
			BF_FAIL(err, BF_ERR_VALUE,
					"\"%s\" is not the path of one member; write it as $.a.b[0] or /a/b/0", text);
		memcpy(out->steps, text, strlen(text) + 1);
		out->n_steps = 1;
	}
	if (strcmp(out->steps, text) == 0)
		out->name = NULL;
	return BF_OK;
}

BfStatus
bf_value_path_start(BfArena *a, const char *path, const char **out, BfError *err)
{
	BfiPath parsed;

	BF_TRY(bfi_path_parse(a, path, &parsed, err));
	*out = parsed.n_steps > 0 ? parsed.steps : NULL;
	return BF_OK;
}

/* ---- Avro's schema resolution ---- */

static bool
is_among(const char *const *names, const char *name)
{
	for (; names != NULL && *names != NULL; names++)
		if (bf_ascii_same(*names, name))
			return true;
	return false;
}

static BfStatus
find_default(BfiSource *s, const BfAvroValue *value, BfiPlace *out, BfError *err)
{
	BfView text;

	s->json->len = s->fallback.types->len = 0;
	BF_TRY(bf_avro_value_json(value, s->json, s->fallback.types, err));
	text.len = (uint32_t) s->json->len;
	BF_TRY_PTR(s->of_batch, text.ptr, bf_arena_memdup(s->of_batch, s->json->data, text.len), err);
	out->document = &s->fallback;
	return bfi_json_parse(s->of_record, text, s->fallback.nodes, &out->node, err);
}

static BfStatus
resolve_with(BfiSource *s, const BfiJsonWriter *reader, BfiPlace object, const char *name,
			 BfiPlace *out, BfError *err)
{
	const BfAvroSchema *record;

	if (reader->schema == NULL ||
		(reader->id <= s->id && (reader->id != BFI_ONLY_SCHEMA || s->spec->registry == NULL)))
		return BF_OK;
	record = bf_avro_record_for(&reader->schema->avro, bfi_type_of(object));
	for (int32_t i = 0; record != NULL && i < record->n_children; i++)
	{
		const BfAvroFieldRules *rules = &record->field_rules[i];

		if (!bf_ascii_same(record->field_names[i], name))
			continue;
		for (const char *const *a = rules->aliases; a != NULL && *a != NULL && out->node == NULL;
			 a++)
			out->node = bfi_json_member(object.node, *a);
		if (out->node == NULL && rules->fallback != NULL)
			return find_default(s, rules->fallback, out, err);
	}
	return BF_OK;
}

static BfStatus
resolve(BfiSource *s, BfiPlace object, const char *name, BfiPlace *out, BfError *err)
{
	const BfAvroSchema *written = bfi_type_of(object);
	BfiJsonWriter latest;

	if (written->type != BF_AVRO_RECORD)
		return BF_OK;
	for (int32_t i = 0; i < written->n_children && out->node == NULL; i++)
		if (is_among(written->field_rules[i].aliases, name))
			out->node = bfi_json_member(object.node, written->field_names[i]);
	for (int32_t i = 0; i < s->n_writers && out->node == NULL; i++)
		BF_TRY(resolve_with(s, &s->writers[i], object, name, out, err));
	if (out->node != NULL || s->n_writers > 0)
		return BF_OK;
	BF_TRY(bf_registry_latest(s->spec->registry, &latest.id, &latest.schema, err));
	return resolve_with(s, &latest, object, name, out, err);
}

/* ---- members ---- */

static BfStatus
find_in(BfiSource *s, BfiPlace object, const char *name, BfiPlace *out, BfError *err)
{
	*out = (BfiPlace){object.document, NULL};
	if (object.node == NULL || object.node->kind != BF_JSON_OBJECT)
		return BF_OK;
	out->node = bfi_json_member(object.node, name);
	if (out->node != NULL || !s->document.is_avro || object.document != &s->document ||
		s->spec->is_literal)
		return BF_OK;
	return resolve(s, object, name, out, err);
}

/* Makes a row that is a string the object that it spells. */
static BfStatus
open_row(BfiSource *s, BfiPlace *row, BfError *err)
{
	const BfJsonNode *root;
	BfView text;

	if (row->node == NULL || row->node->kind != BF_JSON_STRING)
		return BF_OK;
	if (s->inner_of != row->node)
	{
		s->inner_of = NULL;
		BF_TRY(bfi_json_string(s->of_batch, row->node, &text, err));
		BF_TRY(bfi_json_parse(s->of_record, text, s->inner.nodes, &root, err));
		s->inner_of = row->node;
	}
	*row = (BfiPlace){&s->inner, (const void *) s->inner.nodes->data};
	return BF_OK;
}

static bool
has_member(const BfJsonNode *n, const char *name)
{
	return n != NULL && n->kind == BF_JSON_OBJECT && bfi_json_member(n, name) != NULL;
}

BfStatus
bfi_member_find(BfiSource *s, BfiPlace object, const char *name, BfiPlace *out, BfError *err)
{
	if (s->search.row_first && object.node == s->top && s->changed != NULL)
	{
		BfiPlace row = {object.document, s->changed};

		BF_TRY(open_row(s, &row, err));
		BF_TRY(find_in(s, row, name, out, err));
		s->search.went_inside |= out->node != NULL;
		if (out->node != NULL)
			return BF_OK;
	}
	BF_TRY(find_in(s, object, name, out, err));
	if (object.node != s->top || (s->payload == NULL && s->changed == NULL))
		return BF_OK;
	if (out->node != NULL)
		s->search.met_hidden |= has_member(s->payload, name);
	else
	{
		s->search.went_inside = true;
		BF_TRY(find_in(s, (BfiPlace){object.document, s->payload}, name, out, err));
	}
	object.node = s->changed;
	if (out->node != NULL)
	{
		s->search.met_hidden |= has_member(s->changed, name);
		return BF_OK;
	}
	BF_TRY(open_row(s, &object, err));
	return find_in(s, object, name, out, err);
}

/* A negative index counts from the end. */
static bool
find_element(const BfJsonNode **n, const char *step)
{
	const BfJsonNode *end = *n + (*n)->n_nodes;
	size_t len = strlen(step);
	int64_t index;

	if ((*n)->kind != BF_JSON_ARRAY || len == 0 || bf_ascii_integer(step, len, &index) != len)
		return false;
	for (const BfJsonNode *e = *n + 1; *step == '-' && e < end; e += e->n_nodes)
		index++;
	for (++*n; *n < end && index != 0; index--)
		*n += (*n)->n_nodes;
	BF_ASSERT(*n <= end);
	*n = *n < end ? *n : NULL;
	return true;
}

static bool
is_row_text(const BfiSource *s, BfiPlace p, const char *name)
{
	return s->changed != NULL && p.document == &s->document && bfi_connect_is_row_text(p.node) &&
		   (strcmp(name, "after") == 0 || strcmp(name, "before") == 0);
}

static BfStatus
no_object(const BfiSource *s, bool at_top, BfError *err)
{
	bool may_be_rows = at_top && s->top->kind == BF_JSON_ARRAY && !s->spec->is_key &&
					   s->rows != BF_VALUE_ROWS_ARRAY;

	bf_error(err, BF_ERR_CORRUPT, "an object is expected");
	return bfi_hinted(
		err,
		may_be_rows ? "Set option \"value_rows\" to 'array' to read each element as a row." : NULL);
}

static bool
is_other_spelling(const BfiPath *path, const char *name, const BfJsonNode *found)
{
	return path->is_exact && bfi_differs_in_case(name, found->name);
}

BfStatus
bfi_path_find(BfiSource *s, const BfiPath *path, BfiPlace *out, BfError *err)
{
	const BfiPlace top = {&s->document, s->top};
	bool may_be_name = path->name != NULL && s->top->kind == BF_JSON_OBJECT;
	const char *step = path->steps;
	const char *previous = "";

	s->search.went_inside = s->search.met_hidden = false;
	if (may_be_name)
	{
		BF_TRY(bfi_member_find(s, top, path->name, out, err));
		if (out->node != NULL && !is_other_spelling(path, path->name, out->node))
			return BF_OK;
		s->search.went_inside = false;
	}
	*out = top;
	for (int32_t i = 0; i < path->n_steps && out->node != NULL && out->node->kind != BF_JSON_NULL;
		 i++, previous = step, step += strlen(step) + 1)
	{
		if (is_row_text(s, *out, previous))
			BF_TRY(open_row(s, out, err));
		if (out->node->kind == BF_JSON_OBJECT)
			BF_TRY(bfi_member_find(s, *out, step, out, err));
		else if (find_element(&out->node, step))
			continue;
		else if (may_be_name && path->name[0] != '$')
			out->node = NULL;
		else
			return no_object(s, i == 0, err);
	}
	if (out->node != NULL && is_other_spelling(path, previous, out->node))
		out->node = NULL;
	return BF_OK;
}
