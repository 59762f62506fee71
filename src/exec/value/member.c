/*
 * exec/value/member.c: paths, and the members that they find; see internal.h.
 *
 * A name that an object lacks is looked for in this order:
 *
 *   1. In Avro, among the aliases of the record's fields, and then by the specification's schema
 *      resolution with each newer schema as the reader's: by the field's aliases, else its default.
 *   2. At the top of Kafka Connect's envelope, in the payload.
 *   3. At the top of Debezium's change event, in the changed row.
 *
 * https://avro.apache.org/docs/1.12.0/specification/#schema-resolution
 */
#include "exec/value/internal.h"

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

/* One of name, ."name", .name, [0] and ['name']. Returns what follows, or NULL. */
static const char *
take_step(const char *p, BfView *step)
{
	bool bracket = *p == '[';
	bool quoted;
	size_t n;

	p += bracket || *p == '.';
	quoted = *p == '\'' || *p == '"';
	n = quoted	  ? strcspn(p + 1, (char[]){*p, '\0'})
		: bracket ? strspn(p, "0123456789")
				  : strcspn(p, ".[*");
	if (quoted ? p[1 + n] != *p : n == 0)
		return NULL;
	*step = (BfView){(const uint8_t *) p + quoted, (uint32_t) n};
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
		if (rooted || strstr(text, "[*]") != NULL)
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
resolve_with(BfiSource *s, const BfiWriter *reader, BfiPlace object, const char *name,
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
	BfiWriter latest;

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
	if (out->node != NULL || !s->document.is_avro || object.document != &s->document)
		return BF_OK;
	return resolve(s, object, name, out, err);
}

BfStatus
bfi_member_find(BfiSource *s, BfiPlace object, const char *name, BfiPlace *out, BfError *err)
{
	BF_TRY(find_in(s, object, name, out, err));
	if (out->node != NULL || object.node != s->top)
		return BF_OK;
	if (s->payload != NULL)
	{
		object.node = s->payload;
		BF_TRY(find_in(s, object, name, out, err));
		if (out->node != NULL)
			return BF_OK;
	}
	object.node = bfi_connect_changed_row(object.node);
	return find_in(s, object, name, out, err);
}

static bool
find_element(const BfJsonNode **n, const char *step)
{
	const BfJsonNode *end = *n + (*n)->n_nodes;
	size_t len = strlen(step);
	int64_t index;

	if ((*n)->kind != BF_JSON_ARRAY || len == 0 ||
		bf_ascii_number(step, len, INT32_MAX, &index) != len)
		return false;
	for (++*n; *n < end && index != 0; index--)
		*n += (*n)->n_nodes;
	BF_ASSERT(*n <= end);
	*n = *n < end ? *n : NULL;
	return true;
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

BfStatus
bfi_path_find(BfiSource *s, const BfiPath *path, BfiPlace *out, BfError *err)
{
	const BfiPlace top = {&s->document, s->top};
	bool may_be_name = path->name != NULL && s->top->kind == BF_JSON_OBJECT;
	const char *step = path->steps;

	if (may_be_name)
	{
		BF_TRY(bfi_member_find(s, top, path->name, out, err));
		if (out->node != NULL)
			return BF_OK;
	}
	*out = top;
	for (int32_t i = 0; i < path->n_steps && out->node != NULL && out->node->kind != BF_JSON_NULL;
		 i++, step += strlen(step) + 1)
	{
		if (out->node->kind == BF_JSON_OBJECT)
			BF_TRY(bfi_member_find(s, *out, step, out, err));
		else if (find_element(&out->node, step))
			continue;
		else if (may_be_name && path->name[0] != '$')
			out->node = NULL;
		else
			return no_object(s, i == 0, err);
	}
	return BF_OK;
}
