/*
 * pg/scan/source/kafka/intake.c: the records of a feed that one ingest takes.
 *
 * An intake is the process's, and not a snapshot's: a statement that writes can renew its snapshot,
 * and must still read exactly these records.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "miscadmin.h"

#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/kafka_pins.h"

#define WORKER_WAIT_S 5

typedef struct Intake
{
	BifangIntake is; /* first, because callers have only this */
	BifangAsking *asking;
	BfKafkaMoment taken; /* the ranges that `is` began with */
	int64 *topic_ends;	 /* without the rest of the held partitions */
	char **probes;		 /* behind `taken` */
	bool after_loss;
	struct Intake *outer;
	MemoryContextCallback at_end;
} Intake;

/* The innermost one; NULL = none. */
static Intake *current;

static void
end_intake(void *arg)
{
	for (Intake **in = &current; *in != NULL; in = &(*in)->outer)
		if (*in == arg)
		{
			*in = (*in)->outer;
			return;
		}
}

static Intake *
intake_of(Oid relid)
{
	Intake *in = current;

	while (in != NULL && in->asking->o->relid != relid)
		in = in->outer;
	return in;
}

bool
bifang_intake_view(Oid relid, BifangTopicView *out)
{
	const Intake *in = intake_of(relid);

	if (in != NULL)
		*out = (BifangTopicView){{in->is.n, in->is.starts, in->is.ends, {.partition = -1}},
								 .window = in->asking->topic.window};
	return in != NULL;
}

/* ---- taking ---- */

static int64 *
copy_offsets(const int64 *offsets, int32 n)
{
	return bifang_copy_bytes(offsets, (Size) n * sizeof *offsets);
}

/* A background worker has other tables to look after. It gives a cluster a short time for its first
 * answers. */
static BfKafkaMoment
ends_to_take(const BifangOptions *o, const BifangFeedMark *mark, const BifangTaking *how)
{
	BifangOptions hurried = *o;
	BfKafkaMoment m = {0};

	if (MyBackendType == B_BG_WORKER)
		hurried.broker_timeout = Min(o->broker_timeout, WORKER_WAIT_S);
	BIFANG_CALL_OF(bifang_to_utf8(o->topic), bifang_ends_try, &hurried, NULL, &m);
	bifang_watch_ends(o, m.ends, m.n_partitions);
	bifang_foreach_int (p, how->held)
		if (p < Min(m.n_partitions, mark->n))
			m.ends[p] = Min(m.ends[p], mark->offsets[p] + how->retries);
	return m;
}

static void
find_records(Intake *in, const BifangFeedMark *mark, const BifangTaking *how)
{
	BifangAsking *a = in->asking;
	const char *loss = bifang_watch_continue(a, mark, how->thorough);

	if (loss != NULL && !how->accept_loss)
		bifang_refuse_loss(loss);
	if (loss != NULL)
		ereport(WARNING, (errmsg("%s", loss)));
	in->after_loss = loss != NULL;
	in->topic_ends = copy_offsets(a->topic.m.ends, a->topic.m.n_partitions);
	in->is.waiting = bf_moment_offsets(&a->topic.m);
	bf_moment_limit(&a->topic.m, how->at_most);
	in->taken = a->topic.m;
	in->probes = (char **) palloc((Size) in->taken.n_partitions * sizeof *in->probes);
	for (int32 p = 0; p < in->taken.n_partitions; p++)
		in->probes[p] = bifang_asking_probe(a, mark, p, in->after_loss);
}

BifangIntake *
bifang_intake_take(const BifangOptions *o, const BifangFeedMark *mark, const BifangTaking *how)
{
	Intake *in = palloc0(sizeof *in);

	if (mark != NULL)
	{
		in->asking = bifang_asking_begin(o, ends_to_take(o, mark, how), CurrentMemoryContext);
		find_records(in, mark, how);
		bifang_asking_pause(in->asking);
		in->is.n = in->taken.n_partitions;
		in->is.starts = copy_offsets(in->taken.starts, in->is.n);
		in->is.ends = copy_offsets(in->taken.ends, in->is.n);
	}
	else
		in->asking = BIFANG_NEW(BifangAsking, .o = o);
	in->outer = current;
	in->at_end = (MemoryContextCallback){end_intake, in};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, &in->at_end);
	current = in;
	return &in->is;
}

BifangFeedMark
bifang_intake_mark_after(BifangIntake *intake, const BifangFeedMark *mark, const int64 *ends)
{
	Intake *in = (Intake *) intake;
	BifangAsking *a = in->asking;
	BifangFeedMark after = {.n = in->taken.n_partitions,
							.offsets = copy_offsets(ends, in->taken.n_partitions),
							.witnesses = in->probes,
							.past = mark->past};

	a->topic.m.ends = after.offsets;
	for (int32 p = 0; p < after.n; p++)
		if (ends[p] != in->taken.ends[p])
		{
			bifang_asking_resume(a);
			after.witnesses[p] = bifang_asking_probe(a, mark, p, in->after_loss);
			bifang_asking_pause(a);
		}
	return after;
}

/* ---- one record ---- */

static BfView
copy_of(BfView v)
{
	return (BfView){v.ptr != NULL ? bifang_copy_bytes(v.ptr, v.len) : NULL, v.len};
}

static void
copy_record(const BfKafkaRecord *r, BfBadRecord *out)
{
	*out = (BfBadRecord){.entry = r->offset, .key = copy_of(r->key), .value = copy_of(r->value)};
}

static BfStatus
take_record(void *arg, const BfKafkaRecord *r, BfError *err)
{
	return BIFANG_GUARD(copy_record(r, arg), err);
}

bool
bifang_intake_record(BifangIntake *intake, int32 partition, int64 offset, BfBadRecord *out)
{
	BifangAsking *a = ((Intake *) intake)->asking;
	BfRange one = {offset, offset};
	const BfKafkaPart part = {a->topic.name, partition, {1, &one}, .witness.partition = -1};

	out->entry = -1;
	bifang_asking_resume(a);
	for (BfKafkaCursor k = bf_kafka_cursor(a->topic.client, &part); !k.done;)
		BIFANG_CALL_OF(a->topic.name, bf_kafka_cursor_next, &k, take_record, out);
	bifang_asking_pause(a);
	return out->entry == offset;
}

/* ---- other records than the intake's ---- */

void
bifang_feed_reach_back(BifangWorklist *w, const BifangOptions *o, int64 time_ms)
{
	BifangAsking *a = bifang_asking_begin(o, bifang_moment_of(o, w->snap), CurrentMemoryContext);

	BIFANG_CALL_OF(a->topic.name, bf_kafka_pins_rewind_to_time, w->pins, &a->topic, time_ms);
	bifang_asking_pause(a);
}

void
bifang_feed_read_rest(BifangWorklist *w, const BifangOptions *o)
{
	const Intake *in = intake_of(o->relid);

	bf_kafka_pins_read_rest(w->pins, &(BfKafkaMoment){in->is.n, .ends = in->topic_ends});
}
