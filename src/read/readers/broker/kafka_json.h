/*
 * read/readers/broker/kafka_json.h: a record's headers as JSON text; see kafka_reader.h.
 */
#ifndef BF_READ_READERS_BROKER_KAFKA_JSON_H
#define BF_READ_READERS_BROKER_KAFKA_JSON_H

#include "log/kafka/batch.h"

/* Appends the text. */
extern BfStatus
bfi_kafka_headers_json(const BfRecord *r, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* That of one element, with the comma before it. `value` NULL = it is null. */
extern BfStatus bfi_kafka_header_json(bool first, BfView key, const BfView *value, BfBuffer *out,
									  BfError *err) BF_MUST_CHECK;

#endif
