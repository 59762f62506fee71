/*
 * exec/value/format.h: what the values of a log's records are said to be.
 */
#ifndef BF_EXEC_VALUE_FORMAT_H
#define BF_EXEC_VALUE_FORMAT_H

#include <stdbool.h>

typedef enum BfValueFormat
{
	BF_VALUES_BYTES,
	BF_VALUES_TEXT,
	BF_VALUES_JSON,
	BF_VALUES_AVRO,
	BF_VALUES_PROTOBUF
} BfValueFormat;

static inline bool
bf_values_have_schemas(BfValueFormat format)
{
	return format == BF_VALUES_AVRO || format == BF_VALUES_PROTOBUF;
}

typedef enum BfValueFraming
{
	BF_FRAMING_NONE,
	BF_FRAMING_CONFLUENT /* a zero byte and the schema's id, 4 bytes big-endian, come first */
} BfValueFraming;

typedef struct BfValueEncoding
{
	BfValueFormat format;
	BfValueFraming framing;
	const char
		*message; /* of Protocol Buffers, its whole name; NULL: the framing's, or the first */
} BfValueEncoding;

typedef enum BfBadRecords
{
	BF_BAD_ERROR,
	BF_BAD_NULL,
	BF_BAD_SKIP
} BfBadRecords;

#endif
