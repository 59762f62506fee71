/*
 * pg/scan/source/kafka/feed.c: see feed.h.
 */
#include "pg/scan/source/kafka/feed.h"

#include <inttypes.h>
#include <math.h>

#include "access/xact.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "net/kafka_retention.h"
#include "pg/scan/source/kafka/clients.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"

/* What a mark knows a partition by. */
typedef struct Known
{
	BfKafkaWitness last; /* of what was ingested */
	uint64_t origin;	 /* 0: retention had begun, or nothing was there */
} Known;

/* A feed, with a client and a moment of its topic. */
typedef struct Asking
{
	const BifangOptions *o;
	const char *topic;
	MemoryContext cxt;
	BfKafkaClient *client;
	BfKafkaMoment m;
} Asking;

static Asking
begin_asking(const BifangOptions *o, Snapshot snap)
{
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	Asking a = {o, bifang_to_utf8(o->topic), .m = bifang_moment_of(o, snap)};

	a.cxt = bifang_asking_context();
	a.client = bifang_kafka_client(a.cxt, &settings);
	return a;
}

static int64
marked_offset(const BifangFeedMark *mark, int32 partition)
{
	return partition < mark->n ? mark->offsets[partition] : 0;
}

static Known
known_of(const BifangFeedMark *mark, int32 partition)
{
	Known k = {.last = {.partition = partition, .end = marked_offset(mark, partition)}};

	if (partition >= mark->n ||
		sscanf(mark->witnesses[partition], "%18" SCNd64 ":%16" SCNx64 ":%16" SCNx64, &k.last.offset,
			   &k.last.hash, &k.origin) != 3 ||
		k.last.offset < 0 || k.last.offset >= k.last.end)
		k.last = (BfKafkaWitness){.partition = -1, .offset = -1};
	return k;
}

static char *
known_text(const Known *k)
{
	return psprintf("%" PRId64 ":%" PRIx64 ":%" PRIx64, k->last.offset, k->last.hash, k->origin);
}

static bool
is_still_there(Asking *a, const BfKafkaWitness *w)
{
	BfKafkaSettings settings = bifang_kafka_settings(a->o, false);
	BfError err = {0};
	BfStatus status = bf_kafka_check_witness(a->client, a->topic, w, &err);

	if (status != BF_ERR_CONFLICT)
		bifang_kafka_check(status, a->topic, &err);
	else
		a->client = bifang_kafka_client(a->cxt, &settings);
	return status == BF_OK;
}

static uint64_t
origin_of(Asking *a, int32 partition)
{
	uint64_t hash = 0;
	BfError err = {0};

	if (a->m.starts[partition] == 0 && a->m.ends[partition] > 0)
		bifang_kafka_check(bf_kafka_origin(a->client, a->topic, partition, &hash, &err), a->topic,
						   &err);
	return hash;
}

/* Moves a partition's start to where ingesting goes on. Returns what is lost, in words, or NULL.
 * Where a log was truncated nobody knows from which offset on, so nothing is read again. */
static const char *
start_at_mark(Asking *a, const BifangFeedMark *mark, int32 p, bool ask)
{
	int64 first = marked_offset(mark, p);
	int64 start = a->m.starts[p];
	Known k = known_of(mark, p);
	bool changed =
		a->m.ends[p] < first || (ask && start <= k.last.offset && !is_still_there(a, &k.last));

	if (changed && start == 0 && origin_of(a, p) != k.origin)
		return psprintf("partition %d was made again", p);
	a->m.starts[p] = Max(start, Min(first, a->m.ends[p]));
	if (changed)
		return psprintf("partition %d was truncated before offset " INT64_FORMAT, p, first);
	if (start > first)
		return psprintf("offsets " INT64_FORMAT " to " INT64_FORMAT " of partition %d are gone",
						first, start - 1, p);
	return NULL;
}

/* The same of all. `thorough`: each is asked for its witness, not the first that has one alone. */
static const char *
start_all_at_mark(Asking *a, const BifangFeedMark *mark, bool thorough)
{
	StringInfoData lost;
	bool ask = true;

	initStringInfo(&lost);
	for (int32 p = 0; mark->n > 0 && p < Max(mark->n, a->m.n_partitions); p++)
	{
		const char *what = p < a->m.n_partitions ? start_at_mark(a, mark, p, ask)
												 : psprintf("partition %d is gone", p);

		if (what != NULL)
			appendStringInfo(&lost, "%s%s", lost.len > 0 ? ", " : "", what);
		ask &= thorough || known_of(mark, p).last.partition < 0;
	}
	return lost.len == 0 ? NULL
						 : psprintf("topic \"%s\" does not continue from the ingest offsets: %s",
									a->o->topic, lost.data);
}

