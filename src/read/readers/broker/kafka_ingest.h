/*
 * read/readers/broker/kafka_ingest.h: whether a topic continues from the offsets that a table has
 * ingested.
 *
 * The ingest offsets have a probe record (witness) for each partition, "<offset>:<hash>:<origin>".
 * The first two identify one of the last records that were ingested, or the offset is -1. The
 * origin is a hash of the partition's first record; 0 if retention had begun, or nothing was there.
 * A partition without a probe record had no record before its ingest offset, so it is another one
 * if it has one now. An empty text says that the caller vouches for the partition.
 */
#ifndef BF_READ_READERS_BROKER_KAFKA_INGEST_H
#define BF_READ_READERS_BROKER_KAFKA_INGEST_H

#include "read/value/ingest_offsets.h"
#include "net/kafka_topic.h"
#include "net/kafka_window.h"

/* A topic's offsets at one moment, and a client to query its brokers. */
typedef struct BfIngestTopic
{
	BfArena *arena; /* holds the returned strings */
	const char *name;
	BfKafkaClient *client;
	/* Replaces the client, which is unusable after it has found that an ingested record changed. */
	BfStatus (*reconnect)(struct BfIngestTopic *t, BfError *err);
	BfKafkaMoment m;
	const BfKafkaWindow *window; /* in `arena`, and used by the client; may be NULL */
} BfIngestTopic;

/*
 * Returns a partition's stored probe record: the offset and hash of an ingested record, used to
 * detect a truncated or recreated topic. Its `partition` is -1 if there is none.
 */
extern BfKafkaWitness bf_ingest_probe_record(const BfIngestOffsets *mark, int32_t partition);

typedef struct BfIngestAsk
{
	bool thorough; /* partitions in which nothing waits are checked too */
	bool reads;	   /* the records that wait will be read, so a few go into the window */
} BfIngestAsk;

/*
 * Sets the start offsets in t->m, of which only the ends are known, to where ingesting resumes.
 * *loss describes lost records, or is NULL. A partition in which records wait must still have its
 * probe record. If nothing waits, and nothing else is asked, no broker is contacted.
 */
extern BfStatus bf_ingest_continue(BfIngestTopic *t, const BfIngestOffsets *mark, BfIngestAsk ask,
								   const char **loss, BfError *err) BF_MUST_CHECK;
/* The part of that which compares a mark with the log's own start offsets, which t->m has. */
extern BfStatus bf_ingest_find_loss(BfIngestTopic *t, const BfIngestOffsets *mark, bool thorough,
									const char **loss, BfError *err) BF_MUST_CHECK;
/*
 * Returns the text of the probe record (a recent record's offset and hash) to store for a partition
 * once t->m is ingested. It is taken before the records are read, so that the next ingest detects
 * any later change to them.
 */
extern BfStatus
bf_ingest_next_probe_record(BfIngestTopic *t, const BfIngestOffsets *mark, int32_t partition,
							bool after_loss, const char **out, BfError *err) BF_MUST_CHECK;

/* ---- the offset ranges of a topic's partitions ---- */

/* Returns the total number of offsets in all partitions, at most INT64_MAX. */
extern int64_t bf_moment_offsets(const BfKafkaMoment *m);
/* Lowers the end offsets until about `at_most` offsets are left. Each partition keeps its share. */
extern void bf_moment_limit(BfKafkaMoment *m, int64_t at_most);
/* Returns the size of the zeroed, aligned buffer that bf_moment_pack() needs to serialize the
 * offsets. The result of bf_moment_unpack() points into that buffer. */
extern size_t bf_moment_bytes(const BfKafkaMoment *m);
extern void *bf_moment_pack(const BfKafkaMoment *m, void *room);
extern BfKafkaMoment bf_moment_unpack(void *packed);
/*
 * Caps each partition's end offset at its end in `other`, or at 0 if `other` lacks the partition.
 * Start offsets are lowered to match.
 */
extern void bf_moment_keep_within(BfKafkaMoment *m, const BfKafkaMoment *other);

#endif
