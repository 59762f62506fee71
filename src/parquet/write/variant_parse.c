/*
 * From JSON text to the nodes of a document, whose primitives are encoded at once.
 *
 * The check of a new document is the same parser without a document to fill, so a flush can write
 * whatever an INSERT has taken. A number becomes the smallest integer that holds it, or else a
 * decimal with the scale that it is written with. Exponents are refused: jsonb prints none.
 */
#include <stdio.h>

#include "base/json_tokens.h"
#include "json/walk.h"
#include "parquet/write/variant.h"

/* How the parser got from a container to its part. */
typedef struct Step
{
	BfView key; /* with its quotes; ptr is NULL in an array */
	uint32_t index;
} Step;

typedef struct Parser
{
	const uint8_t *at;
	const uint8_t *end;
	BfiVariantDocument *document; /* NULL: the text is only checked */
	uint32_t n_nodes;
	int n_steps;
	Step steps[BF_VARIANT_DEPTH_MAX];
} Parser;

static BfStatus
not_json(BfError *err)
{
	return bf_error(err, BF_ERR_CORRUPT, "the text of a variant is not JSON as jsonb prints it");
}

static inline BfStatus
put(Parser *p, const void *bytes, size_t n, BfError *err)
{
	return p->document == NULL ? BF_OK : bf_buffer_append(p->document->bytes, bytes, n, err);
}

/* ---- primitives ---- */

static BfStatus
take_escape(Parser *p, BfError *err)
{
	uint8_t room[16] = {0};
	const uint8_t *from = p->at;
	uint32_t code;

	if (p->end - from < 2 || *from != '\\')
		return not_json(err);
	/* Other engines' texts may have a NUL. */
	if (bf_json_code_unit(from, p->end) == 0)
	{
		p->at += 6;
		return put(p, room, 1, err);
	}
	p->at = bf_json_escapes[from[1]] != 0 ? from + 2 : bf_json_code_point(from, p->end, &code);
	if (p->at == NULL || p->at == p->end)
		return not_json(err);
	/* The bytes around the escape stand in for quotes. */
	return put(p, room, bf_json_string((BfView){from - 1, (uint32_t) (p->at - from) + 2}, room).len,
			   err);
}

/* Appends the characters of a string to the document's bytes. */
static BfStatus
take_characters(Parser *p, BfError *err)
{
	for (p->at++;;)
	{
		const uint8_t *from = p->at;

		p->at = bf_json_plain_run(from, p->end);
		BF_TRY(put(p, from, (size_t) (p->at - from), err));
		if (p->at < p->end && *p->at == '"')
			break;
		BF_TRY(take_escape(p, err));
	}
	p->at++;
	return BF_OK;
}

static BfStatus
take_tagged(Parser *p, BfError *err)
{
	BfBuffer *bytes = p->document->bytes;
	const size_t start = bytes->len;
	BfValue value;
	size_t used;

	for (p->at += 2; p->end - p->at > 2 && *p->at != '"'; p->at += 2)
	{
		if (bf_ascii_hex(p->at[0]) < 0 || bf_ascii_hex(p->at[1]) < 0)
			return not_json(err);
		BF_TRY(bf_buffer_u8(bytes, (uint8_t) (bf_ascii_hex(p->at[0]) << 4 | bf_ascii_hex(p->at[1])),
							err));
	}
	if (p->at == p->end || *p->at++ != '"' || bytes->len == start ||
		bfi_variant_basic(bytes->data[start]) >= BFI_VARIANT_OBJECT)
		return not_json(err);
	BF_TRY(bfi_variant_load((BfView){bytes->data + start, (uint32_t) (bytes->len - start)}, &value,
							&used, err));
	return used == bytes->len - start ? BF_OK : not_json(err);
}

