/*
 * pg/scan/source/kafka/clients.h: clients of brokers, lent to memory contexts.
 *
 * A client that comes back in good order is kept for the rest of the transaction, so that planner,
 * executor and the units of a scan connect once. Between transactions a backend has none, and no
 * threads of librdkafka.
 */
#ifndef BIFANG_PG_SCAN_KAFKA_CLIENTS_H
#define BIFANG_PG_SCAN_KAFKA_CLIENTS_H

#include "postgres.h"

#include "net/kafka_client.h"
#include "pg/catalog/option/options.h"

/* Of the server and of o->userid's mapping, palloc'd; raises when they may not be used. */
extern BfKafkaSettings bifang_kafka_settings(const BifangOptions *o, bool produces);
/* Nobody else's until `cxt` is reset or deleted. */
extern BfKafkaClient *bifang_kafka_client(MemoryContext cxt, const BfKafkaSettings *settings);

#endif
