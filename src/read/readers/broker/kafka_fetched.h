/*
 * read/readers/broker/kafka_fetched.h: a part of a partition, fetched from the brokers, as rows.
 *
 * Columns and their values are those that kafka_reader.h makes of the partition's directory. Bounds
 * in time are for a filter above to apply.
 */
#ifndef BF_READ_READERS_BROKER_KAFKA_FETCHED_H
#define BF_READ_READERS_BROKER_KAFKA_FETCHED_H

#include "read/reader.h"
#include "net/kafka_topic.h"

typedef struct BfKafkaFetchedHow
{
	const char *name;	/* of the partition, for people; borrowed */
	bool time_or_null;	/* see BfKafkaRange */
	int64_t *n_fetched; /* is added to */
} BfKafkaFetchedHow;

/* `fields` are BfKafkaColumn; they and the client are borrowed. */
extern BfStatus bf_exec_kafka_fetched(BfArena *a, BfKafkaClient *client, const BfKafkaPart *part,
									  const BfProjection *fields, const BfKafkaFetchedHow *how,
									  BfReader **out, BfError *err) BF_MUST_CHECK;

#endif