static BfStatus
take_string(Parser *p, BfError *err)
{
	BfBuffer *bytes = p->document != NULL ? p->document->bytes : NULL;
	const bool is_tagged = p->end - p->at > 1 && p->at[1] == BF_VARIANT_TAG;
	size_t start;
	size_t len;

	if (bytes == NULL)
		return is_tagged ? not_json(err) : take_characters(p, err);
	if (is_tagged)
		return take_tagged(p, err);
	start = bytes->len;
	BF_TRY(bf_buffer_u8(bytes, 0, err));
	BF_TRY(take_characters(p, err));
	len = bytes->len - start - 1;
	if (len <= BFI_VARIANT_SHORT_MAX)
	{
		bytes->data[start] = (uint8_t) (len << 2 | BFI_VARIANT_SHORT_TEXT);
		return BF_OK;
	}
	BF_TRY(bf_buffer_grow(bytes, bytes->len + 4, err));
	memmove(bytes->data + start + 5, bytes->data + start + 1, len);
	bytes->data[start] = BFI_VARIANT_LONG_TEXT_HEADER;
	bf_store32le(bytes->data + start + 1, (uint32_t) len);
	return BF_OK;
}

static BfValue
number_value(bf_i128 n, int32_t digits, int32_t scale)
{
	if (scale == 0 && n == (int32_t) n)
		return (BfValue){.type.kind = n == (int8_t) n	 ? BF_KIND_INT8
									  : n == (int16_t) n ? BF_KIND_INT16
														 : BF_KIND_INT32,
						 .v.i32 = (int32_t) n};
	if (scale == 0 && n == (int64_t) n)
		return (BfValue){.type = BF_TYPE(INT64), .v.i64 = (int64_t) n};
	if (digits <= 18)
		return (BfValue){.type = {BF_KIND_DECIMAL, digits, scale, 0}, .v.i64 = (int64_t) n};
	return (BfValue){.type = {BF_KIND_DECIMAL, digits, scale, 0}, .v.i128 = n};
}

static BfStatus
take_number(Parser *p, BfError *err)
{
	const bool is_negative = *p->at == '-';
	const uint8_t *first = p->at + is_negative;
	const uint8_t *point = bf_json_digits(first, p->end, INT32_MAX);
	const uint8_t *end = point;
	int32_t scale = 0;
	int32_t digits;
	bf_i128 n = 0;
	BfValue value;

	if (point != NULL && point < p->end && *point == '.')
		end = bf_json_digits(point + 1, p->end, INT32_MAX);
	if (end == NULL || (*first == '0' && point - first > 1))
		return not_json(err);
	if (end > point)
		scale = (int32_t) (end - point) - 1;
	digits = (int32_t) (point - first) - (*first == '0') + scale;
	if (digits > BF_VARIANT_DIGITS_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "a number has %d digits, and a variant holds at most %d", digits,
				BF_VARIANT_DIGITS_MAX);
	p->at = end;
	if (p->document == NULL)
		return BF_OK;
	for (const uint8_t *digit = first; digit < end; digit++)
		if (digit != point)
			n = n * 10 + (*digit - '0');
	value = number_value(is_negative ? -n : n, digits, scale);
	return bfi_variant_store(p->document->bytes, &value, err);
}

static BfStatus
take_word(Parser *p, const char *word, uint8_t header, BfError *err)
{
	BfJsonNode ignored;

	p->at = bf_json_word_token(p->at, p->end, word, BF_JSON_NULL, &ignored);
	return p->at == NULL ? not_json(err) : put(p, &header, 1, err);
}

static BfStatus
take_primitive(Parser *p, uint8_t first, BfError *err)
{
	switch (first)
	{
		case 0: return not_json(err);
		case '"': return take_string(p, err);
		case 'n': return take_word(p, "null", BFI_VARIANT_NULL_HEADER, err);
		case 't': return take_word(p, "true", BFI_VARIANT_TRUE_HEADER, err);
		case 'f': return take_word(p, "false", BFI_VARIANT_FALSE_HEADER, err);
		default: return take_number(p, err);
	}
}

/* ---- containers ---- */

static BfStatus take_value(Parser *p, BfError *err);

static BfStatus
take_key(Parser *p, uint32_t object, Step *step, BfError *err)
{
	BfiVariantDocument *d = p->document;
	BfiVariantKey key = {.node = p->n_nodes, .parent = object};

	if (bf_json_peek(&p->at, p->end) != '"')
		return not_json(err);
	step->key.ptr = p->at;
	key.at = d != NULL ? (uint32_t) d->bytes->len : 0;
	BF_TRY(take_characters(p, err));
	step->key.len = (uint32_t) (p->at - step->key.ptr);
	if (bf_json_peek(&p->at, p->end) != ':')
		return not_json(err);
	p->at++;
	if (d == NULL)
		return BF_OK;
	key.name.len = (uint32_t) d->bytes->len - key.at;
	return bf_buffer_append(d->keys, &key, sizeof key, err);
}

