/*
 * pg/scan/source/kafka/feed.c: what a topic has behind the mark of the table that it feeds
 * (catalog/feeds.h).
 *
 * That must begin at the mark. Where retention has passed it, or the topic is another one than it
 * was, nothing is read until somebody has accepted the loss.
 */
#include "pg/scan/source/kafka/kafka.h"

#include <errno.h>

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "read/readers/broker/kafka_ingest.h"
#include "net/kafka_retention.h"
#include "pg/catalog/waiting_records.h"
#include "pg/server/cache.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/kafka_pins.h"

#define WORKER_WAIT_S 5

/* A feed, with a client and a moment of its topic. */
typedef struct Asking
{
	BfIngestTopic topic;
	const BifangOptions *o;
	MemoryContext cxt;
} Asking;

static void
take_client(Asking *a)
{
	const BfKafkaSettings settings = bifang_kafka_settings(a->o, false);

	a->topic.client = bifang_kafka_client(a->cxt, &settings);
}

static BfStatus
reconnect(BfIngestTopic *topic, BfError *err)
{
	return BIFANG_GUARD(take_client((Asking *) topic), err);
}

static Asking
begin_asking(const BifangOptions *o, BfKafkaMoment m)
{
	Asking a = {{.name = bifang_to_utf8(o->topic), .reconnect = reconnect, .m = m},
				o,
				bifang_asking_context()};

	a.topic.arena = bifang_arena(a.cxt, "witnesses", BIFANG_ARENA_MAX_METADATA);
	take_client(&a);
	return a;
}

/* Returns what is lost, in words, or NULL. */
static const char *
start_all_at_mark(Asking *a, const BifangFeedMark *mark, bool thorough)
{
	const char *loss;

	BIFANG_CALL_OF(a->topic.name, bf_ingest_continue, &a->topic, mark, thorough, &loss);
	return loss == NULL ? NULL
						: psprintf("topic \"%s\" does not continue from the ingest offsets: %s",
								   a->o->topic, loss);
}

static void
refuse(const char *loss)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE), errmsg("%s", loss),
			 errhint("Use FROM ONLY to read the ingested rows. Call bifang.ingest() with "
					 "accept_loss => true to continue with the topic's remaining records.")));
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

/* The feeds that a statement goes without. Its planning and its scans wait and warn once. */
#define LEFT_OUT "feed left out"

static void
go_without(const BifangOptions *o, const BfError *err)
{
	if (o->brokers_down == BF_DOWN_ERROR)
		ereport(
			ERROR,
			(errcode(ERRCODE_CONNECTION_FAILURE),
			 errmsg("\"%s\": %s", bifang_shown(err->object), bifang_shown(err->text)),
			 errhint("Use FROM ONLY to read the ingested rows, or set option \"brokers_down\" of "
					 "\"%s\" to 'warn'.",
					 get_rel_name(o->relid))));
	ereport(
		WARNING,
		(errcode(ERRCODE_CONNECTION_FAILURE),
		 errmsg("the result lacks the records of topic \"%s\" that are not ingested yet", o->topic),
		 errdetail("The brokers cannot be reached: %s.", bifang_shown(err->text))));
	bifang_statement_note((BifangNote){LEFT_OUT, o->relid});
}

/* false: the brokers are down, and the table's option lets the query go on. */
static bool
reach_topic(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m)
{
	BfError err = {0};

	if (o->brokers_down == BF_DOWN_WARN &&
		bifang_statement_has_note((BifangNote){LEFT_OUT, o->relid}))
		return false;
	if (bifang_moment_try(o, snap, m, &err) == BF_OK)
		return true;
	if (bf_error_object(&err, bifang_to_utf8(o->topic)) != BF_ERR_IO || err.sys_errno != ENOTCONN)
		bifang_report(&err);
	go_without(o, &err);
	return false;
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
	if (bifang_waiting_records_are_excluded(o->relid, snap) || !reach_topic(o, snap, &m))
		return (BfKafkaMoment){.witness.partition = -1};
	a = begin_asking(o, m);
	loss = start_all_at_mark(&a, &mark, false);
	MemoryContextDelete(a.cxt);
	if (loss != NULL)
	{
		check_not_overtaken(o, &mark);
		refuse(loss);
	}
	if (bf_moment_offsets(&a.topic.m) > 0)
		bifang_waiting_records_note(o->relid, snap);
	*witnesses = palloc((Size) a.topic.m.n_partitions * sizeof **witnesses);
	for (int32 p = 0; p < a.topic.m.n_partitions; p++)
		(*witnesses)[p] = bf_ingest_probe_record(&mark, p);
	return a.topic.m;
}

