/*
 * pg/scan/source/kafka/watch.c: spares a follower the check of its probe records at each ingest.
 *
 * A probe record shows that a partition is still the one that was ingested. But brokers send whole
 * batches, so a follower that checked it at each ingest would fetch most records twice. Instead it
 * checks a probe record once, and then believes that the partition continues while all this holds:
 *
 *   - It has not connected again.
 *   - It has looked at the topic's ends every few seconds, and none has moved back.
 *   - No record before the ingest offset is newer than the last ingest. That is a search by time,
 *     which transfers no record. It finds a topic that was made again between two looks.
 *   - Searches for the time of a checked probe record, and for the next millisecond, give the same
 *     offsets as before. That finds such a topic also if all its timestamps are old.
 *
 * Where one of them fails, the probe record decides again.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/server/host.h"
#include "pg/server/lists.h"

#define GAP_US (5 * USECS_PER_SEC)

typedef struct Partition
{
	int64 end; /* at the last look */
	bool is_checked;
} Partition;

/* A record's time, and what the searches for it have answered. */
typedef struct Anchor
{
	bool is_set;
	int32 partition;
	int64_t time_ms;
	int64_t offsets[2];
} Anchor;

typedef struct Watch
{
	Oid feed;
	char *topic;	 /* owned */
	uint64 connects; /* bifang_kafka_connects() when it began */
	int64 looked_us; /* by watch_clock() */
	int64 since_ms;	 /* what was ingested had been written before this time */
	Anchor anchor;
	int32 n;
	Partition partitions[FLEXIBLE_ARRAY_MEMBER];
} Watch;

/* Watch *, in TopMemoryContext. Only a follower has any. */
static List *watches;

/* It stands still while brokers throttle, when fetching twice would hurt most. */
static int64
watch_clock(void)
{
	return GetCurrentTimestamp() - bifang_kafka_throttled_us();
}

static void
end_watch(Watch *w)
{
	watches = list_delete_ptr(watches, w);
	pfree(w->topic);
	pfree(w);
}

/* NULL: the feed has none that is unbroken. */
static Watch *
watch_of(const BifangOptions *o)
{
	const int64 now_us = watch_clock();

	for (int i = list_length(watches) - 1; i >= 0; i--)
	{
		Watch *w = list_nth(watches, i);

		if (w->connects != bifang_kafka_connects() || now_us - w->looked_us > GAP_US)
			end_watch(w);
		else if (w->feed == o->relid && strcmp(w->topic, o->topic) == 0)
			return w;
	}
	return NULL;
}

void
bifang_watch_ends(const BifangOptions *o, const int64_t *ends, int32 n)
{
	Watch *w = watch_of(o);
	bool continues = w != NULL && w->n == n;

	for (int32 p = 0; continues && p < n; p++)
	{
		continues = ends[p] >= w->partitions[p].end;
		w->partitions[p].end = ends[p];
	}
	if (continues)
		w->looked_us = watch_clock();
	else if (w != NULL)
		end_watch(w);
}

/* Makes a palloc'd watch the feed's. */
static void
keep_watch(const Watch *w, Size bytes)
{
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);
	Watch *copy = bifang_copy_bytes(w, bytes);

	copy->topic = pstrdup(w->topic);
	watches = lappend(watches, copy);
	MemoryContextSwitchTo(caller);
}

static bool
waits(const BfKafkaMoment *m, const BifangFeedMark *mark, int32 p)
{
	return m->ends[p] > (p < mark->n ? mark->offsets[p] : 0);
}

static Anchor
search_anchor(BifangAsking *a, int32 partition, int64 time_ms)
{
	Anchor found = {true, partition, time_ms};

	for (int i = 0; i < (int) lengthof(found.offsets); i++)
		BIFANG_CALL_OF(a->topic.name, bf_kafka_offsets, a->topic.client, a->topic.name, partition,
					   1, time_ms + i, &found.offsets[i]);
	return found;
}

