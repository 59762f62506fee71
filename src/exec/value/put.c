/*
 * exec/value/put.c: a member as a row of its column's vector; see internal.h.
 *
 * A logical type counts only where the column asks for a time or a number. A bigint column of a
 * MicroTimestamp has the microseconds, and a text column of a Decimal has its base64.
 */
#include "exec/value/internal.h"

#include "base/ascii.h"
#include "vec/fill.h"

#define QUOTE_BYTES_MAX 60
/* As seconds, these are the years 1973 to 2286. */
#define LIKE_SECONDS_DIGITS_MIN 9
#define LIKE_SECONDS_DIGITS_MAX 10

static bool
is_numeric_text(const BfField *f)
{
	return f->type.kind == BF_KIND_STRING && f->doc != NULL &&
		   strncmp(f->doc, BF_VALUE_NUMERIC, strlen(BF_VALUE_NUMERIC)) == 0;
}

static bool
wants_number(const BfField *f)
{
	return (f->type.kind >= BF_KIND_INT8 && f->type.kind <= BF_KIND_DECIMAL) || is_numeric_text(f);
}

static bool
wants_time(const BfField *f)
{
	return f->type.kind >= BF_KIND_DATE && f->type.kind <= BF_KIND_TIMESTAMPTZ;
}

/* ---- errors ---- */

static const char *
accepted_forms(const BfField *f)
{
	switch (f->type.kind)
	{
		case BF_KIND_BOOL: return "true or false, yes or no, on or off, 1 or 0";
		case BF_KIND_INT16:
		case BF_KIND_INT32:
		case BF_KIND_INT64: return "an integer in its range";
		case BF_KIND_FLOAT32:
		case BF_KIND_FLOAT64: return "a number in its range, NaN or Infinity";
		case BF_KIND_DATE: return "a date like 2024-02-29, or days since 1970";
		case BF_KIND_TIME: return "a time like 12:00:00, or milliseconds since midnight";
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ:
			return "a timestamp like 2024-02-29 12:00:00+01:00, or milliseconds since 1970";
		case BF_KIND_UUID: return "32 hexadecimal digits, with or without hyphens";
		case BF_KIND_BINARY: return "a string in base64";
		default: return "a number in its range";
	}
}

/* The beginning of the text on one line, with a blank before it. */
static void
quote(BfView text, char out[QUOTE_BYTES_MAX + 8])
{
	uint32_t n = text.len < QUOTE_BYTES_MAX ? text.len : QUOTE_BYTES_MAX;

	while (n > 0 && n < text.len && (text.ptr[n] & 0xc0) == 0x80)
		n--;
	*out++ = ' ';
	for (uint32_t i = 0; i < n; i++)
		*out++ = (char) (text.ptr[i] < ' ' ? ' ' : text.ptr[i]);
	memcpy(out, n < text.len ? "..." : "\0\0\0", 4);
}

static const char *
hint_for(const BfiColumn *c, const BfField *f, BfView shown)
{
	uint32_t quotes = shown.len >= 2 && shown.ptr[0] == '"';
	BfView text = {shown.ptr + quotes, shown.len - 2 * quotes};
	bool is_number = text.len > 0 && bfi_json_number(text) == text.len;

	if (wants_time(f) && is_number)
		return "Column option \"unit\" says whether a number counts 's', 'ms', 'us' or 'ns'.";
	if (wants_number(f) && quotes && !is_number && text.len % 4 == 0 && !c->member->in_base64)
		return "If the value is a decimal in base64, set column option \"base64_scale\" to its "
			   "scale.";
	return "Change the column's type, or set option \"bad_members\" to 'null' to read such values "
		   "as NULL.";
}

static BfStatus
refuse(const BfiColumn *c, const BfField *f, BfView shown, BfError *err)
{
	char value[QUOTE_BYTES_MAX + 8] = "";
	char type[64] = "numeric";

	if (c->quotes)
		quote(shown, value);
	if (!is_numeric_text(f))
		bf_type_name(f->type, type, sizeof type);
	bf_error(err, BF_ERR_CORRUPT, "the value%s does not fit type %s; expected %s", value, type,
			 accepted_forms(f));
	return bfi_hinted(err, hint_for(c, f, shown));
}

