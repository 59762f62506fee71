/*
 * read/value/columns.c: the columns that Avro and protobuf schemas declare; see decode.h.
 *
 * Records, maps, unions of several types and nested arrays are JSON.
 */
#include "read/value/internal.h"

#define PRECISION_MAX 38
#define VARIABLE_DECIMAL "io.debezium.data.VariableScaleDecimal"

/* ---- Avro ---- */

static const BfAvroSchema *
without_null(const BfAvroSchema *s)
{
	if (s->type != BF_AVRO_UNION || s->n_children > 2)
		return s;
	if (s->n_children == 1 || s->children[1]->type == BF_AVRO_NULL)
		return s->children[0];
	return s->children[0]->type == BF_AVRO_NULL ? s->children[1] : s;
}

static BfField
avro_leaf(const BfAvroSchema *s)
{
	static const BfKind kinds[BF_AVRO_UNION + 1] = {
		[BF_AVRO_BOOLEAN] = BF_KIND_BOOL,	[BF_AVRO_INT] = BF_KIND_INT32,
		[BF_AVRO_LONG] = BF_KIND_INT64,		[BF_AVRO_FLOAT] = BF_KIND_FLOAT32,
		[BF_AVRO_DOUBLE] = BF_KIND_FLOAT64, [BF_AVRO_BYTES] = BF_KIND_BINARY,
		[BF_AVRO_STRING] = BF_KIND_STRING,	[BF_AVRO_FIXED] = BF_KIND_BINARY,
		[BF_AVRO_ENUM] = BF_KIND_STRING};
	const char *logical = s->logical_type != NULL ? s->logical_type : "";
	BfKind connect = bfi_connect_logical_of_avro(s).kind;
	BfKind time = bf_avro_time_kind(s);

	if (strcmp(logical, "decimal") == 0 && s->precision <= PRECISION_MAX)
		return (BfField){.type = {BF_KIND_DECIMAL, s->precision, s->scale, 0}};
	if (strcmp(logical, "decimal") == 0 || connect == BF_KIND_DECIMAL ||
		(s->name != NULL && strcmp(s->name, VARIABLE_DECIMAL) == 0) ||
		(s->connect_name != NULL && strcmp(s->connect_name, VARIABLE_DECIMAL) == 0))
		return bfi_columns_leaf(BF_KIND_DECIMAL);
	if (strcmp(logical, "uuid") == 0 ||
		(s->connect_name != NULL && strcmp(s->connect_name, "io.debezium.data.Uuid") == 0))
		return bfi_columns_leaf(BF_KIND_UUID);
	if (time != BF_KIND_NULL || connect != BF_KIND_NULL)
		return bfi_columns_leaf(time != BF_KIND_NULL ? time : connect);
	return bfi_columns_leaf(kinds[s->type] != BF_KIND_NULL ? kinds[s->type] : BF_KIND_JSON);
}

static const BfAvroSchema *
avro_field(const BfAvroSchema *record, const char *name)
{
	for (int32_t i = 0; i < record->n_children; i++)
		if (strcmp(record->field_names[i], name) == 0)
			return without_null(record->children[i]);
	return NULL;
}

/* Of the row of a change event, a field that the event hides is named by its path. */
static BfStatus
add_avro_fields(BfArena *a, const BfAvroSchema *record, const BfAvroSchema *event,
				BfValueColumns *out, BfError *err)
{
	for (int32_t i = 0; i < record->n_children; i++)
	{
		const BfAvroSchema *s = without_null(record->children[i]);
		const char *name = record->field_names[i];
		BfField f = avro_leaf(s->type == BF_AVRO_ARRAY ? without_null(s->children[0]) : s);

		if (s->type == BF_AVRO_ARRAY)
			BF_TRY(bfi_columns_list(a, &f, err));
		f.aliases = record->field_rules[i].aliases;
		while (f.aliases != NULL && f.aliases[f.n_aliases] != NULL)
			f.n_aliases++;
		if (event != NULL && avro_field(event, name) != NULL)
			BF_TRY_PTR(a, name, bf_arena_printf(a, "after.%s", name), err);
		BF_TRY(bfi_columns_add(out, f, name, (BfValueMember){0}, err));
	}
	return BF_OK;
}

static BfStatus
add_avro(BfArena *a, const BfAvroSchema *s, BfValueColumns *out, BfError *err)
{
	const BfAvroSchema *row;

	for (int32_t i = 0; s->type == BF_AVRO_UNION && i < s->n_children; i++)
		BF_TRY(add_avro(a, s->children[i], out, err));
	if (s->type != BF_AVRO_RECORD)
		return BF_OK;
	row = avro_field(s, "op") != NULL ? avro_field(s, "after") : NULL;
	if (row != NULL && row->type == BF_AVRO_RECORD)
		BF_TRY(add_avro_fields(a, row, s, out, err));
	return add_avro_fields(a, s, NULL, out, err);
}

