/*
 * net/kafka_headers.h: the headers of a record that waits to be sent, as one run of bytes.
 *
 * Each header is stored as its key, a zero byte, an int32 length or -1, and its value.
 */
#ifndef BF_NET_KAFKA_HEADERS_H
#define BF_NET_KAFKA_HEADERS_H

#include "net/kafka_produce.h"

/* Decodes packed headers into `out`, which may be NULL, and returns their number. The input is
 * trusted and not validated. */
extern int32_t bf_kafka_headers_unpack(BfView packed, BfKafkaHeader *out);

#endif