static BfStatus
take_parts(Parser *p, uint32_t container, bool is_object, BfError *err)
{
	const uint8_t closing = is_object ? '}' : ']';
	Step *step = &p->steps[p->n_steps];
	uint32_t before = container;
	uint8_t next;

	p->at++;
	next = bf_json_peek(&p->at, p->end);
	if (next != closing && p->n_steps + 1 == BF_VARIANT_DEPTH_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a value is nested more than %d levels deep",
				BF_VARIANT_DEPTH_MAX);
	for (*step = (Step){0}; next != closing; step->index++)
	{
		const uint32_t part = p->n_nodes;

		p->at += step->index > 0;
		if (is_object)
			BF_TRY(take_key(p, container, step, err));
		p->n_steps++;
		BF_TRY(take_value(p, err));
		p->n_steps--;
		if (p->document != NULL && !is_object)
		{
			BfiVariantNode *n = bfi_variant_node(p->document, before);

			*(before == container ? &n->first : &n->next) = part;
			before = part;
		}
		next = bf_json_peek(&p->at, p->end);
		if (next != ',' && next != closing)
			return not_json(err);
	}
	p->at++;
	return BF_OK;
}

static BfStatus
take_value(Parser *p, BfError *err)
{
	BfiVariantDocument *d = p->document;
	const uint8_t first = bf_json_peek(&p->at, p->end);
	const uint32_t number = p->n_nodes++;
	BfiVariantNode node = {.basic = first == '{'   ? BFI_VARIANT_OBJECT
									: first == '[' ? BFI_VARIANT_ARRAY
												   : BFI_VARIANT_PRIMITIVE,
						   .at = d != NULL ? (uint32_t) d->bytes->len : 0};

	if (node.basic == BFI_VARIANT_PRIMITIVE)
	{
		BF_TRY(take_primitive(p, first, err));
		node.size = d != NULL ? (uint32_t) d->bytes->len - node.at : 0;
	}
	if (d != NULL)
		BF_TRY(bf_buffer_append(d->nodes, &node, sizeof node, err));
	return node.basic == BFI_VARIANT_PRIMITIVE ? BF_OK : take_parts(p, number, first == '{', err);
}

static BfStatus
take_document(Parser *p, BfiVariantDocument *d, BfView text, BfError *err)
{
	p->n_steps = 0;
	if (text.len == 0)
		return not_json(err);
	p->at = text.ptr;
	p->end = text.ptr + text.len;
	p->document = d;
	p->n_nodes = 0;
	BF_TRY(take_value(p, err));
	(void) bf_json_peek(&p->at, p->end);
	return p->at == p->end ? BF_OK : not_json(err);
}

BfStatus
bfi_variant_parse(BfiVariantDocument *d, BfView text, BfError *err)
{
	Parser p;

	d->nodes->len = d->keys->len = d->bytes->len = 0;
	return take_document(&p, d, text, err);
}

/* ---- the check ---- */

static void
print_path(const Parser *p, char *path)
{
	size_t len = 1;

	memcpy(path, "$", sizeof "$");
	for (const Step *s = p->steps; s < p->steps + p->n_steps; s++)
	{
		const size_t room = BF_VARIANT_PATH_BYTES - sizeof "..." - len;
		const int n = s->key.ptr == NULL
						  ? snprintf(path + len, room, "[%u]", s->index)
						  : snprintf(path + len, room, ".%.*s", (int) s->key.len, s->key.ptr);

		if ((size_t) n >= room)
		{
			memcpy(path + len, "...", sizeof "...");
			return;
		}
		len += (size_t) n;
	}
}

BfStatus
bf_variant_check(BfView text, char path[BF_VARIANT_PATH_BYTES], BfError *err)
{
	BfStatus status;
	Parser p;

	p.n_steps = 0;
	if (text.len > BF_VARIANT_BYTES_MAX)
		status = bf_error(err, BF_ERR_LIMIT, "its text has %u bytes, and the limit is %d MB",
						  text.len, BF_VARIANT_BYTES_MAX >> 20);
	else
		status = take_document(&p, NULL, text, err);
	if (status != BF_OK)
		print_path(&p, path);
	return status;
}
