/*
 * read/value/source.c: from the bytes of a key or value to rows of JSON nodes; see internal.h.
 *
 * The hints of errors name the option that is probably missing, where the bytes suggest one.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/text.h"

#define FRAME_BYTES 5

/* ---- schemas ---- */

static BfStatus
add_writer(BfArena *a, BfiSource *s, int64_t id, BfView text, BfError *err)
{
	int32_t at = s->n_writers++;

	for (; at > 0 && s->writers[at - 1].id < id; at--)
		s->writers[at] = s->writers[at - 1];
	s->writers[at].id = id;
	if (s->spec->encoding.format == BF_VALUES_PROTOBUF)
		BF_TRY(bfi_descriptors(a, text, &text, err));
	return bf_value_schema_new(a, &s->spec->encoding, &text, 1, &s->writers[at].schema, err);
}

static BfStatus
make_writers(BfArena *a, BfiSource *s, BfError *err)
{
	const char *schemas = s->spec->schemas;
	BfView text = {(const uint8_t *) schemas, (uint32_t) strlen(schemas)};
	bool avro = s->spec->encoding.format == BF_VALUES_AVRO;
	const BfJsonNode *root = NULL;

	if (schemas[strspn(schemas, " \t\r\n")] == '{')
		BF_TRY(bfi_json_parse(s->of_record, text, s->document.nodes, &root, err));
	BF_NEW(a, s->writers, root != NULL ? root->n_nodes : 1, err);
	if (root == NULL || root->n_nodes == 1 || bfi_json_member(root, "type") != NULL)
		return add_writer(a, s, BFI_ONLY_SCHEMA, text, err);
	BF_DATA(err, s->spec->encoding.framing != BF_FRAMING_NONE, -1,
			"schemas by id need option \"%s_framing\"", s->word);
	for (const BfJsonNode *n = root + 1; n < root + root->n_nodes; n += n->n_nodes)
	{
		int64_t id = BFI_ANY_ID;

		BF_DATA(err,
				(n->name.len == 1 && n->name.ptr[0] == '*') ||
					(bf_ascii_number(n->name.ptr, n->name.len, UINT32_MAX, &id) == n->name.len &&
					 id >= 0),
				-1, "the id of a schema is no number");
		text = n->text;
		if (!avro && n->kind == BF_JSON_STRING)
			BF_TRY(bfi_json_string(a, n, &text, err));
		BF_TRY(add_writer(a, s, id, text, err));
	}
	return BF_OK;
}

static BfStatus
check_message(const BfiSource *s, BfError *err)
{
	for (int32_t i = 0; i < s->n_writers; i++)
		if (bf_value_schema_fits(s->writers[i].schema))
			return BF_OK;
	BF_FAIL(err, BF_ERR_VALUE, "there is no message %s", s->spec->encoding.message);
}

static BfStatus
make_document(BfArena *a, bool is_avro, BfiDocument *d, BfError *err)
{
	d->is_avro = is_avro;
	BF_TRY(bf_buffer_new(a, BFI_RECORD_BYTES_MAX, &d->nodes, err));
	return bf_buffer_new(a, BFI_RECORD_BYTES_MAX, &d->types, err);
}

BfStatus
bfi_source_init(BfArena *a, const BfValueSource *spec, BfiSource *s, BfError *err)
{
	*s = (BfiSource){.spec = spec, .word = spec->is_key ? "key" : "value"};
	BF_TRY(bf_arena_child(a, "one value", BFI_RECORD_BYTES_MAX, &s->of_record, err));
	BF_TRY(bf_buffer_new(a, BFI_RECORD_BYTES_MAX, &s->json, err));
	BF_TRY(make_document(a, spec->encoding.format == BF_VALUES_AVRO, &s->document, err));
	BF_TRY(make_document(a, true, &s->fallback, err));
	BF_TRY(make_document(a, false, &s->inner, err));
	if (!bf_values_have_schemas(spec->encoding.format) || spec->schemas == NULL ||
		(make_writers(a, s, err) == BF_OK && check_message(s, err) == BF_OK))
		return BF_OK;
	err->code = err->code == BF_ERR_CORRUPT ? BF_ERR_VALUE : err->code;
	return bf_error_object(err, spec->is_key ? "key_schema" : "value_schema");
}

