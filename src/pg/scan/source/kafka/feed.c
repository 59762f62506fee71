/*
 * pg/scan/source/kafka/feed.c: a feed's questions to its brokers that read no rows: its lag, a
 * seek, the ends of many topics, and the report to a consumer group.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "utils/memutils.h"

#include "net/kafka_group.h"
#include "net/kafka_retention.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/net.h"

#define POLL_WAIT_S 1

int32
bifang_feed_partitions(const BifangOptions *o)
{
	BfKafkaMoment m = {0};

	BIFANG_CALL_OF(bifang_to_utf8(o->topic), bifang_ends_try, o, NULL, &m);
	return m.n_partitions;
}

BifangFeedLag
bifang_feed_lag(const BifangOptions *o, const BifangFeedMark *mark)
{
	BfKafkaMoment kept = {0};
	BifangFeedLag lag = {0};
	BifangAsking *a;

	BIFANG_CALL_OF(bifang_to_utf8(o->topic), bifang_ends_try, o, NULL, &kept);
	a = bifang_asking_begin(o, kept, CurrentMemoryContext);
	BIFANG_CALL(bifang_asking_continue, a, mark, ((BfIngestAsk){.thorough = true, .reads = true}),
				&lag.loss);
	lag.offsets = bf_moment_offsets(&a->topic.m);
	if (lag.offsets > 0 && lag.loss == NULL)
	{
		kept.starts = palloc((Size) kept.n_partitions * sizeof *kept.starts);
		BIFANG_CALL_OF(a->topic.name, bf_kafka_moment_starts, a->topic.client, a->topic.name,
					   &kept);
		for (int32 p = 0; p < kept.n_partitions; p++)
			kept.starts[p] = Min(kept.starts[p], a->topic.m.starts[p]);
		BIFANG_CALL_OF(a->topic.name, bf_kafka_retention_is_near, a->topic.client, a->topic.name,
					   &kept, a->topic.m.starts, bifang_host()->now_us(bifang_host()) / 1000,
					   &lag.near_loss);
	}
	bifang_asking_pause(a);
	return lag;
}

static int64
sought_offset(BifangAsking *a, const BifangFeedSeek *to, int32 p)
{
	int64_t offset = to->offset;

	if (to->offset < 0 && to->time_ms == PG_INT64_MAX)
		return a->topic.m.ends[p];
	if (to->offset < 0)
		BIFANG_CALL_OF(a->topic.name, bf_kafka_offset_at, a->topic.client, a->topic.name, p,
					   (BfRange){a->topic.m.starts[p], a->topic.m.ends[p] - 1}, to->time_ms,
					   &offset);
	if (offset > a->topic.m.ends[p])
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("partition %d of topic \"%s\" ends at offset " INT64_FORMAT, p, a->o->topic,
						(int64) a->topic.m.ends[p]),
				 errhint("Name one partition, or use at => 'infinity' for the end of each.")));
	if (offset < a->topic.m.starts[p] && offset > 0)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("partition %d of topic \"%s\" starts at offset " INT64_FORMAT, p,
						a->o->topic, (int64) a->topic.m.starts[p]),
				 errdetail("Kafka has deleted the records before it."),
				 errhint("Name one partition, or use offset 0 for the oldest record of each.")));
	return Max(offset, a->topic.m.starts[p]);
}

void
bifang_feed_seek(const BifangOptions *o, const BifangFeedSeek *to, BifangFeedMark *mark)
{
	BifangAsking *a = bifang_asking_begin(o, bifang_moment_of(o, NULL), CurrentMemoryContext);
	int32 n = to->partition < 0 ? a->topic.m.n_partitions : Max(a->topic.m.n_partitions, mark->n);
	BifangFeedMark moved = {.n = n,
							.offsets = palloc((Size) n * sizeof *moved.offsets),
							.witnesses = palloc((Size) n * sizeof *moved.witnesses)};

	if (to->partition >= a->topic.m.n_partitions)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("topic \"%s\" has no partition %d", o->topic, to->partition)));
	for (int32 p = 0; p < n; p++)
	{
		bool sought = to->partition < 0 || to->partition == p;

		if (!sought && p < mark->n)
		{
			moved.offsets[p] = mark->offsets[p];
			moved.witnesses[p] = mark->witnesses[p];
			continue;
		}
		/* As if all before that offset had just been ingested. */
		a->topic.m.ends[p] = moved.offsets[p] =
			sought ? sought_offset(a, to, p) : a->topic.m.starts[p];
		moved.witnesses[p] = bifang_asking_probe(a, &(BifangFeedMark){0}, p, false);
	}
	bifang_asking_pause(a);
	*mark = moved;
}

/* Returns the question about a feed's topic, which several feeds may share. */
static BfKafkaEnds *
question_for(BfKafkaEnds *topics, int32 *n, const BifangFeedEnds *feed)
{
	const char *topic = bifang_to_utf8(feed->feed->topic);
	BfKafkaEnds *e = topics;

	while (e < topics + *n && strcmp(e->topic, topic) != 0)
		e++;
	if (e == topics + *n)
		topics[(*n)++] = (BfKafkaEnds){topic};
	if (feed->n > e->n_partitions)
		*e = (BfKafkaEnds){topic, feed->n, palloc0((Size) feed->n * sizeof *e->ends)};
	return e;
}

static bool
poll_together(const List *feeds)
{
	BfKafkaSettings settings =
		bifang_kafka_settings(((const BifangFeedEnds *) linitial(feeds))->feed, false);
	BfKafkaEnds *topics = palloc((Size) list_length(feeds) * sizeof *topics);
	MemoryContext cxt = bifang_asking_context();
	List *questions = NIL;
	BfError err = {0};
	BfStatus status;
	int32 n = 0;

	bifang_foreach (const BifangFeedEnds, feed, feeds)
		questions = lappend(questions, question_for(topics, &n, feed));
	settings.timeout_s = POLL_WAIT_S;
	status = bf_kafka_ends(bifang_kafka_client(cxt, &settings), topics, n, &err);
	MemoryContextDelete(cxt);
	bifang_foreach (BifangFeedEnds, feed, feeds)
	{
		feed->ends = ((BfKafkaEnds *) list_nth(questions, foreach_current_index(feed)))->ends;
		if (status == BF_OK)
			bifang_watch_ends(feed->feed, feed->ends, feed->n);
	}
	return status == BF_OK;
}

bool
bifang_feeds_poll(const List *feeds)
{
	bool is_answered = true;

	if (!bf_kafka_needs_client_per_topic(bifang_net_host()))
		return poll_together(feeds);
	bifang_foreach (BifangFeedEnds, feed, feeds)
		is_answered = is_answered && poll_together(list_make1(feed));
	return is_answered;
}

void
bifang_feed_report(const BifangOptions *o, const BifangFeedMark *mark)
{
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	MemoryContext cxt = bifang_asking_context();
	BfError err = {0};

	settings.group = bifang_to_utf8(o->consumer_group);
	if (bf_kafka_group_report(bifang_kafka_client(cxt, &settings), bifang_to_utf8(o->topic),
							  mark->offsets, mark->n, &err) != BF_OK)
		ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
						errmsg("could not report the offsets of topic \"%s\" to group \"%s\": %s",
							   o->topic, o->consumer_group, bifang_shown(err.text))));
	MemoryContextDelete(cxt);
}