/* ---- scalars ---- */

typedef struct Scalar
{
	BfView text;
	bool quoted;
	BfTimeUnit unit;
	BfView shown; /* in an error */
} Scalar;

static BfStatus
keep_text(const BfiColumn *c, const char *text, BfView *out, BfError *err)
{
	BfArena *a = c->source->of_batch;

	out->len = (uint32_t) strlen(text);
	BF_TRY_PTR(a, out->ptr, bf_arena_memdup(a, text, out->len + 1), err);
	return BF_OK;
}

static void
note_if_like_seconds(const BfiColumn *c, BfView number)
{
	int64_t ignored;
	size_t digits = bf_ascii_number(number.ptr, number.len, INT64_MAX, &ignored);
	BfValueSeen *seen = c->source->seen;

	if (digits >= LIKE_SECONDS_DIGITS_MIN && digits <= LIKE_SECONDS_DIGITS_MAX && seen != NULL)
		seen->like_seconds(seen, c->field->name);
}

static int64_t
number_behind(const char *mark)
{
	int64_t n = 0;

	(void) bf_ascii_integer(mark + 1, strlen(mark + 1), &n);
	return n;
}

static BfStatus
put_numeric_text(const BfiColumn *c, const Scalar *s, const BfField *f, BfView *out, BfError *err)
{
	const char *modifier = strchr(f->doc, '(');
	char number[BFI_SCALAR_BYTES];

	if (modifier == NULL && s->text.len > 0 && bfi_json_number(s->text) == s->text.len)
		return BF_OK;
	if (!bfi_number_text(s->text, number) ||
		(modifier != NULL &&
		 !bfi_number_round(number, number_behind(modifier), number_behind(strchr(modifier, ',')))))
		return refuse(c, f, s->shown, err);
	return keep_text(c, number, out, err);
}

static BfStatus
put_scalar(const BfiColumn *c, const Scalar *s, const BfField *f, BfVector *v, int32_t row,
		   BfError *err)
{
	uint8_t *room = NULL;

	BF_ASSERT(s->text.ptr != NULL);
	if (f->type.kind == BF_KIND_STRING)
	{
		v->data.view[row] = s->text;
		return is_numeric_text(f) ? put_numeric_text(c, s, f, &v->data.view[row], err) : BF_OK;
	}
	if (v->storage == BF_STORE_VIEW)
		BF_NEW_RAW(c->source->of_batch, room, s->text.len, err);
	if (!bfi_value_scalar(s->text, s->quoted, (BfiTimeRules){s->unit, c->zones}, room, v, row))
	{
		if (c->zones->failure.code == BF_OK)
			return refuse(c, f, s->shown, err);
		*err = c->zones->failure;
		return err->code;
	}
	if (!s->quoted && s->unit == BF_UNIT_NONE &&
		(f->type.kind == BF_KIND_TIMESTAMP || f->type.kind == BF_KIND_TIMESTAMPTZ))
		note_if_like_seconds(c, s->text);
	return BF_OK;
}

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

/* The string that has the node's decimal in base64; NULL: the node is no such decimal. */
static const BfJsonNode *
base64_decimal(const BfiColumn *c, BfiPlace p, int32_t *scale)
{
	BfiLogical logical;

	if (p.node->kind != BF_JSON_STRING)
		return p.node->kind == BF_JSON_OBJECT ? variable_decimal(p.node, scale) : NULL;
	logical = bfi_connect_logical(p);
	*scale = logical.kind == BF_KIND_DECIMAL ? logical.scale : c->member->scale;
	return logical.kind == BF_KIND_DECIMAL || c->member->in_base64 ? p.node : NULL;
}

