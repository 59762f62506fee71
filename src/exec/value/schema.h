/*
 * exec/value/schema.h: what a value in Avro or Protocol Buffers was written with, and the value as
 * JSON text.
 */
#ifndef BF_EXEC_VALUE_SCHEMA_H
#define BF_EXEC_VALUE_SCHEMA_H

#include "base/bytes.h"
#include "exec/value/format.h"

typedef struct BfValueSchema BfValueSchema;

/* `source` is the JSON of Avro, or a FileDescriptorSet. It and the encoding are borrowed. */
extern BfStatus bf_value_schema_new(BfArena *a, const BfValueEncoding *e, BfView source,
									const BfValueSchema **out, BfError *err) BF_MUST_CHECK;
/* Of what follows the schema's id; appends to `out`. `scratch` may be reset. */
extern BfStatus bf_value_schema_json(const BfValueSchema *s, BfArena *scratch, BfView value,
									 BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
