/*
 * read/value/format.h: what the values of a log's records are said to be.
 */
#ifndef BF_READ_VALUE_FORMAT_H
#define BF_READ_VALUE_FORMAT_H

#include <stdbool.h>

typedef enum BfValueFormat
{
	BF_VALUES_BYTES,
	BF_VALUES_TEXT,
	BF_VALUES_JSON,
	BF_VALUES_AVRO,
	BF_VALUES_PROTOBUF,
	BF_VALUES_INTEGER /* signed and big-endian, in 2, 4 or 8 bytes */
} BfValueFormat;

static inline bool
bf_values_have_schemas(BfValueFormat format)
{
	return format == BF_VALUES_AVRO || format == BF_VALUES_PROTOBUF;
}

static inline bool
bf_values_have_members(BfValueFormat format)
{
	return format == BF_VALUES_JSON || bf_values_have_schemas(format);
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
	/* Of Protocol Buffers: a field that is not set is null in the message and in its own messages,
	 * so only a field that the schema lacks is absent. */
	bool spells_nulls;
} BfValueEncoding;

typedef enum BfBadRecords
{
	BF_BAD_ERROR,
	BF_BAD_NULL,
	BF_BAD_SKIP
} BfBadRecords;

/* What a member does that does not fit its column. */
typedef enum BfBadMembers
{
	BF_BAD_MEMBER_RECORD, /* it makes its record bad */
	BF_BAD_MEMBER_NULL
} BfBadMembers;

/* What a row is. */
typedef enum BfValueRows
{
	BF_VALUE_ROWS_RECORD,
	BF_VALUE_ROWS_ARRAY, /* each element of a value that is an array */
	BF_VALUE_ROWS_LINES	 /* each line of text, or each of several JSON values */
} BfValueRows;

/* What a value has around its row. */
typedef enum BfEnvelope
{
	BF_ENVELOPE_NONE,
	BF_ENVELOPE_DEBEZIUM
} BfEnvelope;

/* What a feed does with another snapshot of its source's table. */
typedef enum BfSnapshots
{
	BF_SNAPSHOTS_ERROR,
	BF_SNAPSHOTS_REPLACE,
	BF_SNAPSHOTS_MERGE
} BfSnapshots;

/* Of a time that is a number. */
typedef enum BfTimeUnit
{
	BF_UNIT_NONE, /* days for a date, else milliseconds */
	BF_UNIT_DAYS,
	BF_UNIT_S,
	BF_UNIT_MS,
	BF_UNIT_US,
	BF_UNIT_NS
} BfTimeUnit;

/* Of day and month, in a date of three numbers that ends with the year. */
typedef enum BfDateOrder
{
	BF_DATES_UNORDERED, /* only dates that cannot be swapped are read */
	BF_DATES_DMY,
	BF_DATES_MDY
} BfDateOrder;

/* Whether a CSV file has a line with the names of its columns. */
typedef enum BfFlatHeader
{
	BF_HEADER_AUTO,
	BF_HEADER_ON,
	BF_HEADER_OFF,
	/* Only in options. A reader gets BF_HEADER_ON and BfFlatLines.below_header. */
	BF_HEADER_TWO_LINES,
	BF_HEADER_THREE_LINES
} BfFlatHeader;

#endif