bool
bf_value_has_one_schema(BfArena *a, const BfValueSource *source)
{
	BfiSource s;
	BfError err;

	return bfi_source_init(a, source, &s, &err) == BF_OK && s.n_writers == 1 &&
		   s.writers->id == BFI_ONLY_SCHEMA;
}

/* Avro has no field tags, so the wrong schema can give wrong values. The registry's schema is the
 * writer's if it describes the same record; else the ids are those of some other registry. Without
 * one, the option's schema must account for every byte, and serves only one id. */
static BfStatus
writer_for_only_schema(BfiSource *s, const BfValueSchema **out, BfError *err)
{
	const BfValueSchema *given = s->writers->schema;
	_Atomic int64_t *assumed = s->seen != NULL ? &s->seen->ids[s->spec->is_key] : NULL;
	int64_t other = assumed != NULL ? atomic_load(assumed) : s->id;

	*out = NULL;
	if (s->spec->registry != NULL)
		BF_TRY(bf_registry_schema(s->spec->registry, s->id, out, err));
	if (*out != NULL && (*out)->avro.schema->type == BF_AVRO_RECORD &&
		bf_avro_record_for(&given->avro, (*out)->avro.schema) != NULL)
		return BF_OK;
	*out = given;
	s->is_assumed = true;
	if ((other < 0 && atomic_compare_exchange_strong(assumed, &other, s->id)) || other == s->id)
		return BF_OK;
	bf_error(err, BF_ERR_VALUE,
			 "records have the schema ids %lld and %lld, but option \"%s_schema\" has one schema",
			 (long long) other, (long long) s->id, s->word);
	return bfi_hinted(err, "Give one schema for each id, as {\"1\": ..., \"2\": ...}, or confirm "
						   "one for all as {\"*\": ...}.");
}

/* *out = NULL: there is none of the record's id. */
static BfStatus
writer_schema(BfiSource *s, const BfValueSchema **out, BfError *err)
{
	if (s->n_writers == 0)
		return bf_registry_schema(s->spec->registry, s->id, out, err);
	if (s->document.is_avro && s->id >= 0 && s->writers->id == BFI_ONLY_SCHEMA)
		return writer_for_only_schema(s, out, err);
	*out = NULL;
	for (const BfiJsonWriter *w = s->writers; *out == NULL && w < s->writers + s->n_writers; w++)
		if (w->id < 0 || w->id == s->id)
			*out = w->schema;
	return BF_OK;
}

/* ---- a record ---- */

/* A record that is too much by itself is a bad one, or it would end every scan that meets it. */
static BfStatus
of_one_record(BfStatus status, BfError *err)
{
	if (status == BF_ERR_LIMIT)
		return err->code = BF_ERR_CORRUPT;
	return status;
}

/* Are all eight bytes from 1 to 127? */
static bool
is_ascii_word(const uint8_t *p)
{
	uint64_t word;

	memcpy(&word, p, sizeof word);
	return ((word | (word - UINT64_C(0x0101010101010101))) & UINT64_C(0x8080808080808080)) == 0;
}

static bool
is_utf8(BfView text)
{
	uint32_t n = 1;

	for (uint32_t i = 0; i < text.len && n > 0; i += n)
		if (text.len - i >= 8 && is_ascii_word(text.ptr + i))
			n = 8;
		else
			n = text.ptr[i] < 0x80 ? text.ptr[i] != 0 : bf_utf8_length(text.ptr + i, text.len - i);
	return n > 0;
}

/* A member that nobody reads must not make the record a bad one, so a failure is ignored. */
static bool
gives_all_members(BfiSource *s, const BfValueSchema *schema, BfView value, BfValueJson out)
{
	BfError ignored;

	if (!s->is_surveyed || s->names == NULL || s->id == s->surveyed_id)
		return false;
	s->surveyed_id = s->id;
	s->json->len = 0;
	return bf_value_schema_json(schema, s->of_record, NULL, value, out, &ignored) == BF_OK &&
		   is_utf8((BfView){s->json->data, (uint32_t) s->json->len});
}