static BfStatus
put_leaf(const BfiColumn *c, BfiPlace p, const BfField *f, BfVector *v, int32_t row, BfError *err)
{
	int32_t scale = 0;
	const BfJsonNode *decimal = wants_number(f) ? base64_decimal(c, p, &scale) : NULL;
	const BfJsonNode *n = decimal != NULL ? decimal : p.node;
	Scalar s = {n->text, n->kind == BF_JSON_STRING, c->member->unit, p.node->text};
	char number[BFI_SCALAR_BYTES];

	if (s.quoted)
		BF_TRY(bfi_json_string(c->source->of_batch, n, &s.text, err));
	if (decimal != NULL)
	{
		if (!bfi_decimal_text(s.text, scale, number))
			return refuse(c, f, s.shown, err);
		BF_TRY(keep_text(c, number, &s.text, err));
	}
	if (s.unit == BF_UNIT_NONE && wants_time(f))
		s.unit = bfi_connect_logical(p).unit;
	return put_scalar(c, &s, f, v, row, err);
}

/* ---- nodes ---- */

/* Fails for what jsonb would refuse. */
static BfStatus
put_json(const BfiColumn *c, const BfJsonNode *n, BfVector *v, int32_t row, BfError *err)
{
	BfView ignored;

	for (const BfJsonNode *e = n; e < n + n->n_nodes; e++)
		BF_DATA(err, e->kind != BF_JSON_NUMBER || bf_ascii_digit(e->text.ptr[e->text.len - 1]), -1,
				"JSON cannot hold NaN or Infinity; declare the column as text");
	v->data.view[row] = n->text;
	return bfi_json_unescape(c->source->of_record, n->text, &ignored, err);
}

static BfStatus
put_node(const BfiColumn *c, BfiPlace p, const BfField *f, BfVector *v, int32_t row, BfError *err)
{
	const BfJsonNode *n = p.node;
	BfiPlace part = p;
	int32_t item;

	BF_ASSERT(v->n_children == f->n_children);
	bf_fill_begin(v, row, n != NULL && n->kind != BF_JSON_NULL);
	if (n == NULL || n->kind == BF_JSON_NULL)
		return BF_OK;
	switch (f->type.kind)
	{
		case BF_KIND_STRUCT:
			BF_DATA(err, n->kind == BF_JSON_OBJECT, -1, "an object is expected");
			for (int32_t i = 0; i < f->n_children; i++)
			{
				BF_TRY(bfi_member_find(c->source, p, f->children[i].name, &part, err));
				BF_TRY(put_node(c, part, &f->children[i], &v->children[i], row, err));
			}
			return BF_OK;
		case BF_KIND_LIST:
			BF_DATA(err, n->kind == BF_JSON_ARRAY, -1, "an array is expected");
			for (part.node = n + 1; part.node < n + n->n_nodes; part.node += part.node->n_nodes)
			{
				BF_TRY(bf_check_cancel(bf_arena_host(c->arena), err));
				BF_TRY(bf_fill_items(c->arena, v, row, 1, &item, err));
				BF_TRY(put_node(c, part, f->children, v->children, item, err));
			}
			return BF_OK;
		case BF_KIND_JSON: return put_json(c, n, v, row, err);
		default: return put_leaf(c, p, f, v, row, err);
	}
}

/* A value that is read as text or JSON is all of its envelope. */
static bool
wants_payload(const BfiColumn *c)
{
	BfKind kind = c->field->type.kind;

	return c->member->of_key || is_numeric_text(c->field) ||
		   (kind != BF_KIND_STRING && kind != BF_KIND_JSON && kind != BF_KIND_STRUCT);
}

BfStatus
bfi_column_put(const BfiColumn *c, int32_t row, BfError *err)
{
	BfiSource *s = c->source;
	BfiPlace p;

	if (s->top == NULL)
	{
		bf_fill_begin(c->vector, row, s->text.ptr != NULL);
		if (s->text.ptr == NULL)
			return BF_OK;
		return put_scalar(c, &(Scalar){s->text, true, c->member->unit, s->text}, c->field,
						  c->vector, row, err);
	}
	BF_TRY(bfi_path_find(s, &c->path, &p, err));
	if (p.node == s->top && s->payload != NULL && wants_payload(c))
		p.node = s->payload;
	return put_node(c, p, c->field, c->vector, row, err);
}
