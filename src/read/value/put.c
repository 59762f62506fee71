/*
 * read/value/put.c: a member as a row of its column's vector; see internal.h.
 *
 * A bigint column of a MicroTimestamp has the microseconds. Text and JSON columns have logical
 * types decoded in a member that was found inside an envelope. A member that the path spells out
 * keeps its encoding as text, which is what release 0.2 gave.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "vec/fill.h"

/* ---- errors ---- */

static const char *
accepted_forms(const BfField *f)
{
	if (bfi_wants_interval(f))
		return "an interval like 1 day or PT1H, or a number with a unit";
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

static const char *
hint_for(const BfiMemberColumn *c, const BfField *f, const BfiScalar *s)
{
	const BfView shown = s->shown;
	uint32_t quotes = shown.len >= 2 && shown.ptr[0] == '"';
	BfView text = {shown.ptr + quotes, shown.len - 2 * quotes};
	bool is_number = text.len > 0 && bfi_json_number(text) == text.len;
	char number[BFI_SCALAR_BYTES];

	if (bfi_wants_time(f) && f->type.kind != BF_KIND_TIME && bfi_time_infinity(text) != 0)
		return "A lake table's dates and timestamps are finite. Declare the column as text, or set "
			   "option \"bad_members\" to 'null'.";
	if (f->type.kind == BF_KIND_DECIMAL && !is_number && bfi_number_text(text, number) &&
		!bf_ascii_digit(number[*number == '-']))
		return "A numeric(p,s) of records is finite. Declare the column as numeric without a "
			   "precision, or set option \"bad_members\" to 'null'.";
	/* Debezium's numbers for the infinities have a unit, and are out of its range. */
	if (bfi_wants_time(f) && is_number && s->unit != BF_UNIT_NONE && c->member->for_lake)
		return "A lake table has no infinite dates or timestamps, and no time 24:00. Set option "
			   "\"bad_members\" to 'null' to read such values as NULL. Otherwise check the "
			   "number's unit.";
	if (bf_value_takes_unit(f) && is_number)
		return "Column option \"unit\" says whether a number counts 's', 'ms', 'us' or 'ns'.";
	if (bf_value_wants_number(f) && quotes && !is_number && text.len > 0 && text.len % 4 == 0 &&
		!c->member->in_base64)
		return "If the value is a decimal in base64, set column option \"base64_scale\" to its "
			   "scale. To read such values as NULL, set option \"bad_members\" to 'null'.";
	return "Change the column's type, or set option \"bad_members\" to 'null' to read such values "
		   "as NULL.";
}

static BfStatus
refuse(const BfiMemberColumn *c, const BfField *f, const BfiScalar *s, BfError *err)
{
	char value[BFI_QUOTE_BYTES] = "";
	char type[64] = "numeric";

	if (c->quotes)
		bfi_quote(s->shown, value);
	if (!bfi_is_numeric_text(f))
		bf_type_name(bfi_wants_interval(f) ? BF_TYPE(INTERVAL) : f->type, type, sizeof type);
	bf_error(err, BF_ERR_CORRUPT, "the value%s does not fit type %s; expected %s", value, type,
			 accepted_forms(f));
	return bfi_hinted(err, hint_for(c, f, s));
}

/* ---- scalars ---- */

static BfStatus
keep_text(const BfiMemberColumn *c, const char *text, BfView *out, BfError *err)
{
	BfArena *a = c->source->of_batch;

	out->len = (uint32_t) strlen(text);
	BF_TRY_PTR(a, out->ptr, bf_arena_memdup(a, text, out->len + 1), err);
	return BF_OK;
}

static int64_t
number_behind(const char *mark)
{
	int64_t n = 0;

	(void) bf_ascii_integer(mark + 1, strlen(mark + 1), &n);
	return n;
}

/* The row stays NULL if the option says so, and the text is a number or spells an infinity. */
static BfStatus
put_misfit(const BfiMemberColumn *c, const BfiScalar *s, const BfField *f, BfVector *v, int32_t row,
		   BfError *err)
{
	char number[BFI_SCALAR_BYTES];

	if (!c->member->nulls_out_of_range ||
		!(bfi_wants_time(f) ? bfi_time_infinity(s->text) != 0 ||
								  (s->unit != BF_UNIT_NONE && bfi_number_text(s->text, number))
							: bf_value_wants_number(f) && bfi_number_text(s->text, number)))
		return refuse(c, f, s, err);
	bf_fill_begin(v, row, false);
	return BF_OK;
}

static BfStatus
put_numeric_text(const BfiMemberColumn *c, const BfiScalar *s, const BfField *f, BfVector *v,
				 int32_t row, BfError *err)
{
	const char *modifier = strchr(f->doc, '(');
	char number[BFI_SCALAR_BYTES];

	if (modifier == NULL && s->text.len > 0 && bfi_json_number(s->text) == s->text.len)
		return BF_OK;
	if (!bfi_number_text(s->text, number) ||
		(modifier != NULL &&
		 !bfi_number_round(number, number_behind(modifier), number_behind(strchr(modifier, ',')))))
		return put_misfit(c, s, f, v, row, err);
	return keep_text(c, number, &v->data.view[row], err);
}

/* The server reads a number without a unit as seconds, which producers rarely mean. */
static BfStatus
put_interval(const BfiMemberColumn *c, const BfiScalar *s, const BfField *f, BfView *out,
			 BfError *err)
{
	char text[BFI_SCALAR_BYTES];

	if (s->quoted && (s->text.len == 0 || bfi_json_number(s->text) != s->text.len))
		return BF_OK;
	return bfi_interval_text(s->text, s->unit, text) ? keep_text(c, text, out, err)
													 : refuse(c, f, s, err);
}

static BfStatus
put_scalar(const BfiMemberColumn *c, const BfiScalar *s, const BfField *f, BfVector *v, int32_t row,
		   BfError *err)
{
	BfiTimeRules times = {s->unit,
						  c->zones,
						  bfi_wants_time(f) && f->doc != NULL ? *f->doc - '0' : 6,
						  c->member->for_lake,
						  c->member->date_order,
						  c->member->clock,
						  c->member->converts_offsets,
						  s->source};
	uint8_t *room = NULL;

	BF_ASSERT(s->text.ptr != NULL);
	if (f->type.kind == BF_KIND_STRING)
	{
		v->data.view[row] = s->text;
		if (bfi_wants_interval(f))
			return put_interval(c, s, f, &v->data.view[row], err);
		return bfi_is_numeric_text(f) ? put_numeric_text(c, s, f, v, row, err) : BF_OK;
	}
	if (v->storage == BF_STORE_VIEW)
		BF_NEW_RAW(c->source->of_batch, room, s->text.len, err);
	if (!bfi_value_scalar(s->text, s->quoted, times, room, v, row))
	{
		if (c->zones->failure.code == BF_OK)
			return put_misfit(c, s, f, v, row, err);
		*err = c->zones->failure;
		return err->code;
	}
	return BF_OK;
}

/* The string that has the node's decimal in base64; NULL: the node is no such decimal. */
static const BfJsonNode *
base64_decimal(const BfiMemberColumn *c, BfiPlace p, int32_t *scale)
{
	const BfJsonNode *decimal = bfi_logical_decimal(p, scale);

	if (decimal != NULL || p.node->kind != BF_JSON_STRING || !c->member->in_base64)
		return decimal;
	*scale = c->member->scale;
	return p.node;
}

/* For a text column. Leaves *out as it is, unless the node has a logical type to decode. */
static BfStatus
decode_text(const BfiMemberColumn *c, BfiPlace p, BfView *out, BfError *err)
{
	char text[BFI_SCALAR_BYTES];

	if (bfi_type_of(p) == NULL || !(c->source->search.went_inside || c->member->is_named))
		return BF_OK;
	BF_TRY(bfi_logical_text(c->source, p, text, err));
	if (text[0] != '\0' && !c->source->search.went_inside)
	{
		bf_error(err, BF_ERR_CORRUPT,
				 "the value is a date, time or decimal as Kafka Connect encodes it");
		return bfi_hinted(err,
						  "Declare the column as date, time, timestamp or numeric. To keep the "
						  "encoding, name the member in the column option \"member\".");
	}
	return text[0] != '\0' ? keep_text(c, text, out, err) : BF_OK;
}

/* MongoDB's extended JSON wraps scalars, as in {"$numberLong": "1"}. */
static BfiPlace
unwrapped(const BfiSource *s, BfiPlace p)
{
	while (p.document == &s->inner && p.node->kind == BF_JSON_OBJECT && p.node->n_nodes > 1 &&
		   p.node->n_nodes == 1 + p.node[1].n_nodes && p.node[1].name.len > 1 &&
		   p.node[1].name.ptr[0] == '$')
		p.node++;
	return p;
}

/* A source's wider type has another unit, so a feed's option only stands in for a schema. */
static bool
follows_schema(const BfiMemberColumn *c, BfiPlace p)
{
	return c->spec != NULL && c->spec->is_feed && bfi_connect_logical(p).unit != BF_UNIT_NONE;
}

/* Gives a number the unit of its logical type. */
static BfStatus
take_unit(BfiPlace p, const BfField *f, BfiScalar *s, BfError *err)
{
	BfiConnectType logical = bfi_connect_logical(p);

	s->unit = logical.unit;
	if (logical.kind != BF_KIND_INT32 &&
		(logical.kind != BF_KIND_INTERVAL || bfi_wants_interval(f) || f->type.kind == BF_KIND_TIME))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "the value is a %s by its schema",
			 logical.kind == BF_KIND_INT32 ? "year" : "duration");
	return bfi_hinted(err, logical.kind == BF_KIND_INT32
							   ? "Declare the column as integer."
							   : "Declare the column as interval or bigint.");
}

