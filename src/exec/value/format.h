/*
 * exec/value/format.h: what the values of a log's records are said to be.
 */
#ifndef BF_EXEC_VALUE_FORMAT_H
#define BF_EXEC_VALUE_FORMAT_H

typedef enum BfValueFormat
{
	BF_VALUES_BYTES,
	BF_VALUES_TEXT,
	BF_VALUES_JSON,
	BF_VALUES_AVRO
} BfValueFormat;

typedef enum BfValueFraming
{
	BF_FRAMING_NONE,
	BF_FRAMING_CONFLUENT /* a zero byte and the schema's id, 4 bytes big-endian, come first */
} BfValueFraming;

typedef enum BfBadRecords
{
	BF_BAD_ERROR,
	BF_BAD_NULL,
	BF_BAD_SKIP
} BfBadRecords;

#endif
