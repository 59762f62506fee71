/*
 * read/readers/broker/kafka_columns.h: the columns of a Kafka log, the one list of them.
 *
 * Names and types are in bf_kafka_schema, field by field in the order of the enum: readers,
 * planner, IMPORT and messages all take them from there.
 */
#ifndef BF_READ_READERS_BROKER_KAFKA_COLUMNS_H
#define BF_READ_READERS_BROKER_KAFKA_COLUMNS_H

#include "vec/type.h"

typedef enum BfKafkaColumn
{
	BF_KAFKA_PARTITION,	   /* of the topic */
	BF_KAFKA_OFFSET,	   /* in the partition */
	BF_KAFKA_TIMESTAMP,	   /* the producer's or the broker's; NULL when the record has none */
	BF_KAFKA_KEY,		   /* NULL when the record has none */
	BF_KAFKA_VALUE,		   /* likewise */
	BF_KAFKA_HEADERS,	   /* [{"key": ..., "value": base64 or null}], see kafka_reader.h */
	BF_KAFKA_LEADER_EPOCH, /* under which it was appended; NULL in formats v0 and v1 */
	BF_KAFKA_COLUMNS
} BfKafkaColumn;

extern const BfSchema bf_kafka_schema;

/* What a log's index finds without reading all of it. */
static inline bool
bf_kafka_searchable(BfKafkaColumn column)
{
	return column <= BF_KAFKA_TIMESTAMP;
}

/* Column timestamp of the record at that offset. `or_null`: also what 64 bits of microseconds don't
 * hold is NULL, and no error. */
static inline BfStatus
bf_kafka_time(int64_t ms, int64_t offset, bool or_null, int64_t *us, bool *null, BfError *err)
{
	*null = __builtin_mul_overflow(ms, 1000, us) || ms == -1;
	if (BF_LIKELY(!*null))
		return BF_OK;
	*us = 0;
	if (ms != -1 && !or_null)
		BF_FAIL(err, BF_ERR_VALUE,
				"the timestamp of the record at offset %lld, %lld ms, is out of range",
				(long long) offset, (long long) ms);
	return BF_OK;
}

#endif
