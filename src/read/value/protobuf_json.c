/*
 * A message as JSON text; see protobuf.h.
 *
 * Fields come in any order and any number of times: a repeated one gathers them all, of a scalar
 * the last one counts, and a message is all of its occurrences one behind the other. So each field
 * first gets the list of its occurrences, and a message is read from such a list.
 */
#include "read/value/protobuf.h"

#include "base/civil.h"
#include "base/sort.h"
#include "base/text.h"

#define NANOS_PER_SECOND 1000000000
/* Years 1 to 9999. */
#define SECOND_FIRST INT64_C(-62135596800)
#define SECOND_LAST INT64_C(253402300799)

enum
{
	WIRE_NUMBER = 0,
	WIRE_64 = 1,
	WIRE_BYTES = 2,
	WIRE_GROUP = 3,
	WIRE_32 = 5
};

static const uint8_t wire_types[BFI_PROTO_KINDS] = {
	[BFI_PROTO_DOUBLE] = WIRE_64,	 [BFI_PROTO_FIXED64] = WIRE_64,
	[BFI_PROTO_SFIXED64] = WIRE_64,	 [BFI_PROTO_FLOAT] = WIRE_32,
	[BFI_PROTO_FIXED32] = WIRE_32,	 [BFI_PROTO_SFIXED32] = WIRE_32,
	[BFI_PROTO_STRING] = WIRE_BYTES, [BFI_PROTO_MESSAGE] = WIRE_BYTES,
	[BFI_PROTO_BYTES] = WIRE_BYTES,	 [BFI_PROTO_GROUP] = WIRE_GROUP,
};

typedef struct Occurrence
{
	uint64_t bits; /* of a number, of whatever wire type */
	BfView bytes;
	bool packed; /* the bytes are many numbers */
	struct Occurrence *next;
} Occurrence;

typedef struct Field
{
	Occurrence *first;
	Occurrence *last;
	int32_t chosen; /* of the oneof with this index: its field that came last */
} Field;

typedef struct Writing
{
	BfArena *scratch;
	BfBuffer *out;
	const uint8_t *wanted; /* by field of the outermost message */
	bool spells_nulls;	   /* as in BfValueEncoding */
	int depth;
} Writing;

/* What an absent field stands for. */
static const Occurrence zero = {.bytes = {(const uint8_t *) "", 0}};

/* ---- gathering ---- */

/* NULL = it has none of that number. */
static const BfiProtoMember *
member_of(const BfiProtoType *t, int64_t number)
{
	int32_t at;

	BF_SEARCH(int32_t, at, t->n_members, i, t->members[i].number < number);
	return at < t->n_members && t->members[at].number == number ? &t->members[at] : NULL;
}

static BfStatus
gather_field(Writing *w, const BfiProtoType *t, const BfProtoField *f, Field *fields, BfError *err)
{
	const BfiProtoMember *m = member_of(t, (int64_t) (f->tag >> 3));
	unsigned wire = f->tag & 7;
	bool packed;
	Occurrence *o;
	Field *field;

	if (m == NULL)
		return BF_OK;
	packed = wire != wire_types[m->kind] && m->kind != BFI_PROTO_MISSING;
	if (packed && (wire != WIRE_BYTES || !m->repeated || m->kind == BFI_PROTO_GROUP))
		return BF_OK;
	BF_NEW_RAW(w->scratch, o, 1, err);
	*o = (Occurrence){wire == WIRE_64	? bf_load64le(f->bytes.ptr)
					  : wire == WIRE_32 ? bf_load32le(f->bytes.ptr)
										: f->number,
					  f->bytes, packed, NULL};
	field = &fields[m - t->members];
	BF_ASSERT(m->oneof <= t->n_members);
	if (m->oneof > 0)
	{
		int32_t *chosen = &fields[m->oneof - 1].chosen;

		if (&fields[*chosen] != field && t->members[*chosen].oneof == m->oneof)
			fields[*chosen].first = NULL;
		*chosen = (int32_t) (field - fields);
	}
	*(field->first != NULL ? &field->last->next : &field->first) = o;
	field->last = o;
	return BF_OK;
}

