/*
 * net/kafka_topic.h: a topic as it was at one moment, and reading exactly that.
 *
 * Brokers keep no snapshot. What was there at that moment can be gone later, and then a reader
 * fails with BF_ERR_CONFLICT:
 *
 *   retention, deleted records   the broker has not the offset, and its log starts behind it
 *   truncation, a new topic      the log ends before where it did, or the witness is another
 *
 * The witness is one of the newest records, by place and hash. It stands for the topic's id, which
 * neither all brokers nor all versions of the library tell. Where retention or compaction has taken
 * it, only the ends say whether it is the same topic.
 *
 * Compaction cannot be seen: an offset without a record looks the same whenever it lost it.
 */
#ifndef BF_NET_KAFKA_TOPIC_H
#define BF_NET_KAFKA_TOPIC_H

#include "base/rangeset.h"
#include "net/kafka_fetch.h"

typedef struct BfKafkaWitness
{
	int64_t partition; /* -1: there is none */
	int64_t offset;
	int64_t end; /* of that partition */
	uint64_t hash;
} BfKafkaWitness;

typedef struct BfKafkaMoment
{
	int32_t n_partitions;
	int64_t *starts;
	int64_t *ends; /* exclusive; no less than the start */
	BfKafkaWitness witness;
} BfKafkaMoment;

/* Arrays are in `a`. */
extern BfStatus bf_kafka_moment(BfKafkaClient *c, BfArena *a, const char *topic, BfKafkaMoment *out,
								BfError *err) BF_MUST_CHECK;
/* The same in steps, without a witness. The starts are 0 until they are asked for. */
extern BfStatus bf_kafka_moment_ends(BfKafkaClient *c, BfArena *a, const char *topic,
									 BfKafkaMoment *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_kafka_moment_starts(BfKafkaClient *c, const char *topic, BfKafkaMoment *m,
									   BfError *err) BF_MUST_CHECK;
/* One of the last records at those offsets of a partition; *out stays where they have none. */
extern BfStatus bf_kafka_witness(BfKafkaClient *c, const char *topic, int32_t partition,
								 BfRange offsets, BfKafkaWitness *out, BfError *err) BF_MUST_CHECK;
/* A hash of the first record of a partition that starts at 0; 0 if it has none. */
extern BfStatus bf_kafka_origin(BfKafkaClient *c, const char *topic, int32_t partition,
								uint64_t *hash, BfError *err) BF_MUST_CHECK;
/* The timestamp of the first record at that offset or behind it. */
extern BfStatus bf_kafka_time_at(BfKafkaClient *c, const char *topic, int32_t partition,
								 int64_t offset, int64_t *time_ms, BfError *err) BF_MUST_CHECK;
/* Has the client's window (kafka_window.h) exactly that record? Asks no broker. */
extern BfStatus bf_kafka_window_shows(BfKafkaClient *c, const char *topic, const BfKafkaWitness *w,
									  bool *out, BfError *err) BF_MUST_CHECK;
/* Is it still the same topic? Ends what the client fetches. */
extern BfStatus bf_kafka_check_witness(BfKafkaClient *c, const char *topic, const BfKafkaWitness *w,
									   BfError *err) BF_MUST_CHECK;

/* The first of those offsets whose record is not older than the time; the one behind them if there
 * is none. */
extern BfStatus
bf_kafka_offset_at(BfKafkaClient *c, const char *topic, int32_t partition, BfRange offsets,
				   int64_t time_ms, int64_t *out, BfError *err) BF_MUST_CHECK;

/* What is to be read of a moment. All is borrowed. */
typedef struct BfKafkaPart
{
	const char *topic;
	int32_t partition;
	BfRangeSet offsets;		/* not empty; none at the moment's end or behind it */
	int64_t time_first_ms;	/* older records may be left out */
	BfKafkaWitness witness; /* is checked behind the last record */
} BfKafkaPart;

typedef struct BfKafkaCursor
{
	BfKafkaClient *client; /* borrowed: nobody else uses it meanwhile */
	BfKafkaPart part;
	bool done;
	int64_t n_fetched; /* records, wanted or not */
	/* Its own. */
	int32_t at_range;
	int64_t next;		 /* all before this offset was seen; -1: nothing has begun */
	int64_t lost_at;	 /* where fetching went wrong last */
	int64_t lost_before; /* when it must have come further */
} BfKafkaCursor;

extern BfKafkaCursor bf_kafka_cursor(BfKafkaClient *c, const BfKafkaPart *part);
/* Gives `each` the next records, between none and BF_BATCH_ROWS. Not once it is done. */
extern BfStatus
bf_kafka_cursor_next(BfKafkaCursor *k, BfKafkaEach each, void *arg, BfError *err) BF_MUST_CHECK;

#endif
