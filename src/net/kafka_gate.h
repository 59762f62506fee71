/*
 * net/kafka_gate.h: keeps librdkafka 2.4 to 2.9 away from a crash.
 *
 * These versions go on using freed memory if an answer with metadata gives a topic in their cache
 * another id, because it was deleted and made again (confluentinc/librdkafka, bug 4964). A topic
 * whose entry has expired is safe. So entries live for a few milliseconds, and a gate makes the
 * library remove those of one answer before it reads the next.
 *
 * Entries expire in the order of their arrival, and an open question about another topic has one
 * that lasts. So a client with a gate must be used for one topic only.
 */
#ifndef BF_NET_KAFKA_GATE_H
#define BF_NET_KAFKA_GATE_H

#include <stdatomic.h>

#include "net/rdkafka.h"

#define BFI_KAFKA_GATE_CACHE_MS 10

typedef struct BfiKafkaGate
{
	const BfiRdkafka *rd;
	atomic_uint n_read; /* answers that the main thread has begun to read */
	atomic_bool is_locked;
	/* Changed under that lock. */
	rd_kafka_queue_t *results; /* owned; NULL: the main thread has ended */
	unsigned n_passed;
	const void *last_thread;
} BfiKafkaGate;

extern bool bfi_kafka_needs_gate(const BfiRdkafka *rd);
/* For the library's hook on_new. The gate must last as long as the handle. */
extern rd_kafka_resp_err_t
bfi_kafka_gate_install(BfiKafkaGate *g, const BfiRdkafka *rd, rd_kafka_t *handle);

#endif