/* ---- Protocol Buffers ---- */

static BfField
proto_leaf(const BfiProtoMember *m)
{
	static const BfKind kinds[BFI_PROTO_KINDS] = {
		[BFI_PROTO_DOUBLE] = BF_KIND_FLOAT64, [BFI_PROTO_FLOAT] = BF_KIND_FLOAT32,
		[BFI_PROTO_INT64] = BF_KIND_INT64,	  [BFI_PROTO_INT32] = BF_KIND_INT32,
		[BFI_PROTO_FIXED32] = BF_KIND_INT64,  [BFI_PROTO_BOOL] = BF_KIND_BOOL,
		[BFI_PROTO_STRING] = BF_KIND_STRING,  [BFI_PROTO_BYTES] = BF_KIND_BINARY,
		[BFI_PROTO_UINT32] = BF_KIND_INT64,	  [BFI_PROTO_ENUM] = BF_KIND_STRING,
		[BFI_PROTO_SFIXED32] = BF_KIND_INT32, [BFI_PROTO_SFIXED64] = BF_KIND_INT64,
		[BFI_PROTO_SINT32] = BF_KIND_INT32,	  [BFI_PROTO_SINT64] = BF_KIND_INT64};
	const BfiProtoType *type = m->kind == BFI_PROTO_MESSAGE ? m->type : NULL;

	if (m->kind == BFI_PROTO_UINT64 || m->kind == BFI_PROTO_FIXED64)
		return bfi_columns_leaf(BF_KIND_DECIMAL);
	switch (type != NULL ? type->form : BFI_FORM_OBJECT)
	{
		case BFI_FORM_TIMESTAMP: return bfi_columns_leaf(BF_KIND_TIMESTAMPTZ);
		case BFI_FORM_DURATION: return bfi_columns_leaf(BF_KIND_STRING);
		case BFI_FORM_DATE: return bfi_columns_leaf(BF_KIND_DATE);
		case BFI_FORM_TIME: return bfi_columns_leaf(BF_KIND_TIME);
		case BFI_FORM_DECIMAL: return bfi_columns_leaf(BF_KIND_DECIMAL);
		case BFI_FORM_BARE:
			if (type->n_members == 1 && !type->members->repeated)
				return proto_leaf(type->members);
			break;
		default: break;
	}
	return bfi_columns_leaf(kinds[m->kind] != BF_KIND_NULL ? kinds[m->kind] : BF_KIND_JSON);
}

static BfStatus
add_protobuf(BfArena *a, const BfiProtoType *message, BfValueColumns *out, BfError *err)
{
	if (message == NULL || message->form != BFI_FORM_OBJECT)
		return BF_OK;
	for (const BfiProtoMember *m = message->members; m < message->members + message->n_members; m++)
	{
		BfField f = proto_leaf(m);

		if (m->repeated)
			BF_TRY(bfi_columns_list(a, &f, err));
		BF_TRY(bfi_columns_add(out, f, m->name, (BfValueMember){0}, err));
	}
	return BF_OK;
}

static BfStatus
add_schema(BfArena *a, const BfValueSchema *s, BfValueColumns *out, BfError *err)
{
	if (s == NULL)
		return BF_OK;
	if (s->encoding->format == BF_VALUES_JSON)
		return bfi_json_schema_columns(a, s->json, out, err);
	return s->encoding->format == BF_VALUES_AVRO ? add_avro(a, s->avro.schema, out, err)
												 : add_protobuf(a, s->protobuf.message, out, err);
}

BfStatus
bf_value_columns(BfArena *a, const BfValueSource *source, BfValueColumns *out, BfError *err)
{
	BfiJsonWriter latest = {0};
	BfiSource s;

	*out = (BfValueColumns){0};
	if (source->schemas == NULL && source->registry == NULL)
		return BF_OK;
	BF_NEW(a, out->schema.fields, BFI_COLUMNS_MAX, err);
	BF_NEW(a, out->options, BFI_COLUMNS_MAX, err);
	BF_TRY(bfi_source_init(a, source, &s, err));
	for (int32_t i = 0; i < s.n_writers; i++)
		BF_TRY(add_schema(a, s.writers[i].schema, out, err));
	if (source->registry != NULL)
		BF_TRY(bf_registry_latest(source->registry, &latest.id, &latest.schema, err));
	return add_schema(a, latest.schema, out, err);
}
