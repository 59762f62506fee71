/*
 * net/kafka_produce.h: records to a topic.
 *
 * The producer waits for all replicas in sync. If it is idempotent, what it sends again is there
 * once, and in the order in which it was given. After an error or a cancel any part of the records
 * may have arrived.
 */
#ifndef BF_NET_KAFKA_PRODUCE_H
#define BF_NET_KAFKA_PRODUCE_H

#include "net/kafka_client.h"

typedef struct BfKafkaHeader
{
	const char *key;
	BfView value;
} BfKafkaHeader;

/* Of what is NULL `ptr` is. */
typedef struct BfKafkaNewRecord
{
	const char *topic;
	int32_t partition;	  /* -1: by the key's hash; without a key any */
	int64_t timestamp_ms; /* 0: now */
	BfView key;
	BfView value;
	int32_t n_headers;
	const BfKafkaHeader *headers;
} BfKafkaNewRecord;

/* The record is copied and goes on its way; waits while too many are. Takes nothing of `scratch`
 * for good. */
extern BfStatus bf_kafka_produce(BfKafkaClient *c, BfArena *scratch, const BfKafkaNewRecord *r,
								 BfError *err) BF_MUST_CHECK;
/* A broker refuses a whole batch that exceeds the topic's max.message.bytes, and the library does
 * not split it. *bytes: the batch_bytes that the topic needs; 0 if it needs none or does not tell.
 */
extern BfStatus bf_kafka_batch_limit(BfKafkaClient *c, const char *topic, int32_t *bytes,
									 BfError *err) BF_MUST_CHECK;
/* Waits until the brokers have all of them. */
extern BfStatus bf_kafka_flush(BfKafkaClient *c, BfError *err) BF_MUST_CHECK;

#endif
