/*
 * pg/scan/source/kafka/insert.h: rows of INSERT and COPY as records of a topic.
 *
 * Columns partition, timestamp, key, value and headers make the record. Anything else must be NULL,
 * for it would be lost. All that can be checked is checked when the row comes, and the record goes
 * into an outbox (outbox.h): the transaction's, or with option deliver the statement's own.
 */
#ifndef BIFANG_PG_SCAN_KAFKA_INSERT_H
#define BIFANG_PG_SCAN_KAFKA_INSERT_H

#include "postgres.h"

#include "pg/catalog/option/options.h"

/* See BifangFormat. */
extern BifangSink *bifang_kafka_sink(Relation rel, const BifangOptions *o);

#endif