static bool
anchor_holds(BifangAsking *a, const Anchor *anchor)
{
	return anchor->is_set && memcmp(search_anchor(a, anchor->partition, anchor->time_ms).offsets,
									anchor->offsets, sizeof anchor->offsets) == 0;
}

/* The probe records of the partitions in which records wait have just been checked. */
static void
set_anchor(BifangAsking *a, const BifangFeedMark *mark, Watch *w)
{
	for (int32 p = 0; p < mark->n && !w->anchor.is_set; p++)
	{
		const BfKafkaWitness probe = bf_ingest_probe_record(mark, p);
		int64_t time_ms = -1;

		if (probe.partition >= 0 && waits(&a->topic.m, mark, p))
			BIFANG_CALL_OF(a->topic.name, bf_kafka_time_at, a->topic.client, a->topic.name, p,
						   probe.offset, &time_ms);
		if (time_ms >= 0 && time_ms < PG_INT64_MAX)
			w->anchor = search_anchor(a, p, time_ms);
	}
}

/* Returns the mark without the probe records of the partitions that `w` still believes in. */
static BifangFeedMark
mark_to_check(BifangAsking *a, const BifangFeedMark *mark, Watch *w)
{
	BifangFeedMark doubted = *mark;
	int64_t *newer = palloc((Size) w->n * sizeof *newer);

	doubted.witnesses = bifang_copy_bytes(mark->witnesses, (Size) w->n * sizeof *mark->witnesses);
	BIFANG_CALL_OF(a->topic.name, bf_kafka_offsets, a->topic.client, a->topic.name, 0, w->n,
				   w->since_ms, newer);
	w->anchor.is_set = anchor_holds(a, &w->anchor);
	for (int32 p = 0; p < w->n; p++)
	{
		w->partitions[p].is_checked &= w->anchor.is_set && a->topic.m.ends[p] >= mark->offsets[p] &&
									   (newer[p] < 0 || newer[p] >= mark->offsets[p]);
		if (w->partitions[p].is_checked)
			doubted.witnesses[p] = "";
	}
	return doubted;
}

const char *
bifang_watch_continue(BifangAsking *a, const BifangFeedMark *mark, bool thorough)
{
	const BfKafkaMoment *m = &a->topic.m;
	const Size bytes = offsetof(Watch, partitions) + (Size) m->n_partitions * sizeof(Partition);
	const int64 now_ms = bifang_host()->now_us(bifang_host()) / 1000;
	Watch *before = watch_of(a->o);
	const bool goes_on =
		before != NULL && !thorough && before->n == m->n_partitions && mark->n == m->n_partitions;
	Watch *w = goes_on ? bifang_copy_bytes(before, bytes) : palloc0(bytes);
	BifangFeedMark doubted = *mark;
	bool has_news = false;
	const char *loss;

	/* An error or a loss leaves the feed without a watch. */
	if (before != NULL)
		end_watch(before);
	for (int32 p = 0; p < m->n_partitions; p++)
		has_news |= waits(m, mark, p);
	if (goes_on && has_news)
		doubted = mark_to_check(a, mark, w);
	BIFANG_CALL(bifang_asking_continue, a, &doubted,
				((BfIngestAsk){.thorough = thorough, .reads = true}), &loss);
	if (loss != NULL || !bifang_kafka_is_follower())
		return loss;
	for (int32 p = 0; p < m->n_partitions; p++)
	{
		w->partitions[p].is_checked |= thorough || waits(m, mark, p);
		w->partitions[p].end = Max(w->partitions[p].end, m->ends[p]);
	}
	set_anchor(a, mark, w);
	w->feed = a->o->relid;
	w->topic = pstrdup(a->o->topic);
	w->connects = bifang_kafka_connects();
	w->since_ms = goes_on && !has_news ? w->since_ms : now_ms + 1;
	w->n = m->n_partitions;
	w->looked_us = watch_clock();
	keep_watch(w, bytes);
	return NULL;
}
