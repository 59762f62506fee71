/*
 * net/kafka_kept.h: clients that a process keeps between its transactions.
 *
 * A new client takes several round trips to connect and log in. An idle one has threads, and asks
 * the brokers for metadata. So a client is kept for a few seconds, and then closed by a thread.
 */
#ifndef BF_NET_KAFKA_KEPT_H
#define BF_NET_KAFKA_KEPT_H

#include "net/kafka_client.h"

/* Takes over a client that rests (bf_kafka_rest). It is closed at once if there is no room. */
extern void bf_kafka_keep(BfKafkaClient *c);
/* Returns a kept client that serves these settings (bf_kafka_serves), or NULL. */
extern BfKafkaClient *bf_kafka_take_kept(const BfNetHost *net, const BfKafkaSettings *settings);
/* Was the client kept, and has no broker answered since? Its idea of the cluster may be stale. */
extern bool bf_kafka_may_be_stale(const BfKafkaClient *c);

#endif
