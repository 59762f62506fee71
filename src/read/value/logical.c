/*
 * read/value/logical.c: the logical types of Kafka Connect and Debezium as text; see internal.h.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/text.h"
#include "vec/iso.h"

_Static_assert(BF_ISO_BYTES <= BFI_SCALAR_BYTES, "a time fits");

/* Debezium's VariableScaleDecimal is known by its two members, also without a schema. */
static const BfJsonNode *
variable_decimal(const BfJsonNode *n, int32_t *scale)
{
	const BfJsonNode *digits = n->n_nodes == 3 ? bfi_json_member(n, "scale") : NULL;
	const BfJsonNode *value = digits != NULL ? bfi_json_member(n, "value") : NULL;
	int64_t number;

	if (value == NULL || value->kind != BF_JSON_STRING ||
		bf_ascii_integer(digits->text.ptr, digits->text.len, &number) != digits->text.len ||
		number != (int16_t) number)
		return NULL;
	*scale = (int32_t) number;
	return value;
}

const BfJsonNode *
bfi_logical_decimal(BfiPlace p, int32_t *scale)
{
	BfiConnectType logical;

	if (p.node->kind != BF_JSON_STRING)
		return p.node->kind == BF_JSON_OBJECT ? variable_decimal(p.node, scale) : NULL;
	logical = bfi_connect_logical(p);
	*scale = logical.scale;
	return logical.kind == BF_KIND_DECIMAL ? p.node : NULL;
}

/* Rewrites -12345e-2 as -123.45, if there is room. */
static void
drop_exponent(char number[BFI_SCALAR_BYTES], int32_t scale)
{
	char *digits = number + (*number == '-');
	int32_t n = (int32_t) strcspn(digits, "e");
	int32_t zeros = scale < 0 ? -scale : scale >= n ? scale - n + 1 : 0;

	if (n + zeros + 3 > BFI_SCALAR_BYTES)
		return;
	if (scale < 0 && *digits == '0')
		zeros = 0;
	else if (scale > 0)
		memmove(digits + zeros, digits, (size_t) n);
	memset(digits + (scale < 0 ? n : 0), '0', (size_t) zeros);
	n += zeros;
	digits[n] = '\0';
	if (scale <= 0)
		return;
	memmove(digits + n - scale + 1, digits + n - scale, (size_t) scale + 1);
	digits[n - scale] = '.';
}

static bool
time_text(BfView number, BfiConnectType logical, char *out)
{
	bool is_date = logical.kind == BF_KIND_DATE;
	BfKind kind = logical.kind;
	int64_t n;

	if (bf_ascii_integer(number.ptr, number.len, &n) != number.len ||
		(logical.unit == BF_UNIT_MS && __builtin_mul_overflow(n, 1000, &n)) ||
		(is_date && n != (int32_t) n))
		return false;
	if (logical.unit == BF_UNIT_NS)
		kind = kind == BF_KIND_TIME ? BF_KIND_TIME_NS : BF_KIND_TIMESTAMP_NS;
	return bf_iso_text(kind, n, out, BF_ISO_BYTES);
}

/* A value that its logical type cannot have stays as it is. */
BfStatus
bfi_logical_text(BfiSource *s, BfiPlace p, char out[BFI_SCALAR_BYTES], BfError *err)
{
	int32_t scale;
	const BfJsonNode *decimal = bfi_logical_decimal(p, &scale);
	BfiConnectType logical;
	BfView base64;

	out[0] = '\0';
	if (decimal != NULL)
	{
		BF_TRY(bfi_json_string(s->of_record, decimal, &base64, err));
		if (bfi_decimal_text(base64, scale, out))
			drop_exponent(out, scale);
		else
			out[0] = '\0';
		return BF_OK;
	}
	if (p.node->kind != BF_JSON_NUMBER)
		return BF_OK;
	logical = bfi_connect_logical(p);
	if (logical.unit != BF_UNIT_NONE && logical.kind != BF_KIND_INTERVAL &&
		!time_text(p.node->text, logical, out))
		out[0] = '\0';
	return BF_OK;
}

/* A string of logical type Json as the value that it spells; no text if it spells none. */
static BfStatus
spelt_json(BfiSource *s, BfiPlace p, BfView *out, BfError *err)
{
	const BfJsonNode *root;
	BfBuffer *nodes;
	BfView text;

	*out = (BfView){NULL, 0};
	if (p.node->kind != BF_JSON_STRING || bfi_connect_logical(p).kind != BF_KIND_JSON)
		return BF_OK;
	BF_TRY(bfi_json_string(s->of_record, p.node, &text, err));
	BF_TRY(bf_buffer_new(s->of_record, BFI_RECORD_BYTES_MAX, &nodes, err));
	if (bfi_json_parse(s->of_record, text, nodes, &root, err) != BF_OK)
		return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
	for (const BfJsonNode *e = root; e < root + root->n_nodes; e++)
		if (e->kind == BF_JSON_NUMBER && !bf_ascii_digit(e->text.ptr[e->text.len - 1]))
			return BF_OK;
	*out = root->text;
	return BF_OK;
}

/* Copies the text, and replaces the nodes that have a logical type. */
BfStatus
bfi_logical_json(BfiSource *s, BfiPlace p, BfView *out, BfError *err)
{
	const BfJsonNode *end = p.node + p.node->n_nodes;
	const uint8_t *copied = p.node->text.ptr;
	BfBuffer *to = s->json;

	*out = p.node->text;
	to->len = 0;
	while (p.node < end)
	{
		char text[BFI_SCALAR_BYTES];
		BfView json;

		BF_TRY(spelt_json(s, p, &json, err));
		BF_TRY(bfi_logical_text(s, p, text, err));
		if (json.ptr == NULL && text[0] == '\0')
		{
			p.node++;
			continue;
		}
		BF_TRY(bf_buffer_append(to, copied, (size_t) (p.node->text.ptr - copied), err));
		BF_TRY(json.ptr != NULL					? bf_buffer_append(to, json.ptr, json.len, err)
			   : p.node->kind == BF_JSON_NUMBER ? bf_text_name(to, text, err)
												: bf_text_put(to, text, err));
		copied = p.node->text.ptr + p.node->text.len;
		p.node += p.node->n_nodes;
	}
	if (copied == out->ptr)
		return BF_OK;
	BF_TRY(bf_buffer_append(to, copied, (size_t) (out->ptr + out->len - copied), err));
	out->len = (uint32_t) to->len;
	BF_TRY_PTR(s->of_batch, out->ptr, bf_arena_memdup(s->of_batch, to->data, to->len), err);
	return BF_OK;
}
