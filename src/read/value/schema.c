/*
 * read/value/schema.c: see schema.h.
 */
#include "read/value/schema.h"

#include "read/value/internal.h"

#define RAW_SPARE_BYTES 65536

BfStatus
bf_value_schema_new(BfArena *a, const BfValueEncoding *e, const BfView *sources, int32_t n_sources,
					const BfValueSchema **out, BfError *err)
{
	BfValueSchema *s;

	BF_ASSERT(bf_values_have_members(e->format));
	BF_NEW(a, s, 1, err);
	s->encoding = e;
	*out = s;
	s->json = sources[0];
	if (e->format == BF_VALUES_JSON)
		return BF_OK;
	if (e->format == BF_VALUES_AVRO)
		return bf_avro_datum_type(a, sources, n_sources, &s->avro, err);
	BF_TRY(bfi_proto_schema(a, sources[0], e->message, &s->protobuf, err));
	BF_DATA(err, s->protobuf.message != NULL || e->framing != BF_FRAMING_NONE, -1,
			"there is no message %s", e->message != NULL ? e->message : "in the last file");
	return BF_OK;
}

bool
bf_value_schema_fits(const BfValueSchema *s)
{
	return s->encoding->message == NULL || s->protobuf.message != NULL;
}

/* Any name may be one of the changed row's, in Debezium's change event. */
static bool
is_change_event(const BfiProtoType *message)
{
	int found = 0;

	for (int32_t f = 0; f < message->n_members; f++)
	{
		const char *name = message->members[f].name;

		found +=
			strcmp(name, "op") == 0 || strcmp(name, "before") == 0 || strcmp(name, "after") == 0;
	}
	return found == 3;
}

static BfStatus
flag_fields(BfValueNames *names, const BfiProtoType *message, BfError *err)
{
	bool all = is_change_event(message);

	names->type = NULL;
	names->flags->len = 0;
	for (int32_t f = 0; f < message->n_members; f++)
	{
		const BfView name = {(const uint8_t *) message->members[f].name,
							 (uint32_t) strlen(message->members[f].name)};
		bool named = all;

		for (int32_t i = 0; i < names->n && !named; i++)
			named = bfi_names_are_alike(names->names[i], name);
		BF_TRY(bf_buffer_u8(names->flags, named, err));
	}
	names->type = message;
	return BF_OK;
}

/* For the schema "bytes", Confluent's serializers write the bytes without Avro's length. */
static bool
is_raw_bytes(const BfValueSchema *s)
{
	return s->encoding->framing == BF_FRAMING_CONFLUENT && s->avro.schema->type == BF_AVRO_BYTES;
}

static BfStatus
raw_bytes_json(const BfValueSchema *s, BfArena *scratch, BfView value, BfValueJson out,
			   BfError *err)
{
	size_t bytes_max = (size_t) value.len + RAW_SPARE_BYTES;
	BfArena *a = bf_arena_new(bf_arena_host(scratch), "Avro bytes", 4 * bytes_max);
	BfBuffer *datum;
	BfStatus status;

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = bf_buffer_new(a, bytes_max, &datum, err);
	if (status == BF_OK)
		status = bf_buffer_uvarint(datum, (uint64_t) value.len << 1, err);
	if (status == BF_OK)
		status = bf_buffer_append(datum, value.ptr, value.len, err);
	if (status == BF_OK)
		status = bf_avro_datum_json(scratch, &s->avro, (BfView){datum->data, (uint32_t) datum->len},
									out.text, out.types, err);
	bf_arena_free(a);
	return status;
}

BfStatus
bf_value_schema_json(const BfValueSchema *s, BfArena *scratch, BfValueNames *names, BfView value,
					 BfValueJson out, BfError *err)
{
	const BfiProtoType *message = s->protobuf.message;

	if (s->encoding->format == BF_VALUES_AVRO)
		return is_raw_bytes(s)
				   ? raw_bytes_json(s, scratch, value, out, err)
				   : bf_avro_datum_json(scratch, &s->avro, value, out.text, out.types, err);
	if (s->encoding->framing == BF_FRAMING_CONFLUENT)
		BF_TRY(bfi_proto_indexed(&s->protobuf, &value, &message, err));
	BF_ASSERT(message != NULL);
	if (names != NULL && names->type != message)
		BF_TRY(flag_fields(names, message, err));
	return bfi_proto_json(scratch, message, names != NULL ? names->flags->data : NULL,
						  s->encoding->spells_nulls, value, out.text, err);
}