static BfStatus
as_json(BfiSource *s, BfView *value, BfError *err)
{
	const BfValueSchema *schema;
	BfValueJson out = {s->json, s->document.types};

	BF_TRY(writer_schema(s, &schema, err));
	BF_DATA(err, schema != NULL, -1, "schema %lld is not known", (long long) s->id);
	if (!gives_all_members(s, schema, *value, out))
	{
		s->json->len = s->document.types->len = 0;
		BF_TRY(of_one_record(bf_value_schema_json(schema, s->of_record, s->names, *value, out, err),
							 err));
	}
	value->len = (uint32_t) s->json->len;
	BF_TRY_PTR(s->of_batch, value->ptr, bf_arena_memdup(s->of_batch, s->json->data, value->len),
			   err);
	return BF_OK;
}

static BfStatus
set_top(BfiSource *s, const BfJsonNode *top, BfError *err)
{
	s->top = top;
	s->payload = s->inner_of = s->changed = NULL;
	if (s->spec->is_literal)
		return BF_OK;
	if (s->spec->encoding.format == BF_VALUES_JSON)
		BF_TRY(of_one_record(bfi_connect_open(&s->document, top, &s->payload, err), err));
	s->changed = bfi_connect_changed_row(s->payload != NULL ? s->payload : top);
	return BF_OK;
}

static void
skip_blanks(BfView *text)
{
	for (; text->len > 0 && bf_ascii_space(*text->ptr); text->len--)
		text->ptr++;
}

static BfView
take_line(BfView *text)
{
	const uint8_t *end = memchr(text->ptr, '\n', text->len);
	BfView line = {text->ptr, end != NULL ? (uint32_t) (end - text->ptr) : text->len};
	uint32_t n = line.len + (end != NULL);

	*text = (BfView){text->ptr + n, text->len - n};
	line.len -= line.len > 0 && line.ptr[line.len - 1] == '\r';
	return line;
}

BfStatus
bfi_source_next(BfiSource *s, BfError *err)
{
	const BfJsonNode *top = s->next;

	BF_ASSERT(bfi_source_has_more(s));
	if (s->rest.len == 0)
	{
		s->next += top->n_nodes;
		return set_top(s, top, err);
	}
	if (s->spec->encoding.format == BF_VALUES_TEXT)
	{
		s->text = take_line(&s->rest);
		return BF_OK;
	}
	bf_arena_reset(s->of_record);
	s->document.types->len = 0;
	if (bfi_json_parse_first(s->of_record, &s->rest, s->document.nodes, &top, err) == BF_OK)
		return set_top(s, top, err);
	(void) take_line(&s->rest);
	skip_blanks(&s->rest);
	return of_one_record(err->code, err);
}

static BfStatus
parse_whole(BfiSource *s, BfView text, bool *has_row, BfError *err)
{
	BfView rest = text;
	const BfJsonNode *top;

	BF_TRY(of_one_record(bfi_json_parse_first(s->of_record, &rest, s->document.nodes, &top, err),
						 err));
	if (rest.len > 0 && !s->spec->is_key && (*rest.ptr == '{' || *rest.ptr == '['))
	{
		bf_error(err, BF_ERR_CORRUPT, "a second JSON value begins at byte %u", text.len - rest.len);
		return bfi_hinted(err, "Set option \"value_rows\" to 'lines' to read each value as a row.");
	}
	BF_DATA(err, rest.len == 0, -1, "invalid JSON at byte %u", text.len - rest.len);
	BF_TRY(set_top(s, top, err));
	top = s->payload != NULL ? s->payload : top;
	if (s->rows != BF_VALUE_ROWS_ARRAY || top->kind != BF_JSON_ARRAY)
		return BF_OK;
	s->next = top + 1;
	s->end = top + top->n_nodes;
	*has_row = bfi_source_has_more(s);
	return *has_row ? bfi_source_next(s, err) : BF_OK;
}

BfStatus
bfi_source_take_integer(BfiSource *s, BfView bytes, BfError *err)
{
	int64_t number;
	const char *digits;

	BF_DATA(err, bytes.len == 2 || bytes.len == 4 || bytes.len == 8, -1,
			"the %s is no integer of 2, 4 or 8 bytes", s->word);
	number = bytes.ptr[0] - (bytes.ptr[0] >= 0x80 ? 0x100 : 0);
	for (uint32_t i = 1; i < bytes.len; i++)
		number = number * 0x100 + bytes.ptr[i];
	BF_TRY_PTR(s->of_batch, digits, bf_arena_printf(s->of_batch, "%lld", (long long) number), err);
	s->text = (BfView){(const uint8_t *) digits, (uint32_t) strlen(digits)};
	s->top = s->payload = NULL;
	return BF_OK;
}

