/* One value as JSON text; see datum.h. */
#include "avro/datum.h"

#include "avro/internal.h"
#include "base/text.h"
#include "vec/iso.h"

static const struct
{
	const char *name;
	BfKind kind;
	int64_t factor;
} times[] = {
	{"date", BF_KIND_DATE, 1},
	{"time-millis", BF_KIND_TIME, 1000},
	{"time-micros", BF_KIND_TIME, 1},
	{"timestamp-millis", BF_KIND_TIMESTAMPTZ, 1000},
	{"timestamp-micros", BF_KIND_TIMESTAMPTZ, 1},
	{"timestamp-nanos", BF_KIND_TIMESTAMPTZ_NS, 1},
	{"local-timestamp-millis", BF_KIND_TIMESTAMP, 1000},
	{"local-timestamp-micros", BF_KIND_TIMESTAMP, 1},
	{"local-timestamp-nanos", BF_KIND_TIMESTAMP_NS, 1},
};

static bool
means(const BfAvroSchema *s, const char *logical)
{
	return s->logical_type != NULL && strcmp(s->logical_type, logical) == 0;
}

BfKind
bf_avro_time_kind(const BfAvroSchema *s)
{
	for (size_t i = 0; i < sizeof times / sizeof *times; i++)
		if (means(s, times[i].name) &&
			(s->type == BF_AVRO_INT || (s->type == BF_AVRO_LONG && times[i].kind != BF_KIND_DATE)))
			return times[i].kind == BF_KIND_TIMESTAMPTZ_NS ? BF_KIND_TIMESTAMPTZ
				   : times[i].kind == BF_KIND_TIMESTAMP_NS ? BF_KIND_TIMESTAMP
														   : times[i].kind;
	return BF_KIND_NULL;
}

static BfStatus
put_integer(BfBuffer *out, const BfAvroValue *v, BfError *err)
{
	for (size_t i = 0; i < sizeof times / sizeof *times; i++)
	{
		char text[BF_ISO_BYTES];
		int64_t t;

		if (!means(v->schema, times[i].name) ||
			(times[i].kind == BF_KIND_DATE && v->schema->type != BF_AVRO_INT))
			continue;
		BF_DATA(err,
				!__builtin_mul_overflow(v->u.i, times[i].factor, &t) &&
					bf_iso_text(times[i].kind, t, text, sizeof text),
				-1, "an Avro %s is out of range", times[i].name);
		return bf_text_name(out, text, err);
	}
	return bf_text_number(out, v->u.i, err);
}

static BfStatus
put_bytes(BfBuffer *out, const BfAvroSchema *s, BfView bytes, BfError *err)
{
	bf_i128 unscaled;

	if (means(s, "decimal"))
	{
		BF_ASSERT(s->scale >= 0);
		BF_DATA(err, s->scale <= BF_DECIMAL_SCALE_MAX && bf_view_i128(bytes, &unscaled), -1,
				"an Avro decimal is empty or has too many digits");
		return bf_text_decimal(out, unscaled, s->scale, err);
	}
	BF_TRY(bf_text_put(out, "\"", err));
	BF_TRY(means(s, "uuid") && bytes.len == 16 ? bf_text_uuid(out, bytes.ptr, err)
											   : bf_text_base64(out, bytes, err));
	return bf_text_put(out, "\"", err);
}

BfStatus
bf_avro_value_json(const BfAvroValue *v, BfBuffer *out, BfBuffer *types, BfError *err)
{
	const BfAvroSchema *s = v->schema;
	bool array = s->type == BF_AVRO_ARRAY;

	BF_TRY(bf_buffer_append(types, (const void *) &s, sizeof(const void *), err));
	switch (s->type)
	{
		case BF_AVRO_NULL: return bf_text_put(out, "null", err);
		case BF_AVRO_BOOLEAN: return bf_text_put(out, v->u.b ? "true" : "false", err);
		case BF_AVRO_INT:
		case BF_AVRO_LONG: return put_integer(out, v, err);
		case BF_AVRO_FLOAT:
		case BF_AVRO_DOUBLE: return bf_text_floating(out, v->u.d, s->type == BF_AVRO_DOUBLE, err);
		case BF_AVRO_BYTES:
		case BF_AVRO_FIXED: return put_bytes(out, s, v->u.bytes, err);
		case BF_AVRO_STRING: return bf_text_json(out, v->u.bytes, BF_JSON_KEEP, err);
		case BF_AVRO_ENUM: return bf_text_name(out, s->symbols[v->u.i], err);
		default: break;
	}
	BF_ASSERT(s->type != BF_AVRO_UNION);
	BF_ASSERT(s->type != BF_AVRO_RECORD || v->u.list.n == s->n_children);
	BF_TRY(bf_text_put(out, array ? "[" : "{", err));
	for (int32_t i = 0; i < v->u.list.n; i++)
	{
		BF_TRY(bf_check_cancel(out->host, err));
		if (i > 0)
			BF_TRY(bf_text_put(out, ",", err));
		if (!array)
		{
			BF_TRY(s->type == BF_AVRO_MAP ? bf_text_json(out, v->u.list.keys[i], BF_JSON_KEEP, err)
										  : bf_text_name(out, s->field_names[i], err));
			BF_TRY(bf_text_put(out, ":", err));
		}
		BF_TRY(bf_avro_value_json(&v->u.list.items[i], out, types, err));
	}
	return bf_text_put(out, array ? "]" : "}", err);
}

static const char *
unqualified(const char *name)
{
	const char *dot = strrchr(name, '.');

	return dot != NULL ? dot + 1 : name;
}

const BfAvroSchema *
bf_avro_record_for(const BfAvroDatumType *reader, const BfAvroSchema *written)
{
	const char *name = unqualified(written->name);
	const BfAvroSchema *alike = NULL;

	for (const BfAvroSchema *r = reader->records; r != NULL; r = r->next_record)
	{
		if (strcmp(r->name, written->name) == 0)
			return r;
		if (strcmp(unqualified(r->name), name) == 0)
			alike = r;
		for (const char *const *alias = r->aliases; alias != NULL && *alias != NULL; alias++)
			if (strcmp(unqualified(*alias), name) == 0)
				alike = r;
	}
	return alike;
}

BfStatus
bf_avro_datum_json(BfArena *scratch, const BfAvroDatumType *type, BfView bytes, BfBuffer *out,
				   BfBuffer *types, BfError *err)
{
	BfAvroDecode d = {.cursor = bf_cursor(bytes.ptr, bytes.len, 0),
					  .row = scratch,
					  .host = out->host,
					  .credit = BF_AVRO_EMPTY_VALUES_MAX + type->n_nodes,
					  .n_nodes = type->n_nodes};
	BfAvroValue v;

	bf_arena_reset(scratch);
	BF_TRY(bfi_avro_read_value(&d, type->schema, 0, &v, err));
	BF_DATA(err, bf_cursor_left(&d.cursor) == 0, -1, "there are bytes after the Avro value");
	return bf_avro_value_json(&v, out, types, err);
}