static BfStatus
gather(Writing *w, const BfiProtoType *t, const Occurrence *pieces, Field **fields, BfError *err)
{
	BF_NEW(w->scratch, *fields, t->n_members, err);
	for (const Occurrence *o = pieces; o != NULL; o = o->next)
		for (BfCursor c = bf_cursor(o->bytes.ptr, o->bytes.len, 0); bf_cursor_left(&c) > 0;)
		{
			BfProtoField f;

			BF_TRY(bf_check_cancel(w->out->host, err));
			BF_TRY(bf_proto_next(&c, &f, err));
			BF_TRY(gather_field(w, t, &f, *fields, err));
		}
	return BF_OK;
}

static const Occurrence *
last_of(const Field *f)
{
	return f->first != NULL ? f->last : &zero;
}

/* ---- types with a text of their own ---- */

/* Without the zeros at its end. */
static BfStatus
put_fraction(BfBuffer *out, int32_t nanos, const char *rest, BfError *err)
{
	int digits = 9;

	BF_DATA(err, nanos >= 0 && nanos < NANOS_PER_SECOND, -1, "nanoseconds are out of range");
	if (nanos == 0)
		return bf_text_put(out, rest, err);
	for (; nanos % 10 == 0; digits--)
		nanos /= 10;
	return bf_buffer_printf(out, err, ".%0*d%s", digits, nanos, rest);
}

static BfStatus
put_timestamp(BfBuffer *out, int64_t seconds, int32_t nanos, BfError *err)
{
	int of_day;
	BfCivil day;

	BF_DATA(err, seconds >= SECOND_FIRST && seconds <= SECOND_LAST, -1,
			"a timestamp is out of range");
	of_day = (int) ((seconds - SECOND_FIRST) % BF_SECONDS_PER_DAY);
	day = bf_civil_from_days((seconds - of_day) / BF_SECONDS_PER_DAY);
	BF_TRY(bf_buffer_printf(out, err, "\"%04d-%02d-%02dT%02d:%02d:%02d", (int) day.year, day.month,
							day.day, of_day / 3600, of_day / 60 % 60, of_day % 60));
	return put_fraction(out, nanos, "Z\"", err);
}

static BfStatus
put_duration(BfBuffer *out, int64_t seconds, int32_t nanos, BfError *err)
{
	bool negative = seconds < 0 || nanos < 0;

	BF_DATA(err, !negative || (seconds <= 0 && nanos > INT32_MIN), -1,
			"a duration is out of range");
	BF_TRY(bf_text_put(out, negative ? "\"-" : "\"", err));
	BF_TRY(bf_text_decimal(out, negative ? -(bf_i128) seconds : seconds, 0, err));
	return put_fraction(out, negative ? -nanos : nanos, "s\"", err);
}

static BfStatus
put_decimal(BfBuffer *out, BfView bytes, int32_t scale, BfError *err)
{
	bf_i128 unscaled = 0;

	BF_DATA(err,
			(bytes.len == 0 || bf_view_i128(bytes, &unscaled)) && scale <= BF_DECIMAL_SCALE_MAX &&
				scale >= -BF_DECIMAL_SCALE_MAX,
			-1, "a decimal has too many digits");
	BF_TRY(bf_text_decimal(out, unscaled, scale > 0 ? scale : 0, err));
	return scale < 0 ? bf_buffer_printf(out, err, "e%d", -scale) : BF_OK;
}

/* Their fields are those of protobuf_known.c. */
static BfStatus
put_known(BfBuffer *out, const BfiProtoType *t, const Field *fields, BfError *err)
{
	int64_t seconds = (int64_t) last_of(fields)->bits;
	int32_t n[4] = {0};

	BF_ASSERT(t->n_members >= 2 && t->n_members <= 4);
	for (int32_t i = 0; i < t->n_members; i++)
		n[i] = (int32_t) last_of(&fields[i])->bits;
	switch (t->form)
	{
		case BFI_FORM_TIMESTAMP: return put_timestamp(out, seconds, n[1], err);
		case BFI_FORM_DURATION: return put_duration(out, seconds, n[1], err);
		case BFI_FORM_DECIMAL: return put_decimal(out, last_of(fields)->bytes, n[1], err);
		case BFI_FORM_DATE:
			return bf_buffer_printf(out, err, "\"%04d-%02d-%02d\"", n[0], n[1], n[2]);
		default: BF_ASSERT(t->form == BFI_FORM_TIME);
	}
	BF_TRY(bf_buffer_printf(out, err, "\"%02d:%02d:%02d", n[0], n[1], n[2]));
	return put_fraction(out, n[3], "\"", err);
}