/* Connect's own Timestamp is also used for times without a zone, so it says nothing. */
static BfKind
source_kind(BfiPlace p)
{
	const BfKind kind = bfi_connect_logical(p).kind;

	if (kind != BF_KIND_NULL)
		return kind == BF_KIND_DATE || kind == BF_KIND_TIMESTAMP ? kind : BF_KIND_NULL;
	return bfi_type_of(p) != NULL && p.document->is_avro ? bf_avro_time_kind(bfi_type_of(p))
														 : BF_KIND_NULL;
}

/* A change event from before its column became a float8 gets the value that the cast has given the
 * source's row. The text is only the shortest one that means this float32. */
static void
widen_float(const BfiMemberColumn *c, BfiPlace p, const BfiScalar *s, double *value)
{
	float narrow = 0;
	BfVector v = {
		.type = BF_TYPE(FLOAT32), .storage = BF_STORE_F32, .capacity = 1, .data.f32 = &narrow};

	if (c->spec != NULL && c->spec->is_feed && c->spec->envelope != BF_ENVELOPE_NONE &&
		bfi_connect_is_float32(p) &&
		bfi_value_scalar(s->text, s->quoted, (BfiTimeRules){0}, NULL, &v, 0))
		*value = (double) narrow;
}

static BfStatus
put_leaf(const BfiMemberColumn *c, BfiPlace p, const BfField *f, BfVector *v, int32_t row,
		 BfError *err)
{
	int32_t scale = 0;
	const BfJsonNode *decimal = bf_value_wants_number(f) ? base64_decimal(c, p, &scale) : NULL;
	const BfJsonNode *n = decimal != NULL ? decimal : p.node;
	BfiScalar s = {n->text, n->kind == BF_JSON_STRING, c->member->unit, p.node->text,
				   bfi_wants_time(f) ? source_kind(p) : BF_KIND_NULL};
	char number[BFI_SCALAR_BYTES];

	if (s.quoted)
		BF_TRY(bfi_json_string(c->source->of_batch, n, &s.text, err));
	if (decimal != NULL)
	{
		if (c->member->in_base64 && bfi_logical_decimal(p, &(int32_t){0}) == NULL)
			BF_TRY(bfi_doubt_scale(c, err));
		if (!bfi_decimal_text(s.text, scale, number))
			return refuse(c, f, &s, err);
		BF_TRY(keep_text(c, number, &s.text, err));
	}
	if (bf_value_takes_unit(f) && (s.unit == BF_UNIT_NONE || follows_schema(c, p)))
		BF_TRY(take_unit(p, f, &s, err));
	else if (f->type.kind == BF_KIND_STRING && f->doc == NULL)
		BF_TRY(decode_text(c, p, &s.text, err));
	BF_TRY(put_scalar(c, &s, f, v, row, err));
	if (f->type.kind == BF_KIND_FLOAT64)
		widen_float(c, p, &s, &v->data.f64[row]);
	return bfi_doubt_scalar(c, p, &s, f, v, row, err);
}

