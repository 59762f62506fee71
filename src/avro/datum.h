/*
 * avro/datum.h: one Avro value outside of any container, as JSON text.
 *
 * A union is its branch, an enum its symbol, bytes are base64, decimals numbers with all digits,
 * dates and times ISO 8601; NaN and the infinities are strings.
 */
#ifndef BF_AVRO_DATUM_H
#define BF_AVRO_DATUM_H

#include "avro/container.h"
#include "vec/type.h"

typedef struct BfAvroDatumType
{
	BfAvroSchema *schema;
	int32_t n_nodes;
	const BfAvroSchema *records; /* all that it defines, by next_record */
} BfAvroDatumType;

/* Of the first of n schemas in JSON. The others define named types that it refers to. */
extern BfStatus bf_avro_datum_type(BfArena *a, const BfView *json, int32_t n, BfAvroDatumType *out,
								   BfError *err) BF_MUST_CHECK;
/* Appends the text to `out`, and for each JSON value in it a pointer to its BfAvroSchema to
 * `types`, containers before their parts. */
extern BfStatus bf_avro_value_json(const BfAvroValue *v, BfBuffer *out, BfBuffer *types,
								   BfError *err) BF_MUST_CHECK;
/* The same from bytes, all of which must be consumed. `scratch` is reset. */
extern BfStatus bf_avro_datum_json(BfArena *scratch, const BfAvroDatumType *type, BfView bytes,
								   BfBuffer *out, BfBuffer *types, BfError *err) BF_MUST_CHECK;
/* The reader's record that matches the written one by name or alias; NULL = none. */
extern const BfAvroSchema *
bf_avro_record_for(const BfAvroDatumType *reader, const BfAvroSchema *written);
/* DATE, TIME, TIMESTAMP or TIMESTAMPTZ, by the logical type; else BF_KIND_NULL. */
extern BfKind bf_avro_time_kind(const BfAvroSchema *s);

#endif
