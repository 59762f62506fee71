/*
 * read/readers/broker/pulsar_reader.h: messages of a Pulsar ledger (log/pulsar/messages.h) as rows.
 *
 * Names and types of the columns are in bf_pulsar_schema, in the order of the enum. Whatever a
 * message does not have is NULL, but for the -1 that Pulsar's own ids have for a topic without
 * partitions and for a message of no batch. Bytes are copied, so a batch spans entries.
 */
#ifndef BF_READ_READERS_BROKER_PULSAR_READER_H
#define BF_READ_READERS_BROKER_PULSAR_READER_H

#include "read/reader.h"
#include "log/pulsar/messages.h"

typedef enum BfPulsarColumn
{
	BF_PULSAR_TOPIC,
	BF_PULSAR_PARTITION,
	BF_PULSAR_LEDGER,
	BF_PULSAR_ENTRY,
	BF_PULSAR_BATCH_INDEX,
	BF_PULSAR_PUBLISH_TIME,
	BF_PULSAR_EVENT_TIME,
	BF_PULSAR_PRODUCER,
	BF_PULSAR_SEQUENCE_ID,
	BF_PULSAR_KEY,		  /* text, as it is stored: */
	BF_PULSAR_KEY_BASE64, /* it stands for bytes */
	BF_PULSAR_VALUE,
	BF_PULSAR_PROPERTIES,
	BF_PULSAR_ORDERING_KEY,
	BF_PULSAR_SCHEMA_VERSION,
	BF_PULSAR_BATCH_SIZE,
	BF_PULSAR_BROKER_TIME,
	BF_PULSAR_BROKER_INDEX,
	BF_PULSAR_DELIVER_TIME,
	BF_PULSAR_REPLICATED_FROM,
	BF_PULSAR_FIRST_CHUNK_LEDGER,
	BF_PULSAR_FIRST_CHUNK_ENTRY,
	BF_PULSAR_ORIGIN_LEDGER, /* in the ledger of topic compaction: the id that it had */
	BF_PULSAR_ORIGIN_ENTRY,
	BF_PULSAR_COLUMNS
} BfPulsarColumn;

extern const BfSchema bf_pulsar_schema;

/* What is found without reading all of a store. */
static inline bool
bf_pulsar_searchable(BfPulsarColumn column)
{
	return column <= BF_PULSAR_ENTRY;
}

/* Fields of the projection are BfPulsarColumns; borrowed. `time_or_null`: times that 64 bits of
 * microseconds don't hold are NULL, not an error. `counters` is added to. */
extern BfStatus
bf_exec_pulsar_reader(BfArena *a, const BfPulsarPart *part, const BfProjection *projection,
					  bool time_or_null, BfLogCounters *counters, BfReader **out,
					  BfError *err) BF_MUST_CHECK;

#endif