/* ---- nodes ---- */

/* Debezium writes a JSON column as a string. An event may have no schema that says so, and
 * MariaDB's does not. The value of an absent member has that form too, so that it can be JSON's
 * null. */
static BfStatus
open_json_string(const BfiMemberColumn *c, BfiPlace *p, BfError *err)
{
	BfiSource *s = c->source;
	const BfJsonNode *root;
	BfView text;
	const bool may_be_quoted = p->document == &s->fallback
								   ? c->field->type.kind == BF_KIND_JSON
								   : c->member->in_row && p->document == &s->document;

	if (!may_be_quoted || p->node->kind != BF_JSON_STRING ||
		bfi_connect_logical(*p).kind != BF_KIND_NULL)
		return BF_OK;
	BF_TRY(bfi_json_string(s->of_batch, p->node, &text, err));
	if (bfi_json_parse(s->of_record, text, s->fallback.nodes, &root, err) != BF_OK)
		return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
	*p = (BfiPlace){&s->fallback, root};
	return BF_OK;
}

/* Fails for what jsonb would refuse. */
static BfStatus
put_json(const BfiMemberColumn *c, BfiPlace p, BfVector *v, int32_t row, BfError *err)
{
	const BfJsonNode *n = p.node;
	BfView ignored;

	for (const BfJsonNode *e = n; e < n + n->n_nodes; e++)
		BF_DATA(err, e->kind != BF_JSON_NUMBER || bf_ascii_digit(e->text.ptr[e->text.len - 1]), -1,
				"JSON cannot hold NaN or Infinity; declare the column as text");
	v->data.view[row] = n->text;
	if (bfi_type_of(p) != NULL &&
		(c->source->search.went_inside || bfi_connect_logical(p).kind == BF_KIND_JSON))
		BF_TRY(bfi_logical_json(c->source, p, &v->data.view[row], err));
	else
		BF_TRY(decode_text(c, p, &ignored, err));
	return bfi_json_unescape(c->source->of_record, v->data.view[row], &ignored, err);
}

