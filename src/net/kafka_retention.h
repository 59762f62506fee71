/*
 * net/kafka_retention.h: how near retention is to records that somebody has not read yet.
 *
 * It is near when they have used up half of what they are given:
 *
 *   by time   the first of them is older than half of retention.ms
 *   by size   retention has begun, and less is kept before them than from them on
 *
 * The second rule holds where the topic has retention.bytes, and where the brokers do not tell how
 * it is configured.
 */
#ifndef BF_NET_KAFKA_RETENTION_H
#define BF_NET_KAFKA_RETENTION_H

#include "net/kafka_topic.h"

/* unread[i] is the first offset of partition i that has not been read, within the moment's bounds.
 */
extern BfStatus bf_kafka_retention_is_near(BfKafkaClient *c, const char *topic,
										   const BfKafkaMoment *m, const int64_t *unread,
										   int64_t now_ms, bool *near, BfError *err) BF_MUST_CHECK;

#endif