BifangFeedLag
bifang_feed_lag(const BifangOptions *o, const BifangFeedMark *mark)
{
	Asking a = begin_asking(o, bifang_moment_of(o, NULL));
	BfKafkaMoment kept = a.topic.m;
	Size bytes = (Size) kept.n_partitions * sizeof *kept.starts;
	BifangFeedLag lag = {0};

	kept.starts = memcpy(palloc(bytes), a.topic.m.starts, bytes);
	lag.loss = start_all_at_mark(&a, mark, true);
	lag.offsets = bf_moment_offsets(&a.topic.m);
	if (lag.offsets > 0 && lag.loss == NULL)
		BIFANG_CALL_OF(a.topic.name, bf_kafka_retention_is_near, a.topic.client, a.topic.name,
					   &kept, a.topic.m.starts, bifang_host()->now_us(bifang_host()) / 1000,
					   &lag.near_loss);
	MemoryContextDelete(a.cxt);
	return lag;
}

static char *
next_witness(Asking *a, const BifangFeedMark *mark, int32 p, bool after_loss)
{
	const char *text;

	BIFANG_CALL_OF(a->topic.name, bf_ingest_next_probe_record, &a->topic, mark, p, after_loss,
				   &text);
	return pstrdup(text);
}

/* A background worker has other tables to look after. It gives a cluster a short time for its first
 * answers. */
static BfKafkaMoment
moment_to_take(const BifangOptions *o, Snapshot snap)
{
	BifangOptions hurried = *o;

	if (MyBackendType == B_BG_WORKER)
		hurried.broker_timeout = Min(o->broker_timeout, WORKER_WAIT_S);
	return bifang_moment_of(&hurried, snap);
}

int64
bifang_feed_take(const BifangOptions *o, Snapshot snap, int64 at_most, bool accept_loss,
				 BifangFeedMark *mark)
{
	Asking a = begin_asking(o, moment_to_take(o, snap));
	const char *loss = start_all_at_mark(&a, mark, true);
	int64 all = bf_moment_offsets(&a.topic.m);
	char **witnesses = palloc((Size) a.topic.m.n_partitions * sizeof *witnesses);

	Assert(at_most > 0);
	if (loss != NULL && !accept_loss)
		refuse(loss);
	if (loss != NULL)
		ereport(WARNING, (errmsg("%s", loss)));
	bf_moment_limit(&a.topic.m, at_most);
	for (int32 p = 0; p < a.topic.m.n_partitions; p++)
		witnesses[p] = next_witness(&a, mark, p, loss != NULL);
	MemoryContextDelete(a.cxt);
	bifang_moment_pin(snap, taken_key(o), &a.topic.m);
	*mark = (BifangFeedMark){.n = a.topic.m.n_partitions,
							 .offsets = a.topic.m.ends,
							 .all = bf_moment_offsets(&a.topic.m) == all,
							 .witnesses = witnesses,
							 .past = mark->past};
	return bf_moment_offsets(&a.topic.m);
}

static int64
sought_offset(Asking *a, const BifangFeedSeek *to, int32 p)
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
		ereport(WARNING, (errmsg("partition %d of topic \"%s\" starts at offset " INT64_FORMAT, p,
								 a->o->topic, (int64) a->topic.m.starts[p])));
	return Max(offset, a->topic.m.starts[p]);
}

void
bifang_feed_seek(const BifangOptions *o, const BifangFeedSeek *to, BifangFeedMark *mark)
{
	Asking a = begin_asking(o, bifang_moment_of(o, NULL));
	int32 n = to->partition < 0 ? a.topic.m.n_partitions : Max(a.topic.m.n_partitions, mark->n);
	BifangFeedMark moved = {.n = n,
							.offsets = palloc((Size) n * sizeof *moved.offsets),
							.witnesses = palloc((Size) n * sizeof *moved.witnesses)};

	if (to->partition >= a.topic.m.n_partitions)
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
		a.topic.m.ends[p] = moved.offsets[p] =
			sought ? sought_offset(&a, to, p) : a.topic.m.starts[p];
		moved.witnesses[p] = next_witness(&a, &(BifangFeedMark){0}, p, false);
	}
	MemoryContextDelete(a.cxt);
	*mark = moved;
}

void
bifang_feed_reach_back(BifangWorklist *w, const BifangOptions *o, int64 time_ms)
{
	Asking a = begin_asking(o, bifang_moment_of(o, w->snap));

	BIFANG_CALL_OF(a.topic.name, bf_kafka_pins_rewind_to_time, w->pins, &a.topic, time_ms);
	MemoryContextDelete(a.cxt);
}

void
bifang_feed_read_rest(BifangWorklist *w, const BifangOptions *o)
{
	BfKafkaMoment all = bifang_moment_of(o, w->snap);

	bf_kafka_pins_read_rest(w->pins, &all);
}