/* With nulls_text: has a scalar or a JSON value something that is no text? */
static BfStatus
find_bad_text(const BfiMemberColumn *c, BfView text, bool *is_bad, BfError *err)
{
	const uint8_t *unmended = text.ptr;

	BF_TRY(bfi_mend_text(c->source->of_record, c->source->top != NULL, &text, err));
	*is_bad = text.ptr != unmended;
	return BF_OK;
}

static BfStatus
put_node(const BfiMemberColumn *c, BfiPlace p, const BfField *f, BfVector *v, int32_t row,
		 BfError *err)
{
	const BfJsonNode *n = p.node;
	BfiPlace part = p;
	bool is_null = n == NULL || n->kind == BF_JSON_NULL;
	int32_t item;

	BF_ASSERT(v->n_children == f->n_children);
	if (!is_null && c->source->has_bad_text && f->n_children == 0)
		BF_TRY(find_bad_text(c, n->text, &is_null, err));
	bf_fill_begin(v, row, !is_null);
	if (is_null)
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
		case BF_KIND_JSON: BF_TRY(open_json_string(c, &p, err)); return put_json(c, p, v, row, err);
		default: return put_leaf(c, unwrapped(c->source, p), f, v, row, err);
	}
}

/* A value that is read as text or JSON is all of its envelope. */
static bool
wants_payload(const BfiMemberColumn *c)
{
	BfKind kind = c->field->type.kind;

	return c->member->of_key || bfi_is_numeric_text(c->field) || bfi_wants_interval(c->field) ||
		   (kind != BF_KIND_STRING && kind != BF_KIND_JSON && kind != BF_KIND_STRUCT);
}

BfStatus
bfi_column_put(const BfiMemberColumn *c, int32_t row, BfError *err)
{
	BfiSource *s = c->source;
	BfiPlace p;

	if (s->top == NULL)
	{
		bool is_null = s->text.ptr == NULL;

		if (!is_null && s->has_bad_text)
			BF_TRY(find_bad_text(c, s->text, &is_null, err));
		bf_fill_begin(c->vector, row, !is_null);
		if (is_null)
			return BF_OK;
		return put_scalar(c, &(BfiScalar){s->text, true, c->member->unit, s->text, BF_KIND_NULL},
						  c->field, c->vector, row, err);
	}
	s->search.row_first = c->member->in_row;
	BF_TRY(bfi_path_find(s, &c->path, &p, err));
	return bfi_column_put_found(c, p, row, err);
}

BfStatus
bfi_column_put_found(const BfiMemberColumn *c, BfiPlace p, int32_t row, BfError *err)
{
	const BfiSource *s = c->source;

	if (s->search.met_hidden && c->member->is_named)
	{
		bf_error(err, BF_ERR_CORRUPT,
				 "both the envelope and the row in it have a member of this name");
		return bfi_hinted(err, "Set the column option \"member\" to 'after.name' for the row of a "
							   "change event, to 'payload.name' for another row, or to '/name' for "
							   "the envelope.");
	}
	if (p.node == s->top && s->payload != NULL && wants_payload(c))
		p.node = s->payload;
	return put_node(c, p, c->field, c->vector, row, err);
}

BfStatus
bfi_column_put_at(const BfiMemberColumn *c, BfiPlace p, int32_t row, BfError *err)
{
	return put_node(c, p, c->field, c->vector, row, err);
}