/* ---- writing ---- */

static BfStatus
put_scalar(BfBuffer *out, const BfiProtoMember *m, const Occurrence *o, BfError *err)
{
	uint32_t low = (uint32_t) o->bits;
	const BfiProtoMember *named;
	double wide;
	float narrow;

	switch (m->kind)
	{
		case BFI_PROTO_DOUBLE:
			memcpy(&wide, &o->bits, sizeof wide);
			return bf_text_floating(out, wide, true, err);
		case BFI_PROTO_FLOAT:
			memcpy(&narrow, &low, sizeof narrow);
			return bf_text_floating(out, narrow, false, err);
		case BFI_PROTO_INT64:
		case BFI_PROTO_SFIXED64: return bf_text_number(out, (int64_t) o->bits, err);
		case BFI_PROTO_UINT64:
		case BFI_PROTO_FIXED64: return bf_text_decimal(out, o->bits, 0, err);
		case BFI_PROTO_INT32:
		case BFI_PROTO_SFIXED32: return bf_text_number(out, (int32_t) low, err);
		case BFI_PROTO_UINT32:
		case BFI_PROTO_FIXED32: return bf_text_number(out, low, err);
		case BFI_PROTO_SINT32: return bf_text_number(out, bf_unzigzag(low), err);
		case BFI_PROTO_SINT64: return bf_text_number(out, bf_unzigzag(o->bits), err);
		case BFI_PROTO_BOOL: return bf_text_put(out, o->bits != 0 ? "true" : "false", err);
		case BFI_PROTO_STRING: return bf_text_json(out, o->bytes, BF_JSON_KEEP, err);
		case BFI_PROTO_BYTES:
			BF_TRY(bf_text_put(out, "\"", err));
			BF_TRY(bf_text_base64(out, o->bytes, err));
			return bf_text_put(out, "\"", err);
		default: break;
	}
	/* Of a type that is missing, only the absent value of a map's entry comes here. */
	if (m->kind != BFI_PROTO_ENUM || m->type->form == BFI_FORM_NULL)
		return bf_text_put(out, "null", err);
	named = member_of(m->type, (int32_t) low);
	return named != NULL ? bf_text_name(out, named->name, err)
						 : bf_text_number(out, (int32_t) low, err);
}

static BfStatus
put_comma(BfBuffer *out, size_t empty, BfError *err)
{
	BF_ASSERT(out->len >= empty);
	BF_TRY(bf_check_cancel(out->host, err));
	return out->len > empty ? bf_text_put(out, ",", err) : BF_OK;
}

static BfStatus
put_packed(BfBuffer *out, const BfiProtoMember *m, BfView bytes, size_t empty, BfError *err)
{
	BF_ASSERT(wire_types[m->kind] != WIRE_BYTES);
	for (BfCursor c = bf_cursor(bytes.ptr, bytes.len, 0); bf_cursor_left(&c) > 0;)
	{
		Occurrence o = zero;
		uint32_t low = 0;

		BF_TRY(wire_types[m->kind] == WIRE_64	? bf_cursor_u64le(&c, &o.bits, err)
			   : wire_types[m->kind] == WIRE_32 ? bf_cursor_u32le(&c, &low, err)
												: bf_proto_number(&c, &o.bits, err));
		o.bits |= low;
		BF_TRY(put_comma(out, empty, err));
		BF_TRY(put_scalar(out, m, &o, err));
	}
	return BF_OK;
}

static BfStatus
put_message(Writing *w, const BfiProtoType *t, const Occurrence *pieces, bool in_map, BfError *err);

static BfStatus
put_field(Writing *w, const BfiProtoMember *m, const Field *f, BfError *err)
{
	bool message = m->kind == BFI_PROTO_MESSAGE;
	bool map = message && m->type->form == BFI_FORM_ENTRY;
	size_t empty = w->out->len + 1;

	if (m->kind == BFI_PROTO_MISSING && f->first != NULL)
		BF_FAIL(err, BF_ERR_VALUE,
				"type %s is not among the descriptors (protoc: --include_imports)", m->type_name);
	if (!m->repeated)
		return message ? put_message(w, m->type, f->first, false, err)
					   : put_scalar(w->out, m, last_of(f), err);
	BF_TRY(bf_text_put(w->out, map ? "{" : "[", err));
	for (const Occurrence *o = f->first; o != NULL; o = o->next)
		if (o->packed)
			BF_TRY(put_packed(w->out, m, o->bytes, empty, err));
		else
		{
			BF_TRY(put_comma(w->out, empty, err));
			BF_TRY(message ? put_message(w, m->type, &(Occurrence){.bytes = o->bytes}, map, err)
						   : put_scalar(w->out, m, o, err));
		}
	return bf_text_put(w->out, map ? "}" : "]", err);
}

