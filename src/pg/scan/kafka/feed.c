/*
 * pg/scan/kafka/feed.c: see feed.h.
 */
#include "pg/scan/kafka/feed.h"

#include <inttypes.h>
#include <math.h>

#include "utils/memutils.h"

#include "net/kafka_retention.h"
#include "pg/scan/kafka/clients.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"

/* Lengths that can't overflow. */
#define WITNESS_READ "%9" SCNd64 ":%18" SCNd64 ":%18" SCNd64 ":%16" SCNx64
#define WITNESS_WRITTEN "%" PRId64 ":%" PRId64 ":%" PRId64 ":%" PRIx64

static BfKafkaWitness
witness_of(const BifangFeedMark *mark)
{
	BfKafkaWitness w;

	if (sscanf(mark->witness, WITNESS_READ, &w.partition, &w.offset, &w.end, &w.hash) != 4 ||
		w.offset < 0 || w.offset >= w.end)
		return (BfKafkaWitness){.partition = -1};
	return w;
}

/* Does the topic go on from the mark? */
static bool
is_same_topic(const BifangOptions *o, const BfKafkaMoment *m, const BifangFeedMark *mark)
{
	const char *topic = bifang_to_utf8(o->topic);
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	BfKafkaWitness witness = witness_of(mark);
	MemoryContext cxt;
	BfStatus status;
	BfError err = {0};

	for (int32 i = 0; i < mark->n; i++)
		if (i >= m->n_partitions || m->ends[i] < mark->offsets[i])
			return false;
	if (memcmp(&witness, &m->witness, sizeof witness) == 0)
		return true;
	cxt = bifang_asking_context();
	status = bf_kafka_check_witness(bifang_kafka_client(cxt, &settings), topic, &witness, &err);
	MemoryContextDelete(cxt);
	if (status != BF_ERR_CONFLICT)
		bifang_kafka_check(status, topic, &err);
	return status == BF_OK;
}

/* Moves the starts up to the mark. Returns what is lost, in words, or NULL. */
static const char *
start_at_mark(const BifangOptions *o, BfKafkaMoment *m, const BifangFeedMark *mark)
{
	StringInfoData lost;

	if (mark->n == 0)
		return NULL;
	if (!is_same_topic(o, m, mark))
		return psprintf("topic \"%s\" was truncated, or deleted and made again, since it was "
						"ingested",
						o->topic);
	initStringInfo(&lost);
	for (int32 i = 0; i < m->n_partitions; i++)
	{
		int64 first = i < mark->n ? mark->offsets[i] : 0;

		if (m->starts[i] > first)
			appendStringInfo(&lost,
							 "%soffsets " INT64_FORMAT " to " INT64_FORMAT " of partition %d",
							 lost.len > 0 ? ", " : "", first, m->starts[i] - 1, i);
		m->starts[i] = Max(m->starts[i], first);
	}
	return lost.len == 0 ? NULL
						 : psprintf("topic \"%s\" has lost records that were not ingested: %s",
									o->topic, lost.data);
}

static void
refuse(const char *loss)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE), errmsg("%s", loss),
			 errhint("FROM ONLY reads what was ingested. bifang.ingest() with accept_loss => true "
					 "goes on with what the topic has now.")));
}

static int64
offsets_of(const BfKafkaMoment *m)
{
	int64 n = 0;

	for (int32 i = 0; i < m->n_partitions; i++)
		n += Min(m->ends[i] - m->starts[i], PG_INT64_MAX - n);
	return n;
}

static char *
taken_key(const BifangOptions *o)
{
	return psprintf("taken of %u", o->relid);
}

BfKafkaMoment
bifang_feed_moment(const BifangOptions *o, Snapshot snap)
{
	BfKafkaMoment m = {.witness.partition = -1};
	BifangFeedMark mark;
	const char *loss;

	if (bifang_moment_pinned(snap, taken_key(o), &m) || !bifang_feed_mark(o, snap, &mark))
		return m;
	m = bifang_moment_of(o, snap);
	loss = start_at_mark(o, &m, &mark);
	if (loss != NULL)
		refuse(loss);
	return m;
}

BifangFeedLag
bifang_feed_lag(const BifangOptions *o, const BifangFeedMark *mark)
{
	const char *topic = bifang_to_utf8(o->topic);
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	BfKafkaMoment kept = bifang_moment_of(o, NULL);
	BfKafkaMoment unread = kept;
	Size bytes = (Size) kept.n_partitions * sizeof *kept.starts;
	MemoryContext cxt = bifang_asking_context();
	BifangFeedLag lag = {0};
	BfError err = {0};

	unread.starts = memcpy(palloc(bytes), kept.starts, bytes);
	lag.loss = start_at_mark(o, &unread, mark);
	lag.offsets = offsets_of(&unread);
	if (lag.offsets > 0 && lag.loss == NULL)
		bifang_kafka_check(bf_kafka_retention_is_near(
							   bifang_kafka_client(cxt, &settings), topic, &kept, unread.starts,
							   bifang_host()->now_us(bifang_host()) / 1000, &lag.near_loss, &err),
						   topic, &err);
	MemoryContextDelete(cxt);
	return lag;
}

int64
bifang_feed_take(const BifangOptions *o, Snapshot snap, int64 at_most, bool accept_loss,
				 BifangFeedMark *mark)
{
	BfKafkaMoment m = bifang_moment_of(o, snap);
	const char *loss = start_at_mark(o, &m, mark);
	int64 all = offsets_of(&m);

	Assert(at_most > 0);
	if (loss != NULL && !accept_loss)
		refuse(loss);
	if (loss != NULL)
		ereport(WARNING, (errmsg("%s", loss)));
	for (int32 i = 0; all > at_most && i < m.n_partitions; i++)
	{
		int64 own = m.ends[i] - m.starts[i];
		double share = ceil((double) own / (double) all * (double) at_most);

		if (share < (double) own)
			m.ends[i] = m.starts[i] + (int64) share;
	}
	bifang_moment_pin(snap, taken_key(o), &m);
	*mark = (BifangFeedMark){.n = m.n_partitions,
							 .offsets = m.ends,
							 .all = offsets_of(&m) == all,
							 .witness = psprintf(WITNESS_WRITTEN, m.witness.partition,
												 m.witness.offset, m.witness.end, m.witness.hash)};
	return offsets_of(&m);
}
