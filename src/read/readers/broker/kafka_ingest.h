/*
 * read/readers/broker/kafka_ingest.h: whether a topic continues from the offsets that a table has
 * ingested.
 *
 * The ingest offsets have a witness for each partition, "<offset>:<hash>:<origin>". The first two
 * identify one of the last records that were ingested, or the offset is -1. The origin is a hash of
 * the partition's first record; 0 if retention had begun, or nothing was there.
 */
#ifndef BF_READ_READERS_BROKER_KAFKA_INGEST_H
#define BF_READ_READERS_BROKER_KAFKA_INGEST_H

#include "read/value/ingest_offsets.h"
#include "net/kafka_topic.h"

/* A topic at one moment, with a client to ask about it. */
typedef struct BfIngestTopic
{
	BfArena *arena; /* gets the texts */
	const char *name;
	BfKafkaClient *client;
	/* Replaces the client, which a failed check of a witness leaves unusable. */
	BfStatus (*reconnect)(struct BfIngestTopic *t, BfError *err);
	BfKafkaMoment m;
} BfIngestTopic;

/* The partition's witness; its `partition` is -1 if there is none. */
extern BfKafkaWitness bf_ingest_witness(const BfIngestOffsets *mark, int32_t partition);
/* Moves the moment's starts to where ingesting goes on. *loss tells what is lost, or is NULL. With
 * `thorough` each partition is asked for its witness, and else only the first that has one. */
extern BfStatus bf_ingest_continue(BfIngestTopic *t, const BfIngestOffsets *mark, bool thorough,
								   const char **loss, BfError *err) BF_MUST_CHECK;
/* The text of a partition's witness once the moment is ingested. It is taken before the records are
 * read, so that what happens to them from now on shows the next time. */
extern BfStatus
bf_ingest_next_witness(BfIngestTopic *t, const BfIngestOffsets *mark, int32_t partition,
					   bool after_loss, const char **out, BfError *err) BF_MUST_CHECK;

/* ---- moments ---- */

/* Of all partitions; at most INT64_MAX. */
extern int64_t bf_moment_offsets(const BfKafkaMoment *m);
/* Lowers the ends until about so many offsets are left. Each partition keeps its share. */
extern void bf_moment_limit(BfKafkaMoment *m, int64_t at_most);
/* A moment in one piece, in so many zeroed and aligned bytes. The unpacked one borrows them. */
extern size_t bf_moment_bytes(const BfKafkaMoment *m);
extern void *bf_moment_pack(const BfKafkaMoment *m, void *room);
extern BfKafkaMoment bf_moment_unpack(void *packed);
/* Lowers the ends to those of another moment. */
extern void bf_moment_keep_within(BfKafkaMoment *m, const BfKafkaMoment *other);

#endif