static BfStatus
put_entry(Writing *w, const BfiProtoMember *m, const Field *fields, BfError *err)
{
	bool quoted = m->kind == BFI_PROTO_STRING;

	BF_TRY(bf_text_put(w->out, quoted ? "" : "\"", err));
	BF_TRY(put_field(w, &m[0], &fields[0], err));
	BF_TRY(bf_text_put(w->out, quoted ? ":" : "\":", err));
	return put_field(w, &m[1], &fields[1], err);
}

static BfStatus
put_members(Writing *w, const BfiProtoType *t, const Field *fields, BfError *err)
{
	bool bare = t->form == BFI_FORM_BARE;
	const bool spells_nulls = w->spells_nulls && !bare && w->depth <= 2;
	size_t empty = w->out->len + 1;

	BF_TRY(bf_text_put(w->out, bare ? "" : "{", err));
	for (int32_t i = 0; i < t->n_members; i++)
	{
		const bool is_null = fields[i].first == NULL && t->members[i].presence;

		if ((is_null && !spells_nulls) || (w->depth == 1 && w->wanted != NULL && !w->wanted[i]))
			continue;
		if (bare)
			return put_field(w, &t->members[i], &fields[i], err);
		BF_TRY(put_comma(w->out, empty, err));
		BF_TRY(bf_text_name(w->out, t->members[i].name, err));
		BF_TRY(bf_text_put(w->out, is_null ? ":null" : ":", err));
		if (!is_null && put_field(w, &t->members[i], &fields[i], err) != BF_OK)
			return bf_error_column(err, t->members[i].name);
	}
	return bf_text_put(w->out, bare ? "null" : "}", err);
}

static BfStatus
put_message(Writing *w, const BfiProtoType *t, const Occurrence *pieces, bool in_map, BfError *err)
{
	BfArenaMark mark = bf_arena_mark(w->scratch);
	Field *fields;

	BF_ASSERT(t->form != BFI_FORM_ENUM && t->form != BFI_FORM_NULL);
	BF_DATA(err, ++w->depth <= BFI_PROTO_DEPTH_MAX, -1, "messages are nested deeper than %d levels",
			BFI_PROTO_DEPTH_MAX);
	BF_TRY(gather(w, t, pieces, &fields, err));
	BF_TRY(in_map						   ? put_entry(w, t->members, fields, err)
		   : t->form >= BFI_FORM_TIMESTAMP ? put_known(w->out, t, fields, err)
										   : put_members(w, t, fields, err));
	w->depth--;
	bf_arena_rewind(w->scratch, mark);
	return BF_OK;
}

BfStatus
bfi_proto_json(BfArena *scratch, const BfiProtoType *type, const uint8_t *wanted, bool spells_nulls,
			   BfView bytes, BfBuffer *out, BfError *err)
{
	return put_message(&(Writing){scratch, out, wanted, spells_nulls, 0}, type,
					   &(Occurrence){.bytes = bytes}, false, err);
}

/* A count and as many indexes, all zigzag; a count of 0 stands for the first message. */
BfStatus
bfi_proto_indexed(const BfiProtoSchema *s, BfView *value, const BfiProtoType **out, BfError *err)
{
	BfCursor c = bf_cursor(value->ptr, value->len, 0);
	int32_t n, index = 0;

	BF_TRY(bf_cursor_varint32(&c, &n, err));
	*out = s->file;
	for (int32_t i = 0; i == 0 || i < n; i++)
	{
		if (n > 0)
			BF_TRY(bf_cursor_varint32(&c, &index, err));
		BF_DATA(err, n >= 0 && index >= 0 && index < (*out)->n_nested, -1,
				"the value names a message that its schema lacks");
		*out = &(*out)->nested[index];
	}
	BF_DATA(err, s->wanted == NULL || strcmp(s->wanted, (*out)->name) == 0, -1,
			"the value is a message %s", (*out)->name);
	*value = (BfView){c.pos, (uint32_t) bf_cursor_left(&c)};
	return BF_OK;
}