static BfStatus
open_record(BfiSource *s, BfView value, bool *has_row, BfError *err)
{
	BfValueFormat format = s->spec->encoding.format;

	if (s->spec->encoding.framing == BF_FRAMING_CONFLUENT)
	{
		BF_DATA(err, value.len >= FRAME_BYTES && value.ptr[0] == 0, -1,
				"the %s does not begin with a zero byte and the id of a schema", s->word);
		s->id = bf_load32be(value.ptr + 1);
		value = (BfView){value.ptr + FRAME_BYTES, value.len - FRAME_BYTES};
	}
	if (format == BF_VALUES_INTEGER)
		return bfi_source_take_integer(s, value, err);
	if (bf_values_have_schemas(format))
		BF_TRY(as_json(s, &value, err));
	if (s->spec->mends_text)
		BF_TRY(bfi_mend_text(s->of_batch, format != BF_VALUES_TEXT, &value, err));
	if (s->spec->nulls_text)
		s->has_bad_text = !is_utf8(value) || memchr(value.ptr, '\\', value.len) != NULL;
	else if (!is_utf8(value))
		BF_FAIL(err, BF_ERR_CORRUPT, "the %s has bytes that are no text in UTF-8", s->word);
	s->text = value;
	if (s->rows != BF_VALUE_ROWS_LINES)
		return format == BF_VALUES_TEXT ? BF_OK : parse_whole(s, value, has_row, err);
	s->rest = value;
	if (format != BF_VALUES_TEXT)
		skip_blanks(&s->rest);
	*has_row = bfi_source_has_more(s);
	return *has_row ? bfi_source_next(s, err) : BF_OK;
}

/* One hint for values and for keys, whose options begin with that word. */
#define HINT_FOR(s, before, after) \
	((s)->spec->is_key ? before "\"key" after : before "\"value" after)

/* The hint that the first bytes of a bad record suggest; NULL = none. */
static const char *
suggest_option(const BfiSource *s, BfView value)
{
	bool framed = value.len >= FRAME_BYTES && value.ptr[0] == 0 && value.ptr[1] == 0;
	bool has_schemas = bf_values_have_schemas(s->spec->encoding.format);
	bool expects_frame = s->spec->encoding.framing != BF_FRAMING_NONE;

	if (framed && !expects_frame)
		return HINT_FOR(s, "The bytes begin with a schema id. Set option ",
						"_framing\" to 'confluent'.");
	if (framed && !has_schemas && (value.len == FRAME_BYTES || value.ptr[FRAME_BYTES] != '{') &&
		s->text.ptr == NULL)
		return HINT_FOR(s, "The bytes behind the schema id are binary. Set option ",
						"\" to 'avro' or 'protobuf'.");
	if (value.len > 1 && value.ptr[0] == '{' && value.ptr[value.len - 1] == '}' &&
		(has_schemas || expects_frame))
		return HINT_FOR(s, "The bytes look like JSON. Set option ",
						"\" to 'json', without a framing.");
	if (s->is_assumed && s->text.ptr == NULL)
		return HINT_FOR(s, "The record may have another schema. Give option ",
						"_schema\" one schema for each id, as {\"1\": ..., \"2\": ...}.");
	return NULL;
}

BfStatus
bfi_source_begin(BfiSource *s, BfView bytes, bool *has_row, BfError *err)
{
	bf_arena_reset(s->of_record);
	s->document.types->len = 0;
	s->id = BFI_ONLY_SCHEMA;
	s->is_assumed = s->has_bad_text = false;
	s->text = s->rest = (BfView){NULL, 0};
	s->top = s->payload = s->next = s->end = NULL;
	*has_row = true;
	if (bytes.ptr == NULL || open_record(s, bytes, has_row, err) == BF_OK)
		return BF_OK;
	if (err->code == BF_ERR_CORRUPT && err->hint == NULL)
		err->hint = suggest_option(s, bytes);
	return err->code;
}
