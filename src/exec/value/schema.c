/*
 * exec/value/schema.c: see schema.h.
 */
#include "exec/value/schema.h"

#include "avro/datum.h"
#include "exec/value/protobuf.h"

struct BfValueSchema
{
	const BfValueEncoding *encoding;
	BfAvroDatumType avro;
	BfiProtoSchema protobuf;
};

BfStatus
bf_value_schema_new(BfArena *a, const BfValueEncoding *e, BfView source, const BfValueSchema **out,
					BfError *err)
{
	BfValueSchema *s;

	BF_ASSERT(bf_values_have_schemas(e->format));
	BF_NEW(a, s, 1, err);
	s->encoding = e;
	*out = s;
	if (e->format == BF_VALUES_AVRO)
		return bf_avro_datum_type(a, source, &s->avro, err);
	BF_TRY(bfi_proto_schema(a, source, e->message, &s->protobuf, err));
	BF_DATA(err, s->protobuf.message != NULL || e->framing != BF_FRAMING_NONE, -1,
			"there is no message %s", e->message != NULL ? e->message : "in the last file");
	return BF_OK;
}

BfStatus
bf_value_schema_json(const BfValueSchema *s, BfArena *scratch, BfView value, BfBuffer *out,
					 BfError *err)
{
	const BfiProtoType *message = s->protobuf.message;

	if (s->encoding->format == BF_VALUES_AVRO)
		return bf_avro_datum_json(scratch, &s->avro, value, out, err);
	if (s->encoding->framing == BF_FRAMING_CONFLUENT)
		BF_TRY(bfi_proto_indexed(&s->protobuf, &value, &message, err));
	BF_ASSERT(message != NULL);
	return bfi_proto_json(scratch, message, value, out, err);
}