static void
refuse(const char *loss)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE), errmsg("%s", loss),
			 errhint("Use FROM ONLY to read the ingested rows. Call bifang.ingest() with "
					 "accept_loss => true to continue with the topic's remaining records.")));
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

/* Others may have ingested what an old snapshot can no longer find. */
static void
check_not_overtaken(const BifangOptions *o, const BifangFeedMark *mark)
{
	Snapshot snap;
	BifangFeedMark now;

	if (IsInParallelMode())
		return;
	snap = RegisterSnapshot(GetLatestSnapshot());
	(void) bifang_feed_mark(o, snap, &now);
	UnregisterSnapshot(snap);
	if (now.n > 0 && strcmp(bifang_feed_mark_text(&now), bifang_feed_mark_text(mark)) != 0)
		ereport(
			ERROR,
			(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
			 errmsg("topic \"%s\" no longer has the records that were ingested after this snapshot",
					o->topic),
			 errhint("Run the transaction again.")));
}

BfKafkaMoment
bifang_feed_moment(const BifangOptions *o, Snapshot snap, BfKafkaWitness **witnesses)
{
	BfKafkaMoment m = {.witness.partition = -1};
	BifangFeedMark mark;
	const char *loss;
	Asking a;

	*witnesses = NULL;
	if (bifang_moment_pinned(snap, taken_key(o), &m) || !bifang_feed_mark(o, snap, &mark))
		return m;
	a = begin_asking(o, snap);
	loss = start_all_at_mark(&a, &mark, false);
	MemoryContextDelete(a.cxt);
	if (loss != NULL)
	{
		check_not_overtaken(o, &mark);
		refuse(loss);
	}
	*witnesses = palloc((Size) a.m.n_partitions * sizeof **witnesses);
	for (int32 p = 0; p < a.m.n_partitions; p++)
		(*witnesses)[p] = known_of(&mark, p).last;
	return a.m;
}

BifangFeedLag
bifang_feed_lag(const BifangOptions *o, const BifangFeedMark *mark)
{
	Asking a = begin_asking(o, NULL);
	BfKafkaMoment kept = a.m;
	Size bytes = (Size) kept.n_partitions * sizeof *kept.starts;
	BifangFeedLag lag = {0};
	BfError err = {0};

	kept.starts = memcpy(palloc(bytes), a.m.starts, bytes);
	lag.loss = start_all_at_mark(&a, mark, true);
	lag.offsets = offsets_of(&a.m);
	if (lag.offsets > 0 && lag.loss == NULL)
		bifang_kafka_check(bf_kafka_retention_is_near(a.client, a.topic, &kept, a.m.starts,
													  bifang_host()->now_us(bifang_host()) / 1000,
													  &lag.near_loss, &err),
						   a.topic, &err);
	MemoryContextDelete(a.cxt);
	return lag;
}

/* Before the records are read: what happens to them from now on shows the next time. */
static char *
next_witness(Asking *a, const BifangFeedMark *mark, int32 p, bool after_loss)
{
	Known k = known_of(mark, p);
	BfError err = {0};

	if (after_loss && (k.last.end != a->m.starts[p] || !is_still_there(a, &k.last)))
		k.last = (BfKafkaWitness){.partition = -1, .offset = -1};
	if (a->m.starts[p] == 0)
		k.origin = origin_of(a, p);
	bifang_kafka_check(bf_kafka_witness(a->client, a->topic, p,
										(BfRange){a->m.starts[p], a->m.ends[p] - 1}, &k.last, &err),
					   a->topic, &err);
	return known_text(&k);
}

int64
bifang_feed_take(const BifangOptions *o, Snapshot snap, int64 at_most, bool accept_loss,
				 BifangFeedMark *mark)
{
	Asking a = begin_asking(o, snap);
	const char *loss = start_all_at_mark(&a, mark, true);
	int64 all = offsets_of(&a.m);
	char **witnesses = palloc((Size) a.m.n_partitions * sizeof *witnesses);

	Assert(at_most > 0);
	if (loss != NULL && !accept_loss)
		refuse(loss);
	if (loss != NULL)
		ereport(WARNING, (errmsg("%s", loss)));
	for (int32 p = 0; p < a.m.n_partitions; p++)
	{
		int64 own = a.m.ends[p] - a.m.starts[p];
		double share =
			all <= at_most ? INFINITY : ceil((double) own / (double) all * (double) at_most);

		if (share < (double) own)
			a.m.ends[p] = a.m.starts[p] + (int64) share;
		witnesses[p] = next_witness(&a, mark, p, loss != NULL);
	}
	MemoryContextDelete(a.cxt);
	bifang_moment_pin(snap, taken_key(o), &a.m);
	*mark = (BifangFeedMark){.n = a.m.n_partitions,
							 .offsets = a.m.ends,
							 .all = offsets_of(&a.m) == all,
							 .witnesses = witnesses};
	return offsets_of(&a.m);
}
