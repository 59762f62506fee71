/*
 * read/value/schema.h: what a value in Avro or Protocol Buffers was written with, and the value as
 * JSON text.
 */
#ifndef BF_READ_VALUE_SCHEMA_H
#define BF_READ_VALUE_SCHEMA_H

#include "base/bytes.h"
#include "read/value/format.h"

typedef struct BfValueSchema BfValueSchema;

/* The members of values that somebody looks at, in whatever case. Others may be left out. */
typedef struct BfValueNames
{
	int32_t n;
	const char **names;
	BfBuffer *flags;  /* for the schemas: which fields these are */
	const void *type; /* likewise: of what; at first NULL */
} BfValueNames;

/* A value as JSON text. `types` is as bf_avro_datum_json fills it; protobuf leaves it alone. */
typedef struct BfValueJson
{
	BfBuffer *text;
	BfBuffer *types;
} BfValueJson;

/* The sources are the JSON of an Avro schema and of those that it refers to, one
 * FileDescriptorSet, or a JSON Schema, which decodes nothing. They and the encoding are borrowed.
 */
extern BfStatus
bf_value_schema_new(BfArena *a, const BfValueEncoding *e, const BfView *sources, int32_t n_sources,
					const BfValueSchema **out, BfError *err) BF_MUST_CHECK;
/* false: the encoding names a message that it does not have. */
extern bool bf_value_schema_fits(const BfValueSchema *s);
/* Of what follows the schema's id; appends to `out`. `scratch` may be reset; names NULL: all. */
extern BfStatus bf_value_schema_json(const BfValueSchema *s, BfArena *scratch, BfValueNames *names,
									 BfView value, BfValueJson out, BfError *err) BF_MUST_CHECK;

#endif
