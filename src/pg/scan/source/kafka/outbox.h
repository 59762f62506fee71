/*
 * pg/scan/source/kafka/outbox.h: records that are not sent yet.
 *
 * Nothing can be taken back from a topic, so records wait, in memory or in a temporary file, until
 * as little as possible can still go wrong. The transaction's outbox is sent when it is about to
 * commit, without what was rolled back to a savepoint; a failure to deliver is one to commit.
 */
#ifndef BIFANG_PG_SCAN_KAFKA_OUTBOX_H
#define BIFANG_PG_SCAN_KAFKA_OUTBOX_H

#include "postgres.h"

#include "net/kafka_client.h"
#include "pg/scan/read/kind.h"

typedef struct BifangOutbox BifangOutbox;

/* The parts of a record. */
typedef enum BifangOutboxField
{
	BIFANG_OUTBOX_PARTITION, /* int4; NULL: by the key */
	BIFANG_OUTBOX_TIME,		 /* int8, milliseconds since 1970; NULL: when it is sent */
	BIFANG_OUTBOX_KEY,		 /* bytea */
	BIFANG_OUTBOX_VALUE,	 /* bytea */
	BIFANG_OUTBOX_HEADERS,	 /* bytea, as in net/kafka_headers.h */
	BIFANG_OUTBOX_FIELDS
} BifangOutboxField;

extern void bifang_outbox_step(BifangOutboxStep step, SubTransactionId subid);
extern BifangOutbox *bifang_outbox_of_transaction(void);
/* One in the current context, that is sent and ended by bifang_outbox_send. */
extern BifangOutbox *bifang_outbox_new(void);
/* A number for where records go. Both are copied. */
extern int32
bifang_outbox_address(BifangOutbox *box, const BfKafkaSettings *settings, const char *topic);
/* BIFANG_OUTBOX_FIELDS of each; leaves memory in the current context. */
extern void
bifang_outbox_put(BifangOutbox *box, int32 address, const Datum *values, const bool *isnull);
/* Returns when the brokers have all of it. */
extern void bifang_outbox_send(BifangOutbox *box);

#endif
