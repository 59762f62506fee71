/*
 * net/kafka_group.h: reports offsets to a consumer group, for the monitors that read its lag.
 *
 * The client does not join the group, and never reads the offsets back.
 */
#ifndef BF_NET_KAFKA_GROUP_H
#define BF_NET_KAFKA_GROUP_H

#include "net/kafka_client.h"

/* Sets the offsets of partitions 0 to n - 1 in the group of the client's settings. Brokers refuse
 * that while it has members. */
extern BfStatus bf_kafka_group_report(BfKafkaClient *c, const char *topic, const int64_t *offsets,
									  int32_t n, BfError *err) BF_MUST_CHECK;

#endif
