/*
 * avro/datum.h: one Avro value outside of any container, as JSON text.
 *
 * A union is its branch, an enum its symbol, bytes are base64, decimals numbers with all digits,
 * dates and times ISO 8601; NaN and the infinities are strings.
 */
#ifndef BF_AVRO_DATUM_H
#define BF_AVRO_DATUM_H

#include "avro/container.h"

typedef struct BfAvroDatumType
{
	BfAvroSchema *schema;
	int32_t n_nodes;
} BfAvroDatumType;

extern BfStatus
bf_avro_datum_type(BfArena *a, BfView json, BfAvroDatumType *out, BfError *err) BF_MUST_CHECK;
/* Appends to `out`. All bytes must be consumed. `scratch` is reset. */
extern BfStatus bf_avro_datum_json(BfArena *scratch, const BfAvroDatumType *type, BfView bytes,
								   BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
