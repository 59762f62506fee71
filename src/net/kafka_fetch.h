/*
 * net/kafka_fetch.h: records of one partition, from an offset on.
 *
 * The library fetches ahead, follows the leader, checks checksums, decompresses, and leaves out
 * control records and those of aborted transactions. It never goes on elsewhere by itself.
 *
 * A fetch lets the broker wait for only 5 ms, because the one at the end of a log holds up all
 * later requests. But before version 3.8, Kafka gives up a read of tiered storage when that wait is
 * over, which can damage its cache of indexes for all consumers (KAFKA-15931). So an offset that
 * may be tiered is fetched by a second client with a long wait. A client with a longer wait also
 * takes over if fetches bring nothing although the log has more: the store is slower still, or the
 * broker has deleted its own copy of the records meanwhile.
 */
#ifndef BF_NET_KAFKA_FETCH_H
#define BF_NET_KAFKA_FETCH_H

#include "net/kafka_client.h"

/* Valid while the function runs that is given it. Of NULL key and value `ptr` is NULL. */
typedef struct BfKafkaRecord
{
	int64_t offset;
	int64_t timestamp_ms; /* -1 = none */
	BfView key;
	BfView value;
	const BfKafkaClient *client;
	const void *message; /* the library's; NULL: it is a copy in a window */
	const struct BfiKafkaCopy *copy;
} BfKafkaRecord;

typedef BfStatus (*BfKafkaEach)(void *arg, const BfKafkaRecord *r, BfError *err);

/* What came behind the records. */
typedef struct BfKafkaFetched
{
	int64_t log_end; /* all before it has come; -1: there is more */
	bool of_window;	 /* only the window ends there */
	bool lost;		 /* the broker does not have the next offset, or something else went wrong */
} BfKafkaFetched;

/* In place of what the client fetched before. */
extern BfStatus bf_kafka_fetch_start(BfKafkaClient *c, const char *topic, int32_t partition,
									 int64_t offset, BfError *err) BF_MUST_CHECK;
/* Waits for something, and gives `each` the records that are there, BF_BATCH_ROWS at most. */
extern BfStatus bf_kafka_fetch(BfKafkaClient *c, BfKafkaEach each, void *arg, BfKafkaFetched *out,
							   BfError *err) BF_MUST_CHECK;
/* At the end of a log the library polls the broker without pause, also while nobody takes records.
 * This takes over the records up to offset `last`, as far as they come promptly and fit the queue,
 * and stops the library. When bf_kafka_fetch has given them all, fetching has to be started again.
 */
extern BfStatus bf_kafka_fetch_rest(BfKafkaClient *c, int64_t last, BfError *err) BF_MUST_CHECK;

/* Header i; *found = false behind the last. A key ends at its first zero byte. */
extern BfStatus bf_kafka_record_header(const BfKafkaRecord *r, size_t i, BfView *key, BfView *value,
									   bool *found, BfError *err) BF_MUST_CHECK;
/* -1 = none. BF_ERR_UNSUPPORTED with a library that does not tell. */
extern BfStatus
bf_kafka_record_epoch(const BfKafkaRecord *r, int32_t *epoch, BfError *err) BF_MUST_CHECK;

#endif
